/** Hands a sleeper's saved memory to CRIU and to the pager. */

import { closeSync, existsSync, openSync, readFileSync, writeFileSync } from "node:fs";

import { fairTurns } from "../../shared/async/fair-turns.ts";
import { type AnonymousSegment, anonymousSegments } from "../criu/dump-files/anonymous-segments.ts";
import { splitLazy } from "../criu/dump-files/lazy-list.ts";
import { joined, type Pages, pagesOf } from "../memory/page-runs.ts";
import { writeSplitList } from "../migration/target/lazy-image.ts";
import { chooseLazyRanges } from "../migration/target/lazy-ranges.ts";
import { processOf, spaceOfSegment } from "../model/address-space.ts";
import { FILL_LATER_FROM_BYTES, type FilledLater } from "../model/move-costs.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import type { LastIndex } from "../pager/dump-index.ts";
import { writeLastIndex } from "../pager/index-files.ts";
import { noteSealedPages, SealedPages, type SealedPagesFile } from "../pager/sealed-pages.ts";
import { indexOfSlots, type SlottedPages } from "./slot-index.ts";

const PIECE_BYTES = 256 * PAGE_BYTES;

export interface SavedPages {
  readonly file: SealedPagesFile;
  readonly spaces: ReadonlyMap<string, SlottedPages>;
  /** CRIU restores these empty. */
  readonly segments: readonly AnonymousSegment[];
}

/** Returns the segments of shared memory that the pager can fill, if they are worth that. The dump must be in the folder. */
export function lateSegmentsIn(folder: string, spaces: SavedPages["spaces"]): AnonymousSegment[] {
  const isWorthIt = (some: readonly string[]): boolean =>
    pagesOf(some.flatMap((space) => spaces.get(space)?.runs ?? [])) * PAGE_BYTES >= FILL_LATER_FROM_BYTES;
  const shared = [...spaces.keys()].filter((space) => processOf(space) === undefined);
  if (!isWorthIt(shared) || !existsSync(`${folder}/memfd.img`)) return [];
  const image = (name: string): Buffer => readFileSync(`${folder}/${name}.img`);
  const pids = [...spaces.keys()].flatMap((space) => processOf(space) ?? []);
  const memories = new Map(pids.map((pid) => [pid, image(`mm-${pid}`)]));
  const segments = anonymousSegments(image("memfd"), image("files"), memories);
  return isWorthIt(segments.map(({ inode }) => spaceOfSegment(inode))) ? segments : [];
}

/**
 * Writes the pagemaps into the folder of the dump, whose other files must be there. Only the pages that CRIU restores
 * itself are decrypted now. The pager reads the others from the sealed file.
 *
 * @returns the number of pages that the dump has, and whether the pager is needed
 */
export async function listSavedPages(
  folder: string,
  { file, segments, spaces }: SavedPages,
  later: FilledLater,
  signal: AbortSignal,
): Promise<{ readonly pages: number; readonly lazy: boolean }> {
  const whole = new Map(
    spaces.entries().map(([space, saved]) => [space, { saved, there: joined(saved.runs) }]),
  );
  const lazy = chooseLazyRanges(folder, whole, later, new Set());
  const late = new Set(segments.map(({ inode }) => spaceOfSegment(inode)));
  using sealed = new SealedPages(file);
  const buffer = Buffer.allocUnsafeSlow(PIECE_BYTES);
  const turn = fairTurns(signal);
  const decrypt = async (saved: SlottedPages, runs: readonly Pages[], path: string): Promise<void> => {
    using opened = new DisposableStack();
    const target = opened.adopt(openSync(path, "wx", 0o600), closeSync);
    for (const { offset, pages } of indexOfSlots([saved]).locateAll(runs))
      for (let done = 0; done < pages * PAGE_BYTES; done += PIECE_BYTES) {
        const piece = buffer.subarray(0, pages * PAGE_BYTES - done);
        sealed.read(offset + done, piece);
        writeFileSync(target, piece);
        await turn();
      }
  };

  const forPager = new Map<string, LastIndex>();
  let [pages, pagesId] = [0, 0];
  for (const [space, { saved, there }] of whole) {
    pagesId += 1;
    pages += pagesOf(there);
    const ranges = lazy?.get(space) ?? [];
    const split = splitLazy(late.has(space) ? [] : there, ranges);
    await decrypt(saved, split.rest, `${folder}/pages-${pagesId}.img`);
    writeSplitList(folder, { space, pagesId }, split);
    forPager.set(space, { folder: ".", pagesId, ...saved, gone: [], lazy: ranges });
  }
  const needsPager = lazy !== undefined || late.size > 0;
  if (needsPager) {
    noteSealedPages(folder, file);
    writeLastIndex(folder, forPager);
  }
  return { pages, lazy: needsPager };
}
