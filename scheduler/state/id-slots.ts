/** Gives each isolated container a slot of user ids, which it keeps on every host. Pure. */

import { isIsolated, SLOTS } from "../../proto/contract/isolation.ts";
import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import { hostOf } from "../model/network.ts";
import type { Cluster } from "./cluster.ts";

/** Returns the nodes on which a container other than this one has the slot. One that moves counts on both of its nodes. */
export function nodesWithSlot({ index, state }: Cluster, { id }: Container, slot: number): string[] {
  return [...(index.idSlots.get(`${slot}`) ?? [])].flatMap((otherId) => {
    const other = otherId === id ? undefined : state.containers[otherId];
    const move = state.migrations[other?.migrationId ?? ""];
    return [other?.allocation?.node, move?.from, move?.to].filter((node) => node !== undefined);
  });
}

/** The search begins at the container's address, so a slot that was given back rests for as long as an address does. */
export function slotFor(cluster: Cluster, container: Container): number | undefined {
  if (!isIsolated(container.spec) || container.idSlot !== undefined) return container.idSlot;
  const { idSlots } = cluster.index;
  const first = hostOf(container.address);
  const isGood = (slot: number): boolean =>
    idSlots.size < SLOTS
      ? !idSlots.has(`${slot}`)
      : !nodesWithSlot(cluster, container, slot).includes(container.allocation?.node ?? "");
  for (let at = first; at < first + SLOTS; at += 1) if (isGood(at % SLOTS)) return at % SLOTS;
  return first % SLOTS;
}
