/** Frees the short-lived buffers of migration streams by calling V8's garbage collector. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/**
 * Number of bytes moved between two collections. Moving a gigabyte through NATS leaves about three gigabytes of
 * short-lived receive and send buffers. V8 sees only their small handles and lets 64 MB and more of them pile up:
 * an agent that receives was measured to peak at 204 MB. Collecting the young generation every 4 MiB (about 1 ms
 * each) lowers the peak to 143 MB. It is no slower, as the reused memory is still in the processor's cache.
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
