/**
 * Leaves hot pages out of a first round. A page that is written again before the round gets to it is due in the next round
 * anyway, so sending it now would only take the link's time.
 */

import { clipped, endOf, type Pages, pagesOf, without } from "../../memory/page-runs.ts";
import { HOT_AFTER_MS } from "../../model/freeze-rule.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";

const SLICE_BYTES = 16 * 2 ** 20;
/** Scans for written pages take at most 1 / LOOKING_PARTS of a round's time. */
const LOOKING_PARTS = 20;

/**
 * Yields the runs slice by slice, each divided into its cold and its hot pages.
 *
 * @param written finds the pages that have been written since the round began
 * @param elapsedMs tells how long ago that was
 */
export async function* coldFirst(
  runs: readonly Pages[],
  written: () => Promise<readonly Pages[]>,
  elapsedMs: () => number,
): AsyncGenerator<{ readonly cold: readonly Pages[]; readonly hot: readonly Pages[] }> {
  let hot: readonly Pages[] = [];
  let [end, looksAtMs] = [0, HOT_AFTER_MS];
  for (const run of runs)
    while (end < endOf(run)) {
      const start = Math.max(end, run.address);
      end = start + SLICE_BYTES;
      const beganMs = elapsedMs();
      if (beganMs >= looksAtMs) {
        hot = await written();
        // Back off exponentially while the process has written little.
        const pauseMs = pagesOf(hot) * PAGE_BYTES < SLICE_BYTES ? beganMs : HOT_AFTER_MS;
        looksAtMs = beganMs + Math.max(pauseMs, LOOKING_PARTS * (elapsedMs() - beganMs));
      }
      const slice = clipped(runs, start, end);
      const cold = without(slice, clipped(hot, start, end));
      yield { cold, hot: without(slice, cold) };
    }
}
