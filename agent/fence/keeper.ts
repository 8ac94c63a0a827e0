/**
 * The agent's side of the thread that keeps the host's lease and its fence (thread.ts). It starts that
 * thread, and replaces it when it ends or hangs. Meanwhile the fence keeps the last deadline.
 */

import { setTimeout as delay } from "node:timers/promises";
import { Worker } from "node:worker_threads";

import type { Logger } from "pino";

import { STREAM_KEY_BYTES } from "../../proto/contract/stream-key.ts";
import type { LeaseKnown, Peer, ReportReply } from "../../proto/gen/godwit/v1/agent.ts";
import type { Standstill } from "../../proto/gen/godwit/v1/log.ts";
import { FreezeLog } from "./freeze-log.ts";
import { bootTimeNs } from "../native/clocks.ts";
import type { LeasePeer } from "./line.ts";
import {
  NS_PER_MS,
  Shared,
  SHARED_BYTES,
  TURN_MS,
  type Closed,
  type FromLeaseThread,
  type LeaseState,
  type ThreadOptions,
  type ToLeaseThread,
} from "./messages.ts";

/** The lease thread counts as stuck, and is replaced, after this many ticks of this thread without one of its own. */
const SILENT_TURNS = 50;
/** The same limit for a lease thread that has just started: loading its code takes seconds on a busy processor. */
const START_TURNS = 300;
/** After this many healthy ticks, the backoff for restarting the lease thread is reset. */
const WELL_TURNS = 600;
const READY_WITHIN_MS = 10_000;
const AGAIN_MS = 100;
const LONGEST_AGAIN_MS = 5_000;
const MEMORY_LIMITS = { maxOldGenerationSizeMb: 64, maxYoungGenerationSizeMb: 4 };

const UNKNOWN: LeaseState = {
  armedMs: undefined,
  fault: "this host's lease thread has not answered yet",
  known: { votersVersion: 0, withheldEpoch: 0, withheldVersion: 0 },
  isOpen: false,
  closed: undefined,
};

export interface LeaseKeeperOptions extends Omit<ThreadOptions, "shared"> {
  readonly logger: Logger;
  /** Replaces thread.ts in tests. */
  readonly program?: URL;
}

export class LeaseKeeper implements AsyncDisposable {
  readonly #options: LeaseKeeperOptions;
  readonly #buffer = new SharedArrayBuffer(SHARED_BYTES);
  readonly #shared = new Int32Array(this.#buffer);
  readonly #standstills: FreezeLog;
  readonly #turning: NodeJS.Timeout;
  readonly #waiting = new Map<number, PromiseWithResolvers<boolean | undefined>>();
  readonly #ready = Promise.withResolvers<void>();
  /** Called when something has changed that must be reported to the leader. */
  changed: () => void = () => undefined;
  #thread: Worker | undefined;
  #state = UNKNOWN;
  #peers: readonly LeasePeer[] | undefined;
  #nextId = 1;
  #againMs = AGAIN_MS;
  #seenTurns = 0;
  #silentTurns = 0;
  /** Ticks of this thread during which the lease thread has ticked too. */
  #goodTurns = 0;
  #isClosing = false;

  constructor(options: LeaseKeeperOptions) {
    this.#options = options;
    this.#standstills = new FreezeLog(options.stateDir, options.logger);
    this.#turning = setInterval(() => this.#turn(), TURN_MS);
    this.#start();
  }

