/** Resumes a frozen container on its source host. */

import { setTimeout as delay } from "node:timers/promises";

import { withDeadline } from "../../../shared/async/deadline.ts";
import { attemptAll, faultOf } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { ContainerRecord, InitProcess, RunningStatus } from "../../model/record.ts";
import { endSocketRepair } from "../../native/socket-repair.ts";
import { readText } from "../../../shared/linux/proc.ts";

const TRACE_DEADLINE_MS = 60_000;
/** Timeout for the shim during a thaw. The container's pipes buffer its output meanwhile. */
const SHIM_PATIENCE_MS = 2_000;

export interface ThawOptions {
  /** This is asked at the last moment, because newer orders may have given the container to another host. */
  readonly isWanted?: () => boolean;
  /** CRIU has completed its dump, and the container's output has stayed attached to the shim. */
  readonly isIntact?: boolean;
}

/**
 * Resumes a container that was frozen for a dump, whatever else of the undo fails. Returns its new status, whose
 * `unfinished` says what has failed, or undefined if it was left alone. Throws only if the freezer itself fails.
 */
export async function thaw(
  runtime: ContainerRuntime,
  record: ContainerRecord,
  { isIntact = false, isWanted = () => true }: ThawOptions = {},
): Promise<RunningStatus | undefined> {
  if (record.status.kind !== "frozen") return undefined;
  const { init, startedAtMs } = record.status;
  let isResumed = false;
  const unfinished = await faultOf(
    attemptAll([
      () => untraced(runtime, init, TRACE_DEADLINE_MS),
      ["keep its output open", () => isIntact || runtime.holdOutput(init)],
      () => isIntact || undoDump(runtime, record, init),
      () => (isResumed = isWanted()) && undoStandstill(runtime, record),
    ]),
  );
  if (!isResumed) return undefined;
  if (record.paused !== true) runtime.cgroup.thaw();
  return { kind: "running", init, startedAtMs, ...(unfinished !== undefined && { unfinished }) };
}

/** Repeats the rest of a thaw for a container that runs already. Idempotent. */
export const finishThaw = (
  runtime: ContainerRuntime,
  record: ContainerRecord,
  init: InitProcess,
): Promise<void> =>
  attemptAll([
    () => untraced(runtime, init, 0),
    () => undoDump(runtime, record, init),
    () => undoStandstill(runtime, record),
  ]);

function undoDump(runtime: ContainerRuntime, record: ContainerRecord, init: InitProcess): Promise<void> {
  const reattach = async (): Promise<void> => {
    const attached = runtime.reattachOutput(record, init).then(() => true);
    if ((await withDeadline(attached, SHIM_PATIENCE_MS)) === undefined)
      throw new GodwitError("deadline", "the shim does not answer");
  };
  return attemptAll([
    // CRIU takes sockets out of repair mode itself, unless it was killed.
    ["end the repair mode of its sockets", () => endSocketRepair(runtime.cgroup.processes())],
    ["reconnect its output", reattach],
  ]);
}

/** This waits for no I/O, so no new orders can arrive between the check of `isWanted` and the thaw. */
function undoStandstill(runtime: ContainerRuntime, record: ContainerRecord): Promise<void> {
  const { cgroup } = runtime;
  const { cpuMillis = 0, cpuset } = record.spec.limits ?? {};
  return attemptAll([
    ["reconnect its network", async () => (await runtime.plug(record)).plugIn()],
    ["restore its CPU limit", () => cgroup.limitCpu(cpuMillis)],
    ["give it its CPUs back", () => cgroup.canPin && cgroup.pinTo(cpuset)],
  ]);
}

/**
 * Waits until no CRIU traces the process. A CRIU whose agent has died removes its code from the process and
 * releases it. Killing that CRIU meanwhile would leave the code inside the process.
 */
async function untraced(runtime: ContainerRuntime, init: InitProcess, withinMs: number): Promise<void> {
  const deadlineMs = performance.now() + withinMs;
  for (;;) {
    const tracer = tracerOf(init.pid);
    if (tracer === 0 || !runtime.isRunning(init)) return;
    if (performance.now() >= deadlineMs) {
      throw new GodwitError(
        "deadline",
        `process ${init.pid} is still traced by process ${tracer}; end that one by hand`,
      );
    }
    await delay(20);
  }
}

/** Returns the process that traces this one, or 0 if there is none or the process has ended. */
function tracerOf(pid: number): number {
  return Number(/^TracerPid:\s*(\d+)$/m.exec(readText(`/proc/${pid}/status`))?.[1] ?? 0);
}
