/** Copies a container to the other end of a stream: first while it runs, then what is left while it is frozen. */

import { GodwitError } from "../../../proto/contract/error.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { inspect } from "../preflight/inspect.ts";
import { WriteTracker } from "../../memory/tracking/write-tracker.ts";
import type { CopyJob, RunningStatus, OutgoingMove } from "./copy-job.ts";
import { endExecSessions } from "./exec-sessions.ts";
import { SocketSettings } from "../../criu/settings/socket-settings.ts";
import { FilesCopy } from "../files/files-copy.ts";
import { MemoryRounds } from "../pages/memory-rounds.ts";
import { takeOffer } from "../offer.ts";
import { RecordWriter } from "../files/record-writer.ts";
import { OutgoingVolumes } from "../../volumes/moving-volumes.ts";
import { FrozenCopy } from "./frozen-copy.ts";
import { PreparedDump } from "./prepared-dump.ts";
import { RunningRounds, WORTH_A_ROUND_MS } from "./running-rounds.ts";
import { OutgoingSegments } from "../segments/outgoing-segments.ts";

/**
 * Copies all of a container to the other end: first while it runs, then, while it is frozen, what has changed
 * since. Returns the write tracking of its memory. Releasing that takes time for gigabytes of memory, so the
 * caller disposes of it once the container runs again or is gone.
 */
export async function copyThrough(
  job: CopyJob,
  running: RunningStatus,
  inputs: Omit<OutgoingMove, "sampler">,
): Promise<Disposable> {
  const { chain, pilot, recording, sender } = job;
  const { host, order, progress, record, runtime } = inputs;
  const { signal } = pilot;
  await using undo = new AsyncDisposableStack();
  const writer = new RecordWriter(sender);
  const waitingDump = undo.use(await PreparedDump.start(host, running.init.pid, runtime.paths.images));
  await refuseObstacles(running.init.pid, inputs);
  pilot.follow(sender);
  using opened = new DisposableStack();
  const tracker = opened.use(new WriteTracker(host.writeTracking, host.logger));
  const plug = await runtime.plug(record);
  let frozenCopy: FrozenCopy | undefined;
  const stragglers = await plug.openStragglers(chain !== undefined);
  undo.defer(() => {
    if (frozenCopy?.hasBegun !== true) plug.dropStragglers();
  });

  const sockets =
    host.socketsProgram === undefined
      ? undefined
      : undo.use(
          SocketSettings.begin(host.socketsProgram, runtime.paths.images, {
            initPid: running.init.pid,
            pids: () => runtime.cgroup.processes(),
          }),
        );
  const volumes = undo.use(await OutgoingVolumes.open(inputs, sender, signal));
  await volumes.sendAll();
  const files = opened.use(new FilesCopy(inputs, writer, chain?.base, chain !== undefined));
  await files.sendAll(signal);
  await sender.drain();
  const isOffered = sender.offersPages && order.mode !== MigrationMode.POSTCOPY;
  const offer = isOffered ? await takeOffer(host, order, signal) : undefined;
  progress.figures({ filesystemBytes: files.bytes + volumes.bytes, sentBytes: sender.sentBytes });
  const memory = new MemoryRounds({
    sender,
    tracker,
    cached: offer?.index,
    recording,
    base: chain?.base?.ledger,
  });
  const segments = opened.use(segmentsOf(job, inputs, writer));
  const sentSoFar = (): { sentBytes: number; reusedBytes: number } => ({
    sentBytes: sender.sentBytes + (offer?.bytes ?? 0),
    reusedBytes: memory.cachedPages * PAGE_BYTES,
  });
  const rounds = new RunningRounds({ memory, segments }, job, inputs, sentSoFar);
  await rounds.copy();
  // Files and volumes catch up with what was written meanwhile, and the memory then does the same.
  const memoryCopiedAt = performance.now();
  // A checkpoint would have to store each pass.
  const hasCaughtUp = chain === undefined && (await files.catchUp(() => sender.drain(), signal));
  await volumes.catchUp();
  if (hasCaughtUp || volumes.bytes > 0) await rounds.once(performance.now() - memoryCopiedAt);
  using turn = await host.limits.freezes.take(signal);
  if (turn.waitedMs > WORTH_A_ROUND_MS) await rounds.catchUp(turn.waitedMs);
  const caughtUpAt = performance.now();
  await recording?.close();
  undo.use(await endExecSessions(inputs));
  // Wait for the shim now rather than while the container is frozen: after a restart the shim has to be
  // attached to the output again.
  await host.shim.reads(runtime.id, signal);
  await volumes.pauseReplicas();
  await rounds.once(performance.now() - caughtUpAt);
  // The last rounds may have found that the container writes more by now.
  if (order.blackoutBudgetMs > 0) await rounds.copy();
  signal.throwIfAborted();

  const link = { plug, stragglers };
  frozenCopy = new FrozenCopy({
    job,
    inputs,
    running,
    writer,
    waitingDump,
    link,
    files,
    volumes,
    memory,
    segments,
    sockets,
    sentSoFar,
  });
  await frozenCopy.send();
  return opened.move();
}

/**
 * Refuses the copy if the container has opened something that CRIU cannot dump, so that nothing is copied in
 * vain.
 */
async function refuseObstacles(
  initPid: number,
  { record, runtime }: Pick<OutgoingMove, "record" | "runtime">,
): Promise<void> {
  const [obstacle] = (
    await inspect({
      initPid,
      pids: runtime.cgroup.processes(),
      watchedPaths: runtime.watchedPaths,
      volumes: record.spec.volumes,
    })
  ).blockers;
  if (obstacle !== undefined) throw new GodwitError("refused", obstacle.reason);
}

/** Returns undefined if CRIU is to send all shared memory in the freeze. */
function segmentsOf(
  { pilot, sender }: CopyJob,
  { host, order }: Pick<OutgoingMove, "host" | "order">,
  writer: RecordWriter,
): OutgoingSegments | undefined {
  const canLeaveOut = host.writeTracking.criuLibrary !== undefined && order.mode !== MigrationMode.CHECKPOINT;
  return host.segmentsProgram !== undefined && canLeaveOut && sender.takesSegments
    ? new OutgoingSegments(host.segmentsProgram, writer, pilot.signal)
    : undefined;
}
