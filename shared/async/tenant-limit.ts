/** Limits how many callers do something at once, where some of them cannot be trusted to finish. */

import { ConcurrencyLimit, type Turn } from "./concurrency-limit.ts";

/** A caller waits at most `shareMs` for each other tenant, however many turns that tenant wants and however long they last. */
export class TenantLimit {
  readonly #places: number;
  readonly #shareMs: number;
  readonly #common: ConcurrencyLimit;
  readonly #own = new Map<string, ConcurrencyLimit>();

  /** @param shareMs after this time, a tenant's turn counts only against that tenant */
  constructor(places: number, shareMs: number) {
    this.#places = places;
    this.#shareMs = shareMs;
    this.#common = new ConcurrencyLimit(places);
  }

  /** @param tenant undefined for a trusted caller */
  async take(signal: AbortSignal, tenant: string | undefined): Promise<Turn> {
    if (tenant === undefined) return await this.#common.take(signal);
    using taken = new DisposableStack();
    const own = taken.use(
      await this.#own.getOrInsert(tenant, new ConcurrencyLimit(this.#places)).take(signal),
    );
    const common = taken.use(await this.#common.take(signal));
    taken.adopt(
      setTimeout(() => common[Symbol.dispose](), this.#shareMs),
      clearTimeout,
    );
    return Object.assign(taken.move(), { waitedMs: own.waitedMs + common.waitedMs });
  }
}
