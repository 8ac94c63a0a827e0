/**
 * Notices a restore that will never end. When one of its tasks fails late, CRIU often waits for that task for ever, and
 * only its log says why.
 */

import { linesOf } from "../../shared/linux/proc.ts";

const LOOK_EVERY_MS = 1_000;
/** After one of these lines in the log, the restore cannot succeed. */
const FATAL = /BUG at|Restorer fail|Restorer abnormal termination|Killing processes|Restoring FAILED/;
/** After a fatal log line, CRIU gets this many polls to clean up and answer by itself. */
const LOOKS_AFTER_FAILURE = 2;
/** The timeout counts polls instead of time, so that a stall of the agent is not blamed on CRIU. */
const IDLE_LOOKS = 60;

export class RestoreWatch implements Disposable {
  /** Why the restore was ended, if it was. */
  verdict: string | undefined;
  /** CRIU is not idle while it waits for the agent's answer. */
  isCriusTurn = true;
  readonly #timer: NodeJS.Timeout;

  /**
   * @param work Returns a counter that grows while CRIU or its tasks work, or undefined while a stall is allowed.
   * @param end Ends CRIU, and with it the tasks.
   */
  constructor(logFile: string, work: () => number | undefined, end: () => void) {
    let [failedLooks, idleLooks] = [0, 0];
    let worked: number | undefined;
    this.#timer = setInterval(() => {
      const before = worked;
      worked = this.isCriusTurn ? work() : undefined;
      idleLooks = worked !== undefined && worked === before ? idleLooks + 1 : 0;
      if (linesOf(logFile).some((lines) => lines.some((line) => FATAL.test(line)))) failedLooks += 1;
      if (failedLooks > LOOKS_AFTER_FAILURE) this.verdict = "it has failed and does not end";
      else if (idleLooks >= IDLE_LOOKS)
        this.verdict = `it has done nothing for ${(IDLE_LOOKS * LOOK_EVERY_MS) / 1000} s`;
      else return;
      this[Symbol.dispose]();
      end();
    }, LOOK_EVERY_MS);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
