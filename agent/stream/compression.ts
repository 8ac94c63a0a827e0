/** Compresses and seals the chunks of a stream, and restores their content. agent/c/bulk/chunk.c does the work. */

import zstd from "zstd-napi/binding.js";

import { GodwitError } from "../../shared/error.ts";
import { Encoding } from "../../proto/gen/godwit/v1/stream.ts";
import { bulkFunction } from "../native/bulk-library.ts";
import { type BulkThreads, WORTH_A_THREAD_BYTES } from "../native/bulk-threads.ts";
import { AES_GCM_TAG_BYTES } from "./aes-gcm.ts";
import { CONTENT_OFFSET } from "./chunk-buffers.ts";
import { chooseForm, type CompressedForm, type Form, type Outlook } from "./form-choice.ts";
import { FormBook } from "./form-costs.ts";
import { type ChunkFields, type DataChunk, encodeChunkFields } from "./frames.ts";
import type { Sealer } from "./sealing.ts";

const sealChunk = bulkFunction(
  "intptr_t godwit_seal_chunk(const void *key, uint64_t number, void *buffer, size_t offset, size_t length, const void *fields, size_t fields_length, void *job)",
);
const unpack = bulkFunction(
  "int godwit_unpack_chunk(const void *payload, size_t size, int is_compressed, const void *map, void *raw, size_t length)",
);
/** Indexes of the fields of `struct job`. */
const JOB = { levels: 0, samplesFirst: 2, restBytes: 3, sizes: 4, ms: 6, start: 8, end: 9 };

/** While a form's recent compression ratio is above this, only a sample of each chunk is tried first. */
const SAMPLE_ABOVE = 0.85;

/** Compression levels of zstd. */
const LEVELS: Readonly<Record<CompressedForm, number>> = { light: -5, dense: 1, denser: 3 };

let sizer: zstd.CCtx | undefined;

/** Returns how many bytes the data takes in the given form. */
export function sizeIn(form: CompressedForm, bytes: Uint8Array): number {
  return (sizer ??= new zstd.CCtx()).compress(
    Buffer.allocUnsafeSlow(zstd.compressBound(bytes.byteLength)),
    bytes,
    LEVELS[form],
  );
}

/** State of the stream that the choice of a form depends on. */
export interface Surroundings extends Pick<Outlook, "linkMsPerByte" | "backlogBytes" | "urgent"> {
  /** The caller has nothing to do until this chunk is sent, so another thread would only delay it. */
  readonly isAwaited: boolean;
  /** The stream is still so short that trying other forms would cost more than they could save. */
  readonly isShort?: boolean;
}

/** Chooses a form for each chunk, and makes a sealed message of it. */
export class ChunkMaker {
  readonly #sealer: Sealer;
  readonly #nowMs: () => number;
  readonly #threads: BulkThreads;
  readonly #book = new FormBook();
  #form: Form = "dense";

  constructor(sealer: Sealer, nowMs: () => number, threads: BulkThreads) {
    this.#sealer = sealer;
    this.#nowMs = nowMs;
    this.#threads = threads;
  }

  /**
   * Makes the next chunk of the stream out of the content at CONTENT_OFFSET of `buffer`, in place. Returns the
   * part of the buffer that the message takes.
   */
  make(
    buffer: Uint8Array,
    fields: ChunkFields,
    surroundings: Surroundings,
  ): Uint8Array | Promise<Uint8Array> {
    const bytes = fields.rawLength;
    if (CONTENT_OFFSET + bytes + AES_GCM_TAG_BYTES > buffer.byteLength)
      throw new RangeError("the buffer is too small for the chunk");
    const threads = this.#threads.count;
    const form = chooseForm({ ...surroundings, bytes, costs: this.#book.costs, threads, before: this.#form });
    this.#form = form;
    const trial = surroundings.isShort ? undefined : this.#book.trial(bytes, this.#nowMs());
    const forms = [...new Set([form, trial])].filter((one) => one !== undefined && one !== "stored");
    const job = new Float64Array(JOB.end);
    for (const [at, one] of forms.entries()) job[JOB.levels + at] = LEVELS[one];
    job[JOB.samplesFirst] = Number(forms.every((one) => this.#book.costs[one].ratio > SAMPLE_ABOVE));
    const { isAwaited, urgent } = surroundings;
    // Encryption alone takes less time than a hand-over to a thread and back.
    const wantsThread = bytes >= WORTH_A_THREAD_BYTES && !isAwaited && (!urgent || forms.length > 0);
    const encoded = encodeChunkFields(fields);
    const { key, number } = this.#sealer.nextChunk();
    const values = [key, number, buffer, CONTENT_OFFSET, bytes, encoded, encoded.byteLength, job];
    return this.#threads.run(wantsThread, sealChunk, values, (length) => {
      if (length < 0) throw new GodwitError("internal", "a chunk could not be compressed and encrypted");
      this.#learn(forms, job);
      const start = job[JOB.start] ?? 0;
      return buffer.subarray(start, start + length);
    });
  }

  #learn(forms: readonly CompressedForm[], job: Float64Array): void {
    if (job[JOB.sizes] === 0) return;
    for (const [at, form] of forms.entries())
      this.#book.measured(form, job[JOB.restBytes] ?? 0, job[JOB.sizes + at] ?? 0, job[JOB.ms + at] ?? 0);
  }
}

/** Whether the payload is the content itself. */
export const isPlain = ({ encoding, zeroMap }: DataChunk): boolean =>
  encoding === Encoding.STORED && zeroMap === undefined;

/**
 * Restores the content of a chunk that `decodeChunk` has checked, into `room`, a buffer of its `rawLength`.
 *
 * @throws GodwitError `corrupt` if the payload does not give that many bytes
 */
export function unpackChunk(
  { encoding, payload, rawLength, zeroMap }: DataChunk,
  room: Uint8Array,
  threads: BulkThreads,
  wantsThread: boolean,
): Uint8Array | Promise<Uint8Array> {
  if (room.byteLength !== rawLength) throw new RangeError("the room does not have the chunk's length");
  if (encoding === Encoding.ZERO) return room.fill(0);
  if (encoding !== Encoding.STORED && encoding !== Encoding.ZSTD)
    throw new GodwitError("corrupt", `migration stream: unknown encoding ${encoding}`);
  const values = [payload, payload.byteLength, Number(encoding === Encoding.ZSTD), zeroMap ?? null];
  return threads.run(wantsThread, unpack, [...values, room, rawLength], (isWhole) => {
    if (isWhole === 0) throw new GodwitError("corrupt", "migration stream: a chunk cannot be decompressed");
    return room;
  });
}
