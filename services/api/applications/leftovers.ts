/** Finds what an application owns and no longer wants. Pure. */

import { applicationKey, partsWithout } from "../../../proto/contract/applications.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { ApplicationPlan } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApplicationPart } from "../../../proto/gen/godwit/v1/application.ts";
import { type DeepReadonlyState, isReplicaVolume, portsOverlap } from "../../../scheduler/mod.ts";
import { versionOf } from "./ownership.ts";
import { partsOf, type Wanted } from "./wanted.ts";

export function leftoversOf(
  state: DeepReadonlyState,
  wanted: Wanted,
): Pick<ApplicationPlan, "inTheWay" | "leftovers"> {
  const isMounted = ({ kind, name }: ApplicationPart): boolean =>
    kind === "volume" &&
    wanted.services.some((service) =>
      service.spec.template?.volumes.some((mount) => isReplicaVolume(name, service.name, mount.name)),
    );
  const owned = state.applications[applicationKey(wanted)]?.parts ?? [];
  const leftovers = partsWithout(owned, partsOf(wanted)).filter(
    (part) => !isMounted(part) && versionOf(state, wanted.project, part) !== undefined,
  );

  // After a renaming, two databases would otherwise write to the same files.
  const newcomers = wanted.services.flatMap(({ name, spec }) =>
    state.services[name] ? [] : (spec.template ?? []),
  );
  const isInTheWay = ({ kind, name }: ApplicationPart): boolean => {
    const { ports = [], volumes = [] } = (kind === "service" && state.services[name]?.spec?.template) || {};
    const written = volumes.filter((one) => isVolume(one) && one.shared === true && !one.readOnly);
    return newcomers.some(
      (newcomer) =>
        newcomer.ports.some((port) => ports.some((old) => portsOverlap(old, port))) ||
        newcomer.volumes.some((mount) => !mount.readOnly && written.some((old) => old.name === mount.name)),
    );
  };
  return { leftovers, inTheWay: leftovers.filter(isInTheWay) };
}
