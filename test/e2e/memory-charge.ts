/** Compares the memory that each restored container was charged for with what it had before it was dumped. */

import { readFileSync } from "node:fs";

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
 * @returns the log lines of those that have grown
 */
export const swollenIn = (dev: DevCluster, mayGrow: ReadonlySet<string>): string[] =>
  dev.nodes
    .flatMap(({ logPath }) => readFileSync(logPath, "utf8").split("\n"))
    .filter((line) => {
      if (!line.endsWith(`"${CHARGE_MESSAGE}"}`)) return false;
      const { afterBytes, beforeBytes, name } = JSON.parse(line) as Charge;
      return !mayGrow.has(name) && !(afterBytes <= beforeBytes * GROWTH + CRIU_BYTES);
    });
