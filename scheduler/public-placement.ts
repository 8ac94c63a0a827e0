/** The scheduler's interface for placement, node labels and projects. Part of public.ts. */

import type { Rates } from "../proto/contract/rates.ts";
import type { ContainerSpec, PlacementStrategy } from "../proto/gen/godwit/v1/spec.ts";
import type { PlacementView } from "./plan/placement/view.ts";

/** Resources of all containers of a project together. In limits, 0 means no limit. */
export interface ProjectShare extends Readonly<Rates> {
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
}

export interface PlacementScheduling {
  /** Returns where `createContainer` would place the container now. Throws what `createContainer` would throw. */
  planPlacement(spec: ContainerSpec): PlacementView;
  setNodeLabels(
    node: string,
    set: { readonly [key: string]: string },
    remove: readonly string[],
  ): Promise<void>;
  /** Projects that have limits or containers, sorted by name. */
  projects(): ProjectView[];
  /** Sets the given limits; absent ones stay as they are. */
  setProject(name: string, limits: Partial<ProjectShare>, noOutbound?: boolean): Promise<ProjectView>;
  /** Removes the project's limits. */
  removeProject(name: string): Promise<void>;
  setPlacementDefault(strategy: PlacementStrategy): Promise<void>;
}
