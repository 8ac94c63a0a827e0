/**
 * Remembers the containers whose connections are gone without a word to their peers, so that all hosts can tell those.
 * Every scheduler derives this from the entries that it applies. It is news and not state, so no snapshot has it.
 */

import { AllocationState, type Container } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../model/allocation-state.ts";
import { addressesOf } from "./addresses.ts";
import type { Cluster } from "./cluster.ts";

/** Every host has these listings, so old ones make room for new ones. */
const KEPT_MS = 3_600_000;
const MOST = 10_000;

/**
 * Call this before the container's allocation changes. It does nothing if the container had no processes.
 * @param isVacant false if the container may be running, with connections that must stay
 */
export function sever(cluster: Cluster, container: Container, atMs: number, isVacant = true): void {
  const { relisted, severed } = cluster;
  const { address, allocation, id } = container;
  if (allocation === undefined || isOver(allocation.state)) return;
  if (isVacant && severed.get(id)?.isVacant === true) return;
  severed.delete(id);
  severed.set(id, { id, address, addresses: addressesOf(cluster, container), atMs, isVacant });
  relisted.severed.add(id);
  for (const oldest of severed.values()) {
    if (severed.size <= MOST && oldest.atMs > atMs - KEPT_MS) break;
    severed.delete(oldest.id);
    relisted.severed.add(oldest.id);
  }
}

/** Does that for all containers of a node. */
export function severAllOn(cluster: Cluster, node: string, atMs: number, isVacant = true): void {
  for (const id of cluster.index.onNode.get(node) ?? []) {
    const container = cluster.state.containers[id];
    // A sleeper's connections are on its disk, and outlast a boot.
    if (container !== undefined && (isVacant || container.allocation?.asleep === undefined))
      sever(cluster, container, atMs, isVacant);
  }
}

const ON_THE_NETWORK: ReadonlySet<AllocationState> = new Set([
  AllocationState.RUNNING,
  AllocationState.FROZEN,
  AllocationState.ASLEEP,
]);

/** An agent reports this exit code for processes that it did not see end, as after a power cut. */
const UNKNOWN_EXIT = -1;

/** Call this with a node's observation of the container, before the allocation takes it in. */
export function observeConnections(
  cluster: Cluster,
  container: Container,
  seen: { readonly state: AllocationState; readonly exitCode: number; readonly restarts: number },
  atMs: number,
): void {
  const { allocation, id } = container;
  if (allocation === undefined) return;
  // Processes that end on a running host close their connections themselves. Saved or moving ones cannot.
  const { mode = MigrationMode.COLD } = cluster.state.migrations[container.migrationId] ?? {};
  const hadNoSockets =
    allocation.asleep !== undefined ||
    (mode !== MigrationMode.COLD && allocation.state === AllocationState.STARTING);
  const hasEnded =
    isOver(seen.state) || (allocation.asleep !== undefined && seen.restarts > allocation.restarts);
  if (hasEnded && (hadNoSockets || seen.exitCode === UNKNOWN_EXIT)) sever(cluster, container, atMs);
  const known = cluster.severed.get(id);
  if (known?.isVacant !== true || !ON_THE_NETWORK.has(seen.state)) return;
  cluster.severed.set(id, { ...known, isVacant: false });
  cluster.relisted.severed.add(id);
}
