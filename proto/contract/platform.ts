/** Compares the properties of two hosts that processes rely on. Schedulers check before a move, the target again. Pure. */

import type { Platform } from "../gen/godwit/v1/spec.ts";

/**
 * Returns why processes from `from` would break on `to`, as a phrase to put after the target's name. Undefined means
 * that no reason is known.
 */
export function platformDifference(from: Platform | undefined, to: Platform | undefined): string | undefined {
  if (from === undefined || to === undefined) return undefined;
  // glibc's lazy binding and alternate signal stacks reserve the XSAVE size that they saw at startup, and the frames of
  // running signal handlers have the old XSAVE layout.
  if (from.xsaveBytes > 0 && to.xsaveBytes > 0) {
    const harm = "which would damage the stacks of running programs";
    if (from.xsaveBytes !== to.xsaveBytes)
      return `has an XSAVE area of ${to.xsaveBytes} bytes instead of ${from.xsaveBytes}, ${harm}`;
    if (from.xsaveLayout !== to.xsaveLayout) return `has an XSAVE area with another layout, ${harm}`;
  }
  // If the outlines differ, CRIU keeps the old vDSO at its address. If they match, it maps the new one there, and
  // programs would jump into the middle of functions that have moved.
  if (
    from.vdsoOutline !== "" &&
    from.vdsoOutline === to.vdsoOutline &&
    from.vdsoFunctions !== to.vdsoFunctions
  )
    return "has a kernel whose vDSO differs in a way that CRIU overlooks, which would crash running programs";
  return undefined;
}

/**
 * Returns the highest number of possible CPUs at which a kernel recreates an AIO ring of this size. A ring has at least
 * eight 32-byte events per CPU, plus two more and a header, and CRIU cannot restore a ring at another size.
 */
export const mostCpusForRing = (ringBytes: number): number => Math.floor((ringBytes / 32 - 3) / 8);
