/**
 * Turns encryption on in a cluster where nobody has chosen, without losing a packet. Hosts first try WireGuard beside the
 * clear tunnel, then send through it while they accept both, and at last refuse the clear one. Each stage begins when
 * all hosts have completed the one before. Pure functions.
 */

import { PORTS } from "../../proto/contract/ports.ts";
import type { Event } from "../../proto/gen/godwit/v1/api.ts";
import { type Command, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { EncryptionStage } from "../../proto/gen/godwit/v1/network.ts";
import { someOf } from "../model/quantity.ts";
import { encryptionCheck } from "../state/rules/networks.ts";
import type { Cluster } from "../state/cluster.ts";
import { wireGuardPortFault } from "../state/port-owners.ts";
import { isStolen } from "../state/removed-hosts.ts";
import { command } from "../state/command.ts";
import type { ObservedNodes } from "./observed-cluster.ts";

const saysEncryptionOff = ({ kind, message }: Event): boolean =>
  kind === "network.changed" && message.includes("encryption off");

/** Returns undefined if the matter is settled. */
function openStage({ state: { connectivity } }: Cluster): EncryptionStage | undefined {
  const { encryption, stage = EncryptionStage.UNSPECIFIED } = connectivity ?? {};
  return encryption === true || stage === EncryptionStage.DECLINED ? undefined : stage;
}

/** A node has no trial if it is lost, if its agent is too old, or if it is configured to stay out. */
const trialsOf = ({ state }: Cluster, seen: ObservedNodes) =>
  Object.entries(state.nodes)
    .filter(([name]) => !isStolen(state, name))
    .map(([name, node]) => ({
      name,
      trial: node.state === NodeState.READY ? seen.nodes.get(name)?.report.encryptionTrial : undefined,
    }));

/** Returns why the trial cannot begin although all agents are ready for it. */
const obstacleOf = (cluster: Cluster): string | undefined =>
  wireGuardPortFault(cluster) ?? encryptionCheck(cluster)?.message;

/** @param history returns the cluster's events, or undefined while they are being loaded */
export function planEncryption(
  cluster: Cluster,
  seen: ObservedNodes,
  history: () => readonly Event[] | undefined,
): Command[] {
  const stage = openStage(cluster);
  if (stage === undefined) return [];
  const to = (next: EncryptionStage): Command[] => [command("encryptionStaged", { stage: next })];
  const trials = trialsOf(cluster, seen).map(({ trial }) => trial);
  if (trials.length === 0) return [];
  if (stage === EncryptionStage.UNSPECIFIED) {
    const events = trials.includes(undefined) ? undefined : history();
    if (events === undefined) return [];
    // Before 0.5, an operator's "off" left no trace in the state.
    if (events.some(saysEncryptionOff)) return to(EncryptionStage.DECLINED);
    return obstacleOf(cluster) === undefined ? to(EncryptionStage.TRYING) : [];
  }
  const isSending = stage === EncryptionStage.SENDING;
  if (trials.some((trial) => trial !== undefined && trial.unheard.length > 0))
    return isSending ? to(EncryptionStage.TRYING) : [];
  const isComplete = trials.every((trial) => trial?.stage === stage && trial.heard === trials.length - 1);
  if (!isComplete || obstacleOf(cluster) !== undefined) return [];
  return to(isSending ? EncryptionStage.ON : EncryptionStage.SENDING);
}

export function encryptionWarnings(cluster: Cluster, seen: ObservedNodes): string[] {
  if (openStage(cluster) === undefined) return [];
  const trials = trialsOf(cluster, seen);
  const deaf = trials.flatMap(({ name, trial }) =>
    trial?.unheard[0] === undefined ? [] : `from ${trial.unheard[0]} to ${name}`,
  );
  const isAwaited = trials.length > 0 && trials.every(({ trial }) => trial !== undefined);
  const why =
    (isAwaited ? obstacleOf(cluster) : undefined) ??
    (deaf.length === 0
      ? undefined
      : `nothing gets through WireGuard ${someOf(deaf.toSorted())}; open UDP ${PORTS.wireGuard} between hosts, and UDP ${PORTS.vxlan} on gwwg0`);
  return why === undefined
    ? []
    : [`the tunnel is not encrypted yet: ${why} ("godwit network set --encryption off" keeps it clear)`];
}
