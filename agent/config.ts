/** The agent's configuration file, its secrets, and where setup.sh puts the programs that the agent runs. */

import { readFileSync, statSync } from "node:fs";
import { isIP, isIPv4 } from "node:net";

import { GodwitError } from "../shared/error.ts";
import { nearestWord } from "../shared/text/suggest.ts";
import { isName } from "../proto/contract/ids.ts";
import { MAX_PORT } from "../proto/contract/limits.ts";
import { type Shortcut, SHORTCUTS } from "./criu/changes.ts";

const WRITE_TRACKING = ["write-protect", "soft-dirty", "compare"] as const;

/** agent.json. Paths are absolute. docs/reference/configuration.md is generated from these comments. */
export interface AgentConfig {
  /** The node's name: a DNS label. */
  readonly node: string;
  /** Folder for small files that describe what runs: records, bundles, runc's state, sockets. */
  readonly stateDir: string;
  /** Folder for images and the containers' writable layers. */
  readonly dataDir: string;
  /** URL of one NATS server, or of several, separated by commas. */
  readonly natsUrl: string;
  /** The user with which the agent logs in to NATS. */
  readonly natsUser?: string;
  /** File with that user's password. Only its owner may be able to read it. */
  readonly natsPasswordFile?: string;
  /** `certFile`, `keyFile` and `caFile`, for a NATS server that requires TLS and client certificates. */
  readonly natsTls?: { readonly certFile: string; readonly keyFile: string; readonly caFile: string };
  /** IPv4 address of this host at which the other hosts' VXLAN tunnels end. */
  readonly underlayAddress: string;
  /** UDP port on which other hosts ask this one whether they may go on without a scheduler. Default: 4223. */
  readonly leasePort?: number;
  /** CPU that the node offers, in thousandths of a core. Default: what the host has. */
  readonly cpuMillis?: number;
  /** Memory that the node offers. Default: what the host has. */
  readonly memoryBytes?: number;
  /** Whether cgroups hold all containers together to `cpuMillis` and `memoryBytes`, and only their load is reported. Default: false. */
  readonly enforceCapacity?: boolean;
  /** Whether the host lets its cluster turn on encryption by itself. `dev up` says false. Default: true. */
  readonly autoEncrypt?: boolean;
  /** Disk space that the node offers. Default: what the host has. */
  readonly diskBytes?: number;
  /** Labels that `run --constraint` can ask for. Those set by `godwit node label` are added and take precedence. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Folders that containers may mount, by name. Hosts that use the same name must show the same files there. */
  readonly storage?: Readonly<Record<string, string>>;
  /** Names in `storage` that accept no more writes from this host once it is lost. Only their writers fail over. */
  readonly fencedStorage?: readonly string[];
  /** Addresses of the name servers that resolve outside names for containers. Default: those of /etc/resolv.conf. */
  readonly nameServers?: readonly string[];
  /** Limits the stream of one move, unless the move sets its own limit. Default: no limit. */
  readonly moveBytesPerSecond?: number;
  /** Whether running containers are frozen for a moment to test whether CRIU can dump them. Default: true. */
  readonly rehearsals?: boolean;
  /** The IPv4 address and port at which Prometheus finds this host's metrics. Default: nowhere. */
  readonly metricsListen?: string;
  /** How a move finds written memory: write-protect, soft-dirty or compare. Default: the first that the kernel has. */
  readonly writeTracking?: (typeof WRITE_TRACKING)[number];
  /** Shortcuts of dumps and restores that this host does not take. Default: none. */
  readonly withoutShortcuts?: readonly Shortcut[];
  /** For tests: whether a crowd is taken aside however small it is. Default: only where that shortens the blackout. */
  readonly takesAllCrowds?: boolean;
  /** Path of criu. Default: Godwit's own copy, else the one in PATH. */
  readonly criuPath?: string;
  /** Path of runc. Default: Godwit's own copy, else the one in PATH. */
  readonly runcPath?: string;
  /** trace, debug, info (the default), warn, error, fatal or silent. */
  readonly logLevel?: string;
}

export function readAgentConfig(path: string, warn?: (message: string) => void): AgentConfig {
  let parsed: Record<string, unknown>;
  try {
    parsed = JSON.parse(readFileSync(path, "utf8")) as Record<string, unknown>;
  } catch (cause) {
    throw new GodwitError("invalid", `the configuration ${path} cannot be read as JSON`, { cause });
  }
  return parseAgentConfig(parsed, path, warn);
}

