/** Charts of the use of CPU and memory: the cluster's over the last day, and a container's over the last hour. */

import { type ComponentChildren, h } from "preact";
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";

import { formatAge, formatBytes, formatCpus } from "../../../shared/text/quantity.ts";
import { usePolled, useVisit } from "./hooks.ts";
import { percent } from "./widgets.ts";

/** The steps of an axis of bytes, so that its labels are round. */
const POWERS_OF_TWO = Array.from({ length: 50 }, (_, power) => 2 ** power);

interface Look {
  readonly label: string;
  readonly height: number;
  /** Each line has the colour of a variable in the style sheet. */
  readonly colours: readonly string[];
  readonly format: (value: number) => string;
  /** The axis reaches at least this far, so that noise does not look like load. */
  readonly leastTop: number;
  readonly steps?: number[];
}

function makePlot(place: HTMLElement, { colours, format, height, leastTop, steps }: Look): uPlot {
  const colour = (name: string) => () => getComputedStyle(place).getPropertyValue(`--${name}`);
  const axis = {
    stroke: colour("quiet"),
    grid: { stroke: colour("line"), width: 1 },
    ticks: { show: false },
  };
  const clock = (seconds: number, step: number): string =>
    new Date(1_000 * seconds).toLocaleTimeString([], {
      hourCycle: "h23",
      timeStyle: step < 60 ? "medium" : "short",
    });
  const options: uPlot.Options = {
    width: place.clientWidth,
    height,
    series: [{}, ...colours.map((name) => ({ stroke: colour(name), width: 2, points: { show: false } }))],
    scales: {
      x: { range: (_, first, last) => [Math.min(first, last - 60), last] },
      y: { range: (_, __, most) => [0, Math.max(leastTop, 1.1 * most)] },
    },
    axes: [
      {
        ...axis,
        size: 30,
        space: 90,
        values: (_, times, __, ___, step) => times.map((time) => clock(time, step)),
      },
      { ...axis, size: 70, ...(steps && { incrs: steps }), values: (_, values) => values.map(format) },
    ],
    legend: { show: false },
    cursor: { show: false },
  };
  return new uPlot(options, [[], ...colours.map(() => [])], place);
}

function Plot({
  atMs,
  lines,
  look,
}: {
  look: Look;
  atMs: number[];
  lines: (number | null)[][];
}): ComponentChildren {
  const place = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  useEffect(() => {
    const element = place.current;
    if (element === null) return undefined;
    const made = (plot.current = makePlot(element, look));
    const sizes = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height: look.height }));
    sizes.observe(element);
    return () => {
      sizes.disconnect();
      made.destroy();
    };
  }, []);
  useEffect(() => plot.current?.setData([atMs.map((ms) => ms / 1_000), ...lines]), [atMs]);
  return h("div", { ref: place, class: "chart", role: "img", "aria-label": look.label });
}

const OF_CLUSTER: Look = {
  label: "CPU and memory over time",
  height: 200,
  colours: ["accent", "good"],
  format: percent,
  leastTop: 0.1,
  steps: [0.02, 0.05, 0.1, 0.2, 0.5, 1],
};
const CPU: Look = {
  label: "CPU over time",
  height: 150,
  colours: ["accent", "bad"],
  format: (millis) => formatCpus(Math.round(millis)),
  leastTop: 100,
};
const MEMORY: Look = {
  label: "Memory over time",
  height: 150,
  colours: ["good", "bad"],
  format: formatBytes,
  leastTop: 2 ** 20,
  steps: POWERS_OF_TWO,
};

export function ClusterChart(): ComponentChildren {
  const { answer } = usePolled(useVisit().connection, "history", {}, () => 5_000);
  const { atMs = [], cpuShare = [], memoryShare = [] } = answer ?? {};
  return h(
    "section",
    null,
    h("h2", null, "Use by containers, up to a day"),
    h(
      "p",
      null,
      h("span", { class: "key cpu" }, `CPU ${percent(cpuShare.at(-1) ?? 0)}`),
      h("span", { class: "key" }, `Memory ${percent(memoryShare.at(-1) ?? 0)}`),
    ),
    h(Plot, { look: OF_CLUSTER, atMs, lines: [cpuShare, memoryShare] }),
  );
}

/** A limit of 0 means none. */
export function ContainerCharts({
  cpuLimitMillis,
  id,
  memoryLimitBytes,
}: {
  id: string;
  cpuLimitMillis: number;
  memoryLimitBytes: number;
}): ComponentChildren {
  const { answer, error } = usePolled(
    useVisit().connection,
    "containerHistory",
    { nameOrId: id },
    () => 5_000,
  );
  if (answer === undefined) return h("p", { class: "quiet" }, error ?? "Loading…");
  if (answer.atMs.length < 2)
    return h(
      "p",
      { class: "quiet" },
      `There are no graphs yet. Running containers are sampled every ${formatAge(answer.everyMs)}.`,
    );
  const chart = (
    name: string,
    look: Look,
    values: number[],
    limit: number,
    unit: string,
  ): ComponentChildren => {
    // A limit far above the use would flatten the line.
    const isNear = limit > 0 && Math.max(...values) > limit / 4;
    return h(
      "div",
      null,
      h(
        "p",
        null,
        h("strong", null, name),
        ` ${look.format(values.at(-1) ?? 0)}${limit > 0 ? ` of ${look.format(limit)}` : ""}${unit}`,
      ),
      h(Plot, { look, atMs: answer.atMs, lines: [values, values.map(() => (isNear ? limit : null))] }),
    );
  };
  return h(
    "div",
    { class: "pair" },
    chart("CPU", CPU, answer.cpuMillis, cpuLimitMillis, " cores"),
    chart("Memory", MEMORY, answer.memoryBytes, memoryLimitBytes, ""),
  );
}
