import { closeSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect, onTestFinished, test } from "vitest";

import { openPipe } from "../../native/sockets.ts";
import { findPipe, readOutputNames, writeOutputNames } from "./output-names.ts";

test("a container's output pipes are found when its first process has closed them", () => {
  const folder = mkdtempSync(join(tmpdir(), "godwit-output-"));
  const [readOut, writeOut] = openPipe();
  const [readErr, writeErr] = openPipe();
  const other = openSync("/dev/null", "r");
  onTestFinished(() => {
    for (const descriptor of [readOut, readErr, writeErr, other]) closeSync(descriptor);
    rmSync(folder, { recursive: true });
  });
  const file = join(folder, "output.json");
  writeOutputNames(file, [readOut, readErr]);
  const names = readOutputNames(file);
  expect(names.stdout).toMatch(/^pipe:\[\d+\]$/);
  expect(names.stderr).not.toBe(names.stdout);

  const own = `/proc/${process.pid}/fd`;
  expect(findPipe(names.stdout, `${own}/${writeOut}`, [])).toBe(`${own}/${writeOut}`);
  expect(findPipe(names.stdout, `${own}/${other}`, [process.pid])).toMatch(new RegExp(`^${own}/\\d+$`));
  closeSync(writeOut);
  expect(findPipe(names.stdout, `${own}/${other}`, [])).toBe("");
  expect(findPipe("", `${own}/${writeErr}`, [process.pid])).toBe("");
});
