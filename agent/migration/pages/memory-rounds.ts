/**
 * Copies a container's memory in rounds. Each round sends only content that the target lacks. It looks only
 * at the pages that the kernel reports as written. If the kernel reports none, it looks at all pages, and
 * sends those whose hash has changed since they were sent.
 *
 * A round skips processes that have not run since the previous one, such as the idle backends of a database. Their marks
 * stay as they are, so the freeze still finds what another process or a device has written to their memory.
 */

import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { pinnedWritesEnded } from "../../memory/io/pinned-pages.ts";
import { type Pages, pagesOf, union } from "../../memory/page-runs.ts";
import { ProcessMemory } from "../../memory/process-memory.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { cpuTimeNs } from "../../native/clocks.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { borrowsMemory } from "../../../shared/linux/process.ts";
import { encodeRecordHeader } from "../../stream/records.ts";
import type { ImageSender } from "../../stream/sender.ts";
import type { SiblingPages } from "../crowd/crowd-note.ts";
import type { HeldIndex } from "../held-memory/held-index.ts";
import type { Recording } from "../held-memory/recording.ts";
import type { TrackedProcess } from "../../memory/tracking/tracked-process.ts";
import type { WriteTracker } from "../../memory/tracking/write-tracker.ts";
import { coldFirst } from "./cold-first.ts";
import { type DumpToServe, LastRound } from "./last-round.ts";
import { PageCopier, spaceOf } from "./page-copier.ts";
import type { PageLedger } from "./page-ledger.ts";
import { PageWriter } from "./page-writer.ts";
import type { RoundFigures } from "./round-figures.ts";

/**
 * If new processes have no more memory than this, it is sent during the freeze: that costs less than another
 * round over all of the memory.
 */
const MISSED_BYTES = 8 * 1024 * 1024;
/** For a smaller process, sending all memory is faster than finding its hot pages. */
const SMALL_PROCESS_BYTES = 16 * 1024 * 1024;

export interface MemoryRoundsOptions {
  readonly sender: ImageSender;
  readonly tracker: WriteTracker;
  /** Pages that the target has held since the container's last stay there. */
  readonly held: HeldIndex | undefined;
  /** Receives the pages that are sent while the container runs. */
  readonly recording: Recording | undefined;
  /** The first round may leave hot pages out. Another must follow then, or they are sent in the freeze. */
  readonly putsOffHotPages?: boolean;
  /** The pages that an earlier copy has sent, if this one builds upon it. */
  readonly base?: PageLedger | undefined;
}

export class MemoryRounds {
  readonly #copier: PageCopier;
  readonly #tracker: WriteTracker;
  readonly #putsOffHotPages: boolean;
  readonly #recording: Recording | undefined;
  /** Each process's CPU time at the start of the latest round that left none of its pages to be read again. */
  readonly #copiedAtNs = new WeakMap<TrackedProcess, bigint | undefined>();
  /** A LastRound serves one dump only. */
  #last: LastRound | undefined;
  rounds = 0;
  /** Pages that were sent as references to the target's held memory, in all rounds. */
  heldPages = 0;

  constructor({ sender, tracker, held, recording, base, putsOffHotPages = false }: MemoryRoundsOptions) {
    this.#copier = new PageCopier(sender, held, base?.fork());
    this.#tracker = tracker;
    this.#putsOffHotPages = putsOffHotPages;
    this.#recording = recording;
  }

  /** Returns the pages that the other end has once everything has been sent. */
  get ledger(): PageLedger {
    return this.#copier.ledger;
  }

  /** This is known after the last round. */
  get siblingPages(): readonly SiblingPages[] {
    return this.#last?.siblingPages ?? [];
  }

