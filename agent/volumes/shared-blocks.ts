/**
 * Deduplicates file blocks while a tar is unpacked. A tar holds every `cp --reflink` copy in full, so a volume's files
 * might otherwise not fit into a volume of the same size. The kernel compares the blocks before it shares them, and
 * changes neither content nor timestamps.
 */

import { constants } from "node:fs";
import { type FileHandle, lstat, open, readdir } from "node:fs/promises";
import { crc32 } from "node:zlib";

import { shareRange } from "../native/btrfs.ts";
import { nextData } from "../native/files.ts";

const BLOCK_BYTES = 4096;
const WINDOW_BYTES = 32 * BLOCK_BYTES;
const LONGEST_RUN_BYTES = 8 * 2 ** 20;
/** In a large volume, only every nth block is indexed. A match is then extended to the blocks that follow. */
const REMEMBERED_BLOCKS = 2 ** 19;
const READ = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
const O_TMPFILE = 0o2000_0000 | constants.O_DIRECTORY;

interface Place {
  readonly path: Buffer;
  readonly offset: number;
}
/** A duplicate range: the file's blocks equal those of `path` at their offset plus `shift`, up to `end` in `path`. */
interface Twin {
  readonly path: Buffer;
  readonly shift: number;
  readonly end: number;
}
interface Run {
  readonly offset: number;
  length: number;
  readonly twin: Twin | undefined;
}

async function* filesBelow(folder: Buffer): AsyncGenerator<Buffer> {
  for (const entry of await readdir(folder, { withFileTypes: true, encoding: "buffer" })) {
    const path = Buffer.concat([folder, Buffer.from("/"), entry.name]);
    if (entry.isDirectory()) yield* filesBelow(path);
    else if (entry.isFile()) yield path;
  }
}

async function read(file: FileHandle, offset: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, offset);
  return buffer.subarray(0, bytesRead);
}

/** Yields a part of a file without its holes. */
async function* windowsOf(file: FileHandle, from: number, to: number): AsyncGenerator<[number, Buffer]> {
  for (let data = nextData(file.fd, from); data !== undefined && data.offset < to;) {
    const end = Math.min(to, data.offset + data.length);
    for (let at = data.offset; at < end; at += WINDOW_BYTES)
      yield [at, await read(file, at, Math.min(WINDOW_BYTES, end - at))];
    data = nextData(file.fd, end);
  }
}

/** Returns how many bytes at `offset` match the twin, in whole blocks; only a file's last block may be partial. */
async function equalBytes(bytes: Buffer, offset: number, { end, path, shift }: Twin): Promise<number> {
  await using file = await open(path, READ);
  const other = await read(file, offset + shift, Math.max(0, Math.min(WINDOW_BYTES, end - offset - shift)));
  const blockOf = (some: Buffer, at: number): Buffer => some.subarray(at, at + BLOCK_BYTES);
  let at = 0;
  while (at < bytes.length && blockOf(bytes, at).equals(blockOf(other, at))) at += BLOCK_BYTES;
  return Math.min(at, bytes.length);
}

export class SharedBlocks {
  readonly #folder: string;
  readonly #strideBytes: number;
  readonly #onProgress: () => void;
  /** The first place of each block, by its checksum. */
  readonly #places = new Map<number, Place>();
  /** The size that each file had in the last pass, by its inode. */
  readonly #sizes = new Map<number, number>();

  constructor(folder: string, sizeBytes: number, signal: AbortSignal, onProgress: () => void) {
    this.#folder = folder;
    this.#strideBytes = Math.ceil(sizeBytes / BLOCK_BYTES / REMEMBERED_BLOCKS) * BLOCK_BYTES;
    this.#onProgress = () => {
      signal.throwIfAborted();
      onProgress();
    };
  }

  /** Deduplicates what was written since the last pass. It may need as much free space as that data, or 128 MiB. */
  async pass(): Promise<void> {
    for await (const path of filesBelow(Buffer.from(this.#folder))) {
      this.#onProgress();
      const { ino, size } = await lstat(path);
      const before = this.#sizes.get(ino) ?? 0;
      if (size <= before || size < BLOCK_BYTES / 2) continue; // btrfs keeps such small files among its records
      this.#sizes.set(ino, size);
      await using file = await open(path, READ);
      const runs = await this.#runsOf(file, path, before - (before % BLOCK_BYTES), size);
      if (runs.some(({ twin }) => twin !== undefined)) for (const run of runs) await this.#share(file, run);
    }
  }

  async #runsOf(file: FileHandle, path: Buffer, from: number, to: number): Promise<Run[]> {
    const runs: Run[] = [];
    const add = (run: Run): number => {
      const last = runs.at(-1);
      const isNext = last !== undefined && last.offset + last.length === run.offset;
      if (isNext && last.twin === run.twin && last.length < LONGEST_RUN_BYTES) last.length += run.length;
      else runs.push(run);
      return run.length;
    };
    let twin: Twin | undefined;
    for await (const [start, window] of windowsOf(file, from, to)) {
      this.#onProgress();
      for (let offset = start; offset < start + window.length;) {
        const rest = window.subarray(offset - start);
        let length = twin === undefined ? 0 : await equalBytes(rest, offset, twin);
        const first =
          length > 0 ? undefined : this.#firstPlace(rest.subarray(0, BLOCK_BYTES), { path, offset });
        if (first !== undefined) {
          // Two ranges of one file must not overlap.
          const end = first.path.equals(path) ? offset : Infinity;
          const found = { path: first.path, shift: first.offset - offset, end };
          length = await equalBytes(rest, offset, found);
          if (length > 0) twin = found;
        }
        offset += add(
          length > 0
            ? { offset, length, twin }
            : { offset, length: Math.min(BLOCK_BYTES, rest.length), twin: undefined },
        );
      }
    }
    return runs;
  }

  /** Returns where a block with the same checksum was seen, or else remembers this one. */
  #firstPlace(block: Buffer, place: Place): Place | undefined {
    const checksum = crc32(block);
    const first = this.#places.get(checksum);
    if (
      first === undefined &&
      place.offset % this.#strideBytes === 0 &&
      this.#places.size < 4 * REMEMBERED_BLOCKS
    )
      this.#places.set(checksum, place);
    return first;
  }

  /** btrfs frees an extent only when none of its blocks is in use, so a run without a twin is copied to a new extent. */
  async #share(file: FileHandle, { length, offset, twin }: Run): Promise<void> {
    this.#onProgress();
    await using source = await (twin
      ? open(twin.path, READ)
      : open(this.#folder, O_TMPFILE | constants.O_RDWR));
    if (twin === undefined) await source.writeFile(await read(file, offset, length));
    await shareRange(source.fd, twin ? offset + twin.shift : 0, file.fd, offset, length);
  }
}