/** @param warn is told of each unknown key. Such a key is no error, because a later version may know it. */
export function parseAgentConfig(
  parsed: Readonly<Record<string, unknown>>,
  path: string,
  warn?: (message: string) => void,
): AgentConfig {
  const wrong = (key: string, wanted: string): GodwitError =>
    new GodwitError("invalid", `${path}: '${key}' must be ${wanted}`);
  const text = (key: string): string => {
    const value = parsed[key];
    if (typeof value !== "string" || value === "") throw wrong(key, "a text");
    return value;
  };
  const optionalText = (key: string): string | undefined =>
    parsed[key] === undefined ? undefined : text(key);
  const optionalCount = (key: string): number | undefined => {
    const value = parsed[key];
    if (value === undefined) return undefined;
    if (typeof value !== "number" || !Number.isSafeInteger(value) || value <= 0)
      throw wrong(key, "a positive number");
    return value;
  };
  const optionalSwitch = (key: string): boolean | undefined => {
    const value = parsed[key];
    if (value === undefined || typeof value === "boolean") return value;
    throw wrong(key, "true or false");
  };
  const optionalPort = (key: string): number | undefined => {
    const port = optionalCount(key);
    if (port !== undefined && port > MAX_PORT) throw wrong(key, `a port, from 1 to ${MAX_PORT}`);
    return port;
  };
  const folder = (key: string): string => {
    const value = text(key);
    if (!/^\/[\w./-]+$/.test(value)) throw wrong(key, "an absolute path of plain characters");
    return value.replace(/\/+$/, "");
  };
  const tls = (key: string): AgentConfig["natsTls"] => {
    const value = parsed[key];
    if (value === undefined) return undefined;
    const file = (name: string): string => {
      const path: unknown =
        typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
      if (typeof path !== "string" || !path.startsWith("/"))
        throw wrong(key, "an object with certFile, keyFile and caFile, each an absolute path");
      return path;
    };
    return { certFile: file("certFile"), keyFile: file("keyFile"), caFile: file("caFile") };
  };
  const labels = (key: string): AgentConfig["labels"] => {
    const value = parsed[key];
    if (value === undefined) return undefined;
    const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
    const entries = isObject ? Object.entries(value) : [];
    if (!isObject || entries.some(([, one]) => typeof one !== "string"))
      throw wrong(key, "an object whose values are texts");
    return Object.fromEntries(entries as [string, string][]);
  };
  const storage = labels("storage");
  if (Object.entries(storage ?? {}).some(([name, root]) => !isName(name) || !root.startsWith("/")))
    throw wrong("storage", 'names with absolute paths, such as {"nas": "/mnt/nas"}');
  const { fencedStorage, nameServers, withoutShortcuts } = parsed;
  if (
    withoutShortcuts !== undefined &&
    !(
      Array.isArray(withoutShortcuts) &&
      withoutShortcuts.every((one) => SHORTCUTS.some((name) => name === one))
    )
  )
    throw wrong("withoutShortcuts", `a list with some of ${SHORTCUTS.join(", ")}`);
  if (
    fencedStorage !== undefined &&
    !(Array.isArray(fencedStorage) && fencedStorage.every((one) => Object.keys(storage ?? {}).includes(one)))
  )
    throw wrong("fencedStorage", 'a list of names in "storage"');
  if (
    nameServers !== undefined &&
    !(Array.isArray(nameServers) && nameServers.every((one) => isIP(one) !== 0))
  )
    throw wrong("nameServers", "a list of IP addresses");
  const metricsListen = optionalText("metricsListen");
  const [, metricsHost = "", metricsPort] = /^(.*):(\d+)$/.exec(metricsListen ?? "") ?? [];
  if (metricsListen !== undefined && (!isIPv4(metricsHost) || Number(metricsPort) > MAX_PORT))
    throw wrong("metricsListen", "an IPv4 address and a port, such as 0.0.0.0:7448");
  const writeTracking = WRITE_TRACKING.find((kind) => kind === parsed["writeTracking"]);
  if (writeTracking !== parsed["writeTracking"]) throw wrong("writeTracking", WRITE_TRACKING.join(" or "));
  const node = text("node");
  if (!isName(node)) throw wrong("node", "a DNS label (a-z, 0-9 and -)");
  const underlayAddress = text("underlayAddress");
  if (!isIPv4(underlayAddress)) throw wrong("underlayAddress", "an IPv4 address of this host");
  const all: { [Key in keyof Required<AgentConfig>]: AgentConfig[Key] } = {
    node,
    stateDir: folder("stateDir"),
    dataDir: folder("dataDir"),
    natsUrl: text("natsUrl"),
    underlayAddress,
    natsUser: optionalText("natsUser"),
    natsPasswordFile: optionalText("natsPasswordFile"),
    natsTls: tls("natsTls"),
    leasePort: optionalPort("leasePort"),
    cpuMillis: optionalCount("cpuMillis"),
    memoryBytes: optionalCount("memoryBytes"),
    enforceCapacity: optionalSwitch("enforceCapacity"),
    autoEncrypt: optionalSwitch("autoEncrypt"),
    diskBytes: optionalCount("diskBytes"),
    labels: labels("labels"),
    storage,
    fencedStorage: fencedStorage as string[] | undefined,
    nameServers: nameServers as string[] | undefined,
    moveBytesPerSecond: optionalCount("moveBytesPerSecond"),
    rehearsals: optionalSwitch("rehearsals"),
    takesAllCrowds: optionalSwitch("takesAllCrowds"),
    metricsListen,
    writeTracking,
    withoutShortcuts: withoutShortcuts as Shortcut[] | undefined,
    criuPath: optionalText("criuPath"),
    runcPath: optionalText("runcPath"),
    logLevel: optionalText("logLevel"),
  };
  for (const key of Object.keys(parsed).filter((one) => !Object.hasOwn(all, one))) {
    const nearest = nearestWord(key, Object.keys(all));
    warn?.(`${path}: the unknown key '${key}' is ignored${nearest ? `; did you mean '${nearest}'?` : ""}`);
  }
  const given = Object.entries(all).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given) as unknown as AgentConfig;
}

/**
 * Reads a secret from a file.
 *
 * @throws invalid if other users can read the file
 */
export function readSecret(path: string): string {
  const { mode } = statSync(path);
  if ((mode & 0o077) !== 0) throw new GodwitError("invalid", `${path} can be read by others; chmod 600 it`);
  return readFileSync(path, "utf8").trim();
}
