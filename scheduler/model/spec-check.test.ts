import { expect, test } from "vitest";
import * as fc from "fast-check";
import { type ContainerSpec, Sandbox, VolumeMount } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../shared/error.ts";
import { sampleImage, sampleSpec } from "../testing/sample.ts";
import { isIpv4 } from "../../shared/net/ipv4.ts";
import { addressOf, hostOf, LAST_HOST, macOf, usableHost } from "./network.ts";
import { formatBytes, someOf } from "./quantity.ts";
import { checkImage, checkSpec } from "./spec-check.ts";

const limits = (rest: object): Partial<ContainerSpec> => ({
  limits: { memoryBytes: 0, cpuMillis: 0, pids: 0, diskBytes: 0, ...rest },
});
const root = VolumeMount.create({ name: "sys", path: "/" });

test.each<[string, Partial<ContainerSpec>, RegExp]>([
  ["two volumes at /", { volumes: [root, { ...root, name: "other" }] }, /both sys and other/],
  ["shared storage at /", { volumes: [{ ...root, folder: "/srv" }] }, /only a volume can hold/],
  ["a read-only volume at /", { volumes: [{ ...root, readOnly: true }] }, /leave out ":ro"/],
  [
    "--read-only with a volume at /",
    { volumes: [root], sandbox: Sandbox.create({ readOnly: true }) },
    /--read-only/,
  ],
  ["--disk with a volume at /", { volumes: [root], ...limits({ diskBytes: 2 ** 30 }) }, /leave out --disk/],
  ["a subpath at /", { volumes: [{ ...root, subpath: "a" }] }, /mounted whole/],
  [
    "a subpath of storage",
    { volumes: [{ ...root, path: "/a", folder: "/", subpath: "a" }] },
    /has no subpath/,
  ],
  ...["", "/a", "..", "a/../../b", "a\0"].map((subpath): [string, Partial<ContainerSpec>, RegExp] => [
    `the subpath ${JSON.stringify(subpath)}`,
    { volumes: [{ ...root, path: "/a", subpath }] },
    /not a valid subpath/,
  ]),
  ["no name", { name: "" }, /not a valid container name/],
  ["capitals", { name: "Web" }, /not a valid container name/],
  ["a dot", { name: "a.b" }, /not a valid container name/],
  ["too long a name", { name: "a".repeat(64) }, /not a valid container name/],
  ["no image", { image: "" }, /no image given/],
  ["an invalid image name", { image: "../etc" }, /not a valid image name/],
  ["an invalid node name", { node: "N1" }, /not a valid node name/],
  ["a NUL", { command: ["a\0b"] }, /NUL/],
  ["too many arguments", { command: Array.from({ length: 5_000 }, () => "x") }, /4096 arguments/],
  ["a relative folder", { workingDir: "tmp" }, /absolute/],
  ["a variable without name", { env: { "": "x" } }, /environment variable/],
  ["a variable with =", { env: { "A=B": "x" } }, /environment variable/],
  ["a variable named __proto__", { env: Object.fromEntries([["__proto__", "x"]]) }, /environment variable/],
  ["a variable that is too long for any program", { env: { A: "x".repeat(128 * 1024 - 2) } }, /128 KiB/],
  ["an argument that is too long for any program", { command: ["echo", "x".repeat(128 * 1024)] }, /128 KiB/],
  ["a label with a space", { labels: { "a b": "x" } }, /label name/],
  ["too little memory", limits({ memoryBytes: 6 * 1024 * 1024 - 1 }), /at least 6 MiB/],
  ["too little CPU", limits({ cpuMillis: 9 }), /at least 0.01/],
  ["a negative limit", limits({ pids: -1 }), /pids/],
  ["a fraction of a byte", limits({ memoryBytes: 1e9 + 0.5 }), /memoryBytes/],
  ["an unknown stop signal", { stopSignal: "SIGSTOPPED" }, /SIGINT/],
  ["a host name with a space", { hostname: "a b" }, /not a valid host name/],
  ["an empty part in the host name", { hostname: "a..b" }, /not a valid host name/],
  ["too long a host name", { hostname: "a".repeat(65) }, /1 to 64 letters/],
  ["too long a grace period", { stopGraceSeconds: 4_000 }, /3600 s/],
  [
    "a constraint with an invalid label name",
    { constraints: [{ key: "a b", value: "", unequal: false }] },
    /label name for a constraint/,
  ],
  [
    "the same label in affinity and anti-affinity",
    { affinity: [{ key: "a", value: "b" }], antiAffinity: [{ key: "a", value: "b" }] },
    /cannot both name a=b/,
  ],
  ["port 0", { ports: [{ hostPort: 0, containerPort: 80, protocol: "tcp" }] }, /0 is not a port number/],
  [
    "an unsupported protocol",
    { ports: [{ hostPort: 1, containerPort: 80, protocol: "sctp" }] },
    /use tcp or udp/,
  ],
  [
    "the tunnels' port",
    { ports: [{ hostPort: 4789, containerPort: 1, protocol: "udp" }] },
    /reserved for the container network/,
  ],
  [
    "a port twice",
    { ports: ["", "tcp"].map((protocol) => ({ hostPort: 1, containerPort: 80, protocol })) },
    /published twice/,
  ],
  ["an invalid project name", { project: "My Team" }, /not a valid project name/],
  ["a fractional priority", { priority: 0.5 }, /priority/],
  ["too much data in total", { labels: { a: "x".repeat(256 * 1024) } }, /256 KiB/],
])("a specification with %s is refused", (_, rest, message) => {
  expect(() => checkSpec({ ...sampleSpec("web"), ...rest })).toThrow(message);
  expect(() => checkSpec({ ...sampleSpec("web"), ...rest })).toThrow(GodwitError);
});

