/** Reads tars from any source, also a hostile one. Bodies are not copied, so a source must not reuse its chunks. */

import { GodwitError } from "../error.ts";
import { quotedName } from "../text/byte-string.ts";
import { paddingOf } from "./block.ts";
import { type Archive, parseHeader, type Parser, type TarHeader } from "./header.ts";
import { MAX_SEGMENTS } from "./sparse.ts";

/** All pieces together are the archive. A filler belongs to no member: it is a block of zeros, or a global header. */
export type TarPiece =
  | { readonly kind: "header"; readonly raw: Buffer; readonly header: TarHeader }
  | { readonly kind: "body" | "padding" | "filler"; readonly raw: Buffer; readonly header?: undefined };

/** Splits an archive, which arrives in chunks of any size, into pieces. It throws `corrupt` for a damaged one. */
export class TarScanner {
  readonly #where: string;
  readonly #archive: Archive;
  /** The bytes that are still to come of the current member, and of the parser's request. */
  readonly #left = { body: 0, padding: 0, header: 0 };
  /** Set only while a header is being parsed. */
  #parser: Parser<TarHeader | undefined> | undefined;
  readonly #parsed: Buffer[] = [];
  readonly #unparsed: Buffer[] = [];
  #lastName: string | undefined;

  /** @param where names the archive in errors */
  constructor(where: string, maxRuns = MAX_SEGMENTS) {
    this.#where = where;
    this.#archive = { maxRuns };
  }

  *push(chunk: Uint8Array): Generator<TarPiece, void, undefined> {
    const left = this.#left;
    for (let at = 0; at < chunk.length;) {
      const kind = left.body > 0 ? "body" : left.padding > 0 ? "padding" : "header";
      const raw = Buffer.from(chunk.buffer, chunk.byteOffset + at, Math.min(left[kind], chunk.length - at));
      at += raw.length;
      left[kind] -= raw.length;
      const piece = kind === "header" ? this.#parse(raw) : ({ kind, raw } as const);
      if (piece !== undefined) yield piece;
    }
  }

  /** Throws if the archive has ended within a member. */
  end(): void {
    if (Object.values(this.#left).some((bytes) => bytes > 0))
      throw new GodwitError(
        "corrupt",
        `${this.#where}: it is truncated ${this.#place} (unexpected end of data)`,
      );
  }

  /** Returns a piece when these bytes complete a header. The first call for a header passes no bytes, and starts the parser. */
  #parse(raw: Buffer): TarPiece | undefined {
    this.#unparsed.push(raw);
    if (this.#left.header > 0) return undefined;
    const step = this.#resume(joined(this.#unparsed.splice(0)));
    if (step.done !== true) {
      this.#left.header = step.value;
      return undefined;
    }
    this.#parser = undefined;
    const [header, whole] = [step.value, joined(this.#parsed.splice(0))];
    if (header === undefined) return { kind: "filler", raw: whole };
    this.#lastName = header.name;
    this.#left.body = header.bodyBytes;
    this.#left.padding = paddingOf(header.bodyBytes);
    return { kind: "header", raw: whole, header };
  }

  #resume(bytes: Buffer): IteratorResult<number, TarHeader | undefined> {
    this.#parsed.push(bytes);
    try {
      return (this.#parser ??= parseHeader(this.#archive)).next(bytes);
    } catch (cause) {
      if (!(cause instanceof GodwitError) || cause.code !== "corrupt") throw cause;
      const why = `it is not a valid tar archive (${cause.message})`;
      throw new GodwitError("corrupt", `${this.#where}: ${why} ${this.#place}`, { cause });
    }
  }

  get #place(): string {
    return this.#lastName === undefined ? "at its beginning" : `after entry ${quotedName(this.#lastName)}`;
  }
}

/** Concatenates buffers, without a copy if they are adjacent in memory. */
export function joined(parts: readonly Buffer[]): Buffer {
  const [first = Buffer.alloc(0)] = parts;
  if (parts.length <= 1) return first;
  let end = first.byteOffset;
  for (const { buffer, byteOffset, length } of parts) {
    if (buffer !== first.buffer || byteOffset !== end) return Buffer.concat(parts);
    end += length;
  }
  return Buffer.from(first.buffer, first.byteOffset, end - first.byteOffset);
}

export interface TarEntry {
  readonly header: TarHeader;
  /** The place of the body in the archive. */
  readonly byteOffset: number;
  /** Consume it before requesting the next member: what is left of it is skipped. */
  readonly body: AsyncIterable<Buffer>;
}

/** Yields the members of an archive, and reads the source to its end. Errors of the source are passed on. */
export async function* readTar(
  source: AsyncIterable<Uint8Array>,
  options: { readonly where?: string; readonly maxRuns?: number; readonly signal?: AbortSignal } = {},
): AsyncGenerator<TarEntry, void, undefined> {
  const scanner = new TarScanner(options.where ?? "the tar stream", options.maxRuns);
  let byteOffset = 0;
  async function* scan(): AsyncGenerator<TarPiece, void, undefined> {
    for await (const chunk of source) {
      options.signal?.throwIfAborted();
      for (const piece of scanner.push(chunk)) {
        byteOffset += piece.raw.length;
        if (piece.kind === "header" || piece.kind === "body") yield piece;
      }
    }
  }
  const pieces = scan();
  async function* bodyUntil(end: number): AsyncGenerator<Buffer, void, undefined> {
    for (let at = byteOffset; at < end; at = byteOffset) {
      const next = await pieces.next();
      if (next.done === true) return scanner.end();
      yield next.value.raw;
    }
  }
  for await (const { header } of pieces)
    if (header !== undefined) yield { header, byteOffset, body: bodyUntil(byteOffset + header.bodyBytes) };
  scanner.end();
}
