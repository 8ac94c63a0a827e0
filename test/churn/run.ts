/** Moves containers of the random program there and back between two hosts, and notes what happens. */

import { type MoveRow, TestCluster, until } from "../e2e/cluster.ts";
import { keepLogs } from "../faults/kept-logs.ts";
import { type Counts, RandomProgram, WrongContent } from "./random-program.ts";
import { churnImage } from "./image.ts";
import { type Mode, type Plan, type PlannedMove, planOf } from "./plan.ts";
import { type Tracking, trackingOf } from "./tracking.ts";

export interface RunOptions {
  readonly moves: number;
  readonly firstSeed: number;
  /** Without it, the agents choose. */
  readonly tracking?: Tracking | undefined;
  readonly mode?: Mode | undefined;
  readonly atOnce: number;
  readonly without: readonly string[];
  /** Without verification, only the program's own model finds a difference. */
  readonly verify: boolean;
  /** The run ends after this many failures. */
  readonly failures: number;
  /** The factor by which this machine is slower than a real one. It stretches the pace and all time limits. */
  readonly slowness: number;
  readonly agentMain?: string;
  readonly signal?: AbortSignal;
  readonly onSeed?: (result: SeedResult) => void;
}

export interface Move extends MoveRow {
  readonly rounds: number;
}

export interface Failure {
  /** The program's model or the verification has found a difference, or something else went wrong. */
  readonly kind: "model" | "verification" | "error";
  readonly during: string;
  readonly words: string;
}

export interface SeedResult {
  readonly seed: number;
  readonly tracking: string;
  /** Moves that finished, and after which the program found everything right. */
  readonly moves: Move[];
  /** Post-copies that were refused because the processes shared much of their memory. */
  refusals: number;
  counts: Counts;
  failure?: Failure;
}

export interface RunResult {
  readonly seeds: readonly SeedResult[];
  /** The time from the first container's start to the last one's removal. */
  readonly tookMs: number;
  /** The folder with the cluster's logs, if something failed. */
  readonly logs: string | undefined;
}

const EXPECTED_REFUSAL = "share much of their memory";
/** A busy machine must not make a host lose its lease, which is not what these runs are about. */
const LEASE_MS = 60_000;
const BUDGET_S = 60;
const PAUSE_US = 2_500;
const AIO_PATIENCE_S = 15;

export async function runChurn(options: RunOptions): Promise<RunResult> {
  const { agentMain, slowness, tracking } = options;
  await using cluster = await TestCluster.start(2, {
    images: { churn: churnImage() },
    leaseMs: Math.min(LEASE_MS * slowness, 240_000),
    agentSettings: tracking === undefined ? {} : { writeTracking: tracking },
    ...(agentMain === undefined ? {} : { agentMain }),
  });
  const used = await until("the agents to log their tracking", () => {
    const logged = trackingOf(cluster);
    return !logged.includes("unknown") && logged;
  });
  if (tracking !== undefined && used !== tracking) throw new Error(`the agents use ${used}, not ${tracking}`);
  const beganMs = performance.now();
  const run = new Run(cluster, options, used);
  await Promise.all(Array.from({ length: options.atOnce }, () => run.work()));
  const logs = run.failures > 0 ? keepLogs(cluster, `churn-${used}-${options.firstSeed}`) : undefined;
  return { seeds: run.seeds, tookMs: performance.now() - beganMs, logs };
}

class Run {
  readonly seeds: SeedResult[] = [];
  readonly #cluster: TestCluster;
  readonly #options: RunOptions;
  readonly #tracking: string;
  /** The number of moves that have been made or are under way. */
  #claimed = 0;

  constructor(cluster: TestCluster, options: RunOptions, tracking: string) {
    this.#cluster = cluster;
    this.#options = options;
    this.#tracking = tracking;
  }

  get failures(): number {
    return this.seeds.filter(({ failure }) => failure !== undefined).length;
  }

  get #goesOn(): boolean {
    const { failures, moves, signal } = this.#options;
    return this.#claimed < moves && this.failures < failures && signal?.aborted !== true;
  }

  /** Runs one seed after the other. */
  async work(): Promise<void> {
    const { firstSeed, mode, onSeed, without } = this.#options;
    while (this.#goesOn) {
      const plan = planOf(firstSeed + this.seeds.length, mode);
      const { seed } = plan;
      const result: SeedResult = {
        seed,
        tracking: this.#tracking,
        moves: [],
        refusals: 0,
        counts: new Map(),
      };
      this.seeds.push(result);
      await this.#runSeed({ ...plan, without: [...plan.without, ...without] }, result);
      onSeed?.(result);
    }
  }

  async #runSeed(plan: Plan, result: SeedResult): Promise<void> {
    let during = "the start";
    try {
      const { slowness } = this.#options;
      await using churner = new RandomProgram(this.#cluster, `churn-${plan.seed}`, slowness);
      // Its children change the sizes and rights of mappings, so each may get its own copy of the whole arena.
      if (!plan.without.includes("fork")) this.#cluster.mayUnshare.add(churner.name);
      await churner.start(
        plan.readsPerSecond === 0 ? [] : ["--iops-read", `${plan.readsPerSecond}`],
        "churn",
        [
          ...[
            `--seed=${plan.seed}`,
            `--ballast-pages=${plan.ballastPages}`,
            `--without=${plan.without.join(",")}`,
          ],
          ...[`--pause-us=${PAUSE_US * slowness}`, `--patience-s=${AIO_PATIENCE_S * slowness}`],
        ],
      );
      for (const [index, planned] of plan.moves.entries()) {
        if (!this.#goesOn) break;
        during = `move ${index + 1} (${planned.mode})`;
        this.#claimed += 1;
        const move = await this.#move(churner.name, result.moves.length % 2 === 0 ? "n2" : "n1", planned);
        if (move === "refused") this.#claimed -= 1;
        else during += `, ${move.id}`;
        result.counts = await churner.check();
        if (move === "refused") result.refusals += 1;
        else result.moves.push(move);
      }
    } catch (thrown) {
      // If the removal has failed too, the first error is the one that matters.
      const error: unknown = thrown instanceof SuppressedError ? thrown.suppressed : thrown;
      const words = error instanceof Error ? error.message : String(error);
      const other = words.includes("verification") ? "verification" : "error";
      const kind = error instanceof WrongContent ? "model" : other;
      // Ctrl-C also ends the commands that are under way.
      if (kind !== "error" || this.#options.signal?.aborted !== true)
        result.failure = { kind, during, words };
    }
  }

  async #move(name: string, to: string, planned: PlannedMove): Promise<Move | "refused"> {
    const { slowness, verify } = this.#options;
    const bandwidth = `${Math.round((planned.megabytesPerSecond * 1024) / slowness)}k`;
    const { code, stdout, stderr } = await this.#cluster.cli([
      ...["move", name, to, "--mode", planned.mode, "--bandwidth", bandwidth, "-o", "json"],
      ...(planned.hasBudget ? ["--blackout-budget", `${BUDGET_S * slowness}s`] : []),
      verify ? "--verify" : "--no-verify",
    ]);
    if (code !== 0) {
      if (planned.mode === "postcopy" && stderr.includes(EXPECTED_REFUSAL)) return "refused";
      throw new Error(`exit ${code}: ${stderr.trim()}`);
    }
    const move = JSON.parse(stdout) as Move;
    if (move.state !== "finished" || move.mode !== planned.mode || move.verified !== verify)
      throw new Error(`the move is not what was asked for: ${JSON.stringify(move)}`);
    return move;
  }
}
