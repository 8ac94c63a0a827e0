/** Describes every metric, as the API and the agent register them. */

import { registeredMetrics } from "../compat/spoken/interfaces.ts";
import { REPOSITORY } from "../compat/tree.ts";
import { code, table } from "./markdown.ts";

export async function metricsPage(): Promise<string[]> {
  const registered = await registeredMetrics(REPOSITORY);
  const tableOf = (part: string): string =>
    table(
      ["metric", "type", "labels", "meaning"],
      registered
        .filter((one) => one.part === part)
        .map(({ metric }) => metric)
        .toSorted((a, b) => (a.name < b.name ? -1 : 1))
        .map(({ help, labelNames, name, type }) => [code(name), type, labelNames.map(code).join(", "), help]),
    );
  return [
    "# Metrics",
    "A daemon serves these for Prometheus at `/metrics` if [`metricsListen`](configuration.md) is set, together with Node's usual `process_*` and\n`nodejs_*` metrics. [Monitoring](../monitoring.md) has alerts and a dashboard.",
    "## Schedulers",
    "Only the leader reports the metrics of nodes, containers, moves, backups, hooks and warnings, so that a sum counts them once.",
    tableOf("api"),
    "## Agents",
    tableOf("agent"),
  ];
}
