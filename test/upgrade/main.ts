/**
 * Upgrades a running cluster of each release, one after the other: `npm run test:long -- upgrade`.
 *
 *   node test/upgrade/main.ts [NUMBER of schedulers and nats-servers: 1, 3 or 5; 3]
 */

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { RELEASES } from "../compat/tree.ts";

for (const { name } of RELEASES) {
  const args = [join(import.meta.dirname, "from-release.ts"), name, ...process.argv.slice(2)];
  if (spawnSync(process.execPath, args, { stdio: "inherit" }).status === 0) continue;
  console.error(`the upgrade from ${name} failed`);
  process.exitCode = 1;
}
