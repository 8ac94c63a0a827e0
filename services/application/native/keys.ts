/** Reads one document of an application's files, key by key. It does not look at other documents or files. Pure. */

import { isFullName } from "../../../proto/contract/full-names.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { checkSecretName } from "../../../proto/contract/secrets.ts";
import { FILE_SYSTEMS } from "../../../proto/contract/volumes.ts";
import { Network } from "../../../proto/gen/godwit/v1/network.ts";
import { checkNetwork } from "../../../proto/settings/check/networks.ts";
import { checkVolumeSettings } from "../../../proto/settings/check/volumes.ts";
import { jobOf } from "../../manifest/job.ts";
import type { MapReader } from "../../manifest/reader.ts";
import { serviceOf } from "../../manifest/service.ts";
import { fromKeys } from "../../../proto/settings/table.ts";
import { RATE_LIMITS } from "../../../proto/settings/declared/limits.ts";
import type { DeclaredQuota } from "../model.ts";
import { faultOf } from "../refusals.ts";
import { buildOf } from "./build.ts";
import { listOf } from "../../../shared/text/shorten.ts";

/** An entry is something that a document defines under a name, such as a service. */
export interface Entry<T> {
  readonly name: string;
  /** This is undefined if the entry is not a mapping, which has been reported. */
  readonly body: { readonly value: T; readonly map: MapReader } | undefined;
  /** The mapping in which the name is a key. */
  readonly section: MapReader;
}

export const NAME_RULE = "use lower-case letters, digits and dashes, no dash at either end";

function entries<T>(
  map: MapReader,
  key: string,
  expected: string,
  read: (map: MapReader, name: string) => T,
): Entry<T>[] {
  const each = (section: MapReader): Entry<T>[] =>
    section.keys().map((name) => ({
      name,
      section,
      body: section.withinOrEmpty(name, expected, (inner) => ({ value: read(inner, name), map: inner })),
    }));
  return map.withinOrEmpty(key, `a mapping of names to ${key}`, each) ?? [];
}

function nameAt(map: MapReader, key: string): string | undefined {
  const name = map.text(key, "a name");
  if (name === undefined || isName(name)) return name;
  map.report(key, `${key}: ${JSON.stringify(name.slice(0, 80))} is not a valid name; ${NAME_RULE}`);
  return undefined;
}

function externalOf(map: MapReader, kind: string, settings: readonly string[]): boolean {
  const external = map.flag("external") ?? false;
  for (const key of settings)
    if (external && map.has(key)) map.report(key, `${key}: an external ${kind} is used as it is`);
  return external;
}

function checkAt(map: MapReader, key: string, check: () => void): void {
  const fault = map.has(key) && !map.hasProblemAt([key]) ? faultOf(check) : undefined;
  if (fault !== undefined) map.report(key, `${key}: ${fault}`);
}

function volumeOf(map: MapReader) {
  const sizeBytes = map.bytes("size") ?? 0;
  checkAt(map, "size", () => checkVolumeSettings({ sizeBytes, copies: 1 }));
  return {
    sizeBytes,
    copies: map.count("copies", "how many nodes have its files", 1, 2) ?? 0,
    fileSystem: map.choice("fs", Object.fromEntries(FILE_SYSTEMS.map((name) => [name, name]))),
    from: map.text("from", "the path of a folder or a file"),
    follows: map.flag("follow"),
    bind: map.flag("bind"),
    external: externalOf(map, "volume", ["size", "copies", "fs", "from", "follow", "bind"]),
  };
}

function networkOf(map: MapReader) {
  const range = map.text("range", "a prefix such as 10.1.0.0/24") ?? "";
  const range6 = map.text("range6", "a prefix such as fd00:1::/64") ?? "";
  const valid = Network.fromPartial({ name: "any", project: "any", range: "10.1.0.0/24" });
  checkAt(map, "range", () => checkNetwork({ ...valid, range }));
  checkAt(map, "range6", () => checkNetwork({ ...valid, range6 }));
  return { range, range6, external: externalOf(map, "network", ["range", "range6"]) };
}

