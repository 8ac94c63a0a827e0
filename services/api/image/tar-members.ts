/**
 * Splits a tar archive into its members, without copying their content. It knows the sparse files of GNU tar, which
 * tar-stream does not. Strings are byte strings (latin1), because names and attributes need not be UTF-8.
 */

import { GodwitError } from "../../../shared/error.ts";
import { decodePax, type PaxRecords } from "../../../shared/tar/pax.ts";

/** A run of data in a sparse file. */
interface Run {
  readonly offset: number;
  readonly length: number;
}

export interface TarMember {
  readonly name: string;
  /** Type flag, such as "0" for a file and "1" for a hard link. */
  readonly type: string;
  readonly link: string;
  readonly pax: PaxRecords;
  /** The header block that holds the type, the owner and the permissions. */
  readonly block: Buffer;
  /** Size of the content, without its padding. */
  readonly bodyBytes: number;
  /** Only for sparse files. The content consists of the data of all runs, without the holes between them. */
  readonly sparse?: { readonly sizeBytes: number; readonly runs: readonly Run[] };
}

export interface TarPiece {
  /** The bytes as they are in the archive. */
  readonly raw: Buffer;
  /** Set if `raw` is the whole header of a member. Its content follows in the next pieces. */
  readonly member?: TarMember;
  /** True for the content of the last member and its padding. */
  readonly isContent: boolean;
}

export const BLOCK_BYTES = 512;
export const padded = (bytes: number): number => Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
/** Largest size of an extended header or a map of runs. tar-stream has the same limit. */
const MAX_HEADER_BYTES = 4 * 2 ** 20;
/** Largest number of runs that hosts accept in one file (agent/runtime/layer/sparse.ts). */
const MAX_RUNS = 16_384;
const NOTHING = Buffer.alloc(0);
/** PAX headers, long names and long link names of GNU tar. */
const EXTENSIONS = new Set(["x", "L", "K"]);

/**
 * Takes an archive in chunks of any size. From the first header that it cannot read, it passes on the rest
 * unchanged, because the parser that checks the result reports the damage.
 */
export class TarScanner {
  /** The beginning of a header whose end has not arrived yet. */
  #held: Buffer = NOTHING;
  #contentBytes = 0;
  #isLost = false;
  readonly #maxRuns: number;

  constructor(maxRuns = MAX_RUNS) {
    this.#maxRuns = maxRuns;
  }

