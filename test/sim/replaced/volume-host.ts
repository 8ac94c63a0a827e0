/**
 * Replaces, for the code of volumes, what it uses of its host's disk: volume-folders.ts, and quota-disk.ts, disk-room.ts,
 * mountinfo.ts and remove-tree.ts.
 */

import type { VolumeNotes } from "../../../agent/volumes/volume-notes.ts";
import { context, dataReferee } from "../context.ts";
import { type FileSystem, type Folder, placeOf } from "../storage/disks.ts";
import { sleep } from "./timers.ts";

const SIZE_BYTES = 2 ** 30;
const moment = (): Promise<void> => sleep(context().random.between(1, 10));

function folderAt(path: string): Folder {
  const { folder } = placeOf(path);
  if (folder === undefined) throw new Error(`ENOENT: ${path}`);
  return folder;
}

export function makeFolder(path: string): void {
  const { folder, machine, name } = placeOf(path);
  if (name === "" || folder !== undefined) return;
  machine.writes();
  machine.volumes.folders.set(name, { notes: undefined, fileSystem: undefined });
}

export const foldersIn = (path: string): string[] => [...placeOf(path).machine.volumes.folders.keys()];

export function renameFolder(path: string, to: string): void {
  const { machine, name } = placeOf(path);
  const [folder, target] = [folderAt(path), placeOf(to)];
  if (folder.fileSystem?.isMounted === true || target.folder !== undefined) throw new Error(`EBUSY: ${path}`);
  context().world.trace(`${machine.name} renames ${name} to ${target.name}`);
  machine.volumes.folders.delete(name);
  machine.volumes.folders.set(target.name, folder);
  machine.volumes.renamedAtMs.set(name, context().world.nowMs);
}

export const bytesIn = (): number => 1;

export function readNotes(path: string): VolumeNotes | undefined {
  const notes = placeOf(path).folder?.notes;
  return notes === undefined ? undefined : (JSON.parse(notes) as VolumeNotes);
}

export function writeNotes(path: string, notes: VolumeNotes): void {
  placeOf(path).machine.writes();
  folderAt(path).notes = JSON.stringify(notes);
}

export const isFull = (path: string): boolean => placeOf(path).machine.isDiskFull;

export function roomIn(path: string): { freeBytes: number; sizeBytes: number } {
  const { folder, machine } = placeOf(path);
  const isShort = path.endsWith("/mounted") ? folder?.fileSystem?.isFull === true : machine.volumes.isLow;
  return { freeBytes: isShort ? 0 : SIZE_BYTES, sizeBytes: SIZE_BYTES };
}

export const whileRoom = <T>(pieces: T): T => pieces;

/** @param path "/NODE/CONTAINER", where a container has its volumes mounted */
export const hasOwnFileSystem = (path: string): boolean =>
  placeOf(path).machine.volumes.mounts.has(path.split("/")[2] ?? "");

export async function unmountBelow(path: string): Promise<void> {
  await moment();
  const fileSystem = placeOf(path).folder?.fileSystem;
  if (fileSystem !== undefined) fileSystem.isMounted = false;
}

export async function unmountAndRemove(path: string): Promise<void> {
  await moment();
  const { folder, machine, name } = placeOf(path);
  machine.volumes.folders.delete(name);
  if (folder !== undefined) dataReferee().folderDeleted(machine, name, folder);
}

/** Simulated hosts have no room to spare for marks, which is the harder case. */
export class ExtraRoom {
  readonly bytes = 0;
  readonly pinnedBytes = 0;
  readonly isSpent = true;
  readonly stop = (): void => undefined;
  readonly look = (): Promise<void> => Promise.resolve();
  readonly prepareMark = this.look;
  readonly prepareArrival = this.look;
  readonly receiving = <T>(stream: T): T => stream;
}

/** Simulated disks have no blocks and name no features of XFS, so no move comes to these. */
const noImage = (): Promise<never> => Promise.reject(new Error("images are not simulated"));
export const OutgoingImage = { open: noImage };
export const IncomingImage = { open: noImage };

export class QuotaDisk {
  readonly mountPoint: string;
  readonly isReadOnly = false;
  readonly hasLargeSectors = false;
  readonly #path: string;

  constructor(path: string) {
    this.#path = path;
    this.mountPoint = `${path}/mounted`;
  }

  get #fileSystem(): FileSystem | undefined {
    return placeOf(this.#path).folder?.fileSystem;
  }
  get exists(): boolean {
    return this.#fileSystem !== undefined;
  }
  usedBytes(): number {
    return 1;
  }

  async prepare(): Promise<void> {
    await moment();
    if (!this.exists) placeOf(this.#path).machine.writes();
    const fileSystem = (folderAt(this.#path).fileSystem ??= {
      ...{ live: undefined, snapshots: new Map(), partial: new Set() },
      ...{ isMounted: false, hasBallast: false, isFull: false, changedAtMs: context().world.nowMs },
    });
    Object.assign(fileSystem, { isMounted: true, hasBallast: false });
  }
  async change(): Promise<void> {
    await moment();
  }
  async trim(): Promise<void> {
    await Promise.resolve();
  }
  async trimAll(): Promise<void> {
    await moment();
  }
  async enforce(): Promise<void> {
    await this.#setBallast(true);
  }
  async dropBallast(): Promise<void> {
    await this.#setBallast(false);
  }

  async #setBallast(hasBallast: boolean): Promise<void> {
    await Promise.resolve();
    const fileSystem = this.#fileSystem;
    if (fileSystem !== undefined) fileSystem.hasBallast = hasBallast;
  }
}
