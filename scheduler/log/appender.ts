/** Appends one entry to the log, or finds out what became of it. */

import type { Logger } from "pino";
import { GodwitError } from "../../shared/error.ts";
import { LogEntry } from "../../proto/gen/godwit/v1/log.ts";
import type { LogStore } from "./log-store.ts";
import type { LinkState } from "./link.ts";
import { pauseOn, type Machine } from "./machine.ts";
import type { Proposal } from "./proposals.ts";

/**
 * The fate of an entry:
 * - "stored": it is in the log;
 * - "conflict": another entry is in its place;
 * - "dropped": it is not in the log, and nobody waits for it any more;
 * - "unknown": the log was trimmed beyond its place.
 */
export type Fate = "stored" | "conflict" | "dropped" | "unknown";

const RETRY_MS = [20, 50, 100, 250, 500] as const;

/**
 * Number of attempts before a log that is too short counts as corrupt: half a minute, after which a server
 * that merely lags behind would have caught up.
 */
const SHORT_LOG_ATTEMPTS = 60;

/** Waits before the next attempt; the pause grows with each attempt. */
export const backOff = (machine: Machine, attempt: number, signal: AbortSignal): Promise<void> =>
  pauseOn(machine, RETRY_MS[Math.min(attempt, RETRY_MS.length - 1)] ?? 500, signal);

interface AppenderOptions {
  readonly log: LogStore;
  readonly link: Pick<LinkState, "closed" | "connected" | "onReconnect">;
  readonly machine: Machine;
  readonly logger: Logger;
}

export class Appender {
  readonly #options: AppenderOptions;
  readonly #stop: AbortSignal;
  /** When appends began to fail, in monotonic time; undefined when the last one was answered. */
  #stuckSinceMs: number | undefined;

  constructor(options: AppenderOptions, stop: AbortSignal) {
    this.#options = options;
    this.#stop = stop;
  }

  /** How long appends have failed; 0 means that the last one was answered. */
  get stuckMs(): number {
    return this.#stuckSinceMs === undefined ? 0 : this.#options.machine.monotonicMs() - this.#stuckSinceMs;
  }

  /**
   * Appends the entry, again if necessary, until it is known what became of it. When all its proposals are
   * settled, for example because they timed out, nobody waits for the entry any more: it is then only looked
   * for in the log and not sent again. If it gets into the log later all the same, it is read like an entry
   * of another scheduler.
   * @param members the entry's proposals; none for an entry that the committer itself waits for
   */
  async append(id: string, bytes: Uint8Array, sequence: number, members: readonly Proposal[]): Promise<Fate> {
    const { link, log, logger, machine } = this.#options;
    for (let attempt = 0; ; attempt += 1) {
      if (this.#stop.aborted)
        throw new GodwitError(
          "unavailable",
          "the scheduler is shutting down, and it is not known whether the change was made: check before you repeat it",
        );
      if (link.closed) throw new GodwitError("unavailable", "the connection to NATS was closed");
      try {
        if (members.length > 0 && members.every((proposal) => proposal.settled)) {
          if (!link.connected) await this.#untilReconnected();
          const found = await this.#idAt(sequence);
          return found === undefined ? "dropped" : found === id ? "stored" : "conflict";
        }
        const result = await this.#untilBroken(log.append(bytes, sequence - 1));
        this.#stuckSinceMs = undefined;
        if (result.kind === "stored") return "stored";
        return await this.#whatIsAt(sequence, id, attempt);
      } catch (error) {
        const failure = GodwitError.from(error, "unavailable");
        if (failure.code === "corrupt") throw failure;
        this.#stuckSinceMs ??= machine.monotonicMs();
        if (attempt === 0) logger.warn({ err: error, sequence }, "an append was not answered; trying again");
        await backOff(machine, attempt, this.#stop);
      }
    }
  }

  /**
   * After a conflict, finds out whose entry got the position.
   * @throws GodwitError `unavailable` when this server does not have that entry yet, `corrupt` when the log
   * stays too short
   */
  async #whatIsAt(sequence: number, id: string, attempt: number): Promise<Fate> {
    const found = await this.#idAt(sequence);
    if (found !== undefined) return found === id ? "stored" : "conflict";
    const { first, last } = await this.#options.log.bounds();
    if (first > sequence) return "unknown";
    if (last < sequence - 1 && attempt >= SHORT_LOG_ATTEMPTS)
      throw new GodwitError(
        "corrupt",
        `the log ends with entry ${last}, but entry ${sequence - 1} was applied: it lost entries or was replaced by an older copy`,
      );
    throw new GodwitError("unavailable", `the log does not show entry ${sequence} yet`);
  }

  async #idAt(sequence: number): Promise<string | undefined> {
    const stored = await this.#options.log.readOne(sequence);
    return stored === undefined ? undefined : LogEntry.decode(stored.bytes).id;
  }

  /** Rejects when the connection breaks, as the answer to a request that was sent over it never arrives. */
  async #untilBroken<T>(request: Promise<T>): Promise<T> {
    const broken = Promise.withResolvers<never>();
    const giveUp = (): void => broken.reject(new GodwitError("unavailable", "the connection to NATS broke"));
    using _ = this.#options.link.onReconnect(giveUp);
    this.#stop.addEventListener("abort", giveUp, { once: true });
    try {
      return await Promise.race([request, broken.promise]);
    } finally {
      this.#stop.removeEventListener("abort", giveUp);
    }
  }

  async #untilReconnected(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    using _ = this.#options.link.onReconnect(resolve);
    const onAbort = (): void => resolve();
    this.#stop.addEventListener("abort", onAbort, { once: true });
    await promise;
    this.#stop.removeEventListener("abort", onAbort);
  }
}
