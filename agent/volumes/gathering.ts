/**
 * Keeps the moves of containers that share volumes in step on one host. Each container has its own move and stream, and
 * the first one's carries all volumes. The moves wait for each other wherever one relies on the state of all.
 */

import { GodwitError } from "../../shared/error.ts";

/** A move that has reached a stage has passed all earlier ones. */
const STAGES = [
  // Stages on the source.
  "copied", // the bulk of its files and memory is on the target
  "caught up", // it is ready for the freeze, or has stopped if it moves cold
  "has its turn",
  "settled", // only the freeze is left
  "frozen",
  "dumped",
  "sent", // it adds nothing more to the volumes' stream
  // Stages on the target.
  "arrived", // it brings nothing more of the volumes
  "verified", // the others may change the volumes' files
  "restored",
] as const;
export type Stage = (typeof STAGES)[number];

export class Gathering {
  /** Whether CRIU has given a removed file a new name for any of the containers. */
  hasNewLinks = false;
  /** Whether any of the containers has run on the target. */
  hasRun = false;
  readonly #reached: Map<string, number>;
  readonly #holders = new Map<string, string>();
  #changed = Promise.withResolvers<void>();
  #failure: GodwitError | undefined;

  constructor(migrationIds: readonly string[]) {
    this.#reached = new Map(migrationIds.map((id) => [id, -1]));
  }

  reach(migrationId: string, stage: Stage): void {
    const before = this.#reached.get(migrationId) ?? Infinity;
    if (before >= STAGES.indexOf(stage)) return;
    this.#reached.set(migrationId, STAGES.indexOf(stage));
    this.#wake();
  }

  /** Reaches the stage, and waits until all others have. Throws if one of them has failed. */
  async meet(migrationId: string, stage: Stage, signal: AbortSignal): Promise<void> {
    this.reach(migrationId, stage);
    const wake = (): void => this.#wake();
    signal.addEventListener("abort", wake);
    try {
      for (;;) {
        signal.throwIfAborted();
        if (this.#failure !== undefined) throw this.#failure;
        if (this.#reached.values().every((one) => one >= STAGES.indexOf(stage))) return;
        await this.#changed.promise;
      }
    } finally {
      signal.removeEventListener("abort", wake);
    }
  }

  /** Lets the others fail too, so that none stays frozen until the leader has heard of it. */
  fail(container: string, error: unknown): void {
    const { code, message } = GodwitError.from(error);
    this.#failure ??= new GodwitError(code, `${container}: ${message}`, { cause: error });
    this.#wake();
  }

  /** Notes that the container has a file open. Returns the name of another one that has it open too. */
  hold(container: string, file: string): string | undefined {
    const holder = this.#holders.get(file) ?? container;
    this.#holders.set(file, holder);
    return holder === container ? undefined : holder;
  }

  #wake(): void {
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }
}
