/**
 * Chooses the voters: the hosts that decide whether a host may continue without a leader.
 *
 * With more voters, hosts can continue although more voters are off. With fewer, a leader can take over
 * although more hosts are off. An odd number is best for both. Two hosts must agree or freeze their
 * containers, and a single host decides for itself.
 */

import { NodeState, type Command } from "../../proto/gen/godwit/v1/log.ts";
import { MAX_VOTERS } from "../model/lease.ts";
import { canVouch, votersOf } from "../state/rules/voters.ts";
import type { Cluster } from "../state/cluster.ts";
import { isFenced } from "../state/failover.ts";
import { command } from "../state/command.ts";
import type { ObservedCluster, ObservedNodes } from "./observed-cluster.ts";
import { isDown, isSavingPower } from "../state/power.ts";

/** Number of voters in a cluster of this many hosts. */
export const voterCount = (hosts: number): number =>
  Math.min(MAX_VOTERS, hosts <= 2 || hosts % 2 === 1 ? hosts : hosts - 1);

/** Whether the host reports but is going down. It should not vote, as the others may need a quorum without it. */
const isAboutToGo = ({ index, state }: Cluster, observed: ObservedNodes, name: string): boolean =>
  index.goingDown.has(name) && state.nodes[name]?.state === NodeState.READY && observed.nodes.has(name);

/**
 * Returns the voters that the cluster should have: present ones that can stay, then other reporting hosts in
 * the order in which they joined.
 */
const wishedVoters = (cluster: Cluster, observed: ObservedNodes): readonly string[] => {
  const { nodes } = cluster.state;
  const present = votersOf(cluster).nodes;
  const goes = (name: string): boolean => isAboutToGo(cluster, observed, name);
  const kept = present.filter((name) => {
    const node = nodes[name];
    return node !== undefined && canVouch(node) && !isFenced(node) && !isSavingPower(node) && !goes(name);
  });
  // This runs after every change of the log, so a large cluster's other hosts are looked at only if one is needed.
  if (kept.length === MAX_VOTERS) return kept;
  const ready = Object.keys(nodes).filter(
    (name) => nodes[name]?.state === NodeState.READY && !isSavingPower(nodes[name]),
  );
  const others = ready
    .filter((name) => !kept.includes(name) && observed.nodes.has(name) && !goes(name))
    .flatMap((name) => {
      const node = nodes[name];
      return node !== undefined && canVouch(node) ? { name, index: node.index } : [];
    })
    .toSorted((a, b) => a.index - b.index);
  const all = [...kept, ...others.map(({ name }) => name)];
  // If all hosts go down, the voters stay as they are.
  if (all.length === 0 && cluster.index.goingDown.size > 0) return present;
  // While a cluster is being upgraded, the few hosts that can vote would decide for all. Until enough can,
  // there are no voters and only leases count.
  if (present.length === 0 && all.length < voterCount(ready.length)) return [];
  return all.slice(0, voterCount(all.length));
};

/**
 * Voters are added after this time, which lets hosts that start together join first. It is short because a
 * cluster without voters freezes its containers when the control plane is away.
 */
export const ADD_AFTER_MS = 2_000;

/**
 * Adds voters soon, but drops one only when the same other set has been preferable for a whole lease, because
 * hosts often go and come back together. A voter that has said that it goes down is replaced soon.
 */
export class VoterPlanner {
  #wished = "";
  #sinceMs = 0;

  plan(
    cluster: Cluster,
    observed: ObservedCluster,
    { leaseMs, nowMs }: { readonly leaseMs: number; readonly nowMs: number },
  ): Command[] {
    const { nodes: present, previous, version } = votersOf(cluster);
    if (previous.length > 0)
      return isKnownToAll(cluster, observed, version) ? [command("previousVotersDropped", { version })] : [];
    const wished = wishedVoters(cluster, observed);
    const isSame = wished.length === present.length && wished.every((name) => present.includes(name));
    const text = isSame ? "" : wished.join(" ");
    if (text !== this.#wished) {
      this.#wished = text;
      this.#sinceMs = nowMs;
    }
    const onlyAdds = present.every((name) => wished.includes(name) || isAboutToGo(cluster, observed, name));
    const waitMs = onlyAdds ? Math.min(ADD_AFTER_MS, leaseMs) : leaseMs;
    if (text === "" || nowMs - this.#sinceMs < waitMs) return [];
    return [command("votersSet", { version: version + 1, nodes: [...wished] })];
  }
}

/**
 * Whether every host knows the present voters, so that none can ask the previous ones any more. A fenced host
 * does not matter: it must hear from a leader before it continues. Nor does one that is off, and has no containers.
 */
const isKnownToAll = ({ state }: Cluster, observed: ObservedCluster, version: number): boolean =>
  Object.keys(state.nodes).every((name) => {
    const node = state.nodes[name];
    if (node === undefined || isFenced(node) || (isDown(node) && node.state === NodeState.LOST)) return true;
    const known = observed.votersKnownTo(name);
    return known >= version || (known === 0 && !canVouch(node));
  });
