/** Sums up runs of the random program. Pure. */

import { type Column, table } from "../../services/cli/output.ts";
import { MODES } from "./plan.ts";
import type { Move, SeedResult } from "./run.ts";

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
const median = (numbers: readonly number[]): number =>
  Math.round(numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0);
const hasThreeRounds = ({ rounds }: Move): boolean => rounds >= 3;

interface Row {
  readonly tracking: string;
  readonly mode: string;
  readonly moves: readonly Move[];
  readonly refusals: number;
}

const figure = (title: string, of: (row: Row) => number): Column<Row> => ({
  title,
  cell: (row) => `${of(row)}`,
  right: true,
});
const COLUMNS: readonly Column<Row>[] = [
  { title: "TRACKING", cell: (row) => row.tracking },
  { title: "MODE", cell: (row) => row.mode },
  figure("MOVES", ({ moves }) => moves.length),
  figure("3+ ROUNDS", ({ moves }) => moves.filter(hasThreeRounds).length),
  figure("FROM CACHE", ({ moves }) => moves.filter((move) => move.reusedBytes > 0).length),
  figure("REFUSED", (row) => row.refusals),
  figure("MB", ({ moves }) => median(moves.map((move) => move.memoryBytes / 1e6))),
  figure("BLACKOUT MS", ({ moves }) => median(moves.map((move) => move.blackoutMs))),
  figure("TOTAL MS", ({ moves }) => median(moves.map((move) => move.totalMs))),
];

/** Returns a table with a row for each kind of tracking and mode. Its last three columns are medians. */
export async function summaryTable(seeds: readonly SeedResult[]): Promise<string> {
  const rows = [...Map.groupBy(seeds, (seed) => seed.tracking)].flatMap(([tracking, group]) =>
    MODES.map((mode) => ({
      tracking,
      mode,
      moves: group.flatMap((seed) => seed.moves).filter((move) => move.mode === mode),
      refusals: mode === "postcopy" ? sum(group.map((seed) => seed.refusals)) : 0,
    })),
  );
  return await table(
    rows.filter(({ moves, refusals }) => moves.length + refusals > 0),
    COLUMNS,
    false,
  );
}

/** Says how many operations were done, and which kinds were skipped or never done. */
export function operationWords(seeds: readonly Pick<SeedResult, "counts">[]): string {
  const kinds = [
    ...Map.groupBy(
      seeds.flatMap(({ counts }) => [...counts]),
      ([kind]) => kind,
    ),
  ].map(([kind, all]) => ({
    kind,
    done: sum(all.map(([, { done }]) => done)),
    lacking: sum(all.map(([, { lacking }]) => lacking)),
  }));
  const skipped = kinds
    .filter(({ lacking }) => lacking > 0)
    .map(({ kind, lacking }) => `${kind} (${lacking})`);
  const never = kinds.filter(({ done, lacking }) => done + lacking === 0).map(({ kind }) => kind);
  return [
    `${sum(kinds.map(({ done }) => done))} operations`,
    `not offered by the kernel or the sandbox: ${skipped.join(", ") || "none"}`,
    `never done: ${never.join(", ") || "none"}`,
  ].join("; ");
}

/** Tells whether most pre-copies had three rounds or more. With fewer, a run says little about the tracking. */
export function hadEnoughRounds(seeds: readonly SeedResult[]): boolean {
  const moves = seeds.flatMap((seed) => seed.moves).filter(({ mode }) => mode === "precopy");
  return moves.filter(hasThreeRounds).length * 2 >= moves.length;
}

export function seedWords({ seed, tracking, moves, failure }: SeedResult): string {
  const rounds = moves.map((move) => (move.mode === "precopy" ? move.rounds : move.mode)).join(" ");
  const end =
    failure === undefined ? "right" : `FAILED (${failure.kind}) in ${failure.during}: ${failure.words}`;
  return `seed ${seed} · ${tracking} · rounds: ${rounds || "-"} · ${end}`;
}
