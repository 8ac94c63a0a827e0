/**
 * Refuses hosts that were removed. The certificate of a removed host no longer gives access to the API. From
 * a host that is marked as stolen, nothing is accepted any more. Another machine gets its name only
 * after an operator has named that machine's key: a new key alone proves nothing, because whoever has the
 * stolen host can make one.
 */

import { NodeState, type BarredHost, type HostBarred, type NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "./cluster.ts";
import { formatKey, sameKey } from "./node-key.ts";
import { noSuchNode, reject, type ApplyContext, type Outcome } from "./rejection.ts";
import { touchNode, touchPeers } from "./touched.ts";

const NOBODY: BarredHost = {
  certificateFingerprints: [],
  putOut: false,
  streamKeys: [],
  admittedKey: Buffer.alloc(0),
};

/** The part of the state that says which hosts are marked as stolen. */
interface RemovedHosts {
  readonly barredHosts: {
    readonly [name: string]: { readonly putOut: boolean; readonly admittedKey: { readonly length: number } };
  };
}

/** Whether the host that has, or had, this name is marked as stolen, and so is refused everywhere. */
export const isStolen = ({ barredHosts }: RemovedHosts, name: string): boolean => {
  const removed = barredHosts[name];
  return removed?.putOut === true && removed.admittedKey.length === 0;
};

export const hostBarred = (
  cluster: Cluster,
  { node: name, putOut, silentMs }: HostBarred,
  { atMs }: ApplyContext,
): Outcome => {
  const { barredHosts, nodes } = cluster.state;
  const node = nodes[name];
  const before = barredHosts[name];
  if (node === undefined && before === undefined) return noSuchNode(name);
  const { admittedKey, certificateFingerprints, streamKeys, putOut: wasStolen } = before ?? NOBODY;
  const { certificateFingerprint = "", streamKey = Buffer.alloc(0) } = node?.info ?? {};
  const keys = putOut && streamKey.length > 0 ? [...streamKeys, streamKey] : streamKeys;
  barredHosts[name] = {
    certificateFingerprints: [...new Set([...certificateFingerprints, certificateFingerprint])].filter(
      (fingerprint) => fingerprint !== "",
    ),
    putOut: putOut || wasStolen,
    streamKeys: keys.filter((key, at) => keys.findIndex((other) => sameKey(other, key)) === at),
    admittedKey: putOut ? Buffer.alloc(0) : admittedKey,
  };
  delete cluster.state.hostKeys[name];
  if (!putOut || node === undefined) return undefined;
  Object.assign(node, { state: NodeState.LOST, stateReason: "it was put out as lost or stolen" });
  if (silentMs !== undefined) node.silentSinceMs ??= Math.max(0, atMs - silentMs);
  cluster.altered.add(name);
  cluster.news.gained.add(name);
  touchNode(cluster, name);
  touchPeers(cluster, name);
  return undefined;
};

/** Returns why a machine that describes itself like this must not join; undefined means that it may. */
export const stolenHostCheck = ({ state }: Pick<Cluster, "state">, info: NodeInfo): Outcome => {
  const { certificateFingerprint = "", name, streamKey } = info;
  for (const [other, removed] of Object.entries(state.barredHosts)) {
    const isIt =
      removed.streamKeys.some((key) => sameKey(key, streamKey)) ||
      (removed.putOut && removed.certificateFingerprints.includes(certificateFingerprint));
    if (isIt)
      return reject(
        "refused",
        `a machine that tries to join as ${name} has the key or the certificate of ${other}, which was marked as stolen: remove the user of ${other} from all nats-servers (deploy/nats/put-out.ts ${other})`,
      );
  }
  const own = state.barredHosts[name];
  if (own?.putOut !== true || (own.admittedKey.length > 0 && sameKey(own.admittedKey, streamKey)))
    return undefined;
  return reject(
    "refused",
    `a machine tries to join as ${name}, which was marked as stolen: remove its user from all nats-servers (deploy/nats/put-out.ts ${name}); if this is a new machine and its agent's log shows the same key, run "godwit node trust ${name} ${formatKey(streamKey)}"`,
  );
};

/** Allows another machine to take the name of a host that is marked as stolen, provided that it has this key. */
export const allowSuccessor = ({ state }: Cluster, name: string, key: Buffer): Outcome => {
  const removed = state.barredHosts[name];
  if (removed === undefined) return noSuchNode(name);
  if (removed.streamKeys.some((one) => sameKey(one, key)))
    return reject(
      "refused",
      `this key belongs to the host that was marked as stolen as ${name}, so it stays refused: remove stream-key.pem from the data folder of the new machine and restart its agent, which then makes a new key`,
    );
  state.barredHosts[name] = { ...removed, admittedKey: key };
  return undefined;
};
