/**
 * Writes CRIU's pagemap files and reads its mm files: two magic numbers, then messages, each with a 32-bit
 * length before it. Pure.
 */

import { PagemapHead } from "../../../proto/gen/criu/images.ts";
import type { AddressRange } from "../../native/pagemap-scan.ts";
import { type Cursor, Wire } from "./cursor.ts";
import { COMMON_MAGIC, cursorIn, imageEntries, readMessages, words } from "./image-entries.ts";
import { splitByRanges } from "../../memory/split-ranges.ts";

const PAGEMAP_MAGIC = 0x56084025;
export const MM_MAGIC = 0x57492820;

export const PageFlag = { parent: 1, lazy: 2, present: 4 } as const;

export interface PagemapRun {
  readonly address: number;
  readonly pages: number;
  readonly flags: number;
}

/** A length, four tags, and four numbers of at most 53 bits. */
const MAX_ENTRY_BYTES = 4 + 4 + 4 * 8;

/** Encodes a pagemap file whose content is in pages-<pagesId>.img. The runs are sorted by address. */
export function encodePagemap(pagesId: number, runs: readonly PagemapRun[]): Buffer {
  const head = PagemapHead.encode({ pagesId }).finish();
  const start = Buffer.concat([words(COMMON_MAGIC, PAGEMAP_MAGIC, head.byteLength), head]);
  const image = Buffer.allocUnsafe(start.byteLength + runs.length * MAX_ENTRY_BYTES);
  let at = start.copy(image);
  // Messages are encoded by hand: there are thousands, and the container is frozen meanwhile. A library would
  // also omit fields that are 0, but shared memory begins at address 0 and CRIU requires the field.
  for (const { address, pages, flags } of runs) {
    const body = at + 4;
    let end = writeField(image, body, 1, address);
    end = writeField(image, end, 2, pages);
    end = writeField(image, end, 4, flags);
    end = writeField(image, end, 5, pages);
    image.writeUInt32LE(end - body, at);
    at = end;
  }
  return image.subarray(0, at);
}

/** Writes a varint field at `at` and returns the offset after it. */
function writeField(image: Buffer, at: number, field: number, value: number): number {
  let end = at;
  image[end++] = field << 3;
  let rest = value;
  while (rest >= 0x80) {
    image[end++] = (rest % 0x80) | 0x80;
    rest = Math.floor(rest / 0x80);
  }
  image[end++] = rest;
  return end;
}

const MAP_SHARED = 0x01;
const MAP_PRIVATE = 0x02;
const MAP_ANONYMOUS = 0x20;
const MAP_LOCKED = 0x2000;
const MAP_HUGETLB = 0x40000;
/** Status bits of mappings that the kernel itself provides: vsyscall, vdso and vvar. */
const KERNEL_AREAS = (1 << 2) | (1 << 3) | (1 << 12);
/** Status bit of a mapping of a memfd. CRIU takes anonymous shared memory for one, too. */
const MEMFD_AREA = 1 << 14;

/**
 * Bits of MADV_DONTFORK and MADV_WIPEONFORK in a mapping's advice, numbered as in madvise(2). A forked child
 * does not get such memory, or gets it empty.
 */
const NOT_FOR_CHILDREN = (1 << 10) | (1 << 18);

/**
 * Returns the mappings of an mm file that can be filled on demand, sorted by address. These are the ones that
 * CRIU itself treats as lazy (vma_entry_can_be_lazy), except those that a fork does not copy.
 */
export function lazyRanges(mmImage: Uint8Array): AddressRange[] {
  return mappingsIn(mmImage)
    .filter(
      ({ flags, status, advice }) =>
        (flags & MAP_ANONYMOUS) !== 0 &&
        (flags & MAP_PRIVATE) !== 0 &&
        (flags & (MAP_LOCKED | MAP_HUGETLB)) === 0 &&
        (status & KERNEL_AREAS) === 0 &&
        (advice & NOT_FOR_CHILDREN) === 0,
    )
    .map(({ start, end }) => ({ start, end }))
    .toSorted((a, b) => a.start - b.start);
}

/** Returns a process's vDSO, vvar and vsyscall mappings, including any left over from an earlier kernel. */
export const kernelRanges = (mmImage: Uint8Array): AddressRange[] =>
  mappingsIn(mmImage).filter(({ status }) => (status & KERNEL_AREAS) !== 0);

/** `isPlain` means that a mapping is shared, is inherited by children, and is neither locked nor backed by huge pages. */
export const memfdMappings = (mmImage: Uint8Array): (Mapping & { isPlain: boolean })[] =>
  mappingsIn(mmImage)
    .filter(({ status }) => (status & MEMFD_AREA) !== 0)
    .map((mapping) => ({
      ...mapping,
      isPlain:
        (mapping.flags & (MAP_SHARED | MAP_LOCKED | MAP_HUGETLB)) === MAP_SHARED &&
        (mapping.advice & NOT_FOR_CHILDREN) === 0,
    }));

type Mapping = AddressRange & Record<"advice" | "fileId" | "flags" | "offset" | "status", number>;
const MAPPINGS_TAG = (14 << 3) | Wire.bytes;

function mappingsIn(mmImage: Uint8Array): Mapping[] {
  const [mm = new Uint8Array(0)] = imageEntries(mmImage, MM_MAGIC);
  const mappings: Mapping[] = [];
  readMessages(() => {
    for (const cursor = cursorIn(mm); cursor.at < cursor.end;) {
      const tag = cursor.varint();
      if (tag === MAPPINGS_TAG) mappings.push(decodeMapping(cursor.inner()));
      else cursor.skip(tag % 8);
    }
  });
  return mappings;
}

/** Reads CRIU's vma_entry. */
function decodeMapping(cursor: Cursor): Mapping {
  const mapping = { start: 0, end: 0, offset: 0, fileId: 0, flags: 0, status: 0, advice: 0 };
  while (cursor.at < cursor.end) {
    const tag = cursor.varint();
    if (tag === 1 << 3) mapping.start = cursor.varint();
    else if (tag === 2 << 3) mapping.end = cursor.varint();
    else if (tag === 3 << 3) mapping.offset = cursor.varint();
    else if (tag === 4 << 3) mapping.fileId = cursor.varint();
    else if (tag === 6 << 3) mapping.flags = cursor.varint();
    else if (tag === 7 << 3) mapping.status = cursor.varint();
    else if (tag === 9 << 3) mapping.advice = cursor.varint();
    else cursor.skip(tag % 8);
  }
  return mapping;
}

/**
 * Splits runs at the borders of the ranges and marks the parts inside as lazy. These lose the `parent` flag:
 * CRIU skips lazy pages, and the pager knows where their content is.
 * @param ranges Sorted by address.
 */
export function markLazy(runs: readonly PagemapRun[], ranges: readonly AddressRange[]): PagemapRun[] {
  return runs.flatMap((run) =>
    Array.from(splitByRanges(run, ranges), ({ address, pages, inside }) => ({
      address,
      pages,
      flags: inside ? (run.flags & PageFlag.present) | PageFlag.lazy : run.flags,
    })),
  );
}
