/**
 * Checks that a rehearsed dump finds problems that no list of blockers names, and that clients do not notice
 * it.
 */

import { readFileSync } from "node:fs";

import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";

import { longTest } from "../ci/test-if.ts";
import { RedisClient } from "../demo/client-process.ts";
import { type MoveRow, REDIS_COMMAND, redisClientArgv, TestCluster, until } from "./cluster.ts";

/**
 * This program has a unix socket whose nameless peer has turned to another, which CRIU cannot dump. It closes
 * the socket when a file tells it to.
 */
const LISTENER = `import os, socket, time
other = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
other.bind("")
while True:
    s, peer = socket.socketpair(type=socket.SOCK_DGRAM)
    peer.connect(other.getsockname())
    print("listening", flush=True)
    while not os.path.exists("/let-go"): time.sleep(0.05)
    s.close()
    while os.path.exists("/let-go"): time.sleep(0.05)`;
/**
 * Time for a rehearsal: twenty seconds until it is due, some more while others are rehearsed, and a second
 * try after a refusal.
 */
const FOUND_MS = 90_000;

interface Row {
  readonly name: string;
  readonly blockers: readonly { readonly kind: string; readonly reason: string }[];
}
interface Rehearsal {
  readonly kind: string;
  readonly standstillMs: number;
}

describe("a rehearsal of the dump", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.start(3, { rehearsals: true });
    await cluster.importImages("python");
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  const blockersOf = async (name: string): Promise<Row["blockers"]> =>
    (await cluster.json<Row[]>("ps")).find((row) => row.name === name)?.blockers ?? [];

  /** Returns what the agent has logged about the rehearsals of a container. */
  function rehearsalsOf(node: string, id: string): Rehearsal[] {
    return readFileSync(cluster.dev.node(node).logPath, "utf8")
      .split("\n")
      .filter((line) => line.includes('"rehearsal":{') && line.includes(id))
      .map((line) => (JSON.parse(line) as { rehearsal: Rehearsal }).rehearsal);
  }

  test("finds a blocker that is on no list before anybody moves the container, until it is gone", async () => {
    onTestFinished(async () => void (await cluster.cli(["rm", "-f", "listener"])));
    const where = ["--node", "n1", "--memory", "64m"];
    await cluster.must("run", ...where, "listener", "python", "--", "python3", "-c", LISTENER);
    const [blocker] = await until(
      "the obstacle to be found",
      async () => {
        const found = await blockersOf("listener");
        return found.length > 0 && found;
      },
      FOUND_MS,
    );
    expect(blocker?.kind).toBe("criu");
    expect(blocker?.reason).toMatch(/^CRIU cannot checkpoint it: .*nameless/);
    expect(await cluster.must("ps")).toMatch(/^listener .* criu$/m);
    const refused = await cluster.cli(["move", "listener", "n2"]);
    expect(refused.code).toBe(3);
    expect(refused.stderr).toContain(blocker?.reason);
    expect(await cluster.json("migrations", "--container", "listener")).toEqual([]);
    await cluster.sh("listener", "touch /let-go");
    await until("it to be gone", async () => (await blockersOf("listener")).length === 0, FOUND_MS);
    expect(await cluster.json<MoveRow>("move", "listener", "n2")).toMatchObject({ state: "finished" });

    // The container has been dumped successfully, so it is not rehearsed again until a move is refused.
    await cluster.sh("listener", "rm /let-go");
    await until("it to listen again", async () => {
      const said = await cluster.must("logs", "listener");
      return said.split("\n").filter((line) => line === "listening").length === 2;
    });
    const failed = await cluster.cli(["move", "listener", "n3"]);
    expect(failed.code).not.toBe(0);
    expect(failed.stderr).toContain(blocker?.reason);
    await until("MOVABLE to say so", async () => (await blockersOf("listener")).length > 0, FOUND_MS);
  });

  longTest("is not noticed by redis under load, which can move afterwards", async () => {
    onTestFinished(async () => void (await cluster.cli(["rm", "-f", "cache"])));
    // This runs on a host that no container has left yet. On a busy machine, slow moves would teach the host
    // not to rehearse.
    await cluster.must("run", "--node", "n2", "--memory", "512m", "cache", "redis", "--", ...REDIS_COMMAND);
    const { address, id } = await cluster.container("cache");
    await using client = new RedisClient(redisClientArgv(cluster, "n3", address));
    await client.fill(20);
    await client.mark();
    // On a busy machine, a rehearsal may be given up. The next attempts then follow at growing intervals.
    await until("a rehearsal by itself", () => rehearsalsOf("n2", id).length > 0, FOUND_MS);
    const first = await client.mark();
    expect(first).toMatchObject({ connections: 1, wrong: 0, lost: 0, error: "" });

    const plan = await until(
      "a dry run that tries the dump",
      async () => {
        const { stdout } = await cluster.cli(["move", "cache", "n1", "--dry-run"]);
        return /a trial dump succeeded/.test(stdout) && stdout;
      },
      FOUND_MS,
    );
    const second = await client.mark();
    expect(second).toMatchObject({ connections: 1, wrong: 0, lost: 0, error: "" });
    process.stdout.write(
      `longest requests: ${first.longestMs.toFixed(0)} ms, with dry runs ${second.longestMs.toFixed(0)} ms; ` +
        `stood still for ${rehearsalsOf("n2", id)
          .map(({ standstillMs }) => standstillMs.toFixed(0))
          .join(", ")} ms; ${plan.trim()}\n`,
    );

    expect(await cluster.json<MoveRow>("move", "cache", "n1")).toMatchObject({ state: "finished" });
    expect(await client.mark()).toMatchObject({ connections: 1, wrong: 0, lost: 0, error: "" });
    expect(await client.wrongKeys()).toBe(0);
    expect(await cluster.container("cache")).toMatchObject({ node: "n1", restarts: 0 });
  });
});
