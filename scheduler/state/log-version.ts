/**
 * Refuses commands that a running scheduler of an earlier version does not know: it would stop
 * when it finds one in the log.
 */

import { GodwitError } from "../../shared/error.ts";
import { Feature } from "../../proto/contract/sandbox.ts";
import type { Command, NodeInfo, PortsSettled } from "../../proto/gen/godwit/v1/log.ts";
import {
  type BalanceForecast,
  ContainerSpec,
  type Image,
  Networking,
  Platform,
} from "../../proto/gen/godwit/v1/spec.ts";
import { needsOperatorLabel } from "../model/labels.ts";
import { needsBoundFiles } from "../../proto/settings/check/secrets.ts";
import type { Cluster } from "./cluster.ts";
import { defaultFileSystem } from "./default-file-system.ts";
import { SETTINGS } from "../../proto/settings/all.ts";
import { constraintText } from "../../proto/settings/parse/placement.ts";
import { releasesOf } from "../../proto/settings/table.ts";

/**
 * The version of the log that the schedulers of each release announce. Those of 0.1 announce 0. A command or field is
 * written only when all schedulers have the version of the release that introduced it.
 */
export const SINCE = { v0_2: 13, v0_3: 14, v0_4: 15, v0_5: 16 } as const;

/** The version that this scheduler announces. */
export const LOG_VERSION = SINCE.v0_5;

const UPGRADE = 'upgrade it first ("godwit status" lists them)';

/** @param instead what the operator can do */
export const checkUpgraded = (logVersion: number, since: number, instead = UPGRADE): void => {
  if (logVersion < since)
    throw new GodwitError(
      "unavailable",
      `a scheduler of an earlier version is still running and does not support this: ${instead}`,
    );
};

/** Whether every scheduler and every agent knows sandboxes, so that all new containers can have one. */
export const hasSandboxes = ({ index }: Cluster, logVersion: number): boolean =>
  logVersion >= SINCE.v0_2 && index.nodesWithoutSandboxes.size === 0;

/** Makes a new container's disk size a quota, once every scheduler knows that and every host can enforce it. */
export const withDiskQuota = (spec: ContainerSpec, { state }: Cluster, logVersion: number): ContainerSpec => {
  if (!spec.limits?.diskBytes || logVersion < SINCE.v0_2) return spec;
  const isEverywhere = Object.values(state.nodes).every(({ info }) =>
    info?.features.includes(Feature.diskQuota),
  );
  if (!isEverywhere) return spec;
  // A spec that already has a quota keeps its file system: it may come with files, and small files need more room on XFS.
  const isOnXfs =
    !spec.limits.diskEnforced &&
    logVersion >= SINCE.v0_4 &&
    defaultFileSystem(state, spec.limits.diskBytes) === "xfs";
  return { ...spec, limits: { ...spec.limits, diskEnforced: true, ...(isOnXfs ? { diskOnXfs: true } : {}) } };
};

/** Gives a new container outbound access and a resolver, once every scheduler and every agent supports them. */
export const withNetworking = (spec: ContainerSpec, { index }: Cluster, logVersion: number): ContainerSpec =>
  spec.networking === undefined && logVersion >= SINCE.v0_2 && index.nodesWithoutNetworks.size === 0
    ? { ...spec, networking: Networking.create() }
    : spec;

/** Gives a new container files instead of links for its secrets, if it needs them or once every host can mount them. */
export const withSecretFiles = (
  spec: ContainerSpec,
  { state }: Cluster,
  logVersion: number,
): ContainerSpec => {
  if (spec.secrets.length === 0) return spec;
  const isNeeded = needsBoundFiles(spec);
  if (isNeeded) checkUpgraded(logVersion, SINCE.v0_3);
  const isBound =
    isNeeded ||
    (logVersion >= SINCE.v0_3 &&
      spec.secrets.some(({ path }) => path !== "") &&
      Object.values(state.nodes).every(({ info }) => info?.features.includes(Feature.secretFiles)));
  return { ...spec, secrets: spec.secrets.map((mount) => ({ ...mount, bound: isBound || undefined })) };
};

/**
 * Refuses settings that earlier schedulers would drop, and constraints that they misread: they would look
 * for a label of that name, which no node has.
 */
export const checkKnownToAll = (given: Partial<ContainerSpec>, logVersion: number): void => {
  const spec = ContainerSpec.create(given);
  for (const release of releasesOf(SETTINGS, spec, ContainerSpec.create()))
    if (release !== "v0_1") checkUpgraded(logVersion, SINCE[release]);
  const unknown = logVersion < SINCE.v0_2 ? spec.constraints.find(needsOperatorLabel) : undefined;
  if (unknown !== undefined)
    throw new GodwitError(
      "unavailable",
      `a scheduler of an earlier version is still running and does not support the constraint ${constraintText(unknown)}: ${UPGRADE}`,
    );
};

/** Leaves out those parts of an image that some scheduler would drop. Before 0.2, nobody is limited to a project. */
export const imageForAll = (given: Image, logVersion: number): Image => {
  if (logVersion >= SINCE.v0_5) return given;
  const image = {
    ...given,
    pulledLayers: undefined,
    config: given.config && { ...given.config, forBuilds: undefined },
  };
  if (logVersion >= SINCE.v0_4) return image;
  if (logVersion >= SINCE.v0_2) return { ...image, pulledId: undefined, build: undefined };
  const config = image.config && { ...image.config, volumes: [], exposedPorts: [], health: undefined };
  return { ...image, project: undefined, pulledId: undefined, build: undefined, config };
};

