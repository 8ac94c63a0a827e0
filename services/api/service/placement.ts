/** Handles the API's calls about placement: plans, node labels, projects and the cluster's default. */

import type {
  ListProjectsResponse,
  NodeSummary,
  PlacementDefault,
  PlacementReport,
  ProjectInfo,
  ProjectRef,
  RunRequest,
  SetNodeLabelsRequest,
  SetProjectRequest,
} from "../../../proto/gen/godwit/v1/api.ts";
import { PlacementStrategy } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { ProjectView, Scheduler } from "../../../scheduler/mod.ts";
import { may } from "../access/scope.ts";
import { authorizeSpec } from "../access/specs.ts";
import { findNode } from "../find.ts";
import { containerWithImageVolumes } from "../image-volumes.ts";
import { callLimitsOf } from "../../../proto/contract/call-limits.ts";
import { lookUp } from "../../../proto/contract/lookup.ts";
import { nodeSummary } from "../view/node.ts";
import { type Handlers, inCluster, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

export class PlacementService {
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  async planRun(request: RunRequest): Promise<PlacementReport> {
    if (request.spec === undefined) throw new GodwitError("invalid", "the request has no spec");
    const spec = containerWithImageVolumes(this.#scheduler, authorizeSpec(this.#scheduler, request.spec));
    const view = this.#scheduler.containers.plan(spec);
    return {
      node: view.node ?? "",
      why: view.why,
      notice: view.notices.join("; ") || undefined,
      nodes: view.nodes.map(({ fits, node, reasons, remark }) => ({
        node,
        canMove: fits,
        reasons: [...reasons],
        remark,
      })),
      reasons: view.reasons.map((count) => ({ ...count })),
      preemption: view.preemption.map(({ container, node, to }) => ({ container, node, to: to ?? "" })),
    };
  }

  async setNodeLabels({ node, remove, set }: SetNodeLabelsRequest): Promise<NodeSummary> {
    const { name } = findNode(this.#scheduler.state(), node);
    await this.#scheduler.placement.setNodeLabels(name, set, remove);
    const state = this.#scheduler.state();
    const found = Object.hasOwn(state.nodes, name) ? state.nodes[name] : undefined;
    if (found === undefined) throw new GodwitError("not-found", `node ${name} was removed in the meantime`);
    return nodeSummary(state, name, found, this.#scheduler.runtime().node(name));
  }

  async listProjects(): Promise<ListProjectsResponse> {
    return {
      projects: this.#scheduler.placement
        .projects()
        .filter(({ name }) => may("view", name))
        .map(projectInfo),
    };
  }

  async setProject({ name, noOutbound, ...limits }: SetProjectRequest): Promise<ProjectInfo> {
    const { placement } = this.#scheduler;
    const project = await placement.setProject(name, definedOf(limits), noOutbound);
    const warnings = placement.ruleWarnings().filter(({ projects }) => projects.includes(name));
    const unserved = this.#scheduler.ingress
      .routes()
      .filter((route) => route.project === name && route.problem !== "")
      .map((route) => `a route of ${route.name} is not served: ${route.problem}`);
    const notices = [...warnings.map(({ text }) => text), ...unserved];
    return { ...projectInfo(project), notice: notices.join("\n") || undefined };
  }

  async removeProject({ name }: ProjectRef): Promise<ProjectInfo> {
    const named = this.#scheduler.placement.projects().map((one) => ({ name: one.name }));
    lookUp(named, name, "project", "'godwit project ls' lists them");
    await this.#scheduler.placement.removeProject(name);
    const project = this.#scheduler.placement.projects().find((one) => one.name === name);
    return project === undefined ? { name, limits: undefined, used: undefined } : projectInfo(project);
  }

  async placementDefault(): Promise<PlacementDefault> {
    const { defaultStrategy } = this.#scheduler.state();
    return {
      strategy:
        defaultStrategy === PlacementStrategy.PACK ? PlacementStrategy.PACK : PlacementStrategy.SPREAD,
    };
  }

  async setPlacementDefault({ strategy }: PlacementDefault): Promise<PlacementDefault> {
    if (strategy !== PlacementStrategy.PACK && strategy !== PlacementStrategy.SPREAD)
      throw new GodwitError("invalid", "unknown placement strategy; use spread or pack");
    await this.#scheduler.placement.setPlacementDefault(strategy);
    return this.placementDefault();
  }
}

type Defined<T> = { [K in keyof T]?: Exclude<T[K], undefined> };
const definedOf = <T extends object>(given: T): Defined<T> =>
  Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) as Defined<T>;

const projectInfo = ({ domains, isolated, limits, name, noOutbound, used }: ProjectView): ProjectInfo => ({
  name,
  ...(noOutbound ? { noOutbound } : {}),
  ...(isolated ? { isolated } : {}),
  ...(domains && { domains }),
  limits: { ...limits, ...callLimitsOf(limits) },
  used: { ...used },
});

export const placementHandlers = (calls: Calls, placement: PlacementService) =>
  ({
    planRun: [inProject("run"), calls.unary((request) => placement.planRun(request))],
    setNodeLabels: [inCluster("hosts"), calls.change((request) => placement.setNodeLabels(request))],
    listProjects: [inProject("view"), calls.unary(() => placement.listProjects())],
    setProject: [inCluster("admin"), calls.change((request) => placement.setProject(request))],
    removeProject: [inCluster("admin"), calls.change((request) => placement.removeProject(request))],
    getPlacementDefault: [inProject("view"), calls.unary(() => placement.placementDefault())],
    setPlacementDefault: [
      inCluster("admin"),
      calls.change((request) => placement.setPlacementDefault(request)),
    ],
  }) satisfies Handlers;
