/** The version of Godwit. deploy/version.sh says how it is made. */

import { existsSync, readFileSync } from "node:fs";

const stamp = new URL("../../VERSION", import.meta.url);

/** A checkout that was never set up has only the number in package.json. */
export const VERSION = existsSync(stamp)
  ? readFileSync(stamp, "utf8").trim()
  : (JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8")) as { version: string })
      .version;
