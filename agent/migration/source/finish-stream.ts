/** Completes the stream of a copied container. */

import { CheckpointDescription, RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import type { ImageSender } from "../../stream/sender.ts";
import type { RecordWriter } from "../../stream/record-writer.ts";

/**
 * Sends the last records. Calls `sent` with "maybe" when the target may have everything, whatever this host
 * learns about it, and with "yes" when the target has acknowledged everything.
 */
export async function finishStream(
  writer: RecordWriter,
  sender: ImageSender,
  description: CheckpointDescription,
  { signal, sent }: { readonly signal: AbortSignal; readonly sent: (state: "maybe" | "yes") => void },
): Promise<void> {
  await writer.write(RecordKind.DESCRIPTION, CheckpointDescription.encode(description).finish());
  await writer.end();
  signal.throwIfAborted();
  sent("maybe");
  await sender.finish();
  sent("yes");
}
