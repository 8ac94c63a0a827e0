/** The copies of volumes on simulated hosts. Files have no bytes here, only a history. */

import { context } from "../context.ts";
import type { Machine } from "../machine.ts";

/** The files of a volume after one write, which its container has seen acknowledged. */
export interface Content {
  readonly id: number;
  /** Undefined for an empty volume. */
  readonly parent: Content | undefined;
  readonly atMs: number;
  /** The writer's other volumes had these files at that time. The keys are their ids. */
  readonly after: ReadonlyMap<string, Content>;
}

/** Whether `later` has every write of `earlier`. */
export function covers(later: Content | undefined, earlier: Content): boolean {
  let one = later;
  while (one !== undefined && one.id > earlier.id) one = one.parent;
  return one === earlier || earlier.parent === undefined;
}

export interface Subvolume {
  readonly id: number;
  content: Content;
}

export interface FileSystem {
  live: Subvolume | undefined;
  readonly snapshots: Map<string, Subvolume>;
  /** Snapshots that are being received. */
  readonly partial: Set<string>;
  isMounted: boolean;
  hasBallast: boolean;
  /** While it is full, a snapshot needs the room of the ballast. */
  isFull: boolean;
  changedAtMs: number;
}

export interface Folder {
  notes: string | undefined;
  fileSystem: FileSystem | undefined;
}

/** One host's folder of volumes. */
export class VolumeDisk {
  readonly folders = new Map<string, Folder>();
  /** For each container, the live files that it has mounted, by the ids of their volumes. */
  readonly mounts = new Map<string, ReadonlyMap<string, Subvolume>>();
  /** True while less than a tenth of the host's disk is free. */
  isLow = false;
  /** When it was last replaced by an empty one. */
  sinceMs = -Infinity;
  /** When the folder of each name was last renamed. */
  readonly renamedAtMs = new Map<string, number>();

  powerOff(): void {
    this.mounts.clear();
    for (const { fileSystem } of this.folders.values())
      if (fileSystem !== undefined) fileSystem.isMounted = false;
  }

  replace(nowMs: number): void {
    this.folders.clear();
    this.sinceMs = nowMs;
  }
}

export const contentsOf = ({ live, snapshots }: FileSystem): Content[] =>
  [...snapshots.values(), ...(live === undefined ? [] : [live])].map(({ content }) => content);

export const volumesPath = ({ name }: Machine): string => `/${name}/volumes`;

/** Finds the place of a path at or below `volumesPath`. */
export function placeOf(path: string): { machine: Machine; name: string; folder: Folder | undefined } {
  const [, node = "", , name = ""] = path.split("/");
  const machine = context().kernel.machines.get(node);
  if (machine === undefined) throw new Error(`there is no machine for ${path}`);
  return { machine, name, folder: machine.volumes.folders.get(name) };
}
