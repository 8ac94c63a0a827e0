/**
 * Computes digests of all memory of stopped processes. A process sees its private page where it has one, else the page
 * of the mapped file or shared memory, else zeros. The digests have the same three layers.
 */

import { closeSync, constants, openSync, readSync, statSync } from "node:fs";

import type {
  DeletedFileDigest,
  PageSums,
  ProcessDigest,
  RegionDigest,
} from "../../../proto/gen/godwit/v1/stream.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { innerId, listFolder, readLink, readText } from "../../../shared/linux/proc.ts";
import { type ByteRange, PageSummer, SUM_OF_ZEROS } from "./page-sums.ts";
import { joinedRegions, type Region, regionsIn, regionsWithin } from "./regions.ts";
import { openAtOnce } from "../../native/read-inside.ts";

/** Bits in the highest byte of an entry of /proc/PID/pagemap. */
const PRESENT_OR_SWAPPED = 0xc0;
const FILE_OR_SHARED = 0x20;
const GUARD = 0x04;
const ENTRY_BYTES = 8;
const WINDOW_PAGES = 65_536;
/** Programs reserve terabytes. Above this size, a region without pages is not searched for guard pages. */
const RESERVATION_BYTES = 1024 ** 3;
/** An AIO ring is not a file that can be opened. It begins with its id, which the kernel chooses. */
const AIO_RING = "/[aio] (deleted)";
const RING_NUMBER_BYTES = 4;

export interface MemoryToDigest {
  /** Returns the bytes of a thread that the kernel rewrites whenever it runs, by its id inside the container. */
  readonly volatileOf: (tid: number) => ByteRange | undefined;
  /** Returns the ranges that CRIU rewrites for the kernel of each host, by the pid inside the container. */
  readonly rewrittenOf: (pid: number) => readonly ByteRange[];
  /** Tells whether others may write to a file, by its path in the container. Its content is then left out. */
  readonly isForeign: (path: string) => boolean;
  readonly signal: AbortSignal;
}

export class MemoryDigester {
  /** The processes' digests refer to these by index. */
  readonly contents: PageSums[] = [];
  readonly #options: MemoryToDigest;
  readonly #summer: PageSummer;
  readonly #turn: () => Promise<void>;
  readonly #window = Buffer.allocUnsafeSlow(WINDOW_PAGES * ENTRY_BYTES);
  readonly #contentIndexes = new Map<string, number>();
  readonly #segments = new Map<string, number>();

  constructor(options: MemoryToDigest) {
    this.#options = options;
    this.#summer = new PageSummer(options.signal);
    this.#turn = fairTurns(options.signal);
  }

  /**
   * Call this for the processes in the order of their pids inside the container.
   * @param like the source's digest, to whose ranges the result is limited: a restored process still contains CRIU's code
   */
  async digest(pid: number, like?: ProcessDigest): Promise<ProcessDigest> {
    const inner = innerId(pid, pid);
    const rewritten = this.#options.rewrittenOf(inner);
    const mapped = regionsIn(readText(`/proc/${pid}/smaps`)).filter(
      ({ start }) => !rewritten.some((range) => range.start <= start && start < range.end),
    );
    using opened = new DisposableStack();
    const open = (name: string): number => opened.adopt(openSync(`/proc/${pid}/${name}`, "r"), closeSync);
    const process = {
      pid,
      memory: open("mem"),
      pagemap: open("pagemap"),
      blanked: listFolder(`/proc/${pid}/task`).flatMap(
        (tid) => this.#options.volatileOf(innerId(pid, Number(tid))) ?? [],
      ),
    };
    const regions: RegionDigest[] = [];
    for (const region of joinedRegions(like === undefined ? mapped : regionsWithin(mapped, like.regions)))
      regions.push(await this.#digestRegion(process, region));
    const descriptors = like?.deletedFiles.map(({ descriptor }) => descriptor);
    const deletedFiles = await this.#deletedFiles(
      pid,
      descriptors ?? listFolder(`/proc/${pid}/fd`).map(Number),
    );
    return { pid: inner, regions, deletedFiles };
  }

