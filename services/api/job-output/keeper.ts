/**
 * Fetches the output of each ended attempt of a job from its host, and stores it beside the log. The container is removed
 * afterwards, so that it holds no room, volume or port, and no drain has to move it.
 */

import { setTimeout as delay } from "node:timers/promises";
import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { runContainerName } from "../../../proto/contract/jobs.ts";
import { JOB_OUTPUT_STREAM, JOB_OUTPUT_SUBJECT } from "../../../proto/contract/subjects.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { LogSource } from "../session/log-source.ts";
import { MessageStore } from "../message-store.ts";
import { ATTEMPT_BYTES, type LogEnd, neededPieces, pieceName, withPiece } from "./kept.ts";

const ROUND_MS = 200;
const RETRY_MS = 2_000;
const FETCH_MS = 30_000;
/** A client that has stopped reading keeps a container for at most this long. */
const READERS_MS = 30_000;
const SWEEP_MS = 30_000;
const AT_ONCE = 16;
/** With its stream and its time, no line of a log is shorter than 16 bytes. */
const LINES = ATTEMPT_BYTES / 16;

export interface JobOutput {
  readonly scheduler: Scheduler;
  readonly connection: NatsConnection;
  readonly store: MessageStore;
  /** The clients that are reading the log of a job's container, each with the container's id. */
  readonly readers: Map<{ readonly next: number | undefined }, string>;
}

export const outputStore = (connection: NatsConnection): MessageStore =>
  new MessageStore(connection, {
    stream: JOB_OUTPUT_STREAM,
    subject: JOB_OUTPUT_SUBJECT,
    holds: "output of jobs",
  });

export class OutputKeeper {
  readonly #parts: JobOutput;
  readonly #logger: Logger;
  /** Ids of the containers whose output is being fetched. */
  readonly #fetching = new Set<string>();
  #sweptAtMs = -Infinity;
  #openedIn: number | undefined;

  constructor(parts: JobOutput, logger: Logger) {
    this.#parts = parts;
    this.#logger = logger;
  }

  /** Works while this scheduler leads, until the signal aborts. */
  async keep(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#parts.scheduler.leads) this.#round(signal);
      await delay(ROUND_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  #round(signal: AbortSignal): void {
    const warn = (what: string) => (err: unknown) => {
      if (!signal.aborted) this.#logger.warn({ err }, `${what}; trying again`);
    };
    for (const [job, { removing, runs }] of Object.entries(this.#parts.scheduler.state().jobs))
      for (const { attempts, number } of removing ? [] : runs) {
        const { containerId: id = "", endedAtMs = 0, output } = attempts.at(-1) ?? {};
        if (endedAtMs === 0 || output !== undefined) continue;
        if (this.#fetching.has(id) || this.#fetching.size >= AT_ONCE) continue;
        this.#fetching.add(id);
        const name = runContainerName(job, number);
        void this.#fetch(job, id, name, AbortSignal.any([signal, AbortSignal.timeout(FETCH_MS)]))
          .catch(async (error: unknown) => {
            warn(`cannot keep the output of ${name}`)(error);
            await delay(RETRY_MS, undefined, { signal }).catch(() => undefined);
          })
          .finally(() => this.#fetching.delete(id));
      }
    if (performance.now() - this.#sweptAtMs < SWEEP_MS) return;
    this.#sweptAtMs = performance.now();
    void this.#sweep().catch(warn("cannot delete the old output of jobs"));
  }

  async #fetch(job: string, id: string, name: string, signal: AbortSignal): Promise<void> {
    const { connection, scheduler, store } = this.#parts;
    const request = { id, name, follow: false, waits: false, tail: LINES, fromOffset: undefined };
    let end: LogEnd = { offset: 0, data: Buffer.alloc(0) };
    for await (const piece of new LogSource(scheduler, connection, request).pieces(signal))
      end = withPiece(end, piece);
    signal.throwIfAborted();
    const isGone = scheduler.state().containers[id]?.removing !== false && end.data.length === 0;
    const output = {
      bytes: end.data.length,
      offset: end.offset,
      lost: isGone ? "its container was removed" : "",
    };
    if (output.bytes > 0) {
      await this.#open();
      await store.put(pieceName(id, output), end.data);
    }
    await this.#untilRead(id, output.offset);
    await scheduler.jobs.noteOutput({ name: job, containerId: id, output });
  }

  /** Waits until readers reach the stored tail of the output, because earlier lines are deleted with the container. */
  async #untilRead(id: string, offset: number): Promise<void> {
    const isBehind = (): boolean =>
      this.#parts.readers.entries().some(([{ next = 0 }, of]) => of === id && next < offset);
    for (let leftMs = READERS_MS; leftMs > 0 && isBehind(); leftMs -= ROUND_MS)
      await delay(ROUND_MS, undefined, { ref: false });
  }

  async #open(): Promise<void> {
    const { epoch } = this.#parts.scheduler.state();
    if (this.#openedIn !== epoch) await this.#parts.store.open();
    this.#openedIn = epoch;
  }

  async #sweep(): Promise<void> {
    const { scheduler, store } = this.#parts;
    const stored = await store.names();
    if (stored === undefined) return;
    await this.#open();
    // The state has to be newer than the list, or it could lack an attempt whose output is stored.
    await scheduler.confirm();
    const isNeeded = neededPieces(scheduler.state());
    for (const name of stored) if (!isNeeded(name)) await store.remove(name);
  }
}
