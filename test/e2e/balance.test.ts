/**
 * Adds a CPU hog to twelve containers: live moves even out the load, no client notices them, and then nothing
 * more is moved.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { CLI } from "./cluster-user.ts";
import { TestCluster, until } from "./cluster.ts";

const CLIENT = fileURLToPath(new URL("many-connections.ts", import.meta.url));
/** CPU of each host, small enough that a busy machine can still provide all of it. */
const CPU_MILLIS = 400;
/**
 * Runs a server, and beside it a loop that uses 7 % of the host: three clock ticks in a second. The loop counts
 * CPU time and not rounds, so that it is the same load on a slow machine. A move resets that count.
 */
const WORK = `redis-server --bind 0.0.0.0 --protected-mode no --save "" >/dev/null &
ticks() { read -r line </proc/self/stat; set -- $line; now=$((\${14} + \${15})); }
while :; do
  ticks; from=$now
  while [ $now -ge $from ] && [ $now -lt $((from + 3)) ]; do ticks; done
  sleep 1
done`;
const HOG = ["--cpus", "0.16", "hog", "redis", "--", "sh", "-c", "while :; do :; done"];
const SETTINGS = {
  "--threshold": "12",
  "--round": "1s",
  "--hold": "3",
  "--smoothing": "4s",
  "--settle": "5s",
  "--cool-down": "10m",
  // A busy machine takes longer for a move.
  "--blackout-budget": "30s",
  "--parallel-per-node": "2",
  // Moves take longer on such a machine, and these hosts are far smaller than real ones. So a smaller gain
  // must be enough for a move.
  "--gain-over-cost": "0.5",
  "--expected-stay": "30m",
};

interface Status {
  readonly policy: string;
  readonly paused: string | null;
  readonly imbalance: number;
  readonly idleBecause: readonly string[];
  readonly nodes: readonly { readonly node: string; readonly load: number }[];
  readonly moves: readonly {
    readonly container: string;
    readonly from: string;
    readonly state: string;
    readonly predictedGain: number;
    readonly outcome: { readonly actualGain: number | null; readonly remark: string | null } | null;
  }[];
}

describe("balancing", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.start(3, { cpuMillis: CPU_MILLIS });
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  const status = (): Promise<Status> => cluster.json<Status>("balance");
  const loadOf = ({ nodes }: Status, name: string): number =>
    nodes.find(({ node }) => node === name)?.load ?? 0;

  test("evens out the load without breaking a client's connection, and then moves nothing more", async () => {
    const names = Array.from({ length: 12 }, (_, at) => `c${at}`);
    for (const [at, name] of names.entries())
      await cluster.must(
        ...["run", "--detach", "--node", `n${(at % 3) + 1}`, "--memory", "64m"],
        ...[name, "redis", "--", "sh", "-c", WORK],
      );
    await until("all to run", async () => {
      const rows = await cluster.json<{ state: string }[]>("ps");
      return rows.every(({ state }) => state === "running");
    });
    const addresses = await Promise.all(names.map(async (name) => (await cluster.container(name)).address));
    await until("all servers to answer", async () => {
      for (const name of names) await cluster.sh(name, "redis-cli ping");
      return true;
    });
    const argv = ["dev", "exec", "--data", cluster.dev.dataDir, "n3", "--", process.execPath, CLIENT];
    const client = spawn(process.execPath, [CLI, ...argv, ...addresses], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    let output = "";
    client.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
    try {
      await cluster.must("balance", "set", ...Object.entries(SETTINGS).flat());
      await cluster.must("run", "--node", "n1", ...HOG);
      // Starting a container is load, too. Wait until the hog is the only difference between the hosts.
      const uneven = await until("the imbalance to be seen", async () => {
        const now = await status();
        const [n1, n2, n3] = [loadOf(now, "n1"), loadOf(now, "n2"), loadOf(now, "n3")];
        if (n1 - Math.max(n2, n3) < 0.25 || Math.abs(n2 - n3) > 0.1)
          throw new Error(JSON.stringify(now.nodes));
        return now;
      });
      expect(uneven.imbalance).toBeGreaterThan(0.12);
      expect(uneven.nodes[0]?.node).toBe("n1");
      expect(uneven.moves).toEqual([]);
      await cluster.must("balance", "set", "--policy", "auto");
      // The smoothed load may still be rising, so the moves are held against its peak.
      let peak = loadOf(uneven, "n1");
      let lastMoveMs = performance.now();
      let moveCount = 0;
      const measured = await until(
        "an even load, and ten rounds without a move",
        async () => {
          const now = await status();
          if (now.moves.length > moveCount || now.moves.some(({ state }) => state !== "finished"))
            lastMoveMs = performance.now();
          moveCount = now.moves.length;
          const isMeasured = moveCount > 0 && now.moves.every(({ outcome }) => outcome !== null);
          peak = Math.max(peak, loadOf(now, "n1"));
          const isEven = loadOf(now, "n1") < peak - 0.05 && now.imbalance <= 0.12;
          if (isMeasured && isEven && performance.now() - lastMoveMs > 10_000) return now;
          throw new Error(JSON.stringify({ ...now, settings: undefined }));
        },
        300_000,
      );
      process.stdout.write(
        `${moveCount} moves took the imbalance from ${uneven.imbalance} to ${measured.imbalance}\n`,
      );
      expect(moveCount).toBeLessThanOrEqual(3);
      expect(measured.moves.every(({ from }) => from === "n1")).toBe(true);
      expect(measured.moves[0]?.outcome?.remark).toBeNull();
      expect(measured.paused).toBeNull();
      const why = await cluster.must("why", measured.moves[0]?.container ?? "");
      expect(why).toMatch(/to balance the load: expected to bring .* closer; it gained -?\d+ points/);
      expect(await cluster.must("events")).toMatch(/balance\.measured/);
    } finally {
      client.stdin.end();
      if (client.exitCode === null) await once(client, "exit");
    }
    const { answers, problems } = JSON.parse(output) as { answers: number[]; problems: string[] };
    expect(problems).toEqual([]);
    expect(answers.filter((count) => count > 20)).toHaveLength(12);
  });
});
