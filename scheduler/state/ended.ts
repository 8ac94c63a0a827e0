/** Tells how the containers of services with `likeCompose` have ended. */

import { AllocationState, type Container, DesiredState } from "../../proto/gen/godwit/v1/log.ts";
import { RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "./cluster.ts";

/** After an apply has started a container again, the log shows its old end until its node reports. */
export const isReviving = ({ allocation }: Container): boolean =>
  allocation !== undefined && allocation.restartsWhenRevived === allocation.restarts;

/** Whether the container has run to an end, after which it may be restarted. */
export const hasExited = (container: Container): boolean =>
  container.allocation?.state === AllocationState.EXITED &&
  container.desired === DesiredState.RUNNING &&
  !isReviving(container);

/** Whether the container stays down until somebody starts it. */
export function hasEnded(container: Container): boolean {
  const { allocation, desired, spec } = container;
  if (desired === DesiredState.STOPPED) return true;
  if (spec?.restart === RestartPolicy.ON_FAILURE) return hasExited(container) && allocation?.exitCode === 0;
  const hasFailed = allocation?.state === AllocationState.FAILED && !isReviving(container);
  return spec?.restart === RestartPolicy.NEVER && (hasFailed || hasExited(container));
}

/** Whether this is a one-shot container that has exited with code 0 and will not restart. */
export const hasCompleted = ({ state }: Cluster, container: Container): boolean =>
  state.services[container.service]?.spec?.likeCompose === true &&
  hasExited(container) &&
  hasEnded(container) &&
  container.allocation?.exitCode === 0;
