/**
 * Plans the names, addresses and paths of a cluster on one machine. All of them follow from
 * its data folder. Pure.
 */

import { createHash } from "node:crypto";
import { join } from "node:path";

import { GodwitError } from "../../shared/error.ts";
import { PORTS } from "../../proto/contract/ports.ts";

export interface ClusterPlan {
  readonly dataDir: string;
  /**
   * Six hexadecimal digits that follow from the data folder's path. They keep clusters apart in
   * names of namespaces and cgroups.
   */
  readonly key: string;
  readonly controlNetns: string;
  /** It exists only in a cluster with a client. */
  readonly clientNetns: string;
  readonly nodes: readonly NodePlan[];
  readonly markerPath: string;
  readonly logsDir: string;
  readonly secretsDir: string;
  readonly apiSocketDir: string;
  readonly uplinkSocketPath: string;
  /** One server, or as many as there are schedulers. */
  readonly servers: readonly ServerPlan[];
  readonly schedulers: readonly SchedulerPlan[];
  /** Addresses of all servers, as NATS clients take them. */
  readonly natsUrl: string;
  /** Addresses of all APIs, as the CLI takes them. */
  readonly api: string;
}
/** A nats-server. */
export interface ServerPlan {
  /** Name of its process: "nats", or "nats1" and so on. */
  readonly name: string;
  readonly address: string;
  readonly storeDir: string;
  readonly configPath: string;
}
/** A scheduler with its API. */
export interface SchedulerPlan {
  /** Name of its process: "api", or "api1" and so on. */
  readonly name: string;
  readonly id: string;
  readonly dataDir: string;
  readonly configPath: string;
  readonly socketPath: string;
  readonly uiSocketPath: string;
}
export interface NodePlan {
  readonly name: string;
  readonly netns: string;
  readonly underlayAddress: string;
  readonly dir: string;
  readonly stateDir: string;
  readonly dataDir: string;
  readonly configPath: string;
}

export const DEFAULT_DATA_DIR = "/var/lib/godwit-dev";
export const CONTROL_ADDRESS = "10.77.0.1";
export const UNDERLAY_PREFIX_LENGTH = 24;
export const UNDERLAY_MTU = 9000;
/** The MTU of links with a distance. wirefilter carries no jumbo frames. */
export const WIRE_MTU = 1500;
/** The client is in a network of its own, and the control namespace is the router between that and the hosts. */
export const CLIENT = "client";
export const CLIENT_ADDRESS = "10.75.0.2";
export const CLIENT_GATEWAY = "10.75.0.1";
/** Addresses of the hosts' network that a cluster with an uplink or a client gives to containers. The first is its entry address. */
export const LAN_RANGE = "10.77.0.100-10.77.0.199";
export const ENTRY_ADDRESS = "10.77.0.100";
/** The network between the control namespace and the machine, and the name server in it. */
export const UPLINK_CIDR = "10.76.0.0/24";
export const UPLINK_NAME_SERVER = "10.76.0.3";
/** The uplink writes this line when it works. */
export const UPLINK_READY = "the uplink is ready";
const MAX_NODES = 64;
/** Last part of the first host's address: n1 has 10.77.0.11. */
const FIRST_HOST = 11;
/**
 * Longest path of a data folder. Sockets and CRIU's working folders are below it, and a
 * socket's path may have 107 bytes.
 */
const LONGEST_DATA_DIR = 60;

/** Prefix of the names of all network namespaces of the cluster with this key. */
export const netnsPrefix = (key: string): string => `gw${key}-`;

export const clusterKey = (dataDir: string): string =>
  createHash("sha256").update(dataDir).digest("hex").slice(0, 6);

/** @param dataDir absolute, with symbolic links resolved */
export function planCluster(dataDir: string, nodeCount: number, schedulerCount = 1): ClusterPlan {
  if (![1, 3, 5].includes(schedulerCount)) throw new GodwitError("invalid", "--schedulers must be 1, 3 or 5");
  if (!Number.isInteger(nodeCount) || nodeCount < 1 || nodeCount > MAX_NODES) {
    throw new GodwitError("invalid", `--nodes must be a whole number from 1 to ${MAX_NODES}`);
  }
  checkDataDir(dataDir);
  const key = clusterKey(dataDir);
  const nodes = Array.from({ length: nodeCount }, (_, i): NodePlan => {
    const name = `n${i + 1}`;
    const dir = join(hostsDir(dataDir), name);
    return {
      name,
      netns: netnsPrefix(key) + name,
      underlayAddress: `10.77.0.${FIRST_HOST + i}`,
      dir,
      stateDir: join(dir, "state"),
      dataDir: join(dir, "data"),
      configPath: join(dir, "agent.json"),
    };
  });
  const servers = planServers(dataDir, schedulerCount);
  const schedulers = planSchedulers(dataDir, schedulerCount);
  return {
    dataDir,
    key,
    controlNetns: `${netnsPrefix(key)}ctl`,
    clientNetns: netnsPrefix(key) + CLIENT,
    nodes,
    markerPath: markerPath(dataDir),
    logsDir: join(dataDir, "logs"),
    secretsDir: join(dataDir, "secrets"),
    apiSocketDir: join(dataDir, "run"),
    uplinkSocketPath: join(dataDir, "run", "uplink.sock"),
    servers,
    schedulers,
    natsUrl: servers.map(({ address }) => `nats://${address}:${PORTS.nats}`).join(),
    api: schedulers.map(({ socketPath }) => `unix:${socketPath}`).join(),
  };
}

/** Returns the suffixes for the names of several things: "1", "2" and so on. A single thing has none. */
const numbered = (count: number): string[] =>
  count === 1 ? [""] : Array.from({ length: count }, (_, at) => String(at + 1));

const planServers = (dataDir: string, count: number): ServerPlan[] =>
  numbered(count).map((number, at) => ({
    name: `nats${number}`,
    address: CONTROL_ADDRESS.replace(/1$/, String(at + 1)),
    storeDir: join(dataDir, `nats${number}`),
    configPath: join(dataDir, `nats${number}.conf`),
  }));

const planSchedulers = (dataDir: string, count: number): SchedulerPlan[] =>
  numbered(count).map((number) => ({
    name: `api${number}`,
    id: number === "" ? `dev-${clusterKey(dataDir)}` : `s${number}`,
    dataDir: join(dataDir, `api${number}`),
    configPath: join(dataDir, `api${number}.json`),
    socketPath: join(dataDir, "run", `api${number}.sock`),
    uiSocketPath: join(dataDir, "run", `web${number}.sock`),
  }));

export const hostsDir = (dataDir: string): string => join(dataDir, "hosts");

export const markerPath = (dataDir: string): string => join(dataDir, "dev.json");

function checkDataDir(dataDir: string): void {
  if (dataDir.length > LONGEST_DATA_DIR) {
    throw new GodwitError(
      "invalid",
      `--data ${dataDir} is too long for the sockets in it; use at most ${LONGEST_DATA_DIR} characters`,
    );
  }
  if (!/^\/[\w./-]+$/.test(dataDir)) {
    throw new GodwitError("invalid", `--data ${dataDir}: use letters, digits, '.', '_', '-' and '/' only`);
  }
  // A host gets a /run, /proc and /sys of its own, so it would not see a folder below the machine's.
  if (/^\/(run|var\/run|proc|sys|dev)(\/|$)/.test(dataDir)) {
    throw new GodwitError("invalid", `--data ${dataDir}: choose a folder outside /run, /proc, /sys and /dev`);
  }
}
