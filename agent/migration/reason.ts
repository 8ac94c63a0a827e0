/** Picks and words the reason why a move failed. */

import { GodwitError } from "../../shared/error.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import type { InitProcess } from "../model/record.ts";

/**
 * Returns the first cause of a chain of failures: the reason of the abort if there was one, or that the
 * container ended.
 */
export function reasonOf(
  error: unknown,
  signal: AbortSignal,
  runtime: ContainerRuntime,
  init: InitProcess,
): unknown {
  const cause: unknown = signal.aborted ? signal.reason : error;
  return runtime.isRunning(init)
    ? cause
    : new GodwitError("unavailable", "the container ended during the move", { cause });
}
