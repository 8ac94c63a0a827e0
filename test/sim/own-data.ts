/**
 * In some seeds the image has a VOLUME at which nothing is mounted, as in a cluster that was upgraded. What containers
 * write there goes only when somebody asks for that, and no policy or removal of the container does.
 */

import type { Command, State } from "../../proto/gen/godwit/v1/log.ts";
import { hasRun } from "../../scheduler/state/failover.ts";
import { isStolen } from "../../scheduler/state/removed-hosts.ts";
import { POWER_OFFSET } from "./seed-kind.ts";

export const hasOwnData = (seed: number): boolean => seed < POWER_OFFSET && seed % 5 === 2;

/** Returns the rule that the command breaks if it lets a container begin without its data. */
export function ownDataBreach(state: State, { command }: Command): string | undefined {
  if (command?.$case !== "allocationPlaced" && command?.$case !== "allocationReleased") return undefined;
  if (command.$case === "allocationPlaced" && command.value.checkpointId) return undefined;
  const { allocation, givenUpEpoch, id } = state.containers[command.value.containerId] ?? {};
  if (allocation === undefined || !hasRun(allocation)) return undefined;
  const { epoch, node } = allocation;
  const isAsked = givenUpEpoch === epoch || state.nodes[node] === undefined || isStolen(state, node);
  return isAsked ? undefined : `${id} is to begin empty, and its data is on ${node}`;
}
