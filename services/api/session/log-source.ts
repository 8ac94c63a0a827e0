/**
 * Reads a container's log from the host that has it. The log moves with the container, so after a move the
 * reading continues at the new node from the byte where it stopped: nothing is lost and nothing comes twice.
 */

import { setTimeout as delay } from "node:timers/promises";
import type { NatsConnection } from "@nats-io/transport-node";
import { LogChunk, LogsOpen, LogsOpened } from "../../../proto/gen/godwit/v1/agent.ts";
import { GodwitError } from "../../../shared/error.ts";
import { logsSubject } from "../../../proto/contract/subjects.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { waitFor } from "../follow.ts";
import { askAgent } from "./agent-request.ts";
import { Inbox } from "./inbox.ts";
import { isMigrating, placeOf, type Place } from "./whereabouts.ts";

/**
 * Largest amount of data that waits for slow clients in all sessions together. Each session
 * gets its share when it begins.
 */
const ALL_QUEUED_BYTES = 64 * 2 ** 20;
/**
 * Largest queue of one session. A session that exceeds it is ended, and another one begins at the offset that
 * its client has reached.
 */
const MAX_QUEUED_BYTES = 8 * 2 ** 20;
/** Smallest queue of one session. An agent sends this much before it checks whether the session goes on. */
const MIN_QUEUED_BYTES = 2 ** 20;
/** A silent session is opened again this often: core NATS may lose a message, and an agent may have been replaced. */
const REOPEN_MS = 20_000;
const MOVE_TIMEOUT_MS = 120_000;
/** How long a followed log waits for a missing agent, which systemd or the operator starts again. */
const AGENT_ABSENCE_MS = 60_000;
/** How long a log that is not followed waits for a missing agent. */
const AGENT_PAUSE_MS = 5_000;
/** After a session of at least this length, the time that a log waits for a missing agent begins anew. */
const SOUND_MS = 10_000;
const RETRY_MS = 500;

type Ending =
  { readonly kind: "over" } | { readonly kind: "reopen"; readonly gap: boolean } | { readonly kind: "moved" };

export interface LogPiece {
  /** Offset of the first byte of `data` in the container's whole log. */
  readonly offset: number;
  /**
   * Lines as the agent keeps them. When it is empty, there is nothing new, but `offset` says
   * where the reading is.
   */
  readonly data: Buffer;
  /** True when the bytes just before `offset` no longer exist. */
  readonly hole: boolean;
}

export interface LogRequest {
  readonly id: string;
  readonly name: string;
  /** Whether to continue with new output until the container is removed. */
  readonly follow: boolean;
  /** Whether to wait for a container that has no node yet. A missing agent is then waited for longer, too. */
  readonly waits: boolean;
  /** Number of lines from the end; negative for all. It counts only where `fromOffset` is undefined. */
  readonly tail: number;
  readonly fromOffset: number | undefined;
}

let openSessions = 0;

export class LogSource {
  readonly #scheduler: Scheduler;
  readonly #connection: NatsConnection;
  readonly #request: LogRequest;
  /** Offset of the next byte in the container's whole log; undefined until the first chunk. */
  #next: number | undefined;
  /**
   * True when bytes were missing at the end of the last session. If the next session begins after them too,
   * they are really gone.
   */
  #gapSeen = false;
  #absentSinceMs: number | undefined;

  constructor(scheduler: Scheduler, connection: NatsConnection, request: LogRequest) {
    this.#scheduler = scheduler;
    this.#connection = connection;
    this.#request = request;
    this.#next = request.fromOffset;
  }

  async *pieces(signal: AbortSignal): AsyncGenerator<LogPiece> {
    while (!signal.aborted) {
      const place = await this.#place(signal);
      if (place === undefined) return;
      let ending: Ending;
      const beganAtMs = performance.now();
      try {
        ending = yield* this.#session(place, signal);
        this.#absentSinceMs = undefined;
      } catch (error) {
        if (performance.now() - beganAtMs > SOUND_MS) this.#absentSinceMs = undefined;
        await this.#mayRetry(GodwitError.from(error), place, signal);
        continue;
      }
      if (ending.kind === "over") return;
      this.#gapSeen = ending.kind === "reopen" && ending.gap;
      if (ending.kind === "moved") await this.#settled(place, signal);
    }
  }

