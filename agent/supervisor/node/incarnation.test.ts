import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { machineOf } from "../../../proto/contract/incarnation.ts";
import { incarnationOf, retiredIncarnationOf, retireIncarnation } from "./incarnation.ts";

test("a retired incarnation never comes back, even in the same boot", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-incarnation-`);
  const first = incarnationOf(folder.path);
  expect([incarnationOf(folder.path), retiredIncarnationOf(folder.path)]).toEqual([first, undefined]);
  retireIncarnation(folder.path, first);
  const second = incarnationOf(folder.path);
  expect(second).not.toBe(first);
  expect([machineOf(second), retiredIncarnationOf(folder.path)]).toEqual([machineOf(first), first]);
});
