/** Writes the passes of outgoing-image.ts to a new file, which replaces this host's copy of the volume once it is whole. */

import { type Dirent, readdirSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import type { DraftDisk } from "../../disks/draft-disk.ts";
import type { LocalVolume } from "../local-volume.ts";
import { decodeRun, RUN_HEAD_BYTES } from "./format.ts";

/** Writeback starts after this many bytes, so that it overlaps the stream. */
const UNSYNCED_BYTES = 16 * 2 ** 20;

export class IncomingImage implements AsyncDisposable {
  isLive = false;
  readonly #volume: LocalVolume;
  readonly #draft: DraftDisk;

  static async open(volume: LocalVolume): Promise<IncomingImage> {
    if (volume.isReplica)
      throw new GodwitError("refused", `${volume.order.name} has its replica on this host`);
    return new IncomingImage(volume, await volume.disk.openDraft());
  }

  private constructor(volume: LocalVolume, draft: DraftDisk) {
    this.#volume = volume;
    this.#draft = draft;
  }

  /** Resolves when the pass is on the disk. */
  async take(pass: AsyncIterable<Uint8Array>): Promise<void> {
    const { file } = this.#draft;
    let [head, offset, left, unsynced, syncing] = [Buffer.alloc(0), 0, 0, 0, Promise.resolve()];
    for await (const piece of pass)
      for (let at = 0; at < piece.length;) {
        if (left === 0) {
          head = Buffer.concat([head, piece.subarray(at, (at += RUN_HEAD_BYTES - head.length))]);
          if (head.length < RUN_HEAD_BYTES) continue;
          [[offset, left], head] = [decodeRun(head), Buffer.alloc(0)];
          if (left === 0) await this.#draft.resize(offset);
          continue;
        }
        const { bytesWritten: bytes } = await file.write(
          piece,
          at,
          Math.min(left, piece.length - at),
          offset,
        );
        [at, offset, left] = [at + bytes, offset + bytes, left - bytes];
        if ((unsynced += bytes) < UNSYNCED_BYTES) continue;
        await syncing;
        [unsynced, syncing] = [0, file.datasync()];
        syncing.catch(() => undefined); // it is awaited later, unless the pass fails before
      }
    if (left + head.length > 0) throw new GodwitError("corrupt", "the image of a volume ends too early");
    await Promise.all([syncing, file.datasync()]);
  }

  async makeLive(signal: AbortSignal): Promise<void> {
    const volume = this.#volume;
    checkLayout(await this.#draft.mount());
    await volume.replaceDisk(() => this.#draft.takePlace(), signal);
    this.isLive = true;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#draft[Symbol.asyncDispose]();
  }
}

/** Checks a file system from another host: a symlink in place of one of the agent's entries could lead to this host's files. */
function checkLayout(top: string): void {
  const has = (folder: string, isRight: (entry: Dirent) => boolean): boolean =>
    readdirSync(`${top}/${folder}`, { withFileTypes: true }).every(isRight);
  const isSound =
    readdirSync(top).includes("live") &&
    has("", (entry) => (entry.name === "ballast" ? entry.isFile() : entry.isDirectory())) &&
    ["snapshots", "drafts"].every((folder) => has(folder, (entry) => entry.isDirectory())) &&
    has("notes", (entry) => (entry.name.endsWith(".identity") ? entry.isSymbolicLink() : entry.isFile()));
  if (!isSound) throw new GodwitError("corrupt", "the image that has arrived is not that of a volume");
}
