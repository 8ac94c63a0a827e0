/** Keeps checkpoints on this host: those of other nodes' containers, and its own until they have been sent. */

import {
  closeSync,
  fsyncSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { mkdir } from "node:fs/promises";

import type { Logger } from "pino";

import { attemptAllSync } from "../../shared/attempt-all.ts";
import { GodwitError } from "../../shared/error.ts";
import { isId } from "../../proto/contract/ids.ts";
import {
  CheckpointPhase,
  CheckpointReport,
  type KeptCheckpoint,
} from "../../proto/gen/godwit/v1/checkpoint.ts";
import { unlessMissing } from "../../shared/files/missing.ts";
import { diskError } from "../runtime/layer/apply.ts";
import type { StreamIdentity } from "../stream/identity.ts";
import { openReceiver } from "../stream/receiver.ts";
import type { StreamHost } from "../stream/stream-host.ts";
import { syncFolderSync } from "../../shared/files/replace-file.ts";
import { checkpointStream, withRetries } from "./transfer.ts";

/** The source opens its end of the stream only when it has taken the checkpoint, which may take minutes. */
const SOURCE_SILENT_MS = 300_000;
/**
 * Timeout of later attempts. After the first, the source sends again within about a minute (see take.ts), or never,
 * because it has been told that everything arrived.
 */
const SOURCE_AGAIN_MS = 90_000;
const STORED = ".checkpoint";
const TAKEN = ".taken";

export interface CheckpointStoreOptions {
  /** Only root may read this folder. */
  readonly folder: string;
  readonly node: string;
  readonly identity: StreamIdentity;
  readonly streams: StreamHost;
  readonly logger: Logger;
  readonly changed: () => void;
}

interface Reception {
  readonly abort: AbortController;
  readonly done: Promise<void>;
  error: string;
}

/**
 * Checkpoints of other nodes' containers that this node keeps; only complete ones are kept. They are
 * encrypted with keys that this host receives only when it is to restore one.
 */
export class CheckpointStore implements AsyncDisposable {
  readonly #options: CheckpointStoreOptions;
  readonly #receptions = new Map<string, Reception>();
  readonly #stored = new Map<string, number>();
  readonly #cutOff = new Set<string>();
  #wanted = new Set<string>();

  private constructor(options: CheckpointStoreOptions) {
    this.#options = options;
    for (const name of readdirSync(options.folder)) {
      const id = name.endsWith(STORED) ? name.slice(0, -STORED.length) : "";
      if (isId(id)) {
        this.#stored.set(id, statSync(`${options.folder}/${name}`).size);
        continue;
      }
      // An earlier agent was about to take or to receive this checkpoint.
      const taken = name.endsWith(TAKEN) ? name.slice(0, -TAKEN.length) : "";
      if (isId(taken)) {
        this.#cutOff.add(taken);
        // Keep the empty file as a marker: this agent may also die before the leader has heard of it.
        this.emptySpool(taken);
      } else rmSync(`${options.folder}/${name}`, { force: true });
    }
  }

  static async open(options: CheckpointStoreOptions): Promise<CheckpointStore> {
    await mkdir(options.folder, { recursive: true, mode: 0o700 });
    return new CheckpointStore(options);
  }

  /** Path of the file in which this host takes a checkpoint before it is sent to its keepers. */
  spoolPath(id: string): string {
    return `${this.#options.folder}/${id}${TAKEN}`;
  }

  /**
   * Empties the file of a checkpoint that has been sent or never will be. The empty file marks the checkpoint as begun, and stays
   * for as long as the leader's orders list it.
   */
  emptySpool(id: string): void {
    // There is none if the checkpoint was not begun, or is no longer ordered.
    unlessMissing(() => truncateSync(this.spoolPath(id)));
  }

  /** Removes the file of a checkpoint that is no longer ordered. */
  removeSpool(id: string): void {
    rmSync(this.spoolPath(id), { force: true });
  }

  /** Forgets those checkpoints begun by an earlier agent that are no longer ordered. */
  forgetCutOff(isOrdered: (id: string) => boolean): void {
    for (const id of this.#cutOff)
      if (!isOrdered(id)) {
        this.removeSpool(id);
        this.#cutOff.delete(id);
      }
  }

  /** Whether an earlier agent of this host began this checkpoint. If so, it is unknown how much its keepers have received. */
  wasCutOff(id: string): boolean {
    return this.#cutOff.has(id);
  }

  /** Returns undefined if the checkpoint is not here, or not complete. */
  path(id: string): string | undefined {
    return this.#stored.has(id) ? this.#file(id) : undefined;
  }

  /** Keeps or receives these checkpoints, and deletes all others. */
  follow(kept: readonly KeptCheckpoint[]): void {
    this.#wanted = new Set(kept.map(({ id }) => id).filter(isId));
    for (const [id, { abort }] of this.#receptions)
      if (!this.#wanted.has(id)) {
        abort.abort(new GodwitError("cancelled", "the checkpoint is no longer wanted"));
        this.#receptions.delete(id);
      }
    for (const id of this.#stored.keys())
      if (!this.#wanted.has(id)) {
        this.#stored.delete(id);
        rmSync(this.#file(id), { force: true });
      }
    for (const one of kept)
      if (isId(one.id) && !this.#stored.has(one.id) && !this.#receptions.has(one.id)) this.#begin(one);
  }

  reports(): CheckpointReport[] {
    return [...this.#wanted].map((id) => {
      const sizeBytes = this.#stored.get(id);
      if (sizeBytes !== undefined)
        return CheckpointReport.fromPartial({ id, phase: CheckpointPhase.STORED, sizeBytes });
      const error = this.#receptions.get(id)?.error ?? "";
      return error === ""
        ? CheckpointReport.fromPartial({ id, phase: CheckpointPhase.TAKING })
        : CheckpointReport.fromPartial({ id, phase: CheckpointPhase.FAILED, error });
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const receptions = [...this.#receptions.values()];
    for (const { abort } of receptions) abort.abort(new GodwitError("cancelled", "the agent is stopping"));
    await Promise.all(receptions.map(({ done }) => done));
  }

  #file(id: string): string {
    return `${this.#options.folder}/${id}${STORED}`;
  }

  #begin(kept: KeptCheckpoint): void {
    const abort = new AbortController();
    const reception: Reception = { abort, error: "", done: Promise.resolve() };
    const done = withRetries(abort.signal, (attempt) => this.#receive(kept, attempt, abort.signal))
      .catch((error: unknown) => {
        if (abort.signal.aborted) return;
        reception.error = GodwitError.from(diskError(error)).message;
        this.#options.logger.warn({ err: error, checkpoint: kept.id }, "could not store a checkpoint");
      })
      .finally(() => this.#options.changed());
    this.#receptions.set(kept.id, Object.assign(reception, { done }));
  }

  async #receive({ id, source }: KeptCheckpoint, attempt: number, signal: AbortSignal): Promise<void> {
    const { streams, folder, identity, node } = this.#options;
    if (source === undefined) throw new GodwitError("internal", "a checkpoint without a source");
    const part = `${folder}/${id}.part`;
    const descriptor = openSync(part, "w", 0o600);
    try {
      let sizeBytes = 0;
      {
        await using receiver = await openReceiver({
          streams,
          ends: {
            role: "target",
            migration: checkpointStream(id, node),
            node,
            identity,
            peerNode: source.node,
            peerKey: source.key,
          },
          signal,
          idleTimeoutMs: attempt === 1 ? SOURCE_SILENT_MS : SOURCE_AGAIN_MS,
        });
        // The loop ends without an error only if all chunks have arrived.
        for await (const chunk of receiver.chunks()) {
          writeFileSync(descriptor, chunk);
          sizeBytes += chunk.byteLength;
        }
        fsyncSync(descriptor);
        renameSync(part, this.#file(id));
        syncFolderSync(folder);
      }
      // The order to keep it may have been withdrawn meanwhile.
      if (signal.aborted) rmSync(this.#file(id), { force: true });
      else {
        this.#stored.set(id, sizeBytes);
        this.#receptions.delete(id);
      }
    } finally {
      attemptAllSync([() => closeSync(descriptor), () => rmSync(part, { force: true })]);
    }
  }
}
