/**
 * The trees in one volume's file system. "live" has the files that its container sees, and "snapshots" has immutable
 * copies of them. A copy that another host is filling has snapshots only.
 *
 * If the file system cannot write its metadata to the host's disk, it stops all writes, the container's too. So while
 * that disk is full, no snapshot is taken, and deletions are postponed.
 */

import { randomUUID } from "node:crypto";
import { chmodSync, existsSync, mkdirSync, readdirSync, renameSync, statfsSync, statSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import type { Output } from "../../shared/programs/piped-command.ts";
import { isFull } from "../../shared/files/disk-room.ts";
import { isReadOnly } from "../../shared/linux/read-only.ts";
import { setModified } from "../native/files.ts";
import { describe, isSnapshotName, nextName, type SnapshotKind } from "./snapshot-names.ts";
import { BtrfsTrees } from "./trees/btrfs-trees.ts";
import { isOutOfRoom, liveIn, type PreparedCopy, snapshotsIn, type Trees } from "./trees/trees.ts";
import { XfsTrees } from "./trees/xfs-trees.ts";

const LENT = "lent.";
/** statfs(2) gives this type for XFS. */
const XFS = 0x5846_5342;

export class VolumeFiles {
  readonly live: string;
  readonly #top: string;
  readonly #snapshots: string;
  readonly #onHost: string;
  /** Paths of the snapshots that are deleted once the host has room and the file system can be written to. */
  readonly #postponed = new Set<string>();
  /** `recover` picks the implementation for the mounted file system. */
  #trees: Trees;
  #wasFull = false;

  /** @param onHost a folder on the host's disk that holds the file system */
  constructor(top: string, onHost: string) {
    this.#top = top;
    this.#onHost = onHost;
    this.live = liveIn(top);
    this.#snapshots = snapshotsIn(top);
    this.#trees = new BtrfsTrees(top);
  }

  get hasLive(): boolean {
    return existsSync(this.live);
  }

  get hasLent(): boolean {
    return readdirSync(this.#top).some((name) => name.startsWith(LENT));
  }

  /** Whether `take` and `lend` give a consistent copy even while the container writes. */
  get isAtomic(): boolean {
    return this.#trees.isAtomic;
  }

  /** Whether data has not reached the disk. Nothing is copied any more until the file system is mounted again. */
  get hasLostWrites(): boolean {
    return this.#trees.hasLostWrites;
  }

  /** Call this before an unmount. */
  close(): void {
    this.#trees.close();
  }

  pathOf(snapshot: string): string {
    return `${this.#snapshots}/${snapshot}`;
  }

  /** Lists the complete snapshots, oldest first. */
  snapshots(): string[] {
    const names = readdirSync(this.#snapshots);
    return this.#trees
      .complete(names.filter((name) => isSnapshotName(name) && !this.#postponed.has(this.pathOf(name))))
      .sort();
  }

  /** Call this before a change. Throws if the host's disk is full; otherwise runs the postponed deletions. */
  async prepareChange(): Promise<void> {
    this.#checkRoom();
    // The sync detects writes that were lost while the disk was full; the next copy reports them.
    if (this.#wasFull) await this.#trees.sync().catch(() => undefined);
    this.#wasFull = false;
    for (const path of this.#postponed) {
      await this.#trees.remove(path);
      this.#postponed.delete(path);
    }
  }

  #checkRoom(): void {
    if (!isFull(this.#onHost)) return;
    this.#wasFull = true;
    throw new GodwitError("exhausted", "the host's disk is full");
  }

  /** The file system reports a full disk of the host as an I/O error. */
  async #namingFullDisk<T>(work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (error) {
      this.#checkRoom();
      if (error instanceof GodwitError || !isOutOfRoom(error)) throw error;
      throw new GodwitError("exhausted", "No space left on device", { cause: error });
    }
  }

  async #removeOrPostpone(path: string, mayLinger = false): Promise<void> {
    if (isFull(this.#onHost) || isReadOnly(this.#top)) this.#postponed.add(path);
    else await this.#trees.remove(path, mayLinger);
  }

  /** Call this after a mount. It finishes or undoes what was interrupted. Nothing else may be using the file system. */
  async recover(): Promise<void> {
    const Kind = statfsSync(this.#top).type === XFS ? XfsTrees : BtrfsTrees;
    if (!(this.#trees instanceof Kind)) this.#trees = new Kind(this.#top);
    mkdirSync(this.#snapshots, { recursive: true, mode: 0o700 });
    if (!this.hasLive && existsSync(`${this.live}.old`)) renameSync(`${this.live}.old`, this.live);
    for (const path of [`${this.live}.new`, `${this.live}.old`]) await this.#trees.remove(path);
    await this.keepOnly(this.snapshots());
    for (const name of readdirSync(this.#top))
      if (name.startsWith(LENT)) await this.#trees.remove(`${this.#top}/${name}`);
    await this.#trees.recover();
  }

  async makeEmpty(): Promise<void> {
    await this.#trees.makeEmpty(this.live);
    chmodSync(this.live, 0o755);
    await this.sync();
  }

  /** Replaces the live files by those of a snapshot. */
  async revertTo(snapshot: string): Promise<void> {
    await this.prepareChange();
    const copyTo = (path: string): Promise<void> =>
      this.#namingFullDisk(this.#trees.copyWritable(this.pathOf(snapshot), path));
    if (!this.hasLive) return await copyTo(this.live);
    await copyTo(`${this.live}.new`);
    renameSync(this.live, `${this.live}.old`);
    renameSync(`${this.live}.new`, this.live);
    await this.#trees.remove(`${this.live}.old`);
    await this.sync();
  }

  /** Returns the modification time of a snapshot's top folder, in decimal nanoseconds. */
  topModifiedNs(snapshot: string): string {
    return String(statSync(this.pathOf(snapshot), { bigint: true }).mtimeNs);
  }

  setTopModified(mtimeNs: bigint): void {
    setModified(Buffer.from(this.live), mtimeNs);
  }

  /** Call `freeRoom` before the next snapshot is received. */
  async dropLive(): Promise<void> {
    await this.#trees.remove(this.live, true);
  }

  /** Does the part of `take` or `lend` that needs no freeze. */
  async prepareCopy(source = this.live, parent?: string): Promise<PreparedCopy> {
    return await this.#namingFullDisk(this.#trees.prepareCopy(source, parent && this.pathOf(parent)));
  }

  /** Returns the name of a new snapshot of the live files. */
  async take(
    kind: SnapshotKind,
    label?: string,
    atMs = Date.now(),
    prepared?: PreparedCopy,
  ): Promise<string> {
    const name = nextName(this.snapshots().at(-1), atMs, kind, label);
    await using own = new AsyncDisposableStack();
    await this.#namingFullDisk((prepared ?? own.use(await this.prepareCopy())).finish(this.pathOf(name)));
    return name;
  }

  /** Makes a snapshot that is no part of the volume's history, and is deleted when it is disposed of. */
  async lend(prepared: PreparedCopy): Promise<{ readonly path: string } & AsyncDisposable> {
    const path = `${this.#top}/${LENT}${randomUUID()}`;
    await this.#namingFullDisk(prepared.finish(path));
    return { path, [Symbol.asyncDispose]: () => this.#removeOrPostpone(path) };
  }

  /** A user's snapshot frees its space at once. A mark's space may stay allocated until `freeRoom`. */
  async drop(snapshot: string): Promise<void> {
    const [path, isUsers] = [this.pathOf(snapshot), describe(snapshot).kind === "user"];
    await this.#removeOrPostpone(path, !isUsers);
    // Without a commit, the snapshot would be back after a failure of the file system or a loss of power.
    if (isUsers) await this.sync().catch(() => this.#postponed.add(path));
  }

  async keepOnly(snapshots: readonly string[]): Promise<void> {
    for (const name of readdirSync(this.#snapshots)) if (!snapshots.includes(name)) await this.drop(name);
  }

  /** Frees the room of the marks that were dropped at least this long ago. */
  async freeRoom(droppedMs = 0): Promise<void> {
    await this.#trees.deleteLingering(droppedMs);
  }

  /** Changes when the live files are replaced by those of a snapshot. */
  get liveId(): bigint {
    return this.#trees.idOf(this.live);
  }

  /** Returns a version that changes with every synced change. A snapshot with the live files' version equals them. */
  versionOf(path: string): Promise<string> {
    return this.#trees.versionOf(path);
  }

  /** Starts the process of the next `send` now, so that a freeze need not wait for that. */
  prepareSend(): Disposable {
    return this.#trees.prepareSend();
  }

  /** Prepares for receiving an incremental stream based on `parent`, and for the `revertTo` that follows. */
  prepareReceive(parent: string): Promise<Disposable> {
    return this.#namingFullDisk(this.#trees.prepareReceive(this.pathOf(parent)));
  }

  send(snapshot: string, parent: string | undefined, signal: AbortSignal): Output {
    return this.#trees.send(
      this.pathOf(snapshot),
      parent === undefined ? undefined : this.pathOf(parent),
      signal,
    );
  }

  /** Resolves when the snapshot is on the disk. The stream can touch nothing outside this volume's snapshots. */
  async receive(snapshot: string, stream: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    await this.drop(snapshot);
    await this.prepareChange();
    await this.#namingFullDisk(this.#trees.receive(snapshot, stream, signal));
  }

  async sync(): Promise<void> {
    this.#checkRoom();
    await this.#namingFullDisk(this.#trees.sync());
  }
}
