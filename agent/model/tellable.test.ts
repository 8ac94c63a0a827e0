import { expect, test } from "vitest";

import { MigrationReport } from "../../proto/gen/godwit/v1/agent.ts";
import { CheckpointReport } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { tellable } from "./tellable.ts";

test("a report's numbers and texts are limited, so that it can always be decoded", () => {
  const endless = 600 * 2 ** 44;
  const report = MigrationReport.fromPartial({
    id: "m1",
    error: "x".repeat(100_000),
    bytesTotal: 2 ** 64,
    figures: { filesystemBytes: endless, blackoutMs: 12.5 },
    forecast: { filesystemBytes: endless, totalMs: Infinity, sentBytes: Number.NaN },
  });
  const unbounded = MigrationReport.encode({ ...report, bytesTotal: 0, forecast: undefined }).finish();
  expect(() => MigrationReport.decode(unbounded)).toThrow("Value is larger than Number.MAX_SAFE_INTEGER");

  const read = MigrationReport.decode(MigrationReport.encode(tellable(report)).finish());
  expect(read).toMatchObject({
    id: "m1",
    bytesTotal: Number.MAX_SAFE_INTEGER,
    figures: { filesystemBytes: Number.MAX_SAFE_INTEGER, blackoutMs: 12.5 },
    forecast: { filesystemBytes: Number.MAX_SAFE_INTEGER, totalMs: Number.MAX_SAFE_INTEGER, sentBytes: 0 },
  });
  expect(read.error.length).toBeLessThan(2_000);
  expect(read.copy).toBeUndefined();
});

test("a report within the limits stays unchanged", () => {
  const report = CheckpointReport.fromPartial({
    id: "c1",
    sizeBytes: 4_096,
    blackoutMs: 0.25,
    error: "no room",
  });
  expect(tellable(report)).toEqual(report);
});

test("lists stay lists", () => {
  expect(tellable({ list: [{ ms: -1 }] })).toEqual({ list: [{ ms: 0 }] });
});
