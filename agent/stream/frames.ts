/**
 * Encodes and decodes the bytes of a Chunk (proto/godwit/v1/stream.proto). The generated codec is not used:
 * it copies every payload twice.
 */

import { BinaryReader, BinaryWriter, WireType } from "@bufbuild/protobuf/wire";

import { GodwitError } from "../../shared/error.ts";
import { Encoding, encodingFromJSON } from "../../proto/gen/godwit/v1/stream.ts";
import { EMPTY_DIGEST } from "./previous-release.ts";
import { restLength, zeroMapBytes } from "./zero-blocks.ts";

/**
 * The four kinds of message that share the shape of a Chunk:
 * - data: an encoding and a payload;
 * - probe: no encoding and no payload; `sequence` is the next one that the sender would transmit. A probe
 *   asks for a Credit, keeps the stream alive while there is nothing to send, and shows the receiver that
 *   chunks below `sequence` were lost;
 * - abort: no encoding, `last` set, and the reason as payload;
 * - farewell: no encoding, `farewell` set: the sender knows that everything has arrived and will ask no more.
 *
 * These bytes travel sealed (sealing.ts). The sequence of a data frame is the number that it was sealed with.
 */
export type Frame =
  | { readonly kind: "data"; readonly data: DataChunk }
  | ({ readonly kind: "probe" } & Probe)
  | { readonly kind: "abort"; readonly reason: string }
  | { readonly kind: "farewell" };

export interface Probe {
  readonly sequence: number;
  /** The stream carries a blackout's bytes. */
  readonly urgent?: boolean;
  readonly offer?: DirectOffer | undefined;
  /** Number of chunks that the sender asks the receiver to allow; 0 from a sender that does not ask. */
  readonly window?: number;
  /** The sender's clock, which the receiver echoes. */
  readonly stamp?: number | undefined;
}

/** Tells the receiver how it can connect to the sender's host. */
export interface DirectOffer {
  readonly port: number;
  readonly ticket: Uint8Array;
}
export const TICKET_BYTES = 32;

export interface DataChunk {
  readonly encoding: Encoding;
  readonly rawLength: number;
  /** Shares memory with the frame that it was decoded from. */
  readonly payload: Uint8Array;
  readonly last: boolean;
  /** Marks the blocks of zeros that the payload leaves out; see zero-blocks.ts. */
  readonly zeroMap: Uint8Array | undefined;
}

/** Largest amount of raw data that this version's sender puts into one chunk. */
export const CHUNK_BYTES = 512 * 1024;
/** Largest chunk that a receiver accepts, per stream.proto. */
export const MAX_CHUNK_BYTES = 1024 * 1024;
/** Upper limit for all fields of a chunk but its payload. */
export const FRAME_HEAD_BYTES = 192;
const MAX_REASON_BYTES = 1024;
const EMPTY = new Uint8Array(0);
/** A new writer for each frame would cost more than the encoding. */
const writer = new BinaryWriter();

export type ChunkFields = Pick<DataChunk, "last" | "rawLength">;

/** Encodes the fields that do not depend on the encoding. agent/c/bulk/chunk.c adds the others. */
export function encodeChunkFields({ last, rawLength }: ChunkFields): Uint8Array {
  writer.uint32(32).uint32(rawLength);
  if (last) writer.uint32(50).bytes(EMPTY_DIGEST);
  if (last) writer.uint32(56).bool(true);
  return writer.finish();
}

export function encodeProbe({ offer, sequence, stamp, urgent = false, window = 0 }: Probe): Uint8Array {
  writer.uint32(8).uint64(sequence);
  if (urgent) writer.uint32(80).bool(true);
  if (offer !== undefined) writer.uint32(88).uint32(offer.port).uint32(98).bytes(offer.ticket);
  if (window > 0) writer.uint32(320).uint32(window);
  if (stamp !== undefined) writer.uint32(329).double(stamp);
  return writer.finish();
}

