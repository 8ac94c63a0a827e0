/** Frees the short-lived buffers of bulk work by calling V8's garbage collector. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Number of bytes moved between two collections. V8 sees only the small handles of buffers, and lets 64 MB and more of
 * them pile up. Collecting the young generation this often takes about 1 ms each time. It is no slower overall, as the
 * reused memory is still in the CPU cache.
 */
const EACH_BYTES = 4 * 1024 * 1024;

type Collect = (options: { type: "minor" | "major" }) => void;
let collect: Collect | undefined;

/** Returns V8's garbage collector as a function, or one that does nothing if it cannot be reached. */
export const findCollect = (): Collect => (collect ??= exposeCollect());

function exposeCollect(): Collect {
  const exposed = (globalThis as { gc?: Collect }).gc;
  if (exposed !== undefined) return exposed;
  // This avoids starting Node with --expose-gc: the flag takes effect in contexts created after it was set.
  setFlagsFromString("--expose-gc");
  const found: unknown = runInNewContext("gc");
  setFlagsFromString("--no-expose-gc");
  return typeof found === "function" ? (found as Collect) : () => {};
}

/** Counts the bytes moved and regularly has the buffers that carried them collected. */
export class GarbageMeter {
  #bytes = 0;

  moved(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes < EACH_BYTES) return;
    this.#bytes = 0;
    findCollect()({ type: "minor" });
  }
}
