/**
 * The image store: a JetStream object store that holds each layer once, compressed, under the
 * digest of its content.
 */

import { jetstreamManager, StorageType, type JetStreamManager } from "@nats-io/jetstream";
import { Objm, type ObjectStore } from "@nats-io/obj";
import type { NatsConnection } from "@nats-io/transport-node";
import { IMAGE_STREAM, nextPiece, piecesSubject, type Piece } from "../../../proto/contract/image-pieces.ts";
import { IMAGE_STORE } from "../../../proto/contract/subjects.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import { keepReplicas } from "../../../scheduler/mod.ts";
import type { LayerObjects, StoredLayer } from "./layer-ledger.ts";
import type { ObjectPieces, PieceSource } from "./serve-pieces.ts";

/** Size of each message of the store, below nats-server's smallest usual limit of 1 MiB. */
const CHUNK_BYTES = 512 * 1024;
const CHUNK_TIMEOUT_MS = 15_000;

const PIECES = /^[A-Za-z0-9]{1,64}$/;

export class LayerStore implements LayerObjects, PieceSource {
  readonly #objects: ObjectStore;
  readonly #manager: JetStreamManager;

  private constructor(objects: ObjectStore, manager: JetStreamManager) {
    this.#objects = objects;
    this.#manager = manager;
  }

  static async open(connection: NatsConnection, replicas: number): Promise<LayerStore> {
    try {
      const options = { storage: StorageType.File, replicas, description: "layers of Godwit's images" };
      const objects = await new Objm(connection).create(IMAGE_STORE, options);
      await keepReplicas(connection, IMAGE_STREAM, replicas);
      return new LayerStore(objects, await jetstreamManager(connection));
    } catch (error) {
      throw new GodwitError("unavailable", `cannot open the image store: ${messageOf(error)}`, {
        cause: error,
      });
    }
  }

  async has(object: string): Promise<boolean> {
    const info = await this.#ask(() => this.#objects.info(object));
    return info !== null && !info.deleted;
  }

  async find(object: string): Promise<ObjectPieces | undefined> {
    const info = await this.#ask(() => this.#objects.info(object));
    return info === null || info.deleted ? undefined : { pieces: info.nuid, count: info.chunks };
  }

  async piece(pieces: string, from: number): Promise<Piece | undefined> {
    if (!PIECES.test(pieces) || !Number.isSafeInteger(from) || from < 0)
      throw new GodwitError("invalid", "invalid range of pieces");
    return this.#ask(() => nextPiece(this.#manager.direct, pieces, from));
  }

  /** Stores all of `chunks`. Nothing is visible under `object` until the last one is stored. */
  async put(object: string, chunks: AsyncIterable<Buffer>, signal: AbortSignal): Promise<void> {
    const state: { sourceError?: unknown } = {};
    async function* source(): AsyncGenerator<Buffer> {
      try {
        for await (const chunk of chunks) {
          signal.throwIfAborted();
          yield chunk;
        }
      } catch (error) {
        state.sourceError = error;
        throw error;
      }
    }
    const meta = { name: object, options: { max_chunk_size: CHUNK_BYTES } };
    try {
      await this.#objects.put(meta, ReadableStream.from<Uint8Array>(source()), { timeout: CHUNK_TIMEOUT_MS });
    } catch (error) {
      throw (
        state.sourceError ??
        new GodwitError("unavailable", `cannot write ${object} to the image store: ${messageOf(error)}`, {
          cause: error,
        })
      );
    }
  }

  async delete(object: string): Promise<void> {
    await this.#ask(() => this.#objects.delete(object));
  }

  async list(): Promise<StoredLayer[]> {
    const objects = await this.#ask(() => this.#objects.list());
    return objects.map((info) => ({ object: info.name, modifiedMs: Date.parse(info.mtime) }));
  }

  async deleteFragments(unchangedSinceMs: number): Promise<number> {
    return this.#ask(async () => {
      const whole = new Set((await this.#objects.list()).map((info) => piecesSubject(info.nuid)));
      const { state } = await this.#manager.streams.info(IMAGE_STREAM, {
        subjects_filter: piecesSubject("*"),
      });
      let deleted = 0;
      for (const subject of Object.keys(state.subjects ?? {})) {
        if (whole.has(subject)) continue;
        const last = await this.#manager.streams.getMessage(IMAGE_STREAM, { last_by_subj: subject });
        if (last === null || last.time.getTime() >= unchangedSinceMs) continue;
        await this.#manager.streams.purge(IMAGE_STREAM, { filter: subject });
        deleted += 1;
      }
      return deleted;
    });
  }

  async #ask<T>(question: () => Promise<T>): Promise<T> {
    try {
      return await question();
    } catch (error) {
      throw new GodwitError("unavailable", `the image store does not answer: ${messageOf(error)}`, {
        cause: error,
      });
    }
  }
}
