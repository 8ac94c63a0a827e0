/**
 * Records what nodes report about their fences, and decides when the containers of a lost node are certainly
 * frozen.
 */

import { BOOT_GRACE_MS } from "../../proto/contract/leaving.ts";
import { ShutdownKind } from "../../proto/gen/godwit/v1/leaving.ts";
import { NodeState, type Command, type Node } from "../../proto/gen/godwit/v1/log.ts";
import { formatSeconds, someOf } from "../model/quantity.ts";
import { votersOf } from "../state/rules/voters.ts";
import type { Cluster } from "../state/cluster.ts";
import { isGivenUp } from "../state/failover.ts";
import { someNodeStays } from "../state/leaving.ts";
import { isStolen } from "../state/removed-hosts.ts";
import { command } from "../state/command.ts";
import type { ObservedCluster } from "./observed-cluster.ts";

const MAX_FAULT = 256;

/**
 * Plans nothing while failover is off: every agent then opens its fence, and until it reports that, its
 * reports still describe the old fence.
 */
const planFence = (cluster: Cluster, observed: ObservedCluster, name: string): Command[] => {
  const node = cluster.state.nodes[name];
  const report = observed.nodes.get(name)?.report;
  if (node?.state !== NodeState.READY || report === undefined || cluster.state.failoverOff) return [];
  const { fenceMs } = report;
  if (fenceMs === undefined) return [];
  const fault = fenceMs > 0 ? "" : report.fenceFault.slice(0, MAX_FAULT);
  if (fenceMs === node.fenceMs && fault === node.fenceFault) return [];
  return [command("nodeFenceSet", { node: name, fenceMs, fault })];
};

/** Whether most reporting hosts have just booted after a shutdown. The missing ones are then probably booting too. */
const isClusterBooting = ({ nodes }: ObservedCluster): boolean =>
  nodes.values().reduce((sum, { report }) => sum + (report.hasJustBooted === true ? 1 : -1), 0) > 0;

/**
 * Returns until when a lost node is given time to boot; -Infinity if it is not expected back. Its saved containers would
 * otherwise be replaced by copies without their memory. That also holds when the whole cluster goes down or boots.
 */
export const expectedUntilMs = (cluster: Cluster, observed: ObservedCluster, name: string): number => {
  const { index, state } = cluster;
  const { leaving } = state.nodes[name] ?? {};
  const isExpected =
    leaving?.shutdown === ShutdownKind.REBOOT ||
    (leaving !== undefined && !someNodeStays(cluster)) ||
    (!observed.nodes.has(name) && isClusterBooting(observed));
  if (!isExpected || isStolen(state, name)) return -Infinity;
  // With `start --anew`, an operator has said that the node is not worth waiting for.
  const isUrged = [...(index.onNode.get(name) ?? [])].some((id) => isGivenUp(state.containers[id] ?? {}));
  return isUrged ? -Infinity : observed.leaseUntilMs(name) + BOOT_GRACE_MS;
};

export const fenced = (node: string): Command =>
  command("nodeFenced", { node, holdsWriters: true, leavesSaved: true });

/** @param names nodes to check for an ended lease */
export const planFences = (
  cluster: Cluster,
  observed: ObservedCluster,
  { names, nowMs }: { names: Iterable<string>; nowMs: number },
): Command[] => {
  const commands = [...observed.fresh].flatMap((name) => planFence(cluster, observed, name));
  if (cluster.state.failoverOff) return commands;
  for (const name of names) {
    const node = cluster.state.nodes[name];
    if (node?.state !== NodeState.LOST || node.fenced || node.fenceMs === 0) continue;
    if (nowMs < expectedUntilMs(cluster, observed, name)) continue;
    const fromMs = Math.max(
      observed.fencedFromMs(name, node.fenceMs),
      observed.withheldFromMs(name, node.fenceMs, votersOf(cluster)),
    );
    if (nowMs >= fromMs) commands.push(fenced(name));
  }
  return commands;
};

