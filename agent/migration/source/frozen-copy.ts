/**
 * The part of a copy during which the container is frozen: sends the pages written since the last round, the
 * processes, the changed files, and the records that complete the dump. Clients wait for every millisecond of it.
 */

import { existsSync } from "node:fs";
import { setImmediate } from "node:timers/promises";

import { GodwitError } from "../../../proto/contract/error.ts";
import { MigrationPhase } from "../../../proto/gen/godwit/v1/agent.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import {
  CheckpointDescription,
  Digests,
  RecordKind,
  type RememberedFile,
} from "../../../proto/gen/godwit/v1/stream.ts";
import { bootIdOf } from "../../runtime/container/boot-id.ts";
import { dump } from "../../criu/criu.ts";
import { correctFiles } from "../../criu/dump-files/correct-files.ts";
import { noteOtherNames } from "../../criu/dump-files/other-names.ts";
import { pageServerHeader } from "../../criu/page-server.ts";
import { restoreHiddenCode } from "../../criu/dump-files/hidden-code.ts";
import { noteWatchedFiles } from "../../criu/dump-files/watched-files.ts";
import { isGuest } from "../../model/guest.ts";
import { sharesLittle } from "../../model/move-costs.ts";
import type { RecordStatus } from "../../model/record.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { runFirst } from "../../native/scheduling.ts";
import { shutdownSocket } from "../../native/sockets.ts";
import { saveCgroups } from "../../runtime/guest/cgroups.ts";
import { noteCutOff } from "../../runtime/network/cut-off.ts";
import { saveFlows } from "../../runtime/network/moving-flows.ts";
import type { NetworkPlug } from "../../runtime/network/plug.ts";
import type { Stragglers } from "../../runtime/network/stragglers.ts";
import { keepSettings } from "../../criu/settings/read-settings.ts";
import type { SocketSettings } from "../../criu/settings/socket-settings.ts";
import { watchesOf } from "../../criu/watches.ts";
import type { LastVolumeRound, OutgoingVolumes } from "../../volumes/moving-volumes.ts";
import { findOtherNames } from "../../volumes/other-names.ts";
import { lockOnStorage } from "../../volumes/shared-storage.ts";
import type { CopyJob, RunningStatus, OutgoingMove } from "./copy-job.ts";
import type { FilesCopy } from "../files/files-copy.ts";
import { dumpOptionsOf, providedIn } from "./dump-options.ts";
import { finishStream } from "./finish-stream.ts";
import { listDumpFiles } from "../files/dump-folder.ts";
import { findRememberedFiles, programsWithSqlite, type SqliteUsers } from "../inodes/remembered-files.ts";
import type { LastRound } from "../pages/last-round.ts";
import type { MemoryRounds } from "../pages/memory-rounds.ts";
import { PostcopyRound } from "../pages/postcopy-round.ts";
import { messageForPeer, reasonOf } from "../reason.ts";
import type { RecordWriter } from "../files/record-writer.ts";
import type { RoundFigures } from "../pages/round-figures.ts";
import type { OutgoingSegments } from "../segments/outgoing-segments.ts";
import { droppedPages, takeDigests } from "../verify/verification.ts";
import { type AtRest, freezeAtRest, settleConnections, unplug } from "./freeze-processes.ts";
import type { PreparedDump } from "./prepared-dump.ts";

/** Everything that was prepared while the container was still running. */
export interface FrozenCopyOptions {
  readonly job: Pick<CopyJob, "sender" | "pilot" | "chain">;
  readonly inputs: Omit<OutgoingMove, "sampler">;
  readonly running: RunningStatus;
  readonly writer: RecordWriter;
  readonly waitingDump: PreparedDump;
  readonly link: { readonly plug: NetworkPlug; readonly stragglers: Stragglers };
  readonly files: FilesCopy;
  readonly volumes: OutgoingVolumes;
  readonly memory: MemoryRounds;
  readonly segments: OutgoingSegments | undefined;
  readonly sockets: SocketSettings | undefined;
  readonly sentSoFar: () => { readonly sentBytes: number; readonly reusedBytes: number };
}

