/** Chooses what every screen of the web UI shows first: lost hosts, failed roll-outs, failed jobs and warnings. */

import type { Attention, WorkloadRow } from "../../../proto/gen/godwit/v1/overview.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { summedUp } from "../../text/warnings.ts";
import { sight } from "../access/scope.ts";
import { visibleTexts, type Warning } from "../warnings.ts";
import { type Loss, visibleLoss } from "./loss.ts";

const MAX_TROUBLED = 5;
const MAX_LINES = 30;
/** Every waiting container has a warning, and summing up tens of thousands would hold the scheduler up. */
const MAX_SUMMED = 2_000;

export const silentSchedulers = (schedulers: ReturnType<Scheduler["schedulers"]>): Warning[] =>
  schedulers.filter(({ role }) => role === "silent").map(({ id }) => ({ text: `scheduler ${id} is silent` }));

export function attentionOf(
  workloads: readonly WorkloadRow[],
  warnings: readonly Warning[],
  loss?: Loss,
): Attention {
  const sees = sight();
  const own = workloads.filter(({ project }) => sees(project));
  const troubled = own.filter(
    (row) => row.troubled && !loss?.explained[row.kind === "job" ? "jobs" : "services"].has(row.name),
  );
  const services = own.filter(({ kind }) => kind === "service");
  const shown = troubled.slice(0, MAX_TROUBLED);
  // A row has the reason too, so the warning about it would only repeat that.
  const isRepeat = (text: string): boolean =>
    shown.some(
      ({ kind, message, name }) =>
        text.startsWith(`${kind} ${name} `) && message !== "" && text.endsWith(message),
    );
  const texts = visibleTexts(warnings).filter((text) => !isRepeat(text));
  const lines = summedUp([...new Set(texts.slice(0, MAX_SUMMED))]);
  return {
    troubled: shown,
    troubledTotal: troubled.length,
    warnings: lines.slice(0, MAX_LINES),
    warningsLeftOut: Math.max(0, lines.length - MAX_LINES) + Math.max(0, texts.length - MAX_SUMMED),
    servicesSteady: services.filter(({ state }) => state === "steady").length,
    servicesTotal: services.length,
    loss: loss && visibleLoss(loss),
  };
}
