/** Runs this checkout's scripts in one virtual machine, which then plays the part of this machine. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";

import { AGENT_FLAGS } from "../../agent/shim/agent-flags.ts";
import { CODE_CACHE } from "../../services/dev/mod.ts";
import { bootMachines } from "./cluster.ts";
import type { MachineOptions, VirtualMachine } from "./machine.ts";

export const REPOSITORY = join(import.meta.dirname, "../..");
const PREPARATION_MS = 900_000;

/**
 * Without random addresses, QEMU can use the code that it has translated for one process in the next one too, and short
 * programs take a quarter of the time. A test to which addresses matter turns them on again. The other two words spare
 * work that no program can see.
 */
export const FASTER = "norandmaps init_on_alloc=0 cryptomgr.notests";

export const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/**
 * Completes this machine's compile cache, which the virtual ones get. It has a part for each set of Node's flags.
 * @param packaged If the /opt/godwit of an unpacked package is given, its sources go into a cache in that folder instead.
 */
export function compileSources(packaged?: string): void {
  const options = { env: { ...process.env, ...CODE_CACHE }, timeout: PREPARATION_MS };
  const [mount, tree] =
    packaged === undefined
      ? [":", REPOSITORY]
      : [`mount --bind ${quoted(packaged)} /opt/godwit`, "/opt/godwit/app"];
  for (const flags of [[], AGENT_FLAGS]) {
    const node = [process.execPath, ...flags, `${import.meta.dirname}/compile.ts`, tree];
    execFileSync("unshare", ["--mount", "sh", "-ec", `${mount}; exec "$@"`, "sh", ...node], options);
  }
}

export async function bootWithCheckout(
  options: Pick<MachineOptions, "clock" | "cpus" | "suite">,
  stack: AsyncDisposableStack,
): Promise<VirtualMachine> {
  const wanted = { name: options.suite, bootWords: FASTER, memoryMegabytes: 6144, ...options };
  const [machine] = (await bootMachines([wanted], stack)).machines as [VirtualMachine];
  // The cache knows a source by its path, so the checkout gets the path that it has on this machine.
  await machine.sh(`mkdir -p ${quoted(REPOSITORY)} && mount --bind /opt/godwit/app ${quoted(REPOSITORY)}`);
  return machine;
}

/**
 * Runs the checkout's Node in the machine, with the variables of this process that steer tests.
 * @returns whether it has succeeded
 */
export async function runNode(
  machine: VirtualMachine,
  words: readonly string[],
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<boolean> {
  const variables = Object.entries({ ...process.env, ...CODE_CACHE })
    .filter(([name]) => name.startsWith("GODWIT_") || name in CODE_CACHE)
    .map(([name, value]) => `${name}=${value}`);
  const command = ["env", "NO_COLOR=1", ...variables, "node_modules/.bin/node", ...words]
    .map(quoted)
    .join(" ");
  const [ssh = "", ...args] = machine.argv(`cd ${quoted(REPOSITORY)} && ${command} 2>&1`);
  signal.throwIfAborted();
  const child = spawn(ssh, args, { stdio: ["ignore", "pipe", "inherit"], signal });
  // The connection that ssh shares keeps the pipe open when this one has been killed.
  using _ = createInterface(child.stdout).on("line", onLine);
  const [code] = (await once(child, "close")) as [number | null];
  return code === 0;
}

/** Copies the kernel's log, and the logs that failed tests have kept, into a new folder of this machine. */
export function fetchLogs(machine: VirtualMachine, folder: string): void {
  const pack = "cd /tmp && dmesg >godwit-kernel.log && tar -cf - godwit-*";
  const unpack = `mkdir ${quoted(folder)} && "$@" | tar -C ${quoted(folder)} -xf -`;
  execFileSync("sh", ["-c", unpack, "sh", ...machine.argv(pack)], { timeout: PREPARATION_MS });
}

/** Aborts at Ctrl-C and when this process is asked to end, so that its machines and their files are removed. */
export function interruption(): AbortSignal {
  const stop = new AbortController();
  for (const name of ["SIGINT", "SIGTERM"] as const) process.on(name, () => stop.abort());
  return stop.signal;
}
