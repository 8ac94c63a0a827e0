/**
 * Runs every step of an undo or a clean-up, whichever of them fail, and then throws one error with all reasons.
 * Actions of which the second is safe only if the first has succeeded belong into one step.
 */

import { GodwitError, joinErrors } from "./error.ts";

/** The text of a named step completes the sentence "could not …". */
type Step<Result> = (() => Result) | readonly [what: string, run: () => Result];

/** Steps that return no promise follow each other in the same turn of the event loop. */
export async function attemptAll(steps: Iterable<Step<unknown>>): Promise<void> {
  const errors: unknown[] = [];
  for (const step of steps) {
    try {
      const result = run(step);
      if (result instanceof Promise) await result;
    } catch (error) {
      errors.push(named(step, error));
    }
  }
  throwAny(errors);
}

export function attemptAllSync(steps: Iterable<Step<void>>): void {
  const errors: unknown[] = [];
  for (const step of steps) {
    try {
      run(step);
    } catch (error) {
      errors.push(named(step, error));
    }
  }
  throwAny(errors);
}

/** Resolves with the reason why the work has failed, or with undefined if it has not. */
export const faultOf = (work: Promise<unknown>): Promise<string | undefined> =>
  work.then(
    () => undefined,
    (error: unknown) => GodwitError.from(error).message,
  );

const run = <Result>(step: Step<Result>): Result => (typeof step === "function" ? step() : step[1]());

function named(step: Step<unknown>, cause: unknown): unknown {
  if (typeof step === "function") return cause;
  const { code, message } = GodwitError.from(cause);
  return new GodwitError(code, `could not ${step[0]}: ${message}`, { cause });
}

function throwAny(errors: readonly unknown[]): void {
  if (errors.length > 0) throw errors.length === 1 ? errors[0] : joinErrors(errors);
}
