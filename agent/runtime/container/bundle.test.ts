import { describe, expect, test } from "vitest";

import { ContainerSpec, ImageConfig } from "../../../proto/gen/godwit/v1/spec.ts";
import { commandOf, environmentOf, ociConfig, stopSignalOf } from "./bundle.ts";

const image = ImageConfig.fromPartial({ entrypoint: ["/entry"], cmd: ["serve"], env: ["A=1", "B=2"] });
const configOf = (spec: ContainerSpec): object =>
  ociConfig({
    spec,
    image,
    ...{
      rootfs: "/r",
      provided: [],
      usernsPath: "/u",
      netnsPath: "/n",
      cgroupsPath: "/c",
      mostOpenFiles: 20_000,
    },
    user: { uid: 0, gid: 0, additionalGids: [] },
  });

describe("commandOf", () => {
  test.each<[string[], string[]]>([
    [[], ["/entry", "serve"]],
    [
      ["sh", "-c", "true"],
      ["sh", "-c", "true"],
    ],
  ])("turns %j into %j", (command, expected) => {
    expect(commandOf(ContainerSpec.fromPartial({ command }), image)).toEqual(expected);
  });
});

test.each([
  ["", "", 15],
  ["", "SIGQUIT", 3],
  ["INT", "SIGQUIT", 2],
])("the spec's stop signal %j and the image's %j give signal %i", (own, images, number) => {
  const config = ImageConfig.fromPartial({ stopSignal: images });
  expect(stopSignalOf(ContainerSpec.fromPartial({ stopSignal: own }), config)).toBe(number);
});

describe("environmentOf", () => {
  test("prefers the spec's variables to the image's, and the image's to the defaults", () => {
    const spec = ContainerSpec.fromPartial({ name: "web", env: { B: "3", GODEBUG: "" } });
    const environment = environmentOf(spec, image);
    expect(environment).toContain("A=1");
    expect(environment).toContain("B=3");
    expect(environment).toContain("HOSTNAME=web");
    expect(environment).toContain("GODEBUG=");
    expect(environment.filter((entry) => entry.startsWith("PATH="))).toHaveLength(1);
  });

  test.each([
    [{}, ["GODEBUG=multipathtcp=0", "UV_USE_IO_URING=0"]],
    [{ env: { GODEBUG: "gctrace=1" } }, ["GODEBUG=gctrace=1,multipathtcp=0"]],
    [{ env: { GODEBUG: "multipathtcp=1" } }, ["GODEBUG=multipathtcp=1"]],
    [{ env: { UV_USE_IO_URING: "1" } }, ["UV_USE_IO_URING=1"]],
  ])("starts %j with %j", (spec, expected) => {
    expect(environmentOf(ContainerSpec.fromPartial(spec), image)).toEqual(expect.arrayContaining(expected));
  });

  test("adds nothing without cures", () => {
    const environment = environmentOf(ContainerSpec.fromPartial({ noCures: true }), image);
    expect(environment.filter((entry) => /^(GODEBUG|UV_USE_IO_URING)=/.test(entry))).toEqual([]);
  });
});

test.each([
  ["", "web"],
  ["db.example.org", "db.example.org"],
])("with the host name %j, the container web is called %j", (hostname, expected) => {
  const spec = ContainerSpec.fromPartial({ name: "web", hostname });
  expect(environmentOf(spec, image)).toContain(`HOSTNAME=${expected}`);
  expect(configOf(spec)).toMatchObject({ hostname: expected });
});

test.each([
  [undefined, undefined],
  [0, undefined],
  [1_000, [{ type: "RLIMIT_NOFILE", hard: 1_000, soft: 1_000 }]],
  // The agent cannot set a higher limit than its own, so the program inherits that.
  [50_000, undefined],
])("a limit of %s open files gives the program the limits %j", (openFiles, rlimits) => {
  const limits = { memoryBytes: 0, cpuMillis: 0, pids: 0, diskBytes: 0 };
  const spec = ContainerSpec.fromPartial({
    name: "web",
    limits: { ...limits, ...(openFiles === undefined ? {} : { openFiles }) },
  });
  const config = configOf(spec) as { process: { rlimits?: unknown } };
  expect(config.process.rlimits).toEqual(rlimits);
});
