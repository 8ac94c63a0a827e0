/** Parses NAME=VALUE arguments that may be given several times. Pure. */

import { GodwitError } from "../../shared/error.ts";

/**
 * Adds an assignment to the earlier ones, replacing one of the same name.
 * @param what "variable" or "label", for error messages.
 */
export function addAssignment(
  text: string,
  before: { readonly [name: string]: string },
  what: string,
): { [name: string]: string } {
  const at = text.indexOf("=");
  if (at < 1) throw new GodwitError("invalid", `invalid ${what} ${JSON.stringify(text)}; use NAME=VALUE`);
  return { ...before, [text.slice(0, at)]: text.slice(at + 1) };
}
