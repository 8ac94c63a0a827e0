import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { rmdir } from "node:fs/promises";
import { tmpdir } from "node:os";

import { afterEach, expect, test } from "vitest";

import { findProgram } from "../../shared/programs/installed.ts";
import { CgroupTree } from "../runtime/container/cgroup.ts";
import { CriuSession } from "./criu-session.ts";

const tree = CgroupTree.detect();
const cgroup = tree.container(`godwit-test-criu-session-${process.pid}`);

afterEach(async () => {
  if (!cgroup.exists()) return;
  await cgroup.killAll();
  await rmdir(cgroup.freezerPath);
});

test("a CRIU session can be ended while its container is frozen, and everything else in it stays frozen", async () => {
  cgroup.createFreezer();
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-session-`);
  const options = {
    plan: { imagesDir: folder.path, entries: [{ kind: "dump", text: "/" }] } as const,
    criuPath: findProgram("criu"),
    cgroupProcs: [`${cgroup.freezerPath}/cgroup.procs`],
    killedIn: tree.ownFreezerProcs,
  };
  await using other = await CriuSession.start(options);
  const session = await CriuSession.start(options);
  // CRIU has children of its own while it starts. Then it waits in recvfrom(3).
  for (const { pid } of [other, session])
    await expect
      .poll(() => readFileSync(`/proc/${pid}/syscall`, "utf8"), { timeout: 20_000 })
      .toMatch(/^45 0x3 /);
  await cgroup.freeze(AbortSignal.timeout(5_000));
  await session[Symbol.asyncDispose]();
  expect(cgroup.processes()).toEqual([other.pid]);
  expect(cgroup.isFrozen()).toBe(true);
  cgroup.thaw();
});
