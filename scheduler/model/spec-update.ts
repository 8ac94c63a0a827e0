/** Compares two specifications of a container, by how each setting is declared to change. Pure functions. */

import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { SETTING_NAMES, SETTINGS } from "../../proto/settings/all.ts";
import { inOrder } from "../../proto/settings/order.ts";
import type { Change } from "../../proto/settings/setting.ts";
import { sameValue } from "../../shared/same-value.ts";

interface Compared extends Pick<Change, "effect" | "host"> {
  readonly name: string;
  readonly isSame: (before: ContainerSpec, after: ContainerSpec) => boolean;
}

const sameIn =
  (valueOf: (spec: ContainerSpec) => unknown): Compared["isSame"] =>
  (before, after) =>
    sameValue(valueOf(before), valueOf(after));

const settings = SETTING_NAMES.map((name) => ({
  name,
  isSame: sameIn((spec) => spec[name]),
  ...SETTINGS[name].change,
}));
const parts = settings
  .flatMap(({ restartParts = {} }) => Object.entries(restartParts))
  .map(([name, valueOf]): Compared => ({ name, effect: "restart", isSame: sameIn(valueOf) }));
const COMPARED = inOrder<Compared>("changes", [...settings, ...parts], ({ name }) => name);

const changes = (before: ContainerSpec, after: ContainerSpec): Compared[] =>
  COMPARED.filter(({ isSame }) => !isSame(before, after));

/** Returns the names of the settings that differ: those of one kind, or all. */
export const changedSettings = (
  before: ContainerSpec,
  after: ContainerSpec,
  kind?: Change["effect"],
): string[] =>
  changes(before, after).flatMap(({ effect, name }) => (kind === undefined || effect === kind ? name : []));

/** Whether an update must wait for the host's confirmation. An empty update must, because it may retry a failed one. */
export function concernsHost(before: ContainerSpec, after: ContainerSpec): boolean {
  const changed = changes(before, after);
  return changed.length === 0 || changed.some(({ host }) => host === "reads" || host === "sets");
}
