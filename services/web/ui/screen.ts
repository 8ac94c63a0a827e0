/** The lists of hosts, applications and volumes share these parts: totals, failures and warnings, search and paging. */

import { type ComponentChildren, h } from "preact";
import { useState } from "preact/hooks";

import type { OverviewPage } from "../../../proto/gen/godwit/v1/api.ts";
import type { Attention, WorkloadRow } from "../../../proto/gen/godwit/v1/overview.ts";
import { harmless } from "../../../shared/text/harmless.ts";
import { useAction, usePolled, useVisit } from "./hooks.ts";
import { lossNotice } from "./loss.ts";
import { isUnderWay } from "./moves.ts";
import { button, count, linkTo, status } from "./widgets.ts";

const OPEN_WARNINGS = 4;
const TROUBLES: Readonly<Record<string, string>> = {
  "rolled-back": "Roll-out failed and was rolled back",
  "rolling-back": "Roll-out failed and is being rolled back",
  paused: "Roll-out failed and is paused",
  "rolling-out": "Roll-out is overdue",
};

function trouble({ available, kind, message, name, replicas, state }: WorkloadRow): ComponentChildren {
  const what =
    kind === "job"
      ? state === "failed"
        ? "Last run failed"
        : "A run is stuck"
      : (TROUBLES[state] ?? `${available} of ${replicas} replicas are available`);
  return h(
    "li",
    { key: kind + name },
    linkTo(kind, name),
    " ",
    h("strong", null, what),
    message && `: ${harmless(message)}`,
  );
}

/** The API acknowledges only the losses of projects in which the user may run containers. */
function Acknowledge(): ComponentChildren {
  const { connection, mayRun } = useVisit();
  const [act, outcome] = useAction();
  if (!mayRun) return undefined;
  const work = async (): Promise<string> => {
    const { losses } = await connection.call("acknowledgeLosses", {});
    return `Acknowledged: ${count(losses.length, "failover")}.`;
  };
  return [
    h(
      "div",
      { class: "actions" },
      button("Acknowledge the losses", () => act(work)),
    ),
    status(outcome),
  ];
}

function attention({
  loss,
  troubled,
  troubledTotal,
  warnings,
  warningsLeftOut,
}: Attention): ComponentChildren {
  const lines = (texts: readonly string[]) =>
    h(
      "ul",
      null,
      texts.map((text) => h("li", null, harmless(text))),
    );
  const [others, rest] = [troubledTotal - troubled.length, warnings.slice(OPEN_WARNINGS)];
  return [
    loss && lossNotice(loss),
    troubledTotal > 0 &&
      h(
        "section",
        { class: "notice failures", "aria-label": "Failures" },
        h("h2", null, count(troubledTotal, "failure")),
        h(
          "ul",
          null,
          troubled.map(trouble),
          others > 0 &&
            h("li", null, h("a", { href: "#/applications" }, `and ${others.toLocaleString("en")} more`)),
        ),
      ),
    warnings.length > 0 &&
      h(
        "section",
        { class: "notice", "aria-label": "Warnings" },
        h("h2", null, count(warnings.length + warningsLeftOut, "warning")),
        lines(warnings.slice(0, OPEN_WARNINGS)),
        rest.length > 0 && h("details", null, h("summary", null, `${rest.length} more`), lines(rest)),
        warnings.some((text) => text.includes("failover --ack")) && h(Acknowledge, null),
        warningsLeftOut > 0 &&
          h("p", null, h("code", null, "godwit status"), " has those that are not listed here."),
      ),
  ];
}

const figure = (part: number, whole: number, label: string, isBad = false): ComponentChildren =>
  h(
    "p",
    { class: "figure" },
    h("strong", { class: isBad && part < whole ? "bad" : "" }, part.toLocaleString("en")),
    ` of ${whole.toLocaleString("en")} ${label}`,
  );

export interface Screen {
  readonly page: OverviewPage | undefined;
  readonly isSearching: boolean;
  /** This goes above the list. Until the first answer, it says that the page is loading. */
  readonly head: ComponentChildren;
  readonly pager: (things: string, matching: number, perPage: number) => ComponentChildren;
}

/** @param searched tells the user what the search looks at */
export function useScreen(list: "volumes" | "workloads" | undefined, searched: string): Screen {
  const [{ search, skip }, setWanted] = useState({ search: "", skip: 0 });
  const { answer: page, error } = usePolled(
    useVisit().connection,
    "overview",
    { byCause: true, list, search, skip },
    (last) => (list === undefined && last.migrations.some(isUnderWay) ? 250 : 1_000),
  );
  const onInput = ({ target }: Event): void =>
    setWanted({ search: (target as HTMLInputElement).value, skip: 0 });
  const pager: Screen["pager"] = (things, matching, perPage) =>
    (matching > perPage || skip > 0) &&
    h(
      "p",
      { class: "actions" },
      button("Previous", () => setWanted({ search, skip: Math.max(0, skip - perPage) })),
      button("Next", () => setWanted({ search, skip: skip + perPage < matching ? skip + perPage : skip })),
      `${things} ${Math.min(skip + 1, matching)} to ${Math.min(skip + perPage, matching)} of ${matching}`,
    );
  const { servicesSteady = 0, servicesTotal = 0 } = page?.attention ?? {};
  const head =
    page === undefined
      ? h("p", null, error ?? "Loading…")
      : [
          h(
            "div",
            { class: "summary" },
            figure(page.hostsReady, page.hostsTotal - (page.hostsOff ?? 0), "hosts ready", true),
            page.hostsOff !== undefined && figure(page.hostsOff, page.hostsTotal, "hosts off"),
            figure(page.containersRunning, page.containersTotal, "containers running"),
            servicesTotal > 0 &&
              figure(
                servicesSteady,
                servicesTotal,
                "services steady",
                page.attention?.troubledTotal !== 0 || page.attention.loss !== undefined,
              ),
            h("input", { type: "search", "aria-label": "Search", placeholder: searched, onInput }),
          ),
          page.attention && attention(page.attention),
        ];
  return { page, isSearching: search.trim() !== "", head, pager };
}
