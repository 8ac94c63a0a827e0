import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";

import { IS_LONG_RUN } from "../ci/test-if.ts";
import { type ContainerRow, type MoveRow, TestCluster, until } from "./cluster.ts";
import { kindsOf, paceOf, workloadCommand, writtenBy } from "./workload-program.ts";

/**
 * One container runs for each group. It runs the kinds of work in workload/GROUP.py, each in its own process.
 */
const GROUPS = [
  "processes",
  "settings",
  "times",
  "memory",
  "channels",
  "files",
  "network",
  "sockets",
  "crowds",
  "many",
] as const;
/** test/churn/state takes state of these kinds through several freezes in a row. */
const ONCE_IN_CI = IS_LONG_RUN ? ["n2", "n1"] : ["n2"];
/** Moves back to n1 are not verified, so they take the order of production. */
const ROUTES: Record<(typeof GROUPS)[number], readonly string[]> = {
  processes: ONCE_IN_CI,
  settings: ONCE_IN_CI,
  times: ONCE_IN_CI,
  memory: IS_LONG_RUN ? ["n2", "n1", "n2"] : ["n2", "n1"],
  channels: ONCE_IN_CI,
  files: ["n2", "n1"],
  network: IS_LONG_RUN ? ["n2", "n1", "n2"] : ["n2", "n1"],
  sockets: ONCE_IN_CI,
  crowds: ["n2", "n1"],
  many: ["n2"],
};

/**
 * Number of checkpoints of the network group before it moves. If each of them lost packets, the total would
 * exceed what the test allows.
 */
const CHECKPOINTS = 4;

const MIN_IN_CROWD: Record<string, number> = { threads: 120, siblings: 20, connections: 400 };

/** The moves of these two take a minute each. In CI, test:hosts moves the first. */
const COSTLY: readonly string[] = ["crowds", "many"];
const USUAL = ["refused", ...GROUPS.filter((group) => IS_LONG_RUN || !COSTLY.includes(group))];
const only = process.env["GODWIT_KINDS"]?.split(",") ?? USUAL;
const chosen = GROUPS.map((group) => ({
  group,
  kinds: kindsOf(group).filter((kind) => only.includes(kind) || only.includes(group)),
})).filter(({ kinds }) => kinds.length > 0);

describe("what a container may hold while it moves", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.borrow("python");
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  test.each(only.includes("refused") ? REFUSED : [])(
    "%s keeps a container from moving, and continues on the source host",
    async (kind, words) => {
      const name = kind.replaceAll("_", "-");
      onTestFinished(async () => void (await cluster.cli(["rm", "-f", name])));
      const here = await start(cluster, "refused", [kind], name);
      await until(`${kind} to be set up`, () => kind in writtenBy(cluster, here, "ready"));
      const result = await cluster.cli(["move", name, "n2"]);
      expect(result.code).not.toBe(0);
      expect(result.stderr).toMatch(words);
      expect(await cluster.container(name)).toMatchObject({ state: "running", node: "n1", restarts: 0 });
      const before = counts(cluster, here)[kind] ?? 0;
      await until(`${kind} to go on`, () => (counts(cluster, here)[kind] ?? 0) > before);
      await cluster.sh(name, "touch /finish");
      const found = await until("its result", () => writtenBy(cluster, here, "result")[kind]);
      expect(found.trim()).toBe("ok");
    },
  );

  describe.each(chosen)("$group", ({ group, kinds }) => {
    let results: Record<string, string> = {};
    const moves: MoveRow[] = [];
    let outside: OutsideResult | undefined;
    let after: ContainerRow | undefined;

    beforeAll(async () => {
      const { address, id, node } = await start(cluster, group, kinds);
      await until(
        `${group} to be set up`,
        () => Object.keys(writtenBy(cluster, { node, id }, "ready")).length === kinds.length,
        150_000,
      );
      let home = { node, id };
      const client = kinds.includes("tcp_outside") ? await OutsideClient.start(cluster, address) : undefined;
      // A checkpoint also freezes the container, which then continues on the same host.
      for (let at = 0; group === "network" && at < CHECKPOINTS; at += 1)
        await cluster.must("checkpoint", "create", group);
      for (const target of ROUTES[group]) {
        moves.push(
          await cluster.json<MoveRow>("move", group, target, target === "n1" ? "--no-verify" : "--verify"),
        );
        home = { node: (await cluster.container(group)).node, id };
        const before = counts(cluster, home);
        await until(
          `${group} to work on after its move to ${target}`,
          () => {
            const now = counts(cluster, home);
            const failed = writtenBy(cluster, home, "result");
            const stuck = kinds.filter(
              (kind) => !(kind in failed) && (now[kind] ?? 0) <= (before[kind] ?? 0),
            );
            if (stuck.length > 0) throw new Error(`stuck: ${stuck.join(", ")}`);
            return true;
          },
          60_000,
        );
      }
      outside = await client?.finish();
      await cluster.sh(group, "touch /finish");
      results = await until(
        `${group} to check what it has`,
        () => {
          const found = writtenBy(cluster, home, "result");
          return Object.keys(found).length === kinds.length && found;
        },
        60_000,
      );
      after = await cluster.container(group);
    });
    afterAll(async () => {
      // Remove the container even after a failure, because its load would affect the following tests.
      await cluster.cli(["rm", "-f", group]);
    });

    test("every move was live and complete", () => {
      expect(after).toMatchObject({ state: "running", restarts: 0 });
      expect(moves.map((move) => move.state)).toEqual(ROUTES[group].map(() => "finished"));
    });

    test.each(kinds)("%s", (kind) => {
      expect(results[kind]?.trim(), results[kind]?.slice(0, 400)).toBe("ok");
    });

    test.each(group === "crowds" ? kinds : [])("most %s were not left to CRIU", (kind) => {
      for (const move of moves)
        expect(cluster.crowdOf(move)?.[kind]).toBeGreaterThan(MIN_IN_CROWD[kind] ?? 0);
    });

    test.each(kinds.filter((kind) => kind === "tcp_outside"))("connections from another host", () => {
      expect(outside).toMatchObject({ problems: [] });
      expect(outside?.echoed).toBeGreaterThan(10_000);
      expect(outside?.poured).toBeGreaterThan(10_000);
      expect(outside?.answers).toBeGreaterThan(20);
      expect(outside?.datagrams).toBeGreaterThan(500);
      const { datagrams = 0, lostDatagrams = 0, slowestAnswerMs = 0 } = outside ?? {};
      process.stdout.write(
        `${lostDatagrams} of ${datagrams} datagrams lost, slowest new connection ${slowestAnswerMs.toFixed(0)} ms\n`,
      );
      // About 6 % would be lost if no packet that arrived during a blackout were delivered.
      expect(lostDatagrams).toBeLessThan(0.03 * datagrams);
    });
  });
});

