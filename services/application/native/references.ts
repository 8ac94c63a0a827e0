/** Checks that services and jobs refer only to what the application defines. Pure. */

import { DEFAULT_NETWORK } from "../../../proto/contract/network.ts";
import { cycleFrom, kindAwaited } from "../../../proto/contract/order.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import type { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import type { ContainerSpec, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { nearestWord } from "../../../shared/text/suggest.ts";
import type { KeyPath, MapReader } from "../../manifest/reader.ts";
import { byKind } from "../../../proto/settings/declared/secrets.ts";

export type Kind = "service" | "job" | "volume" | "network" | "config" | "secret";
export type Defined = Readonly<Record<Kind, ReadonlySet<string>>>;

export interface Workload {
  readonly kind: "service" | "job";
  readonly spec: ServiceSpec | JobSpec;
  readonly map: MapReader;
}

/** With more names than this, no similar name is suggested, because the search would take too long. */
const MAX_COMPARED = 200;

function undefinedName(defined: Defined, kind: Kind, name: string, advice: string): string {
  const nearest = defined[kind].size > MAX_COMPARED ? undefined : nearestWord(name, [...defined[kind]]);
  const head = `the application has no ${kind} ${JSON.stringify(name.slice(0, 80))}`;
  return `${head}; ${nearest === undefined ? advice : `did you mean ${nearest}?`}`;
}

/** A volume that the application defines is one volume, whichever containers mount it. */
export const withSharedVolumes = (template: ContainerSpec, defined: Defined): ContainerSpec => ({
  ...template,
  volumes: template.volumes.map((mount) =>
    isVolume(mount) && defined.volume.has(mount.name) ? { ...mount, shared: true } : mount,
  ),
});

function mountFault(mount: VolumeMount, defined: Defined, kind: Workload["kind"]): string | undefined {
  const { copies, fileSystem, name, shared, sizeBytes } = mount;
  if (!isVolume(mount)) return undefined;
  if (defined.volume.has(name))
    return sizeBytes + copies > 0 || fileSystem !== undefined
      ? `give the size, the copies and the file system of ${name} where "volumes" defines it`
      : undefined;
  if (kind === "service" && sizeBytes > 0 && !shared) return undefined;
  const own = kind === "service" ? ', or add ":size=10g" to give each replica its own' : "";
  return undefinedName(defined, "volume", name, `define it under "volumes"${own}`);
}

/** A name with a project, such as "db.shop", stands for something outside the application. */
const isOutside = (name: string): boolean => name.includes(".");

export function reportReferences({ kind, map, spec }: Workload, defined: Defined, project: string): void {
  if (map.isSwamped) return;
  const need = (path: KeyPath, of: Kind, name: string, advice = `define it under "${of}s"`): void => {
    if (!defined[of].has(name) && !map.isSwamped && !map.hasProblemAt(path))
      map.reportAt(path, undefinedName(defined, of, name, advice));
  };
  const elsewhere = (name: string): string => `one of another application is called ${name}.PROJECT`;
  for (const dependency of spec.after.filter(({ name }) => !isOutside(name))) {
    const [awaited, { name }] = [kindAwaited(dependency), dependency];
    const other = awaited === "job" ? "service" : "job";
    const word = other === "job" ? "succeeded" : "started or healthy";
    if (!defined[awaited].has(name) && defined[other].has(name))
      map.reportAt(["after", name], `${name} is a ${other}, so the condition is ${word}`);
    else need(["after", name], awaited, name, elsewhere(name));
  }
  const { template } = spec;
  if (template === undefined) return;
  if (template.project !== "" && template.project !== project)
    map.reportAt(
      ["container", "project"],
      'project: an application has one project; give it beside "application"',
    );
  for (const [at, mount] of template.volumes.entries()) {
    if (map.isSwamped) return;
    const fault = mountFault(mount, defined, kind);
    if (fault !== undefined) map.reportAt(["container", "volumes", at], fault);
  }
  const { configs, secrets } = byKind(template.secrets);
  for (const [at, { name }] of configs.entries()) need(["container", "configs", at], "config", name);
  for (const [at, { name }] of secrets.entries()) need(["container", "secrets", at], "secret", name);
  for (const [at, { certificateSecret }] of template.routing?.routes.entries() ?? [])
    if (certificateSecret !== "") need(["container", "routes", at], "secret", certificateSecret);
  for (const [at, { network }] of template.networking?.networks.entries() ?? [])
    if (network !== DEFAULT_NETWORK) need(["container", "networks", at], "network", network);
  for (const [at, { from }] of template.networking?.allow.entries() ?? []) {
    const [, name] = /^service:(.*)$/s.exec(from) ?? [];
    if (name !== undefined && !isOutside(name))
      need(["container", "allow", at], "service", name, elsewhere(name));
  }
}

/** Reports services and jobs that wait for each other, and so would never start. */
export function reportCycles(workloads: readonly Workload[]): void {
  const waiting = new Map(workloads.map((one) => [`${one.kind} ${one.spec.name}`, one]));
  const awaitedBy = ({ spec }: Workload): Workload[] =>
    spec.after.flatMap((dependency) => waiting.get(`${kindAwaited(dependency)} ${dependency.name}`) ?? []);
  for (;;) {
    const cycle = cycleFrom(waiting.values(), awaitedBy) ?? [];
    const [first, second] = cycle;
    if (first === undefined || second === undefined) return;
    const names = cycle.map(({ spec }) => spec.name);
    first.map.reportAt(
      ["after", second.spec.name],
      `after: none of these can start: ${names.join(" waits for ")}`,
    );
    for (const { kind, spec } of cycle) waiting.delete(`${kind} ${spec.name}`);
  }
}
