/** Makes one application of Godwit's own files. */

import { resolve } from "node:path";
import { isName } from "../../../proto/contract/ids.ts";
import { MAX_JOB_NAME } from "../../../proto/contract/jobs.ts";
import { MAX_SERVICE_NAME, MAX_SERVICES_APPLIED } from "../../../proto/contract/limits.ts";
import { DEFAULT_NETWORK } from "../../../proto/contract/network.ts";
import type { JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import type { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { GodwitError } from "../../../shared/error.ts";
import { blameOddCharacters } from "../../yaml/likely-cause.ts";
import { MapReader } from "../../manifest/reader.ts";
import { TreeParser } from "../../yaml/parser.ts";
import { Source } from "../../yaml/source.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { findingsOf, placeText } from "../findings.ts";
import type { Input, ReadOptions } from "../input.ts";
import type { Declared, DeclaredValue, DeclaredVolume, Finding, Place, Reading } from "../model.ts";
import { reportJobRefusals, reportServiceRefusals } from "../refusals.ts";
import { located } from "./build.ts";
import {
  type ApplicationDocument,
  documentOf,
  type Entry,
  NAME_RULE,
  nameFault,
  valueNameFault,
} from "./keys.ts";
import { type Defined, type Kind, reportCycles, reportReferences, withSharedVolumes } from "./references.ts";
import { pathOf, Values } from "./values.ts";

/** All documents together may have this size when their aliases are written out. */
const MAX_EXPANDED_BYTES = 8 * 2 ** 20;
/** An application has at most this many things of each kind. */
const MAX_OF_A_KIND = MAX_SERVICES_APPLIED;
const MAX_FULL_NAME = 63;

type Document = ApplicationDocument & { readonly input: Input };
type Found<T> = Entry<T> & { readonly input: Input; readonly place: Place };

interface Parsed {
  readonly sources: Source[];
  readonly documents: Document[];
  /** This is false if a document could not be read at all. What it defines is then unknown. */
  isWhole: boolean;
}

function parse(inputs: readonly Input[]): Parsed {
  const parsed: Parsed = { sources: [], documents: [], isWhole: true };
  const parser = new TreeParser();
  for (const input of inputs) {
    const source = new Source(input.name, input.text);
    parsed.sources.push(source);
    const before = parsed.documents.length;
    for (const { isValid, tree } of parser.parse(source)) {
      if (!isValid) parsed.isWhole = false;
      if (tree === undefined) continue;
      const refuse = (message: string): void => source.report(tree.origin.offset, message);
      if (parser.expandedBytes > MAX_EXPANDED_BYTES) {
        refuse(`with their aliases written out, the files have more than ${formatBytes(MAX_EXPANDED_BYTES)}`);
        return { ...parsed, isWhole: false };
      }
      if (tree.kind !== "map") refuse("expected a mapping with application, services, jobs, …");
      else if (tree.entries.has("container"))
        refuse('this is a service file; in an application, it goes under "services"');
      else {
        const map = new MapReader(tree);
        parsed.documents.push({ ...documentOf(map), input });
        // Keys that begin with "x-" are ignored, so that they can hold YAML anchors.
        map.finish((key) => key.startsWith("x-"));
      }
    }
    if (source.problems.length === 0) continue;
    if (parsed.documents.length === before) parsed.isWhole = false;
    if (blameOddCharacters(source)) parsed.isWhole = false;
  }
  return parsed;
}

/** Several documents may give the name or the project, if they agree. */
function agreed(documents: readonly Document[], field: "name" | "project", key: string): string | undefined {
  const [first, ...others] = documents.filter((document) => document[field] !== undefined);
  for (const { map } of others.filter((other) => other[field] !== first?.[field]))
    if (first !== undefined)
      map.report(
        key,
        `${key}: ${placeText(first.map.placeAt([key]))} says ${first[field]}; apply one application at a time`,
      );
  return first?.[field];
}

/** Returns the entries of one kind in all documents, and reports names that are wrong or taken. */
function collect<T>(
  documents: readonly Document[],
  kind: Kind,
  entriesOf: (document: Document) => readonly Entry<T>[],
  faultOf: (name: string, value: T | undefined) => string | undefined,
): Found<T>[] {
  const found = new Map<string, Found<T>>();
  for (const document of documents)
    for (const entry of entriesOf(document)) {
      const [{ input }, { name, section }] = [document, entry];
      const [earlier, fault] = [found.get(name), faultOf(name, entry.body?.value)];
      if (fault !== undefined) section.report(name, `invalid name of a ${kind}: ${fault}`);
      if (earlier !== undefined)
        section.report(name, `${kind} ${name} is already defined in ${placeText(earlier.place)}`);
      else if (found.size < MAX_OF_A_KIND)
        found.set(name, { ...entry, input, place: section.placeAt([name]) });
      else {
        section.report(name, `an application has at most ${MAX_OF_A_KIND} ${kind}s`);
        return [...found.values()];
      }
    }
  return [...found.values()];
}

/** Runs the work, and reports its GodwitError at the key. */
async function reporting<T>(map: MapReader, key: string, work: () => Promise<T>): Promise<T | undefined> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof GodwitError)) throw error;
    map.report(key, `${key}: ${error.message}`);
    return undefined;
  }
}

