/** Files beside a dump that tell the pager which pages each round has brought. */

import { existsSync, readFileSync } from "node:fs";

import type { AnonymousSegment } from "../criu/dump-files/anonymous-segments.ts";
import { DumpIndex, type LastIndex } from "./dump-index.ts";
import type { RoundIndex } from "./page-index.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";

/**
 * Each round has a JSON file that lists its pages by address space. This is the name of the last round's
 * file, which is written when the dump is complete.
 */
const LAST_FILE = "page-index.json";
const roundFileOf = (round: number): string => `page-index-${round}.json`;

/** File beside the dump that exists from the pager's start until all pages are in place. */
export const FILLING_FILE = "filling";
/** Byte that the agent sends to the pager when a round has ended. */
export const ROUND_ENDED = 2;
/** Byte by which the agent asks for all pages to be put in place at once, and with which the pager answers. */
export const FILL_NOW = 3;
/** Byte by which the agent says that it has written the list of late segments, and with which the pager answers. */
export const TAKE_SEGMENTS = 4;

const SEGMENTS_FILE = "late-segments.json";

/** The segments of shared memory that CRIU has restored empty. */
export interface LateSegments {
  /** The host's pid of the container's first process. */
  readonly initPid: number;
  readonly segments: readonly AnonymousSegment[];
}

export const writeLateSegments = (folder: string, late: LateSegments): void =>
  replaceFileSync(`${folder}/${SEGMENTS_FILE}`, JSON.stringify(late), "unsynced");

export const readLateSegments = (folder: string): LateSegments =>
  JSON.parse(readFileSync(`${folder}/${SEGMENTS_FILE}`, "utf8")) as LateSegments;

type BySpace<Index> = Readonly<Record<string, Index>>;

/** @param round Counted from 1, without gaps. */
export const writeRoundIndex = (
  folder: string,
  round: number,
  indexes: ReadonlyMap<string, RoundIndex>,
): void => write(folder, roundFileOf(round), indexes);

/**
 * Writes the index of the last round. It must be written last, because it marks a dump whose memory is filled
 * later.
 */
export const writeLastIndex = (folder: string, indexes: ReadonlyMap<string, LastIndex>): void =>
  write(folder, LAST_FILE, indexes);

export const hasLastIndex = (folder: string): boolean => existsSync(`${folder}/${LAST_FILE}`);

export const readLastIndex = (folder: string): BySpace<LastIndex> =>
  JSON.parse(readFileSync(`${folder}/${LAST_FILE}`, "utf8")) as BySpace<LastIndex>;

function write(folder: string, name: string, indexes: ReadonlyMap<string, RoundIndex>): void {
  replaceFileSync(`${folder}/${name}`, JSON.stringify(Object.fromEntries(indexes)), "unsynced");
}

/** Reads the index files that exist, round by round. */
export class IndexReader {
  readonly dump = new DumpIndex();
  readonly #folder: string;
  /** Number of rounds that were read. */
  rounds = 0;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Reads the rounds that have ended since the last call. */
  readRounds(): void {
    for (;;) {
      const path = `${this.#folder}/${roundFileOf(this.rounds + 1)}`;
      if (!existsSync(path)) return;
      const round = JSON.parse(readFileSync(path, "utf8")) as BySpace<RoundIndex>;
      for (const [space, index] of Object.entries(round)) this.dump.add(space, index);
      this.rounds += 1;
    }
  }
}
