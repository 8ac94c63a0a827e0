/** Starts real programs in containers, puts them under load, moves them and checks them. */

import { fileURLToPath } from "node:url";

import { expect } from "vitest";

import { LoadClient } from "../demo/client-process.ts";
import type { Window } from "../demo/redis-client.ts";
import { type MoveRow, type TestCluster, until } from "../e2e/cluster.ts";
import type { CommandResult } from "../../services/cli/testing/run-command.ts";

/** A container starts on n1, and moves to n2, n3, n1 and so on. */
const HOSTS = 3;

interface Round {
  /** Number of moves; five by default. */
  readonly moves?: number;
  /** Flags of `godwit move`. */
  readonly flags?: readonly string[];
  /** Every other move takes the order of production, in which nothing waits for a verification. */
  readonly halfUnverified?: boolean;
  readonly afterEach?: (move: MoveRow) => Promise<void>;
}

/** Runs load/main.ts on the host n3. */
export function loadOn(
  cluster: TestCluster,
  protocol: "http" | "mariadb" | "memcached",
  address: string,
  port: number,
  connections: number,
): LoadClient {
  const script = fileURLToPath(new URL("load/main.ts", import.meta.url));
  return new LoadClient(cluster.scriptArgv("n3", script, protocol, address, `${port}`, `${connections}`));
}

/**
 * Moves a container through all hosts. Each move must be live, leave exactly one copy, and keep its address
 * without a restart.
 */
export async function moveRound(cluster: TestCluster, name: string, round: Round = {}): Promise<MoveRow[]> {
  const { id, address } = await cluster.container(name);
  const moves: MoveRow[] = [];
  for (let step = 1; step <= (round.moves ?? 5); step++) {
    const to = `n${(step % HOSTS) + 1}`;
    const order = round.halfUnverified === true && step % 2 === 0 ? ["--no-verify"] : [];
    const move = await cluster.json<MoveRow>("move", name, to, ...order, ...(round.flags ?? []));
    expect(move).toMatchObject({ state: "finished", to });
    // A container is frozen for a moment whenever the replica of a volume with XFS is updated.
    const running = await until("it to run", () => cluster.runningOn(id).join() || undefined);
    expect(running).toBe(to);
    expect(await cluster.container(name)).toMatchObject({ state: "running", node: to, address, restarts: 0 });
    moves.push(move);
    await round.afterEach?.(move);
  }
  const blackouts = moves.map((move) => Math.round(move.blackoutMs)).join(", ");
  process.stdout.write(`${name}: blackouts by Godwit's own figures, in ms: ${blackouts}\n`);
  return moves;
}

const FAULTLESS = { wrong: 0, lost: 0, error: "" };

/** Waits until fifty more requests have been answered, and checks that none went wrong meanwhile. */
async function untilServed(name: string, load: LoadClient): Promise<void> {
  let answered = 0;
  const last = await until(`${name} to be served`, async () => {
    const window = await load.mark();
    answered += window.requests;
    return (answered > 50 || window.error !== "") && window;
  });
  expect(last).toMatchObject(FAULTLESS);
}

/** Runs moveRound with load from load/main.ts, and returns what the load generator noticed in each move. */
export async function moveUnderLoad(
  cluster: TestCluster,
  name: string,
  load: LoadClient,
  connections: number,
  round: Round = {},
): Promise<Omit<Window, "counter">[]> {
  await untilServed(name, load);
  const seen: Omit<Window, "counter">[] = [];
  await moveRound(cluster, name, {
    ...round,
    afterEach: async (move) => {
      const window = await load.mark();
      expect(window).toMatchObject({ connections, ...FAULTLESS });
      seen.push(window);
      await round.afterEach?.(move);
    },
  });
  await untilServed(name, load);
  expect(await load.wrongKeys()).toBe(0);
  const stalls = seen.map((window) => Math.round(window.longestMs)).join(", ");
  process.stdout.write(`${name}: the longest that a request took in each move, in ms: ${stalls}\n`);
  return seen;
}

/** Checks that a container's log has all lines "tick N", each exactly once. */
export async function expectEveryTick(cluster: TestCluster, name: string): Promise<void> {
  const ticks = (await cluster.must("logs", name)).split("\n").filter((line) => line.startsWith("tick "));
  expect(ticks.length).toBeGreaterThan(20);
  expect(ticks).toEqual(ticks.map((_, index) => `tick ${index + 1}`));
}

/**
 * Runs a load generator from the image in its own container on n3. A signal ends the generator, and makes it
 * print a summary.
 */
export class GeneratorContainer {
  readonly #cluster: TestCluster;
  readonly #name: string;

  private constructor(cluster: TestCluster, name: string) {
    this.#cluster = cluster;
    this.#name = name;
  }

  static async start(cluster: TestCluster, image: string, ...flags: string[]): Promise<GeneratorContainer> {
    const name = `${image}-load`;
    await cluster.must(
      "run",
      "--node",
      "n3",
      "--stop-signal",
      "KILL",
      ...flags,
      name,
      image,
      "--",
      "sleep",
      "9999",
    );
    return new GeneratorContainer(cluster, name);
  }

  /**
   * @param argv Arguments of the load generator. They must include a time limit shorter than the 400 s that a
   * command may take.
   */
  async run(...argv: string[]): Promise<CommandResult> {
    return await this.#cluster.cli(["exec", this.#name, "--", ...argv]);
  }

  async finish(program: string, signal: string): Promise<void> {
    await this.#cluster.must("exec", this.#name, "--", "killall", `-${signal}`, program);
  }

  async remove(): Promise<void> {
    await this.#cluster.must("rm", "-f", this.#name);
  }
}

/** Returns both output streams of a container together; `godwit logs` separates them. */
export async function logOf(cluster: TestCluster, name: string): Promise<string> {
  const { stdout, stderr } = await cluster.cli(["logs", name]);
  return stdout + stderr;
}
