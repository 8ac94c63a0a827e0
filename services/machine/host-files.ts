/** Lists the files that keep a host's other programs, such as needrestart and udev, away from Godwit's units and links. */

import { readdirSync } from "node:fs";
import { join, relative } from "node:path";

const FOLDER = join(import.meta.dirname, "../../deploy/host");

/** Returns each file in Godwit's folder, and the absolute path at which a host needs it. */
export const hostFiles = (): { readonly source: string; readonly path: string }[] =>
  readdirSync(FOLDER, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name, parentPath }) => join(parentPath, name))
    .sort()
    .map((source) => ({ source, path: `/${relative(FOLDER, source)}` }));
