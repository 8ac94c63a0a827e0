/**
 * Writes the pagemap files by which CRIU finds the memory pages of a dump that was received in rounds. Each
 * round is a folder of CRIU's files whose `parent` is the previous round.
 */

import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";

import { between, endOf, type Pages, union, without } from "../../memory/page-runs.ts";
import { encodePagemap, markLazy, PageFlag } from "../../criu/dump-files/pagemap-image.ts";
import { hasLastIndex, IndexReader, readLastIndex } from "../../pager/index-files.ts";
import { pagesFileOf, type RoundIndex } from "../../pager/page-index.ts";
import type { AddressRange } from "../../native/pagemap-scan.ts";
import { pagemapFileOf } from "../pages/page-run.ts";

/**
 * Folder of the round with this number, counted from 1. The last round's files are moved to the dump's own folder.
 */
export const roundFolderOf = (round: number): string => `round-${round}`;

/**
 * Writes the pagemap of an address space for one round: the pages that this round has brought, and all others
 * that exist, which CRIU then looks up in the parent.
 *
 * @param folder folder of the round
 * @param there all pages that exist by then
 * @param ranges pages in these address ranges are left to the pager
 */
export function writeList(
  folder: string,
  space: string,
  { pagesId, runs }: Pick<RoundIndex, "pagesId" | "runs">,
  there: readonly Pages[],
  ranges: readonly AddressRange[] = [],
): void {
  const brought = runs.map((run) => ({ ...run, flags: PageFlag.present }));
  const inherited = without(there, runs).map((run) => ({ ...run, flags: PageFlag.parent }));
  const list = [...brought, ...inherited].sort((a, b) => a.address - b.address);
  const image = encodePagemap(pagesId, markLazy(list, ranges));
  writeFileSync(`${folder}/${pagemapFileOf(space) ?? ""}`, image, { mode: 0o600 });
}

/**
 * Writes the pagemaps of an address space for the earlier rounds, so that CRIU itself finds the pages that
 * each of them has brought. Each pagemap covers all pages that existed by then.
 *
 * @param rounds rounds that brought pages of this address space, the first one first
 * @param last number of the last of the earlier rounds
 * @param written number of the last round for which this was done before
 */
export function writeParentLists(
  folder: string,
  space: string,
  rounds: readonly RoundIndex[],
  last: number,
  written = 0,
): void {
  if (written === last) return;
  const byFolder = new Map(rounds.map((round) => [round.folder, round]));
  let known: readonly Pages[] = [];
  let pagesId: number | undefined;
  for (let number = 1; number <= last; number += 1) {
    const place = roundFolderOf(number);
    const round = byFolder.get(place);
    pagesId = round?.pagesId ?? pagesId;
    // In this round the address space did not exist yet.
    if (pagesId === undefined) continue;
    const isFirst = known.length === 0;
    known = union(known, round?.runs ?? []);
    if (number <= written) continue;
    // A round that brought nothing needs an empty file.
    const content = round ?? { folder: place, pagesId, runs: [] };
    if (round === undefined) writeFileSync(`${folder}/${pagesFileOf(content)}`, "", { mode: 0o600 });
    writeList(`${folder}/${place}`, space, content, isFirst ? known : bridged(known));
  }
}

/** Older releases of CRIU count the pages of an entry in 32 bits. */
const MAX_BRIDGED_PAGES = 2 ** 24;

/**
 * Joins runs across the gaps between them. CRIU asks an earlier round only for pages that exist, and decodes each of its
 * entries for each process.
 */
function bridged(runs: readonly Pages[]): Pages[] {
  const longer: Pages[] = [];
  for (const run of runs) {
    const last = longer.at(-1);
    const both = last && between(last.address, endOf(run));
    if (both !== undefined && both.pages <= MAX_BRIDGED_PAGES) longer[longer.length - 1] = both;
    else longer.push(run);
  }
  return longer;
}

/** Links each round's folder, and the dump's own folder, to its parent. Idempotent. */
export function linkParents(folder: string, last: number): void {
  for (let number = 2; number <= last; number += 1)
    link(`../${roundFolderOf(number - 1)}`, `${folder}/${roundFolderOf(number)}/parent`);
  if (last > 0) link(roundFolderOf(last), `${folder}/parent`);
}

/** No real file of pages has so high a number. */
const NO_PAGES = { folder: "no-round", pagesId: 2 ** 31 - 1, runs: [] };

/**
 * Gives an empty parent to each process that has none. With a parent or a pager, CRIU fills a process's memory early,
 * while agent/c/criu/moments.c has huge pages turned off. Otherwise it would turn them on first. Idempotent.
 */
export function addEmptyParents(folder: string): void {
  const parent = `${folder}/parent`;
  if (!existsSync(parent)) {
    mkdirSync(`${folder}/${NO_PAGES.folder}`, { recursive: true, mode: 0o700 });
    link(NO_PAGES.folder, parent);
  }
  const present = new Set(readdirSync(parent));
  const empty = encodePagemap(NO_PAGES.pagesId, []);
  writeFileSync(pagesFileOf({ ...NO_PAGES, folder: parent }), "", { mode: 0o600 });
  for (const name of readdirSync(folder))
    if (/^pagemap-\d+\.img$/.test(name) && !present.has(name))
      writeFileSync(`${parent}/${name}`, empty, { mode: 0o600 });
}

function link(to: string, path: string): void {
  rmSync(path, { force: true });
  symlinkSync(to, path);
}

/**
 * Turns a dump that was meant for the pager into one that CRIU restores by itself, as long as all of its
 * pages are still there. Idempotent; does nothing to a dump that never needed the pager.
 */
export function makeWhole(folder: string): void {
  if (!hasLastIndex(folder)) return;
  const reader = new IndexReader(folder);
  reader.readRounds();
  for (const [space, last] of Object.entries(readLastIndex(folder))) {
    // The content of these pages was never received.
    if (last.follows === true) continue;
    writeList(folder, space, last, reader.dump.end(space, last));
    writeParentLists(folder, space, reader.dump.spaces.get(space)?.rounds ?? [], reader.rounds);
  }
  linkParents(folder, reader.rounds);
}
