/**
 * The pager: fills the memory of a restored container from its dump, on demand and in the background, while
 * the container runs. It is called as `pager/main.ts [IMAGES_DIR]`; a spare one gets the folder from the agent later.
 *
 * It is a process of its own, so that a container does not depend on the agent. CRIU's tasks connect to the
 * socket LAZY_SOCKET in that folder and hand over the userfaultfds of their missing memory. The pager ends
 * when all pages are in place.
 *
 * Descriptor 3 is a socket to the agent. When CRIU may connect, the pager sends the pid of the process that
 * holds its descriptors, as four bytes. The agent sends one byte for each round that has ended (ROUND_ENDED),
 * and another one when the dump is complete. If the agent is gone before that, the pager is not needed and
 * ends. To verify a copy, it later asks for all pages to be put in place before the container runs (FILL_NOW). In a wake, it may
 * hand over shared memory before that (TAKE_SEGMENTS).
 *
 * In a post-copy the dump is complete when it says which pages exist. Their content follows later (see
 * page-messages.ts).
 */

import { readFileSync, readSync, rmSync, statSync, writeSync } from "node:fs";
import { flushCompileCache } from "node:module";
import { setFlagsFromString } from "node:v8";

import { inRanges, type Pages } from "../memory/page-runs.ts";
import { lazyRanges } from "../criu/dump-files/pagemap-image.ts";
import { RESUMED_FILE } from "../criu/resumption.ts";
import { holdDescriptors } from "../native/descriptor-holder.ts";
import type { Placing } from "../native/fault-descriptor.ts";
import type { AddressRange } from "../native/pagemap-scan.ts";
import { acceptFrom, listenAt, receiveWithDescriptor, waitForAny } from "../native/unix-listener.ts";
import { AddressSpace } from "./address-space.ts";
import { DumpFiles } from "./dump-files.ts";
import { DumpPages } from "./dump-pages.ts";
import {
  FILL_NOW,
  FILLING_FILE,
  IndexReader,
  readLastIndex,
  readLateSegments,
  ROUND_ENDED,
  TAKE_SEGMENTS,
} from "./index-files.ts";
import { openLateSegments } from "./late-segments.ts";
import { likelyFirst } from "./likely-first.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import { PageIndex, pagesFileOf } from "./page-index.ts";
import { AgentConnection } from "./agent-connection.ts";
import { PAGES_SOCKET } from "./page-messages.ts";
import { warmUp } from "./warm-up.ts";
import { processOf } from "../model/address-space.ts";

/** Name of the socket in CRIU (criu/uffd.c). */
const LAZY_SOCKET = "lazy-pages.socket";
const AGENT = 3;
const PATH_MAX = 4096;
/** CRIU sends this after the last process: "RSTF". */
const RESTORE_FINISHED = 0x5253_5446;

/** Pause before a failed attempt is repeated. */
const PAUSE_MS = 1;
/** Limits the attempts to prefetch for processes that CRIU is still building, because they take the cores from it. */
const TRIES_EACH_MS = 3;
/**
 * Share of the dump that may be in memory twice, in its file and in place, before CRIU has released the
 * container. Above it, only page faults are answered.
 */
const HOARD_SHARE = 0.05;
/**
 * How long to wait for the next page fault after an answer, before filling in the background: a container
 * that begins to run needs one page after another.
 */
const QUIET_MS = 1;
/**
 * How long to retry while a page cannot be allocated, because the host is out of memory or the container is at its
 * limit.
 */
const FULL_PATIENCE_MS = 60_000;
/** With more forked processes than this, background work no longer gives way to page faults. */
const MANY_FORKS = 256;

class Pager {
  readonly #folder: string;
  readonly #listener: number;
  readonly #pagesListener: number;
  #criu: number | undefined;
  /** CRIU has sent everything, and the container is about to run. */
  #isRestored = false;
  /** The agent's request that has not been answered yet. */
  #request: number | undefined;
  #isAgentGone = false;
  #files: DumpFiles | undefined;
  readonly #index: IndexReader;
  /**
   * The pages of each process that are filled in later, and where the process will probably access its memory
   * first.
   */
  readonly #prepared = new Map<
    number,
    { readonly pages: DumpPages; readonly likely: readonly AddressRange[] }
  >();
  /** The pages of shared memory, by address space. */
  readonly #sharedPages = new Map<string, readonly Pages[]>();
  /** The processes that CRIU has handed over, by their pids. */
  readonly #restored = new Map<number, AddressSpace>();
  /** Processes whose pages arrive after the restore (post-copy). */
  readonly #following = new Map<number, DumpPages>();
  #agent: AgentConnection | undefined;
  readonly #dumps: DumpPages[] = [];
  #dumpPages = 0;
  /** The restored processes, and those that they have forked. The first one has the next turn. */
  #spaces: AddressSpace[] = [];
  #fullSinceMs: number | undefined;
  #answeredAtMs = 0;
  /** Frees memory of the dump piece by piece, so that page faults can be answered in between. */
  #givingBack: Iterator<void> | undefined;

