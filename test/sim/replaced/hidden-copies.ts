/** Replaces agent/runtime/kept/hidden-copies.ts. The simulated operator removes copies with --now, so none is ever hidden. */

import type { KeptCopy } from "../../../proto/gen/godwit/v1/kept.ts";

export const withHidden = (_path: string, copies: readonly KeptCopy[]): KeptCopy[] => [...copies];

export function hide(): never {
  throw new Error("a simulation hides no kept copies");
}
