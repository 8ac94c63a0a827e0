/** On btrfs, each tree is a subvolume, and the kernel does the work. */

import { lstatSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import {
  type InputRun,
  type Output,
  type OutputRun,
  runWithInput,
  type Standby,
  standbyForInput,
  standbyForOutput,
} from "../../../shared/programs/piped-command.ts";
import {
  createSnapshot,
  createSubvolume,
  deleteSubvolume,
  hasNestedSubvolumes,
  markReceived,
  subvolumeAt,
  wakeCleaner,
} from "../../native/btrfs.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { isFull } from "../../../shared/files/disk-room.ts";
import { syncFileSystemAt } from "../../native/files.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";
import { readHead, sendSnapshot, SENDS_HOLES } from "./send-stream.ts";
import { type PreparedCopy, snapshotsIn, type Trees } from "./trees.ts";

/** The top folder of every subvolume has this inode number. */
const SUBVOLUME_INODE = 256;
/** A file with this prefix says that a received snapshot's data may not be on the disk. */
const UNSYNCED = "unsynced.";
/** See #makeTwinOf. This is not a valid snapshot name, so recovery deletes it as a leftover. */
const TWIN = "twin";

/** Another host's stream may have put anything here, such as a symbolic link. */
function isSubvolume(path: string): boolean {
  const found = lstatSync(path, { throwIfNoEntry: false });
  return found?.isDirectory() === true && found.ino === SUBVOLUME_INODE;
}

export class BtrfsTrees implements Trees {
  readonly isAtomic = true;
  /** Always false: btrfs turns read-only when a write fails. */
  readonly hasLostWrites = false;
  readonly #top: string;
  readonly #snapshots: string;
  #hasDeleted = false;
  #sender: Standby<OutputRun> | undefined;
  #receiver: Standby<InputRun> | undefined;

  constructor(top: string) {
    this.#top = top;
    this.#snapshots = snapshotsIn(top);
  }

  complete(names: readonly string[]): string[] {
    const unsynced = new Set(readdirSync(this.#top));
    return names.filter((name) => {
      const path = `${this.#snapshots}/${name}`;
      return !unsynced.has(UNSYNCED + name) && isSubvolume(path) && subvolumeAt(path).isReadOnly;
    });
  }

  async recover(): Promise<void> {
    for (const name of readdirSync(this.#top))
      if (name.startsWith(UNSYNCED)) await this.remove(`${this.#top}/${name}`);
  }

  close(): void {
    // Nothing stays open.
  }

  sync(): Promise<void> {
    return syncFileSystemAt(this.#top);
  }

  makeEmpty(path: string): Promise<void> {
    return createSubvolume(path);
  }

  prepareCopy(source: string): Promise<PreparedCopy> {
    return Promise.resolve({
      finish: (path) => this.#snapshot(source, path),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    });
  }

  async #snapshot(source: string, path: string): Promise<void> {
    await createSnapshot(source, path, "read-only");
    if (!hasNestedSubvolumes(source)) return;
    await this.remove(path);
    throw new GodwitError(
      "refused",
      "a program has made a btrfs subvolume inside the volume, and its files would be left out; replace it by a folder",
    );
  }

  copyWritable(snapshot: string, path: string): Promise<void> {
    return createSnapshot(snapshot, path, "writable");
  }

  async remove(path: string): Promise<void> {
    this.#hasDeleted ||= isSubvolume(path);
    // rm also deletes subvolumes that a container has made inside this one.
    if (isSubvolume(path) && !hasNestedSubvolumes(path)) await deleteSubvolume(path);
    else if (isSubvolume(path)) await mustRun("rm", ["-rf", "--", path], { timeoutMs: 3_600_000 });
    else await unmountAndRemove(path);
  }

  /** The kernel's cleaner would otherwise begin only with the next periodic commit, up to 30 s later. */
  async deleteLingering(olderThanMs: number): Promise<void> {
    if (olderThanMs > 0 || !this.#hasDeleted) return;
    this.#hasDeleted = false;
    await wakeCleaner(this.#top);
  }

  versionOf(path: string): Promise<string> {
    return Promise.resolve(String(subvolumeAt(path).changedIn));
  }

  idOf(path: string): bigint {
    return subvolumeAt(path).id;
  }

  prepareSend(): Disposable {
    return (this.#sender = standbyForOutput("btrfs"));
  }

  send(path: string, parent: string | undefined, signal: AbortSignal): Output {
    return sendSnapshot(path, parent, signal, SENDS_HOLES, this.#sender?.take());
  }

  prepareReceive(): Promise<Disposable> {
    return Promise.resolve((this.#receiver = standbyForInput("btrfs", this.#receiveArgs)));
  }

  get #receiveArgs(): string[] {
    return ["-q", "receive", "--chroot", this.#snapshots];
  }

  async receive(name: string, given: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const [note, twin] = [`${this.#top}/${UNSYNCED}${name}`, `${this.#snapshots}/${TWIN}`];
    writeFileSync(note, "");
    const { parent, stream } = await readHead(given);
    try {
      if (parent !== undefined) await this.#makeTwinOf(parent, twin);
      await (this.#receiver?.take()?.(stream, signal) ??
        runWithInput("btrfs", this.#receiveArgs, stream, signal));
    } finally {
      // A twin that stays does no harm, and is deleted with the other leftovers.
      if (isSubvolume(twin) && !isFull(dirname(this.#top))) await this.remove(twin);
    }
    await this.sync();
    rmSync(note);
  }

  /**
   * An incremental stream may clone blocks from its parent. Debian 12's `btrfs receive` looks for the clone source only
   * among received snapshots. So a parent that was taken on this host gets a twin that is marked as received.
   */
  async #makeTwinOf(uuid: string, twin: string): Promise<void> {
    const parent = this.complete(readdirSync(this.#snapshots))
      .map((name) => `${this.#snapshots}/${name}`)
      .find((path) => subvolumeAt(path).uuid.toString("hex") === uuid);
    if (parent === undefined) return;
    await this.remove(twin);
    await createSnapshot(parent, twin, "writable");
    await markReceived(twin, subvolumeAt(parent));
  }
}
