/** Finds the first difference between the source's digests and the target's, and puts it into words. Pure. */

import { harmless } from "../../../shared/text/harmless.ts";
import type {
  Digests,
  FileDigest,
  PageSums,
  ProcessDigest,
  RegionDigest,
} from "../../../proto/gen/godwit/v1/stream.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";

type Memory = Pick<Digests, "contents" | "processes">;

const NOTHING: PageSums = { pages: [], sums: [] };

export function memoryDifference(
  expected: Omit<Digests, "files" | "state">,
  found: Memory,
): string | undefined {
  const comparison = new MemoryComparison(expected, found);
  const byPid = new Map(found.processes.map((process) => [process.pid, process]));
  for (const process of expected.processes) {
    const restored = byPid.get(process.pid);
    const difference = restored === undefined ? "is missing" : comparison.ofProcess(process, restored);
    if (difference !== undefined) return `process ${process.pid} ${difference}`;
  }
  return undefined;
}

class MemoryComparison {
  readonly #expected: readonly PageSums[];
  readonly #found: readonly PageSums[];
  /** The pages in which two contents differ, by their indexes. */
  readonly #compared = new Map<string, number[]>();
  /** How many more pages may be zeros on the source only; see Digests.dropped_pages. */
  #excused: number;

  constructor(expected: Omit<Digests, "files" | "state">, found: Memory) {
    this.#expected = expected.contents;
    this.#found = found.contents;
    this.#excused = expected.droppedPages;
  }

  ofProcess(expected: ProcessDigest, found: ProcessDigest): string | undefined {
    for (const [index, region] of expected.regions.entries()) {
      const other = found.regions[index];
      const difference = layoutDifference(region, other) ?? (other && this.#ofPages(region, other));
      if (difference === undefined) continue;
      const address = region.start + difference.page * PAGE_BYTES;
      const name = region.name === "" ? "" : ` (${readable(Buffer.from(region.name, "latin1"))})`;
      return `differs at 0x${address.toString(16)}${name}: ${difference.how}`;
    }
    for (const [index, { content, descriptor }] of expected.deletedFiles.entries()) {
      const other = found.deletedFiles[index];
      if (other?.descriptor !== descriptor || this.#ofContents(content, other.content).length > 0)
        return `differs in the deleted file that it has open as descriptor ${descriptor}`;
    }
    return undefined;
  }

  #ofPages(expected: RegionDigest, found: RegionDigest): Difference | undefined {
    let own = differingPages(expected.own, found.own);
    if (own.length > 0 && own.length <= this.#excused && expected.content === undefined) {
      const written = new Set(expected.own?.pages);
      this.#excused -= own.length;
      own = own.filter((page) => written.has(page));
    }
    const pages = own.length > 0 ? own : this.#ofContents(expected.content, found.content);
    const [page] = pages;
    if (page === undefined) return undefined;
    const count = pages.length === 1 ? "1 page has" : `${pages.length} pages have`;
    const lacking = [expected, found].findIndex(
      (region) => own.length > 0 && !region.own?.pages.includes(page),
    );
    const side = lacking < 0 ? "" : `; this one is unwritten on the ${lacking === 0 ? "source" : "target"}`;
    return { page, how: `${count} other content${side}` };
  }

  #ofContents(expected = -1, found = -1): number[] {
    const key = `${expected} ${found}`;
    const pages = this.#compared.get(key) ?? differingPages(this.#expected[expected], this.#found[found]);
    this.#compared.set(key, pages);
    return pages;
  }
}

interface Difference {
  /** Counted from the start of the region. */
  readonly page: number;
  readonly how: string;
}

function layoutDifference(expected: RegionDigest, found: RegionDigest | undefined): Difference | undefined {
  if (found?.start !== expected.start) return { page: 0, how: "nothing is mapped" };
  if (found.access !== expected.access)
    return { page: 0, how: `it is mapped ${found.access} instead of ${expected.access}` };
  if (found.end !== expected.end)
    return {
      page: (Math.min(found.end, expected.end) - expected.start) / PAGE_BYTES,
      how: "a mapping ends on one host only",
    };
  if (found.offset !== expected.offset) return { page: 0, how: "another part of the file is mapped" };
  if (found.segment !== expected.segment)
    return { page: 0, how: "it is shared with other mappings than before" };
  const [guard] = new Set(expected.guardPages).symmetricDifference(new Set(found.guardPages));
  return guard === undefined ? undefined : { page: guard, how: "only one host has a guard page" };
}

function differingPages(one = NOTHING, other = NOTHING): number[] {
  const pages: number[] = [];
  for (let [at, otherAt] = [0, 0]; at < one.pages.length || otherAt < other.pages.length;) {
    const [page = Infinity, otherPage = Infinity] = [one.pages[at], other.pages[otherAt]];
    if (page !== otherPage || one.sums[at] !== other.sums[otherAt]) pages.push(Math.min(page, otherPage));
    if (page <= otherPage) at += 1;
    if (otherPage <= page) otherAt += 1;
  }
  return pages;
}

/** This fact may list two times, and either is right. */
export const MODIFIED = "modification time";
const timesIn = (facts: FileDigest["facts"]): Set<string> => new Set(facts[MODIFIED]?.split(" "));

export function fileDifference(
  expected: readonly FileDigest[],
  found: readonly FileDigest[],
): string | undefined {
  // A mount point is listed twice: in the tree around it, and as the root of its own.
  const unmatched = Map.groupBy(found, ({ path }) => Buffer.from(path).toString("latin1"));
  for (const { facts, path } of expected) {
    const other = unmatched.get(Buffer.from(path).toString("latin1"))?.shift();
    if (other === undefined) return `${readable(path)} is missing`;
    const agrees = (name: string): boolean =>
      facts[name] === other.facts[name] ||
      (name === MODIFIED && !timesIn(facts).isDisjointFrom(timesIn(other.facts)));
    const fact = Object.keys({ ...facts, ...other.facts }).find((name) => !agrees(name));
    if (fact !== undefined) return `${readable(path)} differs in its ${fact}`;
  }
  const [extra] = unmatched.values().flatMap((digests) => digests);
  return extra === undefined ? undefined : `${readable(extra.path)} exists only on the target`;
}

const readable = (path: Uint8Array): string => harmless(Buffer.from(path).toString());
