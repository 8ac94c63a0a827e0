/** Describes a container for the reports to the leader. */

import { LONGEST_WORDS, shorten } from "../../../shared/text/shorten.ts";
import type { Seen, Used } from "../../../proto/contract/report-book.ts";
import { networkBytes } from "../../native/network-bytes.ts";
import { AllocationState } from "../../../proto/gen/godwit/v1/log.ts";
import { type Blocker, HealthState } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ContainerCgroup } from "../../runtime/container/cgroup.ts";
import { freezes, type Step } from "../../model/next-step.ts";
import { groupPressure } from "../pressure.ts";
import type { Findings } from "../../migration/preflight/inspect.ts";
import { type ContainerRecord, type RecordStatus, sleepOf } from "../../model/record.ts";

/** Returns the part of a container's state that is reported to the leader as soon as it changes. */
export function observe(
  record: ContainerRecord,
  step: Step,
  findings: Findings | undefined,
  /** Obstacles to a move that rehearsals have found. */
  obstacles: readonly Blocker[] = [],
): Omit<Seen, "restartInMs"> {
  const { status } = record;
  const { mostCpus, needs = [] } = sleepOf(status) ?? findings ?? {};
  return {
    containerId: record.containerId,
    epoch: record.epoch,
    state: record.paused === true ? AllocationState.FROZEN : stateOf(status, step),
    exitCode: status.kind === "stopped" ? status.exitCode : 0,
    restarts: record.restarts,
    message: status.kind === "stopped" ? shorten(status.message, LONGEST_WORDS) : "",
    restartGeneration: record.restartGeneration,
    blockers: [...(findings?.blockers ?? []), ...obstacles],
    needs: [...needs],
    ...(mostCpus === undefined ? {} : { mostCpus }),
    health: healthOf(record),
  };
}

/** Returns the resource usage, which is reported to the leader periodically. */
export function usageOf(
  status: RecordStatus,
  cgroup: ContainerCgroup,
): Omit<Used, "healthOutput" | "memoryKills"> {
  if (status.kind === "asleep") return { memoryBytes: 0, residentBytes: 0, cpuUsageUsec: 0, pids: 0 };
  const io = cgroup.blockIoBytes();
  const resident = cgroup.residentBytes();
  const network = status.kind === "running" ? networkBytes(status.init.pid) : undefined;
  const pressure = cgroup.pressureFolder === undefined ? undefined : groupPressure(cgroup.pressureFolder);
  return {
    memoryBytes: counted(cgroup.memoryBytes()),
    ...(resident === undefined ? {} : { residentBytes: counted(resident) }),
    cpuUsageUsec: counted(cgroup.cpuUsageUsec()),
    pids: cgroup.pidsCount(),
    ...(io === undefined ? {} : { readBytes: counted(io.read), writtenBytes: counted(io.written) }),
    ...(network === undefined
      ? {}
      : { receivedBytes: counted(network.received), sentBytes: counted(network.sent) }),
    ...(pressure === undefined ? {} : { pressure }),
  };
}

/**
 * Replaces invalid counters with 0. A kernel counter that has fallen below 0 reads as almost 2^64, and the
 * leader would refuse the host's whole report.
 */
const counted = (value: number): number => (Number.isSafeInteger(value) && value >= 0 ? value : 0);

/** Health is unspecified without a health check, and for a container that does not run. */
function healthOf({ health, spec, status }: ContainerRecord): HealthState {
  if (spec.health === undefined || status.kind === "stopped") return HealthState.UNSPECIFIED;
  return health === undefined || health === HealthState.UNSPECIFIED ? HealthState.STARTING : health;
}

function stateOf(status: RecordStatus, step: Step): AllocationState {
  switch (status.kind) {
    case "stopped":
      return status.failed ? AllocationState.FAILED : AllocationState.EXITED;
    case "starting":
    case "restoring":
      return AllocationState.STARTING;
    case "running":
      return AllocationState.RUNNING;
    case "asleep":
    case "waking":
      // The step "sleep" still has to kill its processes.
      return step.kind === "sleep" ? AllocationState.RUNNING : AllocationState.ASLEEP;
    case "frozen":
    case "halted":
      // That a container is frozen for a move is reported as a phase of the migration; the container itself
      // still counts as running. The same applies to checkpoints, rehearsals and errands.
      return freezes(step) ? AllocationState.RUNNING : AllocationState.FROZEN;
  }
}
