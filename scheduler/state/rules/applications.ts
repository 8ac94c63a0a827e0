/** Commands that record which application owns what. The components themselves have their own commands. */

import {
  applicationKey,
  COMPONENT_KINDS,
  componentKey,
  componentsWithout,
} from "../../../proto/contract/applications.ts";
import { isName } from "../../../proto/contract/ids.ts";
import type { ApplicationPartsDropped, ApplicationSet } from "../../../proto/gen/godwit/v1/application.ts";
import { quoted } from "../../../proto/settings/invalid.ts";
import type { Cluster } from "../cluster.ts";
import { storeApplication } from "../ownership.ts";
import { type ApplyContext, type Outcome, reject } from "../rejection.ts";
import { touchVolume } from "../touched.ts";

/** Every scheduler keeps all records in memory. */
const MAX_OF_PROJECT = 1_000;
const MAX_COMPONENTS = 2_000;
/** The longest names are those of secrets. */
const MAX_NAME_LENGTH = 127;

export const applicationSet = (cluster: Cluster, set: ApplicationSet, { atMs }: ApplyContext): Outcome => {
  const { state } = cluster;
  const { down, expectedVersion, name, project, requestId } = set;
  const invalid = [name, project].find((one) => !isName(one));
  if (invalid !== undefined)
    return reject(
      "invalid",
      `${quoted(invalid)} is not a valid name of an application or project: use 1 to 63 lower-case letters, digits and dashes`,
    );
  const odd = set.parts.find(
    (one) => !COMPONENT_KINDS.some((kind) => kind === one.kind) || one.name.length > MAX_NAME_LENGTH,
  );
  if (odd !== undefined) return reject("invalid", `an application cannot own ${quoted(componentKey(odd))}`);
  const known = state.applications[applicationKey(set)];
  if ((known?.version ?? 0) !== expectedVersion)
    return reject("refused", `the application ${name} was just changed by somebody else`);
  const others = Object.values(state.applications).filter((one) => one.project === project && one !== known);
  if (others.length >= MAX_OF_PROJECT)
    return reject("exhausted", `a project can have at most ${MAX_OF_PROJECT} applications`);
  const parts = new Map([...(known?.parts ?? []), ...set.parts].map((one) => [componentKey(one), one]));
  if (componentsWithout(set.parts, known?.parts ?? []).length > 0 && parts.size > MAX_COMPONENTS)
    return reject("exhausted", `an application can have at most ${MAX_COMPONENTS} parts`);
  const taken = others.flatMap((other) => other.parts.map(componentKey)).filter((key) => parts.has(key));
  if (taken.length > 0) return reject("refused", `the ${taken.sort()[0]} belongs to another application`);
  const binds = !set.forgetsBinds &&
    (set.binds ?? known?.binds) && {
      parts: [known, set].flatMap((one) => one?.binds?.parts ?? []),
    };
  storeApplication(
    { state },
    {
      ...(binds && { binds }),
      ...{ name, project, parts: [...parts.values()], version: expectedVersion + 1 },
      ...{ createdAtMs: known?.createdAtMs ?? atMs, changedAtMs: atMs, down, requestId },
    },
  );
  for (const bind of set.binds?.parts ?? []) {
    const volume = bind.kind === "volume" ? state.volumes[bind.name] : undefined;
    if (volume !== undefined) touchVolume(cluster, volume);
  }
  return undefined;
};

export const applicationPartsDropped = ({ state }: Cluster, dropped: ApplicationPartsDropped): Outcome => {
  const known = state.applications[applicationKey(dropped)];
  if (known === undefined) return reject("not-found", `there is no application ${dropped.name}`);
  storeApplication({ state }, { ...known, parts: componentsWithout(known.parts, dropped.parts) });
  return undefined;
};
