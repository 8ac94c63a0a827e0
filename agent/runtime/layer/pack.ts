/** Packs the files of a layer into a tar stream. */

import { closeSync, fstatSync, read, readSync, readlinkSync, realpathSync, type BigIntStats } from "node:fs";
import { promisify } from "node:util";

import { GodwitError } from "../../../shared/error.ts";
import { nextData, splitDeviceNumber } from "../../native/files.ts";
import { readAttributes } from "./attributes.ts";
import { BlockReader, type OpenFile } from "./block-reader.ts";
import { isSame } from "./compare.ts";
import { type SentBlocks, FileBlocks, LARGE_FILE_BYTES } from "./file-blocks.ts";
import { patchOf } from "./patch.ts";
import { atPath, joinPath, parentPath, ROOT_PATH, splitPath } from "./paths.ts";
import {
  SPARSE_MAP,
  SPARSE_SIZE,
  SPECIAL_TYPE,
  XATTR_PREFIX,
  type PaxRecords,
} from "../../../shared/tar/pax.ts";
import { openFolder, statEntry, walkLayer } from "./scan.ts";
import { BATCH_TYPE, BatchReader } from "./small-files.ts";
import { boundSegments, encodeSegments, type Segment } from "../../../shared/tar/sparse.ts";
import { stampOf, type EntryStamp } from "./stamp.ts";
import { TAR_END, encodeTarHeader, type TarMember } from "../../../shared/tar/write.ts";
import type { WrittenBlocks } from "./written-blocks.ts";
import { openRegular } from "../../native/read-inside.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { paddingOf } from "../../../shared/tar/block.ts";

const readAsync = promisify(read);
/** Size of the pieces that are yielded, whatever the files' sizes are. */
const PIECE_BYTES = 256 * 1024;
/** Reads up to this size are synchronous: a trip to libuv's thread pool would take longer. */
const SYNC_READ_BYTES = 16 * 1024;
/** A file can have millions of holes, so its runs of data are joined whenever there are this many. */
const MAX_LISTED_RUNS = 2 ** 18;
const ZEROS = Buffer.alloc(64 * 1024);

export interface PackOptions {
  readonly signal: AbortSignal;
  /**
   * Set while the container runs. An entry that is gone is then left out, and a file that grows or shrinks
   * while it is read is cut or filled with zeros to its announced size. Otherwise either is an error.
   */
  readonly tolerateVanished: boolean;
  /**
   * Receives the stamp that each entry had when it was sent. Give these stamps to compareLayers as `before`,
   * and not those of an earlier scan, because entries may have been skipped or changed since that scan.
   */
  readonly sent?: Map<string, EntryStamp>;
  /**
   * Remembers large files as they are sent. If a file was sent before under the same path and from the same
   * inode (`sent`), only blocks with other content are sent.
   */
  readonly blocks?: SentBlocks;
  /** Selects smaller files whose block hashes are kept too, because they will be compared regardless of their stamps. */
  readonly isCompared?: (path: string, stamp: EntryStamp) => boolean;
  /** Lets the packer skip reading blocks that have not changed. */
  readonly written?: WrittenBlocks | undefined;
  /**
   * Wall-clock time at which the caller looked for files that can change without new timestamps (writers.ts). A file
   * that has changed since may have become one, so its stamp is not settled. Default: when the file is read.
   */
  readonly lookedAtMs?: number | undefined;
  /**
   * Each piece is valid only until the next one is requested. Otherwise gigabytes of files are as much garbage, and V8
   * collects its whole heap several times a second.
   */
  readonly lendsPieces?: boolean;
  /** Packs small files in batches when the whole layer is sent. Only `applyLayer` of version 0.4 or later reads them. */
  readonly makesBatches?: boolean;
}

/**
 * Yields the entries of a layer as tar bytes. The path of a directory stands
 * for the directory alone, without its content. "all" means the whole layer.
 */
