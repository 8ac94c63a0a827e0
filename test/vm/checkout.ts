/** Runs this checkout's scripts in one virtual machine, which then plays the part of this machine. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

import { CODE_CACHE } from "../../services/dev/mod.ts";
import { bootMachines } from "./cluster.ts";
import { REPOSITORY } from "./compiled-code.ts";
import type { MachineOptions, VirtualMachine } from "./machine.ts";

const PREPARATION_MS = 900_000;

export const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

export async function bootWithCheckout(
  options: Pick<MachineOptions, "clock" | "cpus" | "suite">,
  stack: AsyncDisposableStack,
): Promise<VirtualMachine> {
  const wanted = { name: options.suite, memoryMegabytes: 6144, ...options };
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
