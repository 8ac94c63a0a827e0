import {
  closeSync,
  mkdtempDisposableSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { replaceFileSync } from "./replace-file.ts";

test("a file is made and replaced, and a reader that has opened it keeps the old content", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-replace-`);
  using opened = new DisposableStack();
  const path = `${folder.path}/record`;
  replaceFileSync(path, "first", "volatile");
  const reader = opened.adopt(openSync(path, "r"), closeSync);
  replaceFileSync(path, "second", "volatile");
  replaceFileSync(path, "third", "volatile");
  expect(readFileSync(reader, "utf8")).toBe("first");
  expect(readFileSync(path, "utf8")).toBe("third");
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(readdirSync(folder.path)).toEqual(["record"]);
});

test("the draft of a process that died does no harm", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-replace-`);
  const path = `${folder.path}/record`;
  replaceFileSync(path, "first", "volatile");
  writeFileSync(`${path}.new`, "a much longer draft");
  replaceFileSync(path, "second", "volatile");
  expect(readFileSync(path, "utf8")).toBe("second");
  expect(readdirSync(folder.path)).toEqual(["record"]);
});
