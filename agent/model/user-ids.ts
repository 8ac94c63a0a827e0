/** Says which of the host's user and group ids a container has, in its processes and on the disk. No I/O. */

import { FIRST_ISOLATED_ID, isIsolated, SLOT_IDS, SLOTS } from "../../proto/contract/isolation.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../shared/error.ts";
import { GUEST_IDS, GUEST_ROOT, isGuest } from "./guest.ts";

/** In an ordinary container's layer, what the host's root makes for itself has this owner, such as overlayfs's whiteouts. */
const STORED_HOST_ROOT = 2 ** 31 - 2;

export const hasUserNamespace = (spec: ContainerSpec): boolean => isGuest(spec) || isIsolated(spec);

function slotOf({ name, sandbox }: ContainerSpec): number {
  const slot = sandbox?.idSlot ?? SLOTS;
  if (slot >= SLOTS)
    throw new GodwitError("internal", `the orders give the isolated container ${name} no ids`);
  return slot;
}

/** Returns the id that the container's root has in its writable layer. Isolation does not change it, so it changes no file. */
export const storedRootOf = (spec: ContainerSpec): number => (isGuest(spec) ? GUEST_ROOT : 0);

/** Returns the host's id of the container's root user and group. */
export const rootIdOf = (spec: ContainerSpec): number =>
  isIsolated(spec) ? FIRST_ISOLATED_ID + slotOf(spec) * SLOT_IDS : storedRootOf(spec);

export const isRootOfNamespace = (id: number): boolean =>
  id === GUEST_ROOT || (id >= FIRST_ISOLATED_ID && id < GUEST_ROOT && id % SLOT_IDS === 0);

/** The ids of a user namespace: its user N is the host's `root` + N. */
export interface IdRange {
  readonly root: number;
  readonly count: number;
}

export const idRangeOf = (spec: ContainerSpec): IdRange => ({
  root: rootIdOf(spec),
  count: isIsolated(spec) ? SLOT_IDS : GUEST_IDS,
});

/** Returns the user who owns an isolated container's namespace. It lies outside all ranges. */
export const ownerOf = (spec: ContainerSpec): number => FIRST_ISOLATED_ID - SLOTS + slotOf(spec);

/**
 * Returns the uid_map that shows an isolated container's stored ids as its own. The host's root needs a stored id too, or
 * neither overlayfs nor the agent could make a file there.
 */
export const storedMapOf = (spec: ContainerSpec): string =>
  `${storedRootOf(spec)} ${rootIdOf(spec)} ${SLOT_IDS}\n${isGuest(spec) ? 0 : STORED_HOST_ROOT} 0 1\n`;
