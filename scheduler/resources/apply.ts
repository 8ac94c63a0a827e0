/**
 * The state machine: applies one command to the cluster, or rejects it without any change. Pure and deterministic.
 */

import { GodwitError } from "../../shared/error.ts";
import type { Command, LeaderElected, LogEntry } from "../../proto/gen/godwit/v1/log.ts";
import {
  allocationObserved,
  allocationPlaced,
  containerCreated,
  containerDesiredSet,
  containerRemoved,
  containerRemoveRequested,
} from "./containers/commands.ts";
import { drainEnded, drainStarted, returnEnded, returnStarted } from "./maintenance/commands.ts";
import {
  checkpointFailed,
  checkpointRemoved,
  checkpointStarted,
  checkpointStored,
  containerRestored,
} from "./checkpoints/commands.ts";
import { dataGivenUp, failoverSet, nodeFenced, nodeFenceSet } from "./failover/commands.ts";
import { balanceAdvised, balanceMeasured, balancePaused, balanceSet } from "./balancing/commands.ts";
import { nodeStoodStill } from "./failover/standstill.ts";
import { containerUpdated } from "./containers/update.ts";
import { volumeChanged, volumeCreated, volumeRemoved, volumeReplicaSet } from "./volumes/commands.ts";
import { volumeMoveBegun, volumeMoveEnded } from "./volumes/move.ts";
import { volumeRestored, volumeTakenOver } from "./volumes/rescue.ts";
import { bindingRemoved, bindingSet, hookAdvanced } from "./access/commands.ts";
import { callBegun, callEnded, closeOpenCalls } from "./access/audit.ts";
import { secretRemoved, secretSet } from "./secrets/commands.ts";
import { hostAdmitted, hostInvited } from "./invitations/commands.ts";
import { connectivitySet, entryMoved, networkCreated, networkRemoved } from "./networks/commands.ts";
import { previousVotersDropped, votersSet } from "./failover/voters.ts";
import { keepSet, keptCopyRestored } from "./kept/commands.ts";
import { backupEnded, backupHealthNoted, containerReverted } from "./backups/commands.ts";
import { definitionsNoted } from "./backups/definitions.ts";
import { imageAdded, imageRemoved } from "./images/commands.ts";
import {
  directMovesSet,
  migrationAborted,
  migrationCancelRequested,
  migrationFinished,
  migrationLost,
  migrationReturned,
  migrationStarted,
  migrationSwitched,
} from "./migrations/commands.ts";
import {
  nodeJoined,
  nodeKeyTrusted,
  nodeRemoved,
  nodeSchedulableSet,
  nodeStateChanged,
} from "./nodes/commands.ts";
import {
  serviceContainerAmended,
  serviceContainerCreated,
  serviceContainerRetired,
} from "./services/container-commands.ts";
import {
  serviceRemoved,
  serviceRemoveRequested,
  serviceRolledBack,
  serviceRolloutEnded,
  servicesApplied,
  serviceScaled,
} from "./services/commands.ts";
import {
  allocationReleased,
  containerPreempted,
  nodeLabelsSet,
  placementDefaultSet,
  projectRemoved,
  projectSet,
} from "./placement/commands.ts";
import { hostBarred } from "../state/removed-hosts.ts";
import type { Cluster } from "../state/cluster.ts";
import { defaultLimitsSet } from "./limits/commands.ts";
import { verifyMovesSet } from "../state/verification.ts";
import { startHeldBack } from "../state/held-back.ts";
import { isRepeated, noteRequest } from "../state/requests.ts";
import { containerRested, containerResumed } from "../state/resting.ts";
import { nodeZoneSet } from "../state/zones.ts";
import { reject, type ApplyContext, type Outcome } from "../state/rejection.ts";

const leaderElected = (
  cluster: Cluster,
  { schedulerId, epoch }: LeaderElected,
  context: ApplyContext,
): Outcome => {
  const { state } = cluster;
  if (epoch !== context.epoch || epoch <= state.epoch)
    return reject("refused", `epoch ${epoch} is over: ${state.leaderId} leads with epoch ${state.epoch}`);
  state.epoch = epoch;
  state.leaderId = schedulerId;
  closeOpenCalls(cluster, context.atMs);
  return undefined;
};

/**
 * Applies one command.
 * @throws GodwitError `corrupt` for a command that this version does not know: skipping it would let replicas
 * differ
 */