export async function* packLayer(
  upperDir: string,
  paths: Iterable<string> | "all",
  options: PackOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  const root = realpathSync(upperDir, "buffer");
  const pieces = new Pieces(options.lendsPieces);
  /** First path that was sent of each inode with several links. */
  const links = new Map<bigint, string>();
  const reader = new BlockReader();
  const batches = paths === "all" && options.makesBatches === true ? new BatchReader() : undefined;
  /** The current folder's files that were sent in batches. The walk is lazy, so this is set before it lists that folder. */
  let batched = new Set<string>();
  const isBatched = (path: string): boolean => batched.has(path);
  for await (const path of paths === "all" ? everyPath(root, options.signal, isBatched) : paths) {
    options.signal.throwIfAborted();
    using source = hasParent(path, options)
      ? await openSource(root, path, links, options.lookedAtMs ?? Date.now())
      : undefined;
    if (source === undefined) {
      // The entry may reappear with the same stamp, after its copy was changed through another hard link.
      const old = options.sent?.get(path);
      if (old !== undefined) options.sent?.set(path, { ...old, settled: false });
      options.blocks?.delete(path);
      if (options.tolerateVanished) continue;
      throw new GodwitError("internal", `'${path}' vanished from the layer although its container is frozen`);
    }
    const { descriptor, stamp } = source;
    const isLarge = stamp.sizeBytes >= LARGE_FILE_BYTES || options.isCompared?.(path, stamp) === true;
    if (descriptor !== undefined && isLarge && options.blocks !== undefined) {
      const file = { descriptor, path, sizeBytes: stamp.sizeBytes, mayShrink: options.tolerateVanished };
      yield* packLarge({ ...file, signal: options.signal }, source, { ...options, blocks: options.blocks }, [
        reader,
        pieces,
      ]);
    } else {
      yield* pieces.add(encodeTarHeader(source.member));
      if (descriptor !== undefined) {
        for (const segment of source.segments) yield* packSegment(descriptor, path, segment, pieces, options);
        yield* pieces.add(ZEROS.subarray(0, paddingOf(source.member.bodyBytes)));
      }
      noteLink(path, source, options);
    }
    if (source.linkKey !== undefined && !links.has(source.linkKey)) links.set(source.linkKey, path);
    options.sent?.set(path, source.stamp);
    if (batches !== undefined && stamp.kind === "directory")
      batched = yield* packBatches(root, source, options, [batches, pieces]);
  }
  yield* pieces.add(TAR_END);
  yield* pieces.end();
}

/** In a running container, the parent may have been skipped or sent as another kind, and have reappeared since. */
const hasParent = (path: string, { sent, tolerateVanished }: PackOptions): boolean =>
  !tolerateVanished ||
  sent === undefined ||
  path === ROOT_PATH ||
  sent.get(parentPath(path))?.kind === "directory";

async function* everyPath(
  root: Buffer,
  signal: AbortSignal,
  isSkipped: (path: string) => boolean,
): AsyncGenerator<string, void, undefined> {
  for await (const { path } of walkLayer(root, signal, isSkipped)) yield path;
}

/** Sends the small files of a folder, and returns the paths that need nothing more. */
async function* packBatches(
  root: Buffer,
  { member, stamp: { sizeBytes } }: Source,
  { isCompared, lookedAtMs = Date.now(), sent, signal }: PackOptions,
  [reader, pieces]: [BatchReader, Pieces],
): AsyncGenerator<Uint8Array, Set<string>, undefined> {
  const done = new Set<string>();
  const prefix = member.name === ROOT_PATH ? "" : `${member.name}/`;
  for await (const { body, stamps } of reader.read(atPath(root, member.name), sizeBytes, lookedAtMs)) {
    signal.throwIfAborted();
    const bodyBytes = body.reduce((sum, { byteLength }) => sum + byteLength, 0);
    const header = encodeTarHeader({
      ...member,
      type: "file",
      bodyBytes,
      pax: { [SPECIAL_TYPE]: BATCH_TYPE },
    });
    for (const bytes of [header, ...body, ZEROS.subarray(0, paddingOf(bodyBytes))]) yield* pieces.add(bytes);
    for (const [name, stamp] of stamps) {
      const path = prefix + name;
      sent?.set(path, stamp);
      // A file that will be compared is sent once more, which notes the hashes of its blocks.
      if (isCompared?.(path, stamp) !== true) done.add(path);
    }
  }
  return done;
}