const REFUSED: readonly (readonly [string, RegExp])[] = [
  ["inotify_once", /IN_ONESHOT/],
  ["stopped", /SIGCONT/],
  ["removed_queue", /POSIX message queue \/jobs/],
  ["datagram_senders", /addresses of their senders/],
  ["empty_datagram", /empty datagram/],
  ["aio_poll", /IOCB_CMD_POLL/],
  ["cut_segment", /System V segment/],
];

async function start(
  cluster: TestCluster,
  group: string,
  kinds: readonly string[],
  name = group,
): Promise<ContainerRow> {
  await cluster.must(
    ...["run", "--node", "n1", "--memory", "1g", ...paceOf(group)],
    ...(group === "sockets" ? ["--cap-add", "NET_RAW"] : []),
    ...[name, "python", "--"],
    ...workloadCommand(group, kinds),
  );
  return await cluster.container(name);
}

/** Returns how many pieces of work each kind has done. */
function counts(
  cluster: TestCluster,
  where: { readonly node: string; readonly id: string },
): Record<string, number> {
  const texts = writtenBy(cluster, where, "count");
  return Object.fromEntries(Object.entries(texts).map(([kind, text]) => [kind, Number(text)]));
}

interface OutsideResult {
  readonly problems: string[];
  readonly echoed: number;
  readonly poured: number;
  readonly answers: number;
  readonly slowestAnswerMs: number;
  readonly datagrams: number;
  readonly lostDatagrams: number;
}

/** Runs workload-client.ts on host n3. */
class OutsideClient {
  readonly #child: ReturnType<typeof spawn>;
  readonly #lines: AsyncIterator<string>;

  private constructor(child: ReturnType<typeof spawn>, reader: AsyncIterable<string>) {
    this.#child = child;
    this.#lines = reader[Symbol.asyncIterator]();
  }

  static async start(cluster: TestCluster, address: string): Promise<OutsideClient> {
    const script = fileURLToPath(new URL("workload-client.ts", import.meta.url));
    const [program = "", ...rest] = cluster.scriptArgv("n3", script, address);
    const child = spawn(program, rest, {
      stdio: ["pipe", "pipe", "inherit"],
    });
    if (child.stdout === null) throw new Error("no pipe to the client");
    const client = new OutsideClient(child, createInterface({ input: child.stdout }));
    const { value } = await client.#lines.next();
    if (value !== "ready") throw new Error(`the client outside said '${String(value)}'`);
    return client;
  }

  async finish(): Promise<OutsideResult> {
    this.#child.stdin?.end();
    const line = await this.#lines.next();
    if (this.#child.exitCode === null) await once(this.#child, "exit");
    if (line.done === true) throw new Error("the client outside died");
    return JSON.parse(line.value) as OutsideResult;
  }
}
