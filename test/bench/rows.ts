/** Moves one subject after the other under load, and prints the medians of what their clients feel, beside an empty redis. */

import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import type { MoveRow, TestCluster } from "../e2e/cluster.ts";
import { redis, type Subject } from "./database-subjects.ts";
import { type Felt, feltIn } from "./requests.ts";
import { median } from "./statistics.ts";
import { printedAtEnd } from "./table.ts";

/** Each starts the container `db` on n1. */
export type Rows = Readonly<Record<string, () => Promise<Subject>>>;

interface RowOptions {
  /** Chooses the rows by their names. */
  readonly only: RegExp;
  readonly moves: number;
  /** How long the load runs before and after each move. */
  readonly settleMs: number;
  readonly trace: boolean;
  readonly verify: boolean;
}

export function readRowOptions(settleMs: number): RowOptions {
  const { values } = parseArgs({
    options: {
      only: { type: "string", default: "" },
      moves: { type: "string", default: "5" },
      trace: { type: "boolean", default: false },
      verify: { type: "boolean", default: false },
    },
  });
  return { ...values, only: new RegExp(values.only), moves: Number(values.moves), settleMs };
}

type Move = MoveRow & { readonly predicted: { readonly blackoutMs: number } | null };

async function measure(
  cluster: TestCluster,
  subject: Subject,
  options: RowOptions,
): Promise<(Move & Felt)[]> {
  const moves = [];
  for (let at = 0; at < options.moves; at += 1) {
    const done: (Move & { readonly askedAtMs: number })[] = [];
    const requests = await subject.during(async () => {
      await delay(options.settleMs);
      const askedAtMs = Date.now();
      done.push({ ...(await cluster.json<Move>("move", "db", at % 2 === 0 ? "n2" : "n1")), askedAtMs });
      await delay(options.settleMs);
    });
    for (const move of done) {
      const felt = feltIn(requests, move.askedAtMs);
      moves.push({ ...move, ...felt });
      const figures = [
        felt.waitMs,
        move.blackoutMs,
        move.predicted?.blackoutMs ?? NaN,
        move.totalMs,
        felt.waitEndedMs,
      ].map(Math.round);
      process.stdout.write(
        `  wait, blackout, forecast, whole move, end of the wait: ${figures.join(", ")} ms\n`,
      );
    }
  }
  return moves;
}

async function printTrace(cluster: TestCluster, moves: readonly Move[]): Promise<void> {
  const steps = new Map<string, number[]>();
  for (const { id } of moves)
    for (const { ms, name } of await cluster.json<{ ms: number; name: string }[]>(
      "migrations",
      id,
      "--trace",
    ))
      steps.set(name, [...(steps.get(name) ?? []), ms]);
  for (const [name, times] of steps)
    process.stdout.write(`${median(times).toFixed(1).padStart(9)} ms  ${name}\n`);
}

export async function printRows(cluster: TestCluster, rows: Rows, options: RowOptions): Promise<void> {
  using table = printedAtEnd();
  // An agent's first moves are slow, which would count against the first row alone.
  await cluster.must(..."run --node n1 --stop-signal KILL warming redis -- sleep 99999".split(" "));
  for (const node of ["n2", "n1", "n2", "n1"]) await cluster.must("move", "warming", node);
  await cluster.must("rm", "-f", "warming");
  for (const [name, start] of Object.entries({ "redis, empty": () => redis(cluster, {}), ...rows })) {
    if (!options.only.test(name)) continue;
    process.stdout.write(`${name} …\n`);
    {
      await using subject = await start();
      const moves = await measure(cluster, subject, options);
      const middle = (of: (move: (typeof moves)[number]) => number): number => median(moves.map(of));
      table.push({
        container: name,
        "memory, MiB": middle(({ memoryBytes }) => memoryBytes / 2 ** 20),
        "pause, ms": middle(({ waitMs }) => waitMs),
        "worst, ms": Math.max(...moves.map(({ waitMs }) => waitMs)),
        "forecast, ms": middle(({ predicted }) => predicted?.blackoutMs ?? NaN),
        "whole move, s": middle(({ totalMs }) => totalMs / 1000),
        "the first, s": (moves[0]?.totalMs ?? NaN) / 1000,
        "slowdown, times": middle(({ slowdown }) => slowdown),
        "recovery, s": middle(({ recoveryMs }) => recoveryMs / 1000),
      });
      if (options.trace) await printTrace(cluster, moves);
    }
    await cluster.must("rm", "-f", "db");
    await cluster.cli(["volume", "rm", "--now", "db"]);
  }
}
