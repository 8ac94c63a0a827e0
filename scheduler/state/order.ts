/** Decides whether the dependencies of a service or a job hold, and refuses cycles among them. */

import { projectInName } from "../../proto/contract/full-names.ts";
import { runContainerName } from "../../proto/contract/jobs.ts";
import { cycleFrom, kindAwaited } from "../../proto/contract/order.ts";
import { projectOfSpec } from "../../proto/contract/rights.ts";
import { Condition, type Dependency, type JobSpec, RunResult } from "../../proto/gen/godwit/v1/job.ts";
import {
  AllocationState,
  type Container,
  NodeState,
  RolloutState,
  type Service,
} from "../../proto/gen/godwit/v1/log.ts";
import { isAvailable } from "./availability.ts";
import type { Cluster } from "./cluster.ts";
import { hasExited } from "./ended.ts";
import { containerOfRun, isOpen } from "./jobs.ts";
import { type Outcome, reject } from "./rejection.ts";

type Kind = "service" | "job";
type Waiter = Pick<JobSpec, "after" | "name" | "template">;

export interface Unmet {
  /** "coming" means that the dependency is making progress. A "stuck" one will probably need an operator. */
  readonly outlook: "coming" | "stuck" | "failed";
  readonly reason: string;
}

/** Resolves "db" as "db.shop" or as "db". Services and jobs of other projects are never found. */
function findAwaited(
  waiter: Waiter,
  { name }: Dependency,
  specOf: (name: string) => Waiter | undefined,
): Waiter | undefined {
  const project = projectOfSpec(waiter.template);
  const names = projectInName(name) === undefined ? [`${name}.${project}`, name] : [name];
  return names.map(specOf).find((spec) => spec !== undefined && projectOfSpec(spec.template) === project);
}

/** Refuses new specifications of services or of jobs that would wait for themselves. */
export function cycleCheck({ state }: Cluster, kind: Kind, specs: readonly Waiter[]): Outcome {
  const given = new Map(specs.map((spec) => [spec.name, spec]));
  const cycle = cycleFrom(
    specs.filter(({ after }) => after.length > 0),
    (waiter) =>
      waiter.after.flatMap((dependency) => {
        const awaited = kindAwaited(dependency);
        const specOf = (name: string): Waiter | undefined =>
          (awaited === kind ? given.get(name) : undefined) ?? state[`${awaited}s`][name]?.spec;
        return findAwaited(waiter, dependency, specOf) ?? [];
      }),
  );
  return (
    cycle &&
    reject("invalid", `these would wait for each other: ${cycle.map(({ name }) => name).join(" → ")}`)
  );
}

function jobUnmet(cluster: Cluster, name: string): Unmet | undefined {
  const job = cluster.state.jobs[name];
  if (job === undefined || job.succeededRevision === job.revision) return undefined;
  const waits = `waiting for the job ${name} to succeed`;
  const runs = job.runs.filter(({ revision }) => revision === job.revision);
  const [open, last] = [runs.find(isOpen), runs.at(-1)];
  if (open !== undefined) {
    const failure = containerOfRun(cluster, open)?.placementFailure ?? "";
    return failure === ""
      ? { outlook: "coming", reason: waits }
      : {
          outlook: "stuck",
          reason: `${waits}: ${runContainerName(name, open.number)} has no node: ${failure}`,
        };
  }
  if (last === undefined)
    return { outlook: "stuck", reason: `${waits}: it has not run yet ("godwit job run ${name}")` };
  const how = last.result === RunResult.STOPPED ? "was stopped" : "has failed";
  return { outlook: "failed", reason: `the job ${name} ${how}: ${last.reason}` };
}

function serviceUnmet(
  cluster: Cluster,
  service: Service,
  condition: Condition,
  sinceMs: number,
): Unmet | undefined {
  const { index, state } = cluster;
  const { name = "", replicas = 0 } = service.spec ?? {};
  const runs = ({ allocation }: Container): boolean =>
    (allocation?.state === AllocationState.RUNNING || allocation?.state === AllocationState.ASLEEP) &&
    state.nodes[allocation.node]?.state === NodeState.READY;
  const hasStarted = (container: Container): boolean =>
    !container.retiring && (runs(container) || (service.spec?.likeCompose === true && hasExited(container)));
  const ready = [...(index.ofService.get(name) ?? [])]
    .flatMap((id) => state.containers[id] ?? [])
    .filter((one) => (condition === Condition.STARTED ? hasStarted(one) : isAvailable(cluster, one)));
  const waits = `waiting for the service ${name} to ${condition === Condition.STARTED ? "start" : "be healthy"}`;
  const { endedAtMs = 0, failure = "", state: rollout } = service.rollout ?? {};
  if (endedAtMs === 0) {
    // The containers that an update is about to replace do not count.
    const updated = ready.filter(({ serviceRevision }) => serviceRevision === service.revision);
    return updated.length >= Math.max(1, replicas) ? undefined : { outlook: "coming", reason: waits };
  }
  if (ready.length > 0 && !service.removing) return undefined;
  if (rollout !== RolloutState.PAUSED)
    return { outlook: "stuck", reason: replicas === 0 ? `${waits}: it has no replicas` : waits };
  // A failure from before the wait counts only as stuck, because the same apply may be about to fix it.
  return endedAtMs >= sinceMs
    ? { outlook: "failed", reason: `the service ${name} has failed: ${failure}` }
    : { outlook: "stuck", reason: `${waits}: its roll-out has failed` };
}

/**
 * Returns the dependency with the worst outlook, or undefined if all hold.
 * @param sinceMs when the wait began
 */
export function unmetOf(cluster: Cluster, waiter: Waiter, sinceMs: number): Unmet | undefined {
  const { state } = cluster;
  const unmet = waiter.after.flatMap((dependency): Unmet | [] => {
    const kind = kindAwaited(dependency);
    const name = findAwaited(waiter, dependency, (one) => state[`${kind}s`][one]?.spec)?.name;
    if (name === undefined)
      return {
        outlook: "stuck",
        reason: `waiting for the ${kind} ${dependency.name}, which does not exist in this project`,
      };
    const service = kind === "service" ? state.services[name] : undefined;
    return (
      (service ? serviceUnmet(cluster, service, dependency.condition, sinceMs) : jobUnmet(cluster, name)) ??
      []
    );
  });
  const first = (wanted: Unmet["outlook"]) => unmet.find(({ outlook }) => outlook === wanted);
  return first("failed") ?? first("stuck") ?? unmet[0];
}

/** Whether the service's revision still has to wait for its dependencies. A return to an earlier one never does. */
export const isGated = (service: Service): boolean =>
  (service.spec?.after.length ?? 0) > 0 &&
  !service.removing &&
  service.revision === service.lastRevision &&
  service.revision !== service.stableRevision &&
  service.revision !== service.clearedRevision;