  async #digestRegion({ blanked, memory, pagemap, pid }: OpenProcess, region: Region): Promise<RegionDigest> {
    const { access, end, name, object, offset, start } = region;
    const isRing = name === AIO_RING;
    const content =
      object === "" || isRing || this.#options.isForeign(name)
        ? undefined
        : await this.#contentOf(`/proc/${pid}/map_files/${region.mapping}`, object, {
            start: offset,
            end: offset + end - start,
          });
    const { ownRuns, guardPages } = isRing
      ? { ownRuns: [region], guardPages: [] }
      : await this.#pagesIn(pagemap, region);
    const beneath = sumsByPage(content === undefined ? undefined : this.contents[content]);
    const own: PageSums = { pages: [], sums: [] };
    // A private copy of a file's page counts even if it is equal, because it no longer follows the file. Code is the
    // exception: CRIU causes such a copy on the source when it temporarily patches a few bytes there.
    const countsEqualCopies = content !== undefined && !access.includes("x");
    const note = (address: number, sum: number): void => {
      const page = (address - start) / PAGE_BYTES;
      if (sum === beneath(page) && !countsEqualCopies) return;
      own.pages.push(page);
      own.sums.push(sum);
    };
    const isShared = access.endsWith("s") && !isRing;
    // A shared mapping has no private pages, although its write-protection markers look like swapped-out pages.
    for (const run of isShared ? [] : ownRuns)
      await this.#summer.each(
        memory,
        run,
        note,
        isRing ? [{ start, end: start + RING_NUMBER_BYTES }] : blanked,
      );
    if (isShared && !this.#segments.has(object)) this.#segments.set(object, this.#segments.size + 1);
    const segment = isShared ? (this.#segments.get(object) ?? 0) : 0;
    return {
      start,
      end,
      access,
      name,
      content,
      own,
      guardPages,
      segment,
      offset: object === "" ? 0 : offset,
    };
  }

  async #pagesIn(pagemap: number, region: Region): Promise<{ ownRuns: ByteRange[]; guardPages: number[] }> {
    const ownRuns: { start: number; end: number }[] = [];
    const guardPages: number[] = [];
    const window = this.#window;
    const isUnused = !region.hasOwnPages && region.end - region.start > RESERVATION_BYTES;
    for (let at = isUnused ? region.end : region.start; at < region.end; at += WINDOW_PAGES * PAGE_BYTES) {
      await this.#turn();
      const bytes = Math.min(WINDOW_PAGES, (region.end - at) / PAGE_BYTES) * ENTRY_BYTES;
      if (readSync(pagemap, window, 0, bytes, (at / PAGE_BYTES) * ENTRY_BYTES) !== bytes)
        throw new Error("a process has ended while its memory was verified");
      const areEqual = window.compare(window, ENTRY_BYTES, bytes, 0, bytes - ENTRY_BYTES) === 0;
      if (areEqual && (window.readUInt8(ENTRY_BYTES - 1) & PRESENT_OR_SWAPPED) === 0) continue;
      for (let entry = 0; entry < bytes / ENTRY_BYTES; entry += 1) {
        const bits = window.readUInt8(entry * ENTRY_BYTES + 7);
        const address = at + entry * PAGE_BYTES;
        if ((bits & GUARD) !== 0) guardPages.push((address - region.start) / PAGE_BYTES);
        else if ((bits & PRESENT_OR_SWAPPED) !== 0 && (bits & FILE_OR_SHARED) === 0) {
          const last = ownRuns.at(-1);
          if (last?.end === address) last.end += PAGE_BYTES;
          else ownRuns.push({ start: address, end: address + PAGE_BYTES });
        }
      }
    }
    return { ownRuns, guardPages };
  }

  /** Covers memfds too, which a process need not have mapped. */
  async #deletedFiles(pid: number, descriptors: readonly number[]): Promise<DeletedFileDigest[]> {
    const found: DeletedFileDigest[] = [];
    for (const descriptor of descriptors) {
      await this.#turn();
      const path = `/proc/${pid}/fd/${descriptor}`;
      const name = readLink(path);
      if (!name.endsWith(" (deleted)") || name.startsWith("/proc/") || this.#options.isForeign(name))
        continue;
      const { dev, ino, size } = statSync(path);
      const content = await this.#contentOf(path, `${dev} ${ino}`, { start: 0, end: size });
      if (content !== undefined) found.push({ descriptor, content });
    }
    return found;
  }

  /** Returns an index in `contents`, or undefined for something that has no content to read, such as a device. */
  async #contentOf(path: string, object: string, range: ByteRange): Promise<number | undefined> {
    const key = `${object} ${range.start} ${range.end}`;
    if (!this.#contentIndexes.has(key) && statSync(path).isFile()) {
      using opened = new DisposableStack();
      const file = opened.adopt(openAtOnce(path, constants.O_RDONLY | constants.O_NOATIME), closeSync);
      this.#contentIndexes.set(key, this.contents.push(await this.#summer.ofFile(file, range)) - 1);
    }
    return this.#contentIndexes.get(key);
  }
}

interface OpenProcess {
  readonly pid: number;
  readonly memory: number;
  readonly pagemap: number;
  readonly blanked: readonly ByteRange[];
}

/** Returns a function that looks up the sums of pages, which must be asked for in rising order. */
function sumsByPage(
  { pages, sums }: PageSums = { pages: [], sums: [] },
): (page: number) => number | undefined {
  let at = 0;
  return (page) => {
    while ((pages[at] ?? Infinity) < page) at += 1;
    return pages[at] === page ? sums[at] : SUM_OF_ZEROS;
  };
}
