/** Runs a verb, says why it has failed, and ends the process with its exit code. */

import { EXIT, ending, ExitWith } from "./failure.ts";
import { remark } from "../local/say.ts";

export async function runAndExit(verb: () => Promise<void>): Promise<void> {
  // In `godwit ps | head -1`, the reader closes the pipe early. That is not a failure to report.
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      process.exit(error.code === "EPIPE" ? 128 + 13 : EXIT.failed);
    });
  }

  let exitCode: number = EXIT.done;
  try {
    await verb();
  } catch (error) {
    const { lastAddress } = await import("../local/connect.ts");
    const end = ending(error, lastAddress.value);
    exitCode = end.exitCode;
    const line = end.line.replace(/\s*[\r\n]+\s*/g, " ").trim();
    if (line !== "") remark(`godwit: ${line}`);
    if (!(error instanceof ExitWith) && process.env["GODWIT_DEBUG"] !== undefined) console.error(error);
  }
  // Exit even if standard input or a channel is still open, but only after everything written has been flushed.
  process.stdout.write("", () => process.stderr.write("", () => process.exit(exitCode)));
}
