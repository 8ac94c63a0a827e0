/** Reads the bodies of a stream's records. */

import { GodwitError } from "../../shared/error.ts";
import type { StreamRecord } from "./records.ts";

const MAX_COLLECTED_BYTES = 64 * 1024 * 1024;

/** Joins the body of a record with those of the following ones of its kind, up to the empty one. */
export async function* joinedBodies(
  first: StreamRecord,
  rest: AsyncIterator<StreamRecord>,
): AsyncGenerator<Uint8Array, void, undefined> {
  for (let record = first; record.header.length > 0;) {
    yield* record.body;
    const next = await rest.next();
    if (next.done === true || next.value.header.kind !== first.header.kind)
      throw new GodwitError("corrupt", "the stream ended in the middle of the container's files");
    record = next.value;
  }
}

export async function collect(
  body: AsyncIterable<Uint8Array>,
  maxBytes = MAX_COLLECTED_BYTES,
): Promise<Buffer> {
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const piece of body) {
    bytes += piece.byteLength;
    if (bytes > maxBytes) throw new GodwitError("corrupt", "a record of the stream is too long");
    pieces.push(piece);
  }
  return Buffer.concat(pieces);
}
