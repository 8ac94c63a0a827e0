/** Runs the program of agent/c/segments/segments.c, which documents its protocol. */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { addressOf, openStreamPair, receiveInto, shutdownSocket } from "../../native/sockets.ts";

/** These are the program's limits. */
export const MAX_SEGMENTS = 256;
export const MAX_BATCH_BYTES = 512 * 1024;
/** The scanner can be this far ahead of the stream, which carries other pages too. */
const SOCKET_BYTES = 32 * 1024 * 1024;

export class SegmentsProgram implements Disposable {
  readonly #child: ChildProcess;
  readonly #ended: Promise<number | null>;
  readonly #output: number;
  /** A new buffer for each batch would keep the garbage collector busy, also in the freeze. */
  readonly #buffer = Buffer.allocUnsafeSlow(MAX_BATCH_BYTES);
  #reading: Promise<unknown> = Promise.resolve();
  #isDisposed = false;
  #complaint = "";

  /** @param signal ends the program */
  constructor(path: string, mode: "scan" | "fill", signal: AbortSignal) {
    const [ours, theirs] = openStreamPair(SOCKET_BYTES);
    this.#output = ours;
    const child = (this.#child = spawn(path, [mode], {
      cwd: "/",
      signal,
      killSignal: "SIGKILL",
      stdio: ["pipe", theirs, "pipe"],
    }));
    closeSync(theirs);
    this.#ended = new Promise((resolve) => {
      child.once("close", resolve).on("error", ({ message }) => {
        this.#complaint = message;
        resolve(null);
      });
    });
    child.stdin?.on("error", () => undefined); // the write that has failed reports it
    // err(3) writes its line in several pieces.
    child.stderr?.on("data", (text: Buffer) => (this.#complaint += String(text)));
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Resolves when the bytes may be changed again. */
  async write(bytes: Uint8Array | string): Promise<void> {
    if (await new Promise((resolve) => this.#child.stdin?.write(bytes, resolve))) throw await this.#failure();
  }

  /** Sends a scanner command and yields its batches, each valid until the next. Returns the answer's last number. */
  async *batches(line: string, bytes?: Uint8Array): AsyncGenerator<{ body: Buffer; pages: number }, number> {
    await this.write(`${line}\n`);
    if (bytes !== undefined) await this.write(bytes);
    for (;;) {
      const head = await this.#read(8);
      const [length, pages] = [head.readUInt32LE(0), head.readUInt32LE(4)];
      if (length === 0) return pages;
      yield { body: await this.#read(length), pages };
    }
  }

  /** Sends a command whose answer is only a number. */
  async ask(line: string, bytes?: Uint8Array): Promise<number> {
    const answer = await this.batches(line, bytes).next();
    if (answer.done !== true)
      throw new GodwitError("internal", `unexpected pages in the answer to '${line}'`);
    return answer.value;
  }

  async #read(length: number): Promise<Buffer> {
    const bytes = this.#buffer.subarray(0, length);
    for (let filled = 0; filled < bytes.length;) {
      if (this.#isDisposed) throw await this.#failure();
      const reading = receiveInto(this.#output, addressOf(this.#buffer) + filled, bytes.length - filled);
      this.#reading = reading.catch(() => undefined);
      const received = await reading;
      if (received === 0) throw await this.#failure();
      filled += received;
    }
    return bytes;
  }

  /** Resolves when the program has finished all commands and exited. */
  async finish(): Promise<void> {
    this.#child.stdin?.end();
    if ((await this.#ended) !== 0) throw await this.#failure();
  }

  async #failure(): Promise<GodwitError> {
    await this.#ended;
    return new GodwitError(
      "internal",
      `cannot copy its shared memory: ${this.#complaint.trim() || "the copier was killed"}`,
    );
  }

  [Symbol.dispose](): void {
    if (this.#isDisposed) return;
    this.#isDisposed = true;
    this.#child.kill("SIGKILL");
    shutdownSocket(this.#output);
    void this.#reading.then(() => closeSync(this.#output));
  }
}
