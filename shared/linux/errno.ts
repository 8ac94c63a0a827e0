/** Turns failures of C library calls into errors. */

import { constants } from "node:os";

import koffi from "koffi";

import { GodwitError } from "../error.ts";

/** Returns the name of an error number, such as "ENOENT". */
export const errorName = (errno: number): string =>
  Object.entries(constants.errno).find(([, number]) => number === errno)?.[0] ?? `errno ${errno}`;

/** Returns an error with the reason why the last call on this thread has failed, or with the given one. */
export function failed(call: string, errno = koffi.errno()): GodwitError {
  return new GodwitError("internal", `${call}: ${errorName(errno)}`);
}