  /** Copies one round while the container runs. */
  async copyRunning(pids: Iterable<number>, signal: AbortSignal): Promise<RoundFigures> {
    const startedAt = performance.now();
    const writer = new PageWriter(this.#copier.sender, this.#recording);
    using opened = new DisposableStack();
    const turn = fairTurns(signal);
    const all = new Set(pids);
    const seen = [];
    const begun = [];
    let [skippedPages, trackingMs] = [0, 0];
    for (const pid of all) {
      // A vfork child shares its parent's memory, so resetting its dirty marks would lose the parent's.
      const memory = borrowsMemory(pid) ? undefined : opened.use(ProcessMemory.open(pid));
      if (memory === undefined) continue;
      const [isNew, askedAt] = [this.#tracker.find(memory) === undefined, performance.now()];
      const tracked = await this.#tracker.track(memory);
      trackingMs += performance.now() - askedAt;
      seen.push({ memory, tracked });
      const ranNs = cpuTimeNs(pid);
      if (ranNs === this.#copiedAtNs.get(tracked)) skippedPages += pagesOf(this.ledger.runs(spaceOf(memory)));
      else begun.push({ memory, tracked, isNew, ranNs, runs: await tracked.beginRound(memory, turn) });
    }
    const waitedFrom = performance.now();
    let askingMs = waitedFrom - startedAt - trackingMs;
    const isSettled =
      begun.some(({ tracked }) => tracked.knowsWrites) && (await pinnedWritesEnded(all, signal));
    trackingMs += performance.now() - waitedFrom;
    this.#copier.inherits = this.#copier.sender.peer.takesInherited === true && this.ledger.pages === 0;
    let [forkedPages, comparedPages, hotPages] = [0, 0, 0];
    const sendingFrom = performance.now();
    for (const { memory, tracked, isNew, ranNs, runs } of begun) {
      const pagesBefore = writer.contentPages;
      const slices =
        this.#putsOffHotPages && this.rounds === 0 && pagesOf(runs) * PAGE_BYTES > SMALL_PROCESS_BYTES
          ? coldFirst(
              runs,
              () => tracked.writtenInRound(memory, turn),
              () => performance.now() - sendingFrom,
            )
          : [{ cold: runs, hot: [] }];
      const [unread, hotBefore]: [(readonly Pages[])[], number] = [[], hotPages];
      for await (const { cold, hot } of slices) {
        unread.push(union(hot, await this.#copier.send(memory, cold, writer, signal)));
        hotPages += pagesOf(hot);
      }
      tracked.endRound(isSettled ? unread.flat() : runs);
      if (hotPages === hotBefore && (isSettled || !tracked.knowsWrites)) this.#copiedAtNs.set(tracked, ranNs);
      if (isNew && this.rounds > 0) forkedPages += writer.contentPages - pagesBefore;
    }
    this.#copier.inherits = false;
    const sentAt = performance.now();
    for (const { memory, tracked } of seen) comparedPages += await tracked.comparedPages(memory, turn);
    askingMs += performance.now() - sentAt;
    await this.#copier.sender.write(encodeRecordHeader({ kind: RecordKind.ROUND_END }));
    const tookMs = performance.now() - startedAt;
    this.rounds += 1;
    this.heldPages += writer.heldPages;
    if (this.rounds === 1) await this.prepareLast().warmUp(all, signal);
    const { contentPages: changedPages, heldPages } = writer;
    const { pages } = this.#copier.ledger;
    const counts = { pages, changedPages, heldPages, forkedPages, hotPages, skippedPages };
    // Hot pages are in doubt only until the next round.
    comparedPages = Math.max(0, comparedPages - hotPages);
    return { ...counts, comparedPages, busyProcesses: begun.length, trackingMs, askingMs, tookMs };
  }

  /**
   * Returns whether there are processes with much memory that no round has copied yet. False before the first round.
   */
  hasMissed(pids: Iterable<number>): boolean {
    if (this.rounds === 0) return false;
    let bytes = 0;
    for (const pid of new Set(pids)) {
      using memory = ProcessMemory.open(pid);
      if (memory !== undefined && this.#tracker.find(memory) === undefined) bytes += memory.privateBytes;
    }
    return bytes > MISSED_BYTES;
  }

  /** Does as much of the last round's work as possible before the freeze. */
  prepareLast(): LastRound {
    this.#last ??= new LastRound(this.#copier, this.#tracker);
    this.#copier.ledger.prepareRuns();
    return this.#last;
  }

  /** Copies the last round, while the container is frozen; see LastRound. */
  async copyFrozen(dump: DumpToServe): Promise<RoundFigures> {
    const figures = await (this.#last ?? this.prepareLast()).serve(dump);
    this.rounds += 1;
    this.heldPages += figures.heldPages;
    return figures;
  }
}
