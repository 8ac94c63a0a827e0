/**
 * Enforces a container's disk quota with a file system of that size in a sparse file. That works on any file system
 * of the host, and `df` inside shows it. It is btrfs, which can shrink while it is mounted, or XFS, which commits faster.
 *
 * A ballast file takes up what the container may not use. It is removed while the container starts or arrives, so
 * both work with a full quota.
 */

import { existsSync, mkdirSync, statfsSync, statSync } from "node:fs";
import { appendFile, rename, rm, truncate, writeFile } from "node:fs/promises";

import type { Logger } from "pino";

import type { FileSystem } from "../../proto/contract/volumes.ts";
import { GodwitError } from "../../shared/error.ts";
import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { isFull, roomIn } from "../../shared/files/disk-room.ts";
import { isReadOnly, isShutDown } from "../../shared/linux/read-only.ts";
import { hasOwnFileSystem } from "../../shared/linux/mountinfo.ts";
import { unmountAndRemove, unmountBelow } from "../native/remove-tree.ts";
import { ballastFor, DISK_FORMATS, type DiskFormat, sizeFor } from "./disk-formats.ts";
import { DraftDisk } from "./draft-disk.ts";
import { FreedRoom, keptBytesFor, type Room } from "./freed-room.ts";
import { mkfsArguments } from "./mkfs-arguments.ts";
import { secureMounted, mountImage } from "./mount-image.ts";
import { directSectorBytes, LARGE_SECTOR_BYTES, sectorBytesAt, SMALL_SECTOR_BYTES } from "./loop-device.ts";
import { fileSystemOf, xfsOf } from "./superblock.ts";

const MIB = 2 ** 20;
const LONG = { timeoutMs: 3_600_000 };
const MIN_BALLAST_BYTES = 4 * MIB;
const BALLAST_STEP = Buffer.alloc(MIB / 16);
/** `allow` grows a file system by this much extra, because each resize runs three programs. */
const GROWTH_BYTES = 32 * MIB;
/** A file of this name beside an XFS says that it is mounted with large sectors. */
const LARGE_SECTORS = "large-sectors";
/** Both file systems know these options. To btrfs, "discard" means "discard=sync". */
const Discard = { atOnce: "discard", byTrim: "nodiscard" } as const;

/** Name of the folder, in a container's data folder, that holds the file and its mount point. */
export const DISK_FOLDER = "disk";

/** Returns the folder that holds the container's writable layer. */
export const layerParentIn = (data: string): string =>
  existsSync(`${data}/${DISK_FOLDER}`) ? `${data}/${DISK_FOLDER}/mounted` : data;

/** Puts files into a new file system, which is mounted at `top`. */
type Fill = (top: string) => Promise<void>;

interface DiskOptions {
  readonly mountOptions?: readonly string[];
  /** Mounts without discard, so only `trim` returns freed space. That speeds up fsync and snapshots; see freed-room.ts. */
  readonly keepsFreedRoom?: boolean;
  /**
   * A new XFS gets large sectors if the host needs them for direct I/O. Programs notice that: their own direct I/O must
   * be aligned to sectors. So the caller must see to it that none arrives that is used to small ones.
   */
  readonly allowsLargeSectors?: boolean;
}

export class QuotaDisk {
  readonly image: string;
  readonly mountPoint: string;
  readonly #data: string;
  readonly #folder: string;
  readonly #draft: string;
  readonly #logger: Logger;
  readonly #options: readonly string[];
  readonly #keepsFreedRoom: boolean;
  readonly #allowsLargeSectors: boolean;
  readonly #freed = new FreedRoom();
  #quotaBytes = 0;
  #isSecured = false;
  #trimming: Promise<void> | undefined;

  /** @param data the data folder of the container or volume */
  constructor(
    data: string,
    logger: Logger,
    { allowsLargeSectors = false, keepsFreedRoom = false, mountOptions = [] }: DiskOptions = {},
  ) {
    this.#allowsLargeSectors = allowsLargeSectors;
    this.#options = [keepsFreedRoom ? Discard.byTrim : Discard.atOnce, ...mountOptions];
    this.#keepsFreedRoom = keepsFreedRoom;
    this.#data = data;
    this.#folder = `${data}/${DISK_FOLDER}`;
    this.#draft = `${this.#folder}.new`;
    this.image = `${this.#folder}/image`;
    this.mountPoint = `${this.#folder}/mounted`;
    this.#logger = logger;
  }

