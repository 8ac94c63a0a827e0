/** Carries out the API's calls about placement, node labels and projects; `apply` makes the final decision. */

import { ratesOf } from "../../../proto/contract/rates.ts";
import { GodwitError } from "../../../shared/error.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { Container, type Command } from "../../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, type PlacementStrategy } from "../../../proto/gen/godwit/v1/spec.ts";
import { resolveSpec } from "../../model/resolve-spec.ts";
import { checkSpec } from "../../model/spec-check.ts";
import { command } from "../../plan/command.ts";
import type { ObservedMoves } from "../../plan/observed-cluster.ts";
import { viewPlacement, type PlacementView } from "../../plan/placement/view.ts";
import type { PlacementScheduling, ProjectShare, ProjectView } from "../../public-placement.ts";
import { addressesCheck } from "../../state/addresses.ts";
import type { Cluster } from "../../state/cluster.ts";
import { projectUse, quotaCheck } from "../../state/quota.ts";
import type { Outcome } from "../../state/rejection.ts";
import { allow } from "../allow.ts";
import { checkUpgraded, SINCE } from "../../state/log-version.ts";
import { asRequested } from "../../leader/requests/request.ts";
import { unknownImage, unknownNode } from "../unknown.ts";

const NO_LIMITS: ProjectShare = { memoryBytes: 0, cpuMillis: 0, containers: 0, diskBytes: 0 };

export class PlacementOperations implements PlacementScheduling {
  readonly #cluster: Cluster;
  readonly #proposeCommand: (command: Command) => Promise<Outcome>;
  readonly #seen: () => ObservedMoves;
  readonly #logVersion: () => number;

  constructor(
    cluster: Cluster,
    propose: (command: Command) => Promise<Outcome>,
    seen: () => ObservedMoves,
    logVersion: () => number,
  ) {
    this.#logVersion = logVersion;
    this.#cluster = cluster;
    this.#proposeCommand = propose;
    this.#seen = seen;
  }

  async #propose(proposed: Command): Promise<void> {
    allow(await this.#proposeCommand(asRequested(proposed)));
  }

  planPlacement(given: ContainerSpec): PlacementView {
    checkSpec(given);
    const { index, state } = this.#cluster;
    const image = state.images[given.image];
    if (image === undefined) throw unknownImage(given.image);
    if (given.node !== "" && state.nodes[given.node] === undefined) throw unknownNode(given.node);
    if (index.idByName.has(given.name))
      throw new GodwitError(
        "exists",
        `a container named ${given.name} already exists: remove it or choose another name`,
      );
    allow(quotaCheck(this.#cluster, given) ?? addressesCheck(this.#cluster, given));
    const spec = resolveSpec(ContainerSpec.fromPartial(given), image, false);
    return viewPlacement(this.#cluster, this.#seen(), Container.fromPartial({ spec }));
  }

  async setNodeLabels(
    node: string,
    set: { readonly [key: string]: string },
    remove: readonly string[],
  ): Promise<void> {
    if (this.#cluster.state.nodes[node] === undefined) throw unknownNode(node);
    await this.#propose(command("nodeLabelsSet", { node, set: { ...set }, remove: [...remove] }));
  }

  #project(name: string): ProjectView {
    const { noOutbound = false, ...limits } = { ...NO_LIMITS, ...this.#cluster.state.projects[name] };
    return { name, limits, noOutbound, used: { ...projectUse(this.#cluster, name) } };
  }

  projects(): ProjectView[] {
    const { index, state } = this.#cluster;
    const names = new Set([...Object.keys(state.projects), ...index.placement.projects.keys()]);
    return [...names].sort().map((name) => this.#project(name));
  }

  async setProject(
    name: string,
    limits: Partial<ProjectShare>,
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
    if (Object.keys(rates).length > 0 || noOutbound) checkUpgraded(this.#logVersion(), SINCE.v0_2);
    const project = { name, containers, cpuMillis, diskBytes, memoryBytes, ...rates };
    await this.#propose(
      command("projectSet", { project: noOutbound ? { ...project, noOutbound } : project }),
    );
    return this.#project(name);
  }

  async removeProject(name: string): Promise<void> {
    await this.#propose(command("projectRemoved", { name }));
  }

  async setPlacementDefault(strategy: PlacementStrategy): Promise<void> {
    await this.#propose(command("placementDefaultSet", { strategy }));
  }
}
