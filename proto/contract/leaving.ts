/** The times that a leaving host and the leader both go by. */

/** The deadline of a shutdown in a new cluster. */
export const USUAL_DEADLINE_SECONDS = 300;
/** systemd forces a reboot or a power-off after 30 minutes, and the other units need time to stop as well. */
export const DEADLINE_SECONDS = { least: 10, most: 1_500 } as const;

/** The reason of the checkpoints that are taken for a notice. */
export const LEAVING_CHECKPOINT = "leaving";
/** The message of a container that could not be saved begins with this. */
export const STOPPED_FOR_SHUTDOWN = "stopped, because its host goes down and it could not be saved: ";

/** These are cautious: a small cloud disk writes little more than this. */
const SAVING = { firstMs: 3_000, eachMs: 500, bytesPerMs: 100_000 };

/**
 * Returns how long before its end a host begins to save these containers. Moves always get half of the time, because a
 * link is rarely slower than a disk.
 * @param totalMs the time from the announcement to the end
 */
export const savingReserveMs = (
  { containers, memoryBytes }: { readonly containers: number; readonly memoryBytes: number },
  totalMs: number,
): number =>
  Math.min(totalMs / 2, SAVING.firstMs + containers * SAVING.eachMs + memoryBytes / SAVING.bytesPerMs);

const NOTICE_MS = { least: 1_000, most: 86_400_000 };

/** Says what is wrong with the time of a notice; undefined means that it is valid. */
export const noticeFault = (inMs: number): string | undefined =>
  inMs >= NOTICE_MS.least && inMs <= NOTICE_MS.most
    ? undefined
    : "the time of a notice must be between one second and 24 hours";

/** A host that has said that it reboots is not failed over for this long, nor is one of a cluster that boots. */
export const BOOT_GRACE_MS = 600_000;
