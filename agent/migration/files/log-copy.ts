/** Sends a container's log in the stream of a copy. */

import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { logRange, readLog } from "../../shim/log-store.ts";
import type { RecordWriter } from "../../stream/record-writer.ts";

/** Sends what is still kept of the container's log, from offset `from` on. */
export async function sendLog(
  writer: RecordWriter,
  dir: string,
  from: number,
): Promise<{ startOffset: number; endOffset: number }> {
  const range = await logRange(dir);
  let offset = Math.max(range.startOffset, from);
  while (offset < range.endOffset) {
    const piece = await readLog(dir, offset);
    if (piece.data.length === 0) break;
    await writer.write(RecordKind.LOG, piece.data, String(piece.offset));
    offset = piece.offset + piece.data.length;
  }
  return { startOffset: range.startOffset, endOffset: offset };
}
