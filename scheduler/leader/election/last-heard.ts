/** Tracks when an outage began, so that a new leader does not wait for timeouts that expired during its election. */

import type { LogEntry } from "../../../proto/gen/godwit/v1/log.ts";
import type { Machine } from "../../log/machine.ts";

export interface Outage {
  /** At least this much time has passed since an earlier leader last confirmed its leadership. */
  readonly unledMs: number;
  /** Hosts have had at least this long to find a nats-server that works. */
  readonly lastedMs: number;
}

export class LastHeard {
  readonly #machine: Machine;
  #workedAtMs: number;
  #last = { sequence: 0, epoch: 0, atMs: 0, confirmsByEntries: false };
  /** When the previous leader's last entry was applied. Undefined if it may have confirmed its leadership after that. */
  #confirmedAtMs: number | undefined;

  constructor(machine: Machine) {
    this.#machine = machine;
    this.#workedAtMs = machine.monotonicMs();
  }

  /** Call this at each reconnect and at each sign of life from the leader. An outage is timed from the last call. */
  natsWorks(): void {
    this.#workedAtMs = this.#machine.monotonicMs();
  }

  applied({ commands, epoch }: LogEntry, sequence: number): void {
    const last = this.#last;
    const isSame = epoch === last.epoch;
    // The time is unknown if the old leader confirmed by reading (single nats-server), or a log snapshot skipped entries.
    if (!isSame)
      this.#confirmedAtMs = last.confirmsByEntries && sequence === last.sequence + 1 ? last.atMs : undefined;
    const confirmsByEntries = commands.length === 0 || (isSame && last.confirmsByEntries);
    this.#last = { sequence, epoch, atMs: this.#machine.monotonicMs(), confirmsByEntries };
  }

  /** Call this after the election. */
  outage(): Outage {
    const nowMs = this.#machine.monotonicMs();
    return {
      unledMs: Math.floor(nowMs - (this.#confirmedAtMs ?? nowMs)),
      lastedMs: Math.floor(nowMs - this.#workedAtMs),
    };
  }
}
