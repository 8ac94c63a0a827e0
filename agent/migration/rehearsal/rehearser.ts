/**
 * Rehearses the dumps of this host's containers, so that what CRIU refuses is known before anyone wants to move them.
 */

import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import type { RehearsalOutcome } from "../../model/rehearsal-course.ts";
import { dueForRehearsal, nextInTurn, type Rehearsable } from "../../model/rehearsal-turns.ts";

/** A container, as the rehearser sees it. Times are by performance.now(). */
export interface RehearsableContainer extends Rehearsable {
  readonly cpuUsageUsec: () => number;
  readonly rehearse: () => Promise<RehearsalOutcome>;
}

/** Pause before the next container is considered. */
const PAUSE_MS = 2_000;
/** Period over which the CPU use of the containers is measured. */
const LOOK_MS = 1_000;
/** One container can keep its host busy for ever, so a busy host still rehearses at such intervals. */
const BUSY_PAUSE_MS = 120_000;

/**
 * Rehearses one container after the other, each when it is due. Hardly any is rehearsed while anything else is done
 * with any container of this host.
 */
export class Rehearser implements AsyncDisposable {
  readonly #containers: () => Iterable<RehearsableContainer>;
  readonly #isCalm: () => boolean;
  readonly #logger: Logger;
  readonly #abort = new AbortController();
  #loop: Promise<void> = Promise.resolve();
  #lookedAtMs = performance.now();

  constructor(options: {
    readonly containers: () => Iterable<RehearsableContainer>;
    /** Whether nothing is being done with any container of this host: no start, stop, move or freeze. */
    readonly isCalm: () => boolean;
    readonly logger: Logger;
  }) {
    this.#containers = options.containers;
    this.#isCalm = options.isCalm;
    this.#logger = options.logger;
  }

  start(): void {
    this.#loop = this.#run();
  }

  async #run(): Promise<void> {
    const { signal } = this.#abort;
    while (!signal.aborted) {
      try {
        await delay(PAUSE_MS, undefined, { signal, ref: false });
        const isOverdue = performance.now() - this.#lookedAtMs > BUSY_PAUSE_MS;
        if (isOverdue || this.#isCalm()) await this.#rehearseNext(isOverdue, signal);
      } catch (error) {
        if (!signal.aborted) this.#logger.error({ err: error }, "could not rehearse the dumps of containers");
      }
    }
  }

  async #rehearseNext(isOverdue: boolean, signal: AbortSignal): Promise<void> {
    const nowMs = (this.#lookedAtMs = performance.now());
    const due = dueForRehearsal(this.#containers(), nowMs);
    if (due.length === 0) return;
    const before = new Map(due.map((container) => [container, container.cpuUsageUsec()]));
    await delay(LOOK_MS, undefined, { signal, ref: false });
    const sinceUsec = (performance.now() - nowMs) * 1_000;
    const coreShareOf = (container: RehearsableContainer): number =>
      (container.cpuUsageUsec() - (before.get(container) ?? 0)) / sinceUsec;
    const next = nextInTurn(due, coreShareOf, nowMs);
    if (next !== undefined && (isOverdue || this.#isCalm())) await next.rehearse();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#abort.abort();
    await this.#loop;
  }
}
