/**
 * Warns of lost nodes, agents that do not report, hosts without a fence, and kept files
 * that are about to be removed.
 */

import type { Load } from "../../../proto/gen/godwit/v1/agent.ts";
import { DesiredState, NodeState, type Node } from "../../../proto/gen/godwit/v1/log.ts";
import { formatBytes, formatSeconds } from "../../model/quantity.ts";
import { describeLostNode, expectedUntilMs, type VotersAwaited } from "../../plan/failover.ts";
import { votersOf } from "../../state/rules/voters.ts";
import { type Cluster, nameOf } from "../../state/cluster.ts";
import { describeLeaving } from "../../state/leaving.ts";
import type { Reports } from "../hosts/reports.ts";
import { isDown } from "../../state/power.ts";

/** The leader's view of the hosts; other schedulers have none. */
interface Watch {
  readonly reports: Reports;
  readonly nowMs: () => number;
}

/** Returns the voters that have yet to confirm: the present or the previous ones, whichever lack more. */
const awaitedVoters = (
  cluster: Cluster,
  { withholding }: Reports,
  name: string,
): VotersAwaited | undefined => {
  const { nodes, previous } = votersOf(cluster);
  const [worst] = [nodes, previous]
    .filter((voters) => voters.length > 0)
    .map((voters) => withholding.of(name, voters))
    .filter(({ sinceMs }) => sinceMs === undefined)
    .toSorted((a, b) => b.needed - b.confirmed.length - (a.needed - a.confirmed.length));
  if (worst === undefined) return undefined;
  const reachable = worst.others.filter((other) => cluster.state.nodes[other]?.state === NodeState.READY);
  return { needed: worst.needed, voters: worst.others, confirmed: worst.confirmed, reachable };
};

export const lostWarning = (cluster: Cluster, watch: Watch | undefined, name: string, node: Node): string => {
  const { failoverOff } = cluster.state;
  if (node.fenced) {
    const waiting = [...(cluster.index.onNode.get(name) ?? [])]
      .flatMap((id) => cluster.state.containers[id] ?? [])
      .filter(({ desired, removing }) => desired === DesiredState.RUNNING && !removing);
    return describeLostNode(name, node, { failoverOff, waiting: waiting.map(nameOf).sort() });
  }
  if (watch === undefined) return describeLostNode(name, node, { failoverOff });
  const { nowMs, reports } = watch;
  const bootMs = failoverOff ? 0 : expectedUntilMs(cluster, reports, name) - nowMs();
  if (bootMs > 0)
    return `node ${name} is expected back after a boot: its containers wait for it, and none starts elsewhere for another ${formatSeconds(bootMs)}`;
  const awaited = awaitedVoters(cluster, reports, name);
  const fromMs = Math.max(
    reports.fencedFromMs(name, node.fenceMs),
    reports.withheldFromMs(name, node.fenceMs, votersOf(cluster)),
  );
  return describeLostNode(name, node, {
    failoverOff,
    ...(awaited === undefined ? { leftMs: fromMs - nowMs() } : { awaited }),
  });
};

/** Warns before kept files are removed for lack of space, because containers may still have a use for them. */
const keptWarning = (name: string, load: Load | undefined): string[] => {
  const { diskBytesFree = 0, keptBytes = 0, keptCopies = 0, keptUntilFreeBytes = 0 } = load ?? {};
  return keptUntilFreeBytes === 0 || diskBytesFree > 2 * keptUntilFreeBytes
    ? []
    : [
        `the disk of ${name} has ${formatBytes(diskBytesFree)} left: below ${formatBytes(keptUntilFreeBytes)}, the oldest of ${keptCopies} kept copies (${formatBytes(keptBytes)}) are deleted; "godwit kept ls" lists them`,
      ];
};

/** This scans every node on each call, so only nodes with a problem are examined more closely. */
export const nodeWarnings = (
  cluster: Cluster,
  watch: Watch | undefined,
  explained?: ReadonlySet<string>,
): string[] => {
  const { nodes } = cluster.state;
  return Object.keys(nodes).flatMap((name) => {
    const node = nodes[name];
    if (node === undefined || isDown(node) || explained?.has(name)) return [];
    if (node.state === NodeState.LOST) return lostWarning(cluster, watch, name, node);
    if (node.leaving !== undefined && watch !== undefined && watch.nowMs() > node.leaving.goneAtMs)
      return `${describeLeaving(name, node.leaving)}; it should be off by now, and runs no containers`;
    const mutedMs = watch?.reports.mutedForMs(name, watch.nowMs()) ?? 0;
    if (mutedMs > 0)
      return `the agent of ${name} is alive but has not reported for ${formatSeconds(mutedMs)}: its containers keep running, but it follows no orders; check its log`;
    const keeping = keptWarning(name, watch?.reports.nodes.get(name)?.report.load);
    return node.fenceFault === ""
      ? keeping
      : `node ${name} has no fence: ${node.fenceFault}; if it is lost, its containers are not restarted elsewhere automatically`;
  });
};
