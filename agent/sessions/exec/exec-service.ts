/** Serves a node's exec requests: runs commands in its containers, and ends them before a container is moved. */

import { randomBytes } from "node:crypto";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

import type { Msg, Subscription } from "@nats-io/transport-node";

import { GodwitError } from "../../../shared/error.ts";
import { execInputSubject, execSubject } from "../../../proto/contract/subjects.ts";
import { ExecOpen, ExecOpened } from "../../../proto/gen/godwit/v1/agent.ts";
import { withDeadline } from "../../../shared/async/deadline.ts";
import { type ClientWatchOptions, watchClients } from "../clients.ts";
import { checkRequest, type ExecDefaults, initPidOf, processOf } from "./exec-request.ts";
import { ExecSession } from "./exec-session.ts";
import { endLeftovers } from "./leftovers.ts";
import { RuncExec } from "./runc-exec.ts";
import { runShortCommand, type ShortOutcome } from "./short-command.ts";

export interface ExecHost {
  /** Returns the state of a container, or undefined when it is not on this host. */
  lookup(
    containerId: string,
  ): { state: "running" | "frozen" | "asleep" | "other"; detail: string } | undefined;
  /** Wakes a container that sleeps or is falling asleep, and resolves when it runs. */
  wake?(containerId: string): Promise<void>;
  /** runc's global arguments, such as ["--root", "/…/runc"]. */
  readonly runcArguments: readonly string[];
  readonly runcPath: string;
  /** Returns the container's own environment (K=V), working directory, user ("uid[:gid]" or names) and limits. */
  defaults(containerId: string): ExecDefaults;
}

export interface ExecService extends AsyncDisposable {
  /**
   * Ends every session of the container after `graceMs`, because the container is about to be frozen for a
   * move. No new session is accepted until `unblock` is called. Resolves when no exec process is left.
   * @throws GodwitError `deadline` when a process cannot be killed, for example because the container is
   * already frozen
   */
  quiesce(containerId: string, graceMs: number, reason: string): Promise<void>;
  /** Returns whether a session is open in the container. */
  isBusy(containerId: string): boolean;
  unblock(containerId: string): void;
  /**
   * Announces that the container will be frozen for a moment and then resumed on this host. New sessions and
   * visits (see `visit`) wait until the result is disposed. Returns undefined while a session or a visit is
   * under way, because the container must not be frozen then.
   */
  pause(containerId: string): Disposable | undefined;
  /**
   * Runs `what`, which does something inside the container from the host, such as holding a connection to it.
   * Its signal aborts when the container is about to be frozen, and `quiesce` waits until `what` has ended.
   * @throws GodwitError `unavailable` when the container is being moved or the agent is stopping
   */
  visit<T>(containerId: string, what: (leaving: AbortSignal) => Promise<T>): Promise<T>;
  /** Runs a command to its end, without standard input. If the signal aborts, its reason is thrown. */
  command(containerId: string, command: readonly string[], signal: AbortSignal): Promise<ShortOutcome>;
}

export interface ExecServiceOptions extends ClientWatchOptions {
  readonly node: string;
  readonly host: ExecHost;
  /** Folder that only this service uses. It is created when it does not exist. */
  readonly scratchDir: string;
  readonly signal: AbortSignal;
}

export const SESSIONS_PER_CONTAINER = 32;
const THAWED_WITHIN_MS = 5_000;
/** After this time the API is told to ask again. */
const WOKEN_WITHIN_MS = 2_000;
const THAW_LOOK_MS = 50;
const QUIESCE_DEADLINE_MS = 15_000;

/** Answers this node's exec requests until it is disposed or `signal` aborts. */
export async function serveExec(options: ExecServiceOptions): Promise<ExecService> {
  options.signal.throwIfAborted();
  const scratchDir = resolve(options.scratchDir);
  await endLeftovers(scratchDir, options.logger);
  const service = new Service({ ...options, scratchDir });
  // The server processes the subscription before it answers the flush: from here on, requests are answered.
  await options.connection.flush();
  return service;
}

interface Visit {
  readonly leaving: AbortController;
  readonly ended: Promise<boolean>;
}

