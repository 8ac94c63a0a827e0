/** Helpers for the checks of specifications: the error `invalid`, and quoting of users' values. */

import { GodwitError } from "../../shared/error.ts";

export const invalid = (message: string): GodwitError => new GodwitError("invalid", message);

export const checkCount = (what: string, count: number, most: number): void => {
  if (count > most) throw invalid(`${count} ${what} are too many: use at most ${most}`);
};

const MAX_QUOTED = 80;
/** Returns a user's text in quotes for a message, shortened if it is long. */
export const quoted = (text: string): string =>
  JSON.stringify(text.length > MAX_QUOTED ? `${text.slice(0, MAX_QUOTED)}…` : text);
