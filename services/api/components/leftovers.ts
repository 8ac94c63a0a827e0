/** Finds what an application owns and no longer wants, and which of its services were only renamed. Pure. */

import { applicationKey, componentsWithout } from "../../../proto/contract/applications.ts";
import { shortName } from "../../../proto/contract/full-names.ts";
import { programOf } from "../../../proto/contract/image-name.ts";
import { routeKey } from "../../../proto/contract/routes.ts";
import { isOwnVolume, isVolume } from "../../../proto/contract/volumes.ts";
import type { ApplicationPlan } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApplicationPart } from "../../../proto/gen/godwit/v1/application.ts";
import type { VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { type DeepReadonlyState, portsOverlap, sameValue } from "../../../scheduler/mod.ts";
import { nameOfPath } from "../../../shared/text/path-name.ts";
import type { StateContainer } from "../view/container.ts";
import { versionOf } from "./ownership.ts";
import { isOfReplicas, componentsOf, type Wanted } from "./wanted.ts";

interface Workload {
  readonly name: string;
  readonly template: StateContainer["spec"];
}

/** See anonymous.ts. The anonymous volume of a single replica is shared, so that `volumes_from` can mount it. */
export const isAnonymous = (service: string, mount: VolumeMount): boolean =>
  isOwnVolume(mount) ||
  (isVolume(mount) && shortName(mount.name) === nameOfPath(shortName(service) + mount.path));

/** Lists the resources that two services never share by accident: names, routes, addresses, and writable volumes. */
const claimsOf = ({ name, template }: Workload): string[] => [
  ...[shortName(name), ...(template?.networking?.aliases ?? [])].map((one) => `name ${one}`),
  ...(template?.routing?.routes ?? []).map((route) => `route ${routeKey(route)}`),
  ...(template?.networking?.networks ?? []).flatMap(({ address, network }) =>
    address ? `${network} at ${address}` : [],
  ),
  ...(template?.volumes ?? []).flatMap((one) => (one.shared && !one.readOnly ? `volume ${one.name}` : [])),
];

const collide = (a: Workload, b: Workload): boolean =>
  claimsOf(a).some((claim) => claimsOf(b).includes(claim)) ||
  a.template?.ports.some((port) => b.template?.ports.some((other) => portsOverlap(port, other))) === true;

/** Compares only the ends of the commands, because the scheduler has put the image's entrypoint before the old one. */
function isTwin(old: Workload, newcomer: Workload): boolean {
  const words = newcomer.template?.command.length ?? 0;
  const [before, after] = [old, newcomer].map((one) => ({
    program: programOf(one.template?.image),
    command: one.template?.command.slice(-words),
    env: one.template?.env,
    volumes: one.template?.volumes.flatMap((mount) => (isAnonymous(one.name, mount) ? [] : mount.name)),
    ports: one.template?.ports.map(({ containerPort }) => containerPort),
  }));
  return sameValue(before, after);
}

function unwanted(state: DeepReadonlyState, wanted: Wanted): ApplicationPart[] {
  const isMounted = ({ kind, name }: ApplicationPart): boolean =>
    kind === "volume" && isOfReplicas(wanted, name);
  const owned = state.applications[applicationKey(wanted)]?.parts ?? [];
  return componentsWithout(owned, componentsOf(wanted)).filter(
    (one) => !isMounted(one) && versionOf(state, wanted.project, one) !== undefined,
  );
}

const servicesAmong = (state: DeepReadonlyState, components: readonly ApplicationPart[]): Workload[] =>
  components.flatMap(({ kind, name }) => (kind === "service" && state.services[name]?.spec) || []);

/** Maps each new service's name to the name of the leftover that it matches. Ambiguous matches are left out. */
function pairs(state: DeepReadonlyState, wanted: Wanted, fits: typeof isTwin): Map<string, string> {
  const leftovers = servicesAmong(state, unwanted(state, wanted));
  const all = wanted.services
    .filter(({ name, spec }) => spec.likeCompose && state.services[name] === undefined)
    .flatMap(({ name, spec }) =>
      leftovers.filter((old) => fits(old, spec)).map((old) => [name, old.name] as const),
    );
  return new Map(
    all.filter((pair) => !all.some((one) => one !== pair && (one[0] === pair[0] || one[1] === pair[1]))),
  );
}

/** Maps new names to old ones. If a service was edited as well as renamed, only `--prune` removes the old service. */
export const formerNames = (state: DeepReadonlyState, wanted: Wanted): Map<string, string> =>
  new Map([
    ...pairs(
      state,
      wanted,
      (old, newcomer) =>
        programOf(old.template?.image) === programOf(newcomer.template?.image) && collide(old, newcomer),
    ),
    ...pairs(state, wanted, isTwin),
  ]);

export function leftoversOf(
  state: DeepReadonlyState,
  wanted: Wanted,
): Pick<ApplicationPlan, "inTheWay" | "leftovers" | "renamed"> {
  const leftovers = unwanted(state, wanted);
  const renamed = Array.from(pairs(state, wanted, isTwin), ([to, from]) => ({ from, to }));
  // A service that already runs beside a leftover may go on doing so.
  const isInTheWay = (old: Workload): boolean =>
    renamed.some(({ from }) => from === old.name) ||
    [...wanted.services, ...wanted.jobs].some(({ kind, name, spec }) => {
      const present = (kind === "job" ? state.jobs : state.services)[name]?.spec;
      return collide(old, spec) && (present === undefined || !collide(old, present));
    });
  const inTheWay = servicesAmong(state, leftovers)
    .filter(isInTheWay)
    .map(({ name }) => ({ kind: "service", name }));
  return { leftovers, inTheWay, renamed };
}
