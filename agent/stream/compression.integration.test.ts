import { randomBytes } from "node:crypto";
import { constants, zstdCompressSync } from "node:zlib";

import fc from "fast-check";
import { describe, expect, test } from "vitest";

import { Encoding } from "../../proto/gen/godwit/v1/stream.ts";
import { BulkThreads } from "../native/bulk-threads.ts";
import { AES_GCM_TAG_BYTES } from "./aes-gcm.ts";
import { BUFFER_BYTES, CONTENT_OFFSET } from "./chunk-buffers.ts";
import { ChunkMaker, type Surroundings, unpackChunk } from "./compression.ts";
import { CHUNK_BYTES, type DataChunk, decodeChunk } from "./frames.ts";
import { Opener, readSealed, SealedKind, Sealer } from "./sealing.ts";

const CHUNKS = 40;
const SLOW_LINK = { linkMsPerByte: 1000 / 10e6, backlogBytes: 0, urgent: false, isAwaited: false };
const FAST_LINK = { ...SLOW_LINK, linkMsPerByte: undefined, urgent: true };
const KEY = randomBytes(32);

const filled = (value: (index: number) => Buffer): Buffer => {
  const values: Buffer[] = [];
  for (let bytes = 0, index = 0; bytes < CHUNKS * CHUNK_BYTES; index += 1) {
    const made = value(index);
    values.push(made);
    bytes += made.byteLength;
  }
  return Buffer.concat(values).subarray(0, CHUNKS * CHUNK_BYTES);
};

/** Contents like those of a Redis: each value has a header of its own. */
const CONTENTS: Readonly<Record<string, Buffer>> = {
  "one text over and over": filled((index) =>
    Buffer.concat([
      randomBytes(16),
      Buffer.from(String(index).padStart(8, "0").repeat(512)),
      Buffer.alloc(1_000),
    ]),
  ),
  "records of a table": filled((index) =>
    Buffer.from(
      `{"id":${index},"name":"user-${(index * 7919) % 100_003}","score":${Math.sqrt(index)},"since":"2026-0${index % 9}"}`,
    ),
  ),
  "random bytes": filled(() => randomBytes(4_096)),
};

/** Returns a function that makes a chunk, checks that it gives the same content again, and returns it. */
function roundTrips(count: number): (raw: Buffer, surroundings: Surroundings) => Promise<DataChunk> {
  let nowMs = 0;
  const threads = new BulkThreads(count);
  const maker = new ChunkMaker(new Sealer(KEY), () => (nowMs += 20), threads);
  return async (raw, surroundings) => {
    const buffer = Buffer.alloc(BUFFER_BYTES, 0xff);
    raw.copy(buffer, CONTENT_OFFSET);
    const fields = { rawLength: raw.byteLength, last: true };
    const message = readSealed(await maker.make(buffer, fields, surroundings))!;
    const sealed = Buffer.from(message.bytes);
    const content = new Opener(KEY).open(message)!;
    expect(sealed.equals(new Sealer(KEY).seal(SealedKind.chunk, message.number, content))).toBe(true);
    const frame = decodeChunk(content);
    if (frame.kind !== "data") throw new Error("this is no data");
    expect(frame.data).toMatchObject(fields);
    expect(raw.equals(await unpackChunk(frame.data, Buffer.alloc(raw.byteLength, 0xff), threads, true))).toBe(
      true,
    );
    return frame.data;
  };
}

describe.each([0, 1])("compression with %i additional threads", (threads) => {
  test.each(Object.entries(CONTENTS))(
    "sends hardly more than zstd needs for all data in one piece: %s",
    async (_, content) => {
      const trip = roundTrips(threads);
      let sent = 0;
      for (let offset = 0; offset < content.byteLength; offset += CHUNK_BYTES)
        sent += (await trip(content.subarray(offset, offset + CHUNK_BYTES), SLOW_LINK)).payload.byteLength;
      const params = { [constants.ZSTD_c_compressionLevel]: 3 };
      expect(sent).toBeLessThan(zstdCompressSync(content, { params }).byteLength * 1.1);
    },
  );

  test("sends chunks that do not shrink as they are, even during a trial", async () => {
    const trip = roundTrips(threads);
    for (let chunk = 0; chunk < 20; chunk += 1)
      expect((await trip(randomBytes(CHUNK_BYTES), SLOW_LINK)).encoding).toBe(Encoding.STORED);
  });
});

test("any mix of zeros, text and noise comes back, and blocks of zeros are not sent", async () => {
  const fill = fc.constantFrom(Buffer.of(0), Buffer.from("text "), randomBytes(9_000));
  const part = fc.tuple(fc.nat(9_000), fill).map(([bytes, one]) => Buffer.alloc(bytes, one));
  const link = fc.constantFrom<Surroundings>(SLOW_LINK, FAST_LINK);
  await fc.assert(
    fc.asyncProperty(fc.array(part, { maxLength: 12 }), link, async (parts, surroundings) => {
      await roundTrips(0)(Buffer.concat(parts), surroundings);
    }),
  );
  const sparse = Buffer.concat([randomBytes(1_024), Buffer.alloc(5_000)]);
  expect((await roundTrips(0)(sparse, FAST_LINK)).payload).toHaveLength(1_024);
  expect((await roundTrips(0)(Buffer.alloc(5_000), FAST_LINK)).encoding).toBe(Encoding.ZERO);
});

test.each([
  ["is no zstd", Buffer.from("no zstd")],
  ["gives too little", zstdCompressSync(Buffer.alloc(99))],
  ["gives too much", zstdCompressSync(Buffer.alloc(101))],
])("a payload that %s is corrupt", (_, payload) => {
  const chunk = { encoding: Encoding.ZSTD, payload, rawLength: 100 } as unknown as DataChunk;
  expect(() => unpackChunk(chunk, Buffer.alloc(100), new BulkThreads(0), false)).toThrow(
    "cannot be decompressed",
  );
});

test("a message with any changed byte does not open", () => {
  const message = new Sealer(KEY).seal(SealedKind.chunk, 7, Buffer.from("content"));
  for (let at = 1; at < message.byteLength; at += 1) {
    const bytes = message.with(at, message[at]! ^ 1);
    expect(new Opener(KEY).open({ kind: SealedKind.chunk, number: 7, bytes })).toBeUndefined();
  }
  expect(new Opener(KEY).open(readSealed(message)!)).toHaveLength(message.byteLength - 9 - AES_GCM_TAG_BYTES);
});