class Service implements ExecService {
  readonly #options: ExecServiceOptions;
  readonly #sessions = new Map<string, ExecSession>();
  /** Visits under way, by container id. */
  readonly #visits = new Map<string, Set<Visit>>();
  /** Containers that accept no sessions or visits, with the reason. */
  readonly #blocked = new Map<string, string>();
  /** Containers that are frozen for a moment. Each promise resolves when the container runs again. */
  readonly #pauses = new Map<string, Promise<void>>();
  readonly #stopping = new AbortController();
  readonly #requests: Subscription;
  readonly #onAbort: () => void;

  constructor(options: ExecServiceOptions) {
    this.#options = options;
    const { connection, node, signal } = options;
    this.#requests = connection.subscribe(execSubject(node), {
      callback: (error, message) => {
        if (error === null) void this.#serve(message);
        else options.logger.error({ err: error }, "cannot receive exec requests");
      },
    });
    this.#onAbort = (): void => this.#stop();
    signal.addEventListener("abort", this.#onAbort);
    watchClients(options, () => this.#sessions.values(), this.#stopping.signal);
  }

  async quiesce(containerId: string, graceMs: number, reason: string): Promise<void> {
    this.#blocked.set(containerId, reason);
    const sessions = [...this.#sessions.values()].filter((session) => session.containerId === containerId);
    const visits = [...(this.#visits.get(containerId) ?? [])];
    for (const visit of visits) visit.leaving.abort(new GodwitError("cancelled", reason));
    if (sessions.length + visits.length === 0) return;
    const ended = Promise.all([...sessions, ...visits].map(({ ended }) => ended));
    await withDeadline(ended, graceMs);
    for (const session of sessions) session.end(reason);
    const clean = await withDeadline(ended, QUIESCE_DEADLINE_MS);
    if (clean === undefined || clean.includes(false)) {
      throw new GodwitError("deadline", `could not end the exec sessions in container ${containerId}`);
    }
  }

  isBusy(containerId: string): boolean {
    return this.#sessions.values().some((session) => session.containerId === containerId);
  }

  unblock(containerId: string): void {
    this.#blocked.delete(containerId);
  }

  pause(containerId: string): Disposable | undefined {
    if (this.isBusy(containerId) || this.#visits.has(containerId) || this.#pauses.has(containerId))
      return undefined;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#pauses.set(containerId, promise);
    return {
      [Symbol.dispose]: () => {
        this.#pauses.delete(containerId);
        resolve();
      },
    };
  }

  async visit<T>(containerId: string, what: (leaving: AbortSignal) => Promise<T>): Promise<T> {
    await this.#pauses.get(containerId);
    this.#checkAllowed(containerId);
    const leaving = new AbortController();
    const { promise: ended, resolve } = Promise.withResolvers<boolean>();
    const visit: Visit = { leaving, ended };
    const visits = this.#visits.get(containerId) ?? new Set();
    this.#visits.set(containerId, visits.add(visit));
    try {
      return await what(leaving.signal);
    } finally {
      visits.delete(visit);
      if (visits.size === 0) this.#visits.delete(containerId);
      resolve(true);
    }
  }

  command(containerId: string, command: readonly string[], signal: AbortSignal): Promise<ShortOutcome> {
    const open = ExecOpen.fromPartial({ containerId, command: [...command] });
    return runShortCommand(() => this.#start(open, newSessionId()), signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop();
    const visits = [...this.#visits.values()].flatMap((of) => [...of]);
    await Promise.all([...this.#sessions.values(), ...visits].map(({ ended }) => ended));
  }

  #stop(): void {
    this.#options.signal.removeEventListener("abort", this.#onAbort);
    this.#stopping.abort();
    this.#requests.unsubscribe();
    for (const session of this.#sessions.values()) session.end("the node's agent is stopping");
    for (const visits of this.#visits.values())
      for (const { leaving } of visits)
        leaving.abort(new GodwitError("cancelled", "the node's agent is stopping"));
  }

  async #serve(message: Msg): Promise<void> {
    const answer = (opened: Partial<ExecOpened>): void => {
      message.respond(ExecOpened.encode(ExecOpened.fromPartial(opened)).finish());
    };
    let session: ExecSession | undefined;
    let opened = false;
    try {
      const open = decodeOpen(message.data);
      const woken = this.#options.host.wake?.(open.containerId);
      if (woken !== undefined) await withDeadline(woken, WOKEN_WITHIN_MS);
      await this.#pauses.get(open.containerId);
      await this.#thawed(open.containerId);
      const isAsleep = this.#options.host.lookup(open.containerId)?.state === "asleep";
      const blocked = isAsleep ? "the container has not woken yet" : this.#blocked.get(open.containerId);
      if (blocked !== undefined) {
        answer({ error: blocked, passing: true });
        return;
      }
      const inputSubject = execInputSubject(this.#options.node, newSessionId());
      session = this.#acceptSession(open, inputSubject);
      await session.run(
        () => this.#start(open, inputSubject),
        () => {
          opened = true;
          answer({ inputSubject });
        },
      );
    } catch (error) {
      const { code, message: text } = GodwitError.from(error);
      if (code === "internal") this.#options.logger.error({ err: error }, "an exec failed");
      if (!opened && !this.#options.connection.isClosed()) answer({ error: text });
    } finally {
      if (session !== undefined) this.#sessions.delete(session.id);
    }
  }

  /**
   * Creates a session; from then on, `quiesce` waits for it.
   * @throws GodwitError when the container is not here, does not run, or has too many sessions already
   */
  #acceptSession(open: ExecOpen, inputSubject: string): ExecSession {
    checkRequest(open);
    const { containerId } = open;
    this.#checkAllowed(containerId);
    const others = [...this.#sessions.values()].filter((session) => session.containerId === containerId);
    if (others.length >= SESSIONS_PER_CONTAINER) {
      throw new GodwitError(
        "exhausted",
        `container ${containerId} already has ${SESSIONS_PER_CONTAINER} exec sessions, the most it may have; end one first`,
      );
    }
    const { connection, logger } = this.#options;
    const session = new ExecSession({ id: inputSubject, open, connection, inputSubject, logger });
    this.#sessions.set(session.id, session);
    return session;
  }

  /**
   * Waits a moment until the container runs again after a cancelled move, because clients learn that the move
   * was cancelled before the container is thawed.
   */
  async #thawed(containerId: string): Promise<void> {
    const deadlineMs = performance.now() + THAWED_WITHIN_MS;
    const isFrozen = (): boolean =>
      !this.#blocked.has(containerId) && this.#options.host.lookup(containerId)?.state === "frozen";
    while (isFrozen() && performance.now() < deadlineMs && !this.#stopping.signal.aborted)
      await delay(THAW_LOOK_MS);
  }

  /** @throws GodwitError unless the container is here, runs, and is not about to be frozen */
  #checkAllowed(containerId: string): void {
    const known = this.#options.host.lookup(containerId);
    if (this.#stopping.signal.aborted) throw new GodwitError("unavailable", "the node's agent is stopping");
    if (known === undefined)
      throw new GodwitError("not-found", `container ${containerId} is not on this node`);
    const blocked = this.#blocked.get(containerId);
    if (blocked !== undefined) throw new GodwitError("unavailable", blocked);
    if (known.state !== "running") {
      throw new GodwitError(
        "refused",
        `cannot run a command in container ${containerId}: ${known.detail || known.state}`,
      );
    }
  }

  async #start(open: ExecOpen, inputSubject: string): Promise<RuncExec> {
    const { host, scratchDir, logger } = this.#options;
    const { runcPath, runcArguments } = host;
    const { containerId, stdin } = open;
    const defaults = host.defaults(containerId);
    const process = await processOf(open, defaults, () =>
      initPidOf(runcPath, runcArguments, containerId, this.#stopping.signal),
    );
    return RuncExec.start({
      containerId,
      process,
      stdin,
      folder: join(scratchDir, inputSubject.slice(inputSubject.lastIndexOf(".") + 1)),
      confiner: defaults.confiner ?? [],
      runcPath,
      runcArguments,
      logger,
    });
  }
}

const newSessionId = (): string => randomBytes(8).toString("hex");

function decodeOpen(bytes: Uint8Array): ExecOpen {
  try {
    return ExecOpen.decode(bytes);
  } catch (cause) {
    throw new GodwitError("invalid", "the request is not a valid ExecOpen", { cause });
  }
}
