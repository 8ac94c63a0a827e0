/** Joins small frames while a process does not read. The input limit counts only bytes, not each queued write's overhead. */

import type { ExecInput } from "./exec-input.ts";

const JOINED_BYTES = 4096;

/** Passes on one piece at a time. All writers must give the same `onTaken`. */
export class JoinedInput implements ExecInput {
  readonly #input: ExecInput;
  readonly #pieces: Buffer[] = [];
  #waitingBytes = 0;
  #passedBytes = 0;
  #state: "open" | "ending" | "ended" = "open";

  constructor(input: ExecInput) {
    this.#input = input;
  }

  get pendingBytes(): number {
    return this.#waitingBytes + this.#input.pendingBytes;
  }

  write(bytes: Buffer, onTaken: (bytes: number) => void): void {
    if (bytes.length === 0) return;
    const isShort = (this.#pieces.at(-1)?.length ?? Infinity) < JOINED_BYTES;
    this.#pieces.push(Buffer.concat([...(isShort ? this.#pieces.splice(-1) : []), bytes]));
    this.#waitingBytes += bytes.length;
    this.#pass(onTaken);
  }

  end(): void {
    if (this.#state === "ended") return;
    this.#state = this.#pieces.length === 0 ? "ended" : "ending";
    if (this.#state === "ended") this.#input.end();
  }

  close(): void {
    this.#pieces.length = this.#waitingBytes = 0;
    this.#input.close();
  }

  #pass(onTaken: (bytes: number) => void): void {
    const piece = this.#passedBytes === 0 ? this.#pieces.shift() : undefined;
    if (piece === undefined) return;
    this.#waitingBytes -= piece.length;
    this.#passedBytes = piece.length;
    this.#input.write(piece, (taken) => {
      this.#passedBytes -= taken;
      onTaken(taken);
      queueMicrotask(() => this.#pass(onTaken));
    });
    if (this.#state === "ending") this.end();
  }
}
