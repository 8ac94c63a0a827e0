/** Collects the warnings that `godwit status` and the web UI show, and says who may read each. */

import { projectOfSpec } from "../../proto/contract/rights.ts";
import { type Scheduler, someOf } from "../../scheduler/mod.ts";
import { sight } from "./access/scope.ts";
import type { StateContainer } from "./view/container.ts";

export interface Warning {
  readonly text: string;
  /** The viewers of these projects may read it, and those of the whole cluster. Undefined means that everybody may. */
  readonly projects?: readonly string[];
}

/** The names of lost nodes, and of what is in trouble only because of them. */
export type Explained = Readonly<
  Record<"jobs" | "nodes" | "routes" | "schedulers" | "services", ReadonlySet<string>>
>;

/** @param containers the containers that may be waiting for a node */
export function warningsOf(
  scheduler: Pick<Scheduler, "failover" | "ingress" | "jobs" | "placement" | "services" | "state">,
  containers: readonly StateContainer[],
  status: ReturnType<Scheduler["status"]>,
  explained?: Explained,
): Warning[] {
  // The scheduler's warnings name containers of all projects.
  const warnings: Warning[] = status.warnings.map((text) => ({ text, projects: [] }));
  const nodes = Object.entries(scheduler.state().nodes);
  if (nodes.length === 0) warnings.push({ text: "no node has joined yet" });
  const versions = Map.groupBy(nodes, ([, node]) => node.info?.godwitVersion ?? "");
  if (versions.size > 1) {
    const each = Array.from(
      versions,
      ([version, some]) => `${version} on ${someOf(some.map(([name]) => name).sort())}`,
    );
    warnings.push({ text: `the nodes run different versions of Godwit: ${each.sort().join("; ")}` });
  }
  const waiting = containers
    .filter(({ allocation, placementFailure }) => placementFailure !== "" && allocation === undefined)
    .map(({ id, placementFailure, spec }) => ({
      text: `container ${spec?.name ?? id} is waiting for a node: ${placementFailure}`,
      projects: [projectOfSpec(spec) ?? ""],
    }));
  return [
    ...warnings,
    ...scheduler.failover.warnings(),
    ...scheduler.placement.portWarnings(),
    ...scheduler.placement.ruleWarnings(),
    ...scheduler.services.warnings(explained?.services),
    ...scheduler.jobs.warnings(explained?.jobs),
    ...(explained?.routes.size ? [] : scheduler.ingress.warnings()),
    ...waiting,
  ];
}

/** Returns the warnings that the caller may read. */
export function visibleTexts(warnings: readonly Warning[]): string[] {
  const sees = sight();
  return warnings
    .filter(({ projects }) => projects === undefined || sees(undefined) || projects.some(sees))
    .map(({ text }) => text);
}
