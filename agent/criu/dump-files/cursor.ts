/**
 * Steps through a protobuf message. A blackout reads tens of thousands of fields, for which the reader of the protobuf library is
 * slow, because it makes bigints. Pure.
 */

export const Wire = { varint: 0, fixed64: 1, bytes: 2, fixed32: 5 } as const;
const MAX_VARINT_BYTES = 10;

export interface Reader {
  /** Called with a description of what is malformed. */
  readonly fail: (what: string) => never;
  /** Whether unknown fields are skipped. */
  readonly passesUnknown: boolean;
}

export const LENIENT: Reader = {
  fail: (what) => {
    throw new RangeError(`a message has ${what}`);
  },
  passesUnknown: true,
};

export class Cursor {
  /**
   * Without a live instance, a full garbage collection frees V8's hidden class, and with it all optimized code that reads
   * dumps. Each blackout would then compile that code again.
   */
  static readonly kept = new Cursor(Buffer.alloc(0), LENIENT);

  readonly bytes: Uint8Array;
  at: number;
  readonly end: number;
  readonly reader: Reader;

  constructor(bytes: Uint8Array, reader: Reader, at = 0, end = bytes.byteLength) {
    this.bytes = bytes;
    this.reader = reader;
    this.at = at;
    this.end = end;
  }

  /** Reads a number. It is exact up to 2^53 and rounded above, but addresses and sizes are smaller. */
  varint(): number {
    let value = 0;
    let factor = 1;
    for (let count = 1; this.at < this.end && count <= MAX_VARINT_BYTES; count += 1) {
      const byte = this.bytes[this.at] ?? 0;
      this.at += 1;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80)
        return count === MAX_VARINT_BYTES && byte > 1 ? this.reader.fail("a number beyond 64 bits") : value;
      factor *= 128;
    }
    return this.reader.fail("a number that is cut short");
  }

  /** Reads a length-delimited field. */
  inner(): Cursor {
    const length = this.varint();
    const inner = new Cursor(this.bytes, this.reader, this.at, this.at + length);
    if (inner.end > this.end) this.reader.fail("a part that is cut short");
    this.at = inner.end;
    return inner;
  }

  part(): Uint8Array {
    const { at, end } = this.inner();
    return this.bytes.subarray(at, end);
  }

  skip(wire: number): void {
    if (wire === Wire.varint) this.varint();
    else if (wire === Wire.bytes) this.inner();
    else if (wire === Wire.fixed64) this.at += 8;
    else if (wire === Wire.fixed32) this.at += 4;
    else this.reader.fail(`a field of type ${wire}`);
    if (this.at > this.end) this.reader.fail("a field that is cut short");
  }
}
