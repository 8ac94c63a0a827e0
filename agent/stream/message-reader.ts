/** Splits the bytes of a socket into messages. Does no I/O. */

/** Describes a header: the bytes before a message, or between two messages. */
export interface Head {
  readonly headBytes: number;
  /** The buffer for the message that follows the header, of exactly its length. Absent if no message follows. */
  readonly room?: Buffer;
}

export interface MessageFormat {
  /** Reads the head at the start of these bytes. Returns undefined if it is not complete. May throw. */
  head(bytes: Buffer): Head | undefined;
  message(bytes: Buffer): void;
}

/** Maximum length of a header. */
const HEADS_BYTES = 32 * 1024;

/** All but the first bytes of a large message are read directly into its own buffer. */
export class MessageReader {
  readonly #format: MessageFormat;
  readonly #heads = Buffer.allocUnsafeSlow(HEADS_BYTES);
  #headBytes = 0;
  #room: Buffer | undefined;
  #roomBytes = 0;

  constructor(format: MessageFormat) {
    this.#format = format;
  }

  /** The memory into which the next bytes must be read. */
  get buffer(): Buffer {
    return this.#room?.subarray(this.#roomBytes) ?? this.#heads.subarray(this.#headBytes);
  }

  /** Processes this many bytes, which were read into the start of `buffer`. */
  took(count: number): void {
    if (this.#room !== undefined) return this.#filled(this.#room, count);
    let rest = this.#heads.subarray(0, this.#headBytes + count);
    while (rest.byteLength > 0) {
      const head = this.#format.head(rest);
      if (head === undefined) break;
      rest = rest.subarray(head.headBytes);
      if (head.room === undefined) continue;
      const copied = rest.copy(head.room);
      rest = rest.subarray(copied);
      this.#filled(head.room, copied);
    }
    if (rest.byteLength === HEADS_BYTES) throw new RangeError("the head of a message is too long");
    this.#headBytes = rest.copy(this.#heads);
  }

  /** Takes bytes that were read elsewhere. */
  take(bytes: Buffer): void {
    for (let at = 0; at < bytes.byteLength;) {
      const count = bytes.copy(this.buffer, 0, at);
      at += count;
      this.took(count);
    }
  }

  #filled(room: Buffer, count: number): void {
    this.#roomBytes += count;
    this.#room = room;
    if (this.#roomBytes < room.byteLength) return;
    this.#room = undefined;
    this.#roomBytes = 0;
    this.#format.message(room);
  }
}
