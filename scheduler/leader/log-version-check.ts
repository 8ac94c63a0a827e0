/**
 * Refuses commands that a running scheduler of an earlier version does not know: it would stop
 * when it finds one in the log.
 */

import { GodwitError } from "../../shared/error.ts";
import { isNewerPort } from "../../proto/contract/network.ts";
import { RATES } from "../../proto/contract/rates.ts";
import { Feature } from "../../proto/contract/sandbox.ts";
import { hasRootVolume } from "../../proto/contract/volumes.ts";
import type { Command, NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import { type ContainerSpec, type Image, Networking, Platform } from "../../proto/gen/godwit/v1/spec.ts";
import { constraintText, needsOperatorLabel } from "../model/labels.ts";
import type { Cluster } from "../state/cluster.ts";

/** The LOG_VERSION from which on schedulers know the commands for each of these features. */
export const SINCE = {
  defaultLimits: 2,
  barredHosts: 3,
  zones: 4,
  hostNames: 5,
  sandboxes: 6,
  updates: 6,
  imageHints: 6,
  nameServers: 7,
  rates: 7,
  volumes: 8,
  backups: 8,
  ioWeight: 9,
  volumeMoves: 9,
  networks: 10,
  encryption: 11,
  lan6: 11,
  invitations: 11,
  access: 12,
  secrets: 12,
  ownNames: 12,
  traces: 12,
  pendingRestores: 13,
  checkedBalancing: 13,
  checkedRoom: 13,
  platforms: 14,
  rootVolumes: 14,
  xfsVolumes: 14,
  verification: 14,
  directMoves: 14,
  storageFences: 14,
  stoppedMoves: 14,
  keptImages: 14,
  serviceVolumes: 14,
  keptVolumes: 14,
  backupIdentities: 14,
  definitions: 14,
} as const;

const UPGRADE = 'upgrade it first ("godwit status" lists them)';

/** @param instead what the operator can do */
export const checkUpgraded = (logVersion: number, since: number, instead = UPGRADE): void => {
  if (logVersion < since)
    throw new GodwitError(
      "unavailable",
      `a scheduler of an earlier version is still running and does not support this: ${instead}`,
    );
};

/** Earlier schedulers reject a name that is a project's own. */
export const checkKnownName = (name: string, logVersion: number): void => {
  if (name.includes(".")) checkUpgraded(logVersion, SINCE.ownNames);
};

export const checkKnownFileSystem = (
  { fileSystem }: { readonly fileSystem?: string | undefined },
  logVersion: number,
): void => {
  if (fileSystem !== undefined) checkUpgraded(logVersion, SINCE.xfsVolumes);
};

/** Whether every scheduler and every agent knows sandboxes, so that all new containers can have one. */
export const hasSandboxes = ({ index }: Cluster, logVersion: number): boolean =>
  logVersion >= SINCE.sandboxes && index.nodesWithoutSandboxes.size === 0;

/** Makes a new container's disk size a quota, once every scheduler knows that and every host can enforce it. */
export const withDiskQuota = (spec: ContainerSpec, { state }: Cluster, logVersion: number): ContainerSpec => {
  if (!spec.limits?.diskBytes || logVersion < SINCE.rates) return spec;
  const isEverywhere = Object.values(state.nodes).every(({ info }) =>
    info?.features.includes(Feature.diskQuota),
  );
  return isEverywhere ? { ...spec, limits: { ...spec.limits, diskEnforced: true } } : spec;
};

/** Gives a new container a way out and a resolver, once every scheduler and every agent knows them. */
export const withNetworking = (spec: ContainerSpec, { index }: Cluster, logVersion: number): ContainerSpec =>
  spec.networking === undefined && logVersion >= SINCE.networks && index.nodesWithoutNetworks.size === 0
    ? { ...spec, networking: Networking.create() }
    : spec;

const NEWER_LIMITS = [
  ...RATES.map(({ of }) => of),
  "cpuWeight",
  "cpuset",
  "swapBytes",
  "diskEnforced",
] as const;

/**
 * Refuses settings that earlier schedulers would drop, and constraints that they misread: they would look
 * for a label of that name, which no node has.
 */
export const checkKnownToAll = (
  { constraints = [], hostname = "", limits, sandbox, volumes = [], ...rest }: Partial<ContainerSpec>,
  logVersion: number,
): void => {
  if (hostname !== "") checkUpgraded(logVersion, SINCE.hostNames);
  if (volumes.length > 0) checkUpgraded(logVersion, SINCE.volumes);
  if (hasRootVolume({ volumes })) checkUpgraded(logVersion, SINCE.rootVolumes);
  for (const mount of volumes) checkKnownFileSystem(mount, logVersion);
  if (rest.networking !== undefined || rest.ports?.some(isNewerPort))
    checkUpgraded(logVersion, SINCE.networks);
  const { allow = [], networks = [] } = rest.networking ?? {};
  const names = [
    rest.name ?? "",
    ...volumes.map(({ name }) => name),
    ...networks.map(({ network }) => network),
    ...allow.map(({ from }) => from),
  ];
  for (const name of names) checkKnownName(name, logVersion);
  if (rest.secrets?.[0] !== undefined) checkUpgraded(logVersion, SINCE.secrets);
  if (rest.backupEverySeconds || rest.backupKeep) checkUpgraded(logVersion, SINCE.backups);
  if (rest.verifyMoves !== undefined) checkUpgraded(logVersion, SINCE.verification);
  if (sandbox !== undefined) checkUpgraded(logVersion, SINCE.sandboxes);
  if (sandbox?.nameServers[0] !== undefined) checkUpgraded(logVersion, SINCE.nameServers);
  if (NEWER_LIMITS.some((name) => limits?.[name] !== undefined)) checkUpgraded(logVersion, SINCE.rates);
  if (limits?.ioWeight !== undefined) checkUpgraded(logVersion, SINCE.ioWeight);
  const unknown = logVersion < SINCE.zones ? constraints.find(needsOperatorLabel) : undefined;
  if (unknown !== undefined)
    throw new GodwitError(
      "unavailable",
      `a scheduler of an earlier version is still running and does not support the constraint ${constraintText(unknown)}: ${UPGRADE}`,
    );
};

/** Leaves out those parts of an image that some scheduler would drop. Nobody is limited to a project yet then. */
export const imageForAll = (given: Image, logVersion: number): Image => {
  const image = logVersion >= SINCE.access ? given : { ...given, project: undefined };
  return image.config === undefined || logVersion >= SINCE.imageHints
    ? image
    : { ...image, config: { ...image.config, volumes: [], exposedPorts: [], health: undefined } };
};

/**
 * Returns a node's description as the log gets it. Its platform turns on rules of placement that earlier schedulers
 * lack, so it is left out while one of them runs. Afterwards every node has one, even if its agent reports none.
 * The same holds for the feature that allows replicas of several volumes.
 */
export const infoForAll = (info: NodeInfo, logVersion: number): NodeInfo => ({
  ...info,
  features: info.features.filter((one) => one !== Feature.keptVolumes || logVersion >= SINCE.keptVolumes),
  platform: logVersion < SINCE.platforms ? undefined : (info.platform ?? Platform.create()),
});

type Case = NonNullable<Command["command"]>;

/** Fields without which a command still works, each with the version that first knew it. */
const NEWER_FIELDS: { readonly [C in Case as C["$case"]]?: readonly [keyof C["value"], number] } = {
  migrationFinished: ["trace", SINCE.traces],
  allocationObserved: ["restorePending", SINCE.pendingRestores],
  migrationStarted: ["settingsAtMs", SINCE.checkedBalancing],
  backupEnded: ["series", SINCE.backupIdentities],
  volumeChanged: ["rewound", SINCE.backupIdentities],
  nodeFenced: ["holdsWriters", SINCE.storageFences],
  imageAdded: ["keepsImages", SINCE.keptImages],
  containerRemoved: ["keepsImages", SINCE.keptImages],
  serviceContainerAmended: ["amendsVolumes", SINCE.serviceVolumes],
  containerRestored: ["checksRoom", SINCE.checkedRoom],
  containerReverted: ["checksRoom", SINCE.checkedRoom],
  keptCopyRestored: ["checksRoom", SINCE.checkedRoom],
};

/** Leaves out the field of a command that some scheduler would drop, which would give it another state. */
export const commandForAll = (given: Command, logVersion: number): Command => {
  const { command } = given;
  if (command === undefined) return given;
  const [field, since = 0] = NEWER_FIELDS[command.$case] ?? [];
  if (field === undefined || logVersion >= since) return given;
  return { ...given, command: { ...command, value: { ...command.value, [field]: undefined } } as Case };
};
