/** Rules for the volumes and configs that stand for mounted files and folders; see Binds in application.proto. */

import { applicationKey, isBind } from "../../../proto/contract/applications.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type { Binds } from "../../../proto/gen/godwit/v1/application.ts";
import type { SecretRef } from "../../../proto/gen/godwit/v1/secret.ts";
import { type DeepReadonlyState, ownerOf, secretOf } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { demand } from "../access/scope.ts";
import { leftoversOf } from "./leftovers.ts";
import type { Wanted } from "./wanted.ts";

/** Returns what the application's record has yet to learn; undefined if that is nothing. */
export function newBinds(state: DeepReadonlyState, wanted: Wanted): Binds | undefined {
  const record = state.applications[applicationKey(wanted)];
  if (wanted.binds === undefined) return undefined;
  if (record?.binds !== undefined) {
    const parts = wanted.binds.filter((one) => !isBind(record, one));
    return parts.length > 0 ? { parts } : undefined;
  }
  // Nothing says any longer what these were, so they get the benefit of the doubt.
  const doubtful = leftoversOf(state, wanted).leftovers.filter(({ kind }) => mayBeBind(kind));
  return { parts: [...wanted.binds, ...doubtful] };
}

export const mayBeBind = (kind: string): boolean => kind === "volume" || kind === "config";

/**
 * A mounted file is as secret as a secret. Where a config only may be one, the caller needs the right with which
 * anybody can start a container that reads it.
 */
export function checkReadable(state: DeepReadonlyState, ref: SecretRef): void {
  const { name, project } = ref;
  const config = { kind: "config", name };
  const owner = ownerOf(state, project, config);
  if (owner !== undefined && isBind(owner, config) && !isWritten(state, ref))
    throw new GodwitError("refused", `the config ${name} is a mounted file, which cannot be read back`);
  const isEarlier = secretOf(state, ref) !== secretOf(state, { ...ref, version: undefined });
  const isInDoubt = isEarlier
    ? Object.values(state.applications).some((one) => one.project === project)
    : owner !== undefined && (owner.binds === undefined || isBind(owner, config));
  if (isInDoubt) demand(project, "run", "a config that may be a mounted file");
}

/** `apply` compares such a config with the containers' copies before it becomes a volume. */
const isWritten = (state: DeepReadonlyState, { name, project }: SecretRef): boolean =>
  Object.values(state.containers).some(
    ({ spec }) =>
      projectOfSpec(spec) === project &&
      spec?.secrets.some((one) => one.config && one.name === name && one.bound && !one.readOnly),
  );
