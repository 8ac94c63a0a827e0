/** Refuses a dump before any of it is restored. */

import { GodwitError } from "../../shared/error.ts";

/** @param what the thing in the dump that no container of Godwit has */
export function refuse(what: string): never {
  throw new GodwitError("refused", what);
}
