/**
 * Tests hosts whose scheduler, nats-server or main loop is away: their containers continue to run, unless the
 * host is cut off from everything.
 */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { longTest } from "../ci/test-if.ts";
import { CONTROL_ADDRESS } from "../../services/dev/plan.ts";
import { type ContainerRow, TestCluster, until } from "../e2e/cluster.ts";
import { signal } from "./faults.ts";
import { orderBlock } from "./hold.ts";
import { FIXTURES } from "./laboratory.ts";
import { cutOff } from "./partition.ts";

const HOSTS = ["n1", "n2", "n3"];
/** A third of the lease must be enough for an agent to start on a busy machine. */
const LEASE_MS = 30_000;
const COUNTER = ["sh", "-c", "i=0; while :; do i=$((i+1)); echo $i >/count; sleep 0.1; done"];
/** Longest delay that a busy machine causes in a loop that sleeps. */
const PAUSE_MS = 10_000;
const OUTAGE_MS = 1.4 * LEASE_MS;

describe("nobody answers for longer than a lease", () => {
  let cluster: TestCluster;
  const ids = new Map<string, string>();
  beforeAll(async () => {
    cluster = await TestCluster.start(HOSTS.length, { leaseMs: LEASE_MS, agentMain: FIXTURES.agentMain });
    for (const host of HOSTS) {
      await cluster.must("run", "--node", host, `on-${host}`, "redis", "--", ...COUNTER);
      ids.set(host, (await cluster.container(`on-${host}`)).id);
    }
    // Hosts can only ask each other once they know the voters.
    await until("the hosts to know who vouches", () =>
      HOSTS.every((host) => {
        const file = join(cluster.dev.node(host).stateDir, "lease.json");
        return existsSync(file) && readFileSync(file, "utf8").includes('"voters"');
      }),
    );
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  const count = (host: string): string =>
    readFileSync(
      join(cluster.dev.node(host).dataDir, "containers", ids.get(host) ?? "", "upper/count"),
      "utf8",
    );

  /** Returns for each host the longest time without progress of its container while `act` ran. */
  async function standstills(act: () => Promise<void>): Promise<Map<string, number>> {
    const longest = new Map(HOSTS.map((host) => [host, 0]));
    const last = new Map(HOSTS.map((host) => [host, { count: "", atMs: performance.now() }]));
    let isOver = false;
    const watching = (async () => {
      while (!isOver) {
        for (const host of HOSTS) {
          const [now, before] = [count(host), last.get(host)];
          const atMs = performance.now();
          longest.set(host, Math.max(longest.get(host) ?? 0, atMs - (before?.atMs ?? atMs)));
          if (now !== before?.count) last.set(host, { count: now, atMs });
        }
        await delay(50);
      }
    })();
    try {
      await act();
    } finally {
      isOver = true;
      await watching;
    }
    return longest;
  }

  /** Checks that each container is still the same one. */
  async function expectAllAsBefore(): Promise<void> {
    const rows = await cluster.json<ContainerRow[]>("ps");
    expect(
      rows
        .map(({ epoch, name, node, restarts, state }) => [name, node, state, epoch, restarts].join(" "))
        .toSorted(),
    ).toEqual(HOSTS.map((host) => `on-${host} ${host} running 1 0`));
  }

  const log = (host: string): string =>
    readFileSync(join(cluster.dev.dataDir, "logs", `${host}.log`), "utf8");

  test("an agent that is busy for longer than its lease keeps it, and logs what it was busy with", async () => {
    const states = new Set<string>();
    const before = log("n1").length;
    const busy = (): string | undefined =>
      log("n1")
        .slice(before)
        .split("\n")
        .find((line) => line.includes("standInTheWay"));
    const still = await standstills(async () => {
      orderBlock(cluster.dev.node("n1").stateDir, OUTAGE_MS);
      await until(
        "the agent to be told of",
        async () => {
          const n1 = (await cluster.nodes()).find(({ name }) => name === "n1");
          states.add(n1?.state ?? "none");
          return busy() !== undefined;
        },
        OUTAGE_MS + 60_000,
      );
    });
    expect([...states]).toEqual(["ready"]);
    expect([...still].filter(([, ms]) => ms > PAUSE_MS)).toEqual([]);
    const { doing, ms } = JSON.parse(busy() ?? "{}") as { doing: string; ms: number };
    expect(doing).toMatch(/standInTheWay .*hold.ts:/);
    expect(ms).toBeGreaterThan(OUTAGE_MS - 1_000);
    await expectAllAsBefore();
  });

  test("containers keep running without nats-server and scheduler, even where an agent restarts", async () => {
    const still = await standstills(async () => {
      await cluster.dev.killNats();
      await cluster.dev.killApi();
      await delay(OUTAGE_MS / 2);
      signal(await cluster.dev.node("n2").agentPid(), "SIGKILL");
      await delay(OUTAGE_MS / 2);
      await cluster.dev.startNats();
      await cluster.dev.startApi();
      await until("all to be ready", async () =>
        (await cluster.nodes()).every(({ state }) => state === "ready"),
      );
    });
    expect([...still].filter(([, ms]) => ms > PAUSE_MS)).toEqual([]);
    await expectAllAsBefore();
  });

  longTest(
    "a host that is cut off from all others freezes its containers, and reports it when it is back",
    async () => {
      const others = ["n1", "n2"].map((host) => cluster.dev.node(host).underlayAddress);
      const still = await standstills(async () => {
        await cluster.dev.killApi();
        {
          await using _ = await cutOff(cluster, "n3", [CONTROL_ADDRESS, ...others]);
          await until(
            "n3 to stop",
            () => cluster.runningOn(ids.get("n3") ?? "").length === 0,
            LEASE_MS + 60_000,
          );
          await delay(PAUSE_MS);
        }
        await cluster.dev.startApi();
        await until("n3 to go on", () => cluster.runningOn(ids.get("n3") ?? "").join() === "n3", 60_000);
      });
      expect([...still].filter(([, ms]) => ms > PAUSE_MS).map(([host]) => host)).toEqual(["n3"]);
      const told = await until("an event to say so", async () =>
        (await cluster.json<{ kind: string; subject: string; message: string }[]>("events")).find(
          ({ kind, subject }) => kind === "node.stood-still" && subject === "n3",
        ),
      );
      expect(told.message).toContain("no leader had answered");
      await expectAllAsBefore();
    },
  );
});
