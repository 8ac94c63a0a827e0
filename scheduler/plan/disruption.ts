/**
 * Disruption budgets: decides whether a container may be stopped, restarted or moved cold now. Does no I/O. A
 * live move disrupts nothing and need not ask. Crashes and lost nodes cannot ask, but they count.
 */

import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, MigrationPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { budgetOf } from "../model/service-policy.ts";
import { isAvailable } from "../state/availability.ts";
import { nameOf, type Cluster } from "../state/cluster.ts";
import { companionsOf } from "../state/group-move.ts";
import { reject, type Outcome } from "../state/rejection.ts";
import { whyOnlyOnce } from "../state/run-once.ts";
import { isAsleep } from "../state/sleep.ts";
import { timesFor } from "../state/tenant-times.ts";

/**
 * Disruptions that are planned in one round and not in the log yet. All planners of a round share one
 * instance, which also caches the available containers of each service.
 */
export class PlannedDisruptions {
  readonly #cluster: Cluster;
  readonly #available = new Map<string, Set<string>>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Ids of the service's containers that are available and not about to be disrupted. */
  availableOf(service: string): ReadonlySet<string> {
    let available = this.#available.get(service);
    if (available === undefined) {
      const { index, state } = this.#cluster;
      const isCounted = (id: string): boolean => {
        const container = state.containers[id];
        return container !== undefined && isAvailable(this.#cluster, container);
      };
      available = new Set([...(index.ofService.get(service) ?? [])].filter(isCounted));
      this.#available.set(service, available);
    }
    return available;
  }

  /** Records that the container is stopped, restarted or moved cold in this round. */
  add({ id, service }: Container): void {
    if (service === "") return;
    this.availableOf(service);
    this.#available.get(service)?.delete(id);
  }
}

/** Number of further available containers of the service that may be disrupted now. */
export const disruptionsAllowed = (
  { state }: Cluster,
  planned: PlannedDisruptions,
  service: string,
): number => {
  const { removing, spec } = state.services[service] ?? {};
  if (spec === undefined || removing === true) return Infinity;
  const needed = Math.max(0, spec.replicas - budgetOf(spec));
  return Math.max(0, planned.availableOf(service).size - needed);
};

/**
 * Returns undefined when the container may be disrupted now; the caller then records that with `planned.add`.
 * Otherwise returns why not, which passes when other containers of its service are available again.
 *
 * A container that does no work may always be disrupted, since holding it back would help nobody.
 */
export const disruptionCheck = (
  cluster: Cluster,
  planned: PlannedDisruptions,
  container: Container,
): Outcome => {
  const { service } = container;
  const spec = cluster.state.services[service]?.spec;
  if (spec === undefined || !planned.availableOf(service).has(container.id)) return undefined;
  if (disruptionsAllowed(cluster, planned, service) > 0) return undefined;
  const isGettingOne = budgetOf(spec) === 0 && container.spec?.migration === MigrationPolicy.COLD;
  return reject(
    "refused",
    `${nameOf(container)} has to stay for now: ${planned.availableOf(service).size} of ${spec.replicas} containers of its service ${service} are available, and at most ${budgetOf(spec)} may be missing${isGettingOne ? "; a drain starts a replacement first" : ""}`,
  );
};

/** Like `disruptionCheck`, for all containers that a move of this one stops at once because they share volumes. */
export const groupDisruptionCheck = (
  cluster: Cluster,
  planned: PlannedDisruptions,
  container: Container,
  mode: MigrationMode,
): Outcome => {
  const disrupted = [{ container, mode }, ...companionsOf(cluster, container, mode)]
    .filter((one) => one.mode === MigrationMode.COLD)
    .map((one) => one.container)
    .filter(({ id, service }) => service !== "" && planned.availableOf(service).has(id));
  for (const [service, { length }] of Map.groupBy(disrupted, (one) => one.service))
    if (length > disruptionsAllowed(cluster, planned, service))
      return reject(
        "refused",
        `${nameOf(container)} has to stay for now: it shares a volume, and the move would stop ${length} of the containers of ${service} at once, which that service does not allow`,
      );
  return undefined;
};

/**
 * Whether the container has to be stopped to leave its node, which is being drained. That is so when it is
 * always moved cold, or when it is still there at the deadline, after which containers that cannot be moved
 * live are stopped.
 */
export const needsStandIn = (cluster: Cluster, container: Container, nowMs: number): boolean => {
  const [{ index, state }, { allocation, spec }] = [cluster, container];
  const node = allocation?.node ?? "";
  if (!index.draining.has(node) || spec?.migration === MigrationPolicy.NEVER || isAsleep({ allocation }))
    return false;
  if (whyOnlyOnce(cluster, container) !== undefined) return false;
  const deadlineMs = state.nodes[node]?.drain?.deadlineMs ?? 0;
  const { coldAtMs = Infinity } = timesFor(cluster, state.nodes[node], container) ?? {};
  return (
    spec?.migration === MigrationPolicy.COLD || (deadlineMs > 0 && nowMs >= Math.min(deadlineMs, coldAtMs))
  );
};
