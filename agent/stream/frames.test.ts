import * as fc from "fast-check";
import { expect, test } from "vitest";

import { GodwitError } from "../../shared/error.ts";
import { Chunk, Encoding } from "../../proto/gen/godwit/v1/stream.ts";
import {
  type DataChunk,
  MAX_CHUNK_BYTES,
  decodeChunk,
  encodeAbort,
  encodeFarewell,
  encodeProbe,
} from "./frames.ts";
import { encodeChunk } from "./testing/chunks.ts";

const frameOf = (head: Omit<DataChunk, "payload">, payload: Uint8Array): Uint8Array =>
  encodeChunk({ ...head, payload });

const chunk = fc
  .record({
    payload: fc.uint8Array({ maxLength: 300 }),
    last: fc.boolean(),
  })
  .map(({ last, ...rest }) => ({
    head: {
      encoding: Encoding.STORED,
      rawLength: rest.payload.byteLength,
      last,
      zeroMap: undefined,
    },
    payload: rest.payload,
  }));

test("a data chunk is decoded as it was encoded", () => {
  fc.assert(
    fc.property(chunk, ({ head, payload }) => {
      const decoded = decodeChunk(frameOf(head, payload));
      expect(decoded).toEqual({ kind: "data", data: { ...head, payload } });
    }),
  );
});

test("a data chunk is encoded as a Chunk of stream.proto", () => {
  const payload = Uint8Array.of(1, 2, 3);
  const head = {
    encoding: Encoding.STORED,
    rawLength: 3,
    last: false,
    zeroMap: undefined,
  };
  const expected = { encoding: Encoding.STORED, rawLength: 3, last: false };
  expect(Chunk.decode(frameOf(head, payload))).toMatchObject({
    ...expected,
    payload: Buffer.from(payload),
  });
  expect(
    decodeChunk(Chunk.encode(Chunk.fromPartial({ ...expected, payload: Buffer.from(payload) })).finish()),
  ).toEqual({ kind: "data", data: { ...head, payload } });
});

test("only the last chunk has a digest, the one that a receiver of 0.4 expects without checksums", () => {
  const head = { encoding: Encoding.ZERO, rawLength: 1, zeroMap: undefined };
  const digestOf = (last: boolean): string =>
    Buffer.from(Chunk.decode(frameOf({ ...head, last }, Uint8Array.of())).digest).toString("hex");
  expect(digestOf(false)).toBe("");
  expect(digestOf(true)).toBe("e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
});

test("a probe, an abort and a farewell are decoded as they were encoded", () => {
  for (const probe of [
    { sequence: 0, urgent: false, window: 0 },
    {
      sequence: 2 ** 40,
      urgent: true,
      window: 192,
      stamp: 1234.5,
      offer: { port: 4223, ticket: new Uint8Array(32).fill(5) },
    },
  ])
    expect(decodeChunk(encodeProbe(probe))).toEqual({ kind: "probe", ...probe });
  expect(decodeChunk(encodeAbort("no room"))).toEqual({ kind: "abort", reason: "no room" });
  expect(decodeChunk(encodeAbort("x".repeat(5000)))).toMatchObject({ kind: "abort" });
  expect(decodeChunk(encodeFarewell())).toEqual({ kind: "farewell" });
});

test.each([
  ["a stored chunk cut short", { encoding: Encoding.STORED, rawLength: 2, payload: Buffer.alloc(1) }],
  [
    "a map of zeros of another length",
    { encoding: Encoding.STORED, rawLength: 2, payload: Buffer.alloc(2), zeroBlocks: Buffer.alloc(9) },
  ],
  [
    "a payload that does not match its map of zeros",
    {
      encoding: Encoding.STORED,
      rawLength: 2048,
      payload: Buffer.alloc(2048),
      zeroBlocks: Buffer.alloc(1, 1),
    },
  ],
  ["an offer without a ticket", { directPort: 4223 }],
  ["an offer of no port", { directPort: 65_536, directTicket: Buffer.alloc(32) }],
  ["zeros with a payload", { encoding: Encoding.ZERO, rawLength: 1, payload: Buffer.alloc(1) }],
  ["zeros beyond 1 MiB", { encoding: Encoding.ZERO, rawLength: MAX_CHUNK_BYTES + 1 }],
  ["a payload beyond 1 MiB", { encoding: Encoding.ZSTD, payload: Buffer.alloc(MAX_CHUNK_BYTES + 1) }],
])("a malformed chunk is refused: %s", (_, fields) => {
  expect(() => decodeChunk(Chunk.encode(Chunk.fromPartial(fields)).finish())).toThrow(GodwitError);
});

test("a chunk of any bytes is either decoded or refused as `corrupt`", () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      const outcome = ((): unknown => {
        try {
          return decodeChunk(bytes);
        } catch (error) {
          return error instanceof GodwitError && error.code === "corrupt" ? { kind: "corrupt" } : error;
        }
      })();
      expect(outcome).toMatchObject({ kind: expect.stringMatching(/^(data|probe|abort|farewell|corrupt)$/) });
    }),
  );
});
