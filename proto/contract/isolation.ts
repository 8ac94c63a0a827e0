/** Divides a part of the hosts' user and group ids among isolated containers. Dumps have these ids, so they must never change. */

import type { ContainerSpec } from "../gen/godwit/v1/spec.ts";

/** An isolated container has this many ids. */
export const SLOT_IDS = 65_536;
/** A cluster with more isolated containers uses slots twice, but never on one host. */
export const SLOTS = 8_192;
export const FIRST_ISOLATED_ID = 2 ** 28;

export const isIsolated = (spec: Partial<ContainerSpec> | undefined): boolean =>
  spec?.sandbox?.isolated === true;
