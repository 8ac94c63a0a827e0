/** Turns the rejection of a command into an error for whoever asked for it. */

import { GodwitError } from "../../shared/error.ts";
import type { Outcome } from "../state/rejection.ts";

/** @throws GodwitError with the rejection's code and message; returns when there is no rejection */
export const allow = (outcome: Outcome): void => {
  if (outcome !== undefined) throw new GodwitError(outcome.code, outcome.message);
};
