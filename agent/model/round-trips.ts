/** Counts the round trips between two hosts that a move takes, for its forecast. No I/O. */

/** The last bytes of a blackout travel to the target. Its round trip to the leader is part of the time that the target expects. */
export const BLACKOUT_TRIPS = 0.5;
/** In a post-copy, the restore also waits for the pages that it touches. */
export const POSTCOPY_TRIPS = 2;
/** Besides its rounds, a copy waits for the handshake, and for the target to take the files. */
export const COPY_TRIPS = 2;
/** Before a copy and after it, orders and reports go to and fro, and the forecast asks the target. */
export const ORDER_TRIPS = 3;

/** A new TCP connection sends ten packets in its first round trip, and twice as many in each next one. */
const FIRST_FLIGHT_BYTES = 14_600;

/** Returns the time that TCP's slow start adds to the first bytes on a connection. */
export function slowStartMs(bytes: number, linkBytesPerSecond: number, roundTripMs: number): number {
  const flightBytes = Math.min(bytes, (linkBytesPerSecond * roundTripMs) / 1000);
  return Math.max(0, Math.log2(flightBytes / FIRST_FLIGHT_BYTES)) * roundTripMs;
}
