import { expect, test } from "vitest";

import { CRIU_SHORTCUTS, SHORTCUTS } from "../../agent/criu/shortcuts.ts";
import { type MoveRow, TestCluster, until } from "../e2e/cluster.ts";
import { kindsOf, PYTHON_IMAGE, workloadCommand, writtenBy } from "../e2e/workload-program.ts";
import { workload } from "./workload.ts";

test("numbered bytes flow both ways on 1,000 connections from another host through ten moves", async () => {
  await using cluster = await TestCluster.start(3, { images: { python: PYTHON_IMAGE } });
  const program = ["python", "--", "python3", "-c", workload("numbered.py")];
  await cluster.must("run", "--node", "n1", "server", ...program);
  await until("the server to listen", () => cluster.sh("server", "grep :1B58 /proc/net/tcp"));
  const { address } = await cluster.container("server");
  await cluster.must("run", "--node", "n3", "client", ...program, address, "1000");
  await until("the client to connect", () => cluster.sh("client", "ls /ready"));
  for (let at = 0; at < 10; at += 1) {
    const move = await cluster.json<MoveRow>("move", "server", at % 2 === 0 ? "n2" : "n1");
    expect(cluster.crowdOf(move)?.["connections"]).toBeGreaterThan(900);
  }
  await cluster.sh("client", "touch /finish");
  const text = await until("the client's result", () => cluster.sh("client", "grep bytes /result"));
  const result = JSON.parse(text) as { bytes: number; closed: number; error?: string };
  expect(result.error).toBeUndefined();
  expect(result.bytes).toBeGreaterThan(10_000_000);
  expect(result.closed).toBeGreaterThan(1_200);
  expect(await cluster.container("server")).toMatchObject({ state: "running", restarts: 0 });
});

// The others are compared in agent/criu. These change what a dump has, so the processes are compared instead.
test.each(SHORTCUTS.slice(CRIU_SHORTCUTS.length))(
  "a crowd arrives the same without the shortcut %s",
  async (shortcut) => {
    const agentSettings = { withoutShortcuts: [shortcut] };
    await using cluster = await TestCluster.start(2, { images: { python: PYTHON_IMAGE }, agentSettings });
    const kinds = kindsOf("crowds");
    await cluster.must(
      ..."run --node n1 --memory 1g crowds python --".split(" "),
      ...workloadCommand("crowds", kinds),
    );
    const { id } = await cluster.container("crowds");
    await until("the workload", () =>
      kinds.every((kind) => kind in writtenBy(cluster, { node: "n1", id }, "ready")),
    );
    const move = await cluster.json<MoveRow>("move", "crowds", "n2");
    expect(move.verified).toBe(true);
    // A sibling has a connection, and cannot be taken aside without it.
    const left =
      shortcut === "connections" ? ["siblings", shortcut] : kinds.filter((kind) => kind === shortcut);
    expect(kinds.filter((kind) => (cluster.crowdOf(move)?.[kind] ?? 0) === 0)).toEqual(left);
    await cluster.sh("crowds", "touch /finish");
    await expect
      .poll(() => writtenBy(cluster, { node: "n2", id }, "result"), { timeout: 60_000 })
      .toEqual({ threads: "ok", siblings: "ok", connections: "ok" });
  },
);
