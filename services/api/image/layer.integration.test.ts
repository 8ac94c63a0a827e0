import { expect, test } from "vitest";
import { decompress } from "zstd-napi";
import { compressedLayer } from "./layer.ts";

const MIB = 2 ** 20;

test("compresses a whole layer, in pieces that hold no more memory than they need", async () => {
  async function* zeros(): AsyncGenerator<Buffer> {
    for (let at = 0; at < 64; at += 1) yield await Promise.resolve(Buffer.alloc(MIB));
  }
  const pieces = await Array.fromAsync(compressedLayer({ where: "a layer", open: zeros }));
  const whole = decompress(Buffer.concat(pieces));
  expect(whole.equals(Buffer.alloc(64 * MIB))).toBe(true);
  const held = new Set(pieces.map(({ buffer }) => buffer));
  expect([...held].reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThan(MIB / 2);
});
