/** Limits the size of a command, so that it fits into a log entry. */

import { invalid } from "../../proto/settings/invalid.ts";
import { formatBytes } from "./quantity.ts";

const MAX_COMMAND_BYTES = 512 * 1024;

export function checkCommandSize({ length }: Uint8Array): void {
  if (length > MAX_COMMAND_BYTES)
    throw invalid(
      `the change is too large for the log: it takes ${formatBytes(length)} of at most ${formatBytes(MAX_COMMAND_BYTES)}`,
    );
}