export function encodeAbort(reason: string): Uint8Array {
  const text = new TextEncoder().encode(reason).subarray(0, MAX_REASON_BYTES);
  return writer.uint32(56).bool(true).uint32(42).bytes(text).finish();
}

export function encodeFarewell(): Uint8Array {
  return writer.uint32(72).bool(true).finish();
}

const corrupt = (what: string, cause?: unknown): GodwitError =>
  new GodwitError("corrupt", `migration stream: ${what}`, cause === undefined ? {} : { cause });

/** @throws GodwitError `corrupt` for anything that is not a well-formed frame within bounds */
export function decodeChunk(bytes: Uint8Array): Frame {
  let sequence = 0;
  let encoding: Encoding = Encoding.UNSPECIFIED;
  let rawLength = 0;
  let payload: Uint8Array = EMPTY;
  let last = false;
  let farewell = false;
  let urgent = false;
  let port = 0;
  let window = 0;
  let stamp: number | undefined;
  let ticket: Uint8Array = EMPTY;
  let zeroMap: Uint8Array | undefined;
  try {
    const reader = new BinaryReader(bytes);
    while (reader.pos < reader.len) {
      const [field, wireType] = reader.tag();
      if (field === 1 && wireType === WireType.Varint) sequence = Number(reader.uint64());
      else if (field === 3 && wireType === WireType.Varint) encoding = encodingFromJSON(reader.int32());
      else if (field === 4 && wireType === WireType.Varint) rawLength = reader.uint32();
      else if (field === 5 && wireType === WireType.LengthDelimited) payload = reader.bytes();
      else if (field === 7 && wireType === WireType.Varint) last = reader.bool();
      else if (field === 8 && wireType === WireType.LengthDelimited) zeroMap = reader.bytes();
      else if (field === 9 && wireType === WireType.Varint) farewell = reader.bool();
      else if (field === 10 && wireType === WireType.Varint) urgent = reader.bool();
      else if (field === 11 && wireType === WireType.Varint) port = reader.uint32();
      else if (field === 12 && wireType === WireType.LengthDelimited) ticket = reader.bytes();
      else if (field === 40 && wireType === WireType.Varint) window = reader.uint32();
      else if (field === 41 && wireType === WireType.Bit64) stamp = reader.double();
      else reader.skip(wireType);
    }
  } catch (error) {
    throw corrupt("a frame cannot be decoded", error);
  }
  if (!Number.isSafeInteger(sequence)) throw corrupt("a sequence number is out of range");
  if (payload.byteLength > MAX_CHUNK_BYTES) throw corrupt("a payload is larger than 1 MiB");
  if (encoding === Encoding.UNSPECIFIED) {
    if (last)
      return { kind: "abort", reason: new TextDecoder().decode(payload.subarray(0, MAX_REASON_BYTES)) };
    if (farewell) return { kind: "farewell" };
    if (port > 0xffff || ticket.byteLength !== (port === 0 ? 0 : TICKET_BYTES))
      throw corrupt("the offer of a direct link is malformed");
    return {
      kind: "probe",
      sequence,
      urgent,
      window,
      stamp,
      offer: port === 0 ? undefined : { port, ticket },
    };
  }
  if (rawLength > MAX_CHUNK_BYTES) throw corrupt("a chunk is larger than 1 MiB");
  if (zeroMap !== undefined && zeroMap.byteLength !== zeroMapBytes(rawLength))
    throw corrupt("a zero map has the wrong length");
  if (
    encoding === Encoding.STORED &&
    payload.byteLength !== (zeroMap === undefined ? rawLength : restLength(zeroMap, rawLength))
  )
    throw corrupt("a stored chunk is cut short");
  if (encoding === Encoding.ZERO && payload.byteLength !== 0) throw corrupt("a zero chunk has a payload");
  return { kind: "data", data: { encoding, rawLength, payload, last, zeroMap } };
}
