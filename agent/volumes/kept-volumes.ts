/**
 * Keeps the copies of volumes for which this host has no orders. Their folders stay where they are: "ID" if the orders
 * no longer name the volume, and "ID.replaced-TIME" if the volume continues with other files.
 *
 * Age alone never deletes a copy. The leader must first confirm that the volume's files are on another host, or that
 * the volume was removed.
 */

import type { Logger } from "pino";

import { GodwitError } from "../../shared/error.ts";
import { KeptCopy, KeptVolumeKind } from "../../proto/gen/godwit/v1/kept.ts";
import type { VolumeFates } from "../../proto/gen/godwit/v1/volume.ts";
import { roomIn } from "../../shared/files/disk-room.ts";
import { unmountAndRemove, unmountBelow } from "../native/remove-tree.ts";
import { ageOf, type Aging, NOTE_AGE_MS, secondsLeft } from "./kept-age.ts";
import { SPARE_MS } from "./snapshot-names.ts";
import { bytesIn, foldersIn, readNotes, renameFolder, writeNotes } from "./volume-folders.ts";
import { mayBeUnique, type VolumeNotes } from "./volume-notes.ts";

const REPLACED = ".replaced-";
/** Below this fraction of free disk, copies of removed volumes, and those that another host has too, are deleted. */
const SPARE_UNTIL_SHARE = 0.1;

interface Copy extends Aging {
  readonly volumeId: string;
  readonly isSetAside: boolean;
  notes: VolumeNotes;
}

interface Means {
  readonly folder: string;
  readonly logger: Logger;
  /** Whether the host has orders for the folder of this name, or still works on it. */
  readonly isTaken: (name: string) => boolean;
  /** Runs `work` with exclusive access to the folder of this name. */
  readonly inTurn: (name: string, work: () => Promise<void>) => Promise<void>;
}

const idOf = (name: string): string => name.replace(REPLACED, "-");

function kindOf(name: string, notes: VolumeNotes): KeptVolumeKind {
  if (notes.isRemoved) return KeptVolumeKind.REMOVED;
  if (mayBeUnique(notes)) return KeptVolumeKind.REPLACED;
  return name.includes(REPLACED) ? KeptVolumeKind.OLD_REPLICA : KeptVolumeKind.SPARE;
}

export class KeptVolumes {
  /** How long copies are kept; 0 means that no leader has said so yet. */
  keepMs = 0;
  readonly #means: Means;
  /** Copies by the names of their folders. */
  readonly #copies = new Map<string, Copy>();

  constructor(means: Means) {
    this.#means = means;
  }

