/** Divides a part of the hosts' user and group ids among isolated containers. Dumps have these ids, so they must never change. */

import { type ContainerSpec, Sandbox } from "../gen/godwit/v1/spec.ts";

/** An isolated container has this many ids. */
export const SLOT_IDS = 65_536;
/** A cluster with more isolated containers uses slots twice, but never on one host. */
export const SLOTS = 8_192;
export const FIRST_ISOLATED_ID = 2 ** 28;

export const isIsolated = (spec: Partial<ContainerSpec> | undefined): boolean =>
  spec?.sandbox?.isolated === true;

/** An isolated project begins with these limits for each container. Nodes reserve room for them. */
export const USUAL_CONTAINER_LIMITS = {
  containerMemoryBytes: 512 * 2 ** 20,
  containerPids: 512,
  containerDiskBytes: 2 * 2 ** 30,
} as const;

/** Turns isolation on or off in a sandbox. A container without a sandbox ran with no_new_privs, and keeps that setting. */
export const withIsolation = (sandbox: Sandbox | undefined, isOn: boolean): Sandbox => ({
  ...(sandbox ?? Sandbox.create({ noNewPrivileges: true })),
  isolated: isOn || undefined,
  seccompUnconfined: undefined,
});

/** Removes the slot from a spec that came from a host's orders, because specs in the log have none. */
export const withoutSlot = (spec: ContainerSpec): ContainerSpec =>
  spec.sandbox?.idSlot === undefined ? spec : { ...spec, sandbox: { ...spec.sandbox, idSlot: undefined } };
