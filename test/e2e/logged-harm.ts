/** Finds what agents only log about a restore: that it has added to a container's memory, or changed the state of a sleeper or checkpoint. */

import { readFileSync } from "node:fs";

import { STATE_DIFFERS } from "../../agent/migration/target/arrival-check.ts";
import { CHARGE_MESSAGE } from "../../agent/migration/target/memory-growth.ts";
import type { DevCluster } from "../../services/dev/mod.ts";

/** CRIU is still in the container's cgroup when the charge is read. */
const CRIU_BYTES = 16 * 2 ** 20;
/** Pages that a process only read, and the kernel shared, may now be its own. */
const GROWTH = 1.1;

type Charge = { name: string } & Record<"afterBytes" | "beforeBytes", number>;

/**
 * The agents log both figures before the container runs again, so they cover every move, wake and restored checkpoint,
 * whoever asked for it, and the program's own allocations do not count.
 *
 * @returns the log lines of those that have grown or changed
 */
export const harmedIn = (dev: DevCluster, mayGrow: ReadonlySet<string>): string[] =>
  dev.nodes
    .flatMap(({ logPath }) => readFileSync(logPath, "utf8").split("\n"))
    .filter((line) => {
      if (line.endsWith(`"${STATE_DIFFERS}"}`)) return !line.includes('"from":"move"');
      if (!line.endsWith(`"${CHARGE_MESSAGE}"}`)) return false;
      const { afterBytes, beforeBytes, name } = JSON.parse(line) as Charge;
      return !mayGrow.has(name) && !(afterBytes <= beforeBytes * GROWTH + CRIU_BYTES);
    });
