/** A container's standard output and error, as far as its log has kept them. */

import type { Amounts } from "../../model/forecast.ts";
import { logRange } from "../../shim/log-store.ts";
import { sendLog } from "../files/log-copy.ts";
import { baseOf, type Copy } from "../copy/copy-job.ts";
import type { Described, Frozen, Part, Subject } from "./part.ts";

export class Output implements Part {
  /** The other end has the log up to this offset. */
  offset: number;
  readonly #copy: Copy;

  private constructor(copy: Copy) {
    this.#copy = copy;
    this.offset = baseOf(copy)?.logOffset ?? 0;
  }

  static async estimate({ runtime }: Subject): Promise<Amounts> {
    const { startOffset, endOffset } = await logRange(runtime.paths.log);
    return { logBytes: endOffset - startOffset };
  }

  static open(copy: Copy): Output {
    return new Output(copy);
  }

  /** Returns the offset at which the log begins. */
  async copy(): Promise<number> {
    if (this.#copy.purpose.kind === "sleep") return 0;
    const { startOffset, endOffset } = await sendLog(
      this.#copy.writer,
      this.#copy.runtime.paths.log,
      this.offset,
    );
    this.offset = endOffset;
    return startOffset;
  }

  /** After a restart, waits until the shim is attached to the output again. */
  settle(): Promise<void> {
    const { host, runtime, signal } = this.#copy;
    return host.shim.reads(runtime.id, signal);
  }

  async sendLast({ inTurn }: Frozen): Promise<Described> {
    const { host, runtime } = this.#copy;
    // The frozen container writes no more, so this collects everything, also the beginnings of unfinished lines.
    const { partial } = await host.shim.detach(runtime.id);
    const logStartOffset = await inTurn(() => this.copy());
    const { stdout: stdoutPipe, stderr: stderrPipe } = runtime.outputNames();
    return {
      stdoutPipe,
      stderrPipe,
      logStartOffset,
      logOffset: this.offset,
      partialStdout: partial.o,
      partialStderr: partial.e,
    };
  }
}
