/** Fuzzes the reader of a process's pagemap. */

import { ftruncateSync, writeSync } from "node:fs";

import { readSteps, stateOf } from "../../../agent/memory/pagemap-read.ts";
import { PAGE_BYTES } from "../../../agent/model/page-size.ts";
import { makeMemfd } from "../../../agent/native/memfd.ts";
import { holds, sameText, type Target } from "../target.ts";

const ENTRY_BYTES = 8;
const pagemap = makeMemfd(Buffer.from("pagemap"), false);

export const target: Target = {
  check: (input) => {
    const pages = Math.floor(input.length / ENTRY_BYTES);
    ftruncateSync(pagemap, 0);
    // No machine has frames this high, so none is the zero page, which the reader leaves out.
    const entries = input.map((byte, at) => (at % ENTRY_BYTES === 6 ? byte | 0x40 : byte));
    writeSync(pagemap, entries, 0, pages * ENTRY_BYTES, 0);
    const found = Array.from({ length: pages }, () => "none");
    let reached = 0;
    // The range is longer than the file, as when a process ends meanwhile.
    const steps = readSteps(pagemap, { start: 0, end: 2 * pages * PAGE_BYTES }, (start, end, isWritten) => {
      holds(
        reached <= start && start < end && end <= pages * PAGE_BYTES,
        "runs are in order, and have entries",
      );
      found.fill(isWritten ? "written" : "unchanged", start / PAGE_BYTES, end / PAGE_BYTES);
      reached = end;
    });
    Array.from(steps);
    sameText(
      found,
      found.map((_, page) => stateOf(input.readInt32LE(page * ENTRY_BYTES + 4))),
      "each page is told as its entry says",
    );
  },
  seeds: () => [
    Buffer.from([0x81, 0x81, 0, 0x80, 0x40, 0xa0, 0x44].flatMap((top) => [7, 0, 0, 0, 0, 0, 0, top])),
  ],
};
