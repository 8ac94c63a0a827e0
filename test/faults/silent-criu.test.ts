/** Tests a source whose CRIU never answers the request to dump. */

import { closeSync } from "node:fs";

import { expect, test } from "vitest";

import { takeDescriptor } from "../../agent/native/descriptors.ts";
import { readable } from "../../agent/native/readiness.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { type MoveRow, TestCluster, until } from "../e2e/cluster.ts";
import { signal } from "./faults.ts";
import { leftovers, movers } from "./host-view.ts";

const RPC_SOCKET = 3;

test("an abort ends a CRIU that has not begun its dump, and the container can move again", async () => {
  await using cluster = await TestCluster.start(2);
  await cluster.must("run", "--node", "n1", "idle", "redis", "--", "sleep", "9999");
  // The copy of this file takes three seconds, during which CRIU waits for its request.
  await cluster.sh("idle", "head -c 3m /dev/urandom >/file");
  const { id } = await cluster.container("idle");
  const migration = await cluster.startMove("idle", "n2", MigrationMode.AUTO, 1024 * 1024);
  const { pid } = await until("CRIU to start", () =>
    movers(cluster, "n1", id).find(({ command }) => command.includes("swrk")),
  );
  signal(pid, "SIGSTOP");
  {
    using opened = new DisposableStack();
    await readable(opened.adopt(takeDescriptor(pid, RPC_SOCKET), closeSync));
  }

  await cluster.cancelMove(migration.id);
  await expect.poll(() => leftovers(cluster, "n1", id, true), { timeout: 30_000 }).toEqual([]);
  expect(await cluster.container("idle")).toMatchObject({ node: "n1", state: "running", restarts: 0 });
  expect(await cluster.json<MoveRow>("move", "idle", "n2")).toMatchObject({ state: "finished" });
});
