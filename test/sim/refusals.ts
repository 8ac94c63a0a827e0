/**
 * Finds commands that planners propose and the state machine refuses again and again. Each attempt costs an
 * entry of the log.
 */

import type { Command } from "../../proto/gen/godwit/v1/log.ts";

/**
 * Largest number of consecutive refusals. A few are normal, because a plan may be outdated when its command
 * is applied.
 */
const MAX_IN_A_ROW = 20;

/** Commands that only planners make, or that operators hardly ever repeat so often. */
const PLANNED = new Set<string>([
  "allocationObserved",
  "allocationPlaced",
  "checkpointFailed",
  "checkpointStarted",
  "checkpointStored",
  "containerPreempted",
  "containerRemoved",
  "containerRested",
  "containerResumed",
  "migrationAborted",
  "migrationFinished",
  "migrationLost",
  "migrationReturned",
  "migrationStarted",
  "migrationSwitched",
  "nodeFenceSet",
  "nodeFenced",
  "powerChanged",
  "serviceContainerAmended",
  "serviceContainerCreated",
  "serviceContainerRetired",
  "serviceRemoved",
  "serviceRolloutEnded",
]);

interface Row {
  readonly refused: number;
  /** Last entry that was counted. */
  readonly sequence: number;
}

export class Refusals {
  readonly #rows = new Map<string, Row>();

  /** Returns the rule that a command of this entry breaks. */
  note(sequence: number, { command, requestId = "" }: Command, isAccepted: boolean): string | undefined {
    if (command === undefined || requestId !== "" || !PLANNED.has(command.$case)) return undefined;
    const { containerId, id, name, node, service } = command.value as unknown as Readonly<
      Record<string, unknown>
    >;
    const subject = [containerId ?? id ?? name ?? service ?? node].map(String).join();
    const key = `${command.$case} of ${subject}`;
    const before = this.#rows.get(key);
    // Several refusals in one entry count once. They come from operators who repeat a request to a paused
    // leader, because a planner proposes a command only once in each entry.
    if (!isAccepted && before?.sequence === sequence) return undefined;
    const refused = isAccepted ? 0 : (before?.refused ?? 0) + 1;
    this.#rows.set(key, { refused, sequence });
    return refused > MAX_IN_A_ROW ? `${key} was planned and refused ${refused} times in a row` : undefined;
  }
}
