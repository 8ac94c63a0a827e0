/** Estimates how well a tree's files compress, from pieces of some of them. */

import { closeSync, constants, fstatSync, openSync, read } from "node:fs";
import { promisify } from "node:util";

import { sizeIn } from "../../stream/compression.ts";

const PIECE_BYTES = 32 * 1024;
/** A piece stands for at least this much, and for this share of all bytes before it. So a terabyte takes about 100 pieces. */
const STEP = { bytes: 8 * 2 ** 20, share: 1 / 8 };

export class FileSample {
  /** This is the size of all files that were noted. */
  bytes = 0;
  #sampledBytes = 0;
  readonly #compressed: Promise<number>[] = [];

  /** Notes a file of an open folder. The name is a byte string. */
  note(folder: number, name: string, heldBytes: number): void {
    const stepBytes = (this.bytes += heldBytes) - this.#sampledBytes;
    if (stepBytes < Math.max(STEP.bytes, STEP.share * this.#sampledBytes)) return;
    this.#sampledBytes = this.bytes;
    // A file that has gone meanwhile counts as one that does not compress.
    const share = shareOf(Buffer.from(`/proc/self/fd/${folder}/${name}`, "latin1")).catch(() => 1);
    this.#compressed.push(share.then((found) => found * stepBytes));
  }

  /** Returns the compressed size as a share of the size. */
  async share(): Promise<number> {
    const sizes = await Promise.all(this.#compressed);
    return sizes.length === 0 ? 1 : sizes.reduce((sum, size) => sum + size) / this.#sampledBytes;
  }
}

/** The file is opened before the first wait, while its folder is still open. */
async function shareOf(path: Buffer): Promise<number> {
  const { O_NOATIME, O_NOFOLLOW, O_NONBLOCK, O_RDONLY } = constants;
  using opened = new DisposableStack();
  const file = opened.adopt(openSync(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOATIME), closeSync);
  const status = fstatSync(file);
  if (!status.isFile()) return 1;
  const middle = Math.floor(Math.max(0, status.size - PIECE_BYTES) / 2);
  const { buffer, bytesRead } = await promisify(read)(
    file,
    Buffer.allocUnsafe(PIECE_BYTES),
    0,
    PIECE_BYTES,
    middle,
  );
  return Math.min(1, sizeIn("dense", buffer.subarray(0, bytesRead)) / bytesRead);
}
