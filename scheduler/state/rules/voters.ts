/**
 * Commands of the voters, the hosts that decide whether a host may go on without a leader; see Voters in
 * agent.proto.
 */

import type { Node, PreviousVotersDropped, VoterSets, VotersSet } from "../../../proto/gen/godwit/v1/log.ts";
import { MAX_VOTERS } from "../../model/lease.ts";
import type { Cluster } from "../cluster.ts";
import { noSuchNode, reject, type Outcome } from "../rejection.ts";

const NONE: VoterSets = { version: 0, nodes: [], previous: [] };
export const votersOf = ({ state }: Pick<Cluster, "state">): VoterSets => state.voters ?? NONE;

/** Whether other hosts can ask this node to vouch for them, and it can ask them. */
export const canVouch = ({ info }: Node): boolean =>
  info !== undefined && info.leasePort > 0 && info.streamKey.length > 0;

export const votersSet = (cluster: Cluster, { nodes, version }: VotersSet): Outcome => {
  const before = votersOf(cluster);
  if (version !== before.version + 1)
    return reject("refused", `version ${version} of the voters does not follow ${before.version}`);
  if (before.previous.length > 0) return reject("refused", "the previous voters were not dropped yet");
  if (nodes.length === 0 || nodes.length > MAX_VOTERS || new Set(nodes).size < nodes.length)
    return reject("invalid", `there must be 1 to ${MAX_VOTERS} different voters`);
  for (const name of nodes) {
    const node = cluster.state.nodes[name];
    if (node === undefined) return noSuchNode(name);
    if (!canVouch(node))
      return reject(
        "refused",
        `node ${name} cannot vouch for other hosts: it reports no lease port or no stream key`,
      );
  }
  cluster.state.voters = { version, nodes: [...nodes], previous: before.nodes };
  return undefined;
};

export const previousVotersDropped = (cluster: Cluster, { version }: PreviousVotersDropped): Outcome => {
  const voters = votersOf(cluster);
  if (version !== voters.version || voters.previous.length === 0)
    return reject("refused", `version ${version} of the voters has no previous voters to drop`);
  cluster.state.voters = { ...voters, previous: [] };
  return undefined;
};
