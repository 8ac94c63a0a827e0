/** Deadlines and time estimates that a leaving host and the leader share. */

import type { ContainerSpec } from "../gen/godwit/v1/spec.ts";
import { hasSharedVolume } from "./volumes.ts";

/** The deadline of a shutdown in a new cluster. */
export const USUAL_DEADLINE_SECONDS = 300;
/** systemd forces a reboot or a power-off after 30 minutes, and the other units need time to stop as well. */
export const DEADLINE_SECONDS = { least: 10, most: 1_500 } as const;

/** The reason of the checkpoints that are taken for a notice. */
export const LEAVING_CHECKPOINT = "leaving";
/** The message of a container that could not be saved begins with this. */
export const STOPPED_FOR_SHUTDOWN = "stopped, because its host goes down and it could not be saved: ";

/** Conservative estimates of the time to save containers: a small cloud disk is only a little faster. */
const SAVING = { firstMs: 3_000, eachMs: 500, bytesPerMs: 100_000 };

/** The time for sending a stopped container's last writes to its replicas. */
const LAST_WRITES_MS = 5_000;

/** Describes the containers that still run on a leaving host. */
export interface Staying {
  readonly containers: number;
  readonly memoryBytes: number;
  /** The longest grace period of those that cannot be saved; 0 if there are none. */
  readonly graceMs?: number;
  /** None of them may be moved. */
  readonly areFixed?: boolean;
}

/**
 * Returns how long before its end a host begins to save or stop these containers. If any may move, moves get half of
 * the time, because a link is rarely slower than a disk.
 * @param totalMs the time from the announcement to the end
 */
export function savingReserveMs(
  { areFixed = false, containers, graceMs = 0, memoryBytes }: Staying,
  totalMs: number,
): number {
  const savingMs = SAVING.firstMs + containers * SAVING.eachMs + memoryBytes / SAVING.bytesPerMs;
  const stoppingMs = graceMs > 0 ? graceMs + LAST_WRITES_MS : 0;
  return Math.max(Math.min(totalMs / 2, savingMs), Math.min(areFixed ? totalMs : totalMs / 2, stoppingMs));
}

const NOTICE_MS = { least: 1_000, most: 86_400_000 };

/** Says what is wrong with the time of a notice; undefined means that it is valid. */
export const noticeFault = (inMs: number): string | undefined =>
  inMs >= NOTICE_MS.least && inMs <= NOTICE_MS.most
    ? undefined
    : "the time of a notice must be between one second and 24 hours";

/** Failover waits this long for a host that has announced a reboot, and for the hosts of a cluster that is booting. */
export const BOOT_GRACE_MS = 600_000;

export const cannotBeSaved = (
  spec: ContainerSpec | undefined,
  blockers: readonly { readonly passing: boolean }[] = [],
): boolean => hasSharedVolume(spec) || blockers.some(({ passing }) => !passing);
