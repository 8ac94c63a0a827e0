/** The steps of a copy during which the container is frozen. copy.ts has their order. */

import { addAbortListener } from "node:events";

import { GodwitError } from "../../../shared/error.ts";
import { MigrationPhase } from "../../../proto/gen/godwit/v1/agent.ts";
import { type MigrationFigures, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { CheckpointDescription, Digests, RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { dump } from "../../criu/criu.ts";
import { beginArchive } from "../../criu/dump-files/archive.ts";
import { correctFiles } from "../../criu/dump-files/correct-files.ts";
import { restoreHiddenCode } from "../../criu/dump-files/hidden-code.ts";
import { Paused } from "../../criu/paused.ts";
import { isGuest } from "../../model/guest.ts";
import { sharesLittle } from "../../model/move-costs.ts";
import { runFirst } from "../../native/scheduling.ts";
import { shutdownSocket } from "../../native/sockets.ts";
import { writeCrowdNote } from "../crowd/crowd-note.ts";
import type { Crowd } from "../crowd/outgoing-crowd.ts";
import { listDumpFiles } from "../files/dump-folder.ts";
import { PART_NAMES, type PartName, type Parts } from "../parts/all.ts";
import type { Described } from "../parts/part.ts";
import { messageForPeer } from "../../stream/peer-message.ts";
import { reasonOf } from "../reason.ts";
import { droppedPages, takeDigests, takePortrait } from "../verify/verification.ts";
import { type Copy, recordFrozen } from "../copy/copy-job.ts";
import { dumpOptionsOf } from "../copy/dump-options.ts";
import { finishStream } from "./finish-stream.ts";
import { type AtRest, freezeAtRest, unplug } from "../copy/freeze-processes.ts";
import { freezeOrder } from "./freeze-order.ts";
import { Freeze } from "../copy/freeze.ts";
import { logMissed, logMissedIn } from "../../criu/report.ts";
import type { Portrait } from "../verify/state/facts.ts";

const LAST_QUESTION_MS = 5;

export class FrozenCopy implements AsyncDisposable {
  readonly #copy: Copy;
  readonly #parts: Parts;
  readonly #criu: Paused<"begun" | "seized" | "dumped">;
  readonly #freeze: Freeze;
  readonly #finishing = new Map<PartName, Promise<Described>>();
  readonly #description = CheckpointDescription.fromPartial({});
  #atRest: AtRest = { exitCodes: new Map() };
  #crowd: Crowd | undefined;
  /** These are times by performance.now(). */
  readonly #at = { freezeBegan: 0, frozen: 0, dumped: 0 };
  #digestsMs = 0;
  #portraitMs = 0;
  /** Only for a verification; see droppedPages. */
  #droppedPages = 0;
  #state: Portrait = {};

  constructor(copy: Copy, parts: Parts) {
    const { record, running, runtime, waitingDump } = copy;
    this.#copy = copy;
    this.#parts = parts;
    this.#freeze = new Freeze(copy.sender);
    const options = dumpOptionsOf(runtime, record.spec, running.init.pid);
    this.#criu = new Paused((pause) =>
      dump({
        ...options,
        session: waitingDump.session,
        pageSocketIndex: 0,
        onBegun: () => pause("begun"),
        onNetworkLock: () => pause("seized"),
        onLastQuestion: () => this.#freeze.announce("seized"),
        onDumped: () => pause("dumped"),
      }),
    );
  }

  get description(): CheckpointDescription {
    return this.#description;
  }

  get memoryBytes(): number {
    return this.#description.memoryBytes + (this.#description.segments?.contentBytes ?? 0);
  }

  /** CRIU takes milliseconds to set itself up, and 60 more for a host's first dump. The container runs meanwhile. */
  async begin(): Promise<void> {
    const { order, signal, waitingDump } = this.#copy;
    this.#chooseArchive();
    // Until its first answer CRIU has not touched the container, so an abort may end one that hangs.
    const ending = addAbortListener(signal, () => void waitingDump.session[Symbol.asyncDispose]());
    await this.#criu.until("begun").finally(() => ending[Symbol.dispose]());
    await this.#parts.volumes.meet("settled");
    // From here on this host changes things that a thaw reverts.
    recordFrozen(this.#copy, "no");
    await this.#parts.sockets.hold();
    if (order.verify) this.#droppedPages = droppedPages();
  }

  #chooseArchive(): void {
    const { host, purpose, runtime, sender } = this.#copy;
    if (purpose.kind !== "move" || host.config.withoutShortcuts?.includes("archive") === true) return;
    if (sender.peer.takesArchive) beginArchive(runtime.paths.images);
    else logMissed(host.logger, "archive", "the target does not take it");
  }

  async freeze(): Promise<void> {
    const { pilot, progress, purpose, record, running, runtime, sender, signal, writer } = this.#copy;
    const { sockets } = this.#parts;
    pilot.freezes();
    this.#at.freezeBegan = performance.now();
    progress.beginTrace(this.#at.freezeBegan);
    this.#atRest = await freezeAtRest(runtime, running.init.pid, sockets, record.spec, signal);
    if (!runtime.isRunning(running.init))
      throw new GodwitError("refused", "the container ended before it was frozen");
    progress.enter(MigrationPhase.FROZEN);
    sender.hurry();
    // The other hosts will soon learn the container's new place. Packets that still arrive here are kept for the target.
    if (purpose.kind === "move") sockets.stragglers.hearTunnel();
    await writer.write(RecordKind.STANDSTILL, new Uint8Array(0));
    await sender.flush();
    await this.#parts.volumes.awaitAllFrozen();
    this.#at.frozen = performance.now();
  }

  async takeCrowdAside(): Promise<void> {
    this.#crowd = await this.#parts.processes.crowd?.takeAside(() => unplug(this.#parts.sockets));
  }

  beginParts(): void {
    const { runtime, waitingDump } = this.#copy;
    // CRIU stops each thread several times and executes code in it. On a busy host that takes seconds for a
    // thousand threads, so CRIU gets priority.
    runFirst(waitingDump.session.pid);
    const { inTurn } = this.#freeze;
    const frozen = { pids: runtime.cgroup.processes(), atRest: this.#atRest, crowd: this.#crowd, inTurn };
    const finish = freezeOrder(this.#parts, frozen, this.#freeze);
    for (const name of PART_NAMES) {
      const finishing = finish[name]();
      finishing.catch(() => undefined); // `finished` reports it, unless something else fails first
      this.#finishing.set(name, finishing);
    }
  }

  async seize(): Promise<void> {
    this.#freeze.announce("begun");
    await this.#criu.until("seized");
  }

  /** Unplugs as late as possible: whatever the kernel has acknowledged until then need not be retransmitted. */
  async unplug(): Promise<void> {
    await this.#freeze.held();
    if (this.#crowd === undefined) unplug(this.#parts.sockets);
    if (this.#copy.order.verify) await this.#portray();
  }

  /** Reads the kernel state for a verification. This must come before CRIU touches the tasks, which changes some of it. */
  async #portray(): Promise<void> {
    const { record, running, signal } = this.#copy;
    const beganAt = performance.now();
    this.#state = await takePortrait({ spec: record.spec, signal }, running.init.pid);
    this.#portraitMs = performance.now() - beganAt;
  }

  async dump(): Promise<void> {
    // The parts block this thread, so they start after CRIU's last notification, or on this timeout if a release sends none.
    using _late = setTimeout(() => this.#freeze.announce("seized"), LAST_QUESTION_MS);
    await this.#criu.until("dumped");
    this.#freeze.announce("seized");
  }

  /** CRIU has thawed the cgroup and stops the tasks by tracing them. If it died now, they would run. */
  async freezeAgain(): Promise<void> {
    await this.#copy.runtime.cgroup.freeze(this.#copy.signal);
    this.#freeze.announce("dumped");
  }

  async finished(name: PartName): Promise<void> {
    Object.assign(this.#description, await this.#finishing.get(name));
    if (name === "private memory") this.#at.dumped = performance.now();
  }

  async sendDump(): Promise<void> {
    const { order, progress, record, runtime, writer } = this.#copy;
    const { images } = runtime.paths;
    const isPostcopy = order.mode === MigrationMode.POSTCOPY;
    if (isPostcopy && !sharesLittle(this.memoryBytes, this.#description.ownMemoryBytes))
      throw new GodwitError(
        "refused",
        "its processes share much of their memory, and a post-copy would send it once for each process; use --mode precopy",
      );
    progress.figures({
      memoryBytes: this.memoryBytes,
      rounds: this.#parts["private memory"].rounds.rounds + (isPostcopy ? 1 : 0),
      freezeMs: this.#at.frozen - this.#at.freezeBegan,
      dumpMs: this.#at.dumped - this.#at.frozen - this.#portraitMs,
    });
    correctFiles(images, { isGuest: isGuest(record.spec) });
    restoreHiddenCode(images);
    if (this.#crowd !== undefined) {
      const siblings = this.#parts["private memory"].rounds.siblingPages;
      const rseq = order.verify ? this.#crowd.tasks.map((task) => task.rseq) : [];
      writeCrowdNote(images, { siblings, rseq });
    }
    await writer.writeFiles(images, listDumpFiles(images));
  }

  async sendDigests(): Promise<void> {
    const { host, purpose, record, runtime, signal, writer } = this.#copy;
    const beganAt = performance.now();
    const changing = purpose.kind === "sleep" ? purpose.changing : [];
    const container = { spec: record.spec, paths: runtime.paths, signal, logger: host.logger, changing };
    const digests = await takeDigests(container, runtime.cgroup.processes(), this.#droppedPages);
    await writer.writePieces(RecordKind.DIGESTS, [
      Digests.encode({ ...digests, state: this.#state }).finish(),
    ]);
    this.#digestsMs = performance.now() - beganAt;
  }

  /** Resolves when the other end has everything. */
  async commit(): Promise<void> {
    const { pilot, sender, signal, writer } = this.#copy;
    await this.#parts.sockets.sendPackets();
    const sent = (state: "maybe" | "yes"): void => {
      recordFrozen(this.#copy, state);
      if (state === "maybe") pilot.committed();
    };
    await finishStream(writer, sender, { ...this.#description, frozenAtMs: Date.now() }, { signal, sent });
  }

  /** Reports the figures, updates the learned costs, and lets CRIU finish. */
  async end(figures: Partial<MigrationFigures>): Promise<void> {
    const { pilot, progress } = this.#copy;
    const [sentAt, verifyMs] = [progress.tracedUntil, this.#portraitMs + this.#digestsMs];
    const blackoutMs = sentAt - this.#at.freezeBegan;
    const changedPages =
      (this.#parts["private memory"].last?.changedPages ?? 0) + this.#parts["shared memory"].lastPages;
    pilot.sent(
      { changedPages, hashedPages: this.#parts["shared memory"].segments?.hashedPages ?? 0 },
      blackoutMs - verifyMs,
    );
    progress.figures({
      ...figures,
      transferMs: sentAt - this.#at.dumped - this.#digestsMs,
      verifyMs,
      blackoutMs,
    });
    await this.#criu.end();
    logMissedIn(this.#copy.host.logger, this.#copy.runtime.paths.images);
  }

  /** Sends the reason to the other end, and unblocks parts that are writing to the stream. */
  abort(error: unknown): void {
    const { running, runtime, sender, signal } = this.#copy;
    sender.abort(messageForPeer(reasonOf(error, signal, runtime, running.init)));
  }

  /** Resolves when CRIU has let go of the container, and no part is at work any more. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#criu[Symbol.asyncDispose]();
    shutdownSocket(this.#copy.waitingDump.pageSocket);
    this.#freeze[Symbol.dispose]();
    await Promise.allSettled(this.#finishing.values());
  }
}
