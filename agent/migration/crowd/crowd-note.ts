/** A note beside the crowd file (agent/c/crowd/format.h), which agents do not parse, with what the target needs. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";

import { type Pages, pagesOf } from "../../memory/page-runs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { refuse } from "../refusal.ts";

const CROWD_FILE = "godwit-crowd.img";
const NOTE_FILE = "godwit-crowd.json";
export const CROWD_FILES = [CROWD_FILE, NOTE_FILE];

/** A thread's rseq(2) area, into which the kernel writes its current CPU. */
export type RseqArea = readonly [innerTid: number, address: number, bytes: number];

export interface SiblingPages {
  readonly innerPid: number;
  readonly model: number;
  /** The sibling's own pages, sorted by address. */
  readonly there: readonly Pages[];
}

export interface CrowdNote {
  readonly siblings: readonly SiblingPages[];
  /** Only a verification needs these. */
  readonly rseq: readonly RseqArea[];
}

export const pagesOfSiblings = (siblings: readonly SiblingPages[]): number =>
  siblings.reduce((sum, { there }) => sum + pagesOf(there), 0);

export const hasCrowd = (imagesDir: string): boolean => existsSync(`${imagesDir}/${CROWD_FILE}`);

export function writeCrowdNote(imagesDir: string, note: CrowdNote): void {
  writeFileSync(`${imagesDir}/${NOTE_FILE}`, JSON.stringify(note), { mode: 0o600 });
}

export function readCrowdNote(imagesDir: string): CrowdNote {
  const path = `${imagesDir}/${NOTE_FILE}`;
  return existsSync(path) ? parseCrowdNote(readFileSync(path, "utf8")) : { siblings: [], rseq: [] };
}

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0;
const isRun = ({ address, pages }: Pages): boolean =>
  isCount(address) && address % PAGE_BYTES === 0 && isCount(pages);
const isSibling = ({ innerPid, model, there }: SiblingPages): boolean =>
  isCount(innerPid) && isCount(model) && there.every(isRun);

/** The text comes from another host. Pure. */
export function parseCrowdNote(text: string): CrowdNote {
  try {
    const note = JSON.parse(text) as CrowdNote;
    if (note.siblings.every(isSibling) && note.rseq.every((area) => area.length === 3 && area.every(isCount)))
      return note;
  } catch {
    // Malformed JSON or a wrong shape is refused below.
  }
  return refuse("invalid notes about its crowd");
}
