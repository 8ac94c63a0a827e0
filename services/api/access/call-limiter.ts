/**
 * Makes the calls of a project wait while it is over its limits, so that it cannot take the API from the others. The
 * rate is a token bucket. The callers in a project take turns, so a runaway script does not lock its own team out.
 */

import { GodwitError } from "../../../shared/error.ts";
import { type CallLimits, callLimitsOf } from "../../../proto/contract/call-limits.ts";
import { hasRight, projectsWith } from "../../../proto/contract/rights.ts";
import type { Project } from "../../../proto/gen/godwit/v1/log.ts";
import type { Meter } from "./call-meter.ts";
import type { Caller } from "./callers.ts";

const NOTICE_MS = 2_000;
const PATIENCE_MS = 60_000;
const MAX_WAITING = 10_000;
/** A project saves up its rate for this long. The time is short, because a call's cost is known only afterwards. */
const BURST_MS = 200;
/** Encoding this many entries of a list counts as one call. It happens after the handler, so it is not measured. */
const ENTRIES_A_CALL = 250;

type Who = Pick<Caller, "grants" | "name">;
type Kind = "openCalls" | "openStreams";
const FLAGS = { callRate: "--call-rate", openCalls: "--open-calls", openStreams: "--open-streams" };
const UNITS = { callRate: "calls a second", openCalls: "open calls", openStreams: "open streams" };

/** @param project is empty for a caller without a project */
export type OnLimited = (project: string, result: "delayed" | "refused", waitedMs: number) => void;

interface Options {
  readonly projectOf: (name: string) => Readonly<Omit<Project, "domains">> | undefined;
  readonly onLimited?: OnLimited | undefined;
}

interface Client {
  readonly isGone: () => boolean;
  /** Called once, when the call has waited for a while. */
  readonly tellWhy: (reason: string) => void;
}

export type OpenCall = Disposable & Meter;

interface Waiter {
  /** Undefined stands for a call that is open already, and wants to do more work. */
  readonly kind: Kind | undefined;
  readonly isGone: () => boolean;
  /** Takes the call out of its queue. Without an error, the call goes ahead. */
  readonly end: (error?: GodwitError) => void;
}

/** Returns how many calls the lists in an answer count as. */
export const weightOf = (answer: unknown): number =>
  Object.values(answer ?? {}).reduce<number>((sum, one) => sum + (Array.isArray(one) ? one.length : 0), 0) /
  ENTRIES_A_CALL;

/** Limits the callers who have roles in the same projects, or one caller who has no project. */
class Account {
  readonly #projects: readonly string[];
  readonly #options: Options;
  readonly #open = { openCalls: 0, openStreams: 0 };
  /** Each caller has a queue for each kind of call. The queue whose turn it is comes first. */
  readonly #queues = new Map<string, Set<Waiter>>();
  /** The time at which the rate will have paid for all calls so far. */
  #paidAtMs = -Infinity;
  #timer: NodeJS.Timeout | undefined;

  constructor(projects: readonly string[], options: Options) {
    this.#projects = projects;
    this.#options = options;
  }

