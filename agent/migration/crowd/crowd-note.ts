/** The agents do not read the file of agent/c/crowd/format.h. The source puts what the target needs to know into a note beside it. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";

import { type Pages, pagesOf } from "../../memory/page-runs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { refuse } from "../admission/refusal.ts";

const CROWD_FILE = "godwit-crowd.img";
const NOTE_FILE = "godwit-crowd.json";
export const CROWD_FILES = [CROWD_FILE, NOTE_FILE];

/** The kernel tells a thread here on which CPU it runs (rseq(2)). */
export type RseqArea = readonly [innerTid: number, address: number, bytes: number];

export interface SiblingPages {
  readonly innerPid: number;
  readonly model: number;
  /** These are the pages that it has of its own, sorted by address. */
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
    // It has another shape, and is refused like any other wrong one.
  }
  return refuse("invalid notes about its crowd");
}
