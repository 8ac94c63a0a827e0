/** Reads large files of a layer and hashes their blocks. */

import { read, readSync } from "node:fs";
import { availableParallelism } from "node:os";
import { promisify } from "node:util";

import { GodwitError } from "../../../shared/error.ts";
import { hashBlocks, hashFileBlocks } from "../../native/block-hash.ts";
import {
  BLOCK_BYTES,
  blockLength,
  blocksOf,
  type BlockWindow,
  FileBlocks,
  windowsOf,
} from "./file-blocks.ts";
import type { Segment } from "../../../shared/tar/sparse.ts";

const readAsync = promisify(read);
const WINDOW_BLOCKS = 16;
/** A thread hashes this many blocks at a time. */
const RUN_BLOCKS = 128;
/** The other threads of libuv's pool must stay free for reading CRIU's replies and for the stream. */
const THREADS = Math.min(4, availableParallelism());
/** Up to this many blocks are read synchronously: a trip to the thread pool would take longer. */
const FEW_BLOCKS = 4;
const fewBlocks = Buffer.allocUnsafeSlow(FEW_BLOCKS * BLOCK_BYTES);

export interface OpenFile {
  readonly descriptor: number;
  readonly path: string;
  /** Announced size. If the file is shorter, zeros take the place of what is missing. */
  readonly sizeBytes: number;
  /** Whether the file may shrink while it is read, because its container runs. */
  readonly mayShrink: boolean;
  readonly signal: AbortSignal;
  /** The reader sets this when a read was short. */
  hasShrunk?: boolean;
}

/** Content of a window from the start of its first block. Holes are zeros. */
interface ReadWindow extends BlockWindow {
  readonly bytes: Buffer;
}

const windowBuffer = (): Buffer => Buffer.allocUnsafeSlow(WINDOW_BLOCKS * BLOCK_BYTES);

/** Consecutive blocks. `index` is the place of the first among all blocks that have data. */
interface Run {
  readonly index: number;
  readonly block: number;
  count: number;
}

/** Reads parts of files in blocks. The next window is read while the current one is processed. */
export class BlockReader {
  #buffers: readonly [Buffer, Buffer] | undefined;

  /**
   * Returns the hashes of all blocks that the segments touch.
   * @param unchanged has a 1 for each block whose hash in `before` still holds; these are not read
   */
  async digests(
    file: OpenFile,
    segments: readonly Segment[],
    before: FileBlocks,
    unchanged: Uint8Array = new Uint8Array(),
  ): Promise<FileBlocks> {
    const numbers = blocksOf(segments);
    const blocks = new FileBlocks(numbers);
    const unknown = blocks.takeFrom(before, unchanged);
    const runs: Run[] = [];
    for (const index of unknown) {
      const [block, last] = [numbers[index] as number, runs.at(-1)];
      if (last !== undefined && last.block + last.count === block && last.count < RUN_BLOCKS) last.count += 1;
      else runs.push({ index, block, count: 1 });
    }
    const waiting = runs.values();
    const work = async (): Promise<void> => {
      for (const run of waiting)
        blocks.setAt(run.index, await this.#hash(file, run, unknown.length <= FEW_BLOCKS));
    };
    // All reads must end before the caller closes the file.
    for (const result of await Promise.allSettled(Array.from({ length: THREADS }, work)))
      if (result.status === "rejected") throw result.reason;
    return blocks;
  }

  async #hash(file: OpenFile, { block, count }: Run, isHere: boolean): Promise<Uint32Array> {
    file.signal.throwIfAborted();
    const { descriptor } = file;
    const position = block * BLOCK_BYTES;
    const length = Math.min(count * BLOCK_BYTES, file.sizeBytes - position);
    if (isHere && readSync(descriptor, fewBlocks, 0, length, position) === length)
      return hashBlocks(fewBlocks.subarray(0, length), BLOCK_BYTES);
    const { bytesRead, digests } = await hashFileBlocks({ descriptor, position, length }, BLOCK_BYTES);
    if (bytesRead < length) noteShrinking(file);
    return digests;
  }

  /**
   * Yields the content of the segments, one after the other, and adds the hashes of what was yielded to
   * `blocks`. Each piece must be used before the next one is requested. The segments must contain all data of
   * each block that they touch.
   */
  async *content(
    file: OpenFile,
    segments: readonly Segment[],
    blocks: FileBlocks,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const window of this.#windows(file, segments)) {
      const base = window.firstBlock * BLOCK_BYTES;
      for (const { offset, length } of window.parts)
        yield window.bytes.subarray(offset - base, offset - base + length);
      noteBlocks(file, window, blocks);
    }
  }

  async *#windows(file: OpenFile, segments: readonly Segment[]): AsyncGenerator<ReadWindow, void, undefined> {
    let [filling, spare] = (this.#buffers ??= [windowBuffer(), windowBuffer()]);
    let coming: Promise<ReadWindow> | undefined;
    try {
      for (const window of windowsOf(segments, WINDOW_BLOCKS)) {
        const ready = coming;
        coming = fill(file, window, filling);
        coming.catch(() => undefined); // awaited in the next iteration, unless something else fails first
        [filling, spare] = [spare, filling];
        if (ready !== undefined) yield await ready;
        file.signal.throwIfAborted();
      }
      if (coming !== undefined) yield await coming;
    } finally {
      // The read must end first: the caller closes the file, and the buffer is used again.
      await coming?.catch(() => undefined);
    }
  }
}

async function fill(file: OpenFile, window: BlockWindow, bytes: Buffer): Promise<ReadWindow> {
  const base = window.firstBlock * BLOCK_BYTES;
  let end = 0;
  for (const { offset, length } of window.parts) {
    bytes.fill(0, end, offset - base);
    end = offset - base + length;
    for (let at = offset - base; at < end;) {
      const bytesRead =
        length <= BLOCK_BYTES
          ? readSync(file.descriptor, bytes, at, end - at, base + at)
          : (await readAsync(file.descriptor, bytes, at, end - at, base + at)).bytesRead;
      if (bytesRead === 0) {
        noteShrinking(file);
        bytes.fill(0, at, end);
        break;
      }
      at += bytesRead;
    }
  }
  bytes.fill(0, end, Math.ceil(end / BLOCK_BYTES) * BLOCK_BYTES);
  return { ...window, bytes };
}

function noteShrinking(file: OpenFile): void {
  if (!file.mayShrink)
    throw new GodwitError("internal", `'${file.path}' shrank in the layer although its container is frozen`);
  file.hasShrunk = true;
}

function noteBlocks(file: OpenFile, { bytes, firstBlock, parts }: ReadWindow, blocks: FileBlocks): void {
  for (const block of blocksOf(parts)) {
    const at = (block - firstBlock) * BLOCK_BYTES;
    blocks.push(block, hashBlocks(bytes.subarray(at, at + blockLength(block, file.sizeBytes)), BLOCK_BYTES));
  }
}
