/** Computes the checksums of pages. Nothing in this folder uses the code or the hash by which pages are copied. */

import { read, readSync } from "node:fs";
import { promisify } from "node:util";
import { crc32 } from "node:zlib";

import type { PageSums } from "../../../proto/gen/godwit/v1/stream.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { nextData } from "../../native/files.ts";

export const SUM_OF_ZEROS = crc32(Buffer.alloc(PAGE_BYTES));
const PIECE_BYTES = 1024 * 1024;
/** Reading this much takes less time than handing the work to another thread. */
const FEW_BYTES = 256 * 1024;
const readAt = promisify(read);

export interface ByteRange {
  readonly start: number;
  readonly end: number;
}

export class PageSummer {
  readonly #piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
  readonly #turn: () => Promise<void>;

  constructor(signal: AbortSignal) {
    this.#turn = fairTurns(signal);
  }

  /**
   * Reads whole pages, and reports the position and the checksum of each. Bytes past the end of a file, and those in
   * `blanked`, count as zeros.
   */
  async each(
    descriptor: number,
    { start, end }: ByteRange,
    tell: (position: number, sum: number) => void,
    blanked: readonly ByteRange[] = [],
  ): Promise<void> {
    const piece = this.#piece;
    for (let at = start; at < end;) {
      await this.#turn();
      const wanted = [descriptor, piece, 0, Math.min(PIECE_BYTES, end - at), at] as const;
      const bytesRead = end - at <= FEW_BYTES ? readSync(...wanted) : (await readAt(...wanted)).bytesRead;
      if (bytesRead === 0) return;
      const bytes = roundedUp(bytesRead);
      piece.fill(0, bytesRead, bytes);
      for (const range of blanked)
        if (range.start < at + bytes && range.end > at)
          piece.fill(0, Math.max(0, range.start - at), Math.min(bytes, range.end - at));
      for (let offset = 0; offset < bytes; offset += PAGE_BYTES)
        tell(at + offset, crc32(piece.subarray(offset, offset + PAGE_BYTES)));
      at += bytes;
    }
  }

  /** Sums a part of a regular file. Holes are not read: in shared memory that would fill them. */
  async ofFile(descriptor: number, { start, end }: ByteRange): Promise<PageSums> {
    const found: PageSums = { pages: [], sums: [] };
    for (let at = start; at < end;) {
      const data = nextData(descriptor, at);
      if (data === undefined) break;
      const from = data.offset - (data.offset % PAGE_BYTES);
      at = roundedUp(data.offset + data.length);
      await this.each(descriptor, { start: from, end: Math.min(at, end) }, (position, sum) => {
        if (sum === SUM_OF_ZEROS) return;
        found.pages.push((position - start) / PAGE_BYTES);
        found.sums.push(sum);
      });
    }
    return found;
  }
}

const roundedUp = (bytes: number): number => Math.ceil(bytes / PAGE_BYTES) * PAGE_BYTES;