/** Work that goes on while CRIU dumps. */
interface UnderWay {
  readonly lastRound: Promise<RoundFigures>;
  readonly output: Promise<{ readonly partial: { readonly o: string; readonly e: string } }>;
  readonly settings: Promise<void>;
  readonly otherNames: Promise<void>;
  readonly remembered: Promise<RememberedFile[]>;
  readonly volumes: Promise<LastVolumeRound>;
}

export class FrozenCopy {
  /** Whether the freeze has begun. From then on only a thaw lets the container run normally again. */
  hasBegun = false;
  readonly #options: FrozenCopyOptions;
  readonly #isPostcopy: boolean;
  readonly #lastMemory: LastRound;
  readonly #postcopyRound: PostcopyRound | undefined;
  /** When the freeze began, and when the container was completely frozen; by performance.now(). */
  #freezeBeganAt = 0;
  #frozenAt = 0;
  /** Exit codes of processes that no other process has waited for. */
  #exitCodes: AtRest["exitCodes"] = new Map();
  #socketsSaved: Promise<void> | undefined;
  /** Only for a verification; see droppedPages. */
  #droppedPages = 0;
  readonly #seized = Promise.withResolvers<void>();

  constructor(options: FrozenCopyOptions) {
    const { order, runtime } = options.inputs;
    this.#options = options;
    this.#isPostcopy = order.mode === MigrationMode.POSTCOPY;
    this.#lastMemory = options.memory.prepareLast();
    this.#postcopyRound = this.#isPostcopy
      ? new PostcopyRound(options.job.sender, runtime.paths.images)
      : undefined;
  }

  /**
   * Resolves when the other end has everything. If it throws, the record says whether the container may be thawed.
   */
  async send(): Promise<void> {
    const { inputs, running } = this.#options;
    const { runtime } = inputs;
    const withSqlite = await programsWithSqlite(this.#curable(), inputs.record.spec.volumes);
    const watches = watchesOf(runtime.cgroup.processes());
    noteWatchedFiles(
      runtime.paths.images,
      (await runtime.watchedPaths.find(running.init.pid, watches)).files,
    );
    await this.#options.sockets?.ready();
    using _ = inputs.host.blackouts.begin();
    await this.#dump(withSqlite);
  }

  /** Returns the processes whose memory may be corrected. */
  #curable(): readonly number[] {
    const { record, runtime } = this.#options.inputs;
    return record.spec.noCures ? [] : runtime.cgroup.processes();
  }

  async #findRemembered(withSqlite: SqliteUsers): Promise<RememberedFile[]> {
    const { host, order, record } = this.#options.inputs;
    const { files, isComplete } = await findRememberedFiles(this.#curable(), withSqlite, record.spec.volumes);
    if (!isComplete)
      host.logger.warn({ migration: order.id }, "too many open files; some processes keep old inode numbers");
    return files;
  }

