/** The scheduler's interface for volumes. */

import type { CreateVolumeRequest, VolumeChanged } from "../proto/gen/godwit/v1/volume.ts";

export interface Volumes {
  /** A volume that is to be imported gets a node at once, and cannot be used until a change says `imported`. */
  create(request: CreateVolumeRequest, importing: boolean): Promise<void>;
  change(change: VolumeChanged): Promise<void>;
  /** Begins to move a volume that no container uses. */
  move(name: string, node: string): Promise<void>;
  cancelMove(name: string): Promise<void>;
  remove(name: string): Promise<void>;
  /** Returns the id of the container that uses the volume. */
  userOf(name: string): string | undefined;
  /** Returns the time whose files the volume's replica has; 0 means that no complete one is known. */
  copiedAtMs(name: string): number;
}
