/**
 * The agent's side of the host's fence (agent/c/fence/fence.c): a small process that outlives the agent and
 * freezes all containers of the host when its lease ends.
 */

import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { connect, type Socket } from "node:net";

import { messageOf } from "../../shared/error.ts";
import type { FreezerFiles } from "../runtime/container/cgroup.ts";
import { bootTimeNs } from "../native/clocks.ts";
import { decodeAnswers, encodeOrder, type FenceAnswer, NO_DEADLINE, Order, type OrderWord } from "./wire.ts";

const AGAIN_MS = 50;
const LONGEST_AGAIN_MS = 2_000;
/** A fence that has not answered for this long counts as dead. */
const ANSWER_WITHIN_MS = 2_000;
const LOOK_MS = 100;
const REPLACED_WITHIN_MS = 1_500;
/**
 * How long a new fence process lets containers run before it has been given a deadline. The time is short if there are
 * containers already, because their lease may expire at any moment. Without containers it can be long.
 */
const OPEN_FOR_MS = 500;
const OPEN_WITHOUT_CONTAINERS_MS = 60_000;

type Say = (fields: Readonly<Record<string, string | number>>, text: string) => void;
export type FenceLogger = Readonly<Record<"info" | "warn" | "error", Say>>;

export interface HostFenceOptions {
  /** Path of the fence program; undefined if this host has none. */
  readonly program: string | undefined;
  readonly socketPath: string;
  /** Freezer of the parent cgroup of all containers. */
  readonly freezer: FreezerFiles;
  /** Interfaces that are down while the fence is closed, separated by commas. */
  readonly link: string;
  readonly hasContainers: () => boolean;
  readonly logger: FenceLogger;
  /** Called when the fence has opened or closed, or has been armed or disarmed. */
  readonly changed: () => void;
}

/**
 * Keeps the fence running and tells it each new deadline. If the fence is missing when a deadline passes,
 * this class freezes the containers itself.
 *
 * Only the fence thaws them, and only when told a deadline that has not passed. So an agent that was
 * suspended between the scheduler's answer and its order to the fence thaws nothing when it wakes.
 */
export class HostFence implements Disposable {
  readonly #options: HostFenceOptions;
  #socket: Socket | undefined;
  #rest: Buffer = Buffer.alloc(0);
  readonly #waiting: PromiseWithResolvers<FenceAnswer | undefined>[] = [];
  #state: FenceAnswer["state"] = "open";
  /** Until when the containers of this host may run; undefined until this agent has had a lease. */
  #untilNs: bigint | undefined;
  #leaseMs = 0;
  #answeredNs: bigint | undefined;
  /** When the fence last confirmed its deadline. */
  #confirmedAtMs = -Infinity;
  #confirmed = false;
  #againMs = AGAIN_MS;
  #again: NodeJS.Timeout | undefined;
  readonly #look: NodeJS.Timeout;
  #isClosedHere = false;
  #closedSinceNs: bigint | undefined;
  #closed = false;
  #fault: string;

  private constructor(options: HostFenceOptions) {
    this.#options = options;
    this.#fault =
      options.program === undefined
        ? "godwit-fence is not installed: run deploy/setup.sh"
        : "the fence of this host has not answered yet";
    this.#look = setInterval(() => this.#lookAtClock(), LOOK_MS);
  }

