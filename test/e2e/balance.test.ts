/**
 * Lets a neighbour take all of a small host's CPU. With no setting but the policy, live moves take the servers away from
 * it, no client loses anything, and then nothing more is moved.
 */

import { expect, test } from "vitest";

import { failuresOf } from "../bench/balance/clients.ts";
import { CAPACITY } from "../bench/balance/scenarios.ts";
import { Stage } from "../bench/balance/stage.ts";
import { TestCluster, until } from "./cluster.ts";

const SERVERS = { a: "n1", b: "n1", c: "n2", d: "n3" };

interface Status {
  readonly paused: string | null;
  readonly idleBecause: readonly string[];
  readonly nodes: readonly { readonly node: string; readonly cpu: number }[];
  readonly moves: readonly {
    readonly container: string;
    readonly cause: string;
    readonly outcome: object | null;
  }[];
}

test("the balancer's defaults take servers away from a busy neighbour, which cannot exceed its host", async () => {
  await using cluster = await TestCluster.start(3, CAPACITY);
  await using stage = new Stage(cluster);
  await stage.start(SERVERS);
  for (const name of Object.keys(SERVERS)) await stage.clients.send(name, "compute", 7);
  await cluster.must("balance", "set", "--policy", "auto");
  await stage.start({ hog: "n1" }, ["sh", "-c", "while :; do :; done"]);

  const { moves, nodes, paused } = await until(
    "the hog to be alone, and the moves to be measured",
    async () => {
      const now = await cluster.json<Status>("balance");
      const isAlone = now.idleBecause.includes(
        "n1 is hot, but none of its containers can move: 1 would not improve the balance",
      );
      if (isAlone && now.moves.every(({ outcome }) => outcome !== null)) return now;
      throw new Error(JSON.stringify({ ...now, settings: undefined }));
    },
    300_000,
  );
  expect(moves.map(({ cause, container }) => `${container} ${cause}`).sort()).toEqual(["a cpu", "b cpu"]);
  expect(paused).toBeNull();
  // The hog is held to its host's capacity, and the other hosts do not see its load.
  const { nodes: hosts } = await cluster.json<{ nodes: { cpus: number; memoryBytes: number }[] }>("stats");
  expect(hosts[0]).toMatchObject({ cpus: 0.3, memoryBytes: CAPACITY.memoryBytes });
  expect(nodes.filter(({ cpu }) => cpu > 0.6).map(({ node }) => node)).toEqual(["n1"]);
  expect(await cluster.must("why", "a")).toMatch(
    /to balance the load: expected to bring the cpu loads .* closer; it gained -?\d+ points/,
  );
  expect(await cluster.must("events")).toMatch(/balance\.measured/);
  expect([failuresOf(await stage.clients.take()), await stage.clients.reconnections()]).toEqual([0, 0]);
}, 420_000);
