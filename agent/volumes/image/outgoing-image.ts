/**
 * Sends an XFS volume as the used blocks of its file, the way that memory is sent: all of them while the container runs,
 * and then those that were written meanwhile. That costs nothing for each file and needs no snapshot. But it leaves no
 * mark either, so a move back sends everything again.
 */

import { readFileSync, statfsSync, statSync, utimesSync } from "node:fs";
import { type FileHandle, constants, open } from "node:fs/promises";
import { basename } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import { DeviceWrites } from "../../native/device-writes.ts";
import { nextData } from "../../native/files.ts";
import { addressOf } from "../../native/sockets.ts";
import type { LocalVolume } from "../local-volume.ts";
import { answerTo } from "../trees/program.ts";
import { BLOCK_BYTES, BlockSet, type Run } from "./block-set.ts";
import { encodeRun } from "./format.ts";

/** With fewer files, making a move's snapshots takes well under a second, so no image is sent. */
const MANY_FILES = 2_000;
/** For each file, making the snapshots takes about as long as sending this many bytes. */
const BYTES_PER_FILE = 128 * 1024;
const READS_AHEAD = 8;
const QUIET_WITHIN_MS = 10_000;

function isWorthIt(volume: LocalVolume): boolean {
  const { ffree, files } = statfsSync(volume.disk.mountPoint);
  return files - ffree >= MANY_FILES && (volume.usedBytes() ?? Infinity) < (files - ffree) * BYTES_PER_FILE;
}

export class OutgoingImage implements Disposable {
  readonly #volume: LocalVolume;
  readonly #unsent: BlockSet;
  readonly #writes: DeviceWrites;
  readonly #device: FileHandle;
  readonly #inFlight: string;

  /**
   * Returns undefined if the volume has to be sent as snapshots, or is better sent so.
   * @param theirFeatures the features of XFS that the target can mount
   */
  static async open(volume: LocalVolume, theirFeatures: Uint8Array): Promise<OutgoingImage | undefined> {
    const { disk, files, logger, order } = volume;
    const isMountable = disk.xfsFeatures?.every((bits, at) => (bits & ~(theirFeatures[at] ?? 0)) === 0);
    // The replication needs its marks and their trees on the target.
    if (isMountable !== true || order.copies > 1 || !isWorthIt(volume)) return undefined;
    const [unsent, device] = [new BlockSet(), await disk.device()];
    const about = `/sys/block/${basename(device)}`;
    using undo = new DisposableStack();
    let writes: DeviceWrites;
    try {
      writes = undo.use(
        await DeviceWrites.start(readFileSync(`${about}/dev`, "utf8"), (...run) => unsent.add(...run)),
      );
      utimesSync(disk.mountPoint, 0, new Date());
      await files.sync();
      if (!writes.collect() || unsent.isEmpty) throw new Error("the kernel has not reported a write");
    } catch (err) {
      logger.warn({ err }, "writes to the volume cannot be watched, so it is sent file by file");
      return undefined;
    }
    await volume.change(() => files.freeRoom());
    await disk.trimAll();
    await using image = await open(disk.image);
    for (
      let data = nextData(image.fd, 0);
      data !== undefined;
      data = nextData(image.fd, data.offset + data.length)
    )
      unsent.add(data.offset, data.length);
    const opened = await open(device, constants.O_RDONLY | constants.O_DIRECT);
    undo.move();
    return new OutgoingImage(volume, unsent, writes, opened, `${about}/inflight`);
  }

  private constructor(
    volume: LocalVolume,
    unsent: BlockSet,
    writes: DeviceWrites,
    device: FileHandle,
    inFlight: string,
  ) {
    this.#volume = volume;
    this.#unsent = unsent;
    this.#writes = writes;
    this.#device = device;
    this.#inFlight = inFlight;
  }

  /** Call this before a pass while the container runs. Otherwise the target must replay the XFS log during the blackout. */
  async settle(): Promise<void> {
    await this.#volume.files.sync();
    await answerTo(["settle", this.#volume.disk.mountPoint]).catch(async (error: unknown) => {
      await this.#volume.disk.thaw();
      throw error;
    });
  }

  /** Yields what has not been sent yet. */
  async *pass(signal: AbortSignal): AsyncGenerator<Buffer> {
    this.#collect();
    const reads: Promise<Buffer[]>[] = [];
    for (const run of this.#unsent.take()) {
      signal.throwIfAborted();
      const read = this.#read(run);
      read.catch(() => undefined); // it is awaited in its turn, unless the pass ends before
      if (reads.push(read) === READS_AHEAD) yield* (await reads.shift()) ?? [];
    }
    for (const read of reads) yield* await read;
    yield encodeRun(statSync(this.#volume.disk.image).size, 0);
  }

  /**
   * Nothing may write to the files any more, but XFS itself still may. Once no write has completed during a whole pass,
   * the copy is what a power cut after the sync would have left.
   */
  async *lastPass(signal: AbortSignal): AsyncGenerator<Buffer> {
    for (let endMs = Infinity; ; endMs = Math.min(endMs, performance.now() + QUIET_WITHIN_MS)) {
      // A frozen program's AIO goes on, and a sync does not wait for it.
      const isIdle = /\s0\s*$/.test(readFileSync(this.#inFlight, "utf8"));
      await this.#volume.files.sync();
      this.#collect();
      if (isIdle && this.#unsent.isEmpty) return;
      if (performance.now() > endMs)
        throw new GodwitError(
          "unavailable",
          `something keeps writing to the volume ${this.#volume.order.name}`,
        );
      yield* this.pass(signal);
    }
  }

  #collect(): void {
    if (!this.#writes.collect())
      throw new GodwitError(
        "unavailable",
        `the volume ${this.#volume.order.name} was written too fast to follow; try again`,
      );
  }

  async #read({ length, offset }: Run): Promise<Buffer[]> {
    // Direct I/O needs aligned memory.
    const room = Buffer.allocUnsafeSlow(length + BLOCK_BYTES);
    const bytes = room.subarray(BLOCK_BYTES - (Number(addressOf(room)) % BLOCK_BYTES)).subarray(0, length);
    if ((await this.#device.read(bytes, 0, length, offset)).bytesRead !== length)
      throw new GodwitError("internal", `the volume ${this.#volume.order.name} could not be read to its end`);
    return [encodeRun(offset, length), bytes];
  }

  [Symbol.dispose](): void {
    this.#writes[Symbol.dispose]();
    this.#device.close().catch(() => undefined); // it was only read
  }
}
