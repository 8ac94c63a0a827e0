/**
 * Records with fanotify which files change on the file system of a tree, so that a copy need not scan the tree.
 *
 * The kernel reports a change after it has happened. It does not report writes through mappings or by AIO, but it does
 * report when such a file is closed. Until then, writers.ts finds the file.
 */

import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  realpathSync,
  statfsSync,
  statSync,
  writeSync,
} from "node:fs";
import { dirname } from "node:path";

import { mountDetachedOverlay } from "../../native/detached-overlay.ts";
import { type FileEvents, FileSystemWatch } from "../../native/fanotify.ts";
import { O_TMPFILE } from "../../../shared/linux/kernel-constants.ts";
import { removeUnlessMounted } from "./remove.ts";

/** The kernel queues 16,384 events by default. */
const READ_EVERY_MS = 20;
/** Beyond this many changes, a full scan is faster than looking at each. */
const MAX_CHANGES = 500_000;
/** Prefix of the folder that a probe makes beside a writable layer. It stays if the agent is killed meanwhile. */
export const JOURNAL_PROBE = "journal-probe-";

/** Collects the changes on the whole file system, also those outside of the tree. */
export class Changes implements FileEvents {
  readonly inodes = new Set<bigint>();
  /** Names that have appeared or gone, by the inode of their folder. */
  readonly names = new Map<bigint, Set<string>>();
  isComplete = true;
  #nameCount = 0;

  touched(inode: bigint): void {
    if (this.#hasRoom()) this.inodes.add(inode);
  }

  named(folder: bigint, name: string): void {
    if (!this.#hasRoom()) return;
    const names = this.names.get(folder) ?? new Set();
    if (!names.has(name)) this.#nameCount += 1;
    this.names.set(folder, names.add(name));
  }

  lost(): void {
    this.isComplete = false;
  }

  #hasRoom(): boolean {
    return (this.isComplete &&= this.inodes.size + this.#nameCount < MAX_CHANGES);
  }
}

/** Caches, by file system type, whether it reports writes that are made through an overlayfs above it. */
const reportsOverlay = new Map<number, boolean>();

/** Names the file systems on which a journal has worked. Each container has its own tmpfs mounts, and all are alike. */
const proven = new Set<string>();

export class Journal implements Disposable {
  readonly #watch: FileSystemWatch;
  readonly #timer: NodeJS.Timeout;
  #changes = new Changes();

  /**
   * @param isUpper whether the folder is written through an overlayfs
   * @throws with the reason if this host cannot keep a journal of the folder
   */
  static async start(folder: string, isUpper: boolean): Promise<Journal> {
    using undo = new DisposableStack();
    const journal = undo.use(new Journal(folder));
    if (!journal.#hearsFileIn(folder))
      throw new Error("fanotify does not tell the inode numbers of this file system");
    if (isUpper) {
      const { type } = statfsSync(folder);
      if (!reportsOverlay.has(type))
        reportsOverlay.set(type, await journal.#hearsOverlayIn(dirname(realpathSync(folder))));
      if (reportsOverlay.get(type) !== true)
        throw new Error("this kernel does not report writes through overlayfs, as Linux 6.5 and later do");
    }
    undo.move();
    return journal;
  }

  /** The answer is good enough for a forecast: it may come from an earlier look at the same device. */
  static async isAvailable(folder: string, isUpper: boolean): Promise<boolean> {
    const key = `${statfsSync(folder).type} ${isUpper ? statSync(folder).dev : ""}`;
    if (proven.has(key)) return true;
    using journal = await Journal.start(folder, isUpper).catch(() => undefined);
    if (journal !== undefined) proven.add(key);
    return journal !== undefined;
  }

  private constructor(folder: string) {
    this.#watch = new FileSystemWatch(folder);
    this.#timer = setInterval(() => this.#read(), READ_EVERY_MS).unref();
  }

  /** Returns what has changed since the last call. */
  take(): Changes {
    this.#read();
    const changes = this.#changes;
    this.#changes = new Changes();
    return changes;
  }

  #read(): void {
    try {
      this.#watch.read(this.#changes);
    } catch {
      // The copy then falls back to a full scan, and logs that.
      this.#changes.lost();
    }
  }

  #hears(inode: bigint, action: () => void): boolean {
    this.take();
    action();
    return this.take().inodes.has(inode);
  }

  #hearsFileIn(folder: string): boolean {
    const file = openSync(folder, O_TMPFILE | constants.O_WRONLY, 0o600);
    try {
      return this.#hears(fstatSync(file, { bigint: true }).ino, () => fchmodSync(file, 0o400));
    } finally {
      closeSync(file);
    }
  }

  async #hearsOverlayIn(parent: string): Promise<boolean> {
    const folder = mkdtempSync(`${parent}/${JOURNAL_PROBE}`);
    await using undo = new AsyncDisposableStack();
    undo.defer(() => removeUnlessMounted(Buffer.from(folder)));
    for (const layer of ["lower", "upper", "work"]) mkdirSync(`${folder}/${layer}`);
    const opened = undo.adopt(openSync(folder, constants.O_RDONLY), closeSync);
    const root = undo.adopt(mountDetachedOverlay(`/proc/self/fd/${opened}`), closeSync);
    const open = undo.use(new DisposableStack());
    const file = open.adopt(openSync(`/proc/self/fd/${root}/file`, "w"), closeSync);
    const { ino } = statSync(`${folder}/upper/file`, { bigint: true });
    return this.#hears(ino, () => writeSync(file, "x")) && this.#hears(ino, () => open.dispose());
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#watch[Symbol.dispose]();
  }
}
