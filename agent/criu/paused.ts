/** Turns CRIU's callbacks into awaitable pauses, so that the work between them can be written as sequential code. */

import { GodwitError } from "../../shared/error.ts";

export class Paused<Moment extends string> implements AsyncDisposable {
  readonly #ended: Promise<void>;
  #reached = Promise.withResolvers<Moment>();
  /** Present while CRIU waits. */
  #answer: PromiseWithResolvers<void> | undefined;
  #moment: Moment | undefined;
  #isGivenUp = false;

  /** @param run a dump or a restore, which awaits `pause` at each of its moments */
  constructor(run: (pause: (moment: Moment) => Promise<void>) => Promise<void>) {
    this.#ended = run((moment) => {
      if (this.#isGivenUp) return Promise.reject(givenUp());
      this.#answer = Promise.withResolvers();
      this.#moment = moment;
      this.#reached.resolve(moment);
      return this.#answer.promise;
    });
    this.#ended.catch(() => undefined); // `until` or `end` reports it
  }

  get isWaiting(): boolean {
    return this.#answer !== undefined;
  }

  /** Lets CRIU continue, and resolves when it pauses at this moment, or at once if it is there. Rejects if it fails. */
  async until(moment: Moment): Promise<void> {
    if (this.#moment === moment) return;
    this.#goOn();
    if ((await Promise.race([this.#reached.promise, this.#ended])) !== moment)
      throw new GodwitError("internal", `CRIU never said that it had ${moment}`);
  }

  /** Lets CRIU continue, and resolves when it has passed a point at which it does not pause. Rejects if it fails. */
  async past(point: Promise<void>): Promise<void> {
    this.#goOn();
    await Promise.race([point, this.#reached.promise, this.#ended]);
  }

  async end(): Promise<void> {
    this.#goOn();
    await this.#ended;
  }

  #goOn(): void {
    if (this.#answer === undefined) return;
    this.#reached = Promise.withResolvers();
    this.#answer.resolve();
    this.#answer = undefined;
  }

  /** Tells a CRIU that is still running to undo its work, and resolves when that is done. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isGivenUp = true;
    this.#answer?.reject(givenUp());
    await this.#ended.catch(() => undefined);
  }
}

const givenUp = (): GodwitError => new GodwitError("cancelled", "CRIU's work was given up");
