/** Configures and starts the processes of a cluster: nats-servers, APIs and the hosts' shims. */

import { createHash, randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { join } from "node:path";

import { hierarchiesOfHosts } from "./capacity.ts";
import { daemonEnvironment, lastWords, launch, type Launched, type LaunchOrder } from "./launch.ts";
import { SCHEDULER_USER } from "../../proto/contract/nats-rights.ts";
import { GodwitError } from "../../shared/error.ts";
import { agentUser } from "../../proto/contract/subjects.ts";
import { findProgram } from "../../shared/programs/installed.ts";
import { NATS_READY, passwordFile } from "./nats.ts";
import {
  type ClusterPlan,
  CONTROL_ADDRESS,
  type NodePlan,
  type SchedulerPlan,
  type ServerPlan,
  UPLINK_NAME_SERVER,
  UPLINK_READY,
} from "./plan.ts";
import { namespaceHolder, ownGroups } from "./namespaces.ts";
import { clusterGroups, type DevRecord } from "./record.ts";
import { START_TIMEOUT_MS, waitFor } from "./wait.ts";

/** Settings with which the processes of a cluster are started. */
export interface StartSettings {
  readonly leaseMs?: number | undefined;
  readonly snapshotEvery?: number;
  readonly logLevel?: string;
  /** CPU that each host says it has, in thousandths of a core. Default: all that this machine has. */
  readonly cpuMillis?: number;
  /** Memory that each host says it has, in bytes. Default: its share of what this machine has. */
  readonly memoryBytes?: number;
  /** Whether hosts rehearse dumps by themselves. Default: that of the agent. */
  readonly rehearsals?: boolean;
  /** Connects the cluster to this machine's network and localhost. Default: only a cluster that is announced. */
  readonly uplink?: boolean;
  /** Further settings for the configuration of each API, and of each agent. */
  readonly apiSettings?: object;
  readonly agentSettings?: object;
}

const repository = join(import.meta.dirname, "../..");
/** Name of the cgroup of nats-servers and schedulers. */
export const CONTROL_GROUP = "ctl";
export const UPLINK = "uplink";
/** A shim has to stay small, because each host always has one. */
const SHIM_FLAGS = ["--max-old-space-size=32", "--max-semi-space-size=1"];
/** As in deploy/systemd/godwit-api.service, which has the reason. */
const API_FLAGS = ["--external-memory-accounted-in-global-limit"];

export function writeConfigs(plan: ClusterPlan, settings: StartSettings): void {
  const { leaseMs, snapshotEvery, logLevel = "info" } = settings;
  const backupPasswordFile = join(plan.dataDir, "backup-password");
  if (!existsSync(backupPasswordFile))
    writeFileSync(backupPasswordFile, randomBytes(24).toString("base64url"), { mode: 0o600 });
  const sealKey = createHash("sha256").update("seal").update(readFileSync(backupPasswordFile)).digest("hex");
  const urls = plan.natsUrl.split(",");
  for (const [at, { configPath, dataDir, id, uiSocketPath, socketPath }] of plan.schedulers.entries())
    writeJson(configPath, {
      schedulerId: id,
      // A scheduler prefers the first server, which stands for that of its own machine.
      natsUrl: [...urls.slice(at), ...urls.slice(0, at)].join(),
      natsUser: SCHEDULER_USER,
      natsPasswordFile: passwordFile(plan, SCHEDULER_USER),
      listen: [`unix:${socketPath}`],
      dataDir,
      replicas: plan.servers.length,
      backupRepository: join(plan.dataDir, "backups"),
      backupPasswordFile,
      logLevel,
      ...(leaseMs === undefined ? {} : { leaseMs }),
      ...(snapshotEvery === undefined ? {} : { snapshotEvery }),
      sealKey,
      ...(settings.uplink === true ? { webListen: `unix:${uiSocketPath}` } : {}),
      ...settings.apiSettings,
    });
  // The memory that this process may use where a cgroup limits it; 0 where none does.
  const limitBytes = process.constrainedMemory() || totalmem();
  const shareBytes = Math.floor(Math.min(totalmem(), limitBytes) / plan.nodes.length);
  const storage = { shared: join(plan.dataDir, "shared") };
  mkdirSync(storage.shared, { recursive: true });
  for (const { name, underlayAddress, stateDir, dataDir, configPath } of plan.nodes) {
    writeJson(configPath, {
      node: name,
      stateDir,
      dataDir,
      natsUrl: plan.natsUrl,
      natsUser: agentUser(name),
      natsPasswordFile: passwordFile(plan, agentUser(name)),
      underlayAddress,
      storage,
      // The machine's own name servers may be on its loopback, which the hosts do not share.
      nameServers: [settings.uplink === true ? UPLINK_NAME_SERVER : CONTROL_ADDRESS],
      memoryBytes: settings.memoryBytes ?? shareBytes,
      cpuMillis: settings.cpuMillis ?? availableParallelism() * 1000,
      // The tunnel never leaves this machine.
      autoEncrypt: false,
      logLevel,
      ...(settings.rehearsals === undefined ? {} : { rehearsals: settings.rehearsals }),
      ...settings.agentSettings,
    });
  }
}

export function launchNats(
  plan: ClusterPlan,
  record: DevRecord,
  { configPath, name }: ServerPlan,
): Launched & { isReady(): boolean } {
  const argv = [findProgram("nats-server"), "--config", configPath];
  const order = control(plan, record);
  // deploy/systemd/nats-server.service says why.
  const environment = { ...order.environment, GOGC: "250" };
  const launched = launch(name, join(plan.logsDir, `${name}.log`), { ...order, environment, argv });
  return { ...launched, isReady: () => launched.log().includes(NATS_READY) };
}

export function launchApi(
  plan: ClusterPlan,
  record: DevRecord,
  { configPath, name }: SchedulerPlan,
): Launched {
  const program = record.apiMain ?? join(repository, "services/api/main.ts");
  const argv = [process.execPath, ...API_FLAGS, program, "--config", configPath];
  const order = control(plan, record);
  const [server] = plan.servers;
  const environment = { ...order.environment, GODWIT_NATS_STORE: server?.storeDir ?? "" };
  return launch(name, join(plan.logsDir, `${name}.log`), { ...order, environment, argv });
}

/** Resolves when the uplink is ready. */
export async function startUplink(plan: ClusterPlan, record: DevRecord, signal?: AbortSignal): Promise<void> {
  const argv = [process.execPath, join(import.meta.dirname, "uplink.ts"), plan.dataDir];
  const order = { ...control(plan, record), place: { kind: "machine" as const }, argv };
  const uplink = launch(UPLINK, join(plan.logsDir, `${UPLINK}.log`), order);
  const failure = (): string =>
    `the uplink does not start, and --no-uplink does without it; ${lastWords(uplink.log())}`;
  const isReady = (): true | undefined => {
    if (!uplink.lives()) throw new GodwitError("unavailable", failure());
    return uplink.log().includes(UPLINK_READY) || undefined;
  };
  await waitFor(isReady, START_TIMEOUT_MS, failure, signal);
}

/** Starts the shim of a new host, in namespaces that are made for it. */
export function launchHost(plan: ClusterPlan, record: DevRecord, node: NodePlan): Launched {
  return launchShim(plan, record, node, {
    // The shim starts in the host's root group. On cgroup v2, it then makes a group below it for itself.
    groups: clusterGroups(record).map((group) => join(group, node.name)),
    place: {
      kind: "host",
      netnsPath: `/run/netns/${node.netns}`,
      name: node.name,
      hierarchies: hierarchiesOfHosts(record),
      lxcfs: record.lxcfs === true,
    },
  });
}

/** Starts another shim for a host whose own has died while its agent keeps the namespaces. */
export function relaunchShim(plan: ClusterPlan, record: DevRecord, node: NodePlan): Launched {
  return launchShim(plan, record, node, {
    groups: ownGroups(record, node.name),
    place: { kind: "inside", pid: namespaceHolder(record, node.name) },
  });
}

function launchShim(
  plan: ClusterPlan,
  record: DevRecord,
  node: NodePlan,
  where: Pick<LaunchOrder, "groups" | "place">,
): Launched {
  const shim = join(repository, "agent/shim/main.ts");
  const agent = record.agentMain === undefined ? [] : ["--agent", record.agentMain];
  return launch(node.name, join(plan.logsDir, `${node.name}.log`), {
    dataDir: plan.dataDir,
    clusterId: record.clusterId,
    argv: [process.execPath, ...SHIM_FLAGS, shim, "--config", node.configPath, ...agent],
    environment: daemonEnvironment(),
    ...where,
  });
}

/** Returns the order for a process in the control namespace. */
export function control(plan: ClusterPlan, record: DevRecord): Omit<LaunchOrder, "argv"> {
  return {
    dataDir: plan.dataDir,
    clusterId: record.clusterId,
    groups: clusterGroups(record).map((group) => join(group, CONTROL_GROUP)),
    place: { kind: "control", netnsPath: `/run/netns/${plan.controlNetns}` },
    environment: daemonEnvironment(),
  };
}

function writeJson(path: string, value: unknown): void {
  writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`, { mode: 0o600 });
}