  #pathOf(name: string): string {
    return `${this.#means.folder}/${name}`;
  }

  /** Finds the folders that have no orders. Call it often, but only after orders have arrived. */
  look(): void {
    const { folder, inTurn, isTaken } = this.#means;
    const names = new Set(foldersIn(folder));
    for (const name of this.#copies.keys()) if (!names.has(name)) this.#copies.delete(name);
    for (const name of names) {
      const notes = this.#copies.has(name) || isTaken(name) ? undefined : readNotes(this.#pathOf(name));
      if (notes === undefined) continue;
      const [volumeId = ""] = name.split(REPLACED);
      this.#copies.set(name, {
        volumeId,
        isSetAside: name !== volumeId,
        notes,
        sinceMs: performance.now() - (notes.unlistedForMs ?? 0),
      });
      // An earlier agent may have left it mounted.
      void inTurn(name, () => unmountBelow(this.#pathOf(name)));
    }
    for (const [name, copy] of this.#copies)
      if (ageOf(copy) - (copy.notes.unlistedForMs ?? -Infinity) > NOTE_AGE_MS) this.#noteAge(name, copy);
  }

  /** ENOSPC must not prevent listing and deleting copies. If the age is not saved, the copy is only kept longer. */
  #noteAge(name: string, copy: Copy): void {
    try {
      this.#note(name, copy);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
    }
  }

  /** Call this when the folder has orders again. */
  forget(name: string): void {
    this.#copies.delete(name);
  }

  #note(name: string, copy: Copy, changes: Partial<VolumeNotes> = {}): void {
    const { unlistedAtMs = Date.now() } = copy.notes;
    copy.notes = { ...copy.notes, ...changes, unlistedAtMs, unlistedForMs: Math.round(ageOf(copy)) };
    writeNotes(this.#pathOf(name), copy.notes);
  }

  list(): KeptCopy[] {
    return [...this.#copies].map(([name, copy]) => {
      const { notes, volumeId: id } = copy;
      return KeptCopy.fromPartial({
        id: idOf(name),
        keptAtMs: notes.unlistedAtMs ?? 0,
        sizeBytes: bytesIn(this.#pathOf(name)),
        leftSeconds: secondsLeft(copy, this.keepMs),
        volume: { ...notes, id, kind: kindOf(name, notes), spareLeftSeconds: secondsLeft(copy, SPARE_MS) },
      });
    });
  }

  /** Counts the kept copies other than spares. They keep the host from being switched off. */
  get count(): number {
    return [...this.#copies].filter(([name, { notes }]) => kindOf(name, notes) !== KeptVolumeKind.SPARE)
      .length;
  }

  /** Returns the ids of the volumes of which a copy can be deleted, if the leader agrees. */
  expired(): string[] {
    const ids = [...this.#copies.values()].flatMap((copy) =>
      this.#isOver(copy, "whole") || this.#isOver(copy, "removed") ? copy.volumeId : [],
    );
    return [...new Set(ids)];
  }

  /** @param generation the volume's current generation, if known */
  #isOver(copy: Copy, fate: "whole" | "removed", generation = copy.notes.generation): boolean {
    if (this.keepMs > 0 && ageOf(copy) > this.keepMs) return true;
    // A replica that has taken over since may have been older than this copy.
    const isOvertaken = !copy.isSetAside && copy.notes.generation < generation;
    const isSpare = fate === "whole" && !mayBeUnique(copy.notes) && !isOvertaken;
    if (isSpare && ageOf(copy) > SPARE_MS) return true;
    if (!isSpare && copy.notes.isRemoved !== true) return false;
    const { freeBytes, sizeBytes } = roomIn(this.#means.folder);
    return freeBytes < SPARE_UNTIL_SHARE * sizeBytes;
  }

  /** Deletes the oldest copy that has expired. That may make enough room, so the others wait for the next answer. */
  hear(fates: VolumeFates): void {
    const [name, copy] =
      [...this.#copies]
        .sort(([, a], [, b]) => a.sinceMs - b.sinceMs)
        .find(([, one]) =>
          (["whole", "removed"] as const).some(
            (fate) =>
              fates[fate].includes(one.volumeId) && this.#isOver(one, fate, fates.generations[one.volumeId]),
          ),
        ) ?? [];
    if (name === undefined) return;
    this.#means.logger.info(
      { volume: copy?.notes.name, copy: idOf(name) },
      "deleting an old copy of a volume",
    );
    void this.#delete(name);
  }

  #delete(name: string): Promise<void> {
    this.#copies.delete(name);
    return this.#means.inTurn(name, () => unmountAndRemove(this.#pathOf(name)));
  }

  #nameOf(id: string): string | undefined {
    return this.#copies.keys().find((name) => idOf(name) === id);
  }

  has(id: string): boolean {
    return this.#nameOf(id) !== undefined;
  }

  async remove(id: string): Promise<void> {
    const name = this.#nameOf(id);
    if (name === undefined) throw new GodwitError("not-found", `this host has no kept copy ${id}`);
    await this.#delete(name);
  }

  /** Renames a kept copy to `folder`, for a new volume. Does nothing if there is no such copy. */
  async giveBack(id: string, folder: string): Promise<void> {
    this.look();
    const name = this.#nameOf(id);
    if (name === undefined) return;
    await this.#means.inTurn(name, async () => {
      await unmountBelow(this.#pathOf(name));
      renameFolder(this.#pathOf(name), folder);
      this.#copies.delete(name);
    });
  }

  /**
   * Deals with the copies of a volume that was removed; see VolumeQuestion. Returns the id of the copy that is kept.
   */
  async removed(volumeId: string, action: "erase" | "eraseSpare" | "keep"): Promise<string> {
    await this.#means.inTurn(volumeId, () => Promise.resolve());
    this.look();
    const copy = this.#copies.get(volumeId);
    if (action === "erase") {
      for (const name of foldersIn(this.#means.folder))
        if (name.startsWith(volumeId)) await this.#delete(name);
    } else if (copy === undefined) return "";
    else if (action === "keep" && copy.notes.isUnused !== true) {
      this.#note(volumeId, copy, { isRemoved: true });
      return volumeId;
    } else if (action === "keep" || !mayBeUnique(copy.notes)) await this.#delete(volumeId);
    return "";
  }
}