const FEATURES_OF_V0_3: readonly string[] = [Feature.keptVolumes, Feature.olderDumps, Feature.sleep];

/**
 * Returns a node's description as the log gets it. Its platform turns on rules of placement that earlier schedulers
 * lack, so it is left out while one of them runs. Afterwards every node has one, even if its agent reports none.
 * The same holds for the features that allow replicas of several volumes, moves to a newer CRIU, and sleep.
 */
export const infoForAll = (info: NodeInfo, logVersion: number): NodeInfo => ({
  ...info,
  features: info.features.filter((one) => !FEATURES_OF_V0_3.includes(one) || logVersion >= SINCE.v0_3),
  platform: logVersion < SINCE.v0_3 ? undefined : (info.platform ?? Platform.create()),
  prefersXfs: logVersion < SINCE.v0_4 ? undefined : info.prefersXfs,
});

/** Returns the command that decides about contested ports, as far as all schedulers can follow it. */
export function portSettlement(logVersion: number): PortsSettled | undefined {
  if (logVersion < SINCE.v0_3) return undefined;
  return logVersion < SINCE.v0_5 ? {} : { withinProjects: true };
}

type Case = NonNullable<Command["command"]>;

/** Fields without which a command still works, each with the version that first knew it. */
const NEWER_FIELDS: {
  readonly [C in Case as C["$case"]]?: { readonly [Field in keyof C["value"]]?: number };
} = {
  applicationSet: { binds: SINCE.v0_5, forgetsBinds: SINCE.v0_5 },
  checkpointStarted: { restartGeneration: SINCE.v0_5 },
  callBegun: { archives: SINCE.v0_3 },
  connectivitySet: { declines: SINCE.v0_5 },
  callEnded: { withdrawn: SINCE.v0_3 },
  migrationFinished: { trace: SINCE.v0_2 },
  allocationObserved: { restorePending: SINCE.v0_2 },
  migrationStarted: { settingsAtMs: SINCE.v0_2 },
  backupEnded: { series: SINCE.v0_3 },
  volumeChanged: { rewound: SINCE.v0_3 },
  nodeFenced: { holdsWriters: SINCE.v0_3, leavesSaved: SINCE.v0_4 },
  imageAdded: { keepsImages: SINCE.v0_3 },
  containerRemoved: { keepsImages: SINCE.v0_3, notesUser: SINCE.v0_5 },
  serviceContainerAmended: { amendsVolumes: SINCE.v0_3 },
  containerCreated: { checksPorts: SINCE.v0_3, solePorts: SINCE.v0_5 },
  containerUpdated: { checksPorts: SINCE.v0_3, solePorts: SINCE.v0_5 },
  servicesApplied: { checksPorts: SINCE.v0_3, solePorts: SINCE.v0_5 },
  jobAttemptCreated: { solePorts: SINCE.v0_5 },
  nodeRemoved: { stopsOneShots: SINCE.v0_5 },
  serviceRolloutEnded: { failedContainer: SINCE.v0_3, pauses: SINCE.v0_5 },
  serviceRemoveRequested: { dependents: SINCE.v0_4 },
  serviceRolledBack: { checksPorts: SINCE.v0_3, solePorts: SINCE.v0_5 },
  containerRestored: { checksRoom: SINCE.v0_2, leavesLostNode: SINCE.v0_5 },
  nodeStateChanged: { silentMs: SINCE.v0_5 },
  hostBarred: { silentMs: SINCE.v0_5 },
  allocationPlaced: { notesLoss: SINCE.v0_5 },
  containerReverted: { checksRoom: SINCE.v0_2 },
  keptCopyRestored: { checksRoom: SINCE.v0_2 },
};

/** Leaves out the causes of the balancer's moves, which schedulers before 0.3 would drop. */
const withoutCauses = (command: Case): Case => {
  const without = (forecast: BalanceForecast | undefined) => forecast && { ...forecast, cause: undefined };
  if (command.$case === "migrationStarted" && command.value.balance !== undefined)
    return { ...command, value: { ...command.value, balance: without(command.value.balance) } };
  if (command.$case !== "balanceAdvised") return command;
  const moves = command.value.moves.map((move) => ({ ...move, forecast: without(move.forecast) }));
  return { ...command, value: { moves } };
};

/** Leaves out the connections that a cold move has ended, which schedulers before 0.5 would drop. */
const withoutConnections = (command: Case): Case => {
  if (command.$case !== "migrationFinished" && command.$case !== "migrationLost") return command;
  const { figures } = command.value;
  if (figures?.connections === undefined) return command;
  return { ...command, value: { ...command.value, figures: { ...figures, connections: undefined } } } as Case;
};

/** Leaves out the fields of a command that an older scheduler would drop, because its state would then diverge. */
export const commandForAll = (given: Command, logVersion: number): Command => {
  if (given.command === undefined) return given;
  const known = logVersion < SINCE.v0_5 ? withoutConnections(given.command) : given.command;
  const command = logVersion < SINCE.v0_3 ? withoutCauses(known) : known;
  const unknown = Object.entries<number>(NEWER_FIELDS[command.$case] ?? {}).filter(
    ([, since]) => logVersion < since,
  );
  if (unknown.length === 0) return command === given.command ? given : { ...given, command };
  const without = Object.fromEntries(unknown.map(([field]) => [field, undefined]));
  return { ...given, command: { ...command, value: { ...command.value, ...without } } as Case };
};
