/**
 * Prints an encoded page of the audit trail by copying its bytes, which is several times as fast as making strings of them.
 * The result is that of `auditLine`, which also prints every record that needs any escaping. Pure.
 */

import { AuditRecord } from "../../../proto/gen/godwit/v1/access.ts";
import { auditLine, TABLE_WIDTHS } from "./audit.ts";
import { isoTime } from "./iso-time.ts";

/** These are the field numbers of AuditRecord. */
const [NUMBER, ID, AT, ENDED_AT, WHO, FROM, CALL, ABOUT] = [1, 2, 3, 4, 5, 6, 7, 8];
const [RESULT, ERROR, PREVIOUS_HASH, HASH] = [9, 10, 11, 12];
const [VARINT, BYTES] = [0, 2];
const RECORD_TAG = 8 + BYTES;
const [SPACE, QUOTE, BACKSLASH, TILDE] = [0x20, 0x22, 0x5c, 0x7e];
/** A line needs at most this much besides the texts of its record. */
const FRAME_BYTES = 256;

const COLUMNS = [WHO, FROM, RESULT, CALL].map((field, at) => ({ field, width: TABLE_WIDTHS[at] ?? 0 }));
const KEYS = Object.entries({
  ...{ who: WHO, from: FROM, call: CALL, about: ABOUT, result: RESULT, error: ERROR },
  ...{ id: ID, previousHash: PREVIOUS_HASH, hash: HASH },
}).map(([key, field]) => ({ field, before: `","${key}":"` }));

export interface PrintedPage {
  readonly text: Buffer;
  readonly lastNumber: number;
}

/** Returns undefined if the page has anything but the records of calls that have ended, such as a gap. */
export const printedPage = (format: "table" | "json", page: Buffer): PrintedPage | undefined =>
  new PagePrinter(page, format).print();

class PagePrinter {
  readonly #page: Buffer;
  readonly #format: "table" | "json";
  #at = 0;
  /** The present record's numbers and the lengths of its texts, by field. */
  readonly #values = new Float64Array(HASH + 1);
  readonly #starts = new Uint32Array(HASH + 1);
  #text: Buffer;
  #length = 0;
  #isPlain = true;

  constructor(page: Buffer, format: "table" | "json") {
    this.#page = page;
    this.#format = format;
    this.#text = Buffer.allocUnsafe(format === "json" ? 2 * page.length : page.length);
  }

  print(): PrintedPage | undefined {
    while (this.#at < this.#page.length) {
      if (this.#varint() !== RECORD_TAG) return undefined;
      const bytes = this.#varint();
      const [start, lineStart] = [this.#at, this.#length];
      if (!this.#readRecord(start + bytes) || this.#value(NUMBER) === 0) return undefined;
      this.#makeRoom(bytes + FRAME_BYTES);
      this.#isPlain = true;
      if (this.#format === "json") this.#jsonLine();
      else this.#tableLine();
      if (!this.#isPlain) {
        const line = auditLine(this.#format, AuditRecord.decode(this.#page.subarray(start, this.#at)), "");
        this.#length = lineStart;
        this.#makeRoom(Buffer.byteLength(line) + 1);
        this.#length += this.#text.write(line, lineStart);
      }
      this.#add("\n");
    }
    return { text: this.#text.subarray(0, this.#length), lastNumber: this.#value(NUMBER) };
  }

  #tableLine(): void {
    this.#add(isoTime(this.#value(AT)));
    if (this.#value(RESULT) === 0) this.#isPlain = false;
    for (const { field, width } of COLUMNS) {
      this.#add("  ");
      this.#copy(field);
      for (let filled = this.#value(field); filled < width; filled += 1) this.#text[this.#length++] = SPACE;
    }
    this.#add("  ");
    this.#copy(ABOUT);
    if (this.#value(ERROR) > 0) {
      this.#add("  (");
      this.#copy(ERROR);
      this.#add(")");
    }
    while (this.#text[this.#length - 1] === SPACE) this.#length -= 1;
  }

  #jsonLine(): void {
    this.#add('{"number":');
    this.#add(String(this.#value(NUMBER)));
    this.#add(',"at":"');
    this.#add(isoTime(this.#value(AT)));
    this.#add('","endedAt":"');
    this.#add(isoTime(this.#value(ENDED_AT)));
    for (const { before, field } of KEYS) {
      this.#add(before);
      this.#copy(field);
    }
    this.#add('"}');
  }

  /** Returns false if the record is damaged, or has a field that is not known here. */
  #readRecord(end: number): boolean {
    this.#values.fill(0);
    while (this.#at < end) {
      const tag = this.#varint();
      const field = tag >> 3;
      const isNumber = field === NUMBER || field === AT || field === ENDED_AT;
      const value = this.#varint();
      if (field > HASH || tag !== 8 * field + (isNumber ? VARINT : BYTES)) return false;
      if (!Number.isSafeInteger(value)) return false;
      this.#values[field] = value;
      this.#starts[field] = this.#at;
      if (!isNumber) this.#at += value;
    }
    return this.#at === end && end <= this.#page.length;
  }

  /** Returns NaN if the page ends first. */
  #varint(): number {
    for (let value = 0, factor = 1; this.#at < this.#page.length; factor *= 0x80) {
      const byte = this.#page[this.#at++] ?? 0;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    return NaN;
  }

  #value(field: number): number {
    return this.#values[field] ?? 0;
  }

  #copy(field: number): void {
    const [page, text, isJson] = [this.#page, this.#text, this.#format === "json"];
    const start = this.#starts[field] ?? 0;
    let length = this.#length;
    for (let at = start, end = start + this.#value(field); at < end; at += 1) {
      const byte = page[at] ?? 0;
      if (byte < SPACE || byte > TILDE || (isJson && (byte === QUOTE || byte === BACKSLASH)))
        this.#isPlain = false;
      text[length++] = byte;
    }
    this.#length = length;
  }

  #add(ascii: string): void {
    for (let at = 0; at < ascii.length; at += 1) this.#text[this.#length + at] = ascii.charCodeAt(at);
    this.#length += ascii.length;
  }

  #makeRoom(bytes: number): void {
    const needed = this.#length + bytes;
    if (needed > this.#text.length) this.#text = Buffer.concat([this.#text], 2 * needed);
  }
}
