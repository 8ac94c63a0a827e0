/** Finds what agents only log about a restore: that it has added to a container's memory, or changed the state of a sleeper or checkpoint. */

import { readFileSync } from "node:fs";

import { STATE_DIFFERS } from "../../agent/migration/target/arrival-check.ts";
import { CHARGE_MESSAGE } from "../../agent/migration/target/memory-growth.ts";
import type { DevCluster } from "../../services/dev/mod.ts";

/** CRIU is still in the container's cgroup when the charge is read. */
const CRIU_BYTES = 16 * 2 ** 20;
/** Pages that a process only read, and the kernel shared, may now be its own. */
const GROWTH = 1.1;

type Dump = Record<"migration", string> & Record<"memoryBytes", number>;
type Charge = Record<"migration" | "name", string> & Record<"afterBytes" | "beforeBytes", number>;
type Watched = { readonly dev: DevCluster } & Record<"mayGrow" | "mayUnshare", ReadonlySet<string>>;

/**
 * The agents log both figures before the container runs again, so they cover every move, wake and restored checkpoint,
 * whoever asked for it, and the program's own allocations do not count.
 *
 * @returns the log lines of those that have grown or changed
 */
export function harmedIn({ dev, mayGrow, mayUnshare }: Watched): string[] {
  const dumpBytes = new Map<string, number>();
  return dev.nodes
    .flatMap(({ logPath }) => readFileSync(logPath, "utf8").split("\n"))
    .filter((line) => {
      if (line.endsWith(`"${STATE_DIFFERS}"}`)) return !line.includes('"from":"move"');
      if (line.endsWith('"received the complete dump"}')) {
        const { memoryBytes, migration } = JSON.parse(line) as Dump;
        dumpBytes.set(migration, memoryBytes);
      }
      if (!line.endsWith(`"${CHARGE_MESSAGE}"}`)) return false;
      const { afterBytes, beforeBytes, migration, name } = JSON.parse(line) as Charge;
      // The dump has a page that forks share once for each of them.
      const unsharedBytes = mayUnshare.has(name) ? (dumpBytes.get(migration) ?? 0) : 0;
      return (
        !mayGrow.has(name) && !(afterBytes <= Math.max(beforeBytes * GROWTH, unsharedBytes) + CRIU_BYTES)
      );
    });
}
