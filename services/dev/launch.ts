/** Starts the processes of a cluster and records them. */

import { spawn } from "node:child_process";
import { closeSync, fstatSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { isAlive, processStat } from "../../shared/linux/process.ts";
import { GodwitError } from "../../shared/error.ts";
import { outboundVariables } from "../../shared/net/outbound.ts";
import type { CgroupHierarchy } from "./cgroups.ts";
import { type ProcessRecord, updateRecord } from "./record.ts";

/** Tells services/dev/host.ts what to become. */
export interface LaunchOrder {
  readonly dataDir: string;
  readonly clusterId: string;
  readonly groups: readonly string[];
  readonly place: Place;
  readonly argv: readonly string[];
  readonly environment: { readonly [name: string]: string };
}
/** Where a process of the cluster runs. */
export type Place =
  /** In the machine's own namespaces. */
  | { readonly kind: "machine" }
  /** Outside the hosts, with only its own network namespace. */
  | { readonly kind: "control"; readonly netnsPath: string }
  /** As a new host, which gets mount, UTS and cgroup namespaces of its own. */
  | ({ readonly kind: "host"; readonly netnsPath: string } & HostOrder)
  /** In a host that exists, in the namespaces of one of its processes. */
  | { readonly kind: "inside"; readonly pid: number };
export interface HostOrder {
  readonly name: string;
  readonly hierarchies: readonly CgroupHierarchy[];
  readonly lxcfs?: boolean;
}

export interface Launched {
  readonly process: ProcessRecord;
  /** Returns what the process has written since this start. */
  log(): string;
  lives(): boolean;
}

/** The program that becomes all other processes of a cluster. Its one argument is a LaunchOrder. */
export const LAUNCHER = join(import.meta.dirname, "host.ts");

const prefix = process.env["GODWIT_PREFIX"] ?? "/opt/godwit";
const toolsDir = join(prefix, "tools/bin");
/**
 * Node's cache of compiled code. With it, programs start in a third of the time and need no
 * TypeScript compiler in their memory.
 */
export const CODE_CACHE = { NODE_COMPILE_CACHE: join(prefix, "cache/node") };
/**
 * Makes the environment of daemons: the caller's PATH, after the programs that setup.sh has installed, and a
 * few more of the caller's variables.
 */
export function daemonEnvironment(): { [name: string]: string } {
  const path = [toolsDir, process.env["PATH"] ?? "/usr/bin:/bin", "/usr/sbin", "/sbin"].join(":");
  const kept = ["GODWIT_PREFIX", "HOME", "LANG", "TZ"].flatMap((name) => {
    const value = process.env[name];
    return value === undefined ? [] : [[name, value] as const];
  });
  return {
    PATH: path,
    GODWIT_IS_DEV: "1",
    ...CODE_CACHE,
    ...outboundVariables(process.env),
    ...Object.fromEntries(kept),
  };
}

/**
 * Starts a process of the cluster, appends its output to `logPath`, and records it under `name`.
 * @param inputPath its standard input, which is opened for reading and writing
 */
export function launch(name: string, logPath: string, order: LaunchOrder, inputPath = "/dev/null"): Launched {
  const input = openSync(inputPath, "r+");
  const log = openSync(logPath, "a", 0o600);
  const logStart = fstatSync(log).size;
  let child;
  try {
    // The process gets a session of its own, because Ctrl-C at the terminal of `dev up` is not meant for it.
    child = spawn(process.execPath, [LAUNCHER, JSON.stringify(order)], {
      stdio: [input, log, log],
      detached: true,
      cwd: "/",
      env: { ...process.env, ...CODE_CACHE },
    });
  } finally {
    closeSync(input);
    closeSync(log);
  }
  child.on("error", () => undefined); // there is no pid then, which is reported below
  child.unref();
  const { pid } = child;
  const stat = pid === undefined ? undefined : processStat(pid);
  if (pid === undefined || stat === undefined) throw new GodwitError("internal", `cannot start ${name}`);
  const recorded = { pid, startTicks: stat.startTicks };
  updateRecord(order.dataDir, (record) => ({
    ...record,
    processes: { ...record.processes, [name]: recorded },
  }));
  return {
    process: recorded,
    log: () => readFileSync(logPath).subarray(logStart).toString(),
    lives: () => isAlive(pid, recorded.startTicks),
  };
}

/** Returns the last line of a log that tells of an error, or else its last lines, for the message of an error. */
export function lastWords(log: string): string {
  const lines = log.trim().split("\n");
  const telling = lines.filter(
    (line) => /\b(error|fatal|cannot|could not|failed)\b/i.test(line) && !/^\s+at /.test(line),
  );
  const words = (telling.length > 0 ? telling.slice(-1) : lines.slice(-2)).join(" | ").trim();
  return words === "" ? "its log is empty" : `end of its log: ${words.slice(0, 500)}`;
}
