/**
 * Replaces agent/migration/postcopy/page-fetcher.ts: the same sessions, but pieces of memory are only
 * counted.
 */

import type { PageFetcherOptions } from "../../../agent/migration/postcopy/page-fetcher.ts";
import { GodwitError } from "../../../shared/error.ts";
import { context, isReachable, machineOf } from "../context.ts";
import { sessionName } from "./page-service.ts";
import { within } from "./target.ts";
import { sleep } from "./timers.ts";

const PAUSE_MS = 500;
/** Has the same value as in the agent (agent/migration/stream-ends.ts). */
const SESSION_IDLE_MS = 10_000;

export class PageFetcher implements AsyncDisposable {
  readonly migrationId: string;
  readonly #options: PageFetcherOptions;
  readonly #over = new AbortController();
  readonly #runs = Promise.withResolvers<void>();
  #session: number;
  #ended: Promise<void> | undefined;

  constructor(options: PageFetcherOptions, session: number) {
    this.#options = options;
    this.#session = session;
    this.migrationId = options.order.id;
  }
  get session(): number {
    return this.#session;
  }
  begin(): void {
    this.#ended ??= this.#follow(this.#over.signal);
  }
  requestAll(): void {
    this.#runs.resolve();
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { changed, host } = this.#options;
    while (!signal.aborted) {
      try {
        await this.#fetch(signal);
        return;
      } catch (error) {
        if (signal.aborted) return;
        host.logger.warn(
          { err: error, session: this.#session },
          "stopped receiving the rest of the container's memory",
        );
      }
      await sleep(PAUSE_MS, signal).catch(() => undefined);
      this.#session = Date.now();
      changed();
    }
  }

  async #fetch(signal: AbortSignal): Promise<void> {
    const { host, order, runtime } = this.#options;
    const { conditions, kernel, random, sessions } = context();
    const machine = machineOf(host);
    const reachable = (): boolean => isReachable(machine);
    const name = sessionName(order.id, this.#session);
    const lacking = (): number =>
      machine.copies.get(runtime.id)?.lacking ?? machine.images.get(runtime.id)?.lacking ?? 0;
    if (lacking() === 0) return;
    await sessions.open(name, reachable, SESSION_IDLE_MS, signal);
    await within(this.#runs.promise, signal);
    for (let left = lacking(); left > 0; left = lacking()) {
      await sleep(random.between(5, 600), signal);
      const copy = machine.copies.get(runtime.id);
      if (copy === undefined) throw new GodwitError("unavailable", "the container has ended");
      if (random.chance(conditions.troubles.streamFailure))
        throw new GodwitError("unavailable", "the session broke");
      sessions.take(name, runtime.id, copy.life, reachable);
      kernel.pagesArrived(machine, runtime.id);
    }
    sessions.finish(name);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#over.abort(new GodwitError("cancelled", "no more pages are needed"));
    await this.#ended;
  }
}
