/** Keeps this host's copy of one volume in the state that its order says. */

import { mkdirSync, renameSync } from "node:fs";

import type { Logger } from "pino";

import { GodwitError } from "../../proto/contract/error.ts";
import { type VolumeMoveReport, type VolumeOrder, VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import { ConcurrencyLimit } from "../migration/concurrency-limit.ts";
import { isFull, roomIn } from "../native/disk-room.ts";
import { hasOwnFileSystem } from "../native/mountinfo.ts";
import { unmountAndRemove, unmountBelow } from "../native/remove-tree.ts";
import { QuotaDisk } from "../runtime/limits/quota-disk.ts";
import { describe, outdatedMarks, type SnapshotKind } from "./snapshot-names.ts";
import { VolumeFiles } from "./volume-files.ts";
import { readNotes, type VolumeNotes, writeNotes } from "./volume-notes.ts";

/** Reading must not change files, or it would have to be copied. Another host's device nodes must not work here. */
const MOUNT_OPTIONS = ["noatime", "nodev"];
const NEARLY_FULL_SHARE = 0.1;
const NEVER = new AbortController().signal;

/** Sending or receiving a volume. A host does one of these at a time for each volume. */
export interface Transfer extends Disposable {
  readonly signal: AbortSignal;
}

export class LocalVolume {
  readonly files: VolumeFiles;
  readonly folder: string;
  readonly logger: Logger;
  /** For a replica: the time whose files it has; 0 means that it is not complete. */
  copiedAtMs = 0;
  /** The outcome of the present move without a container; undefined until there is one. */
  moveReport: VolumeMoveReport | undefined;
  #order: VolumeOrder;
  readonly #disk: QuotaDisk;
  readonly #changes = new ConcurrencyLimit(1);
  readonly #transfers = new ConcurrencyLimit(1);
  /** Aborts the transfer that is under way, and those that wait for it. */
  #transferEnd = new AbortController();
  /** Free bytes when the present transfer began; undefined if there is none. */
  #roomAtTransfer: number | undefined;
  /** Role, generation and size for which the file system was last made ready. */
  #readyFor = "";
  #isEnforced = false;
  #notedSettings = "";

  readonly #earlier: Promise<void> | undefined;

  /** @param earlier resolves when nothing else works on the folder any more */
  constructor(folder: string, order: VolumeOrder, logger: Logger, earlier?: Promise<void>) {
    this.#earlier = earlier;
    this.folder = folder;
    this.#order = order;
    this.logger = logger.child({ volume: order.name });
    this.#disk = new QuotaDisk(folder, this.logger, MOUNT_OPTIONS);
    this.files = new VolumeFiles(this.#disk.mountPoint, folder);
  }

  get order(): VolumeOrder {
    return this.#order;
  }

  follow(order: VolumeOrder): void {
    if (order.role !== this.#order.role || order.generation !== this.#order.generation)
      this.endTransfers(`${order.name} has other orders on this host now`);
    if (order.moveId !== this.#order.moveId) this.moveReport = undefined;
    this.#order = order;
  }

  get isReady(): boolean {
    return this.#readyFor === stateOf(this.#order);
  }

  get isReadOnly(): boolean {
    return this.#disk.isReadOnly;
  }

  /** Whether a container has the volume mounted, in another place than `own`. */
  isInUse(own = ""): boolean {
    const { mountedAt = own } = this.notes ?? {};
    return mountedAt !== own && hasOwnFileSystem(mountedAt);
  }

  get notes(): VolumeNotes | undefined {
    return readNotes(this.folder);
  }

  note(changes: Partial<VolumeNotes>): void {
    const { generation, name } = this.#order;
    writeNotes(this.folder, { name, generation, isCopy: false, ...this.notes, ...changes });
  }

  usedBytes(): number | undefined {
    return this.#disk.usedBytes();
  }

  /** Runs a change when the volume is as ordered, and after all earlier changes. */
  async change<T>(work: () => Promise<T> | T): Promise<T> {
    using _ = await this.#changes.take(NEVER);
    await this.#earlier;
    if (this.isReadOnly && !this.isInUse() && !isFull(this.folder)) {
      this.endTransfers(`${this.#order.name} is mounted again after an I/O error`);
      this.#readyFor = "";
    }
    while (!this.isReady) await this.#makeReady(this.#order);
    return await work();
  }

  async #makeReady(order: VolumeOrder): Promise<void> {
    const { generation, mayMake, name, role, sizeBytes } = order;
    if (role === VolumeRole.UNSPECIFIED)
      throw new GodwitError("not-found", `${name} is no longer on this host`);
    const isHome = role === VolumeRole.HOME;
    const isBehind = (this.notes?.generation ?? generation) < generation;
    // Such files may have the last writes of a host that was lost.
    if (isBehind && !isHome) await this.#setAside();
    const mayBeEmpty = isHome ? mayMake : role !== VolumeRole.LEAVING;
    if (!this.#disk.exists && !mayBeEmpty) throw missing(name, this.folder);
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    if (this.notes === undefined) this.note({ isUnused: isHome && !this.#disk.exists, isCopy: !isHome });
    if (this.#readyFor === "") {
      await this.#disk.prepare(sizeBytes, NEVER);
      await this.files.recover();
    } else if (!this.#readyFor.endsWith(` ${sizeBytes}`)) await this.#disk.change(sizeBytes);
    if (isBehind && isHome) await this.#takeOver();
    if (isHome && !this.files.hasLive) {
      if (!mayMake) throw missing(name, this.folder);
      await this.files.makeEmpty();
    }
    const notes = this.notes;
    if (notes?.isCopy === isHome || notes?.generation !== generation || notes.unlistedAtMs !== undefined)
      this.note({ generation, isCopy: !isHome, unlistedAtMs: undefined });
    this.countCopy();
    this.#isEnforced = false;
    this.#readyFor = stateOf(order);
  }

  /** Takes the age of a replica from its newest snapshot. Its sender may know that nothing has changed since. */
  countCopy(): void {
    const newest = this.files.snapshots().at(-1);
    this.copiedAtMs = newest === undefined ? 0 : describe(newest).atMs;
  }

  async #takeOver(): Promise<void> {
    using _ = await this.#transfers.take(NEVER);
    const newest = this.files.snapshots().at(-1);
    if (newest === undefined) throw missing(this.#order.name, this.folder);
    await this.files.revertTo(newest);
    this.logger.info({ snapshot: newest }, "the replica has become the volume");
  }

  async #setAside(): Promise<void> {
    using _ = await this.#transfers.take(NEVER);
    await unmountBelow(this.folder);
    const aside = `${this.folder}.replaced-${Date.now()}`;
    renameSync(this.folder, aside);
    this.#readyFor = "";
    this.logger.warn(
      { folder: aside },
      "the volume continued on another host; its files here are kept for a while",
    );
  }

  /** Takes a snapshot, also of a full volume. The container can use the room made for that until the next `tidy`. */
  async takeSnapshot(kind: SnapshotKind, label?: string): Promise<string> {
    return await this.change(async () => {
      await this.files.prepareChange();
      try {
        return await this.files.take(kind, label);
      } catch (error) {
        if (GodwitError.from(error).code !== "exhausted") throw error;
      }
      const full = new GodwitError(
        "exhausted",
        `the volume ${this.#order.name} is full; resize it or delete files`,
      );
      if (kind === "replica" && this.#order.moveId === "") throw full;
      await this.makeRoom();
      return await this.files.take(kind, label).catch((error: unknown) => {
        throw GodwitError.from(error).code === "exhausted" ? full : error;
      });
    });
  }

  async makeRoom(): Promise<void> {
    await this.files.prepareChange();
    this.#isEnforced = false;
    await this.#disk.dropBallast();
  }

  /** Returns a read-only copy of the live files or of a snapshot, which stays whatever happens to those. */
  async lendCopy(source: () => string): Promise<{ readonly path: string } & AsyncDisposable> {
    return await this.change(async () => {
      await this.makeRoom();
      return await this.files.lend(source());
    });
  }

  /**
   * Waits until no other transfer of the volume is under way.
   * @param isGuarded ends the transfer if the volume is about to run full
   */
  async beginTransfer(given: AbortSignal, { isGuarded = true } = {}): Promise<Transfer> {
    const signal = AbortSignal.any([given, this.#transferEnd.signal]);
    await this.change(() => undefined);
    const turn = await this.#transfers.take(signal);
    this.#roomAtTransfer = isGuarded ? roomIn(this.#disk.mountPoint).freeBytes : 0;
    return {
      signal,
      [Symbol.dispose]: () => {
        this.#roomAtTransfer = undefined;
        turn[Symbol.dispose]();
      },
    };
  }

  endTransfers(why: string): void {
    this.#transferEnd.abort(new GodwitError("cancelled", why));
    this.#transferEnd = new AbortController();
  }

  /** Enforces the volume's size, and keeps marks from taking the room that its container needs. Call it often. */
  async tidy(): Promise<void> {
    await this.change(async () => {
      const { copies, moveId, name, role, sizeBytes } = this.#order;
      await this.files.prepareChange();
      if (this.#notedSettings !== `${sizeBytes} ${copies}` && !isFull(this.folder)) {
        this.note({ sizeBytes, copies });
        this.#notedSettings = `${sizeBytes} ${copies}`;
      }
      if (role !== VolumeRole.HOME) return;
      const { freeBytes } = roomIn(this.#disk.mountPoint);
      const isNearlyFull = freeBytes < NEARLY_FULL_SHARE * sizeBytes;
      if (this.#roomAtTransfer !== undefined) {
        if (isNearlyFull && freeBytes < this.#roomAtTransfer / 2)
          this.endTransfers(
            `the volume ${name} ran short of room for what is overwritten while it is copied; resize it`,
          );
        return;
      }
      // The target of a move would delete a mark that is gone here, although that is what it takes over.
      if (moveId !== "") return;
      const terms = { isNearlyFull, hasReplica: copies > 1, nowMs: Date.now() };
      for (const mark of outdatedMarks(this.files.snapshots(), terms)) await this.files.drop(mark);
      await this.enforce();
    });
  }

  async enforce(): Promise<void> {
    if (!this.#isEnforced) await this.#disk.enforce(this.#order.sizeBytes);
    this.#isEnforced = true;
  }

  /** Unmounts the volume when nothing works on it any more. Its files stay, unless none have arrived. */
  async close(): Promise<void> {
    this.follow({ ...this.#order, role: VolumeRole.UNSPECIFIED });
    using _changes = await this.#changes.take(NEVER);
    using _transfers = await this.#transfers.take(NEVER);
    const wasFilled = [VolumeRole.ARRIVING, VolumeRole.REPLICA].some((role) =>
      this.#readyFor.startsWith(`${role} `),
    );
    const isEmpty = wasFilled && !this.files.hasLive && this.files.snapshots().length === 0;
    await (isEmpty ? unmountAndRemove(this.folder) : unmountBelow(this.folder));
  }
}

const stateOf = ({ generation, role, sizeBytes }: VolumeOrder): string =>
  `${role} ${generation} ${sizeBytes}`;

const missing = (name: string, folder: string): GodwitError =>
  new GodwitError("corrupt", `the files of the volume ${name} are missing from ${folder}`);
