/**
 * Finds the values of a service or a job that the scheduler would refuse, each with its key in the file. The scheduler's
 * checks stop at the first fault and know no keys, so they are run on parts of the specification. Pure.
 */

import { shortName } from "../../proto/contract/full-names.ts";
import { JobSpec } from "../../proto/gen/godwit/v1/job.ts";
import { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
import { checkJobSpec } from "../../scheduler/model/job-check.ts";
import { checkServiceSpec } from "../../scheduler/model/service-check.ts";
import { GodwitError } from "../../shared/error.ts";
import { serviceFields } from "../manifest/document.ts";
import { jobFields } from "../manifest/job.ts";
import type { KeyPath, MapReader } from "../manifest/reader.ts";
import type { Fields, Plain } from "../../proto/settings/plain.ts";

/** The search ends after this many faults of one service or job. */
const MAX_REFUSALS = 16;
/** These fields only make sense as a whole. */
const WHOLE = new Set(["health", "command", "limit", "lan"]);

interface Kind<Spec> {
  readonly create: (fields: object) => Spec;
  readonly check: (spec: Spec) => void;
  readonly fieldsOf: (spec: Spec) => Fields;
}

/** A part is one value of a specification, or one item of a list. */
interface Part {
  readonly path: readonly string[];
  readonly value: unknown;
  readonly isItem: boolean;
}

function partsOf(value: unknown, path: readonly string[]): Part[] {
  if (value === undefined) return [];
  if (typeof value !== "object" || value === null || (path.length <= 3 && WHOLE.has(path.at(-1) ?? "")))
    return [{ path, value, isItem: false }];
  if (Array.isArray(value)) return value.map((item: unknown) => ({ path, value: item, isItem: true }));
  return Object.entries(value).flatMap(([key, inner]) => partsOf(inner, [...path, key]));
}

function assembled(parts: readonly Part[]): object {
  type Tree = Record<string, unknown>;
  const root: Tree = {};
  for (const { isItem, path, value } of parts) {
    const outer = path.slice(0, -1).reduce((tree, key) => (tree[key] ??= {}) as Tree, root);
    const key = path.at(-1) ?? "";
    if (isItem) ((outer[key] ??= []) as unknown[]).push(value);
    else outer[key] = value;
  }
  return root;
}

/** Returns the message with which `check` refuses, or undefined if it accepts. */
export function faultOf(check: () => void): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof GodwitError) return error.message;
    throw error;
  }
}

const same = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Returns the path in `whole` of the value that `after` adds to `before`. */
function addedPath(before: Plain | undefined, after: Plain | undefined, whole: Plain | undefined): KeyPath {
  if (typeof after !== "object" || typeof whole !== "object") return [];
  if (Array.isArray(after) && Array.isArray(whole)) {
    const item: unknown = after.find((one, at) => !same(one, (before as Plain[] | undefined)?.[at]));
    return [whole.findLastIndex((one) => same(one, item))];
  }
  const [old, now, all] = [before ?? {}, after, whole] as [Fields, Fields, Fields];
  const [key, second] = Object.keys(now).filter((one) => !same(old[one], now[one]));
  return key === undefined || second !== undefined ? [] : [key, ...addedPath(old[key], now[key], all[key])];
}

function reportRefusals<Spec extends ServiceSpec | JobSpec>(
  kind: Kind<Spec>,
  given: Spec,
  map: MapReader,
): void {
  if (given.template === undefined || map.isSwamped) return;
  // The names have checks of their own, and the API completes them before the scheduler sees them.
  const name = /^[a-z]([a-z0-9-]{0,40}[a-z0-9])?$/.test(shortName(given.name)) ? shortName(given.name) : "it";
  const { image, volumes } = given.template;
  const short = volumes.map((mount) => ({ ...mount, name: shortName(mount.name) }));
  const spec = kind.create({
    ...given,
    name,
    template: { ...given.template, image: image.toLowerCase(), volumes: short },
  });
  if (faultOf(() => kind.check(spec)) === undefined) return;

  const parts = partsOf(spec, []).filter(
    ({ path, value }) => path[0] !== "name" && !(value === "" && path[1] === "image"),
  );
  const kept = new Set<Part>(partsOf({ name, template: { image: "any" } }, []));
  const base = [...kept];
  const specWith = (more: readonly Part[]): Spec => {
    const added = new Set(more);
    return kind.create(assembled([...base, ...parts.filter((part) => kept.has(part) || added.has(part))]));
  };
  const faultWith = (more: readonly Part[]): string | undefined => faultOf(() => kind.check(specWith(more)));
  const refused: Part[] = [];
  const keep = (some: readonly Part[]): void => {
    if (refused.length >= MAX_REFUSALS) return;
    if (faultWith(some) === undefined) for (const part of some) kept.add(part);
    else if (some.length === 1) refused.push(...some);
    else for (const half of [some.slice(0, some.length >> 1), some.slice(some.length >> 1)]) keep(half);
  };
  keep(parts);
  for (const part of refused) {
    // Retry the value, which may have been refused only because it depends on a later one.
    const fault = faultWith([part]);
    if (fault === undefined) {
      kept.add(part);
      continue;
    }
    const [before, after, whole] = [specWith([]), specWith([part]), spec].map(kind.fieldsOf);
    const found = addedPath(before, after, whole);
    const path = found.length === 0 ? ["container"] : found;
    if (!map.hasProblemAt(path))
      map.reportAt(path, `${path.findLast((step) => typeof step === "string")}: ${fault}`);
  }
}

const SERVICE: Kind<ServiceSpec> = {
  create: (fields) => ServiceSpec.fromPartial(fields),
  check: checkServiceSpec,
  fieldsOf: serviceFields,
};
const JOB: Kind<JobSpec> = {
  create: (fields) => JobSpec.fromPartial(fields),
  check: checkJobSpec,
  fieldsOf: jobFields,
};

export const reportServiceRefusals = (spec: ServiceSpec, map: MapReader): void =>
  reportRefusals(SERVICE, spec, map);
export const reportJobRefusals = (spec: JobSpec, map: MapReader): void => reportRefusals(JOB, spec, map);
