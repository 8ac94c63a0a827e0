/** Buffers records while another part of a copy uses the stream, so that they can be produced meanwhile. */

import { quietResolvers } from "../../../shared/async/quiet-resolvers.ts";
import type { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { writePieces } from "../../stream/record-writer.ts";
import type { TreeSink } from "./tree-copy.ts";

/** The producer waits when this much is buffered. */
const MAX_BYTES = 32 * 1024 * 1024;

export class HeldRecords implements TreeSink, Disposable {
  readonly copiesBodies = true;
  readonly #writer: Pick<TreeSink, "write">;
  readonly #mostBytes: number;
  /** Undefined while records pass through. */
  #held: Parameters<TreeSink["write"]>[] | undefined;
  #bytes = 0;
  #released = quietResolvers();

  constructor(writer: Pick<TreeSink, "write">, mostBytes = MAX_BYTES) {
    this.#writer = writer;
    this.#mostBytes = mostBytes;
  }

  hold(): void {
    [this.#held, this.#bytes, this.#released] = [[], 0, quietResolvers()];
  }

  /** Writes what was held. Later records pass through. */
  async release(): Promise<void> {
    // The list may grow meanwhile.
    for (const record of this.#held ?? []) await this.#writer.write(...record);
    this.#held = undefined;
    this.#released.resolve();
  }

  async write(kind: RecordKind, body: Uint8Array, name = ""): Promise<void> {
    if (this.#held === undefined) return await this.#writer.write(kind, body, name);
    this.#held.push([kind, Buffer.from(body), name]);
    if ((this.#bytes += body.byteLength) > this.#mostBytes) await this.#released.promise;
  }

  writePieces(...piecewise: Parameters<TreeSink["writePieces"]>): Promise<number> {
    return writePieces(this, ...piecewise);
  }

  /** Fails a producer whose records were never released, so that it closes its files. */
  [Symbol.dispose](): void {
    this.#released.reject(new Error("the copy has ended"));
  }
}
