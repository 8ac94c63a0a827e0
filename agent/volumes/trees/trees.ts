/** The ways in which a volume's file system copies, compares and sends trees of files. */

import { GodwitError } from "../../../shared/error.ts";
import type { Output } from "../../../shared/programs/piped-command.ts";

/** A copy of a tree, prepared as far as is possible while the tree still changes. */
export interface PreparedCopy extends AsyncDisposable {
  /**
   * Makes a read-only copy at this path, and resolves when it is on the disk. It can be called again for another copy.
   */
  finish(path: string): Promise<void>;
}

export interface Trees {
  /** Whether a copy is consistent even while a container writes. If not, `finish` needs a freeze. */
  readonly isAtomic: boolean;
  /** Returns those of the names in the folder of snapshots whose trees are complete. */
  complete(names: readonly string[]): string[];
  /** Deletes what was interrupted. Nothing else may be using the file system. */
  recover(): Promise<void>;
  /** Call this before an unmount. */
  close(): void;
  sync(): Promise<void>;
  /** Whether the container may read data from the cache that never reached the disk. No copy can be made then. */
  readonly hasLostWrites: boolean;
  makeEmpty(path: string): Promise<void>;
  /** @param parent the snapshot from which the copy will be sent as differences during a freeze */
  prepareCopy(source: string, parent?: string): Promise<PreparedCopy>;
  /** Makes a copy of a snapshot that can be written to, and resolves when it is on the disk. */
  copyWritable(snapshot: string, path: string): Promise<void>;
  /** @param mayLinger allows the tree's blocks to stay allocated until `deleteLingering` */
  remove(path: string, mayLinger?: boolean): Promise<void>;
  deleteLingering(olderThanMs: number): Promise<void>;
  /** Returns a version string that changes with every synced change. A snapshot has its source's version or a new one. */
  versionOf(path: string): Promise<string>;
  /** Changes when the tree at this path is replaced. */
  idOf(path: string): bigint;
  /** Starts the process of the next `send` now, so that a freeze need not wait for that. */
  prepareSend(): Disposable;
  send(path: string, parent: string | undefined, signal: AbortSignal): Output;
  /** Prepares for receiving an incremental stream based on `parent`, and for making the result live. */
  prepareReceive(parent: string): Promise<Disposable>;
  /** Resolves when the snapshot is on the disk. The stream can touch nothing outside this volume's snapshots. */
  receive(name: string, stream: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void>;
}

/** The folders at the top of a volume's file system. */
export const liveIn = (top: string): string => `${top}/live`;
export const snapshotsIn = (top: string): string => `${top}/snapshots`;

export const isOutOfRoom = (error: unknown): boolean =>
  (error as NodeJS.ErrnoException).code === "ENOSPC" || GodwitError.from(error).code === "exhausted";
