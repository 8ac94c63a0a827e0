/** Decompresses image layers (zstd). */

import zstd from "zstd-napi/binding.js";

import { GodwitError } from "../../../shared/error.ts";

/**
 * Yields the decompressed data. The caller may keep the pieces.
 * @throws GodwitError `corrupt` when the data is not zstd or is cut short
 */
export async function* decompress(
  compressed: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const context = new zstd.DCtx();
  const pieceBytes = zstd.dStreamOutSize();
  let hint = 0;
  for await (const chunk of compressed) {
    let source = chunk;
    for (let full = false; source.byteLength > 0 || full;) {
      const piece = Buffer.allocUnsafeSlow(pieceBytes);
      let [produced, consumed] = [0, 0];
      try {
        [hint, produced, consumed] = context.decompressStream(piece, source);
      } catch (error) {
        throw new GodwitError("corrupt", "the image layer's zstd data is damaged; import the image again", {
          cause: error,
        });
      }
      source = source.subarray(consumed);
      // At the end of a frame the decoder has no more output, even if the piece is full. If it were called
      // again, it would expect the next frame's header.
      full = produced === pieceBytes && hint !== 0;
      if (produced > 0) yield piece.subarray(0, produced);
    }
  }
  if (hint !== 0) throw new GodwitError("corrupt", "the image layer is truncated; import the image again");
}