type FoundOf<K extends "volumes" | "configs"> = Found<NonNullable<Document[K][number]["body"]>["value"]>;

async function declaredValues(
  found: readonly FoundOf<"configs">[],
  values: Values,
  isSecret: boolean,
): Promise<DeclaredValue[]> {
  const declared: DeclaredValue[] = [];
  for (const { body, input, name, place } of found) {
    const source = body?.value;
    if (body === undefined || source === undefined) continue;
    const value = await reporting(body.map, source.key, () => values.value(input, source, isSecret));
    if (value !== undefined) declared.push({ name, value, bind: source.bind, place });
  }
  return declared;
}

async function declaredVolumes(found: readonly FoundOf<"volumes">[]): Promise<DeclaredVolume[]> {
  const declared: DeclaredVolume[] = [];
  for (const { body, input, name, place } of found) {
    if (body === undefined) continue;
    const { from, ...settings } = body.value;
    const fillFrom =
      from === undefined
        ? undefined
        : await reporting(body.map, "from", () => pathOf(input, from, "file or folder"));
    declared.push({ ...settings, name, fillFrom, place });
  }
  return declared;
}

function declaredWorkloads<Spec extends ServiceSpec | JobSpec>(
  found: readonly Found<Pick<Declared<Spec>, "build" | "spec">>[],
  defined: Defined,
  { environment }: ReadOptions,
) {
  return found.flatMap(({ body, input, place }): (Declared<Spec> & { map: MapReader })[] => {
    if (body === undefined) return [];
    const [{ map }, { build, spec: value }] = [body, body.value];
    const built = build && { build: located(build, input.folder, environment) };
    const spec = { ...value, template: value.template && withSharedVolumes(value.template, defined) };
    return [{ spec, map, place, imagePlace: map.placeAt(["container", "image"]), ...built }];
  });
}

/** Editors on Windows add these bytes, and a program would take them for a part of the password. */
const remarksOnSecrets = (secrets: readonly DeclaredValue[]): Finding[] =>
  secrets
    .filter(({ value }) => value !== "external" && /^\uFEFF|^[^\r\n]*\r\n$/.test(value.toString()))
    .map(({ name, place }) => ({
      place,
      message: `the secret ${name} has a byte order mark or a Windows line end, which containers get too`,
    }));

/** Returns the absolute paths of the files that the inputs name as configs and secrets. */
export const valueFilesOf = (inputs: readonly Input[]): string[] =>
  parse(inputs).documents.flatMap(({ configs, input: { folder }, secrets }) =>
    [...configs, ...secrets].flatMap(({ body }) =>
      body?.value?.key === "file" && folder !== undefined ? [resolve(folder, body.value.text)] : [],
    ),
  );

