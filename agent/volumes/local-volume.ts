/** Keeps this host's copy of one volume in the state that its order says. */

import type { Logger } from "pino";

import { attemptAll } from "../../shared/attempt-all.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { DURING_BACKUP } from "../../proto/contract/snapshots.ts";
import { type FileSystem, fileSystemOf } from "../../proto/contract/volumes.ts";
import { type VolumeMoveReport, type VolumeOrder, VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import { ConcurrencyLimit } from "../../shared/async/concurrency-limit.ts";
import { isFull, roomIn } from "../../shared/files/disk-room.ts";
import { hasOwnFileSystem } from "../../shared/linux/mountinfo.ts";
import { unmountAndRemove, unmountBelow } from "../native/remove-tree.ts";
import { QuotaDisk } from "../disks/quota-disk.ts";
import { convertCopy } from "./conversion.ts";
import { ExtraRoom } from "./extra-room.ts";
import { ReplicaLink } from "./replica-link.ts";
import { commonMoment, describe, snapshotAt } from "./snapshot-names.ts";
import { type Lane, type Transfer, Transfers } from "./transfers.ts";
import { VolumeFiles } from "./volume-files.ts";
import { makeFolder, readNotes, renameFolder, writeNotes } from "./volume-folders.ts";
import { mayBeUnique, type VolumeNotes } from "./volume-notes.ts";
import { keepLaterState } from "./later-state.ts";

/** noatime: otherwise reads would cause changes to replicate. nodev: another host's device nodes must not work here. */
const MOUNT_OPTIONS = ["noatime", "nodev"];
const ENDS_WITHIN_MS = 3_000;
const CONVERSION_WAITS_MS = 30_000;
const NEVER = new AbortController().signal;

/** The parts of its host that a volume needs. */
export interface VolumeSurroundings {
  readonly node: string;
  readonly logger: Logger;
  readonly byId: (id: string) => LocalVolume | undefined;
  /** Renames the folder of a kept copy to this one, if there is such a copy. */
  readonly giveBack: (keptCopy: string, folder: string) => Promise<void>;
  /** Runs `work` while no container can write to the volumes of these names. `except` is the id of a frozen one. */
  readonly whileStill: (
    volumes: readonly string[],
    work: () => Promise<void>,
    except?: string,
  ) => Promise<void>;
}

export class LocalVolume {
  readonly disk: QuotaDisk;
  readonly files: VolumeFiles;
  readonly room: ExtraRoom;
  readonly folder: string;
  readonly logger: Logger;
  readonly transfers = new Transfers();
  /** On the volume's own node: the state of the stream to its replica. */
  link = new ReplicaLink();
  /** For a replica: its complete snapshots, oldest first. */
  copied: readonly string[] = [];
  /** On a replica: the sender has confirmed that its snapshot of `momentMs` was still current at `atMs`. */
  unchanged: { readonly momentMs: number; readonly atMs: number } | undefined;
  /** The outcome of the present move without a container; undefined until there is one. */
  moveReport: VolumeMoveReport | undefined;
  #order: VolumeOrder;
  readonly #host: VolumeSurroundings;
  readonly #changes = new ConcurrencyLimit(1);
  readonly #mounts = new ConcurrencyLimit(1);
  readonly #earlier: Promise<void> | undefined;
  /** The size with which the file system is mounted; undefined if this agent has not mounted it. */
  #mountedBytes: number | undefined;
  /** The order for which the file system was last made ready. */
  #readyFor: VolumeOrder | undefined;
  #failure = "";
  #isEnforced = false;
  /** Whether this agent knows that another host has all writes to the live files. The notes may not say so yet. */
  #isKnownCopy: boolean;
  #owesLastNote = false;

  /** @param earlier resolves when nothing else works on the folder any more */
  constructor(folder: string, order: VolumeOrder, host: VolumeSurroundings, earlier?: Promise<void>) {
    this.#earlier = earlier;
    this.folder = folder;
    this.#order = order;
    this.#host = host;
    this.#isKnownCopy = order.role === VolumeRole.LEAVING;
    this.logger = host.logger.child({ volume: order.name });
    this.disk = new QuotaDisk(folder, this.logger, {
      mountOptions: MOUNT_OPTIONS,
      keepsFreedRoom: true,
      allowsLargeSectors: true,
    });
    this.files = new VolumeFiles(this.disk.mountPoint, folder);
    this.room = new ExtraRoom(this);
  }

  get order(): VolumeOrder {
    return this.#order;
  }

  follow(order: VolumeOrder): void {
    const before = this.#order;
    this.#order = order;
    if (sideOf(order) !== sideOf(before) || order.generation !== before.generation) {
      this.transfers.end(`${order.name} has other orders on this host now`);
      this.link = new ReplicaLink();
      this.room.stop();
    }
    if (order.migrationId !== before.migrationId) this.link.goOn();
    if (order.moveId !== before.moveId) this.moveReport = undefined;
    if (order.role === VolumeRole.LEAVING) this.#isKnownCopy = true;
    if (order.role === VolumeRole.HOME) this.#isKnownCopy = false;
  }

  get isReady(): boolean {
    return this.#readyFor !== undefined && stateOf(this.#readyFor) === stateOf(this.#order);
  }

  /** Whether this host has the volume's replica, whatever its role in a move. */
  get isReplica(): boolean {
    return this.#order.replicaNode === this.#host.node;
  }

  /** Whether `copied` belongs to the volume's present generation. */
  get hasReplicaFiles(): boolean {
    const ready = this.#readyFor;
    return ready?.generation === this.#order.generation && ready.role !== VolumeRole.HOME;
  }

  /** Why the files cannot be opened; empty if no fault is known. */
  get fault(): string {
    const { keptCopy, mayMake, role } = this.#order;
    if (this.isReady) return "";
    const isExpected = role === VolumeRole.HOME && !mayMake && keptCopy === "";
    return isExpected && !this.disk.exists ? this.#missing().message : this.#failure;
  }

  /** Whether the volume has failed, and has to be mounted again. */
  get isReadOnly(): boolean {
    return this.disk.isReadOnly || this.files.hasLostWrites;
  }

  /** Undefined means that this host has no files of it yet. */
  get fileSystem(): FileSystem | undefined {
    return this.disk.fileSystem;
  }

  /** Whether a container has the volume mounted at a path other than `own`. */
  isInUse(own = ""): boolean {
    const { mountedAt = own, sharedAt = [] } = this.notes ?? {};
    return [mountedAt, ...sharedAt].some((place) => place !== own && hasOwnFileSystem(place));
  }

  get notes(): VolumeNotes | undefined {
    return readNotes(this.folder);
  }

  /** Updates the notes, and writes them only if they differ. */
  note(changes: Partial<VolumeNotes>): void {
    const { generation, name } = this.#order;
    const before = this.notes;
    const after = { name, generation, isCopy: false, ...before, ...changes };
    if (JSON.stringify(after) !== JSON.stringify(before)) writeNotes(this.folder, after);
  }

  usedBytes(): number | undefined {
    const bytes = this.disk.usedBytes();
    return bytes === undefined ? undefined : Math.max(0, bytes - this.room.pinnedBytes);
  }

  freeBytes(): number {
    return roomIn(this.disk.mountPoint).freeBytes;
  }

  /** Runs `work` as a "change": changes run one at a time, after the volume has been prepared for its order. */
  async change<T>(work: () => Promise<T> | T): Promise<T> {
    using _ = await this.#changes.take(NEVER);
    await this.#earlier;
    if (this.isReadOnly && !this.isInUse() && !isFull(this.folder)) {
      this.transfers.end(`${this.#order.name} is mounted again after an I/O error`);
      this.#readyFor = this.#mountedBytes = undefined;
    }
    try {
      while (!this.isReady) await this.#makeReady(this.#order);
      this.#failure = "";
    } catch (error) {
      if (GodwitError.from(error).code !== "unavailable") this.#failure = messageOf(error);
      throw error;
    }
    return await work();
  }

  async #makeReady(order: VolumeOrder): Promise<void> {
    const { generation, name, role } = order;
    if (role === VolumeRole.UNSPECIFIED)
      throw new GodwitError("not-found", `${name} is no longer on this host`);
    const isHome = role === VolumeRole.HOME;
    const isArriving = role === VolumeRole.ARRIVING && this.notes?.arrival === order.migrationId;
    await (isHome ? this.#becomeHome(order) : this.#becomeCopy(order, isArriving));
    this.note({
      ...{ name, generation, isCopy: !isHome, fileSystem: this.fileSystem === "xfs" ? "xfs" : undefined },
      ...{ unlistedAtMs: undefined, unlistedForMs: undefined, isRemoved: undefined },
      ...(isArriving ? {} : { arrival: undefined }),
      ...(order.isSwitched && !isHome ? {} : { filledBy: undefined }),
      ...(isHome ? { group: undefined } : { takenOverAtMs: undefined }),
    });
    this.copied = this.files.snapshots();
    this.#isEnforced = false;
    this.#readyFor = order;
  }

  async #becomeHome({ generation, keptCopy, mayMake }: VolumeOrder): Promise<void> {
    if (keptCopy !== "" && this.notes === undefined) await this.#host.giveBack(keptCopy, this.folder);
    if (!this.disk.exists && !mayMake) throw this.#missing();
    makeFolder(this.folder);
    if (this.notes === undefined) this.note({ isUnused: !this.disk.exists });
    const isNewMount = this.#mountedBytes === undefined;
    await this.#mount();
    const isBehind = (this.notes?.generation ?? generation) < generation;
    // A kept copy may be a replica, which has only snapshots.
    if (isBehind || (keptCopy !== "" && !this.files.hasLive)) await this.#takeOver();
    // A backup cannot drop its snapshot if the agent or the file system fails. Without live files, it may be the last copy.
    else if (isNewMount && this.files.hasLive)
      for (const name of this.files.snapshots().filter((one) => describe(one).label === DURING_BACKUP))
        await this.files.drop(name).catch((err: unknown) => this.logger.warn({ err }, `cannot drop ${name}`));
    if (this.files.hasLive) return;
    if (!mayMake) throw this.#missing();
    await this.files.makeEmpty();
  }

  async #becomeCopy(order: VolumeOrder, isArriving: boolean): Promise<void> {
    const { generation, peerNode, role } = order;
    const { notes } = this;
    const hasOtherHistory =
      (notes?.generation ?? generation) < generation || (notes?.filledBy ?? peerNode) !== peerNode;
    if (hasOtherHistory) await this.#setAside();
    else if (notes !== undefined && mayBeUnique(notes) && !this.#isKnownCopy && !isArriving) {
      // A move that was rolled back has left the container's last writes here.
      await this.#mount();
      if (this.files.hasLive) await this.#setAside();
    }
    const isOutdated = (this.fileSystem ?? fileSystemOf(order)) !== fileSystemOf(order);
    // The volume was converted after it left this host. A move does not wait for a second conversion.
    if (isOutdated && role === VolumeRole.ARRIVING && !this.isReplica && !isArriving) await this.#setAside();
    if (!this.disk.exists && role === VolumeRole.LEAVING) throw this.#missing();
    makeFolder(this.folder);
    if (this.notes === undefined) this.note({ isUnused: false, isCopy: true });
    await this.#mount();
    if (isOutdated && role === VolumeRole.REPLICA && order.migrationId === "")
      try {
        using _ = await this.#endTransfersToConvert();
        await this.#convert(fileSystemOf(order), NEVER);
      } catch (err) {
        this.logger.warn({ err }, "the replica could not be converted, and keeps its file system");
      }
  }

  /** Converts the volume to another file system. No container may be using it. */
  async convert(fileSystem: FileSystem, signal: AbortSignal): Promise<void> {
    const isNeeded = (): boolean => {
      if (!this.isInUse()) return this.fileSystem !== fileSystem;
      throw new GodwitError("refused", `the volume ${this.#order.name} is in use; stop its container first`);
    };
    // Transfers are locked out before the change begins, because one may need a change of its own to end.
    using lock = (await this.change(isNeeded))
      ? await this.#endTransfersToConvert(CONVERSION_WAITS_MS)
      : undefined;
    await this.change(async () => {
      if (lock !== undefined && isNeeded()) await this.#convert(fileSystem, signal);
      this.#readyFor = undefined;
    });
  }

  #endTransfersToConvert(withinMs?: number): Promise<Disposable> {
    this.transfers.end(`${this.#order.name} is being converted`);
    return this.#excludeTransfers(withinMs);
  }

  async #convert(fileSystem: FileSystem, signal: AbortSignal): Promise<void> {
    const { files, folder } = this;
    const { name, sizeBytes } = this.#order;
    try {
      this.room.stop();
      await this.makeRoom();
      await convertCopy(
        { disk: this.disk, files, folder, sizeBytes: sizeBytes + this.room.bytes },
        fileSystem,
        signal,
      );
      this.logger.info({ fileSystem }, "the volume has been converted");
    } catch (error) {
      const { code, message } = GodwitError.from(error);
      const hint = message.includes("No space left") ? "; its files need more room there, so resize it" : "";
      throw new GodwitError(code, `${name} was not converted to ${fileSystem}: ${message}${hint}`, {
        cause: error,
      });
    } finally {
      this.#mountedBytes = undefined;
      await this.#mount();
    }
  }

  async #mount(): Promise<void> {
    using _ = await this.#mounts.take(NEVER);
    const { sizeBytes } = this.#order;
    if (this.#mountedBytes === undefined) {
      const { hasLostWrites } = this.files;
      this.room.stop();
      this.files.close();
      if (hasLostWrites) await unmountBelow(this.folder);
      await this.disk.prepare(sizeBytes + this.room.bytes, NEVER, fileSystemOf(this.#order));
      await this.files.recover();
    } else if (this.#mountedBytes !== sizeBytes) await this.disk.change(sizeBytes + this.room.bytes);
    this.#mountedBytes = sizeBytes;
  }

  /** Runs `replace`, which mounts another file system in place of this one. Call it during a transfer, with its signal. */
  async replaceDisk(replace: () => Promise<void>, signal: AbortSignal): Promise<void> {
    using _ = await this.#changes.take(signal);
    signal.throwIfAborted();
    this.files.close();
    try {
      await replace();
      await this.files.recover();
    } catch (error) {
      this.#readyFor = this.#mountedBytes = undefined;
      throw error;
    }
  }

  /** Call it before a move brings programs whose direct I/O is aligned only to small sectors. */
  async useSmallSectors(): Promise<void> {
    await this.change(async () => {
      if (!this.disk.hasLargeSectors) return;
      if (this.isInUse()) throw new GodwitError("refused", `the volume ${this.#order.name} is in use`);
      using _ = await this.#mounts.take(NEVER);
      this.room.stop();
      this.files.close();
      try {
        await this.disk.useSmallSectors();
        await this.files.recover();
      } catch (error) {
        this.#readyFor = this.#mountedBytes = undefined;
        throw error;
      }
    });
  }

  /** Times out to avoid a deadlock: a transfer that is ending may be queued for a change behind the caller's. */
  async #excludeTransfers(withinMs = ENDS_WITHIN_MS): Promise<Disposable> {
    return await this.transfers.exclude(AbortSignal.timeout(withinMs)).catch(() => {
      throw new GodwitError("unavailable", `a transfer of ${this.#order.name} has not ended yet`);
    });
  }

  /** Promotes the replica's files to live files. All volumes of a group use snapshots of the same point in time. */
  async #takeOver(): Promise<void> {
    using _ = await this.#excludeTransfers();
    const group = (this.notes?.group ?? [])
      .flatMap((id) => this.#host.byId(id) ?? [])
      .filter((other) => other !== this && other.order.role === VolumeRole.HOME && other.disk.exists);
    for (const other of group) await other.#mount();
    const members = [this, ...group];
    const moment =
      members.map(({ notes }) => notes?.takenOverAtMs).find(Boolean) ??
      commonMoment(members.map(({ files }) => files.snapshots()));
    const snapshots = this.files.snapshots();
    const state = snapshotAt(snapshots, moment) ?? snapshots.at(-1);
    if (state === undefined) throw this.#missing();
    this.note({ takenOverAtMs: moment });
    // A volume without room for that snapshot must still fail over.
    await keepLaterState(this.files, state).catch((err: unknown) =>
      this.logger.warn({ err }, "cannot keep the writes that the volume's group lacks"),
    );
    await this.files.revertTo(state);
    this.logger.info({ snapshot: state }, "the replica has become the volume");
  }

  /** Trims the disk first, since a copy that is only kept does not need its free blocks. */
  async #unmount(): Promise<void> {
    await attemptAll([() => this.files.close(), () => this.disk.trimAll(), () => unmountBelow(this.folder)]);
  }

  /** Sets this copy aside as a kept copy, and starts an empty one. Call it inside `change`. */
  async beginAnew(): Promise<void> {
    this.transfers.end(`the replica of ${this.#order.name} begins anew`);
    await this.#setAside();
  }

  async #setAside(): Promise<void> {
    using _transfers = await this.#excludeTransfers();
    using _mounts = await this.#mounts.take(NEVER);
    this.#readyFor = this.#mountedBytes = undefined;
    await this.#unmount();
    const aside = `${this.folder}.replaced-${Date.now()}`;
    renameFolder(this.folder, aside);
    this.logger.warn({ folder: aside }, "the volume continues without its files here, which are kept");
  }

  /** Call this inside `change`, before a move fills the volume. */
  noteArrival(): void {
    if (this.#order.role !== VolumeRole.ARRIVING)
      throw new GodwitError("cancelled", `${this.#order.name} no longer moves to this host`);
    this.note({ arrival: this.#order.migrationId });
    this.#isKnownCopy = true;
  }

  /** Whether the current move has delivered the live files. Files from a cancelled move do not count. */
  get hasArrived(): boolean {
    const { migrationId, role } = this.#order;
    return role === VolumeRole.ARRIVING && this.notes?.arrival === migrationId && this.files.hasLive;
  }

  /** Runs `work` while no container can write to this volume, or to the others. */
  whileStill(work: () => Promise<void>, others: readonly LocalVolume[] = []): Promise<void> {
    const names = [this, ...others].map(({ order }) => order.name);
    return this.#host.whileStill(names, work);
  }

  async makeRoom(): Promise<void> {
    await this.files.prepareChange();
    this.#isEnforced = false;
    await this.files.freeRoom();
    await this.disk.dropBallast();
  }

  /**
   * Waits for conflicting transfers of the volume, then begins one.
   * @param isGuarded aborts the transfer if the volume is about to fill up
   */
  async beginTransfer(
    signal: AbortSignal,
    { isGuarded = true, lane }: { readonly isGuarded?: boolean; readonly lane?: Lane } = {},
  ): Promise<Transfer> {
    return await this.transfers.begin(signal, lane, () =>
      this.change(() => (isGuarded ? this.freeBytes() : 0)),
    );
  }

  /** Starts a background trim, if one is due, to return free blocks to the host. No change waits for it. */
  trim(): void {
    if (this.#mountedBytes !== undefined) void this.disk.trim();
  }

  async enforce(): Promise<void> {
    if (!this.#isEnforced) await this.disk.enforce(this.#order.sizeBytes + this.room.bytes);
    this.#isEnforced = true;
  }

  /** Unmounts the volume when nothing works on it any more. Its files stay, unless none have arrived. */
  async close(): Promise<void> {
    this.follow({ ...this.#order, role: VolumeRole.UNSPECIFIED });
    using _transfers = await this.transfers.exclude(NEVER);
    using _changes = await this.#changes.take(NEVER);
    this.files.close();
    const wasFilled = this.#readyFor !== undefined && sideOf(this.#readyFor) === VolumeRole.REPLICA;
    if (wasFilled && !this.files.hasLive && this.files.snapshots().length === 0)
      return await unmountAndRemove(this.folder);
    await this.#unmount();
    this.#owesLastNote = this.#isKnownCopy;
    this.writeLastNote();
  }

  /**
   * Notes that the closed volume is only a spare copy, unless that is done. A full disk can prevent it, and the copy then
   * counts as one with writes of its own. Returns whether the notes have changed.
   */
  writeLastNote(): boolean {
    if (!this.#owesLastNote || this.notes === undefined) return false;
    this.note({ isCopy: true, arrival: undefined });
    this.#owesLastNote = false;
    return true;
  }

  #missing(): GodwitError {
    return new GodwitError(
      "corrupt",
      `the files of the volume ${this.#order.name} are missing from ${this.folder}`,
    );
  }
}

/** Replication continues while the container moves to the replica's host, so ARRIVING counts as REPLICA. */
export const sideOf = ({ role }: VolumeOrder): VolumeRole =>
  role === VolumeRole.ARRIVING ? VolumeRole.REPLICA : role;

/** Returns a key made of the fields of an order whose change requires the copy to be prepared again. */
function stateOf(order: VolumeOrder): string {
  const { fileSystem, generation, isSwitched, migrationId, peerNode, role, sizeBytes } = order;
  const ofCopy = role === VolumeRole.HOME ? [] : [migrationId, isSwitched, peerNode, fileSystem];
  return [role, generation, sizeBytes, ...ofCopy].join();
}
