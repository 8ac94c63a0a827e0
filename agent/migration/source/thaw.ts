/** Resumes a frozen container on its source host. */

import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import type { ContainerRuntime } from "../../runtime/container/runtime.ts";
import type { NetworkPlug } from "../../runtime/network/plug.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { endSocketRepair } from "../../native/socket-repair.ts";

/**
 * Resumes a container that was frozen for a migration. Returns whether it has.
 * @param isWanted is asked at the last moment, because newer orders may have given the container to another host
 */
export async function thaw(
  runtime: ContainerRuntime,
  record: ContainerRecord,
  isWanted = (): boolean => true,
): Promise<boolean> {
  if (record.status.kind !== "frozen") return false;
  await untraced(record.status.init.pid);
  // CRIU takes sockets out of repair mode itself, unless it was killed.
  endSocketRepair(runtime.cgroup.processes());
  await runtime.reattachOutput(record, record.status.init);
  const plug = await runtime.plug(record);
  if (!isWanted()) return false;
  resume(runtime, record, plug);
  return true;
}

/**
 * Resumes a container after a dump that CRIU has completed and that left the container's output attached to the shim.
 */
export async function thawAfterDump(runtime: ContainerRuntime, record: ContainerRecord): Promise<void> {
  if (record.status.kind !== "frozen") return;
  await untraced(record.status.init.pid);
  resume(runtime, record, await runtime.plug(record));
}

function resume(runtime: ContainerRuntime, record: ContainerRecord, plug: NetworkPlug): void {
  plug.plugIn();
  runtime.cgroup.limitCpu(record.spec.limits?.cpuMillis ?? 0);
  if (runtime.cgroup.canPin) runtime.cgroup.pinTo(record.spec.limits?.cpuset);
  if (record.paused !== true) runtime.cgroup.thaw();
}

const TRACE_DEADLINE_MS = 60_000;

/**
 * Waits until no CRIU traces the process. A CRIU whose agent has died removes its code from the process and
 * releases it. Killing that CRIU meanwhile would leave the code inside the process.
 */
async function untraced(pid: number): Promise<void> {
  const deadlineMs = performance.now() + TRACE_DEADLINE_MS;
  for (;;) {
    const tracer = tracerOf(pid);
    if (tracer === 0) return;
    if (performance.now() > deadlineMs) {
      throw new GodwitError(
        "deadline",
        `process ${pid} is still traced by process ${tracer}; end that one by hand`,
      );
    }
    await delay(20);
  }
}

/** Returns the process that traces this one, or 0 if there is none or the process has ended. */
function tracerOf(pid: number): number {
  try {
    return Number(/^TracerPid:\s*(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1] ?? 0);
  } catch {
    return 0;
  }
}
