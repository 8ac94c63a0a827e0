/** The table of the log's commands, each with the rule that applies it. */

import type { CommandName, ValueOf } from "../command.ts";
import type { Cluster } from "../cluster.ts";
import type { ApplyContext, Outcome } from "../rejection.ts";
import { callBegun, callEnded, auditArchived } from "./audit.ts";
import { bindingRemoved, bindingSet, hookAdvanced } from "./access.ts";
import { applicationPartsDropped, applicationSet } from "./applications.ts";
import { backupEnded, backupHealthNoted, containerReverted, volumeBackupEnded } from "./backups.ts";
import { definitionsNoted } from "./definitions.ts";
import { balanceAdvised, balanceMeasured, balancePaused, balanceSet } from "./balancing.ts";
import {
  checkpointFailed,
  checkpointRemoved,
  checkpointStarted,
  checkpointStored,
  containerRestored,
} from "./checkpoints.ts";
import {
  allocationObserved,
  allocationPlaced,
  containerCreated,
  containerDesiredSet,
  containerRemoved,
  containerRemoveRequested,
} from "./containers.ts";
import { containerPauseSet } from "./container-pause.ts";
import { containerUpdated } from "./container-update.ts";
import { dataGivenUp, failoverSet, leaseSet, nodeFenced, nodeFenceSet } from "./failover.ts";
import { lossesAcknowledged } from "./losses.ts";
import { nodeStoodStill } from "./standstill.ts";
import { previousVotersDropped, votersSet } from "./voters.ts";
import { imageAdded, imageRemoved } from "./images.ts";
import { ingressSet } from "./ingress.ts";
import { hostAdmitted, hostInvited } from "./invitations.ts";
import {
  jobRemoved,
  jobRemoveRequested,
  jobsApplied,
  jobScheduleRewritten,
  jobSuspended,
  serviceCleared,
} from "./jobs.ts";
import {
  jobAttemptCreated,
  jobAttemptEnded,
  jobAttemptTimedOut,
  jobDue,
  jobOutputKept,
  jobRunGivenUp,
  jobRunRequested,
  jobStopRequested,
} from "./job-runs.ts";
import { keepSet, keptCopyRestored } from "./kept.ts";
import { leavingEnded, leavingStarted, shutdownDrainSet } from "./leaving.ts";
import { defaultLimitsSet } from "./limits.ts";
import { drainEnded, drainStarted, returnEnded, returnStarted } from "./maintenance.ts";
import {
  directMovesSet,
  migrationAborted,
  migrationCancelRequested,
  migrationFinished,
  migrationLost,
  migrationReturned,
  migrationSwitched,
} from "./migrations.ts";
import { migrationStarted } from "./migration-start.ts";
import {
  connectivitySet,
  encryptionStaged,
  entryMoved,
  networkCreated,
  networkRemoved,
  networkShared,
} from "./networks.ts";
import { nodeJoined, nodeKeyTrusted, nodeRemoved, nodeSchedulableSet, nodeStateChanged } from "./nodes.ts";
import {
  allocationReleased,
  containerPreempted,
  nodeLabelsSet,
  placementDefaultSet,
  projectRemoved,
  projectSet,
} from "./placement.ts";
import { nodePowerSet, powerChanged } from "./power.ts";
import { secretRemoved, secretSet } from "./secrets.ts";
import {
  serviceRemoved,
  serviceRemoveRequested,
  serviceRolledBack,
  serviceRolloutEnded,
  servicesApplied,
  serviceScaled,
} from "./services.ts";
import {
  serviceContainerAmended,
  serviceContainerCreated,
  serviceContainerRetired,
} from "./service-containers.ts";
import { serviceOutputKept } from "./service-failures.ts";
import { sleepRequested, sleepSecretSet } from "./sleep.ts";
import { volumeChanged, volumeCreated, volumeRemoved, volumeReplicaSet } from "./volumes.ts";
import { volumeMoveBegun, volumeMoveEnded } from "./volume-move.ts";
import { volumeRestored, volumeTakenOver } from "./volume-rescue.ts";
import { startHeldBack } from "../held-back.ts";
import { portsSettled } from "../port-owners.ts";
import { protectionSet } from "../protection.ts";
import { hostBarred } from "../removed-hosts.ts";
import { containerRested, containerResumed } from "../resting.ts";
import { verifyMovesSet } from "../verification.ts";
import { nodeZoneSet } from "../zones.ts";