export const apply = (cluster: Cluster, given: Command, context: ApplyContext): Outcome => {
  const { command } = given;
  if (command === undefined)
    throw new GodwitError(
      "corrupt",
      "the log holds a command that this version does not know: run the version that wrote it",
    );
  if (command.$case === "leaderElected") return leaderElected(cluster, command.value, context);
  if (context.epoch !== cluster.state.epoch)
    return reject(
      "refused",
      `the leader of epoch ${context.epoch} was replaced: the current epoch is ${cluster.state.epoch}`,
    );
  if (isRepeated(cluster, given)) return undefined;
  const outcome = applyOne(cluster, command, context);
  if (outcome === undefined) noteRequest(cluster, given);
  return outcome;
};

const applyOne = (
  cluster: Cluster,
  command: Exclude<Command["command"], { $case: "leaderElected" } | undefined>,
  context: ApplyContext,
): Outcome => {
  switch (command.$case) {
    case "nodeJoined":
      return nodeJoined(cluster, command.value);
    case "nodeKeyTrusted":
      return nodeKeyTrusted(cluster, command.value);
    case "nodeStateChanged":
      return nodeStateChanged(cluster, command.value);
    case "nodeSchedulableSet":
      return nodeSchedulableSet(cluster, command.value, context);
    case "nodeRemoved":
      return nodeRemoved(cluster, command.value, context);
    case "drainStarted":
      return drainStarted(cluster, command.value, context);
    case "drainEnded":
      return drainEnded(cluster, command.value, context);
    case "nodeFenceSet":
      return nodeFenceSet(cluster, command.value);
    case "nodeFenced":
      return nodeFenced(cluster, command.value, context);
    case "failoverSet":
      return failoverSet(cluster, command.value);
    case "returnStarted":
      return returnStarted(cluster, command.value, context);
    case "returnEnded":
      return returnEnded(cluster, command.value, context);
    case "checkpointStarted":
      return checkpointStarted(cluster, command.value, context);
    case "checkpointStored":
      return checkpointStored(cluster, command.value, context);
    case "checkpointFailed":
      return checkpointFailed(cluster, command.value, context);
    case "checkpointRemoved":
      return checkpointRemoved(cluster, command.value);
    case "containerRestored":
      return containerRestored(cluster, command.value, context);
    case "imageAdded":
      return imageAdded(cluster, command.value);
    case "imageRemoved":
      return imageRemoved(cluster, command.value);
    case "containerCreated":
      return containerCreated(cluster, command.value, context);
    case "containerDesiredSet":
      return containerDesiredSet(cluster, command.value, context);
    case "containerUpdated":
      return containerUpdated(cluster, command.value, context);
    case "containerRemoveRequested":
      return containerRemoveRequested(cluster, command.value, context);
    case "containerRemoved":
      return containerRemoved(cluster, command.value, context);
    case "allocationPlaced":
      return allocationPlaced(cluster, command.value, context);
    case "allocationObserved":
      return allocationObserved(cluster, command.value, context);
    case "migrationStarted":
      return migrationStarted(cluster, command.value, context);
    case "migrationSwitched":
      return migrationSwitched(cluster, command.value, context);
    case "migrationAborted":
      return migrationAborted(cluster, command.value, context);
    case "migrationReturned":
      return migrationReturned(cluster, command.value, context);
    case "migrationFinished":
      return migrationFinished(cluster, command.value, context);
    case "migrationLost":
      return migrationLost(cluster, command.value, context);
    case "migrationCancelRequested":
      return migrationCancelRequested(cluster, command.value);
    case "servicesApplied":
      return servicesApplied(cluster, command.value, context);
    case "serviceScaled":
      return serviceScaled(cluster, command.value);
    case "serviceRolledBack":
      return serviceRolledBack(cluster, command.value, context);
    case "serviceRolloutEnded":
      return serviceRolloutEnded(cluster, command.value, context);
    case "serviceRemoveRequested":
      return serviceRemoveRequested(cluster, command.value);
    case "serviceRemoved":
      return serviceRemoved(cluster, command.value);
    case "serviceContainerCreated":
      return serviceContainerCreated(cluster, command.value, context);
    case "serviceContainerRetired":
      return serviceContainerRetired(cluster, command.value);
    case "serviceContainerAmended":
      return serviceContainerAmended(cluster, command.value);
    case "balanceSet":
      return balanceSet(cluster, command.value, context);
    case "balancePaused":
      return balancePaused(cluster, command.value, context);
    case "balanceMeasured":
      return balanceMeasured(cluster, command.value);
    case "balanceAdvised":
      return balanceAdvised(cluster, command.value, context);
    case "nodeLabelsSet":
      return nodeLabelsSet(cluster, command.value);
    case "projectSet":
      return projectSet(cluster, command.value);
    case "projectRemoved":
      return projectRemoved(cluster, command.value);
    case "placementDefaultSet":
      return placementDefaultSet(cluster, command.value);
    case "nodeZoneSet":
      return nodeZoneSet(cluster, command.value);
    case "hostBarred":
      return hostBarred(cluster, command.value);
    case "defaultLimitsSet":
      return defaultLimitsSet(cluster, command.value);
    case "containerPreempted":
      return containerPreempted(cluster, command.value, context);
    case "verifyMovesSet":
      return verifyMovesSet(cluster, command.value);
    case "directMovesSet":
      return directMovesSet(cluster, command.value);
    case "keepSet":
      return keepSet(cluster, command.value);
    case "keptCopyRestored":
      return keptCopyRestored(cluster, command.value, context);
    case "startHeldBack":
      return startHeldBack(cluster, command.value);
    case "dataGivenUp":
      return dataGivenUp(cluster, command.value);
    case "containerRested":
      return containerRested(cluster, command.value);
    case "containerResumed":
      return containerResumed(cluster, command.value, context);
    case "allocationReleased":
      return allocationReleased(cluster, command.value);
    case "containerReverted":
      return containerReverted(cluster, command.value, context);
    case "backupHealthNoted":
      return backupHealthNoted(cluster, command.value, context);
    case "definitionsNoted":
      return definitionsNoted(cluster, command.value, context);
    case "backupEnded":
      return backupEnded(cluster, command.value, context);
    case "volumeCreated":
      return volumeCreated(cluster, command.value, context);
    case "volumeChanged":
      return volumeChanged(cluster, command.value, context);
    case "volumeRemoved":
      return volumeRemoved(cluster, command.value);
    case "volumeReplicaSet":
      return volumeReplicaSet(cluster, command.value);
    case "volumeRestored":
      return volumeRestored(cluster, command.value, context);
    case "volumeTakenOver":
      return volumeTakenOver(cluster, command.value, context);
    case "volumeMoveBegun":
      return volumeMoveBegun(cluster, command.value);
    case "volumeMoveEnded":
      return volumeMoveEnded(cluster, command.value);
    case "networkCreated":
      return networkCreated(cluster, command.value, context);
    case "networkRemoved":
      return networkRemoved(cluster, command.value);
    case "connectivitySet":
      return connectivitySet(cluster, command.value);
    case "hostInvited":
      return hostInvited(cluster, command.value, context);
    case "hostAdmitted":
      return hostAdmitted(cluster, command.value, context);
    case "bindingSet":
      return bindingSet(cluster, command.value, context);
    case "bindingRemoved":
      return bindingRemoved(cluster, command.value);
    case "callBegun":
      return callBegun(cluster, command.value, context);
    case "callEnded":
      return callEnded(cluster, command.value, context);
    case "hookAdvanced":
      return hookAdvanced(cluster, command.value);
    case "secretSet":
      return secretSet(cluster, command.value, context);
    case "secretRemoved":
      return secretRemoved(cluster, command.value);
    case "entryMoved":
      return entryMoved(cluster, command.value);
    case "votersSet":
      return votersSet(cluster, command.value);
    case "previousVotersDropped":
      return previousVotersDropped(cluster, command.value);
    case "nodeStoodStill":
      return nodeStoodStill(cluster, command.value);
  }
};

/**
 * Applies a whole entry. The rejection of one command does not affect the others.
 * @param seen called with each command before it is applied
 */
export const applyEntry = (
  cluster: Cluster,
  entry: LogEntry,
  sequence: number,
  seen?: (command: Command) => void,
): Outcome[] => {
  const context: ApplyContext = { atMs: entry.atMs, epoch: entry.epoch };
  const outcomes = entry.commands.map((command) => {
    seen?.(command);
    return apply(cluster, command, context);
  });
  cluster.state.lastSequence = sequence;
  return outcomes;
};
