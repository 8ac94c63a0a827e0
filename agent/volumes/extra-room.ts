/**
 * Gives a volume room beyond its size for Godwit's own snapshots, so that they take none of the user's.
 *
 * Neither file system can limit one tree alone on every kernel. So the user's trees are measured, and whatever else is
 * in use is added to the size. A program does not wait for that. While the volume is being copied, it therefore gets an
 * advance for what it may overwrite or replace until the next measurement.
 */

import { statfsSync } from "node:fs";

import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import { roomIn } from "../../shared/files/disk-room.ts";
import type { QuotaDisk } from "../disks/quota-disk.ts";
import type { LocalVolume } from "./local-volume.ts";
import { isTight, ofKind } from "./snapshot-names.ts";
import { answerTo } from "./trees/program.ts";

const MIB = 2 ** 20;
/** The advance keeps up to this much free. */
const ADVANCE_BYTES = 512 * MIB;
/** The ballast enforces a volume's size only to within this margin. */
const TOLERANCE_BYTES = 4 * MIB;
/** A receiving copy keeps this much free for stream data that has arrived but is not applied yet. */
const IN_FLIGHT_BYTES = 32 * MIB;
/** On XFS, two more trees and their metadata take this much space for each inode. btrfs reports no inodes. */
const TREES_BYTES_PER_INODE = 1_400;
const WATCH_MS = 50;
/** Unless room runs short, the pause after a measurement is this many times as long as that took. */
const PAUSE_FACTOR = 30;
/** A snapshot does not wait for a new measurement if the last one took longer than this. */
const QUICK_MS = 100;

/** Upper limit of the extra room: the marks of a move and of a replica can each pin a whole volume's data. */
const mostFor = (sizeBytes: number): number => 2 * sizeBytes + Math.min(sizeBytes, ADVANCE_BYTES);

function advanceFor(sizeBytes: number, ownBytes: number): number {
  if (ownBytes > sizeBytes + TOLERANCE_BYTES) return 0;
  return Math.max(0, Math.min(ownBytes, ADVANCE_BYTES - (sizeBytes - ownBytes)));
}

export class ExtraRoom {
  /** The room that the file system has beyond the volume's size. */
  bytes = 0;
  /** The room that only Godwit's own snapshots use. */
  pinnedBytes = 0;
  /** Whether the snapshots need more than they can get, and so take the user's room after all. */
  isSpent = false;
  readonly #volume: LocalVolume;
  readonly #disk: QuotaDisk;
  #last: { terms: string; activity: string; endedMs: number; tookMs: number } | undefined;
  #looking: Promise<void> | undefined;
  #watch: NodeJS.Timeout | undefined;
  /** Whether a transfer is under way that has taken a mark. One that sends an image needs no room. */
  #sendsMarks = false;
  #ended = new AbortController();

  constructor(volume: LocalVolume) {
    this.#volume = volume;
    this.#disk = volume.disk;
  }

