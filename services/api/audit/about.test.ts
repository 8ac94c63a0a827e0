import { type DescField, type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { expect, test } from "vitest";

import { GodwitService } from "../../../proto/gen/godwit/v1/api.ts";
import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { CallName } from "../access/policy.ts";
import { aboutOf, MAX_ABOUT_BYTES, requestTypeOf } from "./about.ts";

const spec = (more: Parameters<typeof ContainerSpec.create>[0] = {}) =>
  ContainerSpec.create({ name: "web", image: "nginx", ...more });

/** Lists the ways from a message to each of its values. */
const pathsIn = (type: DescMessage): DescField[][] =>
  type.fields.flatMap((field) =>
    field.message?.fields.length ? pathsIn(field.message).map((rest) => [field, ...rest]) : [[field]],
  );

/** Returns a value for the field, and its text in the trail. */
function sampleOf(field: DescField): [unknown, string] {
  if (field.message !== undefined) return [{}, "{}"];
  const name = field.enum?.values.at(-1)?.name;
  if (name !== undefined) return [name, name];
  if (field.scalar === ScalarType.STRING) return ["hunter2", "hunter2"];
  if (field.scalar === ScalarType.BYTES) return [Buffer.from("hunter2"), "68756e74657232"];
  return field.scalar === ScalarType.BOOL ? [true, "true"] : [4711, "4711"];
}

/** Makes a message in which only the end of the path is set. */
function messageWith([field, ...rest]: readonly DescField[], sample: unknown): unknown {
  if (field === undefined) return sample;
  const one = messageWith(rest, sample);
  const value = field.fieldKind === "list" ? [one] : field.fieldKind === "map" ? { key: one } : one;
  const { localName, oneof } = field;
  return oneof === undefined ? { [localName]: value } : { [oneof.localName]: { $case: localName, value } };
}

test("every field of every call is shown, or is declared secret and has its value hidden", () => {
  const secrets = new Set<string>();
  for (const call of Object.keys(GodwitService) as CallName[]) {
    for (const path of pathsIn(requestTypeOf(call))) {
      const field = path.at(-1) as DescField;
      const [sample, text] = sampleOf(field);
      const about = aboutOf(call, messageWith(path, sample));
      const name = `${field.parent.name}.${field.name}`;
      const isMap = field.fieldKind === "map";
      if (field.proto.options?.debugRedact === true) {
        secrets.add(name);
        expect(about, name).toContain(`${field.localName}=${isMap ? "{key}" : "(hidden)"}`);
        expect(about, name).not.toContain(text);
      } else {
        expect(about, name).toContain(`${field.localName}=${isMap ? `{key=${text}}` : text}`);
        // These fields look like secrets, so somebody must have decided that they are none.
        if (field.scalar === ScalarType.BYTES || /env|password|token|secret$/.test(field.name))
          expect(
            ["TrustNodeKeyRequest.key", "Route.certificate_secret"],
            `${name} needs [debug_redact = true]`,
          ).toContain(name);
      }
    }
  }
  expect([...secrets].sort()).toEqual([
    "ApplicationValue.value",
    "ContainerSpec.command",
    "ContainerSpec.env",
    "ExecRequest.stdin",
    "ExecStart.env",
    "FileEdit.data",
    "ForBuilds.triggers",
    "HealthCommand.arguments",
    "ImageConfig.cmd",
    "ImageConfig.entrypoint",
    "ImageConfig.env",
    "ImportImageRequest.data",
    "ImportVolumeRequest.data",
    "InspectVolumeFilesRequest.paths",
    "SetSecretRequest.value",
    "SourceFile.path",
    "StartIngressRequest.acme_root",
    "VolumeSource.listing",
  ]);
});

test("a container's settings are shown without those that are off", () => {
  const settings = spec({
    env: { PASSWORD: "hunter2" },
    command: ["serve", "--password=hunter2"],
    limits: { memoryBytes: 1024, swapBytes: 0 },
    sandbox: { capAdd: ["NET_ADMIN", "SYS_TIME"] },
    ports: [{ hostPort: 8080, containerPort: 80 }],
    labels: { note: "a b=c" },
  });
  expect(aboutOf("run", { spec: settings })).toBe(
    'name=web image=nginx command=(hidden) env={PASSWORD} limits={memoryBytes=1024 swapBytes=0} labels={note="a b=c"} sandbox={capAdd=[NET_ADMIN SYS_TIME]} ports={hostPort=8080 containerPort=80}',
  );
  expect(aboutOf("setSchedulable", { schedulable: false, node: "n1" })).toBe("node=n1 schedulable=false");
  expect(aboutOf("exec", undefined)).toBe("");
});

test("an update shows what it changes, also where it removes a setting or turns one off", () => {
  const before = spec({
    env: { A: "1", B: "2" },
    limits: { memoryBytes: 1, pids: 7 },
    sandbox: { readOnly: true, capDrop: ["ALL"] },
  });
  const after = spec({
    env: { A: "1", B: "3" },
    limits: { memoryBytes: 2, pids: 7 },
    sandbox: {},
    networking: { allow: [{ from: "any", port: 5432 }] },
  });
  expect(aboutOf("updateContainer", { nameOrId: "web", before, after, restart: false })).toBe(
    "nameOrId=web before={env={B} limits={memoryBytes=1} sandbox={readOnly=true capDrop=ALL}} after={env={B} limits={memoryBytes=2} sandbox={readOnly=false} networking={allow={from=any port=5432}}} restart=false",
  );
});

test("thousands of other values do not hide a capability", () => {
  const labels = Object.fromEntries(
    Array.from({ length: 20_000 }, (_, at) => [`label-${at}`, "ü".repeat(50)]),
  );
  const services = [
    ...Array.from({ length: 20_000 }, (_, at) => ({ spec: { name: `filler-${at}` } })),
    { spec: { template: spec({ labels, user: "u".repeat(100_000), sandbox: { capAdd: ["SYS_ADMIN"] } }) } },
  ];
  const about = aboutOf("applyServices", { services });
  expect(Buffer.byteLength(about)).toBeLessThanOrEqual(MAX_ABOUT_BYTES);
  expect(about).toContain("capAdd=SYS_ADMIN");
  expect(about).toMatch(/ … and \d+ more values$/);
});
