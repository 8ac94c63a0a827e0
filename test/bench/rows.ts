/** Moves one subject after the other under load, and prints the medians of what their clients feel, beside an empty redis. */

import { setTimeout as delay } from "node:timers/promises";

import Table from "cli-table3";

import type { MoveRow, TestCluster } from "../e2e/cluster.ts";
import { redis, type Subject } from "./database-subjects.ts";
import { type Felt, feltIn } from "./requests.ts";
import { median } from "./statistics.ts";

/** Each starts the container `db` on n1. */
export type Rows = Readonly<Record<string, () => Promise<Subject>>>;

export interface RowOptions {
  /** Chooses the rows by their names. */
  readonly only: RegExp;
  readonly moves: number;
  /** How long the load runs before and after each move. */
  readonly settleMs: number;
  readonly trace: boolean;
}

const UNIT = "redis, empty";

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
  const table = new Table({
    head: [
      "",
      "client's wait, ms",
      "in U",
      "forecast, ms",
      "memory, MiB",
      "whole move, s",
      "request during\nthe copy, times",
      "full speed\nafter, ms",
    ],
  });
  // An agent's first moves are slow, which would make U longer and all other rows look better.
  await cluster.must(..."run --node n1 --stop-signal KILL warming redis -- sleep 99999".split(" "));
  for (const node of ["n2", "n1", "n2", "n1"]) await cluster.must("move", "warming", node);
  await cluster.must("rm", "-f", "warming");
  let unitMs = 0;
  for (const [name, start] of Object.entries({ [UNIT]: () => redis(cluster, {}), ...rows })) {
    if (name !== UNIT && !options.only.test(name)) continue;
    process.stdout.write(`${name} …\n`);
    {
      await using subject = await start();
      const moves = await measure(cluster, subject, options);
      const middle = (of: (move: (typeof moves)[number]) => number): number => median(moves.map(of));
      const waitMs = middle((move) => move.waitMs);
      unitMs ||= waitMs;
      table.push([
        name,
        Math.round(waitMs),
        (waitMs / unitMs).toFixed(1),
        Math.round(middle(({ predicted }) => predicted?.blackoutMs ?? NaN)),
        Math.round(middle(({ memoryBytes }) => memoryBytes / 2 ** 20)),
        middle(({ totalMs }) => totalMs / 1000).toFixed(1),
        middle(({ slowdown }) => slowdown).toFixed(1),
        Math.round(middle(({ recoveryMs }) => recoveryMs)),
      ]);
      if (options.trace) await printTrace(cluster, moves);
    }
    await cluster.must("rm", "-f", "db");
    await cluster.cli(["volume", "rm", "--now", "db"]);
  }
  process.stdout.write(`${table.toString()}\n`);
}
