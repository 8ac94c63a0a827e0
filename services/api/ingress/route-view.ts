/** Describes routes for `route ls`, and warns of those with a problem. Pure. */

import type { RouteInfo } from "../../../proto/gen/godwit/v1/ingress.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { HealthState, Route } from "../../../proto/gen/godwit/v1/spec.ts";
import { type DeepReadonlyState, type DeclaredRoute, someOf } from "../../../scheduler/mod.ts";
import { containerState, type StateContainer } from "../view/container.ts";
import { summaryOf, validityProblem } from "./certificates.ts";
import type { Findings } from "./scripts.ts";
import type { CheckedSites } from "./sites.ts";

export interface Situation {
  readonly sites: CheckedSites;
  /** Why no route is served. */
  readonly outage: string;
  /** Why the proxy takes no configuration. It may quote any project's routes. */
  readonly failure: string;
  /** The proxy has the present routes. */
  readonly isCurrent: boolean;
  readonly findings: Findings | undefined;
}

export const stateOf = ({ nodes }: DeepReadonlyState, container: StateContainer) =>
  containerState(container, nodes[container.allocation?.node ?? ""]?.state === NodeState.LOST);

const leafOf = ({ findings, sites }: Situation, host: string) =>
  sites.faults.has(host) ? undefined : (sites.leaves.get(host) ?? findings?.leaves.get(host));

function certificateProblem(situation: Situation, host: string, nowMs: number): string {
  const { findings, sites } = situation;
  const leaf = leafOf(situation, host);
  const failure = sites.leaves.has(host) ? undefined : findings?.failures.get(host);
  const problems = [
    leaf && validityProblem(leaf, nowMs),
    failure && `its certificate cannot be ${leaf ? "renewed" : "obtained"}: ${failure}`,
  ];
  return sites.faults.get(host) ?? problems.filter(Boolean).join("; ");
}

/** A service is as healthy as its best replica. Without a health check, nobody knows whether a container listens. */
function healthOf(state: DeepReadonlyState, containers: readonly StateContainer[]): string {
  const each = containers.map((one) => {
    const condition = stateOf(state, one);
    if (condition !== "running" && condition !== "migrating") return condition;
    if (one.allocation?.health === HealthState.UNHEALTHY) return "unhealthy";
    if (!one.allocation?.readyAtMs) return "starting";
    return one.allocation.health === HealthState.HEALTHY ? "healthy" : "running";
  });
  return (
    (["healthy", "running", "asleep", "starting", "unhealthy"] as const).find((health) =>
      each.includes(health),
    ) ?? "down"
  );
}

export function routeInfo(
  state: DeepReadonlyState,
  situation: Situation,
  route: DeclaredRoute,
  containers: readonly StateContainer[],
  nowMs: number,
): RouteInfo {
  const { host, isService, name, path, project } = route;
  const [failure, outage] = [situation.failure, route.problem || situation.outage];
  const leaf = leafOf(situation, host);
  return {
    ...{ route: Route.create(route), project, name, isService, url: `https://${host}${path}` },
    health: outage !== "" || leaf === undefined ? "not served" : healthOf(state, containers),
    certificate: leaf && summaryOf(leaf),
    problem:
      outage ||
      certificateProblem(situation, host, nowMs) ||
      (failure && 'the proxy takes no changes: see "godwit ingress show"') ||
      (leaf ? "" : "it waits for its certificate"),
  };
}

export function routeWarnings(situation: Situation, nowMs: number): { text: string; projects: string[] }[] {
  const { failure, outage, sites } = situation;
  const owners = new Map(sites.routes.map(({ host, project }) => [host, project]));
  if (outage !== "")
    return owners.size === 0
      ? []
      : [{ text: `no route is served, because ${outage}`, projects: [...new Set(owners.values())] }];
  const troubled = [...owners]
    .map(([host, project]) => ({ host, project, problem: certificateProblem(situation, host, nowMs) }))
    .filter(({ problem }) => problem !== "");
  const warnings = Array.from(
    Map.groupBy(troubled, ({ project }) => project),
    ([project, [first, ...others]]) => {
      const more =
        others.length === 0 ? "" : `; see "godwit route ls" for ${someOf(others.map(({ host }) => host))}`;
      return { text: `route ${first?.host}: ${first?.problem}${more}`, projects: [project] };
    },
  );
  return failure === "" ? warnings : [{ text: failure, projects: [] }, ...warnings];
}
