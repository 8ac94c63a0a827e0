/** Formats the bench's series as a table. Pure. */

import Table from "cli-table3";

import { type MoveSample, type Series, titleOf } from "./series.ts";
import { median, quantile } from "./statistics.ts";

const TITLES = {
  "godwit-auto": "godwit move",
  "godwit-checkpoint": "godwit move --mode checkpoint",
  runc: "runc checkpoint + restore",
  podman: "podman checkpoint -e + restore -i",
} as const;
/** Phases in which the container must be frozen. Their sum is the shortest possible stall. */
const FLOORS: Partial<
  Record<Series["method"], { readonly title: string; readonly phases: readonly string[] }>
> = {
  // A dump is sent while it is written, which can make it longer.
  "godwit-checkpoint": {
    title: "  its freeze + dump + restore",
    phases: ["freezeMs", "dumpMs", "restoreMs"],
  },
  runc: { title: "  CRIU's own frozen + restore", phases: ["criuFrozenMs", "criuRestoreMs"] },
};
const NAMED_STEPS = 3;

const milliseconds = (values: readonly number[], share = 0.5): string =>
  values.length === 0 ? "-" : quantile(values, share).toFixed(0);
const mebibytes = (values: readonly number[]): string =>
  values.length === 0 ? "-" : (median(values) / 1048576).toFixed(1);

function known(samples: readonly MoveSample[], pick: (sample: MoveSample) => number | undefined): number[] {
  return samples.map(pick).filter((value) => value !== undefined);
}

const stalls = (series: Series | undefined): number[] =>
  (series?.samples ?? []).filter(({ isIntact }) => isIntact).map(({ stallMs }) => stallMs);

const slowestFirst = (samples: readonly MoveSample[]): MoveSample[] =>
  samples.toSorted((a, b) => b.stallMs - a.stallMs);

const stepMs = ({ steps }: MoveSample, name: string): number | undefined =>
  steps?.find((step) => step.name === name)?.ms;

function sums(series: Series, phases: readonly string[]): number[] {
  return known(series.samples, ({ phasesMs }) => {
    const parts = phases.map((phase) => phasesMs[phase] ?? Number.NaN);
    const sum = parts.reduce((total, part) => total + part, 0);
    return Number.isNaN(sum) ? undefined : sum;
  });
}

/** Returns how many times as long the other method's stall is. */
function ratio(own: readonly number[], other: readonly number[]): string {
  return own.length === 0 || other.length === 0 ? "-" : `${(median(other) / median(own)).toFixed(1)}×`;
}

/** Returns the median error of the blackout forecast, whether it was too long or too short. */
function forecastError(samples: readonly MoveSample[]): string {
  const errors = known(samples, ({ blackoutMs, predictedBlackoutMs }) =>
    blackoutMs === undefined || blackoutMs === 0 || predictedBlackoutMs === undefined
      ? undefined
      : Math.abs(predictedBlackoutMs - blackoutMs) / blackoutMs,
  );
  return errors.length === 0 ? "-" : `${(median(errors) * 100).toFixed(0)}%`;
}

export function renderTable(all: readonly Series[]): string {
  const table = new Table({
    head: [
      ...["container", "method", "moves", "kept", "stall ms", "p99 ms"],
      ...["blackout ms", "forecast off", "total ms", "memory MiB", "sent MiB", "podman/this", "runc/this"],
    ],
    colAligns: [
      ...(["left", "left", "right", "right", "right", "right"] as const),
      ...(["right", "right", "right", "right", "right", "right", "right"] as const),
    ],
    style: { head: [], border: [], compact: true },
  });
  for (const series of all) {
    const { samples, method } = series;
    const other = (name: Series["method"]): number[] =>
      stalls(all.find((candidate) => candidate.method === name && titleOf(candidate) === titleOf(series)));
    const own = stalls(series);
    table.push([
      ...[titleOf(series), TITLES[method], samples.length],
      `${samples.filter(({ isIntact }) => isIntact).length}/${samples.length}`,
      ...[milliseconds(own), milliseconds(own, 0.99)],
      milliseconds(known(samples, (sample) => sample.blackoutMs)),
      forecastError(samples),
      milliseconds(samples.map(({ totalMs }) => totalMs)),
      mebibytes(known(samples, (sample) => sample.memoryBytes)),
      mebibytes(samples.map(({ sentBytes }) => sentBytes)),
      ...[ratio(own, other("podman")), ratio(own, other("runc"))],
    ]);
    const floorOf = FLOORS[method];
    const floor = floorOf === undefined ? [] : sums(series, floorOf.phases);
    if (floorOf !== undefined && floor.length > 0) {
      table.push([
        ...[titleOf(series), floorOf.title, floor.length, ""],
        ...[milliseconds(floor), milliseconds(floor, 0.99), "", "", "", "", "", "", ""],
      ]);
    }
  }
  return table.toString();
}

/** Returns a row for each step of the blackout, and a column for each of Godwit's series. */
export function renderSteps(all: readonly Series[]): string {
  const traced = all.filter(({ samples }) => samples.some(({ steps }) => steps !== undefined));
  const table = new Table({
    head: [
      "host",
      "step",
      ...traced.map((series) => `${titleOf(series).replaceAll(", ", "\n")}\n${series.method}`),
    ],
    colAligns: ["left", "left", ...traced.map(() => "right" as const)],
    style: { head: [], border: [], compact: true },
  });
  const cells = (pick: (sample: MoveSample) => number | undefined): string[] =>
    traced.map(({ samples }) => {
      const worst = slowestFirst(samples).slice(0, 1);
      return `${milliseconds(known(samples, pick))} (${milliseconds(known(worst, pick))})`;
    });
  const steps = traced.flatMap(({ samples }) => samples.flatMap((sample) => sample.steps ?? []));
  for (const [name, side] of new Map(steps.map((step) => [step.name, step.side])))
    table.push([side, name, ...cells((sample) => stepMs(sample, name))]);
  table.push(["client", "longest request", ...cells(({ stallMs }) => stallMs)]);
  return table.toString();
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
