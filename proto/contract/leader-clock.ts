/** Dates a host's reports and beats by its leader's clock; see LeaderTime in agent.proto. Pure: times are arguments. */

import type { LeaderTime } from "../gen/godwit/v1/agent.ts";

/** No host waits longer for the answer to a report or a beat. */
export const ANSWER_WITHIN_MS = 3_000;

/** A host's estimate of its leader's clock. */
export class LeaderClock {
  #leaderEpoch = 0;
  #aheadMs = 0;

  /**
   * Takes the time of an answer as that of its request. The estimate is then ahead by the request's delay, so a slow
   * answer cannot make the next message look late.
   * @param sentMs when the request was sent, by the host's clock
   */
  set(sentMs: number, answeredAt: LeaderTime | undefined): void {
    if (answeredAt === undefined) return;
    this.#leaderEpoch = answeredAt.leaderEpoch;
    this.#aheadMs = answeredAt.ms - sentMs;
  }

  /** @param nowMs by the host's clock */
  at(nowMs: number): LeaderTime {
    return { leaderEpoch: this.#leaderEpoch, ms: nowMs + this.#aheadMs };
  }
}

/** A message that is older than this is late. Its sender has stopped waiting, so no answer could renew the lease there. */
export const lateAfterMs = (leaseMs: number): number => Math.max(ANSWER_WITHIN_MS, leaseMs / 2);

/** Whether a message shows that its host is alive now. A date far in the future shows only that a clock has jumped. */
export const isRecent = (sentAt: LeaderTime, now: LeaderTime, leaseMs: number): boolean =>
  sentAt.leaderEpoch === now.leaderEpoch && Math.abs(now.ms - sentAt.ms) <= lateAfterMs(leaseMs);
