/**
 * Makes the calls of a project wait while it is over its limits, so that it cannot take the API from the others. The
 * rate is a token bucket. The names in a project take turns, so a runaway script does not lock its own team out.
 */

import { GodwitError } from "../../../shared/error.ts";
import { type CallLimits, callLimitsOf } from "../../../proto/contract/call-limits.ts";
import { hasRight, projectsWith } from "../../../proto/contract/rights.ts";
import type { Project } from "../../../proto/gen/godwit/v1/log.ts";
import type { Caller } from "./callers.ts";

const PATIENCE_MS = 60_000;
const MAX_WAITING = 10_000;
/** A project saves up its rate for this long. The time is short, because a call's cost is known only afterwards. */
const BURST_MS = 200;
/** Making this many entries of a list takes about as long as a small change. */
const ENTRIES_A_CALL = 50;

type Who = Pick<Caller, "grants" | "name">;
type Kind = "openCalls" | "openStreams";
const FLAGS = { callRate: "--call-rate", openCalls: "--open-calls", openStreams: "--open-streams" };
const UNITS = { callRate: "calls a second", openCalls: "open calls", openStreams: "open streams" };

/** @param project is empty for a name without a project */
export type OnLimited = (project: string, result: "delayed" | "refused", waitedMs: number) => void;

interface Options {
  readonly projectOf: (name: string) => Readonly<Project> | undefined;
  readonly onLimited?: OnLimited | undefined;
}

interface Waiter {
  readonly kind: Kind;
  readonly isGone: () => boolean;
  /** Takes the call out of its queue. Without an error, the call goes ahead. */
  readonly end: (error?: GodwitError) => void;
}

/** Returns how many calls the lists in an answer count as. */
export const weightOf = (answer: unknown): number =>
  Object.values(answer ?? {}).reduce<number>((sum, one) => sum + (Array.isArray(one) ? one.length : 0), 0) /
  ENTRIES_A_CALL;

/** The calls of those who have roles in the same projects, or of one name that has no project. */
class Account {
  readonly #projects: readonly string[];
  readonly #options: Options;
  readonly #open = { openCalls: 0, openStreams: 0 };
  /** Each name has a queue for each kind. The queue whose turn it is comes first. */
  readonly #queues = new Map<string, Set<Waiter>>();
  #waiting = 0;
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

  charge(calls: number): void {
    this.#paidAtMs = Math.max(this.#paidAtMs, performance.now()) + (calls * 1_000) / this.#limit("callRate");
  }

  async enter(name: string, kind: Kind, isGone: () => boolean): Promise<Disposable> {
    if (this.#waiting === 0 && this.#hasRoom(kind) && this.#dueInMs() <= 0) this.#take(kind);
    else await this.#wait(name, kind, isGone);
    return {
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
    this.charge(1);
  }

  #wait(name: string, kind: Kind, isGone: () => boolean): Promise<void> {
    const key = `${kind} ${name}`;
    const queue = this.#queues.get(key) ?? new Set();
    if (queue.size >= MAX_WAITING)
      throw this.#refusal(name, kind, `${MAX_WAITING} calls of ${name} are waiting already`, 0);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const beganMs = performance.now();
    let isDelayed = false;
    const waiter: Waiter = {
      kind,
      isGone,
      end: (error) => {
        clearTimeout(timeout);
        queue.delete(waiter);
        if (queue.size === 0) this.#queues.delete(key);
        this.#waiting -= 1;
        if (error !== undefined) return reject(error);
        this.#take(kind);
        if (isDelayed) this.#report("delayed", performance.now() - beganMs);
        resolve();
      },
    };
    const timeout = setTimeout(
      () =>
        waiter.end(
          this.#refusal(name, kind, `this call has waited for ${PATIENCE_MS / 1_000} s`, PATIENCE_MS),
        ),
      PATIENCE_MS,
    );
    this.#queues.set(key, queue.add(waiter));
    this.#waiting += 1;
    this.admit();
    isDelayed = true;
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
      else if (!this.#hasRoom(waiter.kind)) continue;
      else if (this.#dueInMs() <= 0) waiter.end();
      else {
        this.#timer = setTimeout(() => this.admit(), Math.ceil(this.#dueInMs()));
        return;
      }
      if (this.#queues.delete(key)) this.#queues.set(key, queue);
    }
  }

  rejectAll(error: GodwitError): void {
    clearTimeout(this.#timer);
    for (const queue of this.#queues.values()) for (const waiter of queue) waiter.end(error);
  }

  #report(result: "delayed" | "refused", waitedMs: number): void {
    this.#options.onLimited?.(this.#projects.join("+"), result, waitedMs);
  }

  #refusal(name: string, kind: Kind, why: string, waitedMs: number): GodwitError {
    this.#report("refused", waitedMs);
    const which = this.#hasRoom(kind) ? "callRate" : kind;
    const [project] = this.#projects;
    const whose = project === undefined ? name : `project ${this.#projects.join("+")}`;
    const remedy =
      project === undefined
        ? "give it a role in a project with a higher limit"
        : `raise the limit with "godwit project set ${project} ${FLAGS[which]} N"`;
    return new GodwitError(
      "exhausted",
      `${whose} is at its limit of ${this.#limit(which)} ${UNITS[which]}, and ${why}; nothing was changed: try again later, or have an admin ${remedy}`,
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
   * @param isGone tells whether the client has stopped waiting
   * @throws GodwitError `exhausted` when the call has waited for a minute
   */
  async enter(who: Who, isStream: boolean, isGone: () => boolean): Promise<Disposable | undefined> {
    return await this.#accountOf(who)?.enter(who.name, isStream ? "openStreams" : "openCalls", isGone);
  }

  /** Counts work that was larger than a call usually is. The project's next calls wait for it. */
  charge(who: Who, calls: number): void {
    if (calls > 0) this.#accountOf(who)?.charge(calls);
  }

  /** Call this as time passes, because limits may have been raised and clients may have left. */
  review(): void {
    for (const account of this.#accounts.values()) account.admit();
  }

  /** Those who look after the hosts have no limits, because they must get through when the cluster is in trouble. */
  #accountOf({ grants, name }: Who): Account | undefined {
    if (hasRight(grants, "hosts")) return undefined;
    const projects = projectsWith(grants, "view").filter(Boolean).sort();
    const key = projects.join("+") || name;
    const account = this.#accounts.get(key) ?? new Account(projects, this.#options);
    this.#accounts.set(key, account);
    return account;
  }
}
