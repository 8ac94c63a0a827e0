/** Gives each isolated container a slot of user ids, which it keeps on every host. Pure. */

import { isIsolated, SLOTS } from "../../proto/contract/isolation.ts";
import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import { hostOf } from "../model/network.ts";
import type { Cluster } from "./cluster.ts";

/** Returns the nodes on which a container other than this one has the slot. One that moves counts on both of its nodes. */
function nodesWithSlot({ index, state }: Cluster, { id }: Container, slot: number): string[] {
  return [...(index.idSlots.get(`${slot}`) ?? [])].flatMap((otherId) => {
    const other = otherId === id ? undefined : state.containers[otherId];
    const move = state.migrations[other?.migrationId ?? ""];
    return [other?.allocation?.node, move?.from, move?.to].filter((node) => node !== undefined);
  });
}

/** Returns the nodes on which the container's slot is taken. With no node and no checkpoint, it can still change slots. */
export function nodesWithSameIds(cluster: Cluster, container: Container): string[] {
  const { allocation, id, idSlot } = container;
  if (idSlot === undefined || (allocation === undefined && !cluster.index.checkpointsOf.has(id))) return [];
  return nodesWithSlot(cluster, container, idSlot);
}

/**
 * Returns the container's slot, or a new one if it has none that is free on its node. The search starts at a slot derived
 * from the container's address, so a released slot stays unused for as long as a released address does.
 */
export function slotFor(cluster: Cluster, container: Container): number | undefined {
  const { allocation, idSlot, spec } = container;
  if (idSlot === undefined && !isIsolated(spec)) return undefined;
  const isFreeHere = (slot: number): boolean =>
    !nodesWithSlot(cluster, container, slot).includes(allocation?.node ?? "");
  if (idSlot !== undefined && isFreeHere(idSlot)) return idSlot;
  const { idSlots } = cluster.index;
  const first = hostOf(container.address);
  const isGood = (slot: number): boolean =>
    idSlots.size < SLOTS ? !idSlots.has(`${slot}`) : isFreeHere(slot);
  for (let at = first; at < first + SLOTS; at += 1) if (isGood(at % SLOTS)) return at % SLOTS;
  // No slot is free. The filter OWN_IDS excludes such a node, and an agent starts no isolated container without a slot.
  return undefined;
}
