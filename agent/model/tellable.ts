/** Clamps the numbers and texts that this host reports about moves and checkpoints to the limits of a message. */

import { LONGEST_WORDS, shorten } from "../../shared/text/shorten.ts";

/**
 * A container's sparse files can have any length, and the leader refuses a whole report if one number in it
 * is above 2^53.
 */
export const tellable = <Message extends object>(message: Message): Message =>
  Object.fromEntries(Object.entries(message).map(([name, value]) => [name, bounded(value)])) as Message;

function bounded(value: unknown): unknown {
  if (typeof value === "string") return shorten(value, LONGEST_WORDS);
  if (typeof value === "number") return value >= 0 ? Math.min(value, Number.MAX_SAFE_INTEGER) : 0;
  if (Array.isArray(value)) return value.map(bounded);
  return typeof value === "object" && value !== null ? tellable(value) : value;
}
