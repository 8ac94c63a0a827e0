import { expect, test } from "vitest";

import { Drain } from "../../proto/gen/godwit/v1/log.ts";
import { Drive } from "../testing/drive.ts";
import { NodePicture } from "./node-seen.ts";
import { waitsForTraffic } from "./through-traffic.ts";

const EMPTY_AT_MS = 100_000;

test.each([
  { oldest: "began before the node was empty", sinceMs: EMPTY_AT_MS - 1, afterMs: 5_000, waits: true },
  { oldest: "began later", sinceMs: EMPTY_AT_MS + 1, afterMs: 5_000, waits: false },
  { oldest: "has an unknown age", sinceMs: undefined, afterMs: 5_000, waits: true },
  { oldest: "outlasts the drain's patience", sinceMs: 0, afterMs: 30_000, waits: false },
])("if the oldest connection $oldest, a drain waits: $waits", ({ afterMs, sinceMs, waits }) => {
  const picture = new NodePicture();
  picture.report = { ...picture.report, translated: { count: 200, examples: [] } };
  picture.translatedSinceMs = sinceMs;
  const [seen, times] = [
    { nodes: new Map([["n1", picture]]) },
    { emptyAtMs: EMPTY_AT_MS, nowMs: EMPTY_AT_MS + afterMs },
  ];
  expect(waitsForTraffic(new Drive("n1").cluster, seen, "n1", Drain.create(), times)).toBe(waits);
});
