/**
 * Hands the containers' pipes over from a shim that was told to stop to the next one, for example in an
 * upgrade.
 *
 * In between, another process must hold the pipes, because a container that writes into a pipe without a
 * reader is killed by SIGPIPE. A `sleep` process does this: it inherits the read ends and reads nothing, so
 * that writers wait at worst. A file records its pid and what each descriptor belongs to.
 *
 * A shim that is killed cannot do this. In that case the agent's own read ends keep the pipes open.
 */

import { spawn } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";

import { isAlive, processStat, signalExactly } from "../../shared/linux/process.ts";
import type { ContainerTable, HandedOver } from "./container-table.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";

interface Handover {
  readonly holder: { readonly pid: number; readonly startTicks: number };
  readonly containers: readonly HandedOver[];
}
const FIRST_DESCRIPTOR = 3;

export function leaveToSuccessor(table: ContainerTable, path: string): void {
  const inherited: number[] = [];
  const renumber = (descriptor: number | undefined): number | undefined =>
    descriptor === undefined ? undefined : FIRST_DESCRIPTOR + inherited.push(descriptor) - 1;
  const containers = table.handOver().map((container) => ({
    ...container,
    descriptors: { o: renumber(container.descriptors.o), e: renumber(container.descriptors.e) },
  }));
  if (containers.length === 0) return;
  let holder = { pid: 0, startTicks: 0 };
  if (inherited.length > 0) {
    const child = spawn("sleep", ["infinity"], {
      detached: true,
      stdio: ["ignore", "ignore", "ignore", ...inherited],
    });
    child.unref();
    child.on("error", (error) =>
      process.stderr.write(`shim: cannot start the process that keeps pipes open: ${error.message}\n`),
    );
    holder = { pid: child.pid ?? 0, startTicks: processStat(child.pid ?? 0)?.startTicks ?? 0 };
  }
  const handover: Handover = { holder, containers };
  replaceFileSync(path, JSON.stringify(handover), "unsynced");
}

/** Continues where the previous shim has stopped. What cannot be taken over is logged and left to the agent. */
export function takeFromPredecessor(
  table: ContainerTable,
  path: string,
  onLog: (message: string) => void,
): void {
  let handover: Handover;
  try {
    handover = JSON.parse(readFileSync(path, "utf8")) as Handover;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return;
    onLog(
      `cannot take over from the previous shim; the agent attaches all containers again: ${(error as Error).message}`,
    );
    rmSync(path, { force: true });
    return;
  }
  const { holder, containers } = handover;
  const held = isAlive(holder.pid, holder.startTicks);
  const descriptorPath = (descriptor: number | undefined): string =>
    held && descriptor !== undefined ? `/proc/${holder.pid}/fd/${descriptor}` : "";
  for (const { descriptors, ...container } of containers) {
    try {
      const paths = { stdout: descriptorPath(descriptors.o), stderr: descriptorPath(descriptors.e) };
      table.attach({ ...container, ...paths });
    } catch (error) {
      onLog(
        `cannot take over container ${container.container}; the agent attaches it again: ${(error as Error).message}`,
      );
    }
  }
  signalExactly(holder.pid, holder.startTicks, "SIGKILL");
  rmSync(path, { force: true });
}
