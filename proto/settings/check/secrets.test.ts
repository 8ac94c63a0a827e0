import { expect, test } from "vitest";
import { ContainerSpec, type SecretMount } from "../../gen/godwit/v1/spec.ts";
import { checkSecretMounts, needsBoundFiles } from "./secrets.ts";

const specOf = (secrets: Partial<SecretMount>[], bound?: true): ContainerSpec =>
  ContainerSpec.create({
    volumes: [{ name: "data", path: "/data" }],
    secrets: secrets.map((one) => ({ name: "a", ...(bound && { bound }), ...one })),
  });

test.each<[Partial<SecretMount>[], boolean]>([
  [[{}, { name: "b" }], false],
  [[{}, { name: "b", path: "/etc/b" }], true],
  [[{ path: "db/password" }], true],
  [[{ path: "/data/a" }], true],
  [[{ config: true, path: "/run/secrets/x" }], true],
  [[{ path: "/a" }, { path: "/b" }], true],
  [[{ mode: 0 }], true],
])("%j is allowed, and needs mounts: %s", (secrets, isNeeded) => {
  checkSecretMounts(specOf(secrets, true));
  expect(needsBoundFiles(specOf(secrets))).toBe(isNeeded);
});

test.each<[Partial<SecretMount>[], RegExp]>([
  [[{ path: "../x" }], /cannot mount a/],
  [[{ path: "/data" }], /overlaps the mount at \/data/],
  [[{ path: "/run" }], /overlaps the mount at \/run\/secrets/],
  [[{ path: "/proc/x" }], /mounted already/],
  [[{}, { name: "b", path: "a" }], /given twice/],
  [[{ path: "/x" }, { name: "b", path: "/x/y" }], /overlaps the mount at \/x\/y/],
  [[{ mode: 0o4755 }], /between 0 and 777/],
  [[{ uid: 2 ** 31 }], /at most/],
])("%j is refused", (secrets, why) => {
  expect(() => checkSecretMounts(specOf(secrets, true))).toThrow(why);
});
