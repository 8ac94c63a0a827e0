/** Tells the target of a move which parts of the container's files are cached here; see runtime/container/cache-warming.ts. */

import { textOf } from "../../../shared/programs/command.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { addAbortListener } from "node:events";

import { Program } from "../../native/program.ts";
import { MAX_LIST_BYTES, WARM_PROGRAM, warmTreesOf } from "../../runtime/container/cache-warming.ts";
import type { Copy } from "../copy/copy-job.ts";

/** A move waits this long for the end of the list, and then sends what it has. */
const PATIENCE_MS = 3_000;
/** After a longer copy, the list is made again. */
const FRESH_MS = 60_000;
/** A shorter list is not sent: the container would read those pages itself before the target had started to prefetch them. */
const FEWEST_PAGES = 64;
/** The size of `struct run` in agent/c/warm/warm.h, and the offsets of its fields. */
const Run = { bytes: 16, pages: 8, pathBytes: 14 } as const;

function isWorthSending(list: Buffer): boolean {
  let pages = 0;
  for (let at = 0; at + Run.bytes <= list.length; at += Run.bytes + list.readUInt16LE(at + Run.pathBytes))
    if ((pages += list.readUInt32LE(at + Run.pages)) >= FEWEST_PAGES) return true;
  return false;
}

/** Lists the cached files in the background during the copy, starting in the constructor. */
export class CachedFiles implements Disposable {
  readonly #copy: Copy;
  readonly #stop = new AbortController();
  #list: Promise<Buffer> | undefined;
  #listedAt = Infinity;

  constructor(copy: Copy) {
    this.#copy = copy;
    if (copy.purpose.kind === "move") this.#list = this.#make();
  }

  /** Call this before the last rounds, so that sending the list does not lengthen the freeze. */
  async send(): Promise<void> {
    if (this.#list === undefined) return;
    if (performance.now() - this.#listedAt > FRESH_MS) this.#list = this.#make();
    using _timer = setTimeout(() => this.#stop.abort(), PATIENCE_MS);
    const list = await this.#list;
    if (isWorthSending(list)) await this.#copy.writer.write(RecordKind.CACHED_FILES, list);
  }

  /** Never rejects: the list is an optimization, and must not fail the move. */
  async #make(): Promise<Buffer> {
    const { host, order, record, runtime, signal } = this.#copy;
    const pieces: Buffer[] = [];
    let bytes = 0;
    try {
      const words = ["list", ...warmTreesOf(record.spec, runtime.paths)];
      await using lister = new Program([WARM_PROGRAM, ...words], ["ignore", "pipe", "pipe"]);
      using _ = addAbortListener(AbortSignal.any([signal, this.#stop.signal]), () => lister.kill());
      const complaint = textOf(lister.pipe(2));
      for await (const piece of lister.pipe(1) as AsyncIterable<Buffer>) {
        if ((bytes += piece.length) > MAX_LIST_BYTES) throw new RangeError("the list is too long");
        pieces.push(piece);
      }
      if ((await lister.exited) !== 0) throw new Error((await complaint) || "the lister was killed");
    } catch (err) {
      if (this.#list !== undefined && !signal.aborted)
        host.logger.warn({ err, migration: order.id }, "could not list all cached files; some arrive cold");
    }
    this.#listedAt = performance.now();
    return Buffer.concat(pieces);
  }

  [Symbol.dispose](): void {
    this.#list = undefined;
    this.#stop.abort();
  }
}
