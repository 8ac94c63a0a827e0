/** Draws the steps of a move as HTML without scripts. Pure. */

import type { MigrationInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { BlackoutTrace } from "../../../proto/gen/godwit/v1/spec.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { oneLine } from "../../local/say.ts";

const STYLE = `:root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif; }
body { max-width: 70rem; margin: 2rem auto; padding: 0 1rem; }
table { width: 100%; border-collapse: collapse; }
th, td { padding: 0.2rem 0.8rem 0.2rem 0; border-bottom: 1px solid #8884; text-align: left; }
td:nth-child(3) { text-align: right; font-variant-numeric: tabular-nums; }
td:last-child { width: 50%; }
td div { min-width: 1px; height: 1em; }
.source { background: #3b7dd8; }
.target { background: #2f9e63; }`;

/** Escapes text for HTML. The names of the steps come from hosts, and are not trusted. */
const text = (given: string): string =>
  oneLine(given).replace(/[&<>"']/g, (sign) => `&#${sign.charCodeAt(0)};`);

interface TracedStep {
  readonly side: "source" | "target";
  readonly node: string;
  readonly name: string;
  readonly atMs: number;
  readonly ms: number;
}

const sumOf = (steps: readonly { readonly ms: number }[]): number =>
  steps.reduce((sum, { ms }) => sum + ms, 0);

/** Returns the steps of the blackout in their order, each with its beginning. */
export function stepsOf({ from, to }: MigrationInfo, trace: BlackoutTrace): TracedStep[] {
  let endMs = 0;
  return (["source", "target"] as const).flatMap((side) =>
    trace[side].map(({ ms, name }) => ({
      side,
      node: side === "source" ? from : to,
      name,
      atMs: (endMs += ms) - ms,
      ms,
    })),
  );
}

/** Returns the steps of the whole move, with the blackout as one. There are none if the trace has only the blackout. */
export function wholeStepsOf(info: MigrationInfo, trace: BlackoutTrace): TracedStep[] {
  if (trace.before === undefined) return [];
  const timed = [...trace.before.list, { name: "blackout", ms: sumOf(stepsOf(info, trace)) }];
  const ms = Math.max(0, (info.figures?.totalMs ?? 0) - sumOf(timed));
  return stepsOf(info, {
    source: [...timed, { name: "clean up, and end the move in the log", ms }],
    target: [],
  });
}

function tableOf(steps: readonly TracedStep[]): string {
  const share = (ms: number): string => `${((100 * ms) / (sumOf(steps) || 1)).toFixed(2)}%`;
  const rows = steps.map(
    ({ atMs, ms, name, node, side }) =>
      `<tr><td>${text(node)}<td>${text(name)}<td>${ms.toFixed(1)}<td><div class="${side}" style="margin-left: ${share(atMs)}; width: ${share(ms)}"></div>`,
  );
  return ["<table>", "<tr><th>Host<th>Step<th>ms<th>When", ...rows, "</table>"].join("\n");
}

export function tracePage(info: MigrationInfo, trace: BlackoutTrace): string {
  const [steps, whole] = [stepsOf(info, trace), wholeStepsOf(info, trace)];
  const title = text(
    `${info.container}, ${info.from} → ${info.to}: blackout of ${sumOf(steps).toFixed(1)} ms`,
  );
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>
${STYLE}
</style>
<h1>${title}</h1>
<p>Move ${text(info.id)}, with ${formatBytes(info.figures?.memoryBytes ?? 0)} of memory. Each host has timed its own steps. The target may begin
before the source has heard that it has everything, so the source's last step can overlap the target's first ones.
A round trip is shown as the shortest that the host has measured; a longer wait counts for the step before it.
${tableOf(steps)}
${whole.length === 0 ? "" : `<h2>The whole move: ${sumOf(whole).toFixed(0)} ms</h2>\n${tableOf(whole)}`}
</html>
`;
}
