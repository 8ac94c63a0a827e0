/** Starts clusters on this machine. */

import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

import { readBootId } from "../../shared/linux/proc.ts";
import { processStat } from "../../shared/linux/process.ts";
import { GodwitError } from "../../shared/error.ts";
import { announce, answers, createEntry, hasLease, listNodes } from "./api.ts";
import { clusterGroup, createGroup, isPureV2, readHierarchies } from "./cgroups.ts";
import { DevCluster } from "./cluster.ts";
import { limitDisks } from "./capacity.ts";
import type { Distances } from "./distance.ts";
import { devDown } from "./down.ts";
import { mountFileSystems } from "./file-systems.ts";
import { createNetwork, listNetns } from "./ip.ts";
import { lastWords, type Launched } from "./launch.ts";
import { writeNatsConfig } from "./nats.ts";
import { type ClusterPlan, DEFAULT_DATA_DIR, planCluster } from "./plan.ts";
import {
  CONTROL_GROUP,
  launchApi,
  launchHost,
  launchNats,
  type StartSettings,
  startUplink,
  writeConfigs,
} from "./processes.ts";
import {
  canonicalDataDir,
  createRecord,
  type DevRecord,
  processLives,
  readRecord,
  updateRecord,
} from "./record.ts";
import { START_TIMEOUT_MS, waitFor } from "./wait.ts";
import { startWire, wiresOf } from "./wires.ts";

const DEFAULT_NODES = 3;

export interface DevUpOptions extends StartSettings, Distances {
  /** Folder for everything that the cluster stores. Default: /var/lib/godwit-dev. */
  readonly dataDir?: string;
  /** Number of hosts. Default: 3. */
  readonly nodes?: number;
  /** Number of schedulers. Default: 1. With 3 or 5, each has a nats-server of its own beside it. */
  readonly schedulers?: number;
  /**
   * Makes it the cluster that the CLI finds by itself, unless the CLI finds another one that
   * is alive. Default: true.
   */
  readonly announce?: boolean;
  /** Programs that replace services/api/main.ts and agent/main.ts in tests. */
  readonly apiMain?: string;
  readonly agentMain?: string;
  /** Runs lxcfs on each host. Default: only in a cluster that is announced. */
  readonly lxcfs?: boolean;
  /** Rate at which each host can read, and at which it can write. Default: no limit. */
  readonly diskBytesPerSecond?: number;
  /** Gives each host a file system of its own, which a reboot of this machine destroys. Default: false. */
  readonly ownFileSystems?: boolean;
  readonly signal?: AbortSignal;
  /** Called with each step, described for people. */
  readonly onProgress?: (step: string) => void;
}

/**
 * Starts a cluster on this machine. Resolves when the API answers and every node is ready. When it fails,
 * nothing of the cluster is left.
 */
export async function devUp(options: DevUpOptions = {}): Promise<DevCluster> {
  const { onProgress = () => undefined, signal = new AbortController().signal } = options;
  if (process.getuid?.() !== 0)
    throw new GodwitError("refused", "this needs root, for namespaces and cgroups; run it with sudo");
  const dataDir = canonicalDataDir(options.dataDir ?? DEFAULT_DATA_DIR);
  const plan = planCluster(dataDir, options.nodes ?? DEFAULT_NODES, options.schedulers ?? 1);
  await makeRoom(plan, onProgress);

  const hierarchies = readHierarchies();
  createRecord({
    version: 1,
    clusterId: randomBytes(8).toString("hex"),
    bootId: readBootId(),
    dataDir,
    state: "starting",
    nodeCount: plan.nodes.length,
    schedulerCount: plan.schedulers.length,
    owner: { pid: process.pid, startTicks: processStat(process.pid)?.startTicks ?? 0 },
    hierarchies,
    processes: {},
    lxcfs: options.lxcfs ?? options.announce !== false,
    clientDistance: options.clientDistance,
    hostDistance: options.hostDistance,
    ...(options.diskBytesPerSecond === undefined ? {} : { diskBytesPerSecond: options.diskBytesPerSecond }),
    ...(options.apiMain === undefined ? {} : { apiMain: options.apiMain }),
    ...(options.agentMain === undefined ? {} : { agentMain: options.agentMain }),
  });
  // This removes everything that was made until then, if a step fails.
  const undo = new AsyncDisposableStack();
  undo.defer(async () => void (await devDown(dataDir)));
  try {
    const uplink = options.uplink ?? options.announce !== false;
    await start(plan, { ...options, uplink }, signal, onProgress);
    updateRecord(dataDir, (record) => ({ ...record, owner: null, state: "up" }));
    if (options.announce !== false) await announce(plan.api);
    return DevCluster.open(dataDir);
  } catch (error) {
    onProgress("failed; removing what was created");
    const failure = signal.aborted ? GodwitError.from(signal.reason, "cancelled") : GodwitError.from(error);
    try {
      await undo.disposeAsync();
    } catch (left) {
      const { message, code } = failure;
      throw new GodwitError(
        code,
        `${message} (and not everything could be removed: ${GodwitError.from(left).message}; run 'godwit dev down --data ${dataDir}')`,
        { cause: error },
      );
    }
    throw failure;
  }
}

