/** Tells how far CRIU has come, and lets the parts write to the stream one at a time. freeze-order.ts says who waits for what. */

import { setImmediate } from "node:timers/promises";

import { quietResolvers } from "../../../shared/async/quiet-resolvers.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { ImageSender } from "../../stream/sender.ts";
import type { InTurn } from "../../stream/sender.ts";

export class Freeze implements Disposable {
  readonly #sender: Pick<ImageSender, "flush">;
  readonly #moments = { begun: quietResolvers(), seized: quietResolvers(), dumped: quietResolvers() };
  readonly #holding: Promise<void>[] = [];
  #turns: Promise<unknown> = Promise.resolve();

  /** Resolves when CRIU is at work on the frozen container. */
  readonly begun = this.#moments.begun.promise;
  /**
   * Resolves when CRIU has stopped all threads. Until then the kernel may still write to their memory and files: cgroup v1
   * freezes a thread in the middle of some system calls, and these end when CRIU takes it over.
   */
  readonly seized = this.#moments.seized.promise;
  /** Resolves when the dump is complete. The names that CRIU has given to deleted files are still there. */
  readonly dumped = this.#moments.dumped.promise;

  constructor(sender: Pick<ImageSender, "flush">) {
    this.#sender = sender;
  }

  /** Flushes after each turn, so that the other end processes the records while CRIU dumps. */
  readonly inTurn: InTurn = (work) => {
    const done = this.#turns.then(async () => {
      const result = await work();
      await this.#sender.flush();
      return result;
    });
    // A failure may have left half a record in the stream, so it fails all later turns.
    this.#turns = done;
    return done;
  };

  /** CRIU will not look at sockets and open files before this work is done. */
  holdCriuFor(work: Promise<void>): void {
    work.catch(() => undefined); // `held` reports it
    this.#holding.push(work);
  }

  async held(): Promise<void> {
    await Promise.all(this.#holding);
  }

  /** Wakes the parts a moment later, so that CRIU gets its answer first and then works on another core. */
  announce(name: "begun" | "seized" | "dumped"): void {
    void setImmediate().then(this.#moments[name].resolve);
  }

  /** Fails the parts that still wait. */
  [Symbol.dispose](): void {
    for (const { reject } of Object.values(this.#moments))
      reject(new GodwitError("cancelled", "the dump has failed"));
  }
}
