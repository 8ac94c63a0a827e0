/** Placement: node labels, projects, the default strategy and preemption. */

import { GodwitError } from "../../../shared/error.ts";
import type { CallLimits } from "../../../proto/contract/call-limits.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { ratesOf, type Rates } from "../../../proto/contract/rates.ts";
import { type Stored, storedOf } from "../../../proto/contract/stored-limits.ts";
import { USUAL_CONTAINER_LIMITS } from "../../../proto/contract/isolation.ts";
import type { Domains, PlacementStrategy } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../../state/command.ts";
import { portWarnings } from "../../state/port-owners.ts";
import { imageMeter, projectUse } from "../../state/quota.ts";
import { ruleWarnings } from "../../state/isolation-rule.ts";
import { Operations } from "../operations.ts";
import { unknownNode } from "../unknown.ts";
import { checkDomains } from "../../../proto/contract/routes.ts";

const NO_LIMITS: ProjectShare = { memoryBytes: 0, cpuMillis: 0, containers: 0, diskBytes: 0 };

/** A limit that is absent has its default. */
type OwnCallLimits = { readonly [L in keyof CallLimits]?: number | undefined };

type ContainerLimits = { readonly [L in keyof typeof USUAL_CONTAINER_LIMITS]?: number | undefined };

/** Resources of all containers of a project together. In limits, 0 means no limit. */
export interface ProjectShare extends Readonly<Rates>, Readonly<Stored>, OwnCallLimits, ContainerLimits {
  readonly memoryBytes: number;
  readonly cpuMillis: number;
  readonly containers: number;
  readonly diskBytes: number;
}
export interface ProjectView {
  readonly name: string;
  readonly limits: ProjectShare;
  readonly used: ProjectShare;
  readonly noOutbound: boolean;
  readonly isolated: boolean;
  readonly domains: Domains | undefined;
}

export class PlacementOperations extends Operations {
  /** Warns of ports that several projects publish. Each warning is for the projects that it names. */
  portWarnings(): ReturnType<typeof portWarnings> {
    return portWarnings(this.cluster);
  }

  /** Warns of containers that do not follow the rule of their isolated project. */
  ruleWarnings(): ReturnType<typeof ruleWarnings> {
    return ruleWarnings(this.cluster);
  }

  async setNodeLabels(
    node: string,
    set: { readonly [key: string]: string },
    remove: readonly string[],
  ): Promise<void> {
    if (this.cluster.state.nodes[node] === undefined) throw unknownNode(node);
    await this.propose(command("nodeLabelsSet", { node, set: { ...set }, remove: [...remove] }));
  }

  #project(name: string, imagesOf = this.#imageUse()): ProjectView {
    const {
      domains,
      isolated = false,
      noOutbound = false,
      ...limits
    } = { ...NO_LIMITS, ...this.cluster.state.projects[name] };
    return {
      name,
      limits,
      isolated,
      domains,
      noOutbound,
      used: { ...projectUse(this.cluster, name), ...imagesOf(name) },
    };
  }

  #imageUse(): (project: string) => Stored {
    const all = Object.values(this.cluster.state.images);
    const [measure, byProject] = [imageMeter(all), Map.groupBy(all, ({ project }) => project)];
    return (project) => measure(byProject.get(project) ?? []);
  }

  /** Projects that have limits, containers, volumes or images, sorted by name. */
  projects(): ProjectView[] {
    const { index, state } = this.cluster;
    const withImages = Object.values(state.images).flatMap(({ project }) => project ?? []);
    const names = new Set([
      ...Object.keys(state.projects),
      ...index.placement.projects.keys(),
      ...withImages,
    ]);
    const imagesOf = this.#imageUse();
    return [...names].sort().map((name) => this.#project(name, imagesOf));
  }

  /** Sets the given limits; absent ones stay as they are. */
  async setProject(
    name: string,
    {
      domains = this.#project(name).domains,
      isolated = this.#project(name).isolated,
      ...limits
    }: Partial<ProjectShare & { isolated: boolean; domains: Domains }>,
    noOutbound = this.#project(name).noOutbound,
  ): Promise<ProjectView> {
    if (!isName(name))
      throw new GodwitError(
        "invalid",
        `invalid project name ${JSON.stringify(name.slice(0, 80))}: use 1 to 63 lower-case letters, digits and dashes`,
      );
    const { containers, cpuMillis, diskBytes, memoryBytes, ...rest } = {
      ...this.#project(name).limits,
      ...limits,
    };
    const rates = ratesOf(rest);
    const { callRate, openCalls, openStreams } = rest;
    const calls = { callRate, openCalls, openStreams };
    const stored = storedOf(rest);
    const each = isolated ? USUAL_CONTAINER_LIMITS : undefined;
    const {
      containerDiskBytes = each?.containerDiskBytes,
      containerMemoryBytes = each?.containerMemoryBytes,
      containerPids = each?.containerPids,
    } = isolated ? rest : limits;
    const rule = { isolated: isolated || undefined, containerDiskBytes, containerMemoryBytes, containerPids };
    const isLimited = domains !== undefined && domains.list.length > 0;
    if (isLimited) checkDomains(domains.list);
    const project = {
      name,
      containers,
      cpuMillis,
      diskBytes,
      memoryBytes,
      ...stored,
      ...rates,
      ...calls,
      ...rule,
      ...(isLimited && { domains }),
    };
    await this.propose(command("projectSet", { project: noOutbound ? { ...project, noOutbound } : project }));
    return this.#project(name);
  }

  /** Removes the project's limits. */
  async removeProject(name: string): Promise<void> {
    await this.propose(command("projectRemoved", { name }));
  }

  async setPlacementDefault(strategy: PlacementStrategy): Promise<void> {
    await this.propose(command("placementDefaultSet", { strategy }));
  }
}