/**
 * Records for how long containers were frozen on each host. Hosts repeat this until the log has it. The log
 * adds the durations up, and a sum beyond 2^53 could not be decoded any more. So each entry is limited to a
 * small part of what is left up to there, which is still centuries.
 */
export const planStandstills = (
  cluster: Cluster,
  observed: Pick<ObservedCluster, "fresh" | "nodes">,
): Command[] =>
  [...observed.fresh].flatMap((node) => {
    const { newest = [], totalMs = 0 } = cluster.state.nodes[node]?.standstills ?? {};
    const mostMs = Math.floor((Number.MAX_SAFE_INTEGER - totalMs) / 1_024);
    return (observed.nodes.get(node)?.report.standstills ?? [])
      .filter(({ id }) => !newest.some((one) => one.id === id))
      .map((standstill) => {
        const lastedMs = Math.min(standstill.lastedMs, mostMs);
        return command("nodeStoodStill", { node, standstill: { ...standstill, lastedMs } });
      });
  });

/** Voters that must refuse to let a lost host continue before its containers may be started elsewhere. */
export interface VotersAwaited {
  readonly needed: number;
  /** Voters other than the lost host. */
  readonly voters: readonly string[];
  readonly confirmed: readonly string[];
  /** Voters that could still confirm. */
  readonly reachable: readonly string[];
}

const listed = (names: readonly string[]): string =>
  names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;

const describeVoters = (name: string, { confirmed, needed, reachable, voters }: VotersAwaited): string => {
  const confirm = `confirm that ${name} is off: "godwit node rm --is-off ${name}"`;
  if (voters.length < needed)
    return `its containers may still run there, because it can extend its lease on its own; to start them elsewhere, ${confirm}`;
  const who = needed === voters.length ? listed(voters) : `${needed} of the hosts ${listed(voters)}`;
  const have =
    confirmed.length === 0
      ? "none has yet"
      : `${listed(confirmed)} ${confirmed.length === 1 ? "has" : "have"}`;
  const condition = `its containers may still run there; those that can fail over start elsewhere once ${who} ${needed === 1 ? "has" : "have"} confirmed not to extend its lease (${have})`;
  const possible = new Set([...confirmed, ...reachable]).size;
  return possible >= needed
    ? condition
    : `${condition}; too few of them report: wait for them, or ${confirm}`;
};

/**
 * Describes what a lost node means for the containers that it ran.
 * @param leftMs time until its containers are started elsewhere; undefined when not known
 * @param awaited voters that have not confirmed yet; undefined when enough have
 * @param waiting the names of the containers that should run, and still belong to the fenced node
 */
export const describeLostNode = (
  name: string,
  node: Node,
  {
    awaited,
    failoverOff,
    leftMs,
    waiting = [],
  }: {
    readonly waiting?: readonly string[];
    readonly leftMs?: number;
    readonly awaited?: VotersAwaited;
    readonly failoverOff: boolean;
  },
): string => {
  const lost = `node ${name} is lost: ${node.stateReason || "no reports"}`;
  if (node.fenced)
    return waiting.length === 0
      ? `${lost}; its containers are frozen there, and none of them waits for it`
      : `${lost}; its containers are frozen there, and ${someOf(waiting)} ${waiting.length === 1 ? "runs" : "run"} nowhere else: see "godwit why NAME"`;
  if (failoverOff) return `${lost}; failover is off, so its containers wait until it is back`;
  if (node.fenceMs > 0) {
    if (awaited !== undefined) return `${lost}; ${describeVoters(name, awaited)}`;
    const when = leftMs === undefined ? "soon" : `in ${formatSeconds(Math.max(0, leftMs))}`;
    return `${lost}; its containers are frozen there, and those that can fail over start elsewhere ${when}`;
  }
  return `${lost}; its containers may still run there, because its fence was not armed${node.fenceFault === "" ? "" : ` (${node.fenceFault})`}; to start them elsewhere, make sure that it is off, then "godwit node rm --is-off ${name}"`;
};
