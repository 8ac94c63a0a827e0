/** Tests a cluster of three control machines, with the lease of a new cluster. */

import { readdirSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { expect, test } from "vitest";

import { SHORT_LEASE_MS } from "../../proto/contract/lease.ts";
import { type ContainerRow, TestCluster, until } from "../e2e/cluster.ts";
import { signal } from "./faults.ts";
import { awaitReplica, outagesOf } from "./silence.ts";

test("a late agent freezes nothing, and the leader's silent machine is replaced as what-if says", async () => {
  await using cluster = await TestCluster.start(3, { leaseMs: undefined, rehearsals: false, schedulers: 3 });
  const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));
  const { dev } = cluster;
  expect(await cluster.json("failover")).toEqual({ failover: true, leaseMs: SHORT_LEASE_MS });
  const home = (await cluster.json<{ leader: string }>("status")).leader.replace("s", "n");
  await godwit("protect --copies 2");
  await godwit(`run --node ${home} --stop-signal KILL -v data:/data:size=64m db redis -- sleep 9999`);
  await cluster.sh("db", "echo kept >/data/file; sync /data/file");

  dev.signal(home, "SIGSTOP");
  signal(await dev.node(home).agentPid(), "SIGKILL");
  await delay(1.5 * SHORT_LEASE_MS).finally(() => dev.signal(home, "SIGCONT"));
  await awaitReplica(cluster, "data");
  expect(await outagesOf(cluster)).toEqual([]);

  const { containers } = await cluster.json<{ containers: [{ to: string }] }>("what-if", home);
  expect(containers).toMatchObject([{ container: "db", way: "replica" }]);
  const [{ to }] = containers;
  await until(
    "the image to be ready there",
    () => readdirSync(`${dev.node(to).dataDir}/images/images`).length > 0,
  );
  await dev.setSilent(home, true);
  await until("it to run there", async () =>
    (await cluster.json<ContainerRow[]>("ps")).some(({ node, state }) => node === to && state === "running"),
  );
  expect(await cluster.sh("db", "cat /data/file")).toBe("kept\n");

  // The third host has yet to fetch the image, from schedulers of which one is silent.
  const third = dev.nodes.find(({ name }) => name !== home && name !== to)?.name;
  await godwit(`run --node ${third} --stop-signal KILL late redis -- sleep 9999`);
  await godwit("failover --lease 20s");
  await until("the longer lease", async () =>
    (await cluster.json<{ lease: number }[]>("node", "ls")).some(({ lease }) => lease > 15_000),
  );
});
