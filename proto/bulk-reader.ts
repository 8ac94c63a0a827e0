/** Reads a message with thousands of entries faster than the library's reader. Pass it to a message's `decode`. */

import { BinaryReader } from "@bufbuild/protobuf/wire";

/** Seven bytes of a varint hold 49 bits, which a number keeps exactly. */
const EXACT_BYTES = 7;

export class BulkReader extends BinaryReader {
  readonly #bytes: Uint8Array;
  /** The message with one character for each byte. Strings in ASCII are slices of it, and so keep all of it alive. */
  readonly #text: string;

  constructor(bytes: Buffer) {
    super(bytes);
    this.#bytes = bytes;
    this.#text = bytes.toString("latin1");
  }

  override string(strict?: boolean): string {
    const before = this.pos;
    const length = this.uint32();
    const [start, end] = [this.pos, this.pos + length];
    let at = start;
    while (at < end && (this.#bytes[at] ?? 0x80) < 0x80) at += 1;
    this.pos = at === end ? end : before;
    return at === end ? this.#text.slice(start, end) : super.string(strict);
  }

  override int64(): bigint | string {
    return this.#small() ?? super.int64();
  }

  override uint64(): bigint | string {
    return this.#small() ?? super.uint64();
  }

  /** Reads a number without making a bigint. It reads nothing if the number is too large for that, or cut short. */
  #small(): string | undefined {
    let value = 0;
    for (let at = 0, factor = 1; at < EXACT_BYTES; at += 1, factor *= 0x80) {
      const byte = this.#bytes[this.pos + at] ?? 0x80;
      value += (byte & 0x7f) * factor;
      if (byte >= 0x80) continue;
      this.pos += at + 1;
      return String(value);
    }
    return undefined;
  }
}
