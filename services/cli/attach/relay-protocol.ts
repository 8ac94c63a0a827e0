/**
 * The client's side of the protocol of agent/c/relay. Pure.
 *
 * A frame is a letter, a length of four bytes, and the content. Numbers are big-endian, and offsets have eight bytes.
 *
 * To the relay:   H  the client's id, the offset that it has received, rows and columns; begins each connection
 *                 I  an offset and input         C  the input has ended         W  rows and columns
 *                 A  the offset up to which the relay's frames have been handled      D  the client leaves
 * From the relay: O  standard output             E  standard error              T  the offset of the input taken
 *
 * The relay answers H with the single byte "Y", or with "N" if it no longer keeps this client's output. Its frames are
 * one stream through all connections, so a frame may begin in one connection and end in the next.
 */

import { GodwitError } from "../../../shared/error.ts";

export interface WindowSize {
  readonly rows: number;
  readonly columns: number;
}

export interface Output {
  readonly stream: "stdout" | "stderr";
  readonly bytes: Buffer;
}

/** These three constants must match those of agent/c/relay. */
const HEADER_BYTES = 5;
export const CHUNK_BYTES = 32 * 1024;
const INPUT_WINDOW_BYTES = 256 * 1024;

function frame(kind: string, ...parts: readonly Buffer[]): Buffer {
  const whole = Buffer.concat([Buffer.alloc(HEADER_BYTES, kind), ...parts]);
  whole.writeUInt32BE(whole.length - HEADER_BYTES, 1);
  return whole;
}

function offsetBytes(offset: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(offset));
  return bytes;
}

const sizeBytes = ({ columns, rows }: WindowSize): Buffer =>
  Buffer.from([rows >> 8, rows, columns >> 8, columns]);

export const resizeFrame = (size: WindowSize): Buffer => frame("W", sizeBytes(size));

/** One client's place in both streams. The methods that return a buffer return frames for the relay. */
export class RelayPosition {
  readonly #id: Buffer;
  #received = 0;
  /** The beginning of a frame whose end has not arrived. */
  #rest: Buffer = Buffer.alloc(0);
  #isGreeted = false;
  /** Input frames that the command has not taken, each with the offset of its end. */
  #untaken: { readonly frame: Buffer; readonly end: number }[] = [];
  #sent = 0;
  #taken = 0;
  /** The frames C and D, which each new connection repeats. */
  readonly #last: Buffer[] = [];

  /** @param id eight random bytes */
  constructor(id: Buffer) {
    this.#id = id;
  }

  /** Begins a connection. */
  greet(size: WindowSize): Buffer {
    this.#isGreeted = false;
    const hello = frame("H", this.#id, offsetBytes(this.#received), sizeBytes(size));
    return Buffer.concat([hello, ...this.#untaken.map((one) => one.frame), ...this.#last]);
  }

  /** Whether the relay has accepted the present connection. */
  get isGreeted(): boolean {
    return this.#isGreeted;
  }

  /** Whether the relay has room for another chunk of input. */
  get takesInput(): boolean {
    return this.#sent - this.#taken + CHUNK_BYTES <= INPUT_WINDOW_BYTES;
  }

  input(chunk: Buffer): Buffer {
    const made = frame("I", offsetBytes(this.#sent), chunk);
    this.#untaken.push({ frame: made, end: (this.#sent += chunk.length) });
    return made;
  }

  finish(what: "input" | "session"): Buffer {
    const made = frame(what === "input" ? "C" : "D");
    this.#last.push(made);
    return made;
  }

  confirm(): Buffer {
    return frame("A", offsetBytes(this.#received));
  }

  /** @throws GodwitError when the relay has given this client up */
  receive(bytes: Buffer): Output[] {
    if (!this.#isGreeted && bytes.length > 0) {
      if (bytes.toString("latin1", 0, 1) !== "Y")
        throw new GodwitError(
          "unavailable",
          "the connection has ended: it was lost for too long, another client has attached, or the container was restarted",
        );
      this.#isGreeted = true;
      return this.receive(bytes.subarray(1));
    }
    this.#received += bytes.length;
    const outputs: Output[] = [];
    let rest = Buffer.concat([this.#rest, bytes]);
    while (rest.length >= HEADER_BYTES) {
      const [kind, length] = [rest.toString("latin1", 0, 1), rest.readUInt32BE(1)];
      if (kind === "T" ? length !== 8 : !"OE".includes(kind) || length > CHUNK_BYTES)
        throw new GodwitError("corrupt", "the container's relay has sent an invalid frame");
      if (rest.length < HEADER_BYTES + length) break;
      const content = rest.subarray(HEADER_BYTES, HEADER_BYTES + length);
      if (kind === "T") this.#taken = Number(content.readBigUInt64BE());
      else outputs.push({ stream: kind === "O" ? "stdout" : "stderr", bytes: content });
      rest = rest.subarray(HEADER_BYTES + length);
    }
    this.#rest = rest;
    this.#untaken = this.#untaken.filter(({ end }) => end > this.#taken);
    return outputs;
  }
}

const [CTRL_P, CTRL_Q] = [0x10, 0x11];

/** Returns a function that looks for Ctrl-P Ctrl-Q in what is typed. It holds a Ctrl-P back until the next key. */
export function detachKeys(): (typed: Buffer) => { readonly input: Buffer; readonly detaches: boolean } {
  let held: Buffer = Buffer.alloc(0);
  return (typed) => {
    const all = Buffer.concat([held, typed]);
    const at = all.indexOf(Buffer.from([CTRL_P, CTRL_Q]));
    if (at >= 0) return { input: all.subarray(0, at), detaches: true };
    const end = all.at(-1) === CTRL_P ? all.length - 1 : all.length;
    held = all.subarray(end);
    return { input: all.subarray(0, end), detaches: false };
  };
}
