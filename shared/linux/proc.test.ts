import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect, test } from "vitest";

import { namesIn, readText } from "./proc.ts";

test("namesIn lists a folder one name at a time, and closes it when the caller stops early", () => {
  const folder = mkdtempSync(join(tmpdir(), "godwit-names-"));
  try {
    const names = Array.from({ length: 1_000 }, (_, at) => `file-${at}`);
    for (const name of names) writeFileSync(join(folder, name), "");
    mkdirSync(join(folder, "below"));
    expect([...namesIn(folder)].toSorted()).toEqual([...names, "below"].toSorted());

    const open = readdirSync("/proc/self/fd").length;
    for (const name of namesIn(folder)) {
      expect(name).toMatch(/^(file-\d+|below)$/);
      break;
    }
    expect(readdirSync("/proc/self/fd")).toHaveLength(open);
  } finally {
    rmSync(folder, { recursive: true });
  }
  expect([...namesIn(folder)]).toEqual([]);
});

test("a table without an end is refused, and not taken for an empty one", () => {
  expect(() => readText("/dev/zero")).toThrow(/longer than 256 MiB/);
});
