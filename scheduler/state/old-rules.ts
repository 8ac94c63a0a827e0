/**
 * Rules that only the entries of old logs meet. Agents before 0.4 lacked some abilities, and the state machine took that
 * into account. A replay must come to the same state, so these rules never change.
 */

import { isLoopbackPort } from "../../proto/contract/network.ts";
import { hasSharedVolume } from "../../proto/contract/volumes.ts";
import type { Migration } from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import type { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import type { Cluster } from "./cluster.ts";
import { type Outcome, reject } from "./rejection.ts";

/** Version 0.2 had no archive of the audit trail, and kept this many records. */
export const AUDIT_RECORDS_WITHOUT_ARCHIVE = 10_000;

const lacks = ({ state }: Cluster, node: string, ability: string): boolean =>
  state.nodes[node]?.info?.features.includes(ability) === false;

const refusal = (node: string): Outcome =>
  reject("refused", `the agent of ${node} is too old for this: upgrade it`);

export const oldPauseCheck = (cluster: Cluster, node: string): Outcome =>
  lacks(cluster, node, "signals") ? refusal(node) : undefined;

export function oldUpdateCheck(cluster: Cluster, node: string, after: ContainerSpec): Outcome {
  const hasNetworking = after.networking !== undefined;
  const hasNewerPort = after.ports.some((port) => (port.lastHostPort ?? port.hostAddress) !== undefined);
  const sleeps = after.sleepAfterSeconds !== undefined;
  const isNeeded = {
    sandbox: true,
    networks: hasNetworking || hasNewerPort,
    "loopback-ports": after.ports.some(isLoopbackPort),
    sleep: sleeps,
    "shared-sleep": sleeps && hasSharedVolume(after),
  };
  const isUnable = Object.entries(isNeeded).some(
    ([ability, needed]) => needed && lacks(cluster, node, ability),
  );
  return isUnable ? refusal(node) : undefined;
}

/** An agent without sleep would never answer a request that the source of a move has left open. */
export const ignoresSleepRequests = (cluster: Cluster, node: string): boolean =>
  lacks(cluster, node, "sleep");

/** Returns the fields of a move or a checkpoint between these nodes that is to be verified. */
export function verificationAmong(
  cluster: Cluster,
  nodes: readonly string[],
): Pick<Migration, "verify" | "whyUnverified"> {
  const older = nodes.find((node) => lacks(cluster, node, "verified-moves"));
  return older === undefined
    ? { verify: true }
    : { whyUnverified: `the agent of ${older} has an earlier version` };
}

/** Agents before 0.3 replicated a container's volumes at different moments, so only its only volume could have a replica. */
export function oldReplicaCheck(cluster: Cluster, volumes: readonly Pick<Volume, "copies">[]): Outcome {
  if (volumes.length === 1 || volumes.every(({ copies }) => copies < 2)) return undefined;
  const nodes = Object.keys(cluster.state.nodes);
  if (nodes.length === 0) return reject("refused", "there is no node yet that could keep a replica");
  const older = nodes.find((node) => lacks(cluster, node, "kept-volumes"));
  return older === undefined ? undefined : refusal(older);
}
