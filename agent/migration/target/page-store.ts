/**
 * Stores the memory pages that the target receives in rounds. Each round brings only content, into a folder
 * of its own, and is added to the dump's index, which tells what else existed before. The last round ends up
 * in the dump's own folder, and lists the pages that no longer exist.
 *
 * These files are CRIU's own, on a tmpfs, and never reach a disk. They cannot be sealed pages (pager/sealed-pages.ts):
 * CRIU reads them as they are, so they would have to be decrypted in the blackout, and the pager frees them page by page.
 */

import { closeSync, mkdirSync, openSync, readSync, renameSync, rmSync, writeSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { splitLazy } from "../../criu/dump-files/lazy-list.ts";
import { joined, type Pages, pagesOf, rises } from "../../memory/page-runs.ts";
import { DumpIndex, type LastIndex } from "../../pager/dump-index.ts";
import { writeLastIndex, writeRoundIndex } from "../../pager/index-files.ts";
import { PageIndex, type RoundIndex } from "../../pager/page-index.ts";
import type { HeldPages } from "../held-memory/held-pages.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import type { AddressRange } from "../../native/pagemap-scan.ts";
import { linkParents, roundFolderOf, writeList, writeParentLists } from "./criu-lists.ts";
import { FILL_LATER_FROM_BYTES, type FilledLater } from "../../model/move-costs.ts";
import { chooseLazyRanges, isSmallProcess, lazyRangesIn } from "./lazy-ranges.ts";
import { type FollowingPages, writeFollowingList, writeLazyList } from "./lazy-image.ts";
import {
  decodePageRun,
  LAST_ROUND,
  MAX_RUN_PAGES,
  type PageRun,
  PAGE_RUN_HEAD_BYTES,
  pagemapFileOf,
  SIBLINGS_ROUND,
} from "../pages/page-run.ts";
import { sortContent } from "./sort-content.ts";
import { Superseded } from "./superseded.ts";
import { pagesOfSiblings, type SiblingPages } from "../crowd/crowd-note.ts";
import { writePieces } from "../crowd/sibling-pages.ts";
import { processOf, spaceOfProcess } from "../../model/address-space.ts";

/** An address space in the present round. */
interface Space {
  readonly pagesId: number;
  /** In the order of arrival, which is also the order of the content in the file. */
  readonly runs: Pages[];
  readonly gone: Pages[];
  /** Pages whose content is received after the container runs. */
  readonly following: Pages[];
  readonly descriptor: number;
  /** The previous address space in this round. `inherited` indexes its pages. */
  readonly before: Space | undefined;
  inherited?: PageIndex;
}

/** An address space whose content has arrived. */
interface WholeSpace {
  readonly index: LastIndex;
  readonly there: readonly Pages[];
  readonly isSmall: boolean;
}

/**
 * Pages that a later round has replaced are freed when they exceed this share of the dump's memory. Freeing
 * them takes time, which should not be spent in the last rounds, while the container is frozen.
 */
const SUPERSEDED_SHARE = 0.1;
/**
 * Up to this many pages that CRIU restores itself, of all processes together, are copied into one file for
 * each process, which takes milliseconds. More are left where they are.
 */
const MAX_COPIED_PAGES = 2048;
/**
 * If a round brings less than this share of a process's memory, the pages that it replaces are not freed:
 * they are too few.
 */
const WORTH_NOTING = 0.03;

export class PageStore implements Disposable {
  readonly #folder: string;
  readonly #held: HeldPages | undefined;
  #round = 1;
  /** Whether the last round has been received. */
  #isComplete = false;
  #spaces = new Map<string, Space>();
  /** Index of all completed rounds except the last. */
  readonly #image = new DumpIndex();
  readonly #ended: Map<string, RoundIndex>[] = [];
  /** Number of completed rounds whose index was written for the pager. */
  #written = 0;
  /** By address space, the number of rounds whose pagemaps were written for CRIU. */
  readonly #listed = new Map<string, number>();
  /** Whether CRIU has to look into earlier rounds. */
  #needsParents = false;
  /** After the last round, each of its address spaces is in one of these two. */
  readonly #whole = new Map<string, WholeSpace>();
  readonly #following = new Map<string, FollowingPages>();
  readonly #superseded: Superseded;
  /** Bytes of page content received in all rounds. */
  contentBytes = 0;
  /** Number of the next pages file. Each number is used once in a dump. */
  #nextPagesId = 1;
  #newest: Space | undefined;
  #buffer: Buffer | undefined;
  #copiesLeft = MAX_COPIED_PAGES;

  /**
   * @param folder folder of the dump, on a tmpfs
   * @param held pages that this host holds, and to which the source may refer
   */
  constructor(folder: string, held?: HeldPages) {
    this.#folder = folder;
    this.#held = held;
    this.#superseded = new Superseded(folder);
  }

  /** Stores one PAGES record. */
  async add(space: string, body: AsyncIterable<Uint8Array>, length: number): Promise<void> {
    if (!this.#spaces.has(space) && pagemapFileOf(space) === undefined)
      throw new GodwitError("corrupt", `invalid address space '${space}'`);
    let head: Uint8Array | undefined;
    let target: Space | undefined;
    for await (const piece of body) {
      let content = piece;
      if (target === undefined) {
        const missing = PAGE_RUN_HEAD_BYTES - (head?.byteLength ?? 0);
        const part = piece.subarray(0, missing);
        // A piece is valid only until the next one is read, so a partial head is copied.
        head =
          part.byteLength === PAGE_RUN_HEAD_BYTES
            ? part
            : Buffer.concat(head === undefined ? [part] : [head, part]);
        content = piece.subarray(missing);
        if (head.byteLength < PAGE_RUN_HEAD_BYTES) continue;
        const run = decodePageRun(head, length - PAGE_RUN_HEAD_BYTES);
        if (run === undefined) throw new GodwitError("corrupt", "malformed page record");
        target = this.#space(space);
        const { address, pages } = run;
        if (run.kind === "gone") target.gone.push({ address, pages });
        else if (run.kind === "following") target.following.push({ address, pages });
        else target.runs.push({ address, pages });
        if (run.kind === "held") await this.#fetch(space, run, target);
        if (run.kind === "inherited") this.#inherit(run, target);
      }
      this.#append(target, content);
    }
    if (target === undefined) throw new GodwitError("corrupt", "truncated page record");
  }

  /** Stores pages that the source has only referred to: takes their content from held memory. */
  async #fetch(space: string, { address, pages }: PageRun, target: Space): Promise<void> {
    if (this.#held === undefined)
      throw new GodwitError("corrupt", "the source refers to held pages, but this host has none");
    for await (const content of this.#held.read({ space, first: address / PAGE_BYTES, pages }))
      this.#append(target, content);
  }

  /** Copies inherited pages from the previous address space of this round. */
  #inherit(run: PageRun, target: Space): void {
    const from = target.before;
    if (from === undefined) throw new GodwitError("corrupt", "the first process of a round inherits pages");
    if (target.inherited === undefined) {
      target.inherited = new PageIndex();
      target.inherited.add({ folder: "", pagesId: from.pagesId, runs: from.runs });
    }
    const content = (this.#buffer ??= Buffer.allocUnsafeSlow(MAX_RUN_PAGES * PAGE_BYTES));
    for (const place of target.inherited.locateAll([run])) {
      const bytes = place.pages * PAGE_BYTES;
      if (readSync(from.descriptor, content, 0, bytes, place.offset) !== bytes)
        throw new GodwitError("corrupt", "a process inherits pages that have not arrived");
      this.#append(target, content.subarray(0, bytes));
    }
  }

  /** Writes synchronously: on a tmpfs this only copies memory, and the next piece has to wait for it anyway. */
  #append({ descriptor }: Space, content: Uint8Array): void {
    this.contentBytes += content.byteLength;
    for (let written = 0; written < content.byteLength;) written += writeSync(descriptor, content, written);
  }

  #space(space: string): Space {
    if (this.#isComplete) throw new GodwitError("corrupt", "memory arrived after the last round");
    const known = this.#spaces.get(space);
    if (known !== undefined) return known;
    const folder = this.#roundFolder();
    const pagesId = this.#nextPagesId;
    this.#nextPagesId += 1;
    const descriptor = openSync(`${folder}/pages-${pagesId}.img`, "wx+", 0o600);
    const before = this.#spaces.size === 0 ? undefined : this.#newest;
    const made = (this.#newest = { pagesId, runs: [], gone: [], following: [], descriptor, before });
    this.#spaces.set(space, made);
    return made;
  }

  /** Returns the folder of the present round, and makes it when it is first needed. */
  #roundFolder(): string {
    const folder = `${this.#folder}/${roundFolderOf(this.#round)}`;
    if (this.#spaces.size === 0) mkdirSync(folder, { recursive: true, mode: 0o700 });
    return folder;
  }

  /** Completes the round with this name. Later rounds build upon it unless it is the last. */
  async endRound(name = "", isFrozen = false): Promise<void> {
    const isLast = name === LAST_ROUND;
    if (this.#isComplete) throw new GodwitError("corrupt", "a round arrived after the last one");
    const folder = this.#roundFolder();
    for (const { descriptor } of this.#spaces.values()) closeSync(descriptor);
    this.#isComplete = isLast;
    if (isLast) return await this.#endSpaces(folder);
    const ended = new Map<string, RoundIndex>();
    for (const [space, { pagesId, runs: came }] of this.#spaces) {
      // Pages may be out of order in a checkpoint that builds upon another one: the last round of the earlier
      // one has its pages in the order in which CRIU named them.
      const runs = rises(came) ? joined(came) : await sortContent(`${folder}/pages-${pagesId}.img`, came);
      const before = this.#image.spaces.get(space);
      if (before !== undefined && pagesOf(runs) > pagesOf(before.known) * WORTH_NOTING)
        this.#superseded.note(before.index, runs);
      const index = { folder: roundFolderOf(this.#round), pagesId, runs };
      this.#image.add(space, index);
      ended.set(space, index);
    }
    this.#ended.push(ended);
    this.#spaces = new Map();
    this.#round += 1;
    const knownBytes = this.#knownPages * PAGE_BYTES;
    if (!isFrozen) this.#superseded.giveBackAbove(knownBytes * SUPERSEDED_SHARE);
    // Siblings need no pagemaps, and only the dump says which processes they are. `finish` writes those of the others.
    if (name === SIBLINGS_ROUND) return;
    // Write the pagemaps early for small memory, which CRIU restores without the pager, and for small processes, which
    // probably share much of theirs. Writing a file per process and round later would lengthen the blackout.
    // A round that ends in the freeze continues the lists that were begun, while CRIU is still dumping.
    const isSmall = knownBytes < FILL_LATER_FROM_BYTES;
    for (const [space, { known }] of this.#image.spaces)
      if (
        isSmall ||
        (isFrozen ? this.#listed.has(space) : pagesOf(known) * PAGE_BYTES < FILL_LATER_FROM_BYTES)
      )
        this.#listRounds(space);
  }

  /** Does the work that needs only the pages, while the source is still correcting the other files of the dump. */
  async #endSpaces(folder: string): Promise<void> {
    for (const [space, { pagesId, runs: came, gone, following }] of this.#spaces) {
      const file = `${folder}/pages-${pagesId}.img`;
      const runs = rises(came) ? joined(came) : await sortContent(file, came);
      renameSync(file, `${this.#folder}/pages-${pagesId}.img`);
      if (following.length > 0) {
        this.#following.set(space, { pagesId, content: runs, following });
        continue;
      }
      const index = { folder: ".", pagesId, runs, gone: joined(gone.filter((run) => run.pages > 0)) };
      const there = this.#image.end(space, index);
      const isSmall = isSmallProcess(space, there);
      this.#whole.set(space, { index, there, isSmall });
      if (isSmall) this.#writeList(space, index, there, undefined);
    }
    rmSync(folder, { recursive: true });
  }

  #listRounds(space: string): void {
    const rounds = this.#image.spaces.get(space)?.rounds ?? [];
    writeParentLists(this.#folder, space, rounds, this.#round - 1, this.#listed.get(space));
    this.#listed.set(space, this.#round - 1);
  }

  get #knownPages(): number {
    return this.#image.spaces.values().reduce((sum, { known }) => sum + pagesOf(known), 0);
  }

  /** Writes the indexes of all completed rounds for the pager. */
  writeIndexes(): void {
    for (; this.#written < this.#ended.length; this.#written += 1) {
      const ended = this.#ended[this.#written];
      if (ended !== undefined) writeRoundIndex(this.#folder, this.#written + 1, ended);
    }
  }

  /**
   * Writes the pagemaps that are still missing. Needs the other files of the dump.
   *
   * @param later the mappings that are left to the pager
   * @returns the number of pages that the dump has, and whether the pager is needed
   */
  async finish(
    later: FilledLater,
    siblings: readonly SiblingPages[] = [],
  ): Promise<{ readonly pages: number; readonly lazy: boolean }> {
    if (!this.#isComplete) throw new GodwitError("corrupt", "the last round of memory did not arrive");
    const last = new Map<string, LastIndex>();
    writePieces(this.#folder, siblings, (pid) => this.#image.spaces.get(spaceOfProcess(pid))?.index);
    let pages = pagesOfSiblings(siblings);
    for (const [space, image] of this.#following) {
      last.set(
        space,
        await writeFollowingList(this.#folder, space, lazyRangesIn(this.#folder, space), image),
      );
      pages += pagesOf(image.content) + pagesOf(image.following);
    }
    const small = [...this.#whole].flatMap(([space, { isSmall }]) =>
      isSmall ? (processOf(space) ?? []) : [],
    );
    // Models are forked, and must have all their pages by then.
    const filledFirst = new Set([...small, ...siblings.map(({ model }) => model)]);
    const lazy = chooseLazyRanges(this.#folder, this.#whole, later, filledFirst);
    for (const [space, { index, isSmall, there }] of this.#whole) {
      const ranges = lazy?.get(space);
      last.set(space, { ...index, ...(ranges && { lazy: ranges }) });
      if (!isSmall) this.#writeList(space, index, there, ranges);
      pages += pagesOf(there);
    }
    if (lazy !== undefined) {
      this.writeIndexes();
      writeLastIndex(this.#folder, last);
    }
    if (this.#needsParents) linkParents(this.#folder, this.#round - 1);
    return { pages, lazy: lazy !== undefined };
  }

  /** Writes the pagemap of an address space. */
  #writeList(
    space: string,
    last: RoundIndex,
    there: readonly Pages[],
    ranges: readonly AddressRange[] | undefined,
  ): void {
    const known = this.#image.spaces.get(space);
    // If a process's earlier rounds have pagemaps already, writing one more is faster than copying its pages.
    const split = ranges === undefined || this.#listed.has(space) ? undefined : splitLazy(there, ranges);
    if (split !== undefined && pagesOf(split.rest) <= this.#copiesLeft) {
      this.#copiesLeft -= pagesOf(split.rest);
      const pagesId = this.#nextPagesId;
      this.#nextPagesId += 1;
      writeLazyList(this.#folder, { space, pagesId }, split, known?.index ?? new PageIndex());
      return;
    }
    writeList(this.#folder, space, last, there, ranges);
    if (known === undefined || known.rounds.length === 0) return;
    this.#listRounds(space);
    this.#needsParents = true;
  }

  /** Whether the content of some pages is received later. */
  get hasFollowing(): boolean {
    return this.#spaces.values().some(({ following }) => following.length > 0);
  }

  /** Number of processes whose memory the last round has brought. */
  get processes(): number {
    return [...this.#spaces.keys()].filter((space) => processOf(space) !== undefined).length;
  }

  [Symbol.dispose](): void {
    this.#superseded[Symbol.dispose]();
    if (!this.#isComplete) for (const { descriptor } of this.#spaces.values()) closeSync(descriptor);
    this.#spaces.clear();
  }
}