/** Refuses a folder with a living cluster or with somebody else's files. Cleans up after a cluster that is dead. */
async function makeRoom(plan: ClusterPlan, onProgress: (step: string) => void): Promise<void> {
  const { dataDir, key, markerPath } = plan;
  // Another `up` makes its record before its namespaces, so they must be looked at in the opposite order.
  const namespaces = await listNetns(key);
  const record = readRecord(dataDir);
  if (record !== undefined) {
    refuseLiving(record);
    onProgress(
      `removing the remains of a cluster that ${record.state === "up" ? "has died" : "was never completed"}`,
    );
    await devDown(dataDir);
  } else if (namespaces.length > 0) {
    onProgress("removing the remains of a cluster whose folder is gone");
    await devDown(dataDir);
  }
  if (!existsSync(dataDir)) return;
  for (const name of readdirSync(dataDir)) {
    const path = join(dataDir, name);
    const draftOf = path.startsWith(`${markerPath}.`) ? Number(path.slice(markerPath.length + 1)) : undefined;
    if (draftOf !== undefined) {
      // This is a draft of the marker. Either another `up` is starting at this moment, or one was
      // killed at its very beginning.
      if (processStat(draftOf) === undefined) rmSync(path);
      continue;
    }
    const other = readRecord(dataDir);
    if (other !== undefined) refuseLiving(other);
    throw new GodwitError(
      "refused",
      `${dataDir} is not empty and not a cluster of 'godwit dev'; choose another --data`,
    );
  }
}

function refuseLiving(record: DevRecord): void {
  const { dataDir, owner, state } = record;
  if (owner !== null && processLives(record, owner)) {
    const doing = state === "stopping" ? "taken down" : "started";
    throw new GodwitError(
      "exists",
      `the cluster in ${dataDir} is being ${doing} by process ${owner.pid}; try again in a moment`,
    );
  }
  const all = Object.values(record.processes);
  const living = all.filter((process) => processLives(record, process));
  if (state === "up" && living.length > 0) {
    const dead =
      living.length < all.length ? `restart the others with 'godwit dev start --data ${dataDir}', or ` : "";
    throw new GodwitError(
      "exists",
      `a cluster is up in ${dataDir} (${living.length} of its ${all.length} processes run); ${dead}stop it first with 'godwit dev down --data ${dataDir}'`,
    );
  }
}

