/** Shares the memory for large windows among the streams of a host, in one direction. Does no I/O. */

import { LEAST_CHUNKS, MOST_CHUNKS } from "./window-size.ts";

export interface WindowShare extends Disposable {
  /** Returns how many of the wanted chunks the stream may hold. That changes with the other streams, so ask often. */
  claim(wantedChunks: number): number;
}

export class WindowShares {
  /** The chunks that each stream wants beyond the least window, which it has in any case. */
  readonly #extras = new Map<WindowShare, number>();

  join(): WindowShare {
    const share: WindowShare = {
      claim: (wantedChunks) => {
        const extra = Math.min(wantedChunks, MOST_CHUNKS) - LEAST_CHUNKS;
        if (this.#extras.has(share)) this.#extras.set(share, Math.max(0, extra));
        if (extra <= 0) return LEAST_CHUNKS;
        const all = this.#extras.values().reduce((sum, one) => sum + one, 0);
        return LEAST_CHUNKS + Math.floor(extra * Math.min(1, (MOST_CHUNKS - LEAST_CHUNKS) / all));
      },
      [Symbol.dispose]: () => void this.#extras.delete(share),
    };
    this.#extras.set(share, 0);
    return share;
  }
}
