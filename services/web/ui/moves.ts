/** Shows moves: the rounds of one that is under way, and the blackout of one that is done. */

import { type ComponentChildren, h } from "preact";

import type { MigrationInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { formatAge, formatBytes, formatDuration } from "../../../shared/text/quantity.ts";
import { linkTo } from "./widgets.ts";

const PHASES = ["freeze", "dump", "transfer", "restore", "resume"] as const;

export const isUnderWay = ({ state }: MigrationInfo): boolean => state === "running" || state === "switched";

function progress({ bytesDone, bytesTotal, copy, phase }: MigrationInfo): ComponentChildren {
  const bytes = bytesTotal > 0 ? `, ${formatBytes(bytesDone)} of ${formatBytes(bytesTotal)}` : "";
  return [
    h("progress", { "aria-label": "Progress", ...(bytesTotal > 0 && { value: bytesDone / bytesTotal }) }),
    h("p", null, `${phase || "starting"}${copy?.round ? `, round ${copy.round}` : ""}${bytes}`),
  ];
}

function outcome({ asleep, error, figures, state }: MigrationInfo): ComponentChildren {
  if (state !== "finished" || figures === undefined) return h("p", { class: "bad" }, `${state}: ${error}`);
  const { blackoutMs, rounds, sentBytes, totalMs, verified } = figures;
  if (asleep === true) return h("p", null, `asleep, ${formatBytes(sentBytes)} in ${formatDuration(totalMs)}`);
  const parts = PHASES.map((name) => ({ name, ms: figures[`${name}Ms`] })).map((one) => ({
    ...one,
    text: `${one.name} ${formatDuration(one.ms)}`,
  }));
  return [
    h(
      "div",
      { class: "phases", role: "img", "aria-label": parts.map(({ text }) => text).join(", ") },
      parts.map(({ ms, name, text }) => h("span", { class: name, style: { flexGrow: ms }, title: text })),
    ),
    h(
      "p",
      null,
      h("strong", null, `blackout ${formatDuration(blackoutMs)}`),
      h("br", null),
      `${rounds} ${rounds === 1 ? "round" : "rounds"}, ${formatBytes(sentBytes)} in ${formatDuration(totalMs)}${verified ? ", verified" : ""}`,
    ),
  ];
}

export function Moves({ moves }: { moves: readonly MigrationInfo[] }): ComponentChildren {
  const item = (move: MigrationInfo): ComponentChildren =>
    h(
      "li",
      { key: move.id },
      h(
        "div",
        { class: "title" },
        h("span", null, linkTo("container", move.containerId, move.container), ` ${move.from} → ${move.to}`),
        h("small", { class: "quiet" }, `${move.reason}, ${formatAge(Date.now() - move.startedAtMs)}`),
      ),
      isUnderWay(move) ? progress(move) : outcome(move),
    );
  return h(
    "section",
    { class: "moves", "aria-label": "Moves" },
    h("h2", null, "Moves"),
    moves.length === 0
      ? h("p", { class: "quiet" }, "Nothing has moved yet.")
      : h("ol", null, moves.map(item)),
  );
}
