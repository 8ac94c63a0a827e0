/** Work on a container's files that a client has asked for, and that the log does not know of. */

export interface ErrandContext {
  /** Aborts when the container gets other orders, or has been frozen for too long. */
  readonly signal: AbortSignal;
  readonly processes: () => readonly number[];
  /** Freezes the container, if it runs, until the errand ends. */
  readonly freeze: () => Promise<void>;
}

/** While an errand runs, the container is neither started, stopped, moved nor removed. */
export type Errand = (context: ErrandContext) => Promise<void>;
