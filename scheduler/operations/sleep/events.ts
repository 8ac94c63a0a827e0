/** The events of sleep. */

import { type AllocationObserved, AllocationState } from "../../../proto/gen/godwit/v1/log.ts";
import { SleepCause, WakeCause } from "../../../proto/gen/godwit/v1/sleep.ts";
import { formatBytes } from "../../model/quantity.ts";
import { type Cluster, nameOf } from "../../state/cluster.ts";
import { containerName, event, type EventDraft, type Events } from "../event.ts";
import { answers } from "../../state/rules/sleep.ts";

const SLEPT: Readonly<Record<SleepCause, string>> = {
  [SleepCause.UNSPECIFIED]: "",
  [SleepCause.REQUEST]: ", on request",
  [SleepCause.IDLE]: ", because it was idle",
  [SleepCause.SHUTDOWN]: ", because its host shuts down",
};
const WOKEN: Readonly<Record<WakeCause, string>> = {
  [WakeCause.UNSPECIFIED]: "",
  [WakeCause.REQUEST]: ", on request",
  [WakeCause.PACKET]: ", for a packet",
  [WakeCause.CLIENT]: ", for a client that was waiting",
  [WakeCause.EXEC]: ", for a command",
  [WakeCause.BOOT]: ", after its host's boot",
};

/** Returns the events of what a host reports about a container's sleep. */
export function sleepEventsOf(cluster: Cluster, seen: AllocationObserved): EventDraft[] {
  const container = cluster.state.containers[seen.containerId];
  if (container === undefined || seen.sleep === undefined) return [];
  const { asleep: before, restarts, sleepFailure } = container.allocation ?? {};
  const { asleep, failure, wakeMs, wokenBy } = seen.sleep;
  const [name, where] = [nameOf(container), `on ${seen.node}`];
  // A container may wake and fall asleep again between two reports.
  const isAnotherSleep = asleep !== undefined && asleep.sinceMs !== before?.sinceMs;
  const found: EventDraft[] = [];
  const hasRun = seen.state === AllocationState.RUNNING || isAnotherSleep;
  if (before !== undefined && hasRun && seen.restarts === restarts)
    found.push(event("container.awake", name, `${where}${WOKEN[wokenBy]}, in ${Math.round(wakeMs)} ms`));
  if (isAnotherSleep) {
    const size = `${formatBytes(asleep.memoryBytes)} of memory in ${formatBytes(asleep.diskBytes)}`;
    found.push(event("container.asleep", name, `${where}${SLEPT[asleep.cause]}: ${size}`));
  }
  if (asleep?.lacks && !before?.lacks)
    found.push(event("container.no-room", name, `${seen.node} lacks ${asleep.lacks} to wake it`));
  if (failure !== "" && (failure !== sleepFailure || answers(container, seen)))
    found.push(
      event(asleep ? "container.wake-failed" : "container.sleep-failed", name, `${where}: ${failure}`),
    );
  return found;
}

export const events: Events = {
  sleepRequested: ({ containerId, makesRoom, wake }, cluster) =>
    event(
      wake ? "container.wake" : "container.sleep",
      containerName(cluster, containerId),
      makesRoom === true ? "it is idle, and others on its node need its room" : "",
    ),
};
