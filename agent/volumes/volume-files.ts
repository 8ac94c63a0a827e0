/**
 * The subvolumes in one volume's btrfs. "live" has the files that its container sees, and "snapshots" their
 * read-only snapshots. A copy that another host is filling has snapshots only.
 *
 * If btrfs cannot write its own records to the host's disk, it turns read-only for the container, too. So while that
 * disk is full, no snapshot is made, and deletions wait.
 */

import { randomUUID } from "node:crypto";
import {
  chmodSync,
  closeSync,
  existsSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
  statSync,
} from "node:fs";

import { GodwitError } from "../../proto/contract/error.ts";
import {
  createSnapshot,
  createSubvolume,
  deleteSubvolume,
  hasNestedSubvolumes,
  markReceived,
  subvolumeAt,
} from "../native/btrfs.ts";
import { mustRun } from "../native/command.ts";
import { isFull } from "../native/disk-room.ts";
import { setModified, syncFileSystem } from "../native/files.ts";
import {
  type InputRun,
  type Output,
  type OutputRun,
  runWithInput,
  type Standby,
  standbyForInput,
  standbyForOutput,
} from "../../proto/contract/piped-command.ts";
import { unmountAndRemove } from "../native/remove-tree.ts";
import { sendSnapshot, SENDS_HOLES, tellingParent } from "./send-stream.ts";
import { isSnapshotName, nextName, type SnapshotKind } from "./snapshot-names.ts";

/** The top folder of every subvolume has this inode number. */
const SUBVOLUME_INODE = 256;
/** A file with this prefix says that a received snapshot's data may not be on the disk. */
const UNSYNCED = "unsynced.";
/** See #twinOf. This is no name of a snapshot, so `recover` removes it. */
const TWIN = "twin";
const LENT = "lent.";

/** Another host's stream may have put anything here, such as a symbolic link. */
function isSubvolume(path: string): boolean {
  const found = lstatSync(path, { throwIfNoEntry: false });
  return found?.isDirectory() === true && found.ino === SUBVOLUME_INODE;
}

async function remove(path: string): Promise<void> {
  // rm also deletes subvolumes that a container has made inside this one.
  if (isSubvolume(path) && !hasNestedSubvolumes(path)) await deleteSubvolume(path);
  else if (isSubvolume(path)) await mustRun("rm", ["-rf", "--", path], { timeoutMs: 3_600_000 });
  else await unmountAndRemove(path);
}

export class VolumeFiles {
  readonly live: string;
  readonly #top: string;
  readonly #snapshots: string;
  readonly #onHost: string;
  /** Paths of the snapshots that are deleted once the host has room. */
  readonly #postponed = new Set<string>();
  #sender: Standby<OutputRun> | undefined;
  #receiver: Standby<InputRun> | undefined;

  /** @param onHost a folder on the host's disk that holds the file system */
  constructor(top: string, onHost: string) {
    this.#top = top;
    this.#onHost = onHost;
    this.live = `${top}/live`;
    this.#snapshots = `${top}/snapshots`;
  }

  get hasLive(): boolean {
    return existsSync(this.live);
  }

  pathOf(snapshot: string): string {
    return `${this.#snapshots}/${snapshot}`;
  }