/** Says where the value of a config or a secret comes from. */
export interface ValueSource {
  readonly key: "file" | "env" | "text" | "external";
  readonly text: string;
  readonly bind?: boolean | undefined;
}

/** A secret has no `text`, because application files belong in version control. */
function sourceOf(map: MapReader, kind: "config" | "secret"): ValueSource | undefined {
  const given = {
    file: map.text("file", "the path of a file"),
    env: map.text("env", "the name of an environment variable"),
    ...(kind === "config" ? { text: map.text("text") } : {}),
    external: map.flag("external") === true ? "" : undefined,
  };
  const keys = Object.keys(given) as ValueSource["key"][];
  const [key, second] = keys.filter((one) => given[one] !== undefined);
  if (second !== undefined) map.report(second, `give only one of ${listOf(keys, "and")}`);
  const bind = kind === "config" ? map.flag("bind") : undefined;
  if (bind && key === "external") map.report("bind", "bind: an external config is used as it is");
  if (key !== undefined) return { key, text: given[key] ?? "", bind };
  if (map.keys().every((one) => ["external", "bind"].includes(one) && !map.hasProblemAt([one])))
    map.report("external", `the ${kind} needs one of ${listOf(keys, "and")}`);
  return undefined;
}

function quotaOf(map: MapReader): DeclaredQuota["limits"] {
  const outbound = map.flag("outbound");
  const limits = {
    memoryBytes: map.bytes("memory"),
    cpuMillis: map.cpuMillis("cpus"),
    diskBytes: map.bytes("disk"),
    containers: map.count("containers", "a number of containers"),
    images: map.count("images", "a number of images"),
    imageBytes: map.bytes("imageSize"),
    volumes: map.count("volumes", "a number of volumes"),
    volumeBytes: map.bytes("volumeSize"),
    ...fromKeys(RATE_LIMITS, map),
    noOutbound: outbound === undefined ? undefined : !outbound,
    isolated: map.flag("isolated"),
    containerMemoryBytes: map.bytes("containerMemory"),
    containerPids: map.count("containerPids", "a number of processes"),
    containerDiskBytes: map.bytes("containerDisk"),
  };
  return Object.fromEntries(Object.entries(limits).filter(([, value]) => value !== undefined));
}

const withBuild =
  <Spec>(specOf: (map: MapReader, name: string) => Spec) =>
  (map: MapReader, name: string) => ({ spec: specOf(map, name), build: buildOf(map) });

export function documentOf(map: MapReader) {
  const container = "a mapping with container";
  return {
    map,
    name: nameAt(map, "application"),
    project: nameAt(map, "project"),
    quota: map.within("quota", "a mapping with memory, cpus, disk, …", quotaOf),
    services: entries(map, "services", container, withBuild(serviceOf)),
    jobs: entries(map, "jobs", container, withBuild(jobOf)),
    volumes: entries(map, "volumes", "a mapping with size, copies, fs or from", volumeOf),
    networks: entries(map, "networks", "a mapping with range or range6", networkOf),
    configs: entries(map, "configs", "a mapping with file, env or text", (inner) =>
      sourceOf(inner, "config"),
    ),
    secrets: entries(map, "secrets", "a mapping with file or env", (inner) => sourceOf(inner, "secret")),
  };
}
export type ApplicationDocument = ReturnType<typeof documentOf>;

/** Returns what is wrong with the name of a config or a secret. */
export const valueNameFault = (name: string, config: boolean): string | undefined =>
  faultOf(() => checkSecretName({ name, config }));

/**
 * Returns what is wrong with the name of a service, a job, a volume or a network.
 * @param longest The name may have this many characters together with the project's suffix.
 */
export function nameFault(
  name: string,
  project: string,
  longest: number,
  isExternal = false,
): string | undefined {
  if (isExternal ? !isFullName(name) : !isName(name)) return NAME_RULE;
  const full = `${name}.${project}`;
  return !isExternal && full.length > longest ? `${full} is longer than ${longest} characters` : undefined;
}
