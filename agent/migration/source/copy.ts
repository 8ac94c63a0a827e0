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

/** Limits the extra rounds for processes that were forked during a round: some programs fork all the time. */
const LATE_ROUNDS = 2;
/** The extra round after a wait is skipped if the wait was shorter than this: it would cost more than it saves. */
const WORTH_A_ROUND_MS = 20;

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
  const files = new FilesCopy(inputs, writer, chain?.base, chain !== undefined);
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
  const sentSoFar = (): { sentBytes: number; reusedBytes: number } => ({
    sentBytes: sender.sentBytes + (offer?.bytes ?? 0),
    reusedBytes: memory.cachedPages * PAGE_BYTES,
  });
  const rounds = new RunningRounds(memory, job, inputs, sentSoFar);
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

/** Copies the container's memory round by round while it runs. */
class RunningRounds {
  readonly #memory: MemoryRounds;
  readonly #job: CopyJob;
  readonly #inputs: Pick<OutgoingMove, "host" | "order" | "progress" | "runtime">;
  readonly #sentSoFar: () => { sentBytes: number; reusedBytes: number };
  /**
   * Number of extra rounds so far. They copy processes that began after a round had listed the others.
   * Otherwise all memory of these processes would be sent while the container is frozen.
   */
  #late = 0;

  constructor(
    memory: MemoryRounds,
    job: CopyJob,
    inputs: Pick<OutgoingMove, "host" | "order" | "progress" | "runtime">,
    sentSoFar: () => { sentBytes: number; reusedBytes: number },
  ) {
    this.#memory = memory;
    this.#job = job;
    this.#inputs = inputs;
    this.#sentSoFar = sentSoFar;
  }

  /** Copies rounds until another one would gain little. */
  async copy(): Promise<void> {
    while (this.#job.pilot.wantsAnotherRound() || this.#hasMissed()) await this.#round();
    await this.#job.sender.drain();
  }

  /** Copies what the container has written while this copy waited for other containers that were frozen. */
  async catchUp(waitedMs: number): Promise<void> {
    const { host, order } = this.#inputs;
    host.logger.info({ migration: order.id, waitedMs }, "waited while other containers were frozen");
    if (this.#memory.rounds === 0) return;
    await this.#round();
    await this.copy();
  }

  /** Copies one more round if the last one is long enough ago. */
  async once(sinceMs: number): Promise<void> {
    if (this.#memory.rounds > 0 && sinceMs > WORTH_A_ROUND_MS) await this.#round();
  }

  async #round(): Promise<void> {
    const { pilot, sender } = this.#job;
    const { progress, runtime } = this.#inputs;
    const beganAt = performance.now();
    const round = await this.#memory.copyRunning(runtime.cgroup.processes(), pilot.signal);
    // Anything still queued here would delay what is sent during the freeze.
    await sender.drain();
    pilot.add({ ...round, tookMs: performance.now() - beganAt });
    progress.figures({ rounds: this.#memory.rounds, ...this.#sentSoFar() });
  }

  #hasMissed(): boolean {
    if (!this.#memory.hasMissed([...this.#inputs.runtime.cgroup.processes()])) return false;
    this.#late += 1;
    return this.#late <= LATE_ROUNDS;
  }
}
