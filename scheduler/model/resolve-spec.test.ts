import { expect, test } from "vitest";

import { ContainerSpec, type DeepPartial, Image } from "../../proto/gen/godwit/v1/spec.ts";
import { resolveSpec } from "./resolve-spec.ts";

const image = Image.create({
  config: {
    entrypoint: ["server"],
    volumes: ["/var/data/"],
    exposedPorts: ["80", "53/udp"],
    health: { retries: 7 },
  },
});
const resolved = (given: DeepPartial<ContainerSpec>): ContainerSpec =>
  resolveSpec(ContainerSpec.create(given), image, true);

test.each([
  [{}, 7],
  [{ command: ["--fast"], keepEntrypoint: true }, 7],
  [{ health: { retries: 2 } }, 2],
  [{ command: ["sleep"] }, undefined],
  [{ command: ["sleep"], keepUnhealthy: true }, 7],
  [{ sandbox: { system: true } }, undefined],
  [{ noHealthcheck: true }, undefined],
])("the image's health check is only for its own program: %j", (given, retries) => {
  expect(resolved(given).health?.retries).toBe(retries);
});

test("exposed ports are published only on request, and not twice", () => {
  expect(resolved({}).ports).toEqual([]);
  expect(resolved({ publishExposed: true, ports: [{ hostPort: 8080, containerPort: 80 }] })).toMatchObject({
    publishExposed: false,
    ports: [{ hostPort: 8080 }, { hostPort: 53, containerPort: 53, protocol: "udp" }],
  });
});

test("a read-only root needs a writable place for each volume", () => {
  const withTmpfs = (path: string) => () => resolved({ sandbox: { readOnly: true, tmpfs: [{ path }] } });
  expect(withTmpfs("/var/dat")).toThrow("its volume");
  expect(withTmpfs("/var/data")).not.toThrow();
});