/** Sends a file and remembers its blocks. If the file was sent before, only its changes are sent. */
async function* packLarge(
  file: OpenFile,
  { member, segments, stamp }: Source,
  { sent, blocks: remembered, written }: PackOptions & { readonly blocks: SentBlocks },
  [reader, pieces]: [BlockReader, Pieces],
): AsyncGenerator<Uint8Array, void, undefined> {
  const old = sent?.get(file.path);
  const before = old?.inode === stamp.inode ? remembered.get(file.path) : undefined;
  const look = await written?.look({ ...file, inode: stamp.inode, segments }, before, file.mayShrink);
  const now = before && (await reader.digests(file, segments, before, look?.unchanged));
  const patch = before && now && patchOf(before, now, segments, stamp);
  const sentBlocks = new FileBlocks();
  if (patch?.isEmpty !== true || old === undefined || !isSame(old, stamp)) {
    const header =
      patch === undefined
        ? member
        : { ...member, bodyBytes: patch.bodyBytes, pax: { ...member.pax, ...patch.pax } };
    yield* pieces.add(encodeTarHeader(header));
    for await (const content of reader.content(file, patch?.segments ?? segments, sentBlocks))
      yield* pieces.add(content);
    yield* pieces.add(ZEROS.subarray(0, paddingOf(header.bodyBytes)));
  }
  // A running container may have changed the file between the two reads, so remember the hashes of what was
  // sent, not of what was read first.
  now?.takeFrom(sentBlocks);
  remembered.set(file.path, now ?? sentBlocks);
  // Blocks that could not be read are not in the page cache, so a direct write to them would cause no event.
  if (file.hasShrunk !== true) look?.hashed(now ?? sentBlocks);
}

/** Records that another hard link to a file has the same block hashes, if they are known. */
function noteLink(path: string, { member }: Source, { blocks }: PackOptions): void {
  const linked = member.linkName === undefined ? undefined : blocks?.get(member.linkName);
  if (linked === undefined) blocks?.delete(path);
  else blocks?.set(path, linked);
}

async function* packSegment(
  descriptor: number,
  path: string,
  segment: Segment,
  pieces: Pieces,
  options: PackOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  for (let done = 0; done < segment.length;) {
    const room = pieces.room(segment.length - done);
    const position = segment.offset + done;
    const length =
      room.byteLength <= SYNC_READ_BYTES
        ? readSync(descriptor, room, 0, room.byteLength, position)
        : (await readAsync(descriptor, room, 0, room.byteLength, position)).bytesRead;
    if (length === 0) {
      if (!options.tolerateVanished) {
        throw new GodwitError("internal", `'${path}' shrank in the layer although its container is frozen`);
      }
      room.fill(0);
    }
    const taken = length === 0 ? room.byteLength : length;
    done += taken;
    options.signal.throwIfAborted();
    yield* pieces.filled(taken);
  }
}

interface Source extends Disposable {
  readonly member: TarMember;
  readonly stamp: EntryStamp;
  readonly segments: readonly Segment[];
  /** Open only when there is a body to read. */
  readonly descriptor: number | undefined;
  /** Inode number. Undefined when no other names of the file can follow. */
  readonly linkKey: bigint | undefined;
}

const isGone = (error: unknown): boolean =>
  ["ENOENT", "ENOTDIR", "ELOOP", "ENXIO", "EINVAL"].includes((error as NodeJS.ErrnoException).code ?? "");

/** Opens and describes an entry. Returns undefined when it is gone, or has become another kind of file meanwhile. */
async function openSource(
  root: Buffer,
  path: string,
  links: ReadonlyMap<bigint, string>,
  nowMs: number,
): Promise<Source | undefined> {
  const names = splitPath(path);
  // A running container can replace any folder on the way by a link to one of the host.
  const folder = openFolder(atPath(root, joinPath(names.slice(0, -1))));
  if (folder === undefined) return undefined;
  const entry = Buffer.from(`/proc/self/fd/${folder}/${names.at(-1) ?? "."}`, "latin1");
  let descriptor: number | undefined;
  try {
    let stats = statEntry(entry);
    if (stats === undefined) return undefined;
    if (stats.isFile()) {
      descriptor = openRegular(entry);
      if (descriptor === undefined) return undefined;
      stats = fstatSync(descriptor, { bigint: true });
    }
    const source = await describe(entry, path, stats, nowMs, descriptor, links);
    const opened = descriptor;
    return {
      ...source,
      [Symbol.dispose]: () => {
        if (opened !== undefined) closeSync(opened);
      },
    };
  } catch (error) {
    if (descriptor !== undefined) closeSync(descriptor);
    if (isGone(error)) return undefined;
    throw error;
  } finally {
    closeSync(folder);
  }
}

