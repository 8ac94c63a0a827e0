/**
 * Translates log commands into events for operators. Must run before the command is applied, while the state
 * that the command ends is still known.
 */

import { VERIFICATION_FAILED } from "../../proto/contract/verification.ts";
import {
  AllocationState,
  DesiredState,
  MigrationState,
  NodeState,
  type Command,
  type Migration,
} from "../../proto/gen/godwit/v1/log.ts";
import { HealthState, PlacementStrategy, type DefaultLimits } from "../../proto/gen/godwit/v1/spec.ts";
import { drainAbortReason } from "./maintenance/commands.ts";
import { isHeldBySource, isLostWithSource } from "./migrations/commands.ts";
import { formatBytes, formatSeconds } from "../model/quantity.ts";
import { changedSettings } from "../model/spec-update.ts";
import { nameOf, type Cluster } from "../state/cluster.ts";
import { completeCheckpoints } from "../state/checkpoint-fit.ts";
import { leavesFencedNode } from "./failover/commands.ts";
import { whyItWaits } from "../state/failover.ts";
import {
  balanceAdvisedEvent,
  balanceMeasuredEvents,
  balancePausedEvent,
  balanceSetEvent,
  forecastText,
} from "./balancing/events.ts";
import { formatKey } from "../state/node-key.ts";
import { happening, type Happening } from "./event.ts";
import { versionChanges } from "./nodes/version-changes.ts";
import { heldBackReason } from "../plan/held-back.ts";
import { strandingOf } from "../plan/stranded.ts";
import { serviceHappenings } from "./services/events.ts";
import { accessHappenings } from "./access/events.ts";
import { backupHappenings } from "./backups/schedule.ts";
import { networkHappenings } from "./networks/events.ts";
import { volumeHappenings } from "./volumes/events.ts";

export type { Happening } from "./event.ts";

const aborted = (migration: Migration, reason: string): Happening =>
  happening(
    "migration.aborted",
    migration.containerName,
    `${migration.id} ${migration.from} → ${migration.to}: ${reason}; it stays on ${migration.from}`,
  );

/** The reason may be the target's error or the source's report of it, so the words can stand anywhere. */
const damaged = (migration: Migration | undefined, reason: string): Happening[] => {
  const at = reason.indexOf(VERIFICATION_FAILED);
  if (migration?.verify !== true || at < 0) return [];
  const { containerName, from, id, to } = migration;
  const message = `${id} ${from} → ${to}: ${reason.slice(at)}; the copy on ${to} never ran`;
  return [happening("migration.damaged", containerName, message)];
};

const lost = (migration: Migration, reason: string): Happening =>
  happening(
    "migration.lost",
    migration.containerName,
    `${migration.id} ${migration.from} → ${migration.to}: ${reason}; it cannot continue on ${migration.to}`,
  );

/** Post-copy migrations whose memory still has to come from the node. */
const followingFrom = (cluster: Cluster, node: string): Migration[] =>
  [...cluster.index.moving]
    .flatMap((id) => cluster.state.migrations[id] ?? [])
    .filter((one) => one.from === node && isLostWithSource(one));

/** Migrations that were switched to the node. When it is lost or removed they stall or are undone. */
const switchedTo = (cluster: Cluster, node: string): Migration[] =>
  [...cluster.index.moving]
    .flatMap((id) => cluster.state.migrations[id] ?? [])
    .filter(({ state, to }) => state === MigrationState.SWITCHED && to === node);

const HEALTHS: Partial<Record<HealthState, string>> = {
  [HealthState.HEALTHY]: "container.healthy",
  [HealthState.UNHEALTHY]: "container.unhealthy",
};

const strategyName = (strategy: PlacementStrategy): string =>
  strategy === PlacementStrategy.PACK ? "pack" : "spread";

