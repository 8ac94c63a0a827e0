/** Formats the bench's series as rows and notes. Pure. */

import { type MoveSample, type Series, titleOf } from "./series.ts";
import { median, quantile } from "./statistics.ts";
import type { Row } from "./table.ts";

const TITLES = {
  "godwit-auto": "Godwit",
  "godwit-checkpoint": "Godwit, --mode checkpoint",
  runc: "runc",
  podman: "podman",
} as const;
/** Phases in which the container must be frozen. Their sum is the shortest possible stall. */
const FLOORS: Partial<Record<Series["method"], readonly string[]>> = {
  // A dump is sent while it is written, which can make it longer.
  "godwit-checkpoint": ["freezeMs", "dumpMs", "restoreMs"],
  runc: ["criuFrozenMs", "criuRestoreMs"],
};
const NAMED_STEPS = 3;

const milliseconds = (values: readonly number[]): string =>
  values.length === 0 ? "-" : median(values).toFixed(0);

function known(samples: readonly MoveSample[], pick: (sample: MoveSample) => number | undefined): number[] {
  return samples.map(pick).filter((value) => value !== undefined);
}

const stalls = (series: Series | undefined): number[] =>
  (series?.samples ?? []).filter(({ isIntact }) => isIntact).map(({ stallMs }) => stallMs);

const slowestFirst = (samples: readonly MoveSample[]): MoveSample[] =>
  samples.toSorted((a, b) => b.stallMs - a.stallMs);

const stepMs = ({ steps }: MoveSample, name: string): number | undefined =>
  steps?.find((step) => step.name === name)?.ms;

export const summaryOf = (series: Series): Row => ({
  container: titleOf(series),
  "moved by": TITLES[series.method],
  moves: stalls(series).length,
  "median pause, ms": Math.round(median(stalls(series))),
  "worst, ms": Math.round(quantile(stalls(series), 1)),
  "whole move, s": median(series.samples.map(({ totalMs }) => totalMs / 1000)),
});

export function detailsOf(series: Series, all: readonly Series[]): Row {
  const middle = (pick: (sample: MoveSample) => number | undefined): number =>
    median(known(series.samples, pick));
  const timesAsLong = (method: Series["method"]): number =>
    median(stalls(all.find((other) => other.method === method && titleOf(other) === titleOf(series)))) /
    median(stalls(series));
  return {
    container: titleOf(series),
    "moved by": TITLES[series.method],
    "pause, 99 %, ms": quantile(stalls(series), 0.99),
    "blackout, ms": middle(({ blackoutMs }) => blackoutMs),
    "dump and restore, ms": middle(({ phasesMs }) =>
      FLOORS[series.method]?.reduce((sum, phase) => sum + (phasesMs[phase] ?? NaN), 0),
    ),
    "forecast off, %": middle(({ blackoutMs, predictedBlackoutMs }) =>
      blackoutMs && predictedBlackoutMs ? 100 * Math.abs(predictedBlackoutMs / blackoutMs - 1) : undefined,
    ),
    "memory, MiB": middle(({ memoryBytes }) => memoryBytes) / 2 ** 20,
    "sent, MiB": middle(({ sentBytes }) => sentBytes) / 2 ** 20,
    "runc's pause, times": timesAsLong("runc"),
    "podman's": timesAsLong("podman"),
  };
}

/** Returns a row for each step of the blackout, and a column for each of Godwit's series. */
export function stepsOf(all: readonly Series[]): Row[] {
  const traced = all.filter(({ samples }) => samples.some(({ steps }) => steps !== undefined));
  const cells = (pick: (sample: MoveSample) => number | undefined): Row =>
    Object.fromEntries(
      traced.map((series) => {
        const [usual, worst] = [series.samples, slowestFirst(series.samples).slice(0, 1)].map((samples) =>
          milliseconds(known(samples, pick)),
        );
        return [`${titleOf(series)}, ${series.method}`, `${usual} (${worst})`];
      }),
    );
  const steps = traced.flatMap(({ samples }) => samples.flatMap((sample) => sample.steps ?? []));
  const hosts = new Map(steps.map(({ name, side }) => [name, side]));
  return [
    ...Array.from(hosts, ([step, host]) => ({ host, step, ...cells((sample) => stepMs(sample, step)) })),
    { host: "client", step: "longest request", ...cells(({ stallMs }) => stallMs) },
  ];
}

/** Describes the slowest hundredth of a series' moves, each by the steps that exceeded their medians the most. */
export function tailOf(series: Series): string[] {
  const traced = series.samples.filter(({ steps }) => steps !== undefined);
  const usualMs = (name: string): number => median(known(traced, (sample) => stepMs(sample, name)));
  return slowestFirst(traced)
    .slice(0, Math.floor(traced.length / 100))
    .map(({ stallMs, steps = [] }) => {
      const causes = steps
        .map(({ name, ms }) => ({ name, extraMs: ms - usualMs(name) }))
        .toSorted((a, b) => b.extraMs - a.extraMs)
        .slice(0, NAMED_STEPS)
        .map(({ name, extraMs }) => `${name}: ${extraMs.toFixed(0)} ms more`);
      return `Stall of ${stallMs.toFixed(0)} ms (${titleOf(series)}). ${causes.join("; ")}.`;
    });
}

/** Returns notes that do not fit into a cell. */
export function notesOf(all: readonly Series[]): string[] {
  return all
    .filter(({ note }) => note !== "")
    .map(
      (series) =>
        `${TITLES[series.method]} (${titleOf(series)}), after ${series.samples.length} moves: ${series.note}`,
    );
}

/** Says for each series with a budget how many moves have kept it. */
export function budgetsOf(all: readonly Series[]): string[] {
  return all.flatMap((series) => {
    const { budgetMs, refused, samples } = series;
    if (budgetMs === 0 || refused === undefined) return [];
    const within = (values: readonly number[]): number => values.filter((ms) => ms <= budgetMs).length;
    const own = within(known(samples, ({ blackoutMs }) => blackoutMs));
    return `Budget of ${budgetMs} ms (${titleOf(series)}): of ${samples.length} moves, ${own} kept it by their own figure and ${within(stalls(series))} by the client's; ${refused} more were refused.`;
  });
}
