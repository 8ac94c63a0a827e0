/**
 * Makes messages in which every field is set, from the descriptors alone. The same field always gets the same
 * value.
 */

import {
  ScalarType,
  type DescField,
  type DescMessage,
  type JsonObject,
  type JsonValue,
} from "@bufbuild/protobuf";

/** 2026-01-01T00:00:00Z */
const SOME_TIME_MS = 1_767_225_600_000;
/** Values that change what the command line does, by message and field, or by field alone. */
const TEXTS: { readonly [field: string]: string } = {
  "ContainerInfo.state": "running",
  "ContainerInfo.desired": "running",
  "CheckpointInfo.state": "stored",
  "DrainStatus.state": "drained",
  "JobInfo.state": "succeeded",
  "JobRunInfo.state": "succeeded",
  "PartChange.action": "update",
  "PartChange.kind": "service",
  "MigrationInfo.state": "finished",
  "NodeSummary.state": "ready",
  "PlacementReport.node": "n1",
  "ServiceInfo.state": "steady",
  "SchedulerInfo.role": "standby",
  "ServiceChange.action": "update",
  "Volume.moveError": "",
  "VolumeInfo.fault": "",
  "IngressInfo.problem": "",
  "ContainerInfo.settingsFailure": "",
  address: "10.88.0.5/16",
  container: "web",
  from: "n1",
  name: "web",
  node: "n1",
  source: "n1",
  to: "n2",
  remark: "",
  error: "",
  pausedReason: "",
};

/** A command would wait for ever or give up if one of these were set. */
const LEFT_OUT = [
  "Volume.move",
  "ListKeptResponse.silent",
  "ApplicationPlan.refusals",
  "PartChange.fill",
  "ListBackupsResponse.unreadable",
  "AuditRecord.page",
];
/** A command would print only its words for a rare case if one of these were set. */
const RARE = ["MigrationInfo.asleep"];
/** These name the only item of a list beside them. */
const NUMBERS: { readonly [field: string]: number } = { "RunJobResponse.run": 101 };

/**
 * Returns how many messages are needed to show each value of the enums and each case of the oneofs, including
 * those of inner messages.
 */
function variantsOf(type: DescMessage, above: readonly string[] = []): number {
  if (above.includes(type.typeName)) return 1;
  const inner = [...above, type.typeName];
  return Math.max(
    1,
    ...type.oneofs.map(({ fields }) => fields.length),
    ...type.fields.map((field) =>
      field.enum !== undefined
        ? field.enum.values.length - 1
        : field.message !== undefined
          ? variantsOf(field.message, inner)
          : 1,
    ),
  );
}

/**
 * Fields that identify an item. The first item of a list has this name, and the following ones a number after
 * it.
 */
const IDENTITIES: { readonly [field: string]: string } = {
  "CheckpointInfo.id": "c",
  "ContainerInfo.id": "c0ffee012345678",
  "ContainerSpec.name": "web",
  "ImageInfo.name": "web",
  "MigrationInfo.id": "m",
  "NodeSummary.name": "n",
  "ProjectInfo.name": "team",
  "ServiceInfo.name": "web",
};
const MIN_IN_A_LIST = 3;

const identity = (field: string, variant: number): string | undefined => {
  const name = IDENTITIES[field];
  if (name === undefined) return undefined;
  // The first node is "n1", but the first container is "web" and the next one "web2".
  return variant === 1 && /^(web|team)$/.test(name) ? name : `${name}${variant}`;
};

/**
 * Makes a message with all fields.
 * @param variant Chooses among the values of enums and the cases of oneofs. Lists of the message itself get
 * an element for each variant, lists further down only one.
 */
export function fullMessage(type: DescMessage, variant = 1, above: readonly string[] = []): JsonObject {
  const object: JsonObject = {};
  const inner = [...above, type.typeName];
  const message = (of: DescMessage, at: number): JsonValue => fullMessage(of, at, inner);
  const isTooDeep = (of: DescMessage | undefined): boolean => of !== undefined && inner.includes(of.typeName);
  for (const field of type.fields) {
    const cases = field.oneof?.fields;
    if (cases !== undefined && cases[variant % cases.length] !== field) continue;
    if (isTooDeep(field.message) || [...LEFT_OUT, ...RARE].includes(`${type.name}.${field.localName}`))
      continue;
    object[field.jsonName] =
      field.fieldKind === "list"
        ? field.listKind === "message"
          ? Array.from(
              { length: above.length === 0 ? Math.max(MIN_IN_A_LIST, variantsOf(field.message)) : 1 },
              (_, at) => message(field.message, variant + at),
            )
          : [single(type, field, variant)]
        : field.fieldKind === "map"
          ? {
              zone:
                field.mapKind === "message" ? message(field.message, variant) : single(type, field, variant),
            }
          : field.fieldKind === "message"
            ? message(field.message, variant)
            : single(type, field, variant);
  }
  return object;
}

function single(type: DescMessage, field: DescField, variant: number): JsonValue {
  if (field.enum !== undefined) {
    const values = field.enum.values.filter(({ number }) => number !== 0);
    return values[variant % values.length]?.name ?? 0;
  }
  const { localName, number } = field;
  switch (field.scalar) {
    case ScalarType.BOOL:
      return true;
    case ScalarType.STRING:
      return (
        identity(`${type.name}.${localName}`, variant) ??
        TEXTS[`${type.name}.${localName}`] ??
        TEXTS[localName] ??
        `some ${field.name.replaceAll("_", " ")}`
      );
    case ScalarType.BYTES:
      return Buffer.from(field.name.padEnd(32, ".")).toString("base64");
    case ScalarType.DOUBLE:
    case ScalarType.FLOAT:
      return number + 0.25;
    case ScalarType.INT64:
    case ScalarType.UINT64:
      return String(field.name.endsWith("at_ms") ? SOME_TIME_MS + number * 60_000 : 1_000 + number);
    default:
      return NUMBERS[`${type.name}.${localName}`] ?? 100 + number;
  }
}
