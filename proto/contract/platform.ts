/** Compares what running processes rely on of two hosts. Schedulers ask this before a move, and its target again. Pure. */

import type { Platform } from "../gen/godwit/v1/spec.ts";

/**
 * Returns why processes from one platform would be damaged on another, as words that follow the latter's name.
 * Undefined means that no reason is known.
 */
export function platformDifference(from: Platform | undefined, to: Platform | undefined): string | undefined {
  if (from === undefined || to === undefined) return undefined;
  // glibc's lazy binding and alternate signal stacks reserve the size that they saw at the start, and the frames of
  // running signal handlers have the layout of that time.
  if (from.xsaveBytes > 0 && to.xsaveBytes > 0) {
    const harm = "which would damage the stacks of running programs";
    if (from.xsaveBytes !== to.xsaveBytes)
      return `has an XSAVE area of ${to.xsaveBytes} bytes instead of ${from.xsaveBytes}, ${harm}`;
    if (from.xsaveLayout !== to.xsaveLayout) return `has an XSAVE area with another layout, ${harm}`;
  }
  // Where the outlines differ, CRIU keeps the old vDSO in its place. Otherwise it puts the new one there, and programs
  // would jump into the middle of its functions.
  if (
    from.vdsoOutline !== "" &&
    from.vdsoOutline === to.vdsoOutline &&
    from.vdsoFunctions !== to.vdsoFunctions
  )
    return "has a kernel whose vDSO differs in a way that CRIU overlooks, which would crash running programs";
  return undefined;
}

/**
 * Returns the most possible CPUs with which a kernel makes an AIO ring of this size again. It gives each ring at least
 * eight events of 32 bytes for each CPU, besides two more and a header, and CRIU cannot restore a ring in another size.
 */
export const mostCpusForRing = (ringBytes: number): number => Math.floor((ringBytes / 32 - 3) / 8);
