/** The scheduler's interface for services, available as `scheduler.services`. */

import type { RestoredReplica } from "../proto/gen/godwit/v1/log.ts";
import type { ServiceSpec } from "../proto/gen/godwit/v1/service.ts";
import type { VolumePlan } from "./plan/service-volumes.ts";

export interface ServiceApplication {
  readonly spec: ServiceSpec;
  /**
   * Version that the change is based on; 0 means that the service must not exist yet. Absent means any
   * version.
   */
  readonly expectedVersion?: number;
  /** The files with which the replicas of a new service begin. */
  readonly restored?: readonly RestoredReplica[];
}

export type ServiceChangeKind = "scale" | "in-place" | "rolling" | "resume";

export interface ServicePlan extends VolumePlan {
  readonly name: string;
  readonly action: "create" | "update" | "none";
  readonly how: readonly ServiceChangeKind[];
  /** Version before the change; 0 when the service did not exist. */
  readonly version: number;
  readonly before?: ServiceSpec;
  /** Includes the digest of its image. */
  readonly after: ServiceSpec;
}

/** Every method that changes something resolves once the change is in the log, and rejects with a GodwitError. */
export interface Services {
  /** Returns what `apply` would change. Throws what `apply` would throw. */
  plan(applications: readonly ServiceApplication[]): ServicePlan[];
  /** Applies all of them or none. */
  apply(applications: readonly ServiceApplication[]): Promise<ServicePlan[]>;
  scale(name: string, replicas: number): Promise<void>;
  /** Revision 0 means the one before the present one. */
  rollBack(name: string, revision: number): Promise<void>;
  /** Resolves when the removal is recorded; the service is gone once its containers are. */
  remove(name: string): Promise<void>;
  /** Ids of the service's containers, including those that are being removed. */
  containersOf(name: string): readonly string[];
  /** Number of further containers of the service that may be made unavailable now. */
  disruptionsAllowed(name: string): number;
  /** Why missing containers of the service cannot be created at all; empty when they can. */
  obstacle(name: string): string;
  /** Whether the container does its work, as far as the log knows, and is meant to continue. */
  isAvailable(containerId: string): boolean;
}
