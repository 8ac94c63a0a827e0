/** The scheduler's interface for volumes. */

import type { CreateVolumeRequest, Volume, VolumeChanged } from "../proto/gen/godwit/v1/volume.ts";

export interface Volumes {
  /** A volume that is to be imported gets a node at once, and cannot be used until a change says `imported`. */
  create(request: CreateVolumeRequest, importing: boolean): Promise<void>;
  /** Throws unless the schedulers and the volume's nodes know this file system. */
  checkConversion(volume: Volume, fileSystem: string): void;
  change(change: VolumeChanged): Promise<void>;
  /** Creates a volume from a kept copy, and returns its id; see VolumeRestored. */
  restore(volume: Volume, replaces: string): Promise<string>;
  /**
   * Begins to move a volume that no container uses, and returns 0. If its files are out of reach, its replica on that
   * node takes over instead, and the result is the time whose files that has.
   */
  move(name: string, node: string): Promise<number>;
  cancelMove(name: string): Promise<void>;
  remove(name: string): Promise<void>;
  /** Returns the id of the container that uses the volume. */
  userOf(name: string): string | undefined;
  /** Returns the time whose files the volume's replica has; 0 means that no complete one is known. */
  copiedAtMs(name: string): number;
  /** Returns why the volume's files cannot be used now; undefined means that nothing is known against them. */
  whyOutOfReach(name: string): string | undefined;
}