  /** Resolves when the fence has reported its state, or when it is known that there is none for now. */
  static async open(options: HostFenceOptions): Promise<HostFence> {
    const fence = new HostFence(options);
    if (options.program !== undefined) {
      const deadlineMs = performance.now() + ANSWER_WITHIN_MS;
      fence.#connect();
      while (fence.#socket === undefined && performance.now() < deadlineMs)
        await new Promise((resolve) => setTimeout(resolve, 10));
      await fence.#ask(Order.query, 0n);
    }
    return fence;
  }

  /** Whether the lease has ended. The containers are frozen then, and nothing about them may be changed. */
  get isClosed(): boolean {
    return this.#state !== "open" || this.#isClosedHere;
  }

  /**
   * How long containers run at most after the last answered report was sent; 0 means without limit. Undefined
   * means that this agent has no lease yet, and that the deadline set by the previous agent still holds.
   */
  get armedMs(): number | undefined {
    if (this.#options.program === undefined) return 0;
    if (this.#untilNs === undefined) return undefined;
    // A dead fence process is replaced within this time, and meanwhile the agent enforces the deadline itself.
    const isArmed = this.#confirmed || performance.now() - this.#confirmedAtMs < REPLACED_WITHIN_MS;
    return isArmed ? this.#leaseMs : 0;
  }

  /** Why the fence is not armed although it should be; otherwise empty. */
  get fault(): string {
    const isWanted = this.#leaseMs > 0 || this.#options.program === undefined;
    return this.armedMs === 0 && isWanted ? this.#fault : "";
  }

  /** When the containers of this host were frozen, by bootTimeNs; undefined if they run. */
  get closedSinceNs(): bigint | undefined {
    return this.#closedSinceNs;
  }

  /** The last deadline that the fence reported; undefined if it has not answered yet. */
  get deadlineNs(): bigint | undefined {
    return this.#answeredNs;
  }

  /**
   * Lets the containers run until this deadline, by bootTimeNs.
   *
   * @param leaseMs the lease that a leader has granted; 0 means that the cluster fences no host
   */
  async extend(deadlineNs: bigint, leaseMs: number): Promise<void> {
    const untilNs = leaseMs === 0 ? NO_DEADLINE : deadlineNs;
    const wasArmedMs = this.armedMs;
    this.#untilNs = untilNs;
    this.#leaseMs = leaseMs;
    const answer = await this.#ask(Order.extend, untilNs);
    this.#confirm(answer);
    if (this.armedMs !== wasArmedMs) this.#options.changed();
  }

  /**
   * Opens the fence. Returns whether the containers of this host may run: false if the deadline has passed
   * meanwhile.
   */
  async lift(): Promise<boolean> {
    const untilNs = this.#untilNs;
    if (untilNs === undefined) return false;
    const answer = await this.#ask(Order.lift, untilNs);
    if (answer?.state !== "open") return false;
    this.#isClosedHere = false;
    this.#closedSinceNs = undefined;
    this.#options.changed();
    return true;
  }

  [Symbol.dispose](): void {
    this.#closed = true;
    clearInterval(this.#look);
    clearTimeout(this.#again);
    this.#socket?.destroy();
  }

  async #ask(what: OrderWord, untilNs: bigint): Promise<FenceAnswer | undefined> {
    const socket = this.#socket;
    if (socket === undefined) return undefined;
    const asked = Promise.withResolvers<FenceAnswer | undefined>();
    this.#waiting.push(asked);
    socket.write(encodeOrder(what, untilNs));
    using _timer = setTimeout(() => {
      this.#fault = "the fence of this host does not answer";
      socket.destroy();
    }, ANSWER_WITHIN_MS);
    return await asked.promise;
  }

  #confirm(answer: FenceAnswer | undefined): void {
    this.#confirmed = this.#leaseMs > 0 && answer !== undefined && answer.untilNs === this.#untilNs;
    if (this.#confirmed) this.#confirmedAtMs = performance.now();
  }

  #connect(): void {
    const socket = connect(this.#options.socketPath);
    socket.on("connect", () => {
      this.#socket = socket;
      this.#rest = Buffer.alloc(0);
      this.#againMs = AGAIN_MS;
      // A new fence does not know yet how long the containers may run.
      if (this.#untilNs !== undefined && this.#untilNs > bootTimeNs())
        void this.#ask(Order.extend, this.#untilNs).then((answer) => {
          this.#confirm(answer);
          this.#options.changed();
        });
    });
    socket.on("data", (bytes: Buffer) => this.#take(bytes));
    socket.on("error", () => undefined); // "close" follows
    socket.on("close", () => this.#lost(socket));
    socket.unref();
  }

  #take(bytes: Buffer): void {
    const { answers, rest } = decodeAnswers(Buffer.concat([this.#rest, bytes]));
    this.#rest = rest;
    for (const answer of answers) {
      const before = this.isClosed;
      this.#state = answer.state;
      this.#answeredNs = answer.untilNs;
      if (!before && this.isClosed) this.#tellClosed();
      this.#waiting.shift()?.resolve(answer);
    }
  }

  #lost(socket: Socket): void {
    if (this.#socket === socket) {
      this.#socket = undefined;
      this.#confirmed = false;
      for (const waiting of this.#waiting.splice(0)) waiting.resolve(undefined);
      if (!this.#closed) this.#options.logger.warn({}, "the fence process has ended; starting another");
      this.#options.changed();
    }
    if (this.#closed) return;
    this.#start();
    this.#again = setTimeout(() => this.#connect(), this.#againMs);
    this.#againMs = Math.min(this.#againMs * 2, LONGEST_AGAIN_MS);
  }

  /** Starts a fence. If one is running already, the new one exits. */
  #start(): void {
    const { program, socketPath, freezer, link, hasContainers, logger } = this.#options;
    if (program === undefined) return;
    const openForMs = hasContainers() ? OPEN_FOR_MS : OPEN_WITHOUT_CONTAINERS_MS;
    const child = spawn(
      program,
      [
        ...[socketPath, String(openForMs), freezer.control, freezer.frozen, freezer.thawed],
        ...[freezer.confirm, freezer.confirmed, link],
      ],
      // Run the fence in its own session, so that it survives signals that kill the agent.
      { detached: true, cwd: "/", stdio: ["ignore", "ignore", "inherit"] },
    );
    child.on("error", (error) => {
      this.#fault = `godwit-fence cannot be started: ${error.message}`;
      logger.error({ why: error.message }, this.#fault);
    });
    child.unref();
  }

  /**
   * Freezes the containers from here when the deadline passes while the fence is gone or hangs. Otherwise the
   * fence's own clock decides.
   */
  #lookAtClock(): void {
    if (this.#isClosedHere || this.#leaseMs === 0 || this.#untilNs === undefined) return;
    // Without a fence, the scheduler restarts nothing elsewhere, so nothing has to be frozen.
    if (this.#options.program === undefined || bootTimeNs() < this.#untilNs) return;
    const wasClosed = this.isClosed;
    this.#isClosedHere = true;
    const { freezer, logger } = this.#options;
    try {
      writeFileSync(freezer.control, freezer.frozen);
    } catch (error) {
      const why = messageOf(error);
      logger.error({ why }, "could not freeze this host's containers at the end of its lease");
    }
    if (!wasClosed) this.#tellClosed();
    void this.#ask(Order.query, 0n);
  }

  #tellClosed(): void {
    const nowNs = bootTimeNs();
    const untilNs = this.#untilNs ?? this.#answeredNs ?? nowNs;
    this.#closedSinceNs = untilNs < nowNs ? untilNs : nowNs;
    this.#options.logger.warn(
      {},
      "the lease has ended: this host's containers are frozen until the scheduler answers again",
    );
    this.#options.changed();
  }
}
