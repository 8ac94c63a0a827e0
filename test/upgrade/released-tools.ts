/** Builds a release's own C code. Its agent knows neither the names nor the interfaces of today's. */

import { existsSync } from "node:fs";
import { cp, symlink } from "node:fs/promises";
import { join } from "node:path";

import { mustRun } from "../../shared/programs/command.ts";
import type { Tree } from "../compat/tree.ts";
import { PREFIX } from "../e2e/image-path.ts";

/** Runs the release's set-up, with today's packages, CRIU, runc, nats-server and images. Returns its GODWIT_PREFIX. */
export async function setUpRelease(tree: Tree): Promise<string> {
  const prefix = join(tree.folder, "../prefix");
  await cp(`${PREFIX}/tools`, `${prefix}/tools`, {
    recursive: true,
    verbatimSymlinks: true,
    filter: (path) => !/\/tools\/(lib$|bin\/godwit-)/.test(path),
  });
  // The release may add a library to CRIU, which must then look into the copy of its folder.
  const criu = `${prefix}/tools/criu`;
  if (existsSync(criu))
    await mustRun("patchelf", ["--force-rpath", "--set-rpath", `${criu}/lib`, `${criu}/criu`]);
  await symlink(`${PREFIX}/images`, `${prefix}/images`);
  await tree.patch("deploy/setup.sh", '[ "$(cat "$stamp" 2>/dev/null)" != "$lock" ]', "false");
  // The packages are shared with this checkout, whose own set-up must still find its stamp there.
  await tree.patch("deploy/setup.sh", `printf '%s' "$lock" >"$stamp"`, "true");
  await tree.patch("deploy/setup.sh", /"\$repo\/deploy\/images\/[\w-]+\.sh"/g, "true");
  const environment = { GODWIT_PREFIX: prefix, GODWIT_BIN: `${prefix}/bin` };
  await mustRun(join(tree.folder, "deploy/setup.sh"), [], { environment, timeoutMs: 900_000 });
  return prefix;
}
