/** Finds the pages of a frozen process, and which of them were written. */

import type { Pages } from "../page-runs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import type { AddressRange, PagemapScanner } from "../../native/pagemap-scan.ts";

export interface FoundPages {
  /** Pages with content of their own, sorted by address, with adjacent runs joined. */
  readonly there: readonly Pages[];
  /** The pages among them that have lost their write protection, and so were written. */
  readonly written: readonly Pages[];
}

/**
 * Lists the pages in a part of a frozen process's memory. `turn` is awaited now and then to let other work
 * run, but not for each run of pages, of which there may be tens of thousands.
 */
export async function lookAt(
  scanner: PagemapScanner,
  pagemap: number,
  range: AddressRange & { readonly pages: "all" | "all-tracked" },
  turn: () => Promise<void>,
): Promise<FoundPages> {
  const there: { address: number; pages: number }[] = [];
  const written: Pages[] = [];
  let reached = -1;
  const take = (address: number, end: number, isWritten: boolean): void => {
    const pages = (end - address) / PAGE_BYTES;
    const last = there.at(-1);
    if (last !== undefined && reached === address) last.pages += pages;
    else there.push({ address, pages });
    reached = end;
    if (isWritten) written.push({ address, pages });
  };
  for (const _ of scanner.steps(pagemap, range, take)) await turn();
  return { there, written };
}
