import { afterAll, beforeAll, expect, test } from "vitest";

import { TestCluster, until } from "./cluster.ts";

/** Tests habits of daemons: they detach from their output and their parents, and remember inode numbers. */
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.borrow("python", "inodes");
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const lines = async (name: string): Promise<number> =>
  (await cluster.must("logs", name)).split("\n").filter((line) => line === "tick").length;

test("a container whose first process has closed its output can move, and others still write to its log", async () => {
  const script = "(while sleep 0.1; do echo tick; done) & exec >&- 2>&-; exec sleep 1000";
  await cluster.must("run", "--node", "n1", "init", "python", "--", "sh", "-c", script);
  await until("its first words", async () => (await lines("init")) > 0);
  for (const node of ["n2", "n1"]) {
    await cluster.must("move", "init", node);
    const before = await lines("init");
    await until(`its words on ${node}`, async () => (await lines("init")) > before);
  }
  expect(await cluster.container("init")).toMatchObject({ state: "running", node: "n1", restarts: 0 });
});

test("a daemon that was started by exec after a move sees the container's clocks, and moves with it", async () => {
  await cluster.must("run", "--node", "n1", "host", "python", "--", "sleep", "1000");
  await cluster.must("move", "host", "n2");
  await cluster.sh("host", "setsid sleep 2000 </dev/null >/dev/null 2>&1 &");
  const clocks = "readlink /proc/1/ns/time; for p in /proc/[0-9]*; do readlink $p/ns/time; done";
  expect(new Set((await cluster.sh("host", clocks)).trim().split("\n")).size).toBe(1);
  await cluster.must("move", "host", "n3");
  expect(await cluster.sh("host", "cat /proc/[0-9]*/cmdline | tr '\\0' ' '")).toContain("sleep 2000");
});

/** Starts SQLite, runsvdir and tail. Returns a function that writes to two open databases, and returns the output. */
async function startRemembering(name: string, ...flags: string[]): Promise<() => Promise<string>> {
  const script = `
    mkdir -p /sv/one; printf '#!/bin/sh\\necho started\\nexec sleep 9999\\n' >/sv/one/run; chmod +x /sv/one/run
    mkfifo /in; touch /out; /usr/bin/tail -F ---disable-inotify -s 0.1 /out &
    sqlite3 -cmd "attach '/b' as b" -cmd 'create table t(x)' -cmd 'create table b.u(x)' /a <>/in >>/out 2>&1 &
    exec runsvdir /sv`;
  await cluster.must("run", "--node", "n1", ...flags, name, "inodes", "--", "sh", "-c", script);
  await until("its service", async () => (await cluster.must("logs", name)).includes("started"));
  let round = 0;
  return async () => {
    round += 1;
    const sql = `insert into t values(1); insert into u values(1);\nselect 'round ${round}', count(*) from u;`;
    await cluster.sh(name, `echo "${sql}" >/in`);
    return await until("SQLite's answer", async () => {
      const output = await cluster.must("logs", name);
      return output.includes(`round ${round}|`) && output;
    });
  };
}

test("SQLite, runsvdir and tail recognize their files after a move", async () => {
  const write = await startRemembering("remembers");
  await write();
  await cluster.must("move", "remembers", "n2");
  await write();
  await cluster.must("move", "remembers", "n3", "--mode", "postcopy");
  // Once it has started another service, runsvdir has compared all folders with those that it knows.
  await cluster.sh("remembers", "mkdir /sv/.two; touch /sv/.two/down; mv /sv/.two /sv/two");
  await until("runsvdir's next look", () => cluster.sh("remembers", "sleep 1; ls /sv/two/supervise/ok"));
  expect(await write()).toBe("started\nround 1|1\nround 2|2\nround 3|3\n");
});

test("with --no-cures, a program's memory is left as it is", async () => {
  const write = await startRemembering("uncured", "--no-cures");
  await write();
  await cluster.must("move", "uncured", "n2");
  expect(await write()).toContain("attempt to write a readonly database");
});
