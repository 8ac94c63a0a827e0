/** The right that each call needs. The compiler reports a call that is missing here. Pure. */

import type { Right } from "../../../proto/contract/rights.ts";
import type { GodwitService } from "../../../proto/gen/godwit/v1/api.ts";
import { READING_CALLS } from "../../../proto/gen/godwit/v1/idempotency.ts";

export type CallName = keyof typeof GodwitService;

export interface Need {
  /** Undefined means that any known caller may. */
  readonly right: Right | undefined;
  /**
   * If true, the right in any one project opens the call, and its handler must check what it shows or changes; see
   * scope.ts. Otherwise the right must hold for the whole cluster.
   */
  readonly perProject: boolean;
}

const inProject = (right: Right): Need => ({ right, perProject: true });
const inCluster = (right: Right): Need => ({ right, perProject: false });
const NOTHING: Need = { right: undefined, perProject: true };

const NEEDS: Readonly<Record<CallName, Need>> = {
  leader: NOTHING,
  whoAmI: NOTHING,

  status: inProject("view"),
  overview: inProject("view"),
  listNodes: inProject("view"),
  listImages: inProject("view"),
  listContainers: inProject("view"),
  inspectContainer: inProject("view"),
  watchContainer: inProject("view"),
  why: inProject("view"),
  listMigrations: inProject("view"),
  watchMigration: inProject("view"),
  listNetworks: inProject("view"),
  inspectNetwork: inProject("view"),
  listVolumes: inProject("view"),
  inspectVolume: inProject("view"),
  listSnapshots: inProject("view"),
  listCheckpoints: inProject("view"),
  events: inProject("view"),
  listServices: inProject("view"),
  inspectService: inProject("view"),
  watchService: inProject("view"),
  listStats: inProject("view"),
  listProjects: inProject("view"),
  getPlacementDefault: inProject("view"),
  getDefaultLimits: inProject("view"),
  listSecrets: inProject("view"),
  readConfig: inProject("view"),

  history: inCluster("view"),
  listKept: inCluster("view"),
  listDefinitions: inCluster("view"),
  listBackups: inCluster("view"),
  balanceStatus: inCluster("view"),
  planBalance: inCluster("view"),

  importImage: inProject("run"),
  removeImage: inProject("run"),
  run: inProject("run"),
  planRun: inProject("run"),
  setDesired: inProject("run"),
  updateContainer: inProject("run"),
  removeContainer: inProject("run"),
  createNetwork: inProject("run"),
  removeNetwork: inProject("run"),
  createVolume: inProject("run"),
  importVolume: inProject("run"),
  updateVolume: inProject("run"),
  removeVolume: inProject("run"),
  applyServices: inProject("run"),
  scaleService: inProject("run"),
  rollBackService: inProject("run"),
  removeService: inProject("run"),

  move: inProject("move"),
  cancelMigration: inProject("move"),
  moveVolume: inProject("move"),

  logs: inProject("logs"),

  exec: inProject("exec"),

  exportImage: inProject("files"),
  commitContainer: inProject("files"),
  exportVolume: inProject("files"),
  createVolumeSnapshot: inProject("files"),
  restoreVolumeSnapshot: inProject("files"),
  removeVolumeSnapshot: inProject("files"),
  createSnapshot: inProject("files"),
  restoreSnapshot: inProject("files"),
  removeSnapshot: inProject("files"),
  copySnapshot: inProject("files"),
  createBackup: inProject("files"),

  restoreKept: inCluster("files"),
  removeKept: inCluster("files"),
  saveDefinitions: inCluster("files"),
  restoreDefinitions: inCluster("files"),
  removeDefinitions: inCluster("files"),
  restoreBackup: inCluster("files"),
  verifyBackups: inCluster("files"),
  readBackup: inCluster("files"),
  removeBackup: inCluster("files"),

  createCheckpoint: inProject("checkpoint"),
  restoreCheckpoint: inProject("checkpoint"),
  removeCheckpoint: inProject("checkpoint"),

  setSecret: inProject("secrets"),
  removeSecret: inProject("secrets"),

  setNodeLabels: inCluster("hosts"),
  setSchedulable: inCluster("hosts"),
  drain: inCluster("hosts"),
  cancelDrain: inCluster("hosts"),
  returnNode: inCluster("hosts"),
  cancelReturn: inCluster("hosts"),
  setBalance: inCluster("hosts"),
  runBalance: inCluster("hosts"),

  trustNodeKey: inCluster("admin"),
  setNodeZone: inCluster("admin"),
  removeNode: inCluster("admin"),
  invite: inCluster("admin"),
  setKeep: inCluster("admin"),
  setConnectivity: inCluster("admin"),
  scheduleVerification: inCluster("admin"),
  initBackups: inCluster("admin"),
  setFailover: inCluster("admin"),
  setVerifyMoves: inCluster("admin"),
  setDirectMoves: inCluster("admin"),
  setProject: inCluster("admin"),
  removeProject: inCluster("admin"),
  setPlacementDefault: inCluster("admin"),
  setDefaultLimits: inCluster("admin"),
  createToken: inCluster("admin"),
  setAccess: inCluster("admin"),
  removeAccess: inCluster("admin"),
  listAccess: inCluster("admin"),
  audit: inCluster("admin"),
};

const says = (request: unknown, flag: string): boolean => Reflect.get(Object(request), flag) === true;

/** Plans of drains, and following one, change nothing. The plan of a move is left out: it freezes the container. */
const onlyLooks = (call: CallName, request: unknown): boolean =>
  (call === "drain" || call === "returnNode") && (says(request, "dryRun") || says(request, "follow"));

export const needOf = (call: CallName, request: unknown): Need =>
  onlyLooks(call, request) ? inCluster("view") : NEEDS[call];

const READING: ReadonlySet<string> = new Set(READING_CALLS);

/** A call is recorded unless the .proto file says that it only reads. Reading output or files is recorded too. */
export function isAudited(call: CallName, request: unknown): boolean {
  if (onlyLooks(call, request) || (call === "applyServices" && says(request, "dryRun"))) return false;
  const { right } = NEEDS[call];
  return !READING.has(call) || right === "logs" || right === "files";
}