test.each<Partial<ContainerSpec>>([
  {},
  { image: "registry.example.com/library/redis:7.2" },
  { image: `sha256:${"a".repeat(64)}` },
  { env: { PATH: "/bin", "weird.name": "" }, labels: { "app.kubernetes.io/name": "x" } },
  limits({ memoryBytes: 6 * 1024 * 1024, cpuMillis: 10, pids: 1 }),
  { hostname: "DB-1.example.org" },
  { hostname: "a".repeat(64) },
  { workingDir: "/srv", user: "1000:1000", stopGraceSeconds: 3600, stopSignal: "SIGRTMIN+3" },
])("a valid specification is accepted: %j", (rest) => {
  expect(() => checkSpec({ ...sampleSpec("web"), ...rest })).not.toThrow();
});

test("an invalid image is refused", () => {
  expect(() => checkImage(sampleImage())).not.toThrow();
  for (const rest of [
    { name: "__proto__" },
    { name: `sha256:${"a".repeat(64)}` },
    { digest: "sha256:xyz" },
    { layers: [] },
    {
      config: {
        entrypoint: [],
        cmd: [],
        env: ["A=" + "x".repeat(300_000)],
        workingDir: "",
        user: "",
        stopSignal: "",
        volumes: [],
        exposedPorts: [],
        health: undefined,
      },
    },
  ])
    expect(() => checkImage({ ...sampleImage(), ...rest })).toThrow(GodwitError);
});

test("host numbers are converted to valid addresses and back", () => {
  fc.assert(
    fc.property(fc.integer({ min: 2, max: LAST_HOST }), (number) => {
      const host = usableHost(number);
      expect(hostOf(addressOf(host))).toBe(host);
      expect(addressOf(host)).not.toMatch(/\.(0|255)$/);
      expect(isIpv4(addressOf(host))).toBe(true);
      expect(macOf(host)).toMatch(/^02:57:0a:5[0-9a-f](:[0-9a-f]{2}){2}$/);
      expect(host - number).toBeLessThanOrEqual(2);
    }),
  );
  for (const text of ["", "1.2.3", "1.2.3.4.5", "1.2.3.256", "01.2.3.4", "a.b.c.d", "1.2.3.4 "])
    expect(isIpv4(text)).toBe(false);
});

test("sizes and long lists are shortened for people", () => {
  expect([0, 1023, 1024, 1536, 512 * 1024 ** 2, 3 * 1024 ** 4].map(formatBytes)).toEqual([
    "0 B",
    "1023 B",
    "1 KiB",
    "1.5 KiB",
    "512 MiB",
    "3 TiB",
  ]);
  expect(someOf(["a", "b", "c", "d", "e"])).toBe("a, b, c and 2 more");
});