async function start(
  plan: ClusterPlan,
  options: DevUpOptions,
  signal: AbortSignal,
  onProgress: (step: string) => void,
): Promise<void> {
  const record = readRecord(plan.dataDir);
  if (record === undefined) throw new GodwitError("internal", `${plan.markerPath} has disappeared`);
  const stores = plan.servers.map(({ storeDir }) => storeDir);
  const spools = plan.schedulers.map(({ dataDir }) => dataDir);
  for (const dir of [plan.logsDir, plan.secretsDir, plan.apiSocketDir, ...stores, ...spools]) {
    mkdirSync(dir, { mode: 0o700 });
  }
  if (options.ownFileSystems === true) await mountFileSystems(plan);
  for (const { stateDir, dataDir } of plan.nodes) {
    mkdirSync(stateDir, { recursive: true, mode: 0o700 });
    mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  }
  writeNatsConfig(plan);
  writeConfigs(plan, options);

  onProgress(`creating the network: ${plan.nodes.length} hosts and a control namespace`);
  await createNetwork(plan, record, signal);
  const pureV2 = isPureV2(record.hierarchies);
  for (const hierarchy of record.hierarchies) {
    for (const name of [CONTROL_GROUP, ...plan.nodes.map((node) => node.name)]) {
      createGroup(hierarchy, join(clusterGroup(hierarchy, plan.key), name), pureV2);
    }
  }
  await limitDisks(plan, record);
  for (const wire of wiresOf(plan, record)) await startWire(plan, record, wire, signal);

  const several = plan.servers.length > 1;
  onProgress(several ? `starting ${plan.servers.length} nats-servers` : "starting nats-server");
  for (const { nats, name } of plan.servers.map((server) => ({
    name: server.name,
    nats: launchNats(plan, record, server),
  })))
    await waitFor(
      () => (nats.isReady() ? true : failIfDead(name, nats)),
      START_TIMEOUT_MS,
      () => `${name} is not ready after ${START_TIMEOUT_MS / 1000} s; ${lastWords(nats.log())}`,
      signal,
    );

  onProgress(`starting the scheduler${several ? "s" : ""} and the hosts`);
  const apis = plan.schedulers.map((scheduler) => ({
    name: scheduler.name,
    address: `unix:${scheduler.socketPath}`,
    launched: launchApi(plan, record, scheduler),
  }));
  const failIfOneIsDead = (): undefined => {
    for (const { name, launched } of apis) failIfDead(several ? name : "the API", launched);
  };
  const hosts = plan.nodes.map((node) => ({
    name: node.name,
    launched: launchHost(plan, record, node),
  }));
  await waitFor(
    async () => (await listNodes(plan.api)) ?? failIfOneIsDead(),
    START_TIMEOUT_MS,
    () =>
      `the API does not answer after ${START_TIMEOUT_MS / 1000} s; ${lastWords(apis[0]?.launched.log() ?? "")}`,
    signal,
  );
  for (const { address, launched, name } of apis)
    await waitFor(
      async () => ((await answers(address)) ? true : failIfDead(name, launched)),
      START_TIMEOUT_MS,
      () => `${name} does not answer after ${START_TIMEOUT_MS / 1000} s; ${lastWords(launched.log())}`,
      signal,
    );

  onProgress("waiting for the nodes");
  let missing = hosts;
  await waitFor(
    async () => {
      failIfOneIsDead();
      for (const { name, launched } of hosts) failIfDead(`host ${name}`, launched);
      const ready = ((await listNodes(plan.api)) ?? []).filter(hasLease).map((node) => node.name);
      missing = hosts.filter(({ name }) => !ready.includes(name));
      return missing.length === 0 ? true : undefined;
    },
    START_TIMEOUT_MS,
    () => {
      const names = missing.map(({ name }) => name).join(", ");
      const [first] = missing;
      return `not ready after ${START_TIMEOUT_MS / 1000} s: ${names}; ${lastWords(first?.launched.log() ?? "")}`;
    },
    signal,
  );
  if (options.uplink === true) {
    onProgress("connecting the cluster to this machine");
    await Promise.all([createEntry(plan.api), startUplink(plan, record, signal)]);
  } else if (options.clientDistance !== undefined) await createEntry(plan.api);
}

function failIfDead(what: string, launched: Launched): undefined {
  if (!launched.lives())
    throw new GodwitError("unavailable", `${what} has ended; ${lastWords(launched.log())}`);
  return undefined;
}
