/**
 * Makes the restore on the target impossible, after the switch and before the container's first instruction.
 */

import { readdirSync, truncateSync } from "node:fs";

import { until } from "../e2e/cluster.ts";
import { criuOf, signal } from "./faults.ts";
import { heldProcess, orderHold } from "./hold.ts";
import type { Laboratory } from "./laboratory.ts";

/**
 * Orders the target to stop after the switch, just before the restored container runs. Must be called before
 * the move.
 */
export const orderSpoil = (laboratory: Laboratory, target: string): void =>
  orderHold(laboratory.holdFolder(target), { point: "status restoring:ran", when: "before" });

/**
 * Waits until the container belongs to the target. Then kills the target's CRIU, and truncates the dump from
 * which it would restore the container again.
 * @param then Called before the target continues.
 */
export async function spoilRestore(
  laboratory: Laboratory,
  target: string,
  then: () => void = () => undefined,
): Promise<void> {
  const folder = laboratory.holdFolder(target);
  const held = await until("the container to be the target's", () => heldProcess(folder), 60_000);
  const { shimPid, stateDir } = laboratory.cluster.dev.node(target);
  const images = `/proc/${shimPid()}/root${stateDir}/containers/${laboratory.containerId}/images`;
  for (const name of readdirSync(images)) if (name.startsWith("core-")) truncateSync(`${images}/${name}`, 10);
  for (const { pid } of criuOf(laboratory, target, held)) signal(pid, "SIGKILL");
  then();
  signal(held, "SIGCONT");
}
