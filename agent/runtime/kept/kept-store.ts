/**
 * Keeps the files of containers that were replaced by a copy elsewhere, for example after a failover or from
 * a checkpoint.
 *
 * The host keeps them for the time that is set for the cluster. If its disk is too full for that, it removes
 * the oldest ones earlier. Files with data below the image's VOLUME stay until somebody removes them.
 *
 * A kept copy is a folder `<container>-<epoch>` with a description and the writable layer, or the file system
 * of a disk quota. That is moved by one rename, so it is always complete and in one of the two places.
 */

import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from "node:fs";
import { basename, join } from "node:path";

import type { Logger } from "pino";

import { attemptAll } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import { isId } from "../../../proto/contract/ids.ts";
import type { Load } from "../../../proto/gen/godwit/v1/agent.ts";
import { KeptCopy } from "../../../proto/gen/godwit/v1/kept.ts";
import { unlessMissing } from "../../../shared/files/missing.ts";
import { removeUnchangedEtc } from "../container/etc-files.ts";
import type { ContainerPaths } from "../container/paths.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { runCommand } from "../../../shared/programs/command.ts";
import { unmountAndRemove, unmountBelow } from "../../native/remove-tree.ts";
import { DISK_FOLDER } from "../../disks/quota-disk.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";
import { readText } from "../../../shared/linux/proc.ts";
import { roomIn } from "../../../shared/files/disk-room.ts";
import { ageOf, type Aging, NOTE_AGE_MS, secondsLeft } from "../../volumes/kept-age.ts";

const DESCRIPTION = "copy.json";
/** Returns the folder with a container's files, in its data folder or in a kept copy. */
const filesIn = (folder: string): string =>
  join(folder, existsSync(join(folder, DISK_FOLDER)) ? DISK_FOLDER : "upper");
/** File in a container's data folder that names the kept copy from which the container's files came. */
const ORIGIN = "kept-copy";
const LOOK_MS = 10_000;
/** Share of the disk that is kept free, but no more than MAX_FREE_BYTES. */
const FREE_SHARE = 0.1;
const MAX_FREE_BYTES = 5 * 2 ** 30;
const MEASURE_MS = 600_000;

interface Kept extends Aging {
  readonly copy: KeptCopy;
}

interface Description {
  readonly copy: unknown;
  readonly agedMs: number;
}

export class KeptStore implements AsyncDisposable {
  readonly #folder: string;
  readonly #logger: Logger;
  readonly #copies = new Map<string, Kept>();
  /** How long files are kept. 0 until a leader has set it. */
  #keepMs = 0;
  #notedAtMs = performance.now();
  #work: Promise<void> = Promise.resolve();
  readonly #timer: NodeJS.Timeout;
  readonly #stopping = new AbortController();

  private constructor(folder: string, logger: Logger) {
    this.#folder = folder;
    this.#logger = logger;
    this.#timer = setInterval(() => this.#queue(() => this.#tidy()), LOOK_MS);
  }

  static open(folder: string, logger: Logger): KeptStore {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const store = new KeptStore(folder, logger);
    for (const id of readdirSync(folder)) store.#load(id);
    return store;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    this.#stopping.abort();
    await this.#work;
  }

  /** Sets how long files are kept. Nothing expires before a leader has said that. */
  follow(keepSeconds: number): void {
    this.#keepMs = keepSeconds * 1_000;
  }

