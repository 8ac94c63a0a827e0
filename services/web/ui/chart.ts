/** The chart of the cluster's use over the last day. */

import { type ComponentChildren, h } from "preact";
import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";

import { usePolled, useVisit } from "./hooks.ts";
import { percent } from "./parts.ts";

const HEIGHT = 200;

function makePlot(place: HTMLElement): uPlot {
  const colour = (name: string) => () => getComputedStyle(place).getPropertyValue(`--${name}`);
  const axis = {
    stroke: colour("quiet"),
    grid: { stroke: colour("line"), width: 1 },
    ticks: { show: false },
  };
  const line = (label: string, name: string): uPlot.Series => ({
    label,
    stroke: colour(name),
    width: 2,
    points: { show: false },
  });
  const options: uPlot.Options = {
    width: place.clientWidth,
    height: HEIGHT,
    series: [{}, line("CPU", "accent"), line("Memory", "good")],
    scales: { y: { range: (_, __, most) => [0, Math.max(0.1, 1.1 * most)] } },
    axes: [axis, { ...axis, values: (_, shares) => shares.map(percent) }],
    legend: { show: false },
    cursor: { show: false },
  };
  return new uPlot(options, [[], [], []], place);
}

export function Chart(): ComponentChildren {
  const { answer } = usePolled(useVisit().connection, "history", {}, () => 5_000);
  const place = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  useEffect(() => {
    const element = place.current;
    if (element === null) return undefined;
    const made = (plot.current = makePlot(element));
    const sizes = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height: HEIGHT }));
    sizes.observe(element);
    return () => {
      sizes.disconnect();
      made.destroy();
    };
  }, []);
  useEffect(() => {
    if (answer)
      plot.current?.setData([answer.atMs.map((ms) => ms / 1_000), answer.cpuShare, answer.memoryShare]);
  }, [answer]);
  const now = (shares: readonly number[] = []): string => percent(shares.at(-1) ?? 0);
  return h(
    "section",
    null,
    h("h2", null, "Use by containers, up to a day"),
    h(
      "p",
      null,
      h("span", { class: "key cpu" }, `CPU ${now(answer?.cpuShare)}`),
      h("span", { class: "key" }, `Memory ${now(answer?.memoryShare)}`),
    ),
    h("div", { ref: place, class: "chart", role: "img", "aria-label": "CPU and memory over time" }),
  );
}
