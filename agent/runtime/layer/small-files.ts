/**
 * Copies the small files of a folder in batches, which agent/c/bulk/small-files.c reads and writes. A member of the tar
 * for each would cost more than its system calls.
 *
 * A batch is one member with the folder's name. Its body has the number of files (4 bytes), a `struct file` for each, their
 * contents, and their names. Numbers are little-endian.
 */

import { closeSync, constants, openSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { errorName } from "../../../shared/linux/errno.ts";
import { bulkFunction } from "../../native/bulk-library.ts";
import { Spares } from "../../stream/spares.ts";
import { decodePaths, encodePaths, splitPath } from "./paths.ts";
import { listFolder, openFolder } from "./scan.ts";
import { type EntryStamp, isSettled } from "./stamp.ts";

/** A batch has this SPECIAL_TYPE. */
export const BATCH_TYPE = "files";

const BATCH_FILES = 512;
const CONTENT_BYTES = 2 ** 20;
export const MAX_BATCH_BYTES = 2 * CONTENT_BYTES;
const COUNT_BYTES = 4;
/** These are the offsets in `struct file`, and the words of `struct origin`. */
const FILE = { modifiedNs: 0, bytes: 8, mode: 12, uid: 16, gid: 20, end: 24 };
const ORIGIN = { nameIndex: 0, inode: 1, changedNs: 2, end: 3 };

const readFiles = bulkFunction(
  "int godwit_read_small_files(int folder, const void *names, void *count, void *files, void *origins, void *content, size_t room)",
);
const writeFiles = bulkFunction(
  "int godwit_write_small_files(int folder, const void *names, uint32_t count, const void *files, const void *content)",
);

const terminated = (names: readonly string[]): Buffer => encodePaths([...names, ""]);

interface ReadBatch {
  /** Its pieces are valid until the next batch is requested. */
  readonly body: readonly Uint8Array[];
  /** Has the stamp of each file by its name. */
  readonly stamps: ReadonlyMap<string, EntryStamp>;
}

const contents = new Spares(() => Buffer.allocUnsafeSlow(CONTENT_BYTES));

export class BatchReader {
  readonly #head = Buffer.allocUnsafeSlow(COUNT_BYTES + BATCH_FILES * FILE.end);
  readonly #files = this.#head.subarray(COUNT_BYTES);
  readonly #origins = new BigUint64Array(BATCH_FILES * ORIGIN.end);

  /**
   * Yields those files of a folder that a batch can hold. The caller sends all other entries.
   * @param nowMs see `stampOf`
   */
  async *read(path: Buffer, folderBytes: number, nowMs: number): AsyncGenerator<ReadBatch> {
    const all = await listFolder(path, BigInt(folderBytes));
    const folder = openFolder(path);
    if (folder === undefined) return;
    const content = contents.take();
    try {
      for (let done = 0; done < all.length;) {
        const names = all.slice(done, done + BATCH_FILES);
        const looked = Uint32Array.of(names.length);
        const rooms = [this.#files, this.#origins, content, CONTENT_BYTES];
        const count = await readFiles.onThread(folder, terminated(names), looked, ...rooms);
        done += looked[0] as number;
        if (count > 0) yield this.#batchOf(names, count, content, nowMs);
      }
    } finally {
      contents.giveBack(content);
      closeSync(folder);
    }
  }

  #batchOf(names: readonly string[], count: number, content: Buffer, nowMs: number): ReadBatch {
    const stamps = new Map<string, EntryStamp>();
    let contentBytes = 0;
    for (let at = 0; at < count; at += 1) {
      const origin = (word: number): bigint => this.#origins[at * ORIGIN.end + word] as bigint;
      const field = (offset: number): number => this.#files.readUInt32LE(at * FILE.end + offset);
      const ctimeNs = origin(ORIGIN.changedNs);
      stamps.set(names[Number(origin(ORIGIN.nameIndex))] as string, {
        kind: "file",
        inode: origin(ORIGIN.inode),
        sizeBytes: field(FILE.bytes),
        mtimeNs: this.#files.readBigInt64LE(at * FILE.end + FILE.modifiedNs),
        ctimeNs,
        mode: field(FILE.mode),
        uid: field(FILE.uid),
        gid: field(FILE.gid),
        settled: isSettled(ctimeNs, nowMs),
      });
      contentBytes += field(FILE.bytes);
    }
    this.#head.writeUInt32LE(count);
    const head = this.#head.subarray(0, COUNT_BYTES + count * FILE.end);
    return { stamps, body: [head, content.subarray(0, contentBytes), encodePaths([...stamps.keys()])] };
  }
}

export interface Batch {
  readonly names: readonly string[];
  readonly files: Buffer;
  readonly content: Buffer;
}

/** Checks a batch from another host, so that writing it stays within its bytes and its folder. Pure. */
export function decodeBatch(body: Buffer): Batch {
  const damaged = (): GodwitError => new GodwitError("corrupt", "a batch of small files is damaged");
  const count = body.length < COUNT_BYTES ? 0 : body.readUInt32LE();
  const contentAt = COUNT_BYTES + count * FILE.end;
  if (count === 0 || count > BATCH_FILES || contentAt > body.length) throw damaged();
  const files = body.subarray(COUNT_BYTES, contentAt);
  let namesAt = contentAt;
  for (let at = 0; at < count; at += 1) namesAt += files.readUInt32LE(at * FILE.end + FILE.bytes);
  const names = decodePaths(body.subarray(namesAt));
  if (names.length !== count || names.some((name) => splitPath(name)[0] !== name)) throw damaged();
  return { names, files, content: body.subarray(contentAt, namesAt) };
}

/** @param path a folder whose parents have been checked */
export async function writeBatch(path: Buffer, { content, files, names }: Batch): Promise<void> {
  const folder = openSync(path, constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW);
  const errno = await writeFiles
    .onThread(folder, terminated(names), names.length, files, content)
    .finally(() => closeSync(folder));
  if (errno === 0) return;
  const code = errorName(errno);
  throw Object.assign(new Error(`${code}: cannot make a file in '${path.toString()}'`), { code });
}
