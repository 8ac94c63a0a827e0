/** Gives containers secrets and configuration files on the real kernel, and moves them. */

import { spawnSync } from "node:child_process";

import { afterAll, beforeAll, expect, test } from "vitest";

import { mainPathOf } from "../ci/main-path.ts";
import { signal } from "../faults/faults.ts";
import { TestCluster, until } from "./cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.borrow();
});
afterAll(() => cluster[Symbol.asyncDispose]());

const set = async (kind: string, name: string, value: string): Promise<void> =>
  expect(await cluster.cli([kind, "set", name], value)).toMatchObject({ code: 0 });

test(
  "they are in memory, travel with a move, and are replaced at the next start",
  mainPathOf("secrets"),
  async () => {
    await set("secret", "password", "first-s3cr3t");
    await set("config", "app.conf", "port 80\n");
    const flags = [
      "--node",
      "n1",
      "--stop-grace",
      "1s",
      "--read-only",
      "--secret",
      "password",
      "--config",
      "app.conf:/etc/app.conf",
    ];
    // The program keeps the file open, as many do.
    await cluster.must(
      "run",
      ...flags,
      "app",
      "redis",
      "--",
      "sh",
      "-c",
      "exec 3</run/secrets/password; exec sleep 9999",
    );
    const read = () => cluster.sh("app", "cat /etc/app.conf /run/secrets/password");
    expect(await read()).toBe("port 80\nfirst-s3cr3t");
    expect(await cluster.sh("app", "stat -c %F /etc/app.conf")).toBe("regular file\n");
    expect(await cluster.sh("app", "grep ' /run/secrets ' /proc/mounts")).toContain(" tmpfs ");

    await set("secret", "password", "second-s3cr3t");
    await cluster.must("move", "app", "n2");
    expect(await read()).toBe("port 80\nfirst-s3cr3t");
    await cluster.must("move", "app", "n1", "--mode", "cold");
    expect(await read()).toBe("port 80\nsecond-s3cr3t");

    // This machine does not see the hosts' mounts, so it finds only what is on their disks.
    const found = spawnSync("grep", ["-rlF", "-D", "skip", "s3cr3t", cluster.dev.dataDir], {
      encoding: "utf8",
      timeout: 120_000,
    });
    expect(found.stdout).toBe("");
    expect(await cluster.must("inspect", "app")).toMatch(
      /Secrets +password\nConfigs +app.conf:\/etc\/app.conf\n/,
    );
  },
);

test("a system container has them below its own /run, before and after a move", async () => {
  await set("secret", "root-key", "k3y");
  const flags = ["--system", "--node", "n1", "--stop-grace", "1s", "--secret", "root-key:/etc/key"];
  await cluster.must("run", ...flags, "server", "redis", "--", "sleep", "9999");
  await cluster.must("move", "server", "n2");
  expect(await cluster.sh("server", "cat /etc/key; stat -c ' %u %a' /run/secrets/root-key")).toBe(
    "k3y 0 444\n",
  );
});

test("a path that cannot be made says why", async () => {
  await set("config", "lost", "x");
  const flags = ["--restart", "never", "--config", "lost:/etc"];
  const { stderr } = await cluster.cli(["run", ...flags, "wrong", "redis", "--", "true"]);
  expect(stderr).toContain("cannot put lost at /etc: it is a folder");
});

test("paths work as in Docker, before and after a verified move, and a commit has no value", async () => {
  await set("secret", "token", "t0k3n");
  const paths = [
    "/data/sub/token:mode=0440,uid=7,gid=8",
    "/new/folder/token",
    "/lib/token",
    "/scratch/token",
    "db/token",
  ];
  await cluster.must(
    ...["run", "--node", "n1", "--stop-signal", "KILL", "-v", "files:/data:size=64m", "--tmpfs", "/scratch"],
    ...paths.flatMap((path) => ["--secret", `token:${path}`]),
    ...["files", "redis", "--", "sh", "-c", "exec 3</data/sub/token; exec sleep 9999"],
  );
  const read = () =>
    cluster.sh(
      "files",
      "stat -c '%F %a %u:%g' /data/sub/token; cat /data/sub/token /new/folder/token /lib/token /scratch/token /run/secrets/db/token",
    );
  const expected = `regular file 440 7:8\n${"t0k3n".repeat(paths.length)}`;
  expect(await read()).toBe(expected);
  await cluster.must("move", "files", "n2", "--verify");
  expect(await read()).toBe(expected);

  await cluster.must("commit", "files", "copy");
  await cluster.must("run", "--stop-signal", "KILL", "clone", "copy", "--", "sleep", "9999");
  expect(await cluster.sh("clone", "cat /new/folder/token /lib/token")).toBe("");
});

test("a restart without a scheduler waits for it", async () => {
  await set("secret", "key", "k");
  await cluster.must("run", "--secret", "key", "waiter", "redis", "--", "sh", "-c", "sleep 9999; true");
  const { id, node } = await cluster.container("waiter");
  await cluster.dev.killApi();
  for (const pid of cluster.processesOn(node, id)) signal(pid, "SIGKILL");
  await until(
    "the agent to wait",
    () =>
      spawnSync("grep", ["-rq", "the start waits for a leader", `${cluster.dev.dataDir}/logs`]).status === 0,
  );
  await cluster.dev.startApi();
  expect(await until("the restart", () => cluster.sh("waiter", "cat /run/secrets/key"))).toBe("k");
});
