/** Runs the pager's code once before it is needed. */

import { between, inRanges } from "../memory/page-runs.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import { DumpIndex } from "./dump-index.ts";
import { DumpPages } from "./dump-pages.ts";
import { likelyFirst } from "./likely-first.ts";
import { PageIndex } from "./page-index.ts";

const RUNS = 2_000;
/** A typical mmap address. V8 compiles different code for such large numbers than for small ones. */
const FIRST_ADDRESS = 0x7f00_0000_0000;

/**
 * Warms up the JIT on a synthetic dump, and drops the result. Code is several times slower on its first run, which
 * should not happen while the container is frozen. The real dump is no use for this: its first round ends only
 * milliseconds before the freeze.
 */
export function warmUp(): void {
  // Node loads the module behind this at its first use, which takes 10 ms once V8's flags have changed.
  performance.now();
  const runs = Array.from({ length: RUNS }, (_, at) => {
    const address = FIRST_ADDRESS + at * 3 * PAGE_BYTES;
    return between(address, address + 2 * PAGE_BYTES);
  });
  const first = { folder: "first", pagesId: 1, runs };
  const last = { folder: ".", pagesId: 2, runs: runs.slice(0, 8), gone: runs.slice(8, 10) };
  const dump = new DumpIndex();
  dump.add("", first);
  const there = inRanges(dump.end("", last), [{ start: FIRST_ADDRESS, end: 2 * FIRST_ADDRESS }]);
  const pages = new DumpPages(dump.spaces.get("")?.index ?? new PageIndex(), there);
  likelyFirst([first, last]);
  for (const _ of pages.settle(pages.missing.slice(0, RUNS / 10)));
}
