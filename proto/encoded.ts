/**
 * Encodes protobuf messages with one shared writer. Thousands are encoded each second, and half the cost of a
 * small one is making the writer's buffers.
 */

import { BinaryWriter } from "@bufbuild/protobuf/wire";

interface Encoder<T> {
  encode(message: T, writer: BinaryWriter): BinaryWriter;
}

/** The writer keeps its buffers from one message to the next. Its output is a copy, so it stays valid. */
const writer = new BinaryWriter();

/** An encoded part of a message. */
export interface EncodedPart {
  /**
   * Number and wire type of the field that contains the bytes. Undefined means that the bytes are complete
   * fields themselves.
   */
  readonly tag?: number;
  readonly bytes: Uint8Array;
}

/** Does the same as `encoder.encode(message).finish()` with the shared writer, and appends `parts`. */
export const encoded = <T>(
  encoder: Encoder<T>,
  message: T,
  parts: readonly EncodedPart[] = [],
): Uint8Array => {
  try {
    encoder.encode(message, writer);
    for (const { bytes, tag } of parts)
      if (tag === undefined) writer.raw(bytes);
      else writer.uint32(tag).bytes(bytes);
    return writer.finish();
  } catch (error) {
    // Discard what was written before the failure, so that it does not become part of the next message.
    writer.finish();
    throw error;
  }
};
