/** Decides when a container has been held up for too long, and says why. No I/O. */

import { type DesiredAllocation, Role } from "../../proto/gen/godwit/v1/agent.ts";
import { belongsHere, isKilled, type Step } from "./next-step.ts";
import type { ContainerRecord } from "./record.ts";
import { isToStop } from "./sleep-step.ts";

const PATIENCE_MS = 30_000;
/** Even a slow disk or link passes 20 MB of a container's memory a second. */
const SLOW_BYTES_PER_MS = 20_000;
/** A start may have to fetch an image, and a wake may have to wait for those of many other sleepers. */
const LONG_PATIENCE_MS = 120_000;
const KILL_PATIENCE_MS = 5_000;

export interface Situation {
  readonly record: ContainerRecord;
  readonly desired: DesiredAllocation | undefined;
  readonly step: Step;
  /** The freezer's state in the kernel, which may differ from the record. */
  readonly isFrozen: boolean;
  /** Why the last step has failed; undefined if it has not. */
  readonly failure: string | undefined;
  readonly startStage: string;
  readonly memoryBytes: () => number;
}

/** A condition that is normal for a while. */
export interface Holdup {
  readonly condition: "frozen" | "starting" | "waking" | "stuck";
  readonly reason: string;
  readonly patienceMs: number;
}

const FROZEN_FOR: Partial<Record<Step["kind"], string>> = {
  copy: "the dump for its move has not ended",
  checkpoint: "the dump for its checkpoint has not ended",
  rehearse: "the rehearsal of its dump has not ended",
  sleep: "the dump for its sleep has not ended",
  errand: "the snapshot of its files has not ended",
  thaw: "CRIU or a debugger still traces it",
};

function whyFrozen({ desired, record, step }: Situation): string {
  const usual =
    desired?.role === Role.SOURCE && record.status.kind === "frozen"
      ? "the target of its move has not restored it yet"
      : 'its agent has not frozen its cgroup; "godwit pause" and then "unpause" thaw it';
  return FROZEN_FOR[step.kind] ?? usual;
}

function patienceMsOf({ memoryBytes, record: { status }, step }: Situation): number {
  if (status.kind === "asleep" && step.kind === "wake") return LONG_PATIENCE_MS;
  return PATIENCE_MS + memoryBytes() / SLOW_BYTES_PER_MS;
}

/** Returns undefined if the container is in a state in which it may stay. */
export function holdupOf(situation: Situation): Holdup | undefined {
  const { desired, failure, isFrozen, record, startStage, step } = situation;
  const { paused, spec, status } = record;
  const holdup = (condition: Holdup["condition"], reason: string, leastMs = 0): Holdup => ({
    condition,
    reason: failure ?? reason,
    patienceMs: Math.max(leastMs, patienceMsOf(situation)),
  });
  // The other copy of a moving container waits for as long as the move takes.
  if (belongsHere(desired, record) && desired?.role !== Role.TARGET) {
    // During a dump, CRIU thaws the cgroup and stops the tasks by tracing them.
    if ((isFrozen || status.kind === "frozen") && paused !== true)
      return holdup(
        "frozen",
        whyFrozen(situation),
        desired?.migration?.blackoutBudgetMs || spec.blackoutBudgetMs,
      );
    if (status.kind === "waking") return holdup("waking", "CRIU has not restored it yet");
    if (step.kind === "wake")
      return holdup("waking", "it waits for other wakes, or for its image or storage");
    if (status.kind === "starting") return holdup("starting", `its host is ${startStage}`, LONG_PATIENCE_MS);
    if (status.kind === "restoring") return holdup("starting", "its restore has not ended", LONG_PATIENCE_MS);
  }
  return failure === undefined ? undefined : holdup("stuck", failure);
}

/** These steps end the container themselves, after its grace period, or hold nothing up. */
const NEVER_CUT: readonly Step["kind"][] = ["none", "stop", "give-up", "remove"];

/** Returns how long a stop or a removal waits for the present step; undefined if none waits. Needs a leader's orders. */
export function stopPatienceMs(situation: Situation): number | undefined {
  const { desired, record, step } = situation;
  if (NEVER_CUT.includes(step.kind) || record.status.kind === "stopped") return undefined;
  if (desired === undefined) return KILL_PATIENCE_MS;
  // During a move, only the log decides which copy ends.
  if (desired.role !== Role.OWNER || desired.epoch !== record.epoch || !isToStop(desired, record))
    return undefined;
  return isKilled(desired) ? KILL_PATIENCE_MS : patienceMsOf(situation);
}
