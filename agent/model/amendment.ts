/** Changes of a container's spec that need no restart. No I/O. */

import { type ContainerSpec, Networking, Resources } from "../../proto/gen/godwit/v1/spec.ts";
import { SETTING_NAMES, SETTINGS } from "../../proto/settings/all.ts";
import { LIMIT_KINDS, LIMIT_NAMES, type LimitKind, LIMITS } from "../../proto/settings/declared/limits.ts";
import { sameValue } from "../../shared/same-value.ts";

/** The agent only puts these settings into its record, from where it reads them later. */
const LATER = SETTING_NAMES.filter((name) => ["stores", "reads"].includes(SETTINGS[name].change.host ?? ""));

const picked = <M>(message: M, names: readonly (keyof M)[]) =>
  Object.fromEntries(names.map((name) => [name, message[name]])) as Partial<M>;

/** A group of settings that a host applies, or fails to apply, independently of the other groups. */
export type Amendment = LimitKind | "rules" | "later";

const NO_LIMITS = Resources.create();

const rulesText = ({ networking, ports }: ContainerSpec): string =>
  JSON.stringify([ports, networking && Networking.toJSON(networking)]);

/** Returns `spec` with one group of settings taken from `wanted`. */
export function amendedIn(spec: ContainerSpec, wanted: ContainerSpec, amendment: Amendment): ContainerSpec {
  if (amendment === "later") return { ...spec, ...picked(wanted, LATER) };
  if (amendment === "rules") {
    const { allow = [], noOutbound = false } = wanted.networking ?? {};
    return {
      ...spec,
      ports: wanted.ports,
      networking: spec.networking && { ...spec.networking, allow, noOutbound },
    };
  }
  const names = LIMIT_NAMES.filter((name) => LIMITS[name].kind === amendment);
  const changed = picked(wanted.limits ?? NO_LIMITS, names);
  return { ...spec, limits: Resources.fromPartial({ ...spec.limits, ...changed }) };
}

/** Returns the groups of settings in which the specs differ. */
export function amendmentsOf(spec: ContainerSpec, wanted: ContainerSpec): Amendment[] {
  if (spec === wanted) return [];
  const [before, after] = [spec.limits ?? NO_LIMITS, wanted.limits ?? NO_LIMITS];
  const changed = LIMIT_NAMES.filter((name) => before[name] !== after[name]);
  return [
    ...(LATER.every((name) => sameValue(spec[name], wanted[name])) ? [] : ["later" as const]),
    ...(rulesText(spec) === rulesText(amendedIn(spec, wanted, "rules")) ? [] : ["rules" as const]),
    ...LIMIT_KINDS.filter((kind) => changed.some((name) => LIMITS[name].kind === kind)),
  ];
}

export const amended = (spec: ContainerSpec, wanted: ContainerSpec): ContainerSpec =>
  amendmentsOf(spec, wanted).reduce((before, amendment) => amendedIn(before, wanted, amendment), spec);

export const isAmended = (spec: ContainerSpec, wanted: ContainerSpec): boolean =>
  amendmentsOf(spec, wanted).length > 0;
