/** Describes nodes as users see them. Pure. */

import type { NodeSummary } from "../../../proto/gen/godwit/v1/api.ts";
import { type Container, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { PowerPhase } from "../../../proto/gen/godwit/v1/power.ts";
import {
  type DeepReadonlyState,
  isDown,
  leavingWord,
  type NodeRuntime,
  powerFaultOf,
  roomOf,
} from "../../../scheduler/mod.ts";

export type NodeRecord = DeepReadonlyState["nodes"][string];
export type NodeStateName = "ready" | "lost" | "draining" | "drained" | "stopping" | "off" | "waking";

function stateWhileDown({ power, state }: NodeRecord): NodeStateName {
  if (power?.phase === PowerPhase.STARTING || power?.wanted === true) return "waking";
  if (state === NodeState.LOST) return "off";
  return power?.phase === PowerPhase.STOPPING || power?.phase === PowerPhase.STILL_ON ? "stopping" : "waking";
}

/** A node that is off to save power counts as cordoned only if an operator has cordoned it. */
export const isSchedulable = (node: NodeRecord): boolean =>
  isDown(node) ? node.power?.cordoned !== true : node.schedulable;

export function nodeState(node: NodeRecord): NodeStateName {
  if (isDown(node)) return stateWhileDown(node);
  if (node.state === NodeState.LOST) return "lost";
  if (node.drain !== undefined && node.drain.outcome === "") return "draining";
  // A drained node is shown as drained until it takes containers again.
  if (node.drain?.outcome === "drained" && !node.schedulable) return "drained";
  return "ready";
}

function fenceWord(node: NodeRecord, failoverOff: boolean, isClosed: boolean): string {
  if (failoverOff) return "off";
  if (node.fenced || isClosed) return "closed";
  return node.fenceMs > 0 ? "armed" : node.fenceFault || "not armed yet";
}

/** @param candidates the node's containers, if the caller has sorted them by node already */
export function nodeSummary(
  state: DeepReadonlyState,
  name: string,
  node: NodeRecord,
  runtime: NodeRuntime | undefined,
  candidates: readonly DeepReadonlyState["containers"][string][] = Object.values(state.containers),
): NodeSummary {
  let containers = 0;
  let memoryReservedBytes = 0;
  let cpuReservedMillis = 0;
  let diskReservedBytes = 0;
  const pressure = runtime?.load.pressure;
  for (const container of candidates) {
    if (container.allocation?.node !== name) continue;
    containers += 1;
    const room = roomOf(container as Container);
    memoryReservedBytes += room.memoryBytes;
    cpuReservedMillis += room.cpuMillis;
    diskReservedBytes += room.diskBytes;
  }
  return {
    name,
    state: nodeState(node),
    schedulable: isSchedulable(node),
    exempt: node.power?.exempt || undefined,
    powerFault: powerFaultOf(node),
    leaving: node.leaving && !isDown(node) ? leavingWord(node.leaving) : undefined,
    containers,
    cpuMillis: node.info?.cpuMillis ?? 0,
    memoryBytes: node.info?.memoryBytes ?? 0,
    load: runtime?.load.load1 ?? 0,
    leaseMs: Math.trunc(runtime?.leaseMs ?? 0),
    kernel: node.info?.kernel ?? "",
    criuVersion: node.info?.criuVersion ?? "",
    runcVersion: node.info?.runcVersion ?? "",
    godwitVersion: node.info?.godwitVersion ?? "",
    address: node.info?.underlayAddress ?? "",
    memoryReservedBytes,
    cpuReservedMillis,
    fence: fenceWord(node, state.failoverOff, runtime?.fenceClosed === true),
    labels: { ...node.info?.labels, ...node.labels },
    ...(pressure === undefined ? {} : { pressure }),
    diskBytes: node.info?.diskBytes ?? 0,
    cgroupMode: node.info?.cgroupMode,
    hostKey: state.hostKeys[name],
    restoresOlderDumps: true,
    diskReservedBytes,
    standstills: node.standstills?.count ?? 0,
    stoodStillMs: node.standstills?.totalMs ?? 0,
    lastStandstill: node.standstills?.newest.at(-1)?.reason ?? "",
    zone: node.zone ?? "",
    ownLabels: Object.fromEntries(
      Object.entries(node.info?.labels ?? {}).filter(([key]) => !Object.hasOwn(node.labels, key)),
    ),
  };
}
