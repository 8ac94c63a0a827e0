/** Lists the steps in which the source copies a container to the other end of a stream. */

import { WriteTracker } from "../../memory/tracking/write-tracker.ts";
import { CachedFiles } from "./cached-files.ts";
import type { Copied } from "../files/copied.ts";
import { RecordWriter } from "../../stream/record-writer.ts";
import { openParts, PART_NAMES } from "../parts/all.ts";
import { refuseObstacles } from "../preflight/obstacles.ts";
import type { Copy, CopyJob } from "../copy/copy-job.ts";
import { FrozenCopy } from "./frozen-copy.ts";
import { PreparedDump } from "../copy/prepared-dump.ts";
import { RunningCopy } from "./running-copy.ts";
import type { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";

/** Dispose of it once the container runs again or is gone: ending the tracking of gigabytes takes time. */
export interface CompleteCopy extends Disposable {
  /** The full size of the container's memory and files, however much of it was sent. */
  readonly wholeBytes: number;
  readonly description: CheckpointDescription;
  /** Returns what the other end has now, for a later copy to build upon. */
  copied(): Promise<Copied>;
}

/**
 * Copies all parts of a container: first while it runs, then, while it is frozen, what has changed since. It stays
 * frozen. If this throws, the record says whether the container may be thawed.
 */
export async function copyContainer(job: CopyJob): Promise<CompleteCopy> {
  const { host, order, pilot, progress, running, runtime, sender } = job;
  const { step } = progress;
  await using undo = new AsyncDisposableStack();
  using afterwards = new DisposableStack();
  afterwards.use(await runtime.warming.pause());
  const waitingDump = undo.use(await PreparedDump.start(host, running.init.pid, runtime.paths.images));
  undo.use(runtime.onKill(() => waitingDump.session[Symbol.asyncDispose]()));
  const copy: Copy = {
    ...job,
    signal: pilot.signal,
    writer: new RecordWriter(sender),
    tracker: afterwards.use(new WriteTracker(host.writeTracking, host.logger)),
    waitingDump,
    afterwards,
  };
  await refuseObstacles(runtime, job.record.spec, running.init.pid);
  pilot.follow(sender);
  using cachedFiles = new CachedFiles(copy);
  const parts = await step("prepare the copy", () => openParts(copy, undo));

  const live = new RunningCopy(copy, parts);
  await step("copy files and volumes", () => live.copyFiles());
  await step("copy memory", () => live.copyMemory());
  await step("catch up", () => cachedFiles.send().then(() => live.catchUp()));
  using _turn = await step("wait for the turn to freeze", () => live.takeTurn());
  await step("settle", () => live.settle());

  // The blackout begins here. In a move, it lasts until the target has restored the container.
  const blackout = afterwards.use(host.blackouts.begin());
  if (job.purpose.kind !== "move") undo.use(blackout);
  await using frozen = new FrozenCopy(copy, parts);
  try {
    await step("let CRIU set itself up, and hold off new connections", () => frozen.begin());
    await step("freeze", () => frozen.freeze());
    await step("take the crowd aside", () => frozen.takeCrowdAside());
    await step("begin the work beside the dump", () => frozen.beginParts());
    await step("CRIU seizes the processes", () => frozen.seize());
    await step("save the sockets' settings, and unplug", () => frozen.unplug());
    await step("CRIU dumps", () => frozen.dump());
    await step("freeze again", () => frozen.freezeAgain());
    for (const name of PART_NAMES) await step(`finish ${name}`, () => frozen.finished(name));
    await step("correct and send the dump", () => frozen.sendDump());
    if (order.verify)
      await step("read all memory and files for the verification", () => frozen.sendDigests());
    await step("wait for the target to have everything", () => frozen.commit());
    if (job.purpose.kind === "move" && sender.roundTripMs !== undefined) {
      // The target restores the container while its acknowledgement travels back.
      progress.endedEarlier(sender.roundTripMs / 2);
      progress.ofWhich("half a round trip to the target", sender.roundTripMs / 2);
    }
    await frozen.end(live.figures());
  } catch (error) {
    frozen.abort(error);
    throw error;
  }

  const kept = afterwards.move();
  return {
    get wholeBytes() {
      return frozen.memoryBytes + parts.files.trees.sizeBytes;
    },
    description: frozen.description,
    copied: async () => ({
      ledger: parts["private memory"].rounds.ledger,
      trees: parts.files.trees.states,
      logOffset: parts.output.offset,
      segments: await parts["shared memory"].segments?.stored(),
    }),
    [Symbol.dispose]: () => kept.dispose(),
  };
}
