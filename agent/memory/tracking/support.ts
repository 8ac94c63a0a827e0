/** Finds out how this host can track the writes of running processes. */

import { closeSync, openSync } from "node:fs";

import koffi from "koffi";

import { GodwitError } from "../../../shared/error.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { mapMemory } from "../../native/anonymous-memory.ts";
import { type AddressRange, PagemapScanner } from "../../native/pagemap-scan.ts";
import { enableWriteTracking, openUserfaultfd, trackWrites } from "../../native/userfaultfd.ts";
import { isSoftDirty } from "../pagemap-read.ts";

/**
 * How this host finds the pages that a running process has written since they were copied, the best way first.
 * - "write-protect": the kernel write-protects copied pages and notes which are written (write-protection.ts).
 * - "soft-dirty": the kernel marks written pages, but coarsely (soft-dirty.ts).
 * - "compare": the kernel does neither; every page is read and its hash is compared.
 */
export interface WriteTracking {
  readonly kind: "write-protect" | "soft-dirty" | "compare";
  /** Why `kind` is "compare". */
  readonly reason?: string;
}

const memset = koffi.load(null).func("void *memset(uintptr_t address, int value, size_t length)");

/**
 * @param wanted The operator's choice; undefined means the best way that works.
 * @throws GodwitError `invalid` when the kernel lacks the chosen way.
 */
export function detectWriteTracking(wanted?: WriteTracking["kind"]): WriteTracking {
  let reason = "the configuration says so";
  for (const [kind, whyNot] of WAYS) {
    if (kind !== (wanted ?? kind)) continue;
    const lack = whyNot();
    if (lack === undefined) return { kind };
    reason = lack;
  }
  if (wanted !== undefined && wanted !== "compare")
    throw new GodwitError("invalid", `"writeTracking" cannot be ${wanted}: ${reason}`);
  return { kind: "compare", reason };
}

const WAYS = [
  ["write-protect", whyNoWriteProtection],
  ["soft-dirty", whyNoSoftDirty],
] as const;

/** Returns the ways that this kernel has, the best first. */
export const possibleTracking = (): WriteTracking["kind"][] => [
  ...WAYS.filter(([, whyNot]) => whyNot() === undefined).map(([kind]) => kind),
  "compare",
];

/** Runs `body` with two newly mapped pages, both written. */
function withPages<T>(body: (pages: AddressRange) => T): T {
  using pages = mapMemory(2 * PAGE_BYTES, "write");
  memset(pages.start, 1, pages.end - pages.start);
  return body(pages);
}

function whyNoSoftDirty(): string | undefined {
  using opened = new DisposableStack();
  const pagemap = opened.adopt(openSync("/proc/self/pagemap", "r"), closeSync);
  return withPages(({ start }) =>
    isSoftDirty(pagemap, start) ? undefined : "the kernel has no soft-dirty bits",
  );
}

/** Returns why write protection cannot be used, or undefined when it can. Tries it on this very process. */
function whyNoWriteProtection(): string | undefined {
  const scanner = new PagemapScanner();
  const pagemap = openSync("/proc/self/pagemap", "r");
  let userfaultfd = -1;
  try {
    userfaultfd = openUserfaultfd();
    enableWriteTracking(userfaultfd);
    return withPages((pages) => {
      if (!trackWrites(userfaultfd, pages)) return "the kernel cannot write-protect anonymous memory";
      const written = (range: AddressRange, how: "written" | "written-reset"): number =>
        [...scanner.scan(pagemap, { ...range, pages: how === "written" ? "all" : how })]
          .filter((found) => how === "written-reset" || found.written)
          .reduce((sum, { start, end }) => sum + (end - start) / PAGE_BYTES, 0);
      if (written(pages, "written-reset") !== 2 || written(pages, "written") !== 0)
        return "the kernel does not tell written pages from others";
      memset(pages.start, 2, 1);
      return written(pages, "written") === 1 ? undefined : "the kernel does not report every write";
    });
  } catch (error) {
    return (error as Error).message;
  } finally {
    closeSync(pagemap);
    if (userfaultfd >= 0) closeSync(userfaultfd);
  }
}