async function describe(
  full: Buffer,
  path: string,
  stats: BigIntStats,
  nowMs: number,
  descriptor: number | undefined,
  links: ReadonlyMap<bigint, string>,
): Promise<Omit<Source, typeof Symbol.dispose>> {
  const stamp = stampOf(stats, nowMs);
  const common = {
    name: path,
    mode: stamp.mode,
    uid: stamp.uid,
    gid: stamp.gid,
    mtimeNs: stamp.mtimeNs,
    bodyBytes: 0,
  };
  const linkKey =
    stamp.kind !== "directory" && stamp.kind !== "whiteout" && stats.nlink > 1n ? stats.ino : undefined;
  const base = { stamp, segments: [], descriptor: undefined, linkKey };
  const first = linkKey === undefined ? undefined : links.get(linkKey);
  if (first !== undefined && first !== path) {
    return { ...base, member: { ...common, type: "link", linkName: first, pax: {} } };
  }
  const pax: PaxRecords = {};
  if (stamp.kind !== "whiteout") {
    for (const [name, value] of readAttributes(full)) pax[XATTR_PREFIX + name] = value.toString("latin1");
  }
  switch (stamp.kind) {
    case "file": {
      if (descriptor === undefined) throw new GodwitError("internal", `'${path}' was not opened`);
      const segments = await segmentsOf(descriptor, stats);
      const bodyBytes = segments.reduce((sum, { length }) => sum + length, 0);
      if (bodyBytes !== stamp.sizeBytes) {
        pax[SPARSE_MAP] = encodeSegments(segments);
        pax[SPARSE_SIZE] = String(stamp.sizeBytes);
      }
      return { ...base, segments, descriptor, member: { ...common, type: "file", bodyBytes, pax } };
    }
    case "symlink":
      return { ...base, member: { ...common, type: "symlink", linkName: readlinkSync(full, "latin1"), pax } };
    case "whiteout":
      return { ...base, member: { ...common, type: "character", pax } };
    case "character":
    case "block":
      return { ...base, member: { ...common, type: stamp.kind, ...splitDeviceNumber(stats.rdev), pax } };
    case "socket":
      return { ...base, member: { ...common, type: "file", pax: { ...pax, [SPECIAL_TYPE]: "socket" } } };
    case "fifo":
    case "directory":
      return { ...base, member: { ...common, type: stamp.kind, pax } };
  }
}

/** Returns the runs of data up to the announced size. A file without holes has one run. */
async function segmentsOf(descriptor: number, stats: BigIntStats): Promise<Segment[]> {
  const sizeBytes = Number(stats.size);
  if (sizeBytes === 0) return [];
  if (stats.blocks * 512n >= stats.size) return [{ offset: 0, length: sizeBytes }];
  let segments: Segment[] = [];
  const turn = fairTurns();
  for (let run = nextData(descriptor, 0); run !== undefined && run.offset < sizeBytes;) {
    const length = Math.min(run.length, sizeBytes - run.offset);
    if (segments.push({ offset: run.offset, length }) > MAX_LISTED_RUNS) segments = boundSegments(segments);
    await turn();
    run = nextData(descriptor, run.offset + length);
  }
  return boundSegments(segments);
}

/** Collects bytes into pieces of one size. Files are read directly into them. */
export class Pieces {
  #piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
  #used = 0;
  readonly #lends: boolean;

  constructor(lends = false) {
    this.#lends = lends;
  }

  /** Returns the place for up to `maximum` more bytes. Call `filled` when they are there. */
  room(maximum: number): Buffer {
    return this.#piece.subarray(this.#used, Math.min(this.#used + maximum, PIECE_BYTES));
  }

  *filled(bytes: number): Generator<Uint8Array, void, undefined> {
    this.#used += bytes;
    if (this.#used < PIECE_BYTES) return;
    yield this.#piece;
    if (!this.#lends) this.#piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
    this.#used = 0;
  }

  *add(bytes: Uint8Array): Generator<Uint8Array, void, undefined> {
    for (let offset = 0; offset < bytes.byteLength;) {
      const room = this.room(bytes.byteLength - offset);
      room.set(bytes.subarray(offset, offset + room.byteLength));
      offset += room.byteLength;
      yield* this.filled(room.byteLength);
    }
  }

  *end(): Generator<Uint8Array, void, undefined> {
    if (this.#used > 0) yield this.#piece.subarray(0, this.#used);
    this.#used = 0;
  }
}