  /** Returns undefined when the container is gone, or has no node and the request does not wait for one. */
  async #place(signal: AbortSignal): Promise<Place | undefined> {
    const place = placeOf(this.#scheduler, this.#request.id);
    if (place !== undefined || !this.#request.waits) return place;
    return waitFor(
      this.#scheduler,
      signal,
      2 ** 31 - 1,
      () => `container ${this.#request.name} was not placed on a node`,
      () => (this.#exists() ? placeOf(this.#scheduler, this.#request.id) : ("gone" as const)),
    ).then((found) => (found === "gone" ? undefined : found));
  }

  /** Reads one session at one node, to its end. */
  async *#session(place: Place, signal: AbortSignal): AsyncGenerator<LogPiece, Ending> {
    const { follow, id, name, tail } = this.#request;
    openSessions += 1;
    const share = Math.max(MIN_QUEUED_BYTES, Math.floor(ALL_QUEUED_BYTES / openSessions));
    using inbox = new Inbox(this.#connection, Math.min(share, MAX_QUEUED_BYTES));
    const left = new AbortController();
    const silence = new AbortController();
    const timer = setTimeout(() => silence.abort(), REOPEN_MS);
    let stop = "";
    try {
      const open = LogsOpen.fromPartial({
        containerId: id,
        follow,
        tail: this.#next === undefined ? tail : -1,
        outputSubject: inbox.subject,
        fromOffset: this.#next ?? 0,
      });
      const answer = await askAgent(
        this.#connection,
        logsSubject(place.node),
        place.node,
        LogsOpen.encode(open).finish(),
      );
      const { error, stopSubject } = LogsOpened.decode(answer);
      if (error !== "")
        throw new GodwitError("unavailable", `cannot read the log of ${name} on ${place.node}: ${error}`);
      stop = stopSubject;
      void this.#leaves(place, AbortSignal.any([signal, left.signal])).then(() => left.abort());
      const waiting = AbortSignal.any([signal, left.signal, silence.signal]);
      for (;;) {
        timer.refresh();
        const message = await inbox.next(waiting);
        if (message === undefined) {
          if (signal.aborted) return { kind: "over" };
          if (left.signal.aborted) return { kind: "moved" };
          return { kind: "reopen", gap: false };
        }
        // A probe would decode as a chunk at offset 0.
        if (message.isProbe) continue;
        const chunk = LogChunk.decode(message.data);
        const hole = this.#next !== undefined && chunk.offset > this.#next && chunk.data.length > 0;
        if (hole && !this.#gapSeen) return { kind: "reopen", gap: true };
        this.#gapSeen = false;
        const known = Math.min(chunk.data.length, Math.max(0, (this.#next ?? chunk.offset) - chunk.offset));
        this.#next = Math.max(this.#next ?? 0, chunk.offset + chunk.data.length);
        yield { offset: chunk.offset + known, data: chunk.data.subarray(known), hole };
        if (!chunk.end) continue;
        stop = "";
        if (chunk.reason === "moved") return { kind: "moved" };
        if (chunk.reason === "done" || chunk.reason === "removed") return { kind: "over" };
        throw new GodwitError(
          "unavailable",
          `reading the log of ${name} on ${place.node} failed: ${chunk.reason}`,
        );
      }
    } finally {
      openSessions -= 1;
      clearTimeout(timer);
      left.abort();
      if (stop !== "") this.#connection.publish(stop);
    }
  }

  /**
   * Resolves when the container has left the node, or when the signal aborts. The agent reports
   * when a container is removed.
   */
  async #leaves(place: Place, signal: AbortSignal): Promise<void> {
    for await (const _ of this.#scheduler.changes(signal)) {
      if (placeOf(this.#scheduler, this.#request.id)?.node !== place.node && this.#exists()) return;
    }
  }

  /** Waits until the move away from `place` has ended in one way or the other. */
  async #settled(place: Place, signal: AbortSignal): Promise<void> {
    const { id, name } = this.#request;
    await waitFor(
      this.#scheduler,
      signal,
      MOVE_TIMEOUT_MS,
      () => `container ${name} is still moving after ${MOVE_TIMEOUT_MS / 1000} s; run the command again`,
      () => {
        const now = placeOf(this.#scheduler, id);
        return now === undefined || now.node !== place.node || !isMigrating(this.#scheduler, id)
          ? true
          : undefined;
      },
    );
  }

  /** Returns when another try makes sense. Throws `error` when it does not. */
  async #mayRetry(error: GodwitError, place: Place, signal: AbortSignal): Promise<void> {
    const { id, waits } = this.#request;
    if (signal.aborted || error.code !== "unavailable") throw error;
    const nowMs = performance.now();
    this.#absentSinceMs ??= nowMs;
    const moved = placeOf(this.#scheduler, id)?.node !== place.node || isMigrating(this.#scheduler, id);
    if (nowMs - this.#absentSinceMs > (waits || moved ? AGENT_ABSENCE_MS : AGENT_PAUSE_MS)) throw error;
    await delay(RETRY_MS, undefined, { signal }).catch(() => undefined);
  }

  #exists(): boolean {
    return Object.hasOwn(this.#scheduler.state().containers, this.#request.id);
  }
}
