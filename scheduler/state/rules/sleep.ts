/** Commands of sleep: the secret of the sealed files, requests, and what hosts report. */

import {
  type AllocationObserved,
  AllocationState,
  type Container,
} from "../../../proto/gen/godwit/v1/log.ts";
import { Asleep, type SleepRequested, type SleepSecretSet } from "../../../proto/gen/godwit/v1/sleep.ts";
import { isOver } from "../../model/allocation-state.ts";
import { type Cluster, reindex } from "../cluster.ts";
import { type Outcome, reject } from "../rejection.ts";
import { closeRequest, openRequestOf, request } from "../sleep.ts";
import { touchContainer } from "../touched.ts";
import { conditionCheck } from "../conditions.ts";
import { sameValue } from "../../../shared/same-value.ts";

const SECRET_BYTES = 32;

export const sleepSecretSet = (cluster: Cluster, { secret }: SleepSecretSet): Outcome => {
  const { state } = cluster;
  if (secret.length !== SECRET_BYTES) return reject("invalid", `the secret must have ${SECRET_BYTES} bytes`);
  // With another secret, no sleeping container could be woken.
  if (state.sleepSecret !== undefined) return reject("exists", "the cluster has its secret for sleep");
  state.sleepSecret = secret;
  for (const container of Object.values(state.containers)) touchContainer(cluster, container);
  return undefined;
};

/** Returns why the container cannot be asked to sleep, or to wake. */
export const requestCheck = (cluster: Cluster, container: Container, wake: boolean): Outcome =>
  conditionCheck(cluster, container, wake ? "wake" : "sleep");

export const sleepRequested = (cluster: Cluster, { containerId, wake }: SleepRequested): Outcome => {
  const container = cluster.state.containers[containerId];
  if (container === undefined) return reject("not-found", `there is no container ${containerId}`);
  const refused = requestCheck(cluster, container, wake);
  if (refused === undefined) reindex(cluster, container, () => request(container, wake));
  return refused;
};

type Seen = Pick<AllocationObserved, "sleep" | "state">;

const asleepAfter = ({ allocation, migrationId }: Container, { sleep, state }: Seen): Asleep | undefined => {
  if (state === AllocationState.ASLEEP) return sleep?.asleep ?? Asleep.create();
  // A moving sleeper stays asleep in the log while its target reports STARTING.
  return state === AllocationState.STARTING && migrationId !== "" ? allocation?.asleep : undefined;
};

/** Whether the report ends the container's open request. */
export const answers = (container: Container, { sleep, state }: Seen): boolean => {
  const open = openRequestOf(container);
  return open !== undefined && (isOver(state) || (sleep?.answeredGeneration ?? 0) >= open.generation);
};

/** After the cluster was restored from a backup, a host may have answered requests that the log does not have. */
const isAhead = ({ sleepRequests }: Container, { sleep }: Seen): boolean =>
  (sleep?.answeredGeneration ?? 0) > (sleepRequests?.last?.generation ?? 0);

/** Whether the report says something about sleep that the log does not have. */
export const hasSleepNews = (container: Container, seen: Seen): boolean =>
  !sameValue(asleepAfter(container, seen), container.allocation?.asleep) ||
  (seen.sleep?.failure ?? "") !== (container.allocation?.sleepFailure ?? "") ||
  answers(container, seen) ||
  isAhead(container, seen);

/** Records what a report says about sleep, which releases or takes the container's reservation. */
export function observeSleep(cluster: Cluster, container: Container, seen: Seen): void {
  const { allocation } = container;
  if (allocation === undefined || !hasSleepNews(container, seen)) return;
  reindex(cluster, container, () => {
    if (answers(container, seen)) closeRequest(container);
    if (isAhead(container, seen))
      container.sleepRequests = {
        last: { generation: seen.sleep?.answeredGeneration ?? 0, wake: false },
        open: false,
      };
    allocation.asleep = asleepAfter(container, seen);
    allocation.sleepFailure = seen.sleep?.failure || undefined;
  });
}