  /** Resolves when the state of the host's fence is known, or after 10 s without it. */
  get ready(): Promise<void> {
    return Promise.race([this.#ready.promise, delay(READY_WITHIN_MS, undefined, { ref: false })]);
  }

  /** Whether the lease has ended. The containers are frozen then, and nothing about them may be changed. */
  get isClosed(): boolean {
    return Atomics.load(this.#shared, Shared.closed) !== 0;
  }
  /** See HostFence. */
  get armedMs(): number | undefined {
    return this.#state.armedMs;
  }
  get fault(): string {
    return this.#state.fault;
  }
  /** Returns the lease terms that this host confirms to the leader in its next report; see Lease. */
  get known(): LeaseKnown {
    return this.#state.known;
  }
  /** UDP port on which other hosts can ask this one to vouch for them; 0 if it is not open. */
  get port(): number {
    return this.#state.isOpen ? this.#options.port : 0;
  }
  /** Freezes that no leader has in its log yet, for the next report. */
  get standstills(): Standstill[] {
    return this.#standstills.untold;
  }

  /**
   * Takes the reply of a leader that has accepted a report. Returns false if the reply must be ignored, since
   * another leader has been elected.
   *
   * @param sentAtNs when the report was sent, by bootTimeNs: the lease begins then, not with the reply
   */
  async granted(sentAtNs: bigint, reply: ReportReply): Promise<boolean> {
    const { answeredAt, fencing, lease, leaderEpoch, leaseMs } = reply;
    this.#standstills.recorded(lease?.recordedStandstills ?? []);
    const sentMs = Number(sentAtNs) / NS_PER_MS;
    const grant = { answeredAt, fencing, lease, leaderEpoch, leaseMs };
    return (await this.#ask((id) => ({ kind: "granted", id, sentMs, grant }))) ?? true;
  }

  /**
   * Opens the fence. Returns whether the containers of this host may run: false if the deadline has passed
   * meanwhile.
   */
  async lift(): Promise<boolean> {
    return (await this.#ask((id) => ({ kind: "lift", id }))) ?? false;
  }

  /** Since when and why the containers of this host are frozen; undefined if they may run. */
  get closed(): Closed | undefined {
    return this.#state.closed;
  }
  /**
   * Records a freeze that is over. Call it after `lift`, with the value that `closed` had before that, and
   * with the containers that run again.
   */
  wentOn(closed: Closed | undefined, containerIds: readonly string[]): void {
    if (closed === undefined || containerIds.length === 0) return;
    const lastedMs = Number(bootTimeNs()) / NS_PER_MS - closed.sinceMs;
    this.#standstills.add({ endedAtMs: Date.now(), lastedMs, reason: closed.why, containerIds });
  }

  /** Updates the list of all hosts from the orders. */
  meet(peers: readonly Peer[]): void {
    this.#peers = peers
      .filter(
        ({ leasePort, node, streamKey }) =>
          node !== this.#options.nats.node && leasePort > 0 && streamKey.length === STREAM_KEY_BYTES,
      )
      .map(({ leasePort, node, streamKey, underlayAddress }) => ({
        node,
        address: underlayAddress,
        port: leasePort,
        key: Uint8Array.from(streamKey),
      }));
    this.#tell({ kind: "meet", peers: this.#peers });
  }

  #tell(message: ToLeaseThread): void {
    this.#thread?.postMessage(message);
  }

  /** Resolves with undefined if the thread has ended. */
  async #ask(message: (id: number) => ToLeaseThread): Promise<boolean | undefined> {
    if (this.#thread === undefined) return undefined;
    const id = this.#nextId;
    this.#nextId += 1;
    const answer = Promise.withResolvers<boolean | undefined>();
    this.#waiting.set(id, answer);
    this.#tell(message(id));
    return answer.promise;
  }

  #hear(message: FromLeaseThread): void {
    if (message.kind === "said") {
      this.#options.logger[message.level](message.fields, message.text);
    } else if (message.kind === "done") {
      this.#waiting.get(message.id)?.resolve(message.value);
      this.#waiting.delete(message.id);
    } else {
      this.#state = message.state;
      this.#ready.resolve();
      this.changed();
    }
  }

  #start(): void {
    const { logger, program = new URL("thread.ts", import.meta.url), ...terms } = this.#options;
    this.#silentTurns = 0;
    this.#goodTurns = 0;
    const workerData: ThreadOptions = { ...terms, shared: this.#buffer };
    const thread = new Worker(program, {
      name: "lease",
      workerData,
      resourceLimits: MEMORY_LIMITS,
    });
    this.#thread = thread;
    thread.on("message", (message: FromLeaseThread) => this.#hear(message));
    thread.on("error", (error) => logger.error({ err: error }, "the lease thread failed"));
    thread.once("exit", () => this.#ended(thread));
    if (this.#peers !== undefined) this.#tell({ kind: "meet", peers: this.#peers });
  }

  #ended(thread: Worker): void {
    if (this.#thread !== thread) return;
    this.#thread = undefined;
    for (const answer of this.#waiting.values()) answer.resolve(undefined);
    this.#waiting.clear();
    if (this.#isClosing) return;
    this.#options.logger.warn("the lease thread has ended; starting another");
    setTimeout(() => {
      if (!this.#isClosing) this.#start();
    }, this.#againMs);
    this.#againMs = Math.min(2 * this.#againMs, LONGEST_AGAIN_MS);
  }

  /**
   * Watchdog for the lease thread. It counts ticks of this thread instead of reading a clock, so the lease thread does
   * not look stuck after the whole machine was suspended.
   */
  #turn(): void {
    Atomics.add(this.#shared, Shared.mainTurns, 1);
    const turns = Atomics.load(this.#shared, Shared.leaseTurns);
    if (turns !== this.#seenTurns) {
      this.#seenTurns = turns;
      this.#silentTurns = 0;
      this.#goodTurns += 1;
      if (this.#goodTurns > WELL_TURNS) this.#againMs = AGAIN_MS;
      return;
    }
    this.#silentTurns += 1;
    const thread = this.#thread;
    if (thread === undefined || this.#silentTurns < (this.#goodTurns > 0 ? SILENT_TURNS : START_TURNS))
      return;
    this.#silentTurns = 0;
    this.#options.logger.error("the lease thread does not respond; terminating it");
    void thread.terminate();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosing = true;
    clearInterval(this.#turning);
    await this.#thread?.terminate();
  }
}
