/** Reads services from a file with one YAML document for each. */

import { MAX_SERVICES_APPLIED } from "../../proto/contract/limits.ts";
import {
  OnFailure,
  ServiceSpec,
  UpdateOrder,
  type DisruptionBudget,
  type SpreadRule,
  type UpdatePolicy,
} from "../../proto/gen/godwit/v1/service.ts";
import { specFromFile } from "../settings/container.ts";
import { afterOf } from "./after.ts";
import { blameOddCharacters, foreignKind } from "../yaml/likely-cause.ts";
import { MapReader } from "./reader.ts";
import { TreeParser } from "../yaml/parser.ts";
import { Source } from "../yaml/source.ts";

export const ORDERS = {
  "stop-first": UpdateOrder.STOP_FIRST,
  "start-first": UpdateOrder.START_FIRST,
} as const;
export const FAILURES = { rollback: OnFailure.ROLLBACK, pause: OnFailure.PAUSE } as const;

export interface ManifestService {
  readonly spec: ServiceSpec;
  /** Line on which its document begins. */
  readonly line: number;
  readonly map: MapReader;
}

export interface Manifest {
  /** Must not be used while `source` has problems. */
  readonly services: readonly ManifestService[];
  readonly source: Source;
}

/** Largest file that is read, so that a log file or an image given by mistake is refused early. */
export const MAX_MANIFEST_BYTES = 4 * 2 ** 20;

const NAME = /^[a-z0-9]([a-z0-9-]{0,54}[a-z0-9])?(\.[a-z0-9-]+)?$/;

const update = (map: MapReader): UpdatePolicy => ({
  batch: map.count("batch", "how many are replaced at a time", 1, 10_000) ?? 0,
  pauseMs: map.durationMs("pause") ?? 0,
  order: map.choice("order", ORDERS) ?? UpdateOrder.UNSPECIFIED,
  onFailure: map.choice("onFailure", FAILURES) ?? OnFailure.UNSPECIFIED,
  // In the API, 0 stands for the default.
  monitorMs: Math.max(map.durationMs("monitor") ?? 0, Number(map.has("monitor"))),
  timeoutMs: map.durationMs("timeout") ?? 0,
});

const spread = (map: MapReader): SpreadRule => {
  map.require("over", '"node", or the name of a node label');
  const over = map.text("over", '"node", or the name of a node label') ?? "";
  return {
    label: over === "node" ? "" : over,
    maxSkew: map.count("maxSkew", "by how many places may differ", 1, 10_000) ?? 0,
  };
};

const disruption = (map: MapReader): DisruptionBudget => {
  const text = map.text("maxUnavailable", 'a number, or a share such as "25%"');
  if (text === undefined) {
    map.require("maxUnavailable", 'a number, or a share such as "25%"');
    return { limit: undefined };
  }
  const share = /^([0-9]{1,3})\s*%$/.exec(text);
  if (share !== null && Number(share[1]) <= 100)
    return { limit: { $case: "maxUnavailablePercent", value: Number(share[1]) } };
  if (/^[0-9]{1,5}$/.test(text)) return { limit: { $case: "maxUnavailable", value: Number(text) } };
  map.report(
    "maxUnavailable",
    `maxUnavailable: expected a number, or a share such as "25%", found ${JSON.stringify(text)}`,
  );
  return { limit: undefined };
};

/** @param given the service's name, if the file has it as the key of this mapping */
export const serviceOf = (map: MapReader, given?: string): ServiceSpec => {
  if (given === undefined) map.require("name", "what the service is called");
  map.require("container", "what its containers are made of");
  const name = given ?? map.text("name", "a name") ?? "";
  if (given === undefined && map.has("name") && !NAME.test(name))
    map.report("name", "name: expected 1 to 56 lower-case letters, digits and dashes, no dash at either end");
  const replicas = map.count("replicas", "how many containers to keep", 0, 10_000) ?? 1;
  const updates = map.within("update", "a mapping with batch, pause, order and onFailure", update);
  const budget = map.within("disruption", "a mapping with maxUnavailable", disruption);
  const none = budget?.limit?.value === 0;
  if (none && replicas > 0 && updates?.order !== UpdateOrder.START_FIRST)
    map.report(
      "disruption",
      'with maxUnavailable 0 the service could never be updated; set "order: start-first" under update, or allow one',
    );
  return ServiceSpec.fromPartial({
    name,
    replicas,
    global: map.flag("global") || undefined,
    likeCompose: map.flag("likeCompose") || undefined,
    after: afterOf(map),
    spread: map.each("spread", "a list such as [{over: node}]", spread) ?? [],
    ...(updates === undefined ? {} : { update: updates }),
    ...(budget === undefined ? {} : { disruption: budget }),
    ...template(map),
  });
};

const template = (map: MapReader): Pick<ServiceSpec, "template"> | object => {
  const container = map.within("container", "a mapping with image, command, env, limits, …", specFromFile);
  return container === undefined ? {} : { template: container };
};

/**
 * Reads the services of a file.
 * @param name Name of the file, for messages.
 */
export function readManifest(name: string, text: string, parser = new TreeParser()): Manifest {
  const source = new Source(name, text);
  const services: ManifestService[] = [];
  const lines = new Map<string, number>();
  let read = 0;
  for (const document of parser.parse(source)) {
    read += 1;
    if (read > MAX_SERVICES_APPLIED) {
      source.report(
        document.offset,
        `more than ${MAX_SERVICES_APPLIED} documents; split them into several files`,
      );
      break;
    }
    const { tree } = document;
    if (tree === undefined) continue;
    const { offset } = tree.origin;
    if (tree.kind !== "map") {
      source.report(offset, "expected a service: a mapping with name, replicas and container");
      continue;
    }
    const foreign = foreignKind(tree);
    if (foreign !== undefined) {
      source.report(offset, foreign);
      break;
    }
    const map = new MapReader(tree);
    const spec = serviceOf(map);
    // As in Compose, keys that begin with "x-" are ignored, so that they can hold YAML anchors.
    map.finish((key) => key.startsWith("x-"));
    const { line } = source.positionOf(offset);
    const before = lines.get(spec.name);
    if (before !== undefined && spec.name !== "")
      map.report("name", `service ${spec.name} is already defined in line ${before}`);
    lines.set(spec.name, line);
    services.push({ spec, line, map });
  }
  if (source.problems.length > 0) blameOddCharacters(source);
  if (services.length === 0 && source.problems.length === 0) source.report(0, "the file contains no service");
  return { services, source };
}
