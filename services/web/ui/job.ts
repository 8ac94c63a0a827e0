/** The panel of one job: its schedule, its runs and their output. */

import { type ComponentChildren, h } from "preact";
import { useState } from "preact/hooks";

import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import type { JobRunInfo } from "../../../proto/gen/godwit/v1/job.ts";
import { harmless } from "../../../shared/text/harmless.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { useAction, usePolled, useVisit } from "./hooks.ts";
import { Logs } from "./logs.ts";
import { ago, button, Confirm, facts, linkTo, Panel, stateWord, status, table } from "./widgets.ts";

export function JobPanel({ name: wanted }: { name: string }): ComponentChildren {
  const { connection, may } = useVisit();
  const { answer: job, error } = usePolled(connection, "inspectJob", { name: wanted }, () => 1_000);
  const [act, outcome] = useAction();
  const [asked, setAsked] = useState<"runJob" | "stopJob">();
  const [chosen, setChosen] = useState<number>();
  if (job?.spec === undefined) return h(Panel, { title: wanted }, h("p", null, error ?? "Loading…"));

  const { message, name, nextRunAtMs, runs, skipped, state, suspended } = job;
  const { after, manual, retries, schedule, template, timeoutSeconds, timeZone } = job.spec;
  const project = template?.project || DEFAULT_PROJECT;
  const mayRead = may("logs", project);
  const hasStarted = ({ attempts }: JobRunInfo): boolean =>
    attempts.some(({ startedAtMs }) => startedAtMs > 0);
  const row = (run: JobRunInfo): ComponentChildren[] => [
    run.container ? linkTo("container", run.container, String(run.number)) : run.number,
    [stateWord(run.state), run.message && h("div", { class: "quiet" }, harmless(run.message))],
    [ago(run.createdAtMs), h("span", { class: "quiet" }, ` (${run.cause})`)],
    run.endedAtMs > 0 && formatDuration(run.endedAtMs - (run.attempts[0]?.startedAtMs || run.createdAtMs)),
    run.attempts.length,
    run.exitCode,
    ...(mayRead
      ? [hasStarted(run) && button(`Output of ${run.number}`, () => setChosen(run.number), "small")]
      : []),
  ];
  const order = (call: "runJob" | "stopJob"): void => {
    setAsked(undefined);
    setChosen(undefined);
    act(() => connection.call(call, { name }).then(() => ""));
  };
  const shown = runs.find(({ number }) => number === chosen) ?? runs.findLast(hasStarted);
  const attempt = 1 + (shown?.attempts.findLastIndex(({ startedAtMs }) => startedAtMs > 0) ?? 0);
  return h(
    Panel,
    { title: name },
    may("run", project) &&
      h(
        "p",
        { class: "actions" },
        asked === undefined
          ? [
              button("Run now", () => setAsked("runJob")),
              runs.some(({ endedAtMs }) => endedAtMs === 0) && button("Stop", () => setAsked("stopJob")),
            ]
          : h(Confirm, {
              label: `Yes, ${asked === "runJob" ? "run" : "stop"} ${name}`,
              onYes: () => order(asked),
              onNo: () => setAsked(undefined),
            }),
      ),
    status(outcome, error),
    facts([
      ["State", [stateWord(state), ` ${harmless(message)}`]],
      ["Project", project],
      ["Image", template?.image],
      [
        "Runs",
        schedule
          ? [h("code", null, schedule), ` (${timeZone || "UTC"})`]
          : manual
            ? "only when asked"
            : "once for each revision",
      ],
      ["Next run", suspended ? "suspended" : nextRunAtMs > 0 && new Date(nextRunAtMs).toLocaleString()],
      ["Skipped", skipped],
      ["Starts after", after.map((one) => one.name).join(", ")],
      ["Retries", retries > 0 && retries],
      ["Time limit", timeoutSeconds > 0 && formatDuration(1_000 * timeoutSeconds)],
    ]),
    h("h3", null, "Runs"),
    runs.length === 0
      ? h("p", { class: "quiet" }, "It has not run yet.")
      : table(
          "Runs",
          ["Run", "State", "Began", "Took", "Attempts", "Exit code", ...(mayRead ? ["Output"] : [])],
          runs.toReversed().map(row),
        ),
    mayRead &&
      shown && [
        h("h3", null, `Output of run ${shown.number}${attempt > 1 ? `, attempt ${attempt}` : ""}`),
        h(Logs, {
          key: `${shown.number} ${attempt}`,
          call: "jobLogs",
          of: { name, run: shown.number, attempt },
        }),
      ],
  );
}