/** Example: "50% of the host's memory, 8192 processes, …" */
const describeLimits = (limits: Partial<DefaultLimits> = {}): string => {
  const { logBytes = 0, memoryBytes = 0, memoryPercent = 0, openFiles = 0, pids = 0 } = limits;
  const parts = [
    memoryPercent > 0 ? `${memoryPercent}% of the host's memory` : "",
    memoryBytes > 0 ? `${formatBytes(memoryBytes)} of memory` : "",
    pids > 0 ? `${pids} processes` : "",
    openFiles > 0 ? `${openFiles} open files` : "",
    logBytes > 0 ? `${formatBytes(logBytes)} of output` : "",
  ];
  return `for containers without their own: ${parts.filter((part) => part !== "").join(", ") || "none"}`;
};

const OBSERVED: Partial<Record<AllocationState, string>> = {
  [AllocationState.RUNNING]: "container.running",
  [AllocationState.EXITED]: "container.exited",
  [AllocationState.FAILED]: "container.failed",
};

export const happeningsOf = (cluster: Cluster, { command }: Command): Happening[] => {
  const { state } = cluster;
  const containerName = (id: string): string => {
    const container = state.containers[id];
    return container === undefined ? id : nameOf(container);
  };
  const runningMigrationOf = (id: string): Migration | undefined => {
    const migration = state.migrations[state.containers[id]?.migrationId ?? ""];
    return migration?.state === MigrationState.RUNNING ? migration : undefined;
  };
  const ofMigration = (id: string, make: (migration: Migration) => Happening): Happening[] => {
    const migration = state.migrations[id];
    return migration === undefined ? [] : [make(migration)];
  };
  switch (command?.$case) {
    case undefined:
      return [];
    case "leaderElected":
      return [happening("leader.elected", command.value.schedulerId, `epoch ${command.value.epoch}`)];
    case "nodeJoined": {
      const name = command.value.info?.name ?? "";
      const known = state.nodes[name];
      if (known === undefined) return [happening("node.joined", name, command.value.info?.underlayAddress)];
      if (known.incarnation !== command.value.incarnation)
        return [
          happening(
            "node.joined",
            name,
            "rebooted, or replaced by another machine: its containers have ended",
          ),
        ];
      return [
        happening(
          known.state === NodeState.LOST ? "node.ready" : "node.changed",
          name,
          versionChanges(known.info, command.value.info),
        ),
      ];
    }
    case "nodeKeyTrusted":
      return [
        happening("node.key-trusted", command.value.node, `new stream key ${formatKey(command.value.key)}`),
      ];
    case "nodeStateChanged": {
      const { node, reason } = command.value;
      const isLost = command.value.state === NodeState.LOST;
      return [
        happening(isLost ? "node.lost" : "node.ready", node, reason),
        ...(isLost ? switchedTo(cluster, node) : []).map(({ containerName, from, id }) =>
          happening(
            "migration.stands",
            containerName,
            `${id} ${from} → ${node}: the target was lost after the switch; see "godwit why ${containerName}"`,
          ),
        ),
      ];
    }
    case "nodeSchedulableSet": {
      const { node, schedulable } = command.value;
      const drained = schedulable && state.nodes[node]?.drain?.outcome === "";
      return [
        happening(schedulable ? "node.uncordoned" : "node.cordoned", node),
        ...(drained ? [happening("drain.ended", node, "cancelled: the node was uncordoned")] : []),
      ];
    }
    case "nodeZoneSet": {
      const { node, zone } = command.value;
      return [happening("node.zone", node, zone || "none")];
    }
    case "hostInvited":
      return [happening("node.invited", "cluster", `valid for ${command.value.validSeconds} s`)];
    case "hostAdmitted":
      return [happening("node.admitted", command.value.node, "it has used an invitation")];
    case "hostBarred": {
      const { node, putOut } = command.value;
      return putOut ? [happening("node.put-out", node, "the cluster accepts nothing from it any more")] : [];
    }
    case "nodeRemoved":
      return [
        happening("node.removed", command.value.node),
        ...switchedTo(cluster, command.value.node)
          .filter((migration) => isHeldBySource(cluster, migration))
          .map((migration) => aborted(migration, "the node was removed")),
        ...followingFrom(cluster, command.value.node).map((migration) =>
          lost(migration, "the node was removed"),
        ),
      ];
    case "nodeFenceSet": {
      const { fault, fenceMs, node } = command.value;
      const message =
        fenceMs > 0
          ? `armed: freezes its containers ${formatSeconds(fenceMs)} after its last answered report`
          : fault || "open";
      return [happening("node.fence", node, message)];
    }
    case "nodeFenced": {
      const { node } = command.value;
      const waiting = [...(cluster.index.onNode.get(node) ?? [])].flatMap((id) => {
        const container = state.containers[id];
        const why =
          container === undefined
            ? undefined
            : (whyItWaits(container) ??
              (completeCheckpoints(cluster, id).length > 0
                ? undefined
                : strandingOf(cluster, container)?.reason));
        return container === undefined || why === undefined || container.desired !== DesiredState.RUNNING
          ? []
          : happening("container.lost", nameOf(container), `${node} was lost; not started elsewhere: ${why}`);
      });
      return [
        happening(
          "node.fenced",
          node,
          "its containers are frozen; those that may run elsewhere are started there",
        ),
        ...switchedTo(cluster, node)
          .filter((migration) => {
            const container = state.containers[migration.containerId];
            return (
              isHeldBySource(cluster, migration) &&
              container !== undefined &&
              leavesFencedNode(cluster, container, command.value.holdsWriters === true)
            );
          })
          .map((migration) => aborted(migration, "the node was lost")),
        ...waiting,
      ];
    }
    case "nodeStoodStill": {
      const { node, standstill } = command.value;
      const { containers = 0, lastedMs = 0, reason = "" } = standstill ?? {};
      const what = containers === 1 ? "1 container" : `${containers} containers`;
      return [
        happening("node.stood-still", node, `${what} frozen for ${formatSeconds(lastedMs)}: ${reason}`),
      ];
    }
    case "votersSet":
      return [happening("voters.set", "cluster", command.value.nodes.join(", "))];
    case "previousVotersDropped":
      return [];
    case "checkpointStarted": {
      const { containerId, id, keepers, reason } = command.value;
      return reason === "periodic"
        ? []
        : [
            happening(
              "checkpoint.started",
              containerName(containerId),
              `${id}, to be kept on ${keepers.join(" and ")}`,
            ),
          ];
    }
    case "checkpointStored": {
      const { blackoutMs, id, sizeBytes, wholeBytes } = command.value;
      const checkpoint = state.checkpoints[id];
      return [
        happening(
          "checkpoint.stored",
          checkpoint?.containerName ?? "",
          `${id} on ${checkpoint?.keepers.join(" and ") ?? ""}: ${formatBytes(sizeBytes)} of ${formatBytes(wholeBytes)} sent, blackout ${Math.round(blackoutMs)} ms`,
        ),
      ];
    }
    case "checkpointFailed": {
      const { error, id } = command.value;
      return [happening("checkpoint.failed", state.checkpoints[id]?.containerName ?? "", `${id}: ${error}`)];
    }
    case "checkpointRemoved": {
      const { id } = command.value;
      return [happening("checkpoint.removed", state.checkpoints[id]?.containerName ?? "", id)];
    }
    case "containerRestored": {
      const { checkpointId, containerId, node } = command.value;
      return [
        happening(
          "container.restored",
          containerName(containerId),
          `from checkpoint ${checkpointId} on ${node}`,
        ),
      ];
    }
    case "failoverSet":
      return [happening(command.value.enabled ? "failover.on" : "failover.off", "cluster")];
    case "verifyMovesSet":
      return [happening(command.value.enabled ? "verify-moves.on" : "verify-moves.off", "cluster")];
    case "directMovesSet":
      return [happening(command.value.enabled ? "direct-moves.on" : "direct-moves.off", "cluster")];
    case "drainStarted": {
      const { evacuate, node } = command.value;
      const arriving = [...(cluster.index.arriving.get(node) ?? [])].flatMap(
        (id) => runningMigrationOf(id) ?? [],
      );
      return [
        happening(
          "drain.started",
          node,
          evacuate === true ? `"godwit node return ${node}" moves its containers back` : "",
        ),
        ...arriving.map((migration) => aborted(migration, drainAbortReason(node))),
      ];
    }
    case "returnStarted":
      return [happening("return.started", command.value.node)];
    case "returnEnded":
      return [happening("return.ended", command.value.node, command.value.outcome)];
    case "drainEnded":
      return [happening("drain.ended", command.value.node, command.value.outcome)];
    case "imageAdded":
      return [happening("image.added", command.value.image?.name ?? "", command.value.image?.digest)];
    case "imageRemoved":
      return [happening("image.removed", command.value.name)];
    case "containerCreated":
      return [
        happening(
          "container.created",
          command.value.spec?.name ?? "",
          `from ${command.value.spec?.image ?? ""}`,
        ),
      ];
    case "containerDesiredSet": {
      const { id, desired, restartGeneration } = command.value;
      const stops = desired === DesiredState.STOPPED;
      const restarts = restartGeneration > (state.containers[id]?.restartGeneration ?? 0);
      const migration = stops || restarts ? runningMigrationOf(id) : undefined;
      return [
        ...(migration === undefined
          ? []
          : [aborted(migration, `the container was ${stops ? "stopped" : "restarted"}`)]),
        happening(stops ? "container.stop" : "container.start", containerName(id)),
      ];
    }
    case "containerUpdated": {
      const { after, before } = command.value;
      if (after === undefined || before === undefined) return [];
      // Values are left out, because variables may hold secrets.
      const what = changedSettings(before, after).map((name) =>
        name === "name" ? `name (was ${before.name})` : name,
      );
      return [happening("container.updated", after.name, `changed: ${what.join(", ") || "nothing"}`)];
    }
    case "containerRemoveRequested": {
      const { id } = command.value;
      const migration = runningMigrationOf(id);
      return [
        ...(migration === undefined ? [] : [aborted(migration, "the container was removed")]),
        happening("container.removing", containerName(id)),
      ];
    }
    case "containerRemoved":
      return [happening("container.removed", containerName(command.value.id))];
    case "allocationPlaced": {
      const { checkpointId = "", containerId, node, replicaAtMs } = command.value;
      const volume =
        replicaAtMs === undefined
          ? ""
          : `, with its volume as it was at ${new Date(replicaAtMs).toISOString()}`;
      const at = new Date(state.checkpoints[checkpointId]?.startedAtMs ?? 0).toISOString();
      const how =
        checkpointId === ""
          ? "restarted from its image"
          : `restored from checkpoint ${checkpointId} of ${at}`;
      const before = state.containers[containerId]?.allocation?.node;
      return before === undefined
        ? [happening("container.placed", containerName(containerId), `on ${node}${volume}`)]
        : [
            happening(
              "container.failed-over",
              containerName(containerId),
              `${before} → ${node}: ${how}${volume}`,
            ),
          ];
    }
    case "allocationObserved": {
      const { containerId, node, state: seen, exitCode, health, message } = command.value;
      const name = containerName(containerId);
      if (node === "") return [happening("container.pending", name, message)];
      const before = state.containers[containerId]?.allocation;
      if (seen === AllocationState.RUNNING && before?.state === seen && before.health !== health)
        return HEALTHS[health] === undefined
          ? []
          : [happening(HEALTHS[health], name, `on ${node}${message === "" ? "" : `: ${message}`}`)];
      const kind = OBSERVED[seen];
      if (kind === undefined) return [];
      const code = seen === AllocationState.EXITED ? ` with code ${exitCode}` : "";
      return [happening(kind, name, `on ${node}${code}${message === "" ? "" : `: ${message}`}`)];
    }
    case "migrationStarted": {
      const { balance, id, containerId, from, to, reason } = command.value;
      const why = balance === undefined ? reason : `${reason}: ${forecastText(from, to, balance)}`;
      return [happening("migration.started", containerName(containerId), `${id} ${from} → ${to} (${why})`)];
    }
    case "migrationSwitched":
      return ofMigration(command.value.id, (migration) =>
        happening(
          "migration.switched",
          migration.containerName,
          `${migration.id}: now belongs to ${migration.to}`,
        ),
      );
    case "migrationAborted": {
      const { id, reason } = command.value;
      return [
        ...ofMigration(id, (migration) => aborted(migration, reason)),
        ...damaged(state.migrations[id], reason),
      ];
    }
    case "migrationReturned": {
      const { reason } = command.value;
      return ofMigration(command.value.id, (migration) => aborted(migration, reason));
    }
    case "migrationFinished": {
      const { figures } = command.value;
      return ofMigration(command.value.id, (migration) =>
        happening(
          "migration.finished",
          migration.containerName,
          `${migration.id} ${migration.from} → ${migration.to}: blackout ${Math.round(figures?.blackoutMs ?? 0)} ms of ${Math.round(figures?.totalMs ?? 0)} ms${figures?.verified ? ", verified" : ""}`,
        ),
      );
    }
    case "nodeLabelsSet": {
      const { node, remove, set } = command.value;
      const changes = [
        ...Object.entries(set).map(([key, value]) => `${key}=${value}`),
        ...remove.map((key) => `${key}-`),
      ];
      return [happening("node.labelled", node, changes.join(" "))];
    }
    case "projectSet":
      return [happening("project.set", command.value.project?.name ?? "")];
    case "projectRemoved":
      return [happening("project.removed", command.value.name)];
    case "placementDefaultSet":
      return [happening("placement.default", strategyName(command.value.strategy))];
    case "defaultLimitsSet":
      return [happening("limits.set", "cluster", describeLimits(command.value.limits))];
    case "containerPreempted": {
      const { containerId, forContainerId, node } = command.value;
      const message = `stopped on ${node} to make room for ${containerName(forContainerId)}`;
      return [happening("container.preempted", containerName(containerId), message)];
    }
    case "keepSet":
      return [happening("kept.set", "cluster", `for ${command.value.seconds} s`)];
    case "keptCopyRestored": {
      const { containerId, copy, node } = command.value;
      return [
        happening("container.restored", containerName(containerId), `from kept files ${copy} on ${node}`),
      ];
    }
    case "startHeldBack": {
      const { containerId } = command.value;
      const container = state.containers[containerId];
      const reason = container === undefined ? undefined : heldBackReason(cluster, container);
      return [happening("container.held-back", containerName(containerId), reason)];
    }
    case "dataGivenUp": {
      const { containerId } = command.value;
      const node = state.containers[containerId]?.allocation?.node ?? "";
      return [
        happening(
          "container.given-up",
          containerName(containerId),
          `gave up its files on ${node}; restarts from its image`,
        ),
      ];
    }
    case "allocationReleased": {
      const { containerId, node } = command.value;
      return [
        happening(
          "container.released",
          containerName(containerId),
          `stopped on ${node}; waits for room on any node`,
        ),
      ];
    }
    case "containerRested": {
      const { containerId, node } = command.value;
      const message = `stopped on ${node}; waits for room there, because its files are there`;
      return [happening("container.released", containerName(containerId), message)];
    }
    case "containerResumed": {
      const { containerId, node } = command.value;
      return [happening("container.placed", containerName(containerId), `on ${node} again, with its files`)];
    }
    case "migrationLost": {
      const { reason } = command.value;
      return ofMigration(command.value.id, (migration) => lost(migration, reason));
    }
    case "migrationCancelRequested":
      return ofMigration(command.value.id, (migration) =>
        happening("migration.cancelling", migration.containerName, migration.id),
      );
    case "balanceSet":
      return [balanceSetEvent(command.value)];
    case "balancePaused":
      return [balancePausedEvent(command.value.reason)];
    case "balanceMeasured":
      return balanceMeasuredEvents(cluster, command.value);
    case "balanceAdvised":
      return [balanceAdvisedEvent(command.value)];
    default:
      return [
        ...serviceHappenings(cluster, command),
        ...volumeHappenings(command),
        ...networkHappenings(cluster, command),
        ...backupHappenings(cluster, command),
        ...accessHappenings(command),
      ];
  }
};
