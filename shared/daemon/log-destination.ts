/** Sends a daemon's log to standard output, which may be a file on a full disk. */

import { pino, type DestinationStream } from "pino";

/** Largest amount of log that is kept in memory while it cannot be written. */
const KEPT_BYTES = 2 ** 20;

/** Returns a destination that, unlike pino's own, never ends the process because a line cannot be written. */
export function logDestination(): DestinationStream {
  const destination = pino.destination({ fd: process.stdout.fd, sync: true, maxLength: KEPT_BYTES });
  destination.on("error", () => undefined);
  process.stderr.on("error", () => undefined);
  return destination;
}
