/** Estimates how well a container's files compress, from pieces of some of them. */

import { closeSync, constants, fstatSync, openSync, read } from "node:fs";
import { promisify } from "node:util";

import { nextData } from "../../native/files.ts";
import { sizeIn } from "../../stream/compression.ts";
import { openRegular } from "../../native/read-inside.ts";

const PIECE_BYTES = 32 * 1024;
/** Samples lie at least `bytes` apart, and `share` of all bytes before them. So a terabyte takes about 100 samples. */
const STEP = { bytes: 8 * 2 ** 20, share: 1 / 8 };
const IMAGE = { pieces: 32, tries: 2_000 };
/** The fractional parts of its multiples are spread evenly, which suits any number of samples. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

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
  const file = openRegular(path, constants.O_RDONLY | constants.O_NOATIME);
  if (file === undefined) return 1;
  return await shareAt(file, Math.floor(Math.max(0, fstatSync(file).size - PIECE_BYTES) / 2)).finally(() =>
    closeSync(file),
  );
}

async function shareAt(file: number, position: number): Promise<number> {
  const { buffer, bytesRead } = await promisify(read)(
    file,
    Buffer.allocUnsafe(PIECE_BYTES),
    0,
    PIECE_BYTES,
    position,
  );
  return Math.min(1, sizeIn("dense", buffer.subarray(0, bytesRead)) / bytesRead);
}

/** Samples the sparse file that holds a volume. Opening the volume's own files would break the container's leases on them. */
export async function shareOfImage(path: string, usedBytes: number): Promise<number> {
  using opened = new DisposableStack();
  const file = opened.adopt(openSync(path, "r"), closeSync);
  const { size } = fstatSync(file);
  const wanted = Math.min(IMAGE.pieces, Math.floor(usedBytes / STEP.bytes));
  let [sum, count] = [0, 0];
  for (let tries = 1; tries <= IMAGE.tries && count < wanted; tries += 1) {
    const position = Math.floor(((tries * GOLDEN_RATIO) % 1) * size);
    if (nextData(file, position)?.offset !== position) continue;
    sum += await shareAt(file, position);
    count += 1;
  }
  return count === 0 ? 1 : sum / count;
}
