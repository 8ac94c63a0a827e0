/** Lets a trial clean up before it ends. */

import { remark } from "../../local/say.ts";

/** Returns a signal for Ctrl-C, `kill`, a closed terminal and a closed pipe. A second Ctrl-C ends the command at once. */
export function catchInterruptions(until: DisposableStack): AbortSignal {
  const controller = new AbortController();
  const abort = (): void => {
    if (controller.signal.aborted) return;
    controller.abort();
    remark("godwit: removing what the trial has made");
  };
  process.once("SIGINT", abort).on("SIGTERM", abort).on("SIGHUP", abort);
  until.defer(() => void process.off("SIGINT", abort).off("SIGTERM", abort).off("SIGHUP", abort));
  for (const stream of [process.stdout, process.stderr]) {
    // The command's usual listeners exit at once.
    const usual = stream.listeners("error") as ((error: Error) => void)[];
    stream.removeAllListeners("error").on("error", abort);
    until.defer(() => {
      stream.off("error", abort);
      for (const listener of usual) stream.on("error", listener);
    });
  }
  return controller.signal;
}
