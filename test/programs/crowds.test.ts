import { expect, test } from "vitest";

import { type MoveRow, TestCluster, until } from "../e2e/cluster.ts";
import { PYTHON_IMAGE } from "../e2e/workload-program.ts";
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