  /** Call this before an unmount, and when the volume has left. */
  stop(): void {
    clearInterval(this.#watch);
    this.#ended.abort();
    this.#ended = new AbortController();
    this.#last = undefined;
  }

  /** Brings the room of a volume on its own node up to date. Call it often, outside `change`. It never rejects. */
  look(isUrgent = false): Promise<void> {
    const { signal } = this.#ended;
    return (this.#looking ??= this.#look(isUrgent, signal)
      .catch((err: unknown) => {
        if (signal.aborted || this.isSpent) return;
        this.isSpent = true;
        this.#volume.logger.warn({ err }, "could not make room for snapshots beside the volume's size");
      })
      .finally(() => (this.#looking = undefined)));
  }

  /** A new mark pins what was written since the last one, so the advance has to cover that first. */
  async prepareMark(): Promise<void> {
    this.#sendsMarks = true;
    const { sizeBytes } = this.#volume.order;
    if (this.#volume.freeBytes() + TOLERANCE_BYTES >= Math.min(sizeBytes, ADVANCE_BYTES)) return;
    if (this.#last?.terms === this.#terms && this.#last.tookMs > QUICK_MS) return;
    await this.#looking;
    await this.look(true);
  }

  get #isCopied(): boolean {
    const { files, transfers } = this.#volume;
    this.#sendsMarks &&= transfers.isSending;
    return this.#sendsMarks || files.hasLent || ofKind(files.snapshots(), "replica").length > 0;
  }

  get #hasMarks(): boolean {
    return this.#isCopied || ofKind(this.#volume.files.snapshots(), "move").length > 0;
  }

  get #terms(): string {
    return [this.#isCopied, this.#hasMarks, this.#volume.order.sizeBytes].join();
  }

  async #look(isUrgent: boolean, signal: AbortSignal): Promise<void> {
    const [volume, last] = [this.#volume, this.#last];
    if (!volume.isReady || volume.order.role !== VolumeRole.HOME || volume.isReadOnly)
      return clearInterval(this.#watch);
    const [isCopied, hasMarks, terms] = [this.#isCopied, this.#hasMarks, this.#terms];
    if (!hasMarks && this.bytes === 0 && volume.notes?.markedBytes === undefined)
      return clearInterval(this.#watch);
    const isPausing = last !== undefined && performance.now() - last.endedMs < PAUSE_FACTOR * last.tookMs;
    if (last?.terms === terms && isPausing && !isUrgent) return;
    // btrfs counts what is overwritten only when it has been written back.
    if (isCopied && volume.files.isAtomic && volume.freeBytes() < 8 * ADVANCE_BYTES)
      await volume.files.sync();
    const { activity } = this.#disk;
    if (last?.terms === terms && last.activity === activity) return;

    const beganMs = performance.now();
    const { otherBytes, ownBytes } = await this.#measure(signal).finally(() => {
      this.#last = { terms, activity, endedMs: performance.now(), tookMs: performance.now() - beganMs };
    });
    this.pinnedBytes = hasMarks ? otherBytes : Math.min(otherBytes, volume.notes?.markedBytes ?? 0);
    const { sizeBytes } = volume.order;
    const needsAdvance = isCopied || (hasMarks && isTight(sizeBytes, ownBytes));
    const wanted = this.pinnedBytes + (needsAdvance ? advanceFor(sizeBytes, ownBytes) : 0);
    const most = Math.min(mostFor(sizeBytes), this.pinnedBytes + roomIn(volume.folder).freeBytes / 2);
    await volume.change(async () => {
      signal.throwIfAborted();
      await this.#set(Math.floor(Math.min(wanted, most) / MIB) * MIB);
      this.#noteMarked(hasMarks, ownBytes);
      this.isSpent = wanted > most;
      clearInterval(this.#watch);
      if (!signal.aborted) this.#watchFor(sizeBytes - ownBytes, isCopied);
    });
  }

  async #measure(signal: AbortSignal): Promise<{ ownBytes: number; otherBytes: number }> {
    const { files } = this.#volume;
    const trees = [files.live, ...ofKind(files.snapshots(), "user").map((name) => files.pathOf(name))];
    const before = this.#disk.usedBytes() ?? 0;
    const found = Number(await answerTo(["usage", ...trees], undefined, signal));
    const after = this.#disk.usedBytes() ?? 0;
    return { ownBytes: Math.min(found, after), otherBytes: Math.max(0, Math.min(before, after) - found) };
  }

  /**
   * Updates `markedBytes`, which is cleared only on XFS. On btrfs a deleted mark can still cost space: it is freed late, each
   * block may be copied once more when it is overwritten, and an extent stays allocated until all of it is overwritten.
   */
  #noteMarked(hasMarks: boolean, ownBytes: number): void {
    const { files, notes, order } = this.#volume;
    const usedBytes = ownBytes + this.pinnedBytes;
    // The margin saves writing the notes at each measurement.
    if (hasMarks && usedBytes > (notes?.markedBytes ?? 0))
      this.#volume.note({ markedBytes: Math.ceil(1.1 * usedBytes) });
    if (!hasMarks && !files.isAtomic && this.bytes === 0 && ownBytes <= order.sizeBytes + TOLERANCE_BYTES)
      this.#volume.note({ markedBytes: undefined });
  }

  async #set(wanted: number): Promise<void> {
    const [volume, before] = [this.#volume, this.bytes];
    const bytes = wanted > 0 && Math.abs(wanted - before) < TOLERANCE_BYTES / 2 ? before : wanted;
    // Trim first: once the ballast takes the freed blocks, they cannot be returned to the host.
    if (before - bytes > 2 * ADVANCE_BYTES) await this.#disk.trimAll();
    await this.#disk.allow(volume.order.sizeBytes + bytes);
    this.bytes = bytes;
    await this.#disk.enforce(volume.order.sizeBytes + bytes);
  }

  /** Measures again as soon as the user's files may have reached the size, or half of the free room is gone. */
  #watchFor(leftBytes: number, isCopied: boolean): void {
    const freeBytes = this.#volume.freeBytes();
    const dueBytes = freeBytes - Math.max(TOLERANCE_BYTES, Math.min(leftBytes, freeBytes / 2));
    const check = (): void => {
      try {
        if (this.#volume.freeBytes() < dueBytes) void this.look(true);
      } catch {
        // The file system has failed, which the volume reports.
        clearInterval(this.#watch);
      }
    };
    const isClose = isCopied && freeBytes < 8 * ADVANCE_BYTES;
    this.#watch = setInterval(check, isClose ? WATCH_MS : 10 * WATCH_MS).unref();
  }

  /** Passes on the stream of a snapshot, and makes room for it beside those that this copy has already. */
  async *receiving(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    // The bytes are counted, because btrfs reports its use late.
    let [bytes, dueBytes] = [this.#disk.usedBytes() ?? 0, 0];
    for await (const piece of stream) {
      if ((bytes += piece.byteLength) >= dueBytes) {
        await this.#hold(Math.max(bytes, this.#disk.usedBytes() ?? 0));
        dueBytes = bytes + MIB;
      }
      yield piece;
    }
  }

  /** An arriving container runs before this host hears that the volume is its own, so it gets its advance now. */
  async prepareArrival(): Promise<void> {
    const usedBytes = this.#disk.usedBytes() ?? 0;
    await this.#hold(usedBytes + Math.min(usedBytes, ADVANCE_BYTES));
  }

  async #hold(usedBytes: number): Promise<void> {
    const { sizeBytes } = this.#volume.order;
    const { ffree, files } = statfsSync(this.#disk.mountPoint);
    const needed = usedBytes + IN_FLIGHT_BYTES + (files - ffree) * TREES_BYTES_PER_INODE - sizeBytes;
    if (needed <= this.bytes || this.bytes >= mostFor(sizeBytes)) return;
    const bytes = Math.min(mostFor(sizeBytes), Math.ceil((1.25 * needed + IN_FLIGHT_BYTES) / MIB) * MIB);
    await this.#disk.allow(sizeBytes + bytes);
    this.bytes = bytes;
  }
}
