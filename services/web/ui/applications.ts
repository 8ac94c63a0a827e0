/** The list of applications, each with its services and jobs. */

import { type ComponentChildren, h } from "preact";

import type { RouteInfo } from "../../../proto/gen/godwit/v1/ingress.ts";
import type { WorkloadRow } from "../../../proto/gen/godwit/v1/overview.ts";
import { harmless } from "../../../shared/text/harmless.ts";
import { ago, linkTo, stateWord, table } from "./widgets.ts";
import { routeLink, useRoutes } from "./routes.ts";
import { useScreen } from "./screen.ts";

const row = (one: WorkloadRow): ComponentChildren[] => [
  linkTo(one.kind, one.name),
  [stateWord(one.state), one.message && h("div", { class: "quiet" }, harmless(one.message))],
  one.kind === "service"
    ? `${one.available} of ${one.replicas} replicas`
    : ["job", one.schedule && [", ", h("code", null, one.schedule)]],
  one.image,
  one.revision,
  one.startedAtMs > 0 && ago(one.startedAtMs),
];

function card(key: string, rows: readonly WorkloadRow[], routes: readonly RouteInfo[]): ComponentChildren {
  const { application = "", project = "" } = rows[0] ?? {};
  const services = new Set(rows.filter(({ kind }) => kind === "service").map(({ name }) => name));
  const own = routes.filter(({ isService, name }) => isService && services.has(name));
  const title = application || `Other services and jobs of ${project}`;
  return h(
    "section",
    { key, class: "card application", "aria-label": application ? `${application} of ${project}` : title },
    h(
      "div",
      { class: "title" },
      h("h2", null, title),
      application && h("span", { class: "quiet" }, `project ${project}`),
    ),
    own.length > 0 && h("p", { class: "actions routes" }, own.map(routeLink)),
    table(
      `Components of ${title}`,
      ["Name", "State", "Runs as", "Image", "Revision", "Started"],
      rows.map(row),
      "stacks",
    ),
  );
}

export function Applications(): ComponentChildren {
  const { head, isSearching, page, pager } = useScreen("workloads", "Application, service, job or project");
  const { answer, error } = useRoutes("");
  const list = page?.workloads;
  return [
    head,
    list && [
      Array.from(
        Map.groupBy(list.rows, ({ application, project }) => `${project}/${application}`),
        ([key, rows]) => card(key, rows, answer?.routes ?? []),
      ),
      list.matching === 0 &&
        h("p", { class: "note" }, isSearching ? "Nothing matches." : "There are no services or jobs yet."),
      error && h("p", { class: "quiet note" }, `Routes cannot be listed: ${error}`),
      pager("Services and jobs", list.matching, list.perPage),
    ],
  ];
}
