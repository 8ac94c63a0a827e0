/**
 * Lists the differences between two versions of a service or a job, field by field, with the names used in its file.
 * Pure.
 */

import { UNKNOWN_DIGEST } from "../../proto/contract/image-name.ts";
import { kindOf } from "../../proto/contract/secrets.ts";
import type { ServiceChange } from "../../proto/gen/godwit/v1/api.ts";
import type { JobChange, JobSpec } from "../../proto/gen/godwit/v1/job.ts";
import type { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import type { VolumeChanged } from "../../proto/gen/godwit/v1/volume.ts";
import { formatBytes } from "../../shared/text/quantity.ts";
import type { Fields, Plain } from "../../proto/settings/plain.ts";
import { serviceFields } from "./document.ts";
import { jobFields } from "./job.ts";

export interface FieldChange {
  readonly sign: "+" | "-" | "~";
  /** Path of the field in the file, such as "container.env.MODE". */
  readonly field: string;
  readonly before: Plain | null;
  readonly after: Plain | null;
}

/** Yields scalars and lists with their paths. */
function* leaves(value: Plain | undefined, path: string): Generator<[string, Plain]> {
  if (value === undefined) return;
  if (typeof value !== "object" || Array.isArray(value)) {
    yield [path, value];
    return;
  }
  for (const [key, inner] of Object.entries(value))
    yield* leaves(inner, path === "" ? key : `${path}.${key}`);
}

function changesOf<Spec extends ServiceSpec | JobSpec>(
  { after, before }: { readonly after: Spec | undefined; readonly before: Spec | undefined },
  fieldsOf: (spec: Spec) => Fields,
): FieldChange[] {
  const old = new Map(leaves(before && fieldsOf(before), ""));
  const now = new Map(leaves(after && fieldsOf(after), ""));
  const changes: FieldChange[] = [];
  for (const [field, value] of now) {
    const was = old.get(field);
    if (was === undefined) changes.push({ sign: "+", field, before: null, after: value });
    else if (JSON.stringify(was) !== JSON.stringify(value))
      changes.push({ sign: "~", field, before: was, after: value });
  }
  for (const [field, was] of old)
    if (!now.has(field)) changes.push({ sign: "-", field, before: was, after: null });
  const content = contentChange(before?.template?.imageDigest, after?.template?.imageDigest);
  const isNamed = changes.some(({ field }) => field === "container.image");
  if (content !== undefined && !isNamed) changes.push(content);
  changes.push(...versionChanges(before?.template, after?.template));
  return changes.toSorted((a, b) => (a.field < b.field ? -1 : a.field > b.field ? 1 : 0));
}

export const fieldChanges = (change: ServiceChange): FieldChange[] => changesOf(change, serviceFields);

/** Returns a change for each config and secret that has another value than in the revision before. */
export function versionChanges(
  before: ContainerSpec | undefined,
  after: ContainerSpec | undefined,
): FieldChange[] {
  const versionsOf = (spec: ContainerSpec | undefined) =>
    new Map(spec?.secrets.map((one) => [`container.${kindOf(one)}s.${one.name}.version`, one.version]));
  const old = versionsOf(before);
  return [...versionsOf(after)].flatMap(([field, version]) => {
    const was = old.get(field);
    return was === undefined || version === undefined || was === version
      ? []
      : { sign: "~", field, before: was, after: version };
  });
}

/** Returns a change when the image's name now refers to another image. */
const contentChange = (before: string | undefined, after: string | undefined): FieldChange | undefined =>
  before === undefined || after === undefined || before === after
    ? undefined
    : {
        sign: "~",
        field: "container.image.digest",
        before,
        after: after === UNKNOWN_DIGEST ? "unknown" : after,
      };

const shown = (value: Plain | null): string =>
  typeof value === "string" && !/[\s"']|^$/.test(value) ? value : JSON.stringify(value);

const changeText = ({ after, before, field, sign }: FieldChange): string => {
  switch (sign) {
    case "+":
      return `+ ${field}: ${shown(after)}`;
    case "-":
      return `- ${field}: ${shown(before)}`;
    case "~":
      return `~ ${field}: ${shown(before)} → ${shown(after)}`;
  }
};

const HOW: Readonly<Record<string, string>> = {
  scale: "scaled",
  "in-place": "changed in place",
  rolling: "containers replaced",
  start: "ended containers started",
  resume: "roll-out restarted",
};

const volumeLine = ({ copies, name, sizeBytes }: VolumeChanged): string =>
  `~ volume ${name}: ${[sizeBytes && `resize to ${formatBytes(sizeBytes)}`, copies && "add a replica"].filter(Boolean).join(", ")}`;

export const changeLines = (change: ServiceChange): string[] => [
  ...serviceLines(change),
  ...change.volumes.map(volumeLine),
];

/** Returns "~ web: containers replaced" and a line for each changed field. */
const serviceLines = (change: ServiceChange): string[] => {
  const fields = change.action === "none" ? [] : fieldChanges(change);
  const lines = fields.map((one) => `    ${changeText(one)}`);
  switch (change.action) {
    case "create":
      return [`+ ${change.name}: new`, ...lines];
    case "update":
      return [`~ ${change.name}: ${change.how.map((word) => HOW[word] ?? word).join(", ")}`, ...lines];
    default:
      return [`= ${change.name}: no change`];
  }
};

export const changeDocument = (change: ServiceChange): Record<string, unknown> => ({
  name: change.name,
  action: change.action,
  how: change.how,
  version: change.version,
  fields: change.action === "none" ? [] : fieldChanges(change),
  volumes: change.volumes.map(({ copies = null, name, sizeBytes = null }) => ({ name, sizeBytes, copies })),
});

/** Returns "~ job migrate: changed, runs once" and a line for each changed field. */
export function jobChangeLines(change: JobChange): string[] {
  const { action, name, runs } = change;
  if (action === "none") return [`= job ${name}: no change`];
  const lines = changesOf(change, jobFields).map((one) => `    ${changeText(one)}`);
  if (action === "update" && lines.length === 0 && runs)
    return [`~ job ${name}: has not succeeded, runs again`];
  const head = action === "create" ? `+ job ${name}: new` : `~ job ${name}: changed`;
  return [runs ? `${head}, runs once` : head, ...lines];
}

export const jobChangeDocument = (change: JobChange): Record<string, unknown> => ({
  name: change.name,
  action: change.action,
  runs: change.runs,
  version: change.version,
  fields: changesOf(change, jobFields),
});