export async function readNative(inputs: readonly Input[], options: ReadOptions): Promise<Reading> {
  for (const given of [options.name, options.project])
    if (given !== undefined && !isName(given))
      throw new GodwitError("invalid", `${JSON.stringify(given)} is not a valid name; ${NAME_RULE}`);
  const { documents, isWhole, sources } = parse(inputs);
  const [ownName, ownProject] = [
    agreed(documents, "name", "application"),
    agreed(documents, "project", "project"),
  ];
  const [name, project] = [options.name ?? ownName, options.project ?? ownProject];
  if (name === undefined && isWhole && !documents.some(({ map }) => map.has("application")))
    documents[0]?.map.require("application", "what the application is called");
  const [withQuota, ...others] = documents.filter(({ quota }) => quota !== undefined);
  for (const { map } of others) map.report("quota", `quota: ${withQuota?.input.name} has one already`);

  const suffix = project ?? name ?? "";
  const ofResource = (one: string, value: { external: boolean } | undefined): string | undefined =>
    nameFault(one, suffix, MAX_FULL_NAME, value?.external);
  const found = {
    service: collect(
      documents,
      "service",
      (one) => one.services,
      (one) => nameFault(one, suffix, MAX_SERVICE_NAME),
    ),
    job: collect(
      documents,
      "job",
      (one) => one.jobs,
      (one) => nameFault(one, suffix, MAX_JOB_NAME),
    ),
    volume: collect(documents, "volume", (one) => one.volumes, ofResource),
    network: collect(
      documents,
      "network",
      (one) => one.networks,
      (one, value) =>
        one === DEFAULT_NETWORK
          ? `${one} is the project's own, and needs no definition`
          : ofResource(one, value),
    ),
    config: collect(
      documents,
      "config",
      (one) => one.configs,
      (one) => valueNameFault(one, true),
    ),
    secret: collect(
      documents,
      "secret",
      (one) => one.secrets,
      (one) => valueNameFault(one, false),
    ),
  };
  const defined = Object.fromEntries(
    Object.entries(found).map(([kind, entries]) => [kind, new Set(entries.map((entry) => entry.name))]),
  ) as Record<Kind, Set<string>>;

  const [services, jobs] = [
    declaredWorkloads(found.service, defined, options),
    declaredWorkloads(found.job, defined, options),
  ];
  const workloads = [
    ...services.map(({ map, spec }) => ({ kind: "service", map, spec }) as const),
    ...jobs.map(({ map, spec }) => ({ kind: "job", map, spec }) as const),
  ];
  if (isWhole) for (const workload of workloads) reportReferences(workload, defined, suffix);
  reportCycles(workloads);
  for (const { map, spec } of services) reportServiceRefusals(spec, map);
  for (const { map, spec } of jobs) reportJobRefusals(spec, map);

  const values = new Values(options);
  const volumes = await declaredVolumes(found.volume);
  const configs = await declaredValues(found.config, values, false);
  const secrets = await declaredValues(found.secret, values, true);
  const application = {
    name,
    project,
    ...(withQuota?.quota && {
      quota: { limits: withQuota.quota, place: withQuota.map.placeAt(["quota"]) },
    }),
    services: services.map(({ build, imagePlace, place, spec }) => ({ spec, place, imagePlace, build })),
    jobs: jobs.map(({ build, imagePlace, place, spec }) => ({ spec, place, imagePlace, build })),
    volumes,
    networks: found.network.flatMap(({ body, name, place }) =>
      body === undefined ? [] : { ...body.value, name, place },
    ),
    configs,
    secrets,
    remarks: remarksOnSecrets(secrets),
  };
  return { application, mistakes: sources.flatMap(findingsOf) };
}
