/** Parses the header of a tar's member, in the formats of POSIX and of GNU tar. Pure. */

import { GodwitError } from "../error.ts";
import { quotedName } from "../text/byte-string.ts";
import {
  BLOCK_BYTES,
  checksumOf,
  EMPTY_SUM,
  FIELDS,
  type MemberType,
  numberIn,
  paddingOf,
  textIn,
  TYPE_FLAGS,
} from "./block.ts";
import { decodePax, type PaxRecords } from "./pax.ts";
import { isSparseMap, pairsOf, type Segment } from "./sparse.ts";

/** Strings are byte strings. Of the numbers only the sizes are checked; the others may be NaN. */
export interface TarHeader {
  readonly name: string;
  readonly type: MemberType | "unknown";
  readonly linkName: string;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** The PAX record "mtime" may have a more exact time. */
  readonly mtimeSeconds: number;
  readonly major: number;
  readonly minor: number;
  /** Size of the body, without its padding. */
  readonly bodyBytes: number;
  readonly pax: PaxRecords;
  /** The member's own header block, which keeps its whole chunk of the archive in memory. */
  readonly block: Buffer;
  /** Only GNU's sparse files have this. Their body consists of the runs, without the holes between them. */
  readonly sparse?: { readonly sizeBytes: number; readonly runs: readonly Segment[] };
}

/** A parser yields the number of bytes that it needs next, and is resumed with them. */
export type Parser<T> = Generator<number, T, Buffer>;

export interface Archive {
  /** Largest number of runs in a sparse file. */
  readonly maxRuns: number;
  /** The records of the latest global header. */
  globals?: PaxRecords;
}

/** These two bound the memory that a hostile archive can take. */
const MAX_EXTENSION_BYTES = 4 * 2 ** 20;
const MAX_EXTENSIONS = 8;
/** These flags mark PAX headers (x, g), and GNU's long names (L, N) and link targets (K). */
const EXTENSIONS = new Set("xgLNK");
const TYPES = new Map<string, MemberType>([
  ...Object.entries(TYPE_FLAGS).map(([type, flag]) => [flag, type as MemberType] as const),
  // These mark a file of the oldest archivers, a contiguous one and a sparse one.
  ...["", "7", "S"].map((flag) => [flag, "file"] as const),
]);

const corrupt = (why: string): GodwitError => new GodwitError("corrupt", why);

/** Returns undefined for a block of zeros and for a global header. */
export function* parseHeader(archive: Archive): Parser<TarHeader | undefined> {
  let pax: PaxRecords = {};
  const long = { name: "", linkName: "" };
  for (let extensions = 0; extensions <= MAX_EXTENSIONS; extensions += 1) {
    const block = yield BLOCK_BYTES;
    const sum = checksumOf(block);
    if (sum === EMPTY_SUM && extensions === 0) return undefined;
    if (sum !== numberIn(block, FIELDS.checksum)) throw corrupt("a header has a wrong checksum");
    if (!["ustar", "ustar  "].includes(textIn(block, FIELDS.magic)))
      throw corrupt("a header has an unknown format");
    const flag = textIn(block, FIELDS.flag);
    if (!EXTENSIONS.has(flag)) return yield* withRuns(headerOf(block, pax, long), archive);
    const bytes = sizeOf(block);
    if (bytes > MAX_EXTENSION_BYTES) break;
    const body = bytes === 0 ? Buffer.alloc(0) : (yield bytes + paddingOf(bytes)).subarray(0, bytes);
    // Global records apply only to members with PAX records of their own, to match how earlier versions read them.
    if (flag === "x") pax = { ...archive.globals, ...decodePax(body) };
    else if (flag === "g") archive.globals = decodePax(body);
    else long[flag === "K" ? "linkName" : "name"] = textIn(body, [0, bytes]);
    if (flag === "g" && extensions === 0) return undefined;
  }
  throw corrupt("a header is too large");
}

function sizeOf(block: Buffer, record?: string): number {
  const bytes = record ? Number.parseInt(record, 10) : numberIn(block, FIELDS.size);
  if (!Number.isSafeInteger(bytes) || bytes < 0) throw corrupt("the size of a tar entry is not a number");
  return bytes;
}

