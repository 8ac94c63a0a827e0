/** Reads service files, in which each document is one service. They belong to no application. Pure. */

import { MAX_SERVICES_APPLIED } from "../../proto/contract/limits.ts";
import type { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
import { readManifest } from "../manifest/service.ts";
import { TreeParser } from "../yaml/parser.ts";
import { findingsOf, placeText } from "./findings.ts";
import type { Input } from "./input.ts";
import { type Declared, EMPTY_APPLICATION, type Finding, type Reading } from "./model.ts";
import { reportServiceRefusals } from "./refusals.ts";

export function readServiceFiles(inputs: readonly Input[]): Reading {
  const services: Declared<ServiceSpec>[] = [];
  const mistakes: Finding[] = [];
  const parser = new TreeParser();
  for (const { name: file, text } of inputs) {
    const { services: found, source } = readManifest(file, text, parser);
    // The API validates a file without errors. A file with errors never reaches it, so the scheduler's checks run here.
    const hasMistakes = source.problems.length > 0;
    const earlier = new Map(services.map(({ place, spec }) => [spec.name, place]));
    for (const { line, map, spec } of found) {
      if (hasMistakes) reportServiceRefusals(spec, map);
      const other = spec.name === "" ? undefined : earlier.get(spec.name);
      if (other !== undefined)
        map.report("name", `service ${spec.name} is already defined in ${placeText(other)}`);
      if (services.length === MAX_SERVICES_APPLIED)
        map.report(
          "name",
          `the files have more than ${MAX_SERVICES_APPLIED} services; apply them separately`,
        );
      services.push({ spec, place: { file, line }, imagePlace: map.placeAt(["container", "image"]) });
    }
    for (const finding of findingsOf(source)) mistakes.push(finding);
  }
  return { application: { ...EMPTY_APPLICATION, services }, mistakes };
}
