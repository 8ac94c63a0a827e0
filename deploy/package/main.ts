/**
 * `npm run package [-- FOLDER]`: builds the Debian package, the npm package, their bill of materials and their
 * checksums, in dist/.
 */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

import { VERSION } from "../../shared/daemon/version.ts";
import { billOfMaterials, REPOSITORY } from "./contents.ts";
import { buildDeb } from "./deb.ts";
import { buildTgz } from "./tgz.ts";

const folder = resolve(process.argv[2] ?? join(REPOSITORY, "dist"));
const [deb, tgz, bill] = [
  `godwit_${VERSION}_amd64.deb`,
  `godwit-${VERSION}.tgz`,
  `godwit_${VERSION}.cdx.json`,
];
mkdirSync(folder, { recursive: true });
using work = mkdtempDisposableSync(`${folder}/.work-`);
const included = buildDeb(join(work.path, "deb"), VERSION, join(folder, deb));
buildTgz(join(work.path, "npm"), VERSION, join(folder, tgz));
writeFileSync(join(folder, bill), `${JSON.stringify(billOfMaterials(VERSION, included), undefined, 2)}\n`);
writeFileSync(join(folder, "SHA256SUMS"), execFileSync("sha256sum", [deb, tgz, bill], { cwd: folder }));
process.stdout.write(`${join(folder, deb)}\n${join(folder, tgz)}\n`);
