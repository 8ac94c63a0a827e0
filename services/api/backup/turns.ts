/** Gives the backup repository to one task at a time, because deleting a backup rewrites data that others share. */

import { ConcurrencyLimit } from "../../../shared/async/concurrency-limit.ts";
import { GodwitError } from "../../../shared/error.ts";

const LONGEST_WAIT_MINUTES = 60;

export class RepositoryTurns {
  readonly #limit = new ConcurrencyLimit(1);
  /** Counts the task that runs and those that wait. */
  #tasks = 0;

  /** Says what a task would wait for if it were added now. */
  notices(): string[] {
    return this.#tasks === 0
      ? []
      : [`waiting: the backup repository has ${this.#tasks} earlier job${this.#tasks === 1 ? "" : "s"}`];
  }

  /** Runs the task after the earlier ones. It never starts if the signal aborts first, or the wait is too long. */
  async run<T>(signal: AbortSignal, task: () => Promise<T>): Promise<T> {
    this.#tasks += 1;
    try {
      using _ = await this.#turn(signal);
      return await task();
    } finally {
      this.#tasks -= 1;
    }
  }

  async #turn(signal: AbortSignal): Promise<Disposable> {
    const tooLong = new AbortController();
    const message = `the backup repository has been busy with earlier jobs for ${LONGEST_WAIT_MINUTES} minutes; nothing was done, so try again later`;
    const timer = setTimeout(
      () => tooLong.abort(new GodwitError("refused", message)),
      LONGEST_WAIT_MINUTES * 60_000,
    );
    try {
      return await this.#limit.take(AbortSignal.any([signal, tooLong.signal]));
    } finally {
      clearTimeout(timer);
    }
  }
}
