/** Fuzzes decrypted chunks of the migration stream between agents. */

import { zstdCompressSync } from "node:zlib";

import { BulkThreads } from "../../../agent/native/bulk-threads.ts";
import { unpackChunk } from "../../../agent/stream/compression.ts";
import {
  type DataChunk,
  decodeChunk,
  encodeAbort,
  encodeFarewell,
  encodeProbe,
  MAX_CHUNK_BYTES,
} from "../../../agent/stream/frames.ts";
import { encodeChunk } from "../../../agent/stream/testing/chunks.ts";
import { Encoding } from "../../../proto/gen/godwit/v1/stream.ts";
import { holds, readOrRefuse, sameText, type Target } from "../target.ts";

const NO_THREADS = new BulkThreads(0);

const chunk = (fields: Partial<DataChunk>, payload: Uint8Array): Uint8Array =>
  encodeChunk({
    encoding: Encoding.STORED,
    rawLength: payload.byteLength,
    last: false,
    zeroMap: undefined,
    payload,
    ...fields,
  });

export const target: Target = {
  check: (input) => {
    const frame = readOrRefuse(() => decodeChunk(input));
    if (frame?.kind !== "data") return;
    const { data } = frame;
    sameText(
      decodeChunk(Buffer.from(encodeChunk(data))),
      decodeChunk(Buffer.from(input)),
      "what is written of a frame is the same frame",
    );
    holds(data.rawLength <= MAX_CHUNK_BYTES, "a chunk takes no more than 1 MiB");
    const room = Buffer.alloc(data.rawLength + 2, 0xa5);
    void readOrRefuse(() => unpackChunk(data, room.subarray(1, -1), NO_THREADS, false));
    holds(room[0] === 0xa5 && room.at(-1) === 0xa5, "a chunk stays within the length that it announces");
  },
  seeds: () => {
    const text = Buffer.from("what a container has in its memory ".repeat(20));
    return [
      encodeProbe({ sequence: 77, urgent: true, offer: { port: 4_223, ticket: Buffer.alloc(32, 1) } }),
      encodeAbort("refused: the budget"),
      encodeFarewell(),
      chunk({}, text),
      chunk({ last: true }, text),
      chunk({ encoding: Encoding.ZERO, rawLength: 65_536 }, Buffer.alloc(0)),
      chunk({ rawLength: 2_048 + text.byteLength, zeroMap: Uint8Array.of(3) }, text),
      chunk({ encoding: Encoding.ZSTD, rawLength: text.byteLength }, zstdCompressSync(text)),
    ];
  },
};
