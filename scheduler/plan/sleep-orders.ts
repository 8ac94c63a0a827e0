/** Builds the part of a container's orders that concerns sleep. Pure. */

import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { utf8ToBytes } from "@noble/hashes/utils.js";
import { type DesiredAllocation, Role } from "../../proto/gen/godwit/v1/agent.ts";
import { type Command, type Container, DesiredState, type Migration } from "../../proto/gen/godwit/v1/log.ts";
import { isHeldBySource } from "../state/rules/migrations.ts";
import { type Cluster, limitsOf } from "../state/cluster.ts";
import { isDormant, openRequestOf } from "../state/sleep.ts";
import { command } from "../state/command.ts";

export const planSleepSecret = ({ state }: Cluster, newKey: () => Uint8Array): Command[] =>
  state.sleepSecret === undefined ? [command("sleepSecretSet", { secret: Buffer.from(newKey()) })] : [];

/** Whether the log may still give a sleeper back to its source. Until then the source keeps it, and it does not wake. */
export const mayReturnAsleep = (cluster: Cluster, migration: Migration | undefined): boolean =>
  migration?.asleep === true && isHeldBySource(cluster, migration);

export function withSleepOrder(
  cluster: Cluster,
  container: Container,
  order: DesiredAllocation,
): DesiredAllocation {
  const secret = cluster.state.sleepSecret;
  if (secret === undefined) return order;
  const { desired, role } = order;
  const isOwner = role === Role.OWNER;
  // A wake may use the room of stopped containers, or a few stops would keep all sleepers of a full host from waking.
  const takesRoom = desired === DesiredState.RUNNING && !(role === Role.TARGET && isDormant(container));
  const { cpuMillis, memoryBytes } = limitsOf(container);
  const sleep = {
    key: Buffer.from(hmac(sha256, secret, utf8ToBytes(container.id))),
    request: isOwner ? openRequestOf(container) : undefined,
    reservedMemoryBytes: takesRoom ? memoryBytes : 0,
    reservedCpuMillis: takesRoom ? cpuMillis : 0,
    held: isOwner && mayReturnAsleep(cluster, cluster.state.migrations[container.migrationId]),
    verify: (container.spec?.verifyMoves ?? cluster.state.verifyMoves) === true,
  };
  return { ...order, sleep };
}
