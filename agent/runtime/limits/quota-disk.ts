/**
 * Enforces a container's disk quota with a file system of that size in a sparse file. That works on any file system
 * of the host, and `df` inside shows it. It is btrfs, because no other can grow and shrink while it is mounted.
 *
 * A ballast file takes up what the container may not use. It is removed while the container starts or arrives, so
 * both work with a full quota.
 */

import { existsSync, mkdirSync, statfsSync, statSync } from "node:fs";
import { appendFile, rename, rm, truncate, writeFile } from "node:fs/promises";

import type { Logger } from "pino";

import { mustRun, runCommand } from "../../native/command.ts";
import { roomIn } from "../../native/disk-room.ts";
import { isReadOnly } from "../../native/read-only.ts";
import { hasOwnFileSystem } from "../../native/mountinfo.ts";
import { unmountAndRemove, unmountBelow } from "../../native/remove-tree.ts";
import { FreedRoom, keptBytesFor, type Room } from "./freed-room.ts";

const MIB = 2 ** 20;
const LONG = { timeoutMs: 3_600_000 };
/** btrfs keeps this much of a device for itself (measured). */
const OVERHEAD_BYTES = 7 * MIB;
const SMALLEST_BYTES = 32 * MIB;
/** The kernel resizes to no less than this. */
const SMALLEST_RESIZE_BYTES = 256 * MIB;
const LEAST_BALLAST_BYTES = 4 * MIB;
const BALLAST_STEP = Buffer.alloc(MIB / 16);
/** Databases overwrite in place. */
const OPTIONS = "loop,nodatacow";
const Discard = { atOnce: "discard=sync", byTrim: "nodiscard" } as const;

const ballastFor = (quotaBytes: number): number => 4 * MIB + quotaBytes / 200;
const sizeFor = (quotaBytes: number): number =>
  Math.max(SMALLEST_BYTES, Math.ceil((quotaBytes + OVERHEAD_BYTES + ballastFor(quotaBytes)) / MIB) * MIB);

/** Name of the folder, in a container's data folder, that holds the file and its mount point. */
export const DISK_FOLDER = "disk";

/** Returns the folder that holds the container's writable layer. */
export const layerParentIn = (data: string): string =>
  existsSync(`${data}/${DISK_FOLDER}`) ? `${data}/${DISK_FOLDER}/mounted` : data;

interface DiskOptions {
  /** Further options of the mount. */
  readonly mountOptions?: readonly string[];
  /** Freed room goes back to the host only through `trim`, which makes fsync and snapshots faster; see freed-room.ts. */
  readonly keepsFreedRoom?: boolean;
}

export class QuotaDisk {
  readonly #data: string;
  readonly #folder: string;
  readonly #mounted: string;
  readonly #logger: Logger;
  readonly #options: string;
  readonly #keepsFreedRoom: boolean;
  readonly #freed = new FreedRoom();
  #trimming: Promise<void> | undefined;

  /** @param data the data folder of the container or volume */
  constructor(data: string, logger: Logger, { keepsFreedRoom = false, mountOptions = [] }: DiskOptions = {}) {
    this.#options = [OPTIONS, keepsFreedRoom ? Discard.byTrim : Discard.atOnce, ...mountOptions].join();
    this.#keepsFreedRoom = keepsFreedRoom;
    this.#data = data;
    this.#folder = `${data}/${DISK_FOLDER}`;
    this.#mounted = `${this.#folder}/mounted`;
    this.#logger = logger;
  }

