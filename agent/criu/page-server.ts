/**
 * Parses what CRIU sends to a page server while it dumps: memory pages over a stream socket, in pieces of any
 * size. Pure.
 *
 * The protocol uses native byte order and has no handshake, so the header's layout follows from CRIU's
 * version alone.
 */

import { GodwitError } from "../../shared/error.ts";

const PAGE_SERVER_OPEN2 = 4;
export const PAGE_SERVER_ADD_F = 6;
const PAGE_SERVER_CLOSE = 0x1023;
const PAGE_SERVER_FORCE_CLOSE = 0x1024;
const COMMAND_MASK = 0xffff;
/** Flags of ADD_F: the parent dump has the pages, or their content follows. */
const PARENT = 1;
const PRESENT = 4;

export interface PageServerCommand {
  readonly operation: number;
  readonly pages: number;
  readonly address: number;
  /** "<type>-<id>"; see agent/migration/pages/page-run.ts. */
  readonly space: string;
  readonly hasContent: boolean;
  /** CRIU omits the content, because the pages were not written since the parent dump. */
  readonly inParent: boolean;
}

export interface PageServerHeader {
  readonly bytes: number;
  decode(view: DataView): PageServerCommand;
}

/** Returns the layout of the header in this version of CRIU. In 4.2 the number of pages grew to 64 bits. */
export function pageServerHeader(criuVersion: string): PageServerHeader {
  const [major = 0, minor = 0] = criuVersion.split(".").map(Number);
  const wide = major > 4 || (major === 4 && minor >= 2);
  return {
    bytes: wide ? 32 : 24,
    decode: (view) => {
      const command = view.getUint32(0, true);
      const wordAt = (at: number): number =>
        view.getUint32(at, true) + view.getUint32(at + 4, true) * 2 ** 32;
      // The lowest byte is the kind of address space. Its number is a pid or an inode.
      const destination = wordAt(wide ? 24 : 16);
      return {
        operation: command & COMMAND_MASK,
        hasContent: ((command >>> 16) & PRESENT) !== 0,
        inParent: ((command >>> 16) & PARENT) !== 0,
        pages: wide ? wordAt(8) : view.getUint32(4, true),
        address: wordAt(wide ? 16 : 8),
        space: `${destination % 256}-${Math.floor(destination / 256)}`,
      };
    },
  };
}

/** Consecutive pages, in the order in which CRIU lists them. */
export interface PageSegment {
  readonly space: string;
  readonly address: number;
  readonly pages: number;
  /** Offset of the content in the parsed buffer; undefined means that the parent dump has the pages. */
  readonly offset: number | undefined;
}

export interface ParsedPages {
  /** Address spaces that CRIU has begun. Each expects an answer of one byte. */
  readonly opened: readonly string[];
  readonly segments: readonly PageSegment[];
  /** Bytes of the buffer that are parsed. The rest is the beginning of the next header or page. */
  readonly consumed: number;
  /** CRIU has sent everything and expects an answer of four bytes. */
  readonly finished: boolean;
}

/** Splits the stream of a dump into commands and pages, without copying the pages or looking at them. */
export class PageStreamParser {
  readonly #header: PageServerHeader;
  readonly #pageBytes: number;
  #run: { space: string; address: number; left: number } | undefined;

  constructor(header: PageServerHeader, pageBytes: number) {
    this.#header = header;
    this.#pageBytes = pageBytes;
  }

  /**
   * @param filled Bytes at the beginning of `buffer` that hold data.
   * @throws GodwitError for anything that CRIU never sends.
   */
  parse(buffer: Uint8Array, filled: number): ParsedPages {
    const opened: string[] = [];
    const segments: PageSegment[] = [];
    let at = 0;
    for (;;) {
      const run = this.#run;
      if (run !== undefined) {
        const pages = Math.min(run.left, Math.floor((filled - at) / this.#pageBytes));
        if (pages === 0) break;
        segments.push({ space: run.space, address: run.address, pages, offset: at });
        at += pages * this.#pageBytes;
        run.address += pages * this.#pageBytes;
        run.left -= pages;
        if (run.left === 0) this.#run = undefined;
        continue;
      }
      if (filled - at < this.#header.bytes) break;
      const command = this.#header.decode(
        new DataView(buffer.buffer, buffer.byteOffset + at, this.#header.bytes),
      );
      at += this.#header.bytes;
      switch (command.operation) {
        case PAGE_SERVER_OPEN2:
          opened.push(command.space);
          break;
        case PAGE_SERVER_ADD_F:
          if (command.pages === 0) break;
          if (command.inParent) {
            const { space, address, pages } = command;
            segments.push({ space, address, pages, offset: undefined });
          } else if (!command.hasContent) {
            throw new GodwitError("internal", "CRIU sent pages without content");
          } else this.#run = { space: command.space, address: command.address, left: command.pages };
          break;
        case PAGE_SERVER_CLOSE:
        case PAGE_SERVER_FORCE_CLOSE:
          return { opened, segments, consumed: at, finished: true };
        default:
          throw new GodwitError("internal", `CRIU's page server command ${command.operation} is unknown`);
      }
    }
    return { opened, segments, consumed: at, finished: false };
  }
}