  constructor(folder: string, listener: number, pagesListener: number) {
    this.#folder = folder;
    this.#listener = listener;
    this.#pagesListener = pagesListener;
    this.#index = new IndexReader(folder);
  }

  /** Reads the index of rounds that have ended, while the container still runs on its source host. */
  takeRounds(): void {
    this.#index.readRounds();
  }

  /** Prepares the pages of a dump that is complete. */
  open(): void {
    this.#index.readRounds();
    const { dump } = this.#index;
    const last = readLastIndex(this.#folder);
    const rounds = dump.spaces.values().flatMap((space) => space.rounds);
    this.#files = new DumpFiles(this.#folder, [...Object.values(last), ...rounds].map(pagesFileOf));
    for (const [space, index] of Object.entries(last)) {
      const there = dump.end(space, index);
      const pid = processOf(space);
      if (pid === undefined) {
        this.#sharedPages.set(space, there);
        continue;
      }
      const follows = index.follows === true;
      const known = dump.spaces.get(space);
      const ranges = index.lazy ?? lazyRanges(readFileSync(`${this.#folder}/mm-${pid}.img`));
      const pages = new DumpPages(known?.index ?? new PageIndex(), inRanges(there, ranges), follows);
      this.#prepared.set(pid, { pages, likely: likelyFirst([...(known?.rounds ?? []), index]) });
      if (follows) this.#following.set(pid, pages);
    }
    if (this.#following.size > 0)
      this.#agent = new AgentConnection(this.#pagesListener, this.#following, this.#files);
  }

  /**
   * Serves page faults and fills memory until all pages are in place.
   * @throws when that can never happen.
   */
  run(): void {
    let timeoutMs = -1;
    for (;;) {
      // Drop closed descriptors, because their numbers will be reused.
      this.#spaces = this.#spaces.filter(({ hasEnded }) => !hasEnded);
      if (this.#isRestored && this.#spaces.length === 0) return;
      const watched = this.#spaces.map(({ descriptor }) => descriptor.number);
      const agent = this.#agent?.watched ?? [];
      const ready = waitForAny([...this.#restorers(), ...agent, ...watched], timeoutMs);
      this.#agent?.hear(ready);
      if (ready.has(AGENT)) {
        this.#request = hearAgent();
        this.#isAgentGone = this.#request === undefined;
      }
      if (ready.has(this.#listener)) this.#criu = acceptFrom(this.#listener);
      else if (this.#criu !== undefined && ready.has(this.#criu)) this.#hear(this.#criu);
      for (const space of [...this.#spaces])
        if (!space.hasEnded && ready.has(space.descriptor.number)) this.#spaces.push(...space.look());
      for (const space of this.#spaces) if (space.isAwaited) this.#answer(space);
      if (this.#isRestored) this.#keepUpWith(this.#spaces.length - watched.length);
      if (this.#request === TAKE_SEGMENTS && this.#hasAllProcesses()) this.#takeSegments();
      if (this.#isRestored) timeoutMs = this.#goOn();
      else timeoutMs = this.#request === FILL_NOW ? this.#fillFirst() : this.#anticipate();
    }
  }

  #restorers(): number[] {
    if (this.#isRestored) return [];
    return [this.#criu ?? this.#listener, ...(this.#isAgentGone ? [] : [AGENT])];
  }

  #hear(connection: number): void {
    const word = Buffer.alloc(4);
    const { bytes } = receiveWithDescriptor(connection, word);
    if (bytes === 0) throw new Error("CRIU ended before the restore was complete");
    const pid = word.readInt32LE();
    if (pid === RESTORE_FINISHED) this.#finishRestore();
    if (pid === RESTORE_FINISHED || pid <= 0) return; // or a process that has ended and has no memory
    const { descriptor } = receiveWithDescriptor(connection, Buffer.alloc(1));
    if (descriptor === undefined) throw new Error(`CRIU sent no descriptor for process ${pid}`);
    if (this.#files === undefined) throw new Error("CRIU began the restore before the dump was complete");
    const { pages: dump, likely } = this.#prepared.get(pid) ?? {
      pages: new DumpPages(new PageIndex(), []),
      likely: [],
    };
    this.#dumps.push(dump);
    this.#dumpPages += dump.pages;
    const space = AddressSpace.restored(descriptor, dump, this.#files, likely);
    this.#restored.set(pid, space);
    this.#spaces.push(space);
  }

  #hasAllProcesses(): boolean {
    return this.#restored.size >= this.#prepared.size;
  }

  #takeSegments(): void {
    if (this.#files === undefined) throw new Error("shared memory came before the dump was complete");
    const late = readLateSegments(this.#folder);
    for (const [pid, mappings] of openLateSegments(late, this.#index.dump, this.#sharedPages, this.#files)) {
      const space = this.#restored.get(pid);
      if (space === undefined || space.hasEnded) throw new Error(`process ${pid} was not restored`);
      space.share(mappings);
    }
    this.#answerAgent();
  }

  #answerAgent(): void {
    if (this.#request !== undefined) tellAgent(Uint8Array.of(this.#request));
    this.#request = undefined;
  }

  /** A process that lacks nothing would otherwise wait for the pager whenever it touches new memory. */
  #finishRestore(): void {
    this.#isRestored = true;
    for (const space of this.#spaces) if (space.isDone) space[Symbol.dispose]();
  }

  #answer(space: AddressSpace): void {
    const isAnswerable = space.isAnswerable;
    this.#note(space, space.answer());
    if (isAnswerable) this.#answeredAtMs = performance.now();
    this.#ask(space);
  }

  #ask(space: AddressSpace): void {
    for (const [pid, dump] of this.#following) if (dump === space.dump) this.#agent?.ask(pid, space.wanted());
  }

  /** An exit shows only when the pager tries to fill that process. Without this, endless forks would exhaust host memory. */
  #keepUpWith(forks: number): void {
    if (this.#spaces.length <= this.#restored.size + MANY_FORKS) return;
    for (let turn = 0; turn < 2 * forks; turn += 1)
      this.#turn((space) => !space.hasEnded && !space.isStarved);
  }

  /** Does background work while no thread waits. Returns how many milliseconds to wait for events; -1: no limit. */
  #goOn(): number {
    if (performance.now() - this.#answeredAtMs < QUIET_MS) return QUIET_MS;
    this.#giveBackIfRunning();
    const isOver = this.#givingBack?.next().done;
    if (isOver === true) this.#givingBack = undefined;
    const waitMs = this.#fillOne();
    return this.#givingBack === undefined ? waitMs : 0;
  }

  /**
   * Does background work while the container is being restored. Returns how many milliseconds to wait for
   * events; -1: no limit.
   */
  #anticipate(): number {
    const isAnticipating = (space: AddressSpace): boolean => space.isAnticipating;
    if (this.#isHoarding()) return patienceMs(this.#isAnyAnswerable());
    if (this.#turn(isAnticipating) === 0) return 0;
    if (this.#isAnyAnswerable()) return PAUSE_MS;
    return this.#spaces.some(isAnticipating) ? Math.ceil(this.#spaces.length / TRIES_EACH_MS) : -1;
  }

  /** Fills one block, or tells the agent that none is left. Returns how many milliseconds to wait for events. */
  #fillFirst(): number {
    for (const space of this.#spaces) space.anticipateNoMore();
    if (!this.#hasAllProcesses() || this.#spaces.some(({ isDone }) => !isDone))
      return this.#turn((space) => !space.isDone && !space.isStarved) ?? PAUSE_MS;
    this.#answerAgent();
    return -1;
  }

  #isAnyAnswerable(): boolean {
    return this.#spaces.some(({ isAnswerable }) => isAnswerable);
  }

  /** Fills one block of memory. Returns how many milliseconds to wait for events; -1: no limit. */
  #fillOne(): number {
    if (this.#isHoarding()) return PAUSE_MS;
    return (
      this.#turn((space) => space.isDone || !space.isStarved) ??
      patienceMs(this.#isAnyAnswerable() || this.#spaces.some(({ isStarved }) => !isStarved))
    );
  }

  #isHoarding(): boolean {
    // The limit does not apply to a post-copy, whose dump is never restored a second time.
    return (
      this.#agent === undefined &&
      this.#files?.isHoardingAbove(this.#dumpPages * PAGE_BYTES * HOARD_SHARE) === true
    );
  }

  /**
   * Fills one block of one process, so that no thread waits long. Returns undefined if there was none to
   * fill.
   */
  #turn(isMeant: (space: AddressSpace) => boolean): 0 | undefined {
    const nowMs = performance.now();
    const at = this.#spaces.findIndex(
      (space) => isMeant(space) && (space.isDone || space.restsUntilMs <= nowMs),
    );
    const space = this.#spaces[at];
    if (space === undefined) return undefined;
    if (!space.isDone) this.#note(space, this.#place(space));
    // A process that has all of its memory no longer needs the pager. But while CRIU holds it, its events
    // must still be read.
    if (space.isDone && this.#isRestored) space[Symbol.dispose]();
    this.#spaces.push(...this.#spaces.splice(at, 1));
    return 0;
  }

  #place(space: AddressSpace): Placing {
    if (!space.isAnticipating) return space.fill();
    const outcome = space.anticipate();
    if (outcome === "nowhere" && this.#isRestored) space.anticipateNoMore();
    return outcome;
  }

  #note(space: AddressSpace, outcome: Placing): void {
    if (outcome === "full") {
      this.#fullSinceMs ??= performance.now();
      if (performance.now() - this.#fullSinceMs > FULL_PATIENCE_MS)
        throw new Error(`no memory has been free for the container's pages for ${FULL_PATIENCE_MS / 1000} s`);
    } else if (outcome === "done") this.#fullSinceMs = undefined;
    if (outcome === "ended") space[Symbol.dispose]();
    else if (outcome !== "done") space.restsUntilMs = performance.now() + PAUSE_MS;
  }

  /** Begins to free the dump when CRIU has released the last task, because it will not be restored again. */
  #giveBackIfRunning(): void {
    if (this.#files === undefined || this.#files.givesBack) return;
    if (statSync(`${this.#folder}/${RESUMED_FILE}`, { throwIfNoEntry: false }) === undefined) return;
    this.#givingBack = this.#files.giveBackAllBut(this.#dumps.values().flatMap((dump) => dump.places()));
  }
}

/** Waits until the dump is complete. Returns false when the agent gives up the move before that. */
function isWanted(holder: number, pager: Pager): boolean {
  const word = Buffer.alloc(4);
  word.writeInt32LE(holder);
  tellAgent(word);
  for (let byte = hearAgent(); byte !== undefined; byte = hearAgent()) {
    if (byte !== ROUND_ENDED) return true;
    pager.takeRounds();
  }
  return false;
}

const tellAgent = (bytes: Uint8Array): void => void unlessGone(() => writeSync(AGENT, bytes));

/** Returns the agent's next byte, or undefined when the agent is gone. */
function hearAgent(): number | undefined {
  const byte = Buffer.alloc(1);
  return unlessGone(() => readSync(AGENT, byte, 0, 1, null)) === 1 ? byte[0] : undefined;
}

function unlessGone(transfer: () => number): number {
  try {
    return transfer();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EPIPE" || code === "ECONNRESET") return 0;
    throw error;
  }
}

/** Returns how many milliseconds to wait for events: a short pause if there is work soon, else -1 (no limit). */
const patienceMs = (isSoon: boolean): number => (isSoon ? PAUSE_MS : -1);

/** Changes to the folder first, because its whole path may be too long for a socket's address. */
function listenIn(folder: string, name: string): number {
  process.chdir(folder);
  try {
    return listenAt(name);
  } finally {
    process.chdir("/");
  }
}

/** A spare pager waits here. It ends when the agent no longer needs it. */
function awaitFolder(): string {
  const packet = Buffer.alloc(PATH_MAX);
  const bytes = unlessGone(() => readSync(AGENT, packet, 0, packet.byteLength, null));
  return bytes === 0 ? process.exit(0) : packet.toString("utf8", 0, bytes);
}

// Write the compile cache now: a spare pager may be killed, and one that works changes the flags of V8.
flushCompileCache();
warmUp();
const folder = process.argv[2] ?? awaitFolder();
// Another process holds copies of the descriptors. If only the pager had them, they would close when it dies,
// and missing pages would read as zeros.
const holder = holdDescriptors();
let isNeeded = false;
try {
  const listener = listenIn(folder, LAZY_SOCKET);
  const pagesListener = listenIn(folder, PAGES_SOCKET);
  const pager = new Pager(folder, listener, pagesListener);
  isNeeded = isWanted(holder, pager);
  if (isNeeded) {
    pager.open();
    // The optimizing compilers would take a core from CRIU, and gain little where most of the time is the kernel's.
    setFlagsFromString("--no-turbofan --no-maglev");
    pager.run();
    rmSync(`${folder}/${FILLING_FILE}`, { force: true });
  }
  isNeeded = false;
} catch (error) {
  process.stderr.write(`godwit pager: ${String(error)}\n`);
  process.exitCode = 1;
} finally {
  // After a failure the holder stays, so that threads keep waiting for their pages until the agent has ended
  // the container.
  if (!isNeeded) process.kill(holder, "SIGKILL");
}
