/** Writes the pagemaps of processes whose memory is put in place by the pager, after CRIU has restored them. */

import { closeSync, openSync, readSync, writeFileSync, writeSync } from "node:fs";
import { open, writeFile } from "node:fs/promises";

import { GodwitError } from "../../../shared/error.ts";
import { type LazySplit, splitLazy } from "../../criu/dump-files/lazy-list.ts";
import { type Pages, pagesOf, rises } from "../../memory/page-runs.ts";
import { encodePagemap, PageFlag, type PagemapRun } from "../../criu/dump-files/pagemap-image.ts";
import type { LastIndex } from "../../pager/dump-index.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { type PageIndex, pagesFileOf } from "../../pager/page-index.ts";
import type { AddressRange } from "../../native/pagemap-scan.ts";
import { pagemapFileOf } from "../pages/page-run.ts";

/**
 * Writes the pagemap of a process of which CRIU leaves most pages to the pager. The few pages that CRIU
 * restores itself are copied into one new file, so that it need not look into earlier rounds.
 */
export function writeLazyList(
  folder: string,
  { space, pagesId }: { readonly space: string; readonly pagesId: number },
  split: LazySplit,
  index: PageIndex,
): void {
  using files = new DisposableStack();
  const opened = new Map<string, number>();
  const sourceOf = (file: string): number => {
    let descriptor = opened.get(file);
    if (descriptor === undefined) {
      descriptor = openSync(`${folder}/${file}`, "r");
      files.adopt(descriptor, closeSync);
      opened.set(file, descriptor);
    }
    return descriptor;
  };
  const target = openSync(`${folder}/pages-${pagesId}.img`, "wx", 0o600);
  files.adopt(target, closeSync);
  for (const place of index.locateAll(split.rest)) {
    const content = Buffer.allocUnsafe(place.pages * PAGE_BYTES);
    const bytes = readSync(sourceOf(place.file), content, 0, content.byteLength, place.offset);
    if (bytes !== content.byteLength) throw new GodwitError("internal", `${place.file} is too short`);
    for (let written = 0; written < bytes;) written += writeSync(target, content, written);
  }
  writeSplitList(folder, { space, pagesId }, split);
}

/** Writes the pagemap of an address space whose pages file has the pages of `rest`. */
export function writeSplitList(
  folder: string,
  { space, pagesId }: { readonly space: string; readonly pagesId: number },
  { lazy, rest }: LazySplit,
): void {
  const runs: PagemapRun[] = [
    ...lazy.map((run) => ({ ...run, flags: PageFlag.lazy })),
    ...rest.map((run) => ({ ...run, flags: PageFlag.present })),
  ];
  runs.sort((a, b) => a.address - b.address);
  writeFileSync(`${folder}/${pagemapFileOf(space) ?? ""}`, encodePagemap(pagesId, runs), { mode: 0o600 });
}

export interface FollowingPages {
  readonly pagesId: number;
  /** The pages whose content has arrived. */
  readonly content: readonly Pages[];
  readonly following: readonly Pages[];
}

/**
 * Writes the pagemap of a process whose pages are received later, in a post-copy. Makes room for these pages
 * in a file, and returns the place of each.
 *
 * @throws GodwitError `corrupt` if the pager could not put all of them in place
 */
export async function writeFollowingList(
  folder: string,
  space: string,
  ranges: readonly AddressRange[],
  { pagesId, content, following }: FollowingPages,
): Promise<LastIndex> {
  if (!rises(following)) throw new GodwitError("corrupt", "pages are listed out of order");
  const { lazy, rest } = splitLazy(following, ranges);
  if (rest.length > 0 || splitLazy(content, ranges).lazy.length > 0)
    throw new GodwitError(
      "corrupt",
      "the source sent pages that should follow later, or left out pages that the dump needs",
    );
  const runs: PagemapRun[] = [
    ...lazy.map((run) => ({ ...run, flags: PageFlag.lazy })),
    ...content.map((run) => ({ ...run, flags: PageFlag.present })),
  ];
  runs.sort((a, b) => a.address - b.address);
  await writeFile(`${folder}/${pagemapFileOf(space) ?? ""}`, encodePagemap(pagesId, runs), { mode: 0o600 });
  const index: LastIndex = { folder: ".", pagesId, runs: following, follows: true, gone: [] };
  await using file = await open(`${folder}/${pagesFileOf(index)}`, "wx", 0o600);
  await file.truncate(pagesOf(following) * PAGE_BYTES);
  return index;
}