  *push(chunk: Buffer): Generator<TarPiece, void, undefined> {
    let bytes = this.#held.length === 0 ? chunk : Buffer.concat([this.#held, chunk]);
    this.#held = NOTHING;
    while (bytes.length > 0) {
      const isContent = this.#contentBytes > 0;
      const found = isContent || this.#isLost ? undefined : readMember(bytes, this.#maxRuns);
      if (found === "incomplete") {
        this.#held = bytes;
        return;
      }
      let length = isContent ? Math.min(bytes.length, this.#contentBytes) : bytes.length;
      if (isContent) this.#contentBytes -= length;
      else if (found === undefined) this.#isLost = true;
      else length = found.headerBytes;
      const raw = bytes.subarray(0, length);
      bytes = bytes.subarray(length);
      if (found?.member === undefined) yield { raw, isContent };
      else {
        this.#contentBytes = padded(found.member.bodyBytes);
        yield { raw, member: found.member, isContent };
      }
    }
  }

  /** Returns what is left when the archive ends within a header. */
  rest(): Buffer {
    return this.#held;
  }
}

interface Found {
  readonly headerBytes: number;
  /** Undefined for a block of zeros and for a global header. */
  readonly member?: TarMember;
}

/** Reads the member at the start of `bytes`. Returns undefined when there is none. */
function readMember(bytes: Buffer, maxRuns: number): Found | "incomplete" | undefined {
  let pax: PaxRecords = {};
  let [longName, longLink] = ["", ""];
  for (let at = 0; ;) {
    if (bytes.length < at + BLOCK_BYTES) return "incomplete";
    const block = bytes.subarray(at, at + BLOCK_BYTES);
    const sum = sumOf(block);
    if (sum === 0 && at === 0) return { headerBytes: BLOCK_BYTES };
    if (sum !== numberAt(block, 148, 8)) return undefined;
    const type = block[156] === 0 ? "0" : String.fromCharCode(block[156] ?? 0);
    const bodyBytes = pax["size"] === undefined ? numberAt(block, 124, 12) : Number(pax["size"]);
    if (!Number.isSafeInteger(bodyBytes) || bodyBytes < 0) return undefined;
    const from = at + BLOCK_BYTES;
    if (type === "g" || EXTENSIONS.has(type)) {
      const end = from + padded(bodyBytes);
      if (bodyBytes > MAX_HEADER_BYTES) return undefined;
      if (bytes.length < end) return "incomplete";
      const body = bytes.subarray(from, from + bodyBytes);
      if (type === "g" && at === 0) return { headerBytes: end };
      if (type === "x") pax = decodePax(body);
      if (type === "L") longName = textOf(body);
      if (type === "K") longLink = textOf(body);
      at = end;
      continue;
    }
    const header = {
      name: pax["GNU.sparse.name"] ?? pax["path"] ?? (longName || nameOf(block)),
      link: pax["linkpath"] ?? (longLink || textOf(block.subarray(157, 257))),
      type: type === "0" && nameOf(block).endsWith("/") ? "5" : type,
      pax,
      block,
    };
    const sparse =
      type === "S" ? oldSparse(bytes, at, bodyBytes) : newSparse(bytes, from, bodyBytes, pax, maxRuns);
    if (sparse === "incomplete") return sparse;
    if (sparse === undefined)
      return { headerBytes: from, member: { ...header, bodyBytes: header.type === "5" ? 0 : bodyBytes } };
    const { headerBytes, sizeBytes, runs } = sparse;
    const member = { ...header, type: "0", bodyBytes: sparse.bodyBytes, sparse: { sizeBytes, runs } };
    checkRuns(member, runs, sizeBytes, maxRuns);
    return { headerBytes, member };
  }
}

interface SparseHeader {
  readonly headerBytes: number;
  readonly bodyBytes: number;
  readonly sizeBytes: number;
  readonly runs: readonly Run[];
}

/** Reads GNU's own format: the runs are in the header block and in further blocks after it. */
function oldSparse(bytes: Buffer, at: number, bodyBytes: number): SparseHeader | "incomplete" {
  const header = bytes.subarray(at, at + BLOCK_BYTES);
  const numbers: number[] = [];
  const take = (block: Buffer, from: number, count: number): void => {
    for (let index = 0; index < count * 2; index += 1)
      if (block[from + index * 12] !== 0) numbers.push(numberAt(block, from + index * 12, 12));
  };
  take(header, 386, 4);
  let end = at + BLOCK_BYTES;
  for (let goesOn = header[482] !== 0; goesOn && numbers.length <= 2 * MAX_RUNS; end += BLOCK_BYTES) {
    if (bytes.length < end + BLOCK_BYTES) return "incomplete";
    const block = bytes.subarray(end, end + BLOCK_BYTES);
    take(block, 0, 21);
    goesOn = block[504] !== 0;
  }
  return { headerBytes: end, bodyBytes, sizeBytes: numberAt(header, 483, 12), runs: runsOf(numbers) };
}

/** Reads the PAX formats 0.1 and 1.0. In the latter, the runs are in front of the content. */
function newSparse(
  bytes: Buffer,
  from: number,
  bodyBytes: number,
  pax: PaxRecords,
  maxRuns: number,
): SparseHeader | "incomplete" | undefined {
  const map = pax["GNU.sparse.map"];
  if (map !== undefined) {
    const sizeBytes = Number(pax["GNU.sparse.size"]);
    return { headerBytes: from, bodyBytes, sizeBytes, runs: runsOf(map.split(",").map(Number)) };
  }
  if (pax["GNU.sparse.major"] !== "1" || pax["GNU.sparse.minor"] !== "0") return undefined;
  const numbers: number[] = [];
  let end = from;
  for (let wanted = 1; numbers.length < wanted;) {
    const stop = bytes.indexOf("\n", end);
    const digits = bytes.toString("latin1", end, Math.min(stop < 0 ? bytes.length : stop, end + 32));
    if (stop < 0 && /^\d{0,20}$/.test(digits) && bytes.length < from + bodyBytes) return "incomplete";
    if (stop < 0 || !/^\d{1,20}$/.test(digits)) return undefined;
    numbers.push(Number(digits));
    if (numbers.length === 1) wanted += 2 * Math.min(Number(digits), maxRuns + 1);
    end = stop + 1;
  }
  const mapBytes = padded(end - from);
  if (mapBytes > bodyBytes) return undefined;
  if (bytes.length < from + mapBytes) return "incomplete";
  return {
    headerBytes: from + mapBytes,
    bodyBytes: bodyBytes - mapBytes,
    sizeBytes: Number(pax["GNU.sparse.realsize"]),
    runs: runsOf(numbers.slice(1)),
  };
}

/** Pairs offsets with lengths. GNU tar marks the end of a file with an empty run, which is left out. */
function runsOf(numbers: readonly number[]): Run[] {
  const runs: Run[] = [];
  for (let index = 0; index < numbers.length; index += 2) {
    const length = numbers[index + 1] ?? Number.NaN;
    if (length !== 0) runs.push({ offset: numbers[index] ?? Number.NaN, length });
  }
  return runs;
}

function checkRuns(
  { bodyBytes, name }: TarMember,
  runs: readonly Run[],
  sizeBytes: number,
  maxRuns: number,
): void {
  const shown = JSON.stringify(Buffer.from(name.slice(0, 200), "latin1").toString());
  if (runs.length > maxRuns)
    throw new GodwitError(
      "invalid",
      `the sparse file ${shown} has more than ${maxRuns} runs of data; pack the archive without --sparse`,
    );
  let [end, total] = [0, 0];
  for (const { length, offset } of runs) {
    if (!(offset >= end && length > 0)) end = Number.NaN;
    else end = offset + length;
    total += length;
  }
  if (!(end <= sizeBytes) || total !== bodyBytes || !Number.isSafeInteger(sizeBytes))
    throw new GodwitError("corrupt", `the sparse file ${shown} has a damaged map; pack the archive again`);
}

/** Returns the checksum of a header block, in which its own field counts as blanks; 0 for a block of zeros. */
export function sumOf(block: Buffer): number {
  let sum = 0;
  for (let index = 0; index < BLOCK_BYTES; index += 1)
    if (index < 148 || index >= 156) sum += block[index] ?? 0;
  return sum === 0 && block.readBigUInt64LE(148) === 0n ? 0 : sum + 8 * 0x20;
}

/** Returns a number in octal digits or, for large ones, in binary. NaN means that it is neither. */
function numberAt(block: Buffer, offset: number, length: number): number {
  const first = block[offset] ?? 0;
  if (first === 0x80) return Number(BigInt(`0x${block.toString("hex", offset + 1, offset + length)}`));
  const digits = textOf(block.subarray(offset, offset + length)).trim();
  return /^[0-7]*$/.test(digits) ? Number.parseInt(digits || "0", 8) : Number.NaN;
}

function nameOf(block: Buffer): string {
  const name = textOf(block.subarray(0, 100));
  // Only the format of POSIX has a prefix; GNU's has other fields there.
  const prefix = block[262] === 0 ? textOf(block.subarray(345, 500)) : "";
  return prefix === "" ? name : `${prefix}/${name}`;
}

function textOf(bytes: Buffer): string {
  const end = bytes.indexOf(0);
  return bytes.toString("latin1", 0, end < 0 ? bytes.length : end);
}
