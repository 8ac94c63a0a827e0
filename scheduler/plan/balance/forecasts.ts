/** Keeps the forecasts that hosts have made of the moves which the balancer considers. Does no I/O. */

import type { MoveCost } from "./cost.ts";

/** A host measures a container for about a second, so it is not asked more often than this. */
const FRESH_MS = 300_000;

export class HostForecasts {
  readonly #known = new Map<
    string,
    { readonly node: string; readonly atMs: number; readonly cost: MoveCost | undefined }
  >();

  /** @param cost undefined if the host has made none */
  note(containerId: string, node: string, cost: MoveCost | undefined, nowMs: number): void {
    for (const [id, { atMs }] of this.#known) if (nowMs - atMs > FRESH_MS) this.#known.delete(id);
    this.#known.set(containerId, { node, atMs: nowMs, cost });
  }

  /** Returns undefined if the node has not been asked lately. */
  of(containerId: string, node: string, nowMs: number): { readonly cost: MoveCost | undefined } | undefined {
    const known = this.#known.get(containerId);
    return known?.node === node && nowMs - known.atMs <= FRESH_MS ? known : undefined;
  }
}
