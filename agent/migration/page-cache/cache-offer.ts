/** Sends and reads the list of pages that the target of a move has cached. */

import { GodwitError } from "../../../shared/error.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { encodeRecordHeader, type StreamRecord } from "../../stream/records.ts";
import type { ImageSender } from "../../stream/sender.ts";
import { CacheIndex } from "./cache-index.ts";

/** Address space of a process; see page-run.ts. */
const SPACE = /^1-\d{1,19}$/;
/** Largest number of pages that a host may offer: 8 GiB of memory. The page cache never has more. */
const MAX_PAGES = 2 ** 21;
const MAX_BODY_BYTES = 16 * 1024;

/** Sends the list of pages that this host has cached. */
export async function sendOffer(sender: ImageSender, index: CacheIndex): Promise<void> {
  for (const run of index.runs()) {
    const body = index.encode(run);
    const header = { kind: RecordKind.HELD_PAGES, length: body.byteLength, name: run.space };
    await sender.write(Buffer.concat([encodeRecordHeader(header), body]));
  }
  await sender.write(encodeRecordHeader({ kind: RecordKind.END }));
  await sender.finish();
}

/**
 * Reads the list of pages that the other host has cached.
 *
 * @throws GodwitError `corrupt` if the list is malformed
 */
export async function readOffer(records: AsyncIterable<StreamRecord>): Promise<CacheIndex> {
  const index = new CacheIndex();
  let bytes = 0;
  for await (const { header, body } of records) {
    if (header.kind === RecordKind.END) continue;
    if (header.kind !== RecordKind.HELD_PAGES || !SPACE.test(header.name) || header.length > MAX_BODY_BYTES)
      throw new GodwitError("corrupt", "unexpected record in the list of cached pages");
    bytes += header.length;
    if (bytes > MAX_PAGES * 24) throw new GodwitError("corrupt", "the list of cached pages is too long");
    const pieces: Uint8Array[] = [];
    for await (const piece of body) pieces.push(piece);
    if (!index.decode(header.name, Buffer.concat(pieces)))
      throw new GodwitError("corrupt", "the list of cached pages is malformed");
  }
  return index;
}