  /** Lists the complete snapshots, oldest first. */
  snapshots(): string[] {
    const unsynced = new Set(readdirSync(this.#top));
    return readdirSync(this.#snapshots)
      .filter((name) => isSnapshotName(name) && !unsynced.has(UNSYNCED + name))
      .filter((name) => !this.#postponed.has(this.pathOf(name)))
      .filter((name) => isSubvolume(this.pathOf(name)) && subvolumeAt(this.pathOf(name)).isReadOnly)
      .sort();
  }

  /** Call this before a change. Throws if the host's disk is full, and else catches up on deletions. */
  async prepareChange(): Promise<void> {
    this.#checkRoom();
    for (const path of this.#postponed) {
      await remove(path);
      this.#postponed.delete(path);
    }
  }

  #checkRoom(): void {
    if (isFull(this.#onHost)) throw new GodwitError("exhausted", "the host's disk is full");
  }

  /** btrfs reports a full disk of the host as an I/O error. */
  async #namingFullDisk(work: Promise<unknown>): Promise<void> {
    try {
      await work;
    } catch (error) {
      this.#checkRoom();
      throw error;
    }
  }

  async #removeOrPostpone(path: string): Promise<void> {
    if (isFull(this.#onHost)) this.#postponed.add(path);
    else await remove(path);
  }

  /** Finishes or undoes what was interrupted. Nothing else may be using the file system. */
  async recover(): Promise<void> {
    mkdirSync(this.#snapshots, { recursive: true, mode: 0o700 });
    if (!this.hasLive && existsSync(`${this.live}.old`)) renameSync(`${this.live}.old`, this.live);
    for (const path of [`${this.live}.new`, `${this.live}.old`]) await remove(path);
    await this.keepOnly(this.snapshots());
    for (const name of readdirSync(this.#top))
      if (name.startsWith(UNSYNCED) || name.startsWith(LENT)) await remove(`${this.#top}/${name}`);
  }

  async makeEmpty(): Promise<void> {
    await createSubvolume(this.live);
    chmodSync(this.live, 0o755);
    await this.sync();
  }

  /** Replaces the live files by those of a snapshot. */
  async revertTo(snapshot: string): Promise<void> {
    await this.prepareChange();
    const copyTo = (path: string): Promise<void> =>
      this.#namingFullDisk(createSnapshot(this.pathOf(snapshot), path, "writable"));
    if (!this.hasLive) return await copyTo(this.live);
    await copyTo(`${this.live}.new`);
    renameSync(this.live, `${this.live}.old`);
    renameSync(`${this.live}.new`, this.live);
    await remove(`${this.live}.old`);
    await this.sync();
  }

  /** Returns the modification time of a snapshot's top folder, in decimal nanoseconds. */
  topModifiedNs(snapshot: string): string {
    return String(statSync(this.pathOf(snapshot), { bigint: true }).mtimeNs);
  }

  setTopModified(mtimeNs: bigint): void {
    setModified(Buffer.from(this.live), mtimeNs);
  }

  async dropLive(): Promise<void> {
    await remove(this.live);
  }

  /** Returns the name of a new snapshot of the live files. */
  async take(kind: SnapshotKind, label?: string, atMs = Date.now()): Promise<string> {
    const name = nextName(this.snapshots().at(-1), atMs, kind, label);
    await this.#copy(this.live, this.pathOf(name));
    return name;
  }

  /** Makes a snapshot that is no part of the volume's history, and is deleted when it is disposed of. */
  async lend(source: string): Promise<{ readonly path: string } & AsyncDisposable> {
    const path = `${this.#top}/${LENT}${randomUUID()}`;
    await this.#copy(source, path);
    return { path, [Symbol.asyncDispose]: () => this.#removeOrPostpone(path) };
  }

  async #copy(source: string, path: string): Promise<void> {
    await this.#namingFullDisk(createSnapshot(source, path, "read-only"));
    if (!hasNestedSubvolumes(source)) return;
    await remove(path);
    throw new GodwitError(
      "refused",
      "a program has made a btrfs subvolume inside the volume, and its files would be left out; replace it by a folder",
    );
  }

  async drop(snapshot: string): Promise<void> {
    await this.#removeOrPostpone(this.pathOf(snapshot));
  }

  async keepOnly(snapshots: readonly string[]): Promise<void> {
    for (const name of readdirSync(this.#snapshots)) if (!snapshots.includes(name)) await this.drop(name);
  }

  /** Changes when the live files are replaced by those of a snapshot. */
  get liveId(): bigint {
    return subvolumeAt(this.live).id;
  }

  /** Returns a number that rises with every change that is synced. A snapshot keeps that of its source. */
  changedIn(path: string): bigint {
    return subvolumeAt(path).changedIn;
  }

  /** Starts the process of the next `send` now, so that a freeze need not wait for that. */
  prepareSend(): Disposable {
    return (this.#sender = standbyForOutput("btrfs"));
  }

  /** Does the same for the next `receive`. */
  prepareReceive(): Disposable {
    return (this.#receiver = standbyForInput("btrfs", this.#receiveArgs));
  }

  get #receiveArgs(): string[] {
    return ["-q", "receive", "--chroot", this.#snapshots];
  }

  send(snapshot: string, parent: string | undefined, signal: AbortSignal): Output {
    return sendSnapshot(
      this.pathOf(snapshot),
      parent === undefined ? undefined : this.pathOf(parent),
      signal,
      SENDS_HOLES,
      this.#sender?.take(),
    );
  }

  /** Resolves when the snapshot is on the disk. The stream can touch nothing outside this volume's snapshots. */
  async receive(snapshot: string, stream: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const note = `${this.#top}/${UNSYNCED}${snapshot}`;
    await this.drop(snapshot);
    await this.prepareChange();
    writeFileSync(note, "");
    const told = tellingParent(stream, (parent) => this.#twinOf(parent));
    try {
      await this.#namingFullDisk(
        this.#receiver?.take()?.(told, signal) ?? runWithInput("btrfs", this.#receiveArgs, told, signal),
      );
    } finally {
      if (isSubvolume(this.pathOf(TWIN))) await this.drop(TWIN);
    }
    await this.sync();
    rmSync(note);
  }

  /**
   * A difference may share blocks with its parent. Debian 12's `btrfs receive` then looks for that only among snapshots
   * that it has received. A parent that was taken here, before the volume left, gets a twin that passes for one.
   */
  async #twinOf(uuid: Buffer): Promise<void> {
    const parent = this.snapshots().find((name) => subvolumeAt(this.pathOf(name)).uuid.equals(uuid));
    if (parent === undefined) return;
    await this.drop(TWIN);
    await createSnapshot(this.pathOf(parent), this.pathOf(TWIN), "writable");
    await markReceived(this.pathOf(TWIN), subvolumeAt(this.pathOf(parent)));
  }

  async sync(): Promise<void> {
    this.#checkRoom();
    const folder = openSync(this.#top, "r");
    try {
      await this.#namingFullDisk(syncFileSystem(folder));
    } finally {
      closeSync(folder);
    }
  }
}
