/** Says which containers must not start a second time unless somebody asks for that. Pure. */

import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { type Cluster, nameOf } from "./cluster.ts";
import { staysStopped } from "./conditions.ts";
import { hasRun, isGivenUp } from "./failover.ts";
import { runOfContainer } from "./jobs.ts";
import { type Outcome, reject } from "./rejection.ts";

/** Returns why the container's program must not be repeated; undefined means that it may be. */
export function whyOnlyOnce({ state }: Cluster, { id, job: name, spec }: Container): string | undefined {
  if (name === undefined)
    return spec?.restart === RestartPolicy.NEVER ? 'its restart policy is "never"' : undefined;
  const job = state.jobs[name];
  if (!job?.spec?.retries) return "its job has no retries";
  return runOfContainer(job, id)?.revision === job.revision
    ? undefined
    : "its job has changed since it began";
}

/** Refuses a move that would start such a program again. The log does not check this, because an operator may order one. */
export function repeatCheck(cluster: Cluster, container: Container, mode: MigrationMode): Outcome {
  const why = mode === MigrationMode.COLD && !staysStopped(container) && whyOnlyOnce(cluster, container);
  return why
    ? reject("refused", `a cold move would start ${nameOf(container)} again, and ${why}`)
    : undefined;
}

/** Whether the container has run, and its restart policy is "never", as that of every job is. */
export const isUsedUp = ({ allocation, spec }: Container): boolean =>
  spec?.restart === RestartPolicy.NEVER && allocation !== undefined && hasRun(allocation);

/** Whether the container has had its one run, or is paused, and so must not start on another node. A job's container is never placed again, so it does not count. */
export const isSpent = (container: Container): boolean =>
  container.job === undefined &&
  (isUsedUp(container) || container.allocation?.paused === true) &&
  !isGivenUp(container);