  /** A caller with roles in several projects gets the highest of their limits. */
  #limit(which: keyof CallLimits): number {
    const all = this.#projects.map((name) => this.#options.projectOf(name));
    return Math.max(
      ...(all.length > 0 ? all : [undefined]).map((one) => callLimitsOf(one)[which] || Infinity),
    );
  }

  #charge(calls: number): void {
    this.#paidAtMs = Math.max(this.#paidAtMs, performance.now()) + (calls * 1_000) / this.#limit("callRate");
  }

  async enter(name: string, kind: Kind, client: Client): Promise<OpenCall> {
    if (this.#queues.size === 0 && this.#hasRoom(kind) && this.#dueInMs() <= 0) this.#take(kind);
    else await this.#wait(name, kind, client);
    return {
      charge: (calls) => this.#charge(calls),
      turn: (signal) => (this.#dueInMs() <= 0 ? undefined : this.#waitToContinue(name, signal)),
      [Symbol.dispose]: () => {
        this.#open[kind] -= 1;
        this.admit();
      },
    };
  }

  readonly #hasRoom = (kind: Kind): boolean => this.#open[kind] < this.#limit(kind);
  readonly #dueInMs = (): number => this.#paidAtMs - BURST_MS - performance.now();

  #take(kind: Kind): void {
    this.#open[kind] += 1;
    this.#charge(1);
  }

  #join(key: string, waiter: Waiter): void {
    this.#queues.set(key, (this.#queues.get(key) ?? new Set<Waiter>()).add(waiter));
    this.admit();
  }

  #leave(key: string, waiter: Waiter): void {
    const queue = this.#queues.get(key);
    queue?.delete(waiter);
    if (queue?.size === 0) this.#queues.delete(key);
  }

  #wait(name: string, kind: Kind, client: Client): Promise<void> {
    const key = `${kind} ${name}`;
    if ((this.#queues.get(key)?.size ?? 0) >= MAX_WAITING)
      throw this.#refusal(name, kind, `${MAX_WAITING} calls of ${name} are waiting already`, 0);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const beganMs = performance.now();
    let isDelayed = false;
    const waiter: Waiter = {
      kind,
      isGone: client.isGone,
      end: (error) => {
        clearTimeout(notice);
        clearTimeout(timeout);
        this.#leave(key, waiter);
        if (error !== undefined) return reject(error);
        this.#take(kind);
        if (isDelayed) this.#report("delayed", performance.now() - beganMs);
        resolve();
      },
    };
    const notice = setTimeout(() => client.tellWhy(this.#reason(name, kind)), NOTICE_MS);
    const why = `this call has waited for ${PATIENCE_MS / 1_000} s`;
    const timeout = setTimeout(() => waiter.end(this.#refusal(name, kind, why, PATIENCE_MS)), PATIENCE_MS);
    this.#join(key, waiter);
    isDelayed = true;
    return promise;
  }

  /** A call that has begun is never refused, so this wait has no error. */
  #waitToContinue(name: string, signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const end = (): void => {
      signal.removeEventListener("abort", end);
      this.#leave(name, waiter);
      resolve();
    };
    const waiter: Waiter = { kind: undefined, isGone: () => signal.aborted, end };
    signal.addEventListener("abort", end);
    this.#join(name, waiter);
    return promise;
  }

  /** Lets waiting calls go ahead, as far as the limits allow. */
  admit(): void {
    clearTimeout(this.#timer);
    // A queue that has had its turn goes to the end of the map, where this loop comes to it again.
    for (const [key, queue] of this.#queues) {
      const [waiter] = queue;
      if (waiter === undefined) continue;
      if (waiter.isGone()) waiter.end(new GodwitError("cancelled", "the client went away"));
      else if (waiter.kind !== undefined && !this.#hasRoom(waiter.kind)) continue;
      else if (this.#dueInMs() > 0) return this.#admitLater();
      else waiter.end();
      if (this.#queues.delete(key)) this.#queues.set(key, queue);
      // The work that an open call does now has to be charged before the next one is let in.
      if (waiter.kind === undefined) return this.#admitLater();
    }
  }

  #admitLater(): void {
    this.#timer = setTimeout(() => this.admit(), Math.max(0, Math.ceil(this.#dueInMs())));
  }

  rejectAll(error: GodwitError): void {
    clearTimeout(this.#timer);
    for (const queue of this.#queues.values()) for (const waiter of queue) waiter.end(error);
  }

  #report(result: "delayed" | "refused", waitedMs: number): void {
    this.#options.onLimited?.(this.#projects.join("+"), result, waitedMs);
  }

  #reason(name: string, kind: Kind): string {
    const which = this.#hasRoom(kind) ? "callRate" : kind;
    const whose = this.#projects.length === 0 ? name : `project ${this.#projects.join("+")}`;
    return `${whose} is at its limit of ${this.#limit(which)} ${UNITS[which]}`;
  }

  #refusal(name: string, kind: Kind, why: string, waitedMs: number): GodwitError {
    this.#report("refused", waitedMs);
    const which = this.#hasRoom(kind) ? "callRate" : kind;
    const [project] = this.#projects;
    const remedy =
      project === undefined
        ? "give it a role in a project with a higher limit"
        : `raise the limit with "godwit project set ${project} ${FLAGS[which]} N"`;
    return new GodwitError(
      "exhausted",
      `${this.#reason(name, kind)}, and ${why}; nothing was changed: try again later, or have an admin ${remedy}`,
      { retryable: true },
    );
  }
}

export class CallLimiter {
  readonly #options: Options;
  readonly #accounts = new Map<string, Account>();

  /** @param stopping rejects the calls that are waiting */
  constructor(options: Options, stopping: AbortSignal) {
    this.#options = options;
    stopping.addEventListener("abort", () => {
      for (const account of this.#accounts.values()) account.rejectAll(GodwitError.from(stopping.reason));
    });
  }

  /**
   * Resolves when the call may go ahead. It counts as open until the result is disposed of.
   * @throws GodwitError `exhausted` when the call has waited for a minute
   */
  async enter(who: Who, isStream: boolean, client: Client): Promise<OpenCall | undefined> {
    return await this.#accountOf(who)?.enter(who.name, isStream ? "openStreams" : "openCalls", client);
  }

  /** Call this as time passes, because limits may have been raised and clients may have left. */
  review(): void {
    for (const account of this.#accounts.values()) account.admit();
  }

  /** Callers with the right "hosts" have no limits, because they must get through when the cluster is in trouble. */
  #accountOf({ grants, name }: Who): Account | undefined {
    if (hasRight(grants, "hosts")) return undefined;
    const projects = projectsWith(grants, "view").filter(Boolean).sort();
    const key = projects.join("+") || name;
    const account = this.#accounts.get(key) ?? new Account(projects, this.#options);
    this.#accounts.set(key, account);
    return account;
  }
}
