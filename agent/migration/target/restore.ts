/** Lists the steps in which a complete dump becomes a running container. */

import { GodwitError } from "../../../shared/error.ts";
import { WITH_CROWD } from "../../../proto/contract/crowd-fault.ts";
import { RestoreFailed } from "../../criu/criu.ts";
import type { InitProcess } from "../../model/record.ts";
import { hasCrowd } from "../crowd/crowd-note.ts";
import { Restoration } from "./restoration.ts";
import type { RestoreJob } from "./restore-job.ts";

/** If this throws before the switch, nothing of the container has run here. */
export async function restoreDump(job: RestoreJob): Promise<InitProcess> {
  const { following, host, origin, progress, received, runtime } = job;
  const { step } = progress;
  await using dump = new Restoration(job);
  const { check } = dump;
  if (origin.kind !== "retry") dump.recordArrival();
  progress.beginTrace(received.receivedAt);
  try {
    await step("list the pages, record the arrival, and mount", () => dump.mount());
    await step("check the dump", () => dump.admit());
    if (check) await step("verify the files", () => check.files());
    await step("restore translated connections, and wait for the pager", () => dump.prepareSurroundings());
    await step("CRIU restores", () => dump.restore());
    const { count = 0, roundTripMs = 0 } = following?.waits ?? {};
    if (count > 0) progress.ofWhich(`round trips to the source for pages: ${count}`, count * roundTripMs);
    if (origin.kind === "sleep" && origin.lateSegments.length > 0)
      await step("leave shared memory to the pager", () => dump.leaveToPager(origin.lateSegments));
    if (check) await step("put all memory in place for the verification", () => check.fill());
    await step("make the crowd", () => dump.makeCrowd());
    if (check) await step("verify the memory", () => check.memory(dump.pids));
    await step("apply the settings of processes and sockets", () => dump.applySettings());
    await step("wait for the files to reach the disk", () => dump.awaitDisk());
    await step("wait for the switch in the log", () => dump.awaitSwitch());
    if (origin.kind === "move") progress.ofWhich("a round trip to the leader", host.costs.distances.leaderMs);
    await step("CRIU resumes", () => dump.resume());
  } catch (error) {
    // The pager also ends when CRIU has failed, and must not hide CRIU's reason.
    if (!(error instanceof RestoreFailed)) received.pager?.died.throwIfAborted();
    dump.throwIfCriuDied(error);
    const mayBeCrowd = error instanceof RestoreFailed && hasCrowd(runtime.paths.images);
    throw mayBeCrowd
      ? new GodwitError("internal", `${WITH_CROWD}: ${error.message}`, { cause: error })
      : error;
  }
  return await dump.adopt();
}