  get exists(): boolean {
    return existsSync(this.#folder);
  }

  get mountPoint(): string {
    return this.#mounted;
  }

  get isMounted(): boolean {
    return hasOwnFileSystem(this.#mounted);
  }

  /** After an I/O error, such as a full disk of the host, btrfs stays read-only until it is mounted again. */
  get isReadOnly(): boolean {
    return isReadOnly(this.#mounted);
  }

  /** Returns how much the container has stored; undefined if it has no quota. */
  usedBytes(): number | undefined {
    if (!this.isMounted) return undefined;
    const { bfree, blocks, bsize } = statfsSync(this.#mounted);
    return Math.max(0, (blocks - bfree) * bsize - this.#ballastBytes);
  }

  get #ballastBytes(): number {
    return statSync(`${this.#mounted}/ballast`, { throwIfNoEntry: false })?.size ?? 0;
  }

  /** Mounts the file system if there is one. It stays mounted for as long as the container is on this host. */
  async mount(): Promise<void> {
    if (!this.exists || this.isMounted) return;
    await mountIn(this.#folder, this.#options);
    const { code, stderr } = await runCommand("losetup", ["--direct-io=on", await this.#device()]);
    if (code !== 0)
      this.#logger.warn({ stderr }, "no direct I/O for a disk quota; its files are cached twice");
  }

  /** Makes room for a container that does not run yet. Call `enforce` before it does. */
  async prepare(quotaBytes: number, signal: AbortSignal): Promise<void> {
    if (!this.exists) {
      if (quotaBytes === 0) return;
      await this.#make(quotaBytes, signal);
    }
    await this.#trimming;
    if (this.isReadOnly) await unmountBelow(this.#folder);
    // An earlier version may have mounted it, or an agent that died while it shrank.
    if (this.isMounted) await this.#discard(Discard.byTrim);
    await this.mount();
    for (const name of ["upper", "work"]) await unmountAndRemove(`${this.#data}/${name}`);
    await this.#resize(quotaBytes);
    await this.dropBallast();
  }

  /** Changes the quota, also while the container runs. With 0, it may fill the host's disk. */
  async change(quotaBytes: number): Promise<void> {
    if (!this.isMounted) return;
    await this.#resize(quotaBytes);
    await this.#commit();
    await this.enforce(quotaBytes);
    await this.#commit();
  }

  async enforce(quotaBytes: number): Promise<void> {
    if (!this.isMounted || quotaBytes === 0) return;
    const { bavail, blocks, bsize } = statfsSync(this.#mounted);
    const present = this.#ballastBytes;
    const wanted = blocks * bsize - OVERHEAD_BYTES - quotaBytes;
    if (wanted < present) return await truncate(`${this.#mounted}/ballast`, Math.max(0, wanted));
    // The last two megabytes cannot be allocated.
    const more = Math.min(wanted - present, bavail * bsize - 2 * MIB);
    if (more > 0) {
      const range = ["--offset", String(present), "--length", String(more)];
      const { code, stderr } = await runCommand("fallocate", [...range, `${this.#mounted}/ballast`]);
      if (code !== 0)
        this.#logger.warn({ stderr }, "a nearly full container has some room beyond its disk quota");
    }
    await this.#writeBallast(Math.min(wanted, LEAST_BALLAST_BYTES));
  }

  /** Writes get some of the last two megabytes. If a full container got those at each restart, no ballast would be left. */
  async #writeBallast(bytes: number): Promise<void> {
    try {
      while (this.#ballastBytes < bytes) await appendFile(`${this.#mounted}/ballast`, BALLAST_STEP);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC")
        this.#logger.warn({ err: error }, "could not write the ballast of a disk quota");
    }
  }

  /** Makes a little room in a full file system, until `enforce` is called. */
  async dropBallast(): Promise<void> {
    if (this.#ballastBytes === 0) return;
    await rm(`${this.#mounted}/ballast`);
    await this.#commit();
  }

  /** Gives freed room back to the host if there is more than the host can spare. Call it often. It never rejects. */
  async trim(): Promise<void> {
    await (this.#trimming ??= this.#trimBeyond(() => keptBytesFor(roomIn(this.#data).freeBytes)));
  }

  /** Gives all freed room back. Call it before an unmount, and `trim` no more. It never rejects. */
  async trimAll(): Promise<void> {
    while (this.#trimming !== undefined) await this.#trimming;
    await (this.#trimming = this.#trimBeyond(() => 0));
  }

  #trimBeyond(keptBytes: () => number): Promise<void> {
    const trim = async (): Promise<void> => {
      if (!this.isMounted || this.isReadOnly || !this.#freed.exceeds(keptBytes(), this.#room)) return;
      const { code, stderr } = await runCommand("fstrim", [this.#mounted], LONG);
      this.#freed.trimmed(this.#room);
      if (code !== 0) throw new Error(stderr);
    };
    return trim()
      .catch((err: unknown) => this.#logger.warn({ err }, "could not give freed room back to the host"))
      .finally(() => (this.#trimming = undefined));
  }

  get #room(): Room {
    return { fileBytes: 512 * statSync(`${this.#folder}/image`).blocks, usedBytes: this.usedBytes() ?? 0 };
  }

  /** Changes how a file system that keeps freed room gives it back. Both ways are safe, so a failure is only logged. */
  async #discard(how: (typeof Discard)[keyof typeof Discard]): Promise<void> {
    if (!this.#keepsFreedRoom) return;
    const { code, stderr } = await runCommand("mount", ["-o", `remount,${how}`, this.#mounted], LONG);
    if (code !== 0) this.#logger.warn({ stderr }, `could not set the mount option ${how}`);
  }

  /** btrfs updates its count of free space only with a commit. */
  async #commit(): Promise<void> {
    await mustRun("sync", ["-f", this.#mounted], LONG);
  }

  /** Builds the file system, with the files that the container has so far. One rename makes it the valid copy. */
  async #make(quotaBytes: number, signal: AbortSignal): Promise<void> {
    const [draft, upper] = [`${this.#folder}.new`, `${this.#data}/upper`];
    const options = { ...LONG, signal };
    const hasFiles = existsSync(upper);
    const heldBytes = hasFiles ? parseInt((await mustRun("du", ["-sxB1", upper], options)).stdout) : 0;
    await unmountAndRemove(draft);
    try {
      mkdirSync(`${draft}/mounted`, { recursive: true, mode: 0o700 });
      await writeFile(`${draft}/image`, "", { mode: 0o600 });
      await truncate(`${draft}/image`, sizeFor(Math.max(quotaBytes, 1.25 * heldBytes)));
      // With mixed block groups, all room can be used for either data or inodes.
      await mustRun(
        "mkfs.btrfs",
        ["-q", "--mixed", "-m", "single", "-d", "single", `${draft}/image`],
        options,
      );
      if (hasFiles) {
        await mountIn(draft, this.#options);
        await mustRun("cp", ["-a", "--preserve=xattr", upper, `${draft}/mounted/`], options);
        await mustRun("sync", ["-f", `${draft}/mounted`], options);
        await unmountBelow(draft);
      }
      await rename(draft, this.#folder);
      await mustRun("sync", [this.#data], options);
    } finally {
      await unmountAndRemove(draft);
    }
  }

  async #resize(quotaBytes: number): Promise<void> {
    const sizeOf = (path: string): number => statfsSync(path).blocks * statfsSync(path).bsize;
    const [present, needed] = [sizeOf(this.#mounted), sizeFor(quotaBytes || sizeOf(this.#data))];
    const wanted = Math.max(needed, SMALLEST_RESIZE_BYTES);
    if (present >= needed && present <= wanted) return;
    const resize = ["filesystem", "resize", String(wanted), this.#mounted];
    if (wanted > present) {
      // The file never shrinks: what lies behind the file system has been discarded, and takes no room.
      const image = `${this.#folder}/image`;
      await truncate(image, Math.max(wanted, statSync(image).size));
      await mustRun("losetup", ["--set-capacity", await this.#device()]);
      await mustRun("btrfs", resize, LONG);
      return;
    }
    await this.dropBallast();
    // No later trim reaches what then lies behind the file system.
    await this.#discard(Discard.atOnce);
    if (this.#keepsFreedRoom) await this.trimAll();
    const { code, stderr } = await runCommand("btrfs", resize, LONG);
    await this.#discard(Discard.byTrim);
    if (code !== 0)
      this.#logger.warn({ stderr }, "could not shrink a file system; its ballast takes up the difference");
  }

  async #device(): Promise<string> {
    return (await mustRun("findmnt", ["-nvo", "SOURCE", "--mountpoint", this.#mounted])).stdout.trim();
  }
}

/** mount(8) reuses a loop device that still has the file, and the kernel frees the device with its last mount. */
async function mountIn(folder: string, options: string): Promise<void> {
  await mustRun("mount", ["-t", "btrfs", "-o", options, `${folder}/image`, `${folder}/mounted`], LONG);
}
