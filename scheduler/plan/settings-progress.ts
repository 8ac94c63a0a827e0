/** Says whether a container's host has applied the settings that the log has for it. Pure. */

import { AllocationState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import type { ObservedNodes } from "./observed-cluster.ts";

export type SettingsProgress =
  /** "done" includes containers without processes, which get their settings when they start or wake. */
  | { readonly kind: "done" | "pending" }
  /** "unknown": the host cannot tell. */
  | { readonly kind: "failed" | "unknown"; readonly why: string };

const AT_REST: readonly AllocationState[] = [
  AllocationState.EXITED,
  AllocationState.FAILED,
  AllocationState.ASLEEP,
];

export function settingsProgress(
  { state, touched }: Cluster,
  { nodes }: ObservedNodes,
  id: string,
): SettingsProgress {
  const allocation = state.containers[id]?.allocation;
  if (allocation === undefined || AT_REST.includes(allocation.state)) return { kind: "done" };
  const { node } = allocation;
  const seen = nodes.get(node);
  if (state.nodes[node]?.state !== NodeState.READY || seen?.report.isMuted === true)
    return { kind: "failed", why: `node ${node} does not answer; it applies the change when it is back` };
  // A report that a host sent before it read its latest orders is about the earlier settings.
  if (seen?.current !== true || touched.has(node)) return { kind: "pending" };
  const observed = seen.allocations.get(id);
  if (observed?.epoch !== allocation.epoch) return { kind: "done" };
  if (observed.settingsPending === undefined)
    return {
      kind: "unknown",
      why: `node ${node} has received the change, but its version of Godwit does not report whether it took effect`,
    };
  if (observed.settingsFailure)
    return {
      kind: "failed",
      why: `${observed.settingsFailure}; node ${node} keeps trying until the setting is changed again`,
    };
  return { kind: observed.settingsPending ? "pending" : "done" };
}