  #frozen(sent: "no" | "maybe" | "yes"): RecordStatus {
    const { inputs, running } = this.#options;
    const { init, startedAtMs } = running;
    return { kind: "frozen", init, startedAtMs, migrationId: inputs.order.id, sent };
  }

  async #freeze(): Promise<void> {
    const { inputs, link, job, running, writer } = this.#options;
    const { runtime } = inputs;
    const { chain, pilot, sender } = job;
    const { init } = running;
    inputs.setStatus(this.#frozen("no"));
    this.hasBegun = true;
    // From here on this host changes things that a thaw reverts, and an agent that finds this status thaws
    // the container. Connections that are held off now reach the target.
    await settleConnections(link.plug, init.pid, pilot.signal);
    if (inputs.order.verify) this.#droppedPages = droppedPages();
    pilot.freezes();
    this.#freezeBeganAt = performance.now();
    inputs.progress.beginTrace(this.#freezeBeganAt);
    const { cutOff, exitCodes } = await freezeAtRest(runtime, init.pid, link, pilot.signal);
    // Cut-off connections are noted only in a move: after a checkpoint the container runs on here, where the
    // kernel still has them.
    this.#exitCodes = exitCodes;
    if (chain === undefined) noteCutOff(runtime.paths.images, cutOff);
    if (!runtime.isRunning(init))
      throw new GodwitError("refused", "the container ended before it was frozen");
    this.#socketsSaved = this.#options.sockets?.save();
    this.#socketsSaved?.catch(() => undefined); // awaited before CRIU looks at sockets
    inputs.progress.enter(MigrationPhase.FROZEN);
    sender.hurry();
    // The other hosts will soon learn the container's new place. Packets that still arrive here are kept for
    // the target.
    if (chain === undefined) link.stragglers.hearTunnel();
    await writer.write(RecordKind.STANDSTILL, new Uint8Array(0));
    await sender.flush();
    this.#frozenAt = performance.now();
    inputs.progress.stepDone("freeze", this.#frozenAt);
  }

  /** Starts the work that goes on while CRIU dumps the frozen container. */
  #beginBeside(withSqlite: SqliteUsers): UnderWay {
    const { inputs, job, memory, waitingDump } = this.#options;
    const { host, record, runtime } = inputs;
    // This lets CRIU get its answer first.
    const begun = setImmediate();
    const volumes = begun.then(() => this.#leaveVolumes());
    const toServe = {
      descriptor: waitingDump.pageSocket,
      header: pageServerHeader(host.criuVersion),
      hasParent: waitingDump.hasParent,
      segments: this.#options.segments,
      pids: runtime.cgroup.processes(),
      seized: this.#seized.promise,
      sendBeside: async () => {
        await (await volumes).send();
        await job.sender.flush();
      },
      signal: job.pilot.signal,
    };
    const { cpuset } = record.spec.limits ?? {};
    const underWay = {
      lastRound: this.#postcopyRound?.serve(toServe) ?? memory.copyFrozen(this.#lastMemory, toServe),
      // The frozen container writes no more output, so this collects all of it.
      output: host.shim.detach(runtime.id),
      settings: begun.then(() => keepSettings(runtime.paths.images, toServe.pids, this.#exitCodes, cpuset)),
      remembered: toServe.seized.then(() => this.#findRemembered(withSqlite)),
      volumes,
      otherNames: begun
        .then(() => findOtherNames(this.#options.running.init.pid, toServe.pids, record.spec.volumes))
        .then((found) => noteOtherNames(runtime.paths.images, found)),
    };
    // These are awaited when the rest is sent, unless something else fails first.
    for (const work of Object.values(underWay)) work.catch(() => undefined);
    // If this round fails, the dump must fail too: CRIU would otherwise go on writing to a socket that nobody reads.
    underWay.lastRound.catch(() => shutdownSocket(waitingDump.pageSocket));
    return underWay;
  }

  async #dump(withSqlite: SqliteUsers): Promise<void> {
    const { inputs, link, job, running, waitingDump } = this.#options;
    const { runtime } = inputs;
    const { signal } = job.pilot;
    const { init } = running;
    const { pageSocket, session } = waitingDump;
    let underWay: UnderWay | undefined;
    try {
      await dump({
        ...dumpOptionsOf(runtime, inputs.record.spec, init.pid),
        session,
        pageSocketIndex: 0,
        tracked: waitingDump.hasParent,
        // CRIU takes milliseconds to set itself up, and 60 more for a host's first dump. The container runs meanwhile.
        onBegun: async () => {
          await this.#freeze();
          // CRIU stops each thread several times and executes code in it. On a busy host that takes seconds for a
          // thousand threads, so CRIU gets priority.
          runFirst(session.pid);
          underWay = this.#beginBeside(withSqlite);
          inputs.progress.stepDone("begin the work beside the dump");
        },
        // The container is unplugged only now: what the kernel has received and acknowledged until here need
        // not be sent again.
        onNetworkLock: async () => {
          inputs.progress.stepDone("CRIU seizes the processes");
          // CRIU changes some settings of sockets while it reads them, so they are saved first.
          await Promise.all([this.#socketsSaved, underWay?.otherNames]);
          unplug(link);
          inputs.progress.stepDone("save the sockets' settings, and unplug");
          // CRIU gets its answer first, and then works on another core.
          void setImmediate().then(this.#seized.resolve);
        },
        onDumped: async () => {
          inputs.progress.stepDone("CRIU dumps");
          // CRIU has thawed the cgroup and stops the tasks by tracing them. If it died now, they would run.
          await runtime.cgroup.freeze(signal);
          inputs.progress.stepDone("freeze again");
          if (underWay === undefined) throw new GodwitError("internal", "CRIU never said that it had begun");
          await this.#sendRest(underWay);
        },
      });
    } catch (error) {
      job.sender.abort(messageForPeer(reasonOf(error, signal, runtime, init)));
      throw error;
    } finally {
      shutdownSocket(pageSocket);
      this.#seized.resolve();
      await underWay?.lastRound.catch(() => undefined);
      await (await underWay?.volumes.catch(() => undefined))?.[Symbol.asyncDispose]();
    }
  }

  /** Takes the last snapshots of the volumes, and leaves shared storage in a state that the target can use. */
  async #leaveVolumes(): Promise<LastVolumeRound> {
    const { record, runtime } = this.#options.inputs;
    const lock = await lockOnStorage(runtime.cgroup.processes(), record.spec.volumes);
    if (lock !== undefined) throw new GodwitError("refused", lock);
    return await this.#options.volumes.beginLast();
  }

  /** The last round of the volumes was sent beside the dump. */
  async #finishVolumes(): Promise<void> {
    const { inputs, job, volumes } = this.#options;
    const { record, runtime } = inputs;
    // CRIU may have given an open file a new name since, and notes that in this file.
    if (volumes.bytes > 0 && existsSync(`${runtime.paths.images}/remap-fpath.img`)) {
      await using again = await volumes.beginLast();
      await again.send();
    }
    await runtime.storage.flush(record.spec, job.pilot.signal);
  }

  /** Sends everything except the memory, which is already on its way. */
  async #sendRest({ lastRound, output, remembered, settings }: UnderWay): Promise<void> {
    const { files, inputs, link, job, memory, sentSoFar, writer } = this.#options;
    const { progress, runtime } = inputs;
    const { chain, pilot, sender } = job;
    const { signal } = pilot;
    const round = await lastRound;
    const memoryBytes = round.pages * PAGE_BYTES;
    const ownMemoryBytes = runtime.cgroup.ownMemoryBytes() ?? 0;
    const segments = this.#options.segments?.describe();
    const allMemoryBytes = memoryBytes + (segments?.contentBytes ?? 0);
    if (this.#isPostcopy && !sharesLittle(allMemoryBytes, ownMemoryBytes))
      throw new GodwitError(
        "refused",
        "its processes share much of their memory, and a post-copy would send it once for each process; use --mode precopy",
      );
    const dumpedAt = performance.now();
    progress.stepDone("send the last pages", dumpedAt);
    progress.figures({
      memoryBytes: allMemoryBytes,
      rounds: memory.rounds + (this.#isPostcopy ? 1 : 0),
      freezeMs: this.#frozenAt - this.#freezeBeganAt,
      dumpMs: dumpedAt - this.#frozenAt,
    });
    const { partial } = await output;
    await this.#finishVolumes();
    await files.sendChange(signal);
    progress.stepDone("send changed files and volumes");
    const log = await files.sendLog();
    await settings;
    progress.stepDone("send the output, and wait for the processes' settings");
    // The TCP connections of a checkpoint are closed when it is restored.
    if (chain === undefined && inputs.record.spec.networking !== undefined)
      saveFlows(runtime.paths.images, runtime.attachment.namespacePath);
    if (isGuest(inputs.record.spec)) saveCgroups(runtime.cgroup.v2Folder, runtime.paths.images);
    correctFiles(runtime.paths.images, { isGuest: isGuest(inputs.record.spec) });
    restoreHiddenCode(runtime.paths.images);
    await writer.writeFiles(runtime.paths.images, listDumpFiles(runtime.paths.images));
    const description = this.#describe({ memoryBytes, ownMemoryBytes, log, partial });
    description.rememberedFiles = await remembered;
    description.segments = segments;
    progress.stepDone("correct and send the dump");
    const verifyMs = inputs.order.verify ? await this.#sendDigests() : 0;
    const sent = (state: "maybe" | "yes"): void => {
      inputs.setStatus(this.#frozen(state));
      if (state === "maybe") pilot.committed();
    };
    // After a checkpoint the container runs on here and gets these packets itself.
    if (chain === undefined)
      for (const packet of link.stragglers.take()) await writer.write(RecordKind.PACKET, packet);
    await finishStream(writer, sender, description, { signal, sent });
    chain?.copied({
      ledger: memory.ledger,
      trees: files.states,
      logOffset: log.endOffset,
      wholeBytes: memoryBytes + files.sizeBytes,
    });
    const nowMs = performance.now();
    progress.stepDone("wait for the target to have everything", nowMs);
    pilot.sent(round, nowMs - this.#freezeBeganAt - verifyMs);
    progress.figures({
      filesystemBytes: files.bytes + this.#options.volumes.bytes,
      transferMs: nowMs - dumpedAt - verifyMs,
      verifyMs,
      ...sentSoFar(),
      blackoutMs: nowMs - this.#freezeBeganAt,
    });
  }

  /** Returns the milliseconds that it has taken. */
  async #sendDigests(): Promise<number> {
    const { inputs, job, writer } = this.#options;
    const { progress, record, runtime } = inputs;
    const beganAt = performance.now();
    const container = { spec: record.spec, paths: runtime.paths, signal: job.pilot.signal };
    const digests = await takeDigests(container, runtime.cgroup.processes(), this.#droppedPages);
    await writer.writePieces(RecordKind.DIGESTS, [Digests.encode(digests).finish()]);
    progress.stepDone("read all memory and files for the verification");
    return performance.now() - beganAt;
  }

  #describe({ log, memoryBytes, ownMemoryBytes, partial }: Described): CheckpointDescription {
    const { inputs, running } = this.#options;
    const { host, record, runtime } = inputs;
    const { pid } = running.init;
    const output = runtime.outputNames(running.init);
    return CheckpointDescription.fromPartial({
      containerId: runtime.id,
      criuVersion: host.criuVersion,
      platform: host.platform,
      bootId: bootIdOf(runtime.paths),
      stdoutPipe: output.stdout,
      stderrPipe: output.stderr,
      externalMounts: providedIn(runtime, record.spec, pid),
      memoryBytes,
      ownMemoryBytes,
      watchedFiles: runtime.watchedPaths.count,
      restarts: record.restarts,
      logStartOffset: log.startOffset,
      logOffset: log.endOffset,
      partialStdout: partial.o,
      partialStderr: partial.e,
      frozenAtMs: Date.now(),
    });
  }
}

interface Described {
  readonly log: { readonly startOffset: number; readonly endOffset: number };
  readonly memoryBytes: number;
  readonly ownMemoryBytes: number;
  /**
   * The beginning of a line that the container has not finished yet, on its standard output and its standard
   * error.
   */
  readonly partial: { readonly o: string; readonly e: string };
}