  get exists(): boolean {
    return existsSync(this.#folder);
  }

  /** Undefined until the file system has been created. */
  get fileSystem(): FileSystem | undefined {
    return this.exists ? fileSystemOf(this.image) : undefined;
  }

  get #format(): DiskFormat {
    return DISK_FORMATS[fileSystemOf(this.image)];
  }

  /** The bits of the features that a kernel must know to mount this XFS; undefined for btrfs. */
  get xfsFeatures(): Buffer | undefined {
    return this.exists ? xfsOf(this.image)?.features : undefined;
  }

  /** Whether programs must align their direct I/O to large sectors. On btrfs they need not. */
  get hasLargeSectors(): boolean {
    return (
      this.isMounted &&
      !this.isReadOnly &&
      this.fileSystem === "xfs" &&
      sectorBytesAt(this.mountPoint) > SMALL_SECTOR_BYTES
    );
  }

  /** Mounts it again with small sectors, which it then keeps. Nothing may have it open. */
  async useSmallSectors(): Promise<void> {
    await rm(`${this.#folder}/${LARGE_SECTORS}`, { force: true });
    await mustRun("sync", [this.#folder], LONG);
    while (this.#trimming !== undefined) await this.#trimming;
    await unmountBelow(this.#folder);
    await this.mount();
    // Any new mount namespace holds the file system for a moment, and with it the old device.
    if (this.hasLargeSectors)
      throw new GodwitError("unavailable", "the disk is still in use with larger sectors; try again");
  }

  get #sectorBytes(): number {
    const xfs = xfsOf(this.image);
    const isLarge =
      xfs === undefined
        ? directSectorBytes(this.image) === LARGE_SECTOR_BYTES
        : xfs.sectorBytes === LARGE_SECTOR_BYTES && existsSync(`${this.#folder}/${LARGE_SECTORS}`);
    return isLarge ? LARGE_SECTOR_BYTES : SMALL_SECTOR_BYTES;
  }

  async #chooseSectors(folder: string): Promise<void> {
    if (this.#allowsLargeSectors && directSectorBytes(folder) === LARGE_SECTOR_BYTES)
      await writeFile(`${folder}/${LARGE_SECTORS}`, "");
  }

  get isMounted(): boolean {
    return hasOwnFileSystem(this.mountPoint);
  }

  /** After an I/O error, such as a full disk of the host, btrfs stays read-only until it is mounted again. XFS cannot even be read. */
  get isReadOnly(): boolean {
    return isReadOnly(this.mountPoint);
  }

  /** Returns how much the container has stored; undefined if it has no quota. */
  usedBytes(): number | undefined {
    if (!this.isMounted || isShutDown(this.mountPoint)) return undefined;
    const { bfree, blocks, bsize } = statfsSync(this.mountPoint);
    // The ballast's blocks count and not its size, because XFS allocates ahead of a file that grows.
    const ballastBytes =
      512 * (statSync(`${this.mountPoint}/ballast`, { throwIfNoEntry: false })?.blocks ?? 0);
    return Math.max(0, (blocks - bfree) * bsize - ballastBytes - this.#format.reservedOf(blocks * bsize));
  }

  /** Changes when files take or free room, and when anything is written back. */
  get activity(): string {
    const { bfree, ffree } = statfsSync(this.mountPoint);
    return [bfree, ffree, statSync(this.image).mtimeMs].join();
  }

  get #ballastBytes(): number {
    return statSync(`${this.mountPoint}/ballast`, { throwIfNoEntry: false })?.size ?? 0;
  }

  /** Mounts the file system if there is one. It stays mounted for as long as the container is on this host. */
  async mount(): Promise<void> {
    if (!this.exists || (this.isMounted && this.#isSecured)) return;
    // An earlier version may have mounted it.
    const isDirect = this.isMounted
      ? await secureMounted(await this.device(), this.image, this.#logger)
      : await mountImage(this.#folder, this.#sectorBytes, this.#options, this.#logger);
    this.#isSecured = true;
    if (!isDirect)
      this.#logger.warn("a disk has no direct I/O here, so it is slower, and its files are cached twice");
  }

  /**
   * Prepares the file system for a container that does not run yet. Call `enforce` before it does.
   * @param fileSystem applies only if no file system exists yet
   */
  async prepare(quotaBytes: number, signal: AbortSignal, fileSystem: FileSystem = "btrfs"): Promise<void> {
    if (!this.exists && quotaBytes === 0) return;
    if (!this.exists) await this.#make(quotaBytes, fileSystem, signal);
    await unmountAndRemove(this.#draft);
    await this.#trimming;
    if (this.#keepsFreedRoom && this.isMounted && this.fileSystem === "xfs") await this.thaw();
    if (this.isReadOnly) await unmountBelow(this.#folder);
    // Reset the discard option: an earlier version, or an agent that died while shrinking, may have mounted it.
    if (this.isMounted) await this.#discard(Discard.byTrim);
    await this.mount();
    for (const name of ["upper", "work"]) await unmountAndRemove(`${this.#data}/${name}`);
    await this.#resize(quotaBytes);
    await this.dropBallast();
  }

  /** `godwit-trees settle` leaves the file system frozen if it is killed half-way. Otherwise this does nothing. */
  async thaw(): Promise<void> {
    await runCommand("fsfreeze", ["--unfreeze", this.mountPoint]);
  }

  /** Changes the quota, also while the container runs. With 0, it may fill the host's disk. */
  async change(quotaBytes: number): Promise<void> {
    if (!this.isMounted) return;
    await this.#resize(quotaBytes);
    await this.#commit();
    await this.enforce(quotaBytes);
    await this.#commit();
  }

  /** Makes room for at least this many bytes of files. Unlike `change`, it never shrinks or waits for a commit. */
  async allow(quotaBytes: number): Promise<void> {
    if (!this.isMounted) return;
    if (roomIn(this.mountPoint).sizeBytes < sizeFor(this.#format, quotaBytes))
      await this.#resize(quotaBytes + GROWTH_BYTES).then(() => this.enforce(quotaBytes));
    else if (this.#roomBeyond(quotaBytes) < this.#ballastBytes) await this.enforce(quotaBytes);
    this.#quotaBytes = quotaBytes;
  }

  async enforce(quotaBytes: number): Promise<void> {
    if (!this.isMounted || quotaBytes === 0) return;
    const [present, wanted] = [this.#ballastBytes, this.#roomBeyond(quotaBytes)];
    if (wanted < present) return await truncate(`${this.mountPoint}/ballast`, Math.max(0, wanted));
    // fallocate cannot allocate the last two megabytes. btrfs may refuse more of its room at once, but grants it in pieces.
    const end = Math.min(wanted, present + roomIn(this.mountPoint).freeBytes - 2 * MIB);
    for (let [at, step] = [present, end - present]; at < end && step > 0; at = this.#ballastBytes) {
      const range = ["--offset", String(at), "--length", String(Math.min(step, end - at))];
      const { code, stderr } = await runCommand("fallocate", [...range, `${this.mountPoint}/ballast`]);
      if (code !== 0) step = step > MIB ? Math.floor(step / 2) : 0;
      if (step === 0)
        this.#logger.warn({ stderr }, "a nearly full container has some room beyond its disk quota");
    }
    const keptBytes = this.#format.canShrink ? 0 : this.#ballastBytes;
    await this.#writeBallast(Math.min(wanted, keptBytes + MIN_BALLAST_BYTES));
  }

  #roomBeyond(quotaBytes: number): number {
    const { sizeBytes } = roomIn(this.mountPoint);
    return sizeBytes - this.#format.overheadOf(sizeBytes) - quotaBytes;
  }

  /** Writes can use some of the last 2 MB. If a full container got that at each restart, no ballast would be left. */
  async #writeBallast(bytes: number): Promise<void> {
    try {
      while (this.#ballastBytes < bytes) await appendFile(`${this.mountPoint}/ballast`, BALLAST_STEP);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC")
        this.#logger.warn({ err: error }, "could not write the ballast of a disk quota");
    }
  }

  /** Makes a little room in a full file system, until `enforce` is called. */
  async dropBallast(): Promise<void> {
    if (this.#ballastBytes === 0) return;
    const [format, ballast] = [this.#format, `${this.mountPoint}/ballast`];
    // A volume's files may have outgrown its size, and it still needs room for a snapshot.
    const spareBytes = this.#keepsFreedRoom
      ? this.#ballastBytes + roomIn(this.mountPoint).freeBytes
      : Infinity;
    // A file system that cannot shrink keeps the part of its ballast that covers its excess size.
    const keptBytes = format.canShrink
      ? 0
      : Math.min(this.#roomBeyond(this.#quotaBytes), spareBytes) - ballastFor(format, this.#quotaBytes);
    if (this.#ballastBytes <= keptBytes) return;
    await (format.canShrink ? rm(ballast) : truncate(ballast, Math.max(0, keptBytes)));
    await this.#commit();
  }

  /** Trims the file system if it holds more freed space than the host can spare. Call it often. It never rejects. */
  async trim(): Promise<void> {
    await (this.#trimming ??= this.#trimBeyond(() => keptBytesFor(roomIn(this.#data).freeBytes)));
  }

  /** Trims all freed space. Call it before an unmount, and do not call `trim` afterwards. It never rejects. */
  async trimAll(): Promise<void> {
    while (this.#trimming !== undefined) await this.#trimming;
    await (this.#trimming = this.#trimBeyond(() => 0));
  }

  #trimBeyond(keptBytes: () => number): Promise<void> {
    const trim = async (): Promise<void> => {
      if (!this.isMounted || this.isReadOnly || !this.#freed.exceeds(keptBytes(), this.#room)) return;
      const { code, stderr } = await runCommand("fstrim", [this.mountPoint], LONG);
      this.#freed.trimmed(this.#room);
      if (code !== 0) throw new Error(stderr);
    };
    return trim()
      .catch((err: unknown) => this.#logger.warn({ err }, "could not give freed room back to the host"))
      .finally(() => (this.#trimming = undefined));
  }

  get #room(): Room {
    return { fileBytes: 512 * statSync(this.image).blocks, usedBytes: this.usedBytes() ?? 0 };
  }

  /** Changes the discard option, if the file system keeps freed space. Both are safe, so a failure is only logged. */
  async #discard(how: (typeof Discard)[keyof typeof Discard]): Promise<void> {
    if (!this.#keepsFreedRoom || !this.#format.canShrink) return;
    const { code, stderr } = await runCommand("mount", ["-o", `remount,${how}`, this.mountPoint], LONG);
    if (code !== 0) this.#logger.warn({ stderr }, `could not set the mount option ${how}`);
  }

  /** btrfs updates its count of free space only with a commit. */
  async #commit(): Promise<void> {
    await mustRun("sync", ["-f", this.mountPoint], LONG);
  }

  /** Builds the file system, with the files that the container has so far. One rename makes it the valid copy. */
  async #make(quotaBytes: number, fileSystem: FileSystem, signal: AbortSignal): Promise<void> {
    const upper = `${this.#data}/upper`;
    const options = { ...LONG, signal };
    const hasFiles = existsSync(upper);
    const heldBytes = hasFiles ? parseInt((await mustRun("du", ["-sxB1", upper], options)).stdout) : 0;
    const fill = async (top: string): Promise<void> =>
      void (await mustRun("cp", ["-a", "--preserve=xattr", upper, `${top}/`], options));
    try {
      await this.#makeDraft(
        Math.max(quotaBytes, 1.25 * heldBytes),
        fileSystem,
        signal,
        hasFiles ? fill : undefined,
      );
      await this.#chooseSectors(this.#draft);
      await rename(this.#draft, this.#folder);
      await mustRun("sync", [this.#data], options);
    } finally {
      await unmountAndRemove(this.#draft);
    }
  }

  /** Builds another file system, unmounts the present one, and replaces it with one rename. */
  async replace(quotaBytes: number, fileSystem: FileSystem, signal: AbortSignal, fill: Fill): Promise<void> {
    try {
      await this.#makeDraft(quotaBytes, fileSystem, signal, fill);
      while (this.#trimming !== undefined) await this.#trimming;
      await unmountBelow(this.#folder);
      await rename(`${this.#draft}/image`, this.image);
      await this.#chooseSectors(this.#folder);
      await mustRun("sync", [this.#folder], LONG);
    } finally {
      await unmountAndRemove(this.#draft);
    }
  }

  openDraft(): Promise<DraftDisk> {
    return DraftDisk.open(this.#draft, this.#folder, this.#sectorBytes, this.#logger);
  }

  async #makeDraft(
    quotaBytes: number,
    fileSystem: FileSystem,
    signal: AbortSignal,
    fill?: Fill,
  ): Promise<void> {
    const [draft, format, options] = [this.#draft, DISK_FORMATS[fileSystem], { ...LONG, signal }];
    await unmountAndRemove(draft);
    mkdirSync(`${draft}/mounted`, { recursive: true, mode: 0o700 });
    await writeFile(`${draft}/image`, "", { mode: 0o600 });
    await truncate(`${draft}/image`, sizeFor(format, quotaBytes) + format.hiddenBytes);
    try {
      // With large sectors, no write of the file system lies across two pages. It can still be mounted with small ones.
      const sectorBytes =
        directSectorBytes(draft) === SMALL_SECTOR_BYTES ? SMALL_SECTOR_BYTES : LARGE_SECTOR_BYTES;
      const words = await mkfsArguments(fileSystem, sectorBytes);
      await mustRun(`mkfs.${fileSystem}`, ["-q", ...words, `${draft}/image`], options);
      if (fill === undefined) return;
      await mountImage(draft, sectorBytes, this.#options, this.#logger);
      await fill(`${draft}/mounted`);
      await mustRun("sync", ["-f", `${draft}/mounted`], options);
    } catch (cause) {
      // mkfs and the new file system report a full disk of the host as an I/O error.
      throw isFull(this.#data) ? new GodwitError("exhausted", "the host's disk is full", { cause }) : cause;
    }
    await unmountBelow(draft);
  }

  async #resize(quotaBytes: number): Promise<void> {
    const format = this.#format;
    this.#quotaBytes = quotaBytes;
    const present = roomIn(this.mountPoint).sizeBytes;
    const needed = sizeFor(format, quotaBytes || roomIn(this.#data).sizeBytes);
    const wanted = Math.max(needed, format.smallestResizeBytes);
    // If the file system cannot shrink, its ballast takes up the difference.
    if (present >= needed && (present <= wanted || !format.canShrink)) return;
    const resize = format.resize(wanted, this.mountPoint);
    if (wanted > present) {
      // The file never shrinks: the part beyond the end of the file system has been discarded, and takes no space.
      await truncate(this.image, Math.max(wanted + format.hiddenBytes, statSync(this.image).size));
      await mustRun("losetup", ["--set-capacity", await this.device()]);
      await mustRun(...resize, LONG);
      return;
    }
    await this.dropBallast();
    // Discard now: after shrinking, no trim reaches the part beyond the end of the file system.
    await this.#discard(Discard.atOnce);
    await using undo = new AsyncDisposableStack();
    undo.defer(() => this.#discard(Discard.byTrim));
    if (this.#keepsFreedRoom) await this.trimAll();
    const { code, stderr } = await runCommand(...resize, LONG);
    if (code !== 0)
      this.#logger.warn({ stderr }, "could not shrink a file system; its ballast takes up the difference");
  }

  async device(): Promise<string> {
    return (await mustRun("findmnt", ["-nvo", "SOURCE", "--mountpoint", this.mountPoint])).stdout.trim();
  }
}
