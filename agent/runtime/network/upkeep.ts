/** Runs a reconciliation task: one run at a time, with retries after a failure. */

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";

/** Largest length of `fault` in characters, because it is sent with every report. */
const MAX_FAULT = 300;

export class Upkeep {
  /** Why the last run has failed. Empty when it has not. */
  fault = "";
  readonly #what: string;
  readonly #work: () => Promise<void>;
  readonly #logger: Logger;
  #running: Promise<void> = Promise.resolve();
  #waiting: Promise<void> | undefined;

  /** @param what completes the sentence "could not …" */
  constructor(what: string, logger: Logger, work: () => Promise<void>) {
    this.#what = what;
    this.#work = work;
    this.#logger = logger;
  }

  /** Resolves after a run that began after this call. Calls that wait at the same time share it. Never rejects. */
  run(): Promise<void> {
    this.#waiting ??= this.#running = this.#running.then(async () => {
      this.#waiting = undefined;
      try {
        await this.#work();
        this.fault = "";
      } catch (error) {
        const fault = `could not ${this.#what}: ${GodwitError.from(error).message}`.slice(0, MAX_FAULT);
        if (fault !== this.fault) this.#logger.error({ err: error }, `could not ${this.#what}`);
        this.fault = fault;
      }
    });
    return this.#waiting;
  }

  retry(): void {
    if (this.fault !== "") void this.run();
  }
}
