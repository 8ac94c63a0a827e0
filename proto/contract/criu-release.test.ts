import { expect, test } from "vitest";
import { canRestore, isBeyondKnownCriu } from "./criu-release.ts";

test.each([
  ["4.2", false],
  ["4.2.1", false],
  ["3.17.1", false],
  ["", false],
  ["4.3.1", false],
  ["4.4", true],
  ["4.10", true],
  ["5.0~rc1", true],
])("CRIU %s is newer than the versions that Godwit knows: %s", (version, expected) => {
  expect(isBeyondKnownCriu(version)).toBe(expected);
});

test.each([
  ["4.2.1", "4.2.1", true],
  ["4.2.1", "4.1.1", true],
  ["4.2.1", "4.2", true],
  ["4.10", "4.9", true],
  ["5.0", "4.2.1", true],
  ["4.1.1", "4.2", false],
  ["4.2", "4.2.1", false],
  ["4.2.1", "unknown", false],
  ["4.2.1", "", false],
  ["unknown", "unknown", true],
])("CRIU %s restores a dump of %s: %s", (restorer, dumper, expected) => {
  expect(canRestore(restorer, dumper)).toBe(expected);
});
