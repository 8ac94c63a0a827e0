/** Runs the program of deploy/segments/segments.c, which describes what is said to it. */

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";

import { GodwitError } from "../../../proto/contract/error.ts";

/** The program's limit. */
export const MOST_SEGMENTS = 256;

export class SegmentsProgram implements Disposable {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #ended: Promise<number | null>;
  readonly #output: AsyncIterator<Buffer>;
  #unread: Buffer = Buffer.alloc(0);
  #complaint = "";

  /** @param signal ends the program */
  constructor(path: string, mode: "scan" | "fill", signal: AbortSignal) {
    const child = (this.#child = spawn(path, [mode], { cwd: "/", signal, killSignal: "SIGKILL" }));
    this.#ended = new Promise((resolve) => {
      child.once("close", resolve).on("error", ({ message }) => {
        this.#complaint = message;
        resolve(null);
      });
    });
    child.stdin.on("error", () => undefined); // the write that has failed reports it
    child.stderr.on("data", (text: Buffer) => (this.#complaint = String(text).trim()));
    this.#output = child.stdout[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Resolves when the bytes may be changed again. */
  async write(bytes: Uint8Array | string): Promise<void> {
    if (await new Promise((resolve) => this.#child.stdin.write(bytes, resolve))) throw await this.#failure();
  }

  /** Gives the scanner an order, and yields the batches of its answer. Returns the number at the answer's end. */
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

  /** Gives an order whose answer is only a number. */
  async ask(line: string, bytes?: Uint8Array): Promise<number> {
    const answer = await this.batches(line, bytes).next();
    if (answer.done !== true)
      throw new GodwitError("internal", `unexpected pages in the answer to '${line}'`);
    return answer.value;
  }

  async #read(length: number): Promise<Buffer> {
    const pieces = [this.#unread];
    for (let bytes = this.#unread.length; bytes < length;) {
      const next = await this.#output.next();
      if (next.done === true) throw await this.#failure();
      pieces.push(next.value);
      bytes += next.value.length;
    }
    const all = pieces.length === 1 ? this.#unread : Buffer.concat(pieces);
    this.#unread = all.subarray(length);
    return all.subarray(0, length);
  }

  /** Resolves when it has done all that it was told, and has ended. */
  async finish(): Promise<void> {
    this.#child.stdin.end();
    if ((await this.#ended) !== 0) throw await this.#failure();
  }

  async #failure(): Promise<GodwitError> {
    await this.#ended;
    return new GodwitError(
      "internal",
      `cannot copy its shared memory: ${this.#complaint || "the copier was killed"}`,
    );
  }

  [Symbol.dispose](): void {
    this.#child.kill("SIGKILL");
    this.#child.stdout.destroy();
  }
}
