/** The result of applying a command. */

import { type ErrorCode, GodwitError } from "../../shared/error.ts";

/** The reason why a command changed nothing. */
export interface Rejection {
  readonly code: ErrorCode;
  readonly message: string;
}
export const reject = (code: ErrorCode, message: string): Rejection => ({ code, message });
export const noSuchNode = (name: string): Rejection => reject("not-found", `there is no node ${name}`);
/** Result of `apply`; undefined means that the command has taken effect. */
export type Outcome = Rejection | undefined;

/** Runs a check that throws, and returns its error as a rejection. */
export const outcomeOf = (check: () => void): Outcome => {
  try {
    check();
    return undefined;
  } catch (error) {
    const { code, message } = GodwitError.from(error);
    return reject(code, message);
  }
};

export interface ApplyContext {
  readonly atMs: number;
  /** Epoch of the leader that appended the entry. */
  readonly epoch: number;
}