  list(): KeptCopy[] {
    return [...this.#copies.values()]
      .map((kept) => ({
        ...kept.copy,
        leftSeconds: secondsLeft(kept, this.#keepMs),
      }))
      .toSorted((a, b) => a.keptAtMs - b.keptAtMs || (a.id < b.id ? -1 : 1));
  }

  /** The part of the node's reports that is about kept files. */
  get load(): Pick<Load, "keptBytes" | "keptCopies" | "keptUntilFreeBytes"> {
    let keptBytes = 0;
    for (const { copy } of this.#copies.values()) keptBytes += copy.sizeBytes;
    return {
      keptBytes,
      keptCopies: this.#copies.size,
      keptUntilFreeBytes: this.#copies.values().every(({ copy }) => copy.stays)
        ? 0
        : this.#disk().reserveBytes,
    };
  }

  /**
   * Moves the writable layer of a container without running processes into the store. Safe to call again after a crash
   * at any point. If the description does not fit on the disk even without older copies, it throws, and the layer stays
   * where it is.
   * @param what `data` names the folders with data. A job leaves files only if it has written there, and they expire.
   */
  async keep(
    record: ContainerRecord,
    { data, upper }: ContainerPaths,
    what: { readonly data: readonly string[]; readonly ofJob: boolean } = { data: [], ofJob: false },
  ): Promise<void> {
    const { containerId, epoch, spec } = record;
    removeUnchangedEtc(upper, record);
    const files = filesIn(data);
    if (!hasEntries(existsSync(upper) ? upper : files)) return;
    // The layer of a disk quota that is not mounted cannot be looked at.
    const hasData = what.data.some((path) => !existsSync(upper) || hasWrittenBelow(upper, path));
    if (what.ofJob && !hasData) return;
    const stays = hasData && !what.ofJob;
    await unmountBelow(files);
    const id = `${containerId}-${epoch}`;
    const kept = {
      copy: KeptCopy.fromPartial({ id, containerId, epoch, spec, stays, keptAtMs: Date.now() }),
      sinceMs: performance.now(),
    };
    for (;;) {
      try {
        mkdirSync(join(this.#folder, id), { recursive: true, mode: 0o700 });
        this.#describe(kept);
        break;
      } catch (error) {
        if (
          (error as NodeJS.ErrnoException).code !== "ENOSPC" ||
          !(await this.#removeOldest("the disk is full"))
        )
          throw error;
      }
    }
    renameSync(files, join(this.#folder, id, basename(files)));
    this.#copies.set(id, kept);
    this.#logger.info(
      { copy: id, container: spec.name },
      "kept the files of a container that was replaced or removed",
    );
    this.#queue(() => this.#measure(id));
  }

  /**
   * Gives the copy's files to a container that is about to start. After a crash at any point, it can be
   * called again.
   */
  giveBack(id: string, { data }: ContainerPaths): void {
    const origin = join(data, ORIGIN);
    const layer = filesIn(join(this.#folder, id));
    if (!hasEntries(layer)) {
      if (readText(origin) === id) return;
      throw new GodwitError("not-found", `this host no longer keeps the files ${id}; see 'godwit kept ls'`);
    }
    if (hasEntries(filesIn(data)))
      throw new GodwitError("refused", `the files ${id} would replace those that the container has here`);
    mkdirSync(data, { recursive: true, mode: 0o700 });
    writeFileSync(origin, id, { mode: 0o600 });
    renameSync(layer, join(data, basename(layer)));
    this.#copies.delete(id);
    this.#queue(() => unmountAndRemove(join(this.#folder, id)));
  }

  async remove(id: string): Promise<void> {
    if (!this.#copies.has(id))
      throw new GodwitError("not-found", `this host has no kept copy ${id}; see 'godwit kept ls'`);
    await this.#remove(id);
  }

  async #remove(id: string): Promise<void> {
    const kept = this.#copies.get(id);
    // The copy is forgotten first, so that nobody writes into the folder any more.
    this.#copies.delete(id);
    try {
      await unmountAndRemove(join(this.#folder, id));
    } catch (error) {
      if (kept !== undefined) this.#copies.set(id, kept);
      throw error;
    }
  }

  #load(id: string): void {
    const folder = join(this.#folder, id);
    // The description was written, but the container still has the layer, or has it again.
    if (!hasEntries(filesIn(folder))) {
      this.#queue(async () => {
        if (!hasEntries(filesIn(folder))) await unmountAndRemove(folder);
      });
      return;
    }
    try {
      const { agedMs, copy } = JSON.parse(readFileSync(join(folder, DESCRIPTION), "utf8")) as Description;
      this.#copies.set(id, {
        copy: KeptCopy.fromJSON(copy),
        sinceMs: performance.now() - (Number(agedMs) || 0),
      });
    } catch (error) {
      const [containerId = ""] = id.split("-");
      this.#logger.warn(
        { err: error, copy: id },
        "could not read the description of kept files; listing them without their container's name",
      );
      if (isId(containerId))
        this.#copies.set(id, {
          // The files may hold data.
          copy: KeptCopy.fromPartial({ id, containerId, stays: true, keptAtMs: Date.now() }),
          sinceMs: performance.now(),
        });
    }
    if (this.#copies.get(id)?.copy.sizeBytes === 0) this.#queue(() => this.#measure(id));
  }

  /** Writes the description. It is on the disk, complete, when this returns. */
  #describe(kept: Kept): void {
    const { copy } = kept;
    const path = join(this.#folder, copy.id, DESCRIPTION);
    replaceFileSync(path, JSON.stringify({ copy: KeptCopy.toJSON(copy), agedMs: ageOf(kept) }), "synced");
  }

  /** Runs the store's work one task after the other, without making the containers' own steps wait for it. */
  #queue(work: () => Promise<void>): void {
    this.#work = this.#work.then(async () => {
      if (this.#stopping.signal.aborted) return;
      try {
        await work();
      } catch (error) {
        this.#logger.warn({ err: error }, "could not clean up or measure kept files");
      }
    });
  }

  async #measure(id: string): Promise<void> {
    const kept = this.#copies.get(id);
    if (kept === undefined) return;
    // du runs as a separate process because there may be very many files.
    const path = filesIn(join(this.#folder, id));
    const { code, stdout } = await runCommand("du", ["-sx", "--block-size=1", "--", path], {
      timeoutMs: MEASURE_MS,
    });
    const sizeBytes = Number(/^\d+/.exec(stdout)?.[0] ?? "0");
    if (code !== 0 || !this.#copies.has(id)) return;
    const measured = { ...kept, copy: { ...kept.copy, sizeBytes } };
    this.#copies.set(id, measured);
    this.#describe(measured);
  }

  async #tidy(): Promise<void> {
    const nowMs = performance.now();
    const notes = nowMs - this.#notedAtMs > NOTE_AGE_MS;
    if (notes) this.#notedAtMs = nowMs;
    const age = async (id: string, kept: Kept): Promise<void> => {
      if (this.#keepMs > 0 && !kept.copy.stays && ageOf(kept) >= this.#keepMs) {
        this.#logger.info({ copy: id }, "removing kept files that have expired");
        await this.#remove(id);
      } else if (notes) this.#describe(kept);
    };
    await attemptAll([
      () =>
        attemptAll(
          this.#copies.entries().map(
            ([id, kept]) =>
              () =>
                age(id, kept),
          ),
        ),
      () => this.#keepReserve(),
    ]);
  }

  async #keepReserve(): Promise<void> {
    for (;;) {
      const { freeBytes, reserveBytes } = this.#disk();
      if (freeBytes >= reserveBytes || !(await this.#removeOldest("the disk is nearly full"))) return;
    }
  }

  /** Returns false when there is no copy to remove. */
  async #removeOldest(why: string): Promise<boolean> {
    const oldest = this.list().find(({ stays }) => !stays);
    if (oldest === undefined) return false;
    this.#logger.warn(
      { copy: oldest.id, container: oldest.spec?.name },
      `${why}; removing the oldest kept files`,
    );
    await this.#remove(oldest.id);
    return true;
  }

  #disk(): { readonly freeBytes: number; readonly reserveBytes: number } {
    const { freeBytes, sizeBytes } = roomIn(this.#folder);
    return { freeBytes, reserveBytes: Math.min(MAX_FREE_BYTES, Math.floor(sizeBytes * FREE_SHARE)) };
  }
}

/** Follows no symbolic link, because the container has made them. One on the way may lead to the data, so it counts. */
function hasWrittenBelow(layer: string, path: string): boolean {
  let folder = layer;
  for (const name of path.split("/").slice(1)) {
    folder = join(folder, name);
    const found = lstatSync(folder, { throwIfNoEntry: false });
    if (found?.isDirectory() !== true) return found !== undefined;
  }
  return hasEntries(folder);
}

function hasEntries(folder: string): boolean {
  return unlessMissing(() => readdirSync(folder).length > 0) ?? false;
}
