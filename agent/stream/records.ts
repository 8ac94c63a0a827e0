/**
 * Encodes and reads the records that a migration stream consists of: a header, then a body of the length it states.
 */

import { BinaryWriter } from "@bufbuild/protobuf/wire";

import { GodwitError } from "../../shared/error.ts";
import { RecordHeader, RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { NAME_MAX } from "../../shared/linux/kernel-constants.ts";
import { GarbageMeter } from "./garbage.ts";

const MAX_HEADER_BYTES = 1024;
/** Longest varint that a valid header length may take. */
const MAX_LENGTH_BYTES = 2;
const RECENT_HEADERS = 4;

/** Most bytes are in these records, so their pieces are not copied. Each is valid until the next one is requested. */
const LENT: ReadonlySet<RecordKind> = new Set([RecordKind.PAGES, RecordKind.SEGMENT_PAGES]);

export interface StreamRecord {
  readonly header: RecordHeader;
  /**
   * The `header.length` bytes of the body. Bytes that the caller does not read are skipped when it asks for
   * the next record. The pieces belong to the caller, except for the kinds in LENT.
   */
  readonly body: AsyncIterable<Uint8Array>;
}

const corrupt = (what: string, cause?: unknown): GodwitError =>
  new GodwitError("corrupt", `record stream: ${what}`, cause === undefined ? {} : { cause });

/**
 * Returns what is wrong with a header, or undefined. Names are checked strictly because they become file
 * names on the target.
 */
function faultOf({ kind, length, name }: RecordHeader): string | undefined {
  if (kind === RecordKind.UNSPECIFIED) return "no kind";
  if (!Number.isSafeInteger(length) || length < 0) return "a length out of range";
  if (kind === RecordKind.END && length !== 0) return "a body although it ends the stream";
  if (kind === RecordKind.IMAGE_FILE && name === "") return "no file name";
  if (name === "." || name === ".." || /[/\0]/.test(name)) return "a name that is not a plain file name";
  if (Buffer.byteLength(name) > NAME_MAX) return "a name that is too long";
  return undefined;
}

/** A new writer for each header would cost more than the encoding. */
const headers = new BinaryWriter();

/** Encodes everything before a record's body: a varint with the header's length, then the header. */
export function encodeRecordHeader(fields: { kind: RecordKind; length?: number; name?: string }): Uint8Array {
  const header = RecordHeader.fromPartial(fields);
  const fault = faultOf(header);
  if (fault !== undefined) throw new GodwitError("internal", `a record header has ${fault}`);
  return RecordHeader.encode(header, headers.fork()).join().finish();
}

/** Reads from an iterable of chunks in portions of the caller's choice. */
class ByteSource {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #rest: Uint8Array = new Uint8Array(0);

  constructor(chunks: AsyncIterable<Uint8Array>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Returns between one and `maximum` bytes, or undefined at the end. */
  async take(maximum: number): Promise<Uint8Array | undefined> {
    while (this.#rest.byteLength === 0) {
      const next = await this.#chunks.next();
      if (next.done === true) return undefined;
      this.#rest = next.value;
    }
    return this.takeNow(maximum);
  }

  /** Like `take`, but without waiting. Returns undefined if the current chunk is used up. */
  takeNow(maximum: number): Uint8Array | undefined {
    if (this.#rest.byteLength === 0) return undefined;
    const taken = this.#rest.subarray(0, maximum);
    this.#rest = this.#rest.subarray(taken.byteLength);
    return taken;
  }

  async takeExactly(length: number): Promise<Uint8Array> {
    const whole = new Uint8Array(length);
    for (let filled = 0; filled < length;) {
      const part = await this.take(length - filled);
      if (part === undefined) throw corrupt("it ended within a record header");
      whole.set(part, filled);
      filled += part.byteLength;
    }
    return whole;
  }

  /**
   * Returns a header (prefixed with its length) without copying it if all of it is in the current chunk, else
   * undefined. This is the fast path: a dump may have thousands of small records.
   */
  takeWhole(): Uint8Array | undefined {
    let length = 0;
    for (let at = 0; at < MAX_LENGTH_BYTES; at += 1) {
      const byte = this.#rest[at];
      if (byte === undefined) return undefined;
      length += (byte & 0x7f) * 2 ** (7 * at);
      if (byte >= 0x80) continue;
      const end = at + 1 + length;
      if (length > MAX_HEADER_BYTES || end > this.#rest.byteLength) return undefined;
      const whole = this.#rest.subarray(at + 1, end);
      this.#rest = this.#rest.subarray(end);
      return whole;
    }
    return undefined;
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}

/**
 * Reads records up to the END record, which must be the last bytes of the stream. It then waits for the end
 * of the stream itself, which shows that nothing is missing.
 * @throws GodwitError `corrupt` for anything malformed or cut short
 */
export async function* readRecords(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<StreamRecord, void, undefined> {
  const source = new ByteSource(chunks);
  const garbage = new GarbageMeter();
  const headers = new HeaderDecoder();
  try {
    for (;;) {
      const header = headers.decode(source.takeWhole() ?? (await readHeaderBytes(source)));
      const body = new Body(source, header.length, LENT.has(header.kind) ? undefined : garbage);
      if (header.kind === RecordKind.END) {
        if ((await source.take(1)) !== undefined) throw corrupt("there are bytes after the end record");
        yield { header, body };
        return;
      }
      yield { header, body };
      while (body.left > 0) await body.next();
    }
  } finally {
    await source.close();
  }
}

/** Reads a header byte by byte, so that it may span several chunks. */
async function readHeaderBytes(source: ByteSource): Promise<Uint8Array> {
  let length = 0;
  for (let shift = 0; ; shift += 7) {
    const byte = (await source.take(1))?.[0];
    if (byte === undefined) throw corrupt("it ended without an end record");
    length += (byte & 0x7f) * 2 ** shift;
    if (length > MAX_HEADER_BYTES || shift > 14) throw corrupt("a record header is too long");
    if (byte < 0x80) break;
  }
  return await source.takeExactly(length);
}

/** The body of one record. A generator would cost more than a short run of pages does. */
class Body implements AsyncIterableIterator<Uint8Array> {
  readonly #source: ByteSource;
  readonly #copies: GarbageMeter | undefined;
  left: number;

  /** @param copies if given, the pieces are copied, and this meter counts the copies */
  constructor(source: ByteSource, length: number, copies: GarbageMeter | undefined) {
    this.#source = source;
    this.left = length;
    this.#copies = copies;
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  async next(): Promise<IteratorResult<Uint8Array, undefined>> {
    if (this.left === 0) return { done: true, value: undefined };
    const part = this.#source.takeNow(this.left) ?? (await this.#source.take(this.left));
    if (part === undefined) throw corrupt("it ended within a record");
    this.left -= part.byteLength;
    this.#copies?.moved(part.byteLength);
    return { done: false, value: this.#copies === undefined ? part : Buffer.from(part) };
  }
}

/** Remembers recent headers, because those of runs of pages repeat. */
class HeaderDecoder {
  readonly #recent: { readonly bytes: Buffer; readonly header: RecordHeader }[] = [];

  decode(bytes: Uint8Array): RecordHeader {
    for (const one of this.#recent) if (one.bytes.equals(bytes)) return one.header;
    const header = decodeHeader(bytes);
    if (header.kind !== RecordKind.PAGES) return header;
    if (this.#recent.unshift({ bytes: Buffer.from(bytes), header }) > RECENT_HEADERS) this.#recent.pop();
    return header;
  }
}

function decodeHeader(bytes: Uint8Array): RecordHeader {
  let header: RecordHeader;
  try {
    header = RecordHeader.decode(bytes);
  } catch (error) {
    throw corrupt("a record header cannot be decoded", error);
  }
  const fault = faultOf(header);
  if (fault !== undefined) throw corrupt(`a record header has ${fault}`);
  return header;
}
