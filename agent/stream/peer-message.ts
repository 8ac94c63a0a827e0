/** Words an error for the other end of a stream, which reports it. */

import { GodwitError } from "../../shared/error.ts";

/** Keeps the fact that something was refused. */
export const messageForPeer = (value: unknown): string => {
  const { code, message } = GodwitError.from(value);
  return code === "refused" ? `refused: ${message}` : message;
};
