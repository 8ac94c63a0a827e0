/**
 * Encodes and reads the records that a migration stream consists of: a header, then a body of the length it states.
 */

import { BinaryWriter } from "@bufbuild/protobuf/wire";

import { GodwitError } from "../../proto/contract/error.ts";
import { RecordHeader, RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { NAME_MAX } from "../native/kernel-constants.ts";
import { GarbageMeter } from "./garbage.ts";

const MAX_HEADER_BYTES = 1024;
/** Longest varint that a valid header length may take. */
const MAX_LENGTH_BYTES = 2;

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
 * of the stream itself, where the digest over everything is checked.
 * @throws GodwitError `corrupt` for anything malformed or cut short
 */
export async function* readRecords(
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<StreamRecord, void, undefined> {
  const source = new ByteSource(chunks);
  const garbage = new GarbageMeter();
  try {
    for (;;) {
      const header = await readHeader(source);
      const isLent = LENT.has(header.kind);
      let left = header.length;
      const body = async function* (): AsyncGenerator<Uint8Array, void, undefined> {
        while (left > 0) {
          const part = await source.take(left);
          if (part === undefined) throw corrupt("it ended within a record");
          left -= part.byteLength;
          if (!isLent) garbage.moved(part.byteLength);
          yield isLent ? part : Buffer.from(part);
        }
      };
      if (header.kind === RecordKind.END) {
        if ((await source.take(1)) !== undefined) throw corrupt("there are bytes after the end record");
        yield { header, body: body() };
        return;
      }
      yield { header, body: body() };
      if (left > 0) for await (const skipped of body()) void skipped;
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

async function readHeader(source: ByteSource): Promise<RecordHeader> {
  const bytes = source.takeWhole() ?? (await readHeaderBytes(source));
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
