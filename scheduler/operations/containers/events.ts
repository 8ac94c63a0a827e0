/** The events of containers and their allocations. */

import { AllocationState, type Container, DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { HealthState } from "../../../proto/gen/godwit/v1/spec.ts";
import { formatTime } from "../../model/quantity.ts";
import { changedSettings } from "../../model/spec-update.ts";
import { containerName, event, type Events } from "../event.ts";
import { lossOf, whatWasLost } from "../../state/rules/losses.ts";
import { abortedFor } from "../migrations/events.ts";
import { sharersOf } from "../../state/sharing.ts";
import { sleepEventsOf } from "../sleep/events.ts";

const HEALTHS: Partial<Record<HealthState, string>> = {
  [HealthState.HEALTHY]: "container.healthy",
  [HealthState.UNHEALTHY]: "container.unhealthy",
};

const OBSERVED: Partial<Record<AllocationState, string>> = {
  [AllocationState.RUNNING]: "container.running",
  [AllocationState.EXITED]: "container.exited",
  [AllocationState.FAILED]: "container.failed",
};

export const events: Events = {
  containerCreated: ({ spec }) => event("container.created", spec?.name ?? "", `from ${spec?.image ?? ""}`),
  containerDesiredSet({ desired, id, kill, restartGeneration }, cluster) {
    const stops = desired === DesiredState.STOPPED;
    const restarts = restartGeneration > (cluster.state.containers[id]?.restartGeneration ?? 0);
    const reason = `the container was ${stops ? "stopped" : "restarted"}`;
    return [
      ...(stops || restarts ? abortedFor(cluster, id, reason) : []),
      event(
        stops ? "container.stop" : "container.start",
        containerName(cluster, id),
        kill ? "by SIGKILL" : "",
      ),
    ];
  },
  containerPauseSet: ({ id, paused }, cluster) =>
    event(paused ? "container.pause" : "container.unpause", containerName(cluster, id)),
  containerUpdated({ after, before }) {
    if (after === undefined || before === undefined) return [];
    // Values are left out, because variables may hold secrets.
    const what = changedSettings(before, after).map((name) =>
      name === "name" ? `name (was ${before.name})` : name,
    );
    return event("container.updated", after.name, `changed: ${what.join(", ") || "nothing"}`);
  },
  containerRemoveRequested: ({ id }, cluster) => [
    ...abortedFor(cluster, id, "the container was removed"),
    event("container.removing", containerName(cluster, id)),
  ],
  containerRemoved: ({ id }, cluster) => event("container.removed", containerName(cluster, id)),
  allocationPlaced(placed, cluster) {
    const { checkpointId = "", containerId, node, replicaAtMs } = placed;
    const { checkpoints, containers } = cluster.state;
    const name = containerName(cluster, containerId);
    const volume =
      replicaAtMs === undefined ? "" : `, with its volume as it was at ${formatTime(replicaAtMs)}`;
    const lostBy = (one: Container | undefined): string => {
      const loss = one && lossOf(cluster, one, placed);
      return loss === undefined ? "" : `; it lost ${whatWasLost(loss)}`;
    };
    const lost = lostBy(containers[containerId]);
    const before = containers[containerId]?.allocation?.node;
    const container = replicaAtMs === undefined ? undefined : containers[containerId];
    const along = (container === undefined ? [] : sharersOf(cluster, container))
      .filter(({ removing }) => !removing)
      .map((one) =>
        event(
          "container.failed-over",
          containerName(cluster, one.id),
          `${one.allocation?.node} → ${node}: together with ${name}${volume}${lostBy(one)}`,
        ),
      );
    if (before === undefined)
      return [event("container.placed", name, `on ${node}${volume}${lost}`), ...along];
    const at = formatTime(checkpoints[checkpointId]?.startedAtMs ?? 0);
    const how =
      checkpointId === "" ? "restarted from its image" : `restored from checkpoint ${checkpointId} of ${at}`;
    return [event("container.failed-over", name, `${before} → ${node}: ${how}${volume}${lost}`), ...along];
  },
  allocationObserved(seen, cluster) {
    const { containerId, exitCode, health, message, node, state } = seen;
    const name = containerName(cluster, containerId);
    if (node === "") return event("container.pending", name, message);
    const before = cluster.state.containers[containerId]?.allocation;
    const isOfHealth =
      state === AllocationState.RUNNING && before?.state === state && before.health !== health;
    const kind = isOfHealth ? HEALTHS[health] : OBSERVED[state];
    const code = state === AllocationState.EXITED ? ` with code ${exitCode}` : "";
    const ofSleep = sleepEventsOf(cluster, seen);
    // Emit no start event for a wake, or for a report that only answers a sleep request.
    const goesOn =
      seen.sleep !== undefined &&
      state === AllocationState.RUNNING &&
      seen.restarts === before?.restarts &&
      (before.asleep !== undefined || (before.state === state && !isOfHealth));
    return kind === undefined || goesOn
      ? ofSleep
      : [...ofSleep, event(kind, name, `on ${node}${code}${message === "" ? "" : `: ${message}`}`)];
  },
};
