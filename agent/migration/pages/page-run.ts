/** The format of PAGES records, which carry memory pages in a migration's stream. Pure. */

import { PAGE_BYTES } from "../../model/page-size.ts";

/** Consecutive pages in one record: a head of 16 bytes, followed by their content if `kind` is "content". */
export interface PageRun {
  /** Address of the first page. */
  readonly address: number;
  readonly pages: number;
  readonly kind: PageKind;
}

/**
 * - "content": the record carries the content.
 * - "held": the target still holds the content (agent/migration/held-memory).
 * - "gone": the container has released these pages, which an earlier round sent. All others that were sent stay.
 * - "following": these pages exist, and their content is sent later (post-copy).
 * - "inherited": in this round, the address space before this one has had the same content at the same addresses.
 */
export type PageKind = "content" | "held" | "gone" | "following" | "inherited";
const KINDS: readonly PageKind[] = ["gone", "content", "held", "following", "inherited"];
/** The ways in which the target gets a page's content at once. */
export type SentAs = Exclude<PageKind, "gone" | "following">;

/** Name of the ROUND_END record that ends the last round. */
export const LAST_ROUND = "last";
/** Name of the ROUND_END record that ends a round with the pages of siblings, which CRIU will not restore. */
export const SIBLINGS_ROUND = "siblings";

export const PAGE_RUN_HEAD_BYTES = 16;
/** Largest number of pages in one record, unless it only lists them. */
export const MAX_RUN_PAGES = 256;

const WORD = 2 ** 32;

/** Writes the run into `head`, and returns that buffer. */
export function encodePageRun(run: PageRun, head: Buffer = Buffer.alloc(PAGE_RUN_HEAD_BYTES)): Buffer {
  head.writeUInt32LE(run.address % WORD, 0);
  head.writeUInt32LE(Math.floor(run.address / WORD), 4);
  head.writeUInt32LE(run.pages, 8);
  head.writeUInt32LE(KINDS.indexOf(run.kind), 12);
  return head;
}

const wordAt = (bytes: Uint8Array, at: number): number =>
  ((bytes[at] ?? 0) |
    ((bytes[at + 1] ?? 0) << 8) |
    ((bytes[at + 2] ?? 0) << 16) |
    ((bytes[at + 3] ?? 0) << 24)) >>>
  0;

/** Returns undefined if the record is malformed. */
export function decodePageRun(head: Uint8Array, bodyBytes: number): PageRun | undefined {
  if (head.byteLength !== PAGE_RUN_HEAD_BYTES) return undefined;
  const address = wordAt(head, 0) + wordAt(head, 4) * WORD;
  const pages = wordAt(head, 8);
  const kind = KINDS[wordAt(head, 12)];
  if (kind === undefined) return undefined;
  if (!Number.isSafeInteger(address) || address % PAGE_BYTES !== 0) return undefined;
  // A run without pages says that the address space exists.
  if (pages === 0 && kind !== "gone") return undefined;
  const isListed = kind === "gone" || kind === "following";
  if (!isListed && pages > MAX_RUN_PAGES) return undefined;
  if (bodyBytes !== (kind === "content" ? pages * PAGE_BYTES : 0)) return undefined;
  return { address, pages, kind };
}

/**
 * Name of an address space, "<type>-<id>" as in CRIU's page server: type 1 is a process with its pid, type 2
 * a shared memory.
 */
const SPACE_NAME = /^([12])-(\d{1,19})$/;

export function pagemapFileOf(space: string): string | undefined {
  const match = SPACE_NAME.exec(space);
  if (match === null) return undefined;
  return match[1] === "1" ? `pagemap-${match[2]}.img` : `pagemap-shmem-${match[2]}.img`;
}
