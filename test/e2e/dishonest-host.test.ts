/**
 * Checks that root on one host does not become root on another one through containers that are moved there.
 */

import { rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";

import type { Edit } from "../../agent/migration/admission/testing/edited-image.ts";
import { REDIS_COMMAND, TestCluster, until } from "./cluster.ts";

const ALL_CAPABILITIES = [0xffff_ffff, 0x1ff];

describe("a host that changes the dumps of its containers", () => {
  let cluster: TestCluster;
  let id = "";
  beforeAll(async () => {
    const agentMain = `${import.meta.dirname}/fixture/dishonest-agent.ts`;
    cluster = await TestCluster.start(2, { agentMain });
    await cluster.must("run", "--node", "n1", "cache", "redis", "--", ...REDIS_COMMAND);
    ({ id } = await cluster.container("cache"));
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  function edit(...edits: Edit[]): void {
    const file = `${dirname(cluster.dev.node("n1").stateDir)}/edits.json`;
    writeFileSync(file, JSON.stringify(edits));
    onTestFinished(() => rmSync(file, { force: true }));
  }

  test.each<[string, string, Edit, string]>([
    ["capabilities", "precopy", { file: "core-1.img", field: [5, 10, 12], value: ALL_CAPABILITIES }, "CAP_"],
    ["no seccomp filter", "postcopy", { file: "core-1.img", field: [5, 11], value: 0 }, "seccomp"],
    [
      "a mounted folder of the host",
      "checkpoint",
      { file: "mountpoints-", adds: true, field: [7], value: "/mnt" },
      "'/mnt'",
    ],
  ])(
    "%s: the move is refused, and the container resumes on its source host",
    async (_what, mode, change, found) => {
      edit(change);
      const { code, stderr } = await cluster.cli(["move", "cache", "n2", "--mode", mode]);
      expect(code).not.toBe(0);
      expect(stderr).toContain("this host rejects the dump");
      expect(stderr).toContain(found);
      expect(await cluster.must("events")).toContain(found);
      expect(await cluster.container("cache")).toMatchObject({ state: "running", node: "n1", restarts: 0 });
      // The target ends the processes that waited for the dump only after it has refused it.
      await expect.poll(() => cluster.runningOn(id)).toEqual(["n1"]);
      expect(await cluster.must("exec", "cache", "--", "redis-cli", "ping")).toBe("PONG\n");
    },
  );

  test("a checkpoint with such a dump is restored with its files, but without its memory", async () => {
    edit({ file: "core-1.img", field: [5, 10, 12], value: ALL_CAPABILITIES });
    const taken = await cluster.json<{ id: string; keepers: string[] }>("checkpoint", "create", "cache");
    expect(taken.keepers).toContain("n2");
    await cluster.must("stop", "cache");
    await cluster.must("checkpoint", "restore", taken.id, "--node", "n2");
    await until("it to run", async () => (await cluster.container("cache")).state === "running");
    expect(await cluster.must("events")).toMatch(/could not be restored: .*CAP_/);
    expect(await cluster.container("cache")).toMatchObject({ node: "n2" });
  });

  test("the source of a system container's own mount is not reached through a symbolic link", async () => {
    await cluster.must(..."run --node n1 --system --cap-add SYS_ADMIN binds redis -- sleep 9999".split(" "));
    // This link stays inside the container, so following it would do no harm.
    await cluster.sh("binds", "ln -s var /link; mount --bind /var/lib /root");
    edit({ file: "mountpoints-", message: 0, field: [6], value: "/link/lib" });
    expect((await cluster.cli(["move", "binds", "n2"])).stderr).toContain("symbolic links");
    expect(await cluster.container("binds")).toMatchObject({ state: "running", node: "n1", restarts: 0 });
  });

  test("a container whose dump is unchanged can still move", async () => {
    const { node } = await cluster.container("cache");
    const to = node === "n1" ? "n2" : "n1";
    expect(await cluster.json("move", "cache", to)).toMatchObject({ state: "finished", to });
  });
});
