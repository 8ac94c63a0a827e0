/** Gives the components of an application their project and their full names. */

import { shortName } from "../../../proto/contract/full-names.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { MAX_SERVICES_APPLIED } from "../../../proto/contract/limits.ts";
import { kindAwaited } from "../../../proto/contract/order.ts";
import { projectsWith } from "../../../proto/contract/rights.ts";
import { kindOf } from "../../../proto/contract/secrets.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import {
  type ApplicationNetwork,
  type ApplicationRequest,
  type ApplicationValue,
  ApplicationVolume,
  type EarlierFiles,
  type SetProjectRequest,
} from "../../../proto/gen/godwit/v1/api.ts";
import type { ApplicationPart } from "../../../proto/gen/godwit/v1/application.ts";
import type { JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import type { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { ContainerSpec, type VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { isReplicaVolume } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { fullName, type Names } from "../access/own-names.ts";
import { demand, may, presentScope } from "../access/scope.ts";

const MAX_OTHERS = 1_000;
const MAX_REFERENCES = 5_000;

export interface Component<T = unknown> extends ApplicationPart {
  /** The name in the request. */
  readonly given: string;
  readonly external: boolean;
  readonly spec: T;
}

export interface WantedVolume extends Component<ApplicationVolume> {
  readonly earlier?: EarlierFiles;
  readonly otherConfigs?: EarlierFiles[];
}

export interface Wanted {
  readonly name: string;
  readonly project: string;
  readonly adopt: boolean;
  readonly keepsLeftovers: boolean;
  /** The containers of these services are replaced in any case. */
  readonly restarts: readonly string[];
  readonly rebuiltImages: readonly string[];
  /** Undefined means that the client does not say. */
  readonly binds: readonly ApplicationPart[] | undefined;
  readonly quota: SetProjectRequest | undefined;
  readonly networks: readonly Component<ApplicationNetwork>[];
  readonly values: readonly Component<ApplicationValue>[];
  readonly volumes: readonly WantedVolume[];
  readonly jobs: readonly Component<JobSpec>[];
  readonly services: readonly Component<ServiceSpec>[];
}

export const componentsOf = ({ jobs, networks, services, values, volumes }: Wanted): Component[] => [
  ...networks,
  ...values,
  ...volumes,
  ...jobs,
  ...services,
];

export const isOfReplicas = ({ services }: Wanted, volume: string): boolean =>
  services.some(({ name, spec }) =>
    spec.template?.volumes.some((mount) => isReplicaVolume(volume, name, mount.name)),
  );

/** Returns the application's project, or throws if the caller may not run anything there. */
export function projectOf({ name, project: given }: Pick<ApplicationRequest, "name" | "project">): string {
  const own = projectsWith(presentScope().grants, "run");
  const project = given || (own.length === 1 ? own[0] : "") || name;
  const invalid = [name, project].find((one) => !isName(one));
  if (invalid !== undefined)
    throw new GodwitError(
      "invalid",
      `${JSON.stringify(invalid.slice(0, 80))} is not a valid name of an application or project: use 1 to 63 lower-case letters, digits and dashes`,
    );
  demand(project, "run");
  return project;
}

/** A service's replicas get a volume each, unless the mount is shared. A job always means the volume of that name. */
export const namedMounts = (kind: string, template: ContainerSpec | undefined): VolumeMount[] =>
  template?.volumes.filter((mount) => isVolume(mount) && (kind === "job" || mount.shared === true)) ?? [];

/** A named volume that only a mount describes is the application's too. */
function volumesOf({ jobs, services, volumes }: ApplicationRequest): ApplicationVolume[] {
  const mounts = [
    ...services.flatMap(({ template }) => namedMounts("service", template)),
    ...jobs.flatMap(({ template }) => namedMounts("job", template)),
  ];
  const all = [...volumes];
  for (const mount of mounts.toSorted((a, b) => b.sizeBytes - a.sizeBytes))
    if (!all.some(({ name }) => name === mount.name))
      all.push(ApplicationVolume.fromPartial({ ...mount, external: mount.sizeBytes === 0 }));
  return all;
}

/** The checks of single components come too late to limit the work that a request causes. */
function checkSize({ jobs, networks, services, values, volumes }: ApplicationRequest): void {
  const references = [...services, ...jobs]
    .flatMap(({ after, template }) => [after, template?.volumes, template?.ports])
    .reduce((sum, list) => sum + (list?.length ?? 0), 0);
  const limits = [
    ["services", services.length, MAX_SERVICES_APPLIED],
    ["jobs", jobs.length, MAX_SERVICES_APPLIED],
    ["volumes, networks, configs and secrets", volumes.length + networks.length + values.length, MAX_OTHERS],
    ["mounts, ports and dependencies", references, MAX_REFERENCES],
  ] as const;
  for (const [what, count, most] of limits)
    if (count > most) throw new GodwitError("invalid", `an application can have at most ${most} ${what}`);
}

/** Finds another project's network of this name. One that is shared with the project comes first. */
function foreignNetwork(names: Names, given: string, project: string): string | undefined {
  const all = Object.values(names.state().networks).filter(({ name }) => shortName(name) === given);
  const shared = all.filter(({ guests }) => guests?.projects.includes(project));
  const found = (shared.length > 0 ? shared : all.filter((one) => may("view", one.project))).map(
    ({ name }) => name,
  );
  if (found.length < 2 || found.includes(given)) return found.sort()[0];
  throw new GodwitError(
    "invalid",
    `the external network ${given} could be ${found.join(" or ")}: use the full name`,
  );
}

export function wantedOf(names: Names, request: ApplicationRequest): Wanted {
  checkSize(request);
  const project = projectOf(request);
  // Something that the project has had under its plain name keeps that name, and so its volumes.
  const own = (kind: Parameters<typeof fullName>[1], given: string): string =>
    fullName(names, kind, given.includes(".") ? given : `${given}.${project}`, project);
  const foreign = new Map(
    request.networks
      .filter(({ external, name }) => external && names.state().networks[own("network", name)] === undefined)
      .map(({ name }) => [name, foreignNetwork(names, name, project)]),
  );
  const ownNetwork = (given: string): string =>
    names.state().networks[given]?.project === "" &&
    !request.networks.some(({ external, name }) => name === given && !external)
      ? given
      : (foreign.get(given) ?? own("network", given));
  const ofRule = (from: string): string =>
    from.replace(/^(container|service):(.+)$/s, (_, kind: "container" | "service", name: string) =>
      [kind, own(kind, name)].join(":"),
    );

  const templateOf = (
    kind: string,
    { networking, volumes, ...rest } = ContainerSpec.create(),
  ): ContainerSpec => ({
    ...rest,
    project: rest.project || project,
    volumes: volumes.map((mount) =>
      isVolume(mount) && (kind === "job" || mount.shared === true)
        ? { ...mount, name: own("volume", mount.name) }
        : mount,
    ),
    networking: networking && {
      ...networking,
      networks: networking.networks.map((one) =>
        one.network === "default" ? one : { ...one, network: ownNetwork(one.network) },
      ),
      allow: networking.allow.map((rule) => ({ ...rule, from: ofRule(rule.from) })),
    },
  });
  const component = <T extends { name: string; external?: boolean }>(
    kind: string,
    name: string,
    spec: T,
  ): Component<T> => ({
    ...{ kind, name, given: spec.name },
    ...{ external: spec.external ?? false, spec: { ...spec, name } },
  });
  const workload = <T extends ServiceSpec | JobSpec>(kind: "service" | "job", spec: T): Component<T> =>
    component(kind, own(kind, spec.name), {
      ...spec,
      template: templateOf(kind, spec.template),
      after: spec.after.map((one) => ({ ...one, name: own(kindAwaited(one), one.name) })),
    });

  return {
    ...{ name: request.name, project, adopt: request.adopt, quota: request.quota },
    keepsLeftovers: request.keepsLeftovers,
    binds: request.binds?.parts
      .slice(0, MAX_OTHERS)
      .map(({ kind, name }) => ({ kind, name: kind === "volume" ? own(kind, name) : name })),
    rebuiltImages: request.rebuiltImages.slice(0, 2 * MAX_SERVICES_APPLIED),
    restarts: request.restarts.slice(0, MAX_SERVICES_APPLIED).map((name) => own("service", name)),
    networks: request.networks.map((one) => component("network", ownNetwork(one.name), one)),
    values: request.values.map((one) => component(kindOf(one), one.name, one)),
    volumes: volumesOf(request).map((one) => component("volume", own("volume", one.name), one)),
    jobs: request.jobs.map((one) => workload("job", one)),
    services: request.services.map((one) => workload("service", one)),
  };
}
