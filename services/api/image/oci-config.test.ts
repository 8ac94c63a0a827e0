import { expect, test } from "vitest";

import { Image, ImageConfig } from "../../../proto/gen/godwit/v1/spec.ts";
import { imageDigest } from "./identity.ts";
import { Shape } from "./json-shape.ts";
import { ociConfigOf, readOciConfig } from "./oci-config.ts";

const read = (document: object): ImageConfig =>
  readOciConfig(Shape.parse(Buffer.from(JSON.stringify({ rootfs: {}, ...document })), "config"), 0).config;

test("volumes, ports and the health check are read, exported, and leave the digest as it was", () => {
  const Healthcheck = { Test: ["CMD-SHELL", "pg_isready"], Interval: 5e9, StartPeriod: 6e10, Retries: 5 };
  const config = read({ config: { Volumes: { "/data": {} }, ExposedPorts: { "53/udp": {} }, Healthcheck } });
  expect(config).toMatchObject({
    volumes: ["/data"],
    exposedPorts: ["53/udp"],
    health: {
      probe: { value: { arguments: ["/bin/sh", "-c", "pg_isready"] } },
      intervalMs: 5_000,
      timeoutMs: 30_000,
      startPeriodMs: 60_000,
      retries: 5,
    },
  });
  expect(read(ociConfigOf(Image.create({ config }), []))).toEqual(config);
  expect(imageDigest(config, [])).toBe(imageDigest(ImageConfig.create(), []));
});

test.each([null, {}, { Test: ["NONE"] }, { Test: ["CMD"] }])("%j is no health check", (Healthcheck) => {
  expect(read({ config: { Healthcheck, Volumes: null } }).health).toBeUndefined();
});
