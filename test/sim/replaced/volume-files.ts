/** Replaces agent/volumes/volume-files.ts: the same steps, on subvolumes that have a history instead of files. */

import { GodwitError } from "../../../shared/error.ts";
import type { Output } from "../../../shared/programs/piped-command.ts";
import { nextName, type SnapshotKind } from "../../../agent/volumes/snapshot-names.ts";
import { context, dataReferee } from "../context.ts";
import { type Content, type FileSystem, placeOf, type Subvolume } from "../storage/disks.ts";
import { sleep } from "./timers.ts";

const commit = (signal?: AbortSignal): Promise<void> => sleep(context().random.between(1, 30), signal);

type Prepared = AsyncDisposable & { readonly source: string };

export class VolumeFiles {
  readonly live = "live";
  readonly isAtomic = true;
  readonly hasLostWrites = false;
  readonly #path: string;
  /** The kernel refuses to delete a snapshot that is being sent, or is the parent of one. */
  readonly #sending = new Set<readonly (string | undefined)[]>();

  constructor(_top: string, path: string) {
    this.#path = path;
  }

  get #mounted(): FileSystem | undefined {
    const fileSystem = placeOf(this.#path).folder?.fileSystem;
    return fileSystem?.isMounted === true ? fileSystem : undefined;
  }
  get #fileSystem(): FileSystem {
    if (this.#mounted === undefined) throw new Error(`ENOENT: ${this.#path} is not mounted`);
    return this.#mounted;
  }

  /** @param path `live`, or what `pathOf` returns */
  subvolumeAt(path: string): Subvolume {
    const found = path === this.live ? this.#fileSystem.live : this.#fileSystem.snapshots.get(path);
    if (found === undefined) throw new Error(`ENOENT: ${this.#path}/${path}`);
    return found;
  }

  get hasLive(): boolean {
    return this.#mounted?.live !== undefined;
  }
  get liveId(): bigint {
    return BigInt(this.subvolumeAt(this.live).id);
  }
  pathOf(snapshot: string): string {
    return snapshot;
  }
  versionOf(path: string): Promise<string> {
    return Promise.resolve(String(this.subvolumeAt(path).content.id));
  }
  snapshots(): string[] {
    return [...this.#fileSystem.snapshots.keys()].sort();
  }

  async prepareChange(): Promise<void> {
    await Promise.resolve();
    if (placeOf(this.#path).machine.isDiskFull) throw new GodwitError("exhausted", "the host's disk is full");
  }
  async sync(): Promise<void> {
    await this.prepareChange();
  }
  async recover(): Promise<void> {
    await commit();
    this.#fileSystem.partial.clear();
  }

  async makeEmpty(): Promise<void> {
    await commit();
    this.#setLive(dataReferee().newContent(undefined));
  }
  async revertTo(snapshot: string): Promise<void> {
    await this.prepareChange();
    await commit();
    this.#setLive(this.subvolumeAt(snapshot).content);
  }
  topModifiedNs(): string {
    return "";
  }
  async dropLive(): Promise<void> {
    if (!this.hasLive) return;
    await commit();
    this.#setLive(undefined);
  }

  #setLive(content: Content | undefined): void {
    const before = this.#fileSystem.live;
    this.#fileSystem.live = content && dataReferee().newSubvolume(content);
    this.#changed(`sets its live files to ${content?.id ?? "none"}`);
    if (before !== undefined) dataReferee().liveDeleted(this.#path, before);
  }

  #changed(what: string): void {
    const { world } = context();
    this.#fileSystem.changedAtMs = world.nowMs;
    world.trace(`${this.#path} ${what}`);
  }

  close(): void {
    // Nothing stays open.
  }
  prepareCopy(source = this.live): Promise<Prepared> {
    return Promise.resolve(Object.assign(new AsyncDisposableStack(), { source }));
  }
  freeRoom(): Promise<void> {
    return Promise.resolve();
  }

  async take(kind: SnapshotKind, label?: string, atMs = Date.now(), prepared?: Prepared): Promise<string> {
    const name = nextName(this.snapshots().at(-1), atMs, kind, label);
    await commit();
    const { hasBallast, isFull, snapshots } = this.#fileSystem;
    if (isFull && hasBallast) throw new GodwitError("exhausted", "ENOSPC");
    if (snapshots.has(name)) throw new Error(`EEXIST: ${name}`);
    const { content } = this.subvolumeAt(prepared?.source ?? this.live);
    snapshots.set(name, dataReferee().newSubvolume(content));
    this.#changed(`takes ${name} of ${content.id}`);
    return name;
  }

  async drop(snapshot: string): Promise<void> {
    if (!this.#fileSystem.snapshots.has(snapshot)) return;
    await commit();
    if (this.#sending.values().some((names) => names.includes(snapshot)))
      throw new Error(`EPERM: ${snapshot}`);
    const dropped = this.subvolumeAt(snapshot);
    this.#fileSystem.snapshots.delete(snapshot);
    this.#changed(`drops ${snapshot}`);
    dataReferee().snapshotDeleted(this.#path, snapshot, dropped.content);
  }

  async keepOnly(snapshots: readonly string[]): Promise<void> {
    for (const name of this.snapshots()) if (!snapshots.includes(name)) await this.drop(name);
  }

  prepareSend(): Disposable {
    return new DisposableStack();
  }
  prepareReceive(): Promise<Disposable> {
    return Promise.resolve(new DisposableStack());
  }

  send(snapshot: string, parent: string | undefined, signal: AbortSignal): Output {
    const names = [snapshot, parent];
    this.#sending.add(names);
    const pieces = async function* (this: VolumeFiles): AsyncGenerator<Buffer> {
      await sleep(context().random.between(1, parent === undefined ? 1_500 : 100), signal);
      const ids = names.map((name) => (name === undefined ? 0 : this.subvolumeAt(name).content.id));
      this.#sending.delete(names);
      yield Buffer.from(JSON.stringify([parent ?? "", ...ids]));
    };
    return {
      [Symbol.asyncIterator]: pieces.bind(this),
      [Symbol.asyncDispose]: () => Promise.resolve(void this.#sending.delete(names)),
    };
  }

  async receive(snapshot: string, stream: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    await this.drop(snapshot);
    await this.prepareChange();
    const fileSystem = this.#fileSystem;
    fileSystem.partial.add(snapshot);
    const text = Buffer.concat(await Array.fromAsync(stream)).toString();
    const [parent, id, parentId] = JSON.parse(text) as [string, number, number];
    if (parent !== "" && this.subvolumeAt(parent).content.id !== parentId)
      context().world.violated(`${this.#path} has other files than its sender under the name ${parent}`);
    // A full volume has no room for a second history.
    if (fileSystem.isFull && parent !== (this.snapshots().at(-1) ?? ""))
      throw new GodwitError("exhausted", "btrfs: No space left on device");
    await commit(signal);
    await commit();
    fileSystem.partial.delete(snapshot);
    this.#fileSystem.snapshots.set(snapshot, dataReferee().newSubvolume(dataReferee().contentOf(id)));
    this.#changed(`has received ${snapshot} of ${id}`);
  }
}
