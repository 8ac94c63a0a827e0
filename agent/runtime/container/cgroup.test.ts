import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { ContainerCgroup } from "./cgroup.ts";

test("on v2, a list of CPUs is lifted without emptying it, and an empty one stays empty", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-cgroup-`);
  const file = `${folder.path}/cpuset.cpus`;
  writeFileSync(file, "\n");
  const cgroup = new ContainerCgroup("v2", new Map([["", folder.path]]));
  cgroup.pinTo(undefined);
  expect(readFileSync(file, "utf8")).toBe("\n");
  cgroup.pinTo("0");
  cgroup.pinTo(undefined);
  expect(readFileSync(file, "utf8")).toBe(readFileSync("/sys/devices/system/cpu/possible", "utf8"));
});
