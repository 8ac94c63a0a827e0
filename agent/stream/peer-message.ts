/** Formats an error for the other end of a stream, which reports it. */

import { GodwitError } from "../../shared/error.ts";

/** A refusal gets the prefix "refused: ", from which the peer recovers the error code. */
export const messageForPeer = (value: unknown): string => {
  const { code, message } = GodwitError.from(value);
  return code === "refused" ? `refused: ${message}` : message;
};
