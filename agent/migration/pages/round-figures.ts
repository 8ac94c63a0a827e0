/** Figures of one round of copying memory. */
export interface RoundFigures {
  /** Pages that the container is known to have. `changedPages` counts those whose content this round has sent. */
  readonly pages: number;
  readonly changedPages: number;
  /** Pages that were sent as references to the target's held memory. */
  readonly heldPages: number;
  /** The changed pages that belong to processes which no earlier round has seen. */
  readonly forkedPages?: number;
  /** The pages that were left for the next round; see cold-first.ts. */
  readonly hotPages?: number;
  /** The pages of processes that have not run since the previous round, which this one has not scanned. */
  readonly skippedPages?: number;
  /** The number of processes that have run since the previous round. */
  readonly busyProcesses?: number;
  /** Pages that a freeze after this round would have to read and compare, changed or not. */
  readonly comparedPages?: number;
  /** The same for shared memory; see MoveSize. */
  readonly hashedPages?: number;
  /** A freeze after this round is expected to send this much of files and volumes. */
  readonly unsentFileBytes?: number;
  /** The part of `tookMs` spent on starting to track new processes, and on waiting for direct I/O. */
  readonly trackingMs?: number;
  /** The part of `tookMs` spent on asking the kernel for the written pages of private memory. */
  readonly askingMs?: number;
  readonly tookMs: number;
}