/** Changes the state, or rejects the command without any change. */
export type Apply<V> = (cluster: Cluster, value: V, context: ApplyContext) => Outcome;

/** This fails to compile if log.proto has a command without a rule. */
export const COMMANDS: { readonly [C in Exclude<CommandName, "leaderElected">]: Apply<ValueOf<C>> } = {
  allocationObserved,
  allocationPlaced,
  allocationReleased,
  applicationPartsDropped,
  applicationSet,
  auditArchived,
  backupEnded,
  backupHealthNoted,
  balanceAdvised,
  balanceMeasured,
  balancePaused,
  balanceSet,
  bindingRemoved,
  bindingSet,
  callBegun,
  callEnded,
  checkpointFailed,
  checkpointRemoved,
  checkpointStarted,
  checkpointStored,
  connectivitySet,
  containerCreated,
  containerDesiredSet,
  containerPauseSet,
  containerPreempted,
  containerRemoved,
  containerRemoveRequested,
  containerRested,
  containerRestored,
  containerResumed,
  containerReverted,
  containerUpdated,
  dataGivenUp,
  defaultLimitsSet,
  definitionsNoted,
  directMovesSet,
  drainEnded,
  drainStarted,
  encryptionStaged,
  entryMoved,
  failoverSet,
  hookAdvanced,
  hostAdmitted,
  hostBarred,
  hostInvited,
  imageAdded,
  imageRemoved,
  ingressSet,
  jobAttemptCreated,
  jobAttemptEnded,
  jobAttemptTimedOut,
  jobDue,
  jobOutputKept,
  jobRemoved,
  jobRemoveRequested,
  jobRunGivenUp,
  jobRunRequested,
  jobsApplied,
  jobScheduleRewritten,
  jobStopRequested,
  jobSuspended,
  keepSet,
  keptCopyRestored,
  leaseSet,
  leavingEnded,
  leavingStarted,
  lossesAcknowledged,
  migrationAborted,
  migrationCancelRequested,
  migrationFinished,
  migrationLost,
  migrationReturned,
  migrationStarted,
  migrationSwitched,
  networkCreated,
  networkRemoved,
  networkShared,
  nodeFenced,
  nodeFenceSet,
  nodeJoined,
  nodeKeyTrusted,
  nodeLabelsSet,
  nodePowerSet,
  nodeRemoved,
  nodeSchedulableSet,
  nodeStateChanged,
  nodeStoodStill,
  nodeZoneSet,
  placementDefaultSet,
  portsSettled,
  powerChanged,
  previousVotersDropped,
  projectRemoved,
  projectSet,
  protectionSet,
  returnEnded,
  returnStarted,
  secretRemoved,
  secretSet,
  serviceCleared,
  serviceContainerAmended,
  serviceContainerCreated,
  serviceContainerRetired,
  serviceOutputKept,
  serviceRemoved,
  serviceRemoveRequested,
  serviceRolledBack,
  serviceRolloutEnded,
  servicesApplied,
  serviceScaled,
  shutdownDrainSet,
  sleepRequested,
  sleepSecretSet,
  startHeldBack,
  verifyMovesSet,
  volumeBackupEnded,
  volumeChanged,
  volumeCreated,
  volumeMoveBegun,
  volumeMoveEnded,
  volumeRemoved,
  volumeReplicaSet,
  volumeRestored,
  volumeTakenOver,
  votersSet,
};