function headerOf(block: Buffer, pax: PaxRecords, long: Pick<TarHeader, "name" | "linkName">): TarHeader {
  const prefix = textIn(block, FIELDS.magic) === "ustar" ? textIn(block, FIELDS.prefix) : "";
  const name =
    pax["GNU.sparse.name"] ||
    pax["path"] ||
    long.name ||
    (prefix && `${prefix}/`) + textIn(block, FIELDS.name);
  const type = TYPES.get(textIn(block, FIELDS.flag)) ?? "unknown";
  const bytes = sizeOf(block, pax["size"]);
  return {
    name,
    // Old archivers mark a folder only by a slash.
    type: type === "file" && bytes === 0 && name.endsWith("/") ? "directory" : type,
    linkName: pax["linkpath"] || long.linkName || textIn(block, FIELDS.linkName),
    mode: numberIn(block, FIELDS.mode),
    uid: Number(pax["uid"] ?? numberIn(block, FIELDS.uid)),
    gid: Number(pax["gid"] ?? numberIn(block, FIELDS.gid)),
    mtimeSeconds: numberIn(block, FIELDS.mtime),
    major: numberIn(block, FIELDS.major),
    minor: numberIn(block, FIELDS.minor),
    // Some archivers give a folder a size, but no body follows.
    bodyBytes: type === "directory" ? 0 : bytes,
    pax,
    block,
  };
}

interface SparseMap {
  /** Offsets and lengths alternate. */
  readonly numbers: readonly number[];
  readonly sizeBytes: number;
  readonly bodyBytes: number;
}

/** Completes the header of a sparse file, in GNU's own format or in its PAX formats 0.1 and 1.0. */
function* withRuns(header: TarHeader, { maxRuns }: Archive): Parser<TarHeader> {
  const { block, name, pax } = header;
  const numbers = pax["GNU.sparse.map"]?.split(",").map(Number);
  let map: SparseMap;
  if (textIn(block, FIELDS.flag) === "S") map = yield* mapInBlocks(header, maxRuns);
  else if (numbers !== undefined) map = { ...header, numbers, sizeBytes: Number(pax["GNU.sparse.size"]) };
  else if (pax["GNU.sparse.major"] === "1" && pax["GNU.sparse.minor"] === "0")
    map = yield* mapInBody(header, maxRuns);
  else return header;
  const { bodyBytes, sizeBytes } = map;
  // An empty run marks the end of the file.
  const runs = pairsOf(map.numbers).filter(({ length }) => length !== 0);
  if (runs.length > maxRuns)
    throw new GodwitError(
      "invalid",
      `the sparse file ${quotedName(name)} has more than ${maxRuns} runs of data; pack the archive without --sparse`,
    );
  if (!isSparseMap(runs, sizeBytes, bodyBytes)) throw damagedMap(name);
  return { ...header, type: "file", bodyBytes, sparse: { sizeBytes, runs } };
}

const damagedMap = (name: string): GodwitError =>
  corrupt(`the sparse file ${quotedName(name)} has a damaged map; pack the archive again`);

/** The header block has 4 runs and each further block 21. The byte after them says whether another block follows. */
function* mapInBlocks({ block, bodyBytes }: TarHeader, maxRuns: number): Parser<SparseMap> {
  const numbers: number[] = [];
  const take = (from: Buffer, start: number, end: number): boolean => {
    for (let at = start; at < end; at += 12) numbers.push(numberIn(from, [at, 12]));
    return from[end] !== 0 && numbers.length <= 2 * maxRuns;
  };
  for (let goesOn = take(block, 386, 482); goesOn;) goesOn = take(yield BLOCK_BYTES, 0, 504);
  return { numbers, bodyBytes, sizeBytes: numberIn(block, [483, 12]) };
}

/** The first blocks of the body have a number on each line: the count of runs, and then the runs. */
function* mapInBody({ bodyBytes, name, pax }: TarHeader, maxRuns: number): Parser<SparseMap> {
  const numbers: number[] = [];
  let [text, leftBytes] = ["", bodyBytes];
  while (numbers.length <= 2 * Math.min(numbers[0] ?? 0, maxRuns + 1)) {
    const [line] = /^\d{1,20}\n/.exec(text) ?? [];
    if (line !== undefined) {
      numbers.push(Number(line));
      text = text.slice(line.length);
    } else if (/^\d{0,20}$/.test(text) && leftBytes >= BLOCK_BYTES) {
      text += (yield BLOCK_BYTES).toString("latin1");
      leftBytes -= BLOCK_BYTES;
    } else throw damagedMap(name);
  }
  return { numbers: numbers.slice(1), bodyBytes: leftBytes, sizeBytes: Number(pax["GNU.sparse.realsize"]) };
}
