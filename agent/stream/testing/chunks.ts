/** Encodes chunks field by field, for tests. */

import { BinaryWriter } from "@bufbuild/protobuf/wire";

import { encodingToNumber } from "../../../proto/gen/godwit/v1/stream.ts";
import { type DataChunk, encodeChunkFields } from "../frames.ts";

export function encodeChunk(chunk: DataChunk): Uint8Array {
  const writer = new BinaryWriter().raw(encodeChunkFields(chunk));
  writer.uint32(24).int32(encodingToNumber(chunk.encoding));
  if (chunk.zeroMap !== undefined) writer.uint32(66).bytes(chunk.zeroMap);
  return writer.uint32(42).bytes(chunk.payload).finish();
}
