/**
 * The worker thread that keeps this host's lease. However busy the agent's main loop is, this thread sends the beats
 * that renew the lease, asks and answers other hosts, and gives the host's fence each new deadline. It has its own
 * connection to NATS.
 */

import { setPriority } from "node:os";
import { setTimeout as delay } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";

import type { NatsConnection } from "@nats-io/transport-node";

import { LeaderClock } from "../../proto/contract/leader-clock.ts";
import { messageOf } from "../../shared/error.ts";
import { CgroupTree } from "../runtime/container/cgroup.ts";
import { CONTAINERS_CGROUP } from "../runtime/container/paths.ts";
import { HostFence } from "./host-fence.ts";
import { NO_DEADLINE } from "./wire.ts";
import { bootTimeNs } from "../native/clocks.ts";
import { BRIDGE, TUNNEL } from "../runtime/network/names.ts";
import { connectToNats } from "../nats/connection.ts";
import { type Grant, Lease, type LeaseMemory } from "./lease.ts";
import { LeaseFile, PeersFile } from "./lease-file.ts";
import { LeaseLine, type LeasePeer } from "./line.ts";
import { MainLoopWatch, mainThreadStack, mainThreadTimes } from "./main-loop-watch.ts";
import {
  NS_PER_MS,
  Shared,
  TURN_MS,
  type Closed,
  type FromLeaseThread,
  type ThreadOptions,
  type ToLeaseThread,
} from "./messages.ts";
import { StandIn } from "./stand-in.ts";
import { beatEveryMs, sendBeat } from "./beat.ts";
import { IMPATIENT } from "../../shared/net/nats-patience.ts";

const STORE_AGAIN_MS = 2_000;
/** Nice value, ahead of nearly all other processes. It needs CAP_SYS_NICE. */
const PRIORITY = -15;

const nowMs = (): number => Number(bootTimeNs()) / NS_PER_MS;
const say = (message: FromLeaseThread): void => parentPort?.postMessage(message);

const sayer =
  (level: "info" | "warn" | "error") =>
  (fields: unknown, text?: string): void => {
    if (text === undefined) say({ kind: "said", level, fields: {}, text: String(fields) });
    else say({ kind: "said", level, fields: plain(fields), text });
  };
/** Replaces errors with their messages: only plain data can go to the main thread. */
const plain = (fields: unknown): Record<string, string | number> =>
  Object.fromEntries(
    Object.entries(fields as object).map(([name, value]) => [
      name,
      typeof value === "number" ? value : messageOf(value),
    ]),
  );
const logger = { info: sayer("info"), warn: sayer("warn"), error: sayer("error") };

class LeaseThread {
  readonly #options: ThreadOptions;
  readonly #shared: Int32Array;
  readonly #file: LeaseFile;
  readonly #peersFile: PeersFile;
  readonly #lease: Lease;
  readonly #leaderClock = new LeaderClock();
  readonly #line: LeaseLine;
  readonly #fence: HostFence;
  readonly #mainLoop: MainLoopWatch;
  readonly #standIn: StandIn;
  #connection: NatsConnection | undefined;
  #beatenMs = -Infinity;
  #storing: Promise<boolean> | undefined;
  #storeFault = "";
  /** The deadline that the fence was last told. */
  #armedUntilMs: number | undefined;
  #told = "";
  #closed: Closed | undefined;

  constructor(options: ThreadOptions, fence: HostFence) {
    this.#options = options;
    this.#fence = fence;
    this.#standIn = new StandIn(options, logger);
    this.#shared = new Int32Array(options.shared);
    this.#file = new LeaseFile(options.stateDir);
    this.#peersFile = new PeersFile(options.stateDir);
    const kept = this.#file.read();
    this.#lease = new Lease(options.nats.node, kept?.memory, kept?.isSameBoot ?? true);
    if (fence.deadlineNs !== undefined && !fence.isClosed) {
      this.#armedUntilMs = fence.deadlineNs === NO_DEADLINE ? Infinity : Number(fence.deadlineNs) / NS_PER_MS;
      this.#lease.inherit(this.#armedUntilMs);
    }
    const { address, port, privateKey, publicKey } = options;
    this.#line = new LeaseLine({
      identity: { privateKey, publicKey },
      address,
      port,
      vouchesFor: (node, clearedBy) => this.#lease.vouchesFor(node, clearedBy),
      vouched: (round, voter, isLong) => {
        this.#lease.vouched(round, voter, isLong);
        void this.#arm();
      },
      logger,
    });
    this.#line.setPeers(this.#peersFile.read());
    this.#mainLoop = new MainLoopWatch(
      {
        turns: () => Atomics.load(this.#shared, Shared.mainTurns),
        times: mainThreadTimes,
        stack: mainThreadStack,
      },
      logger,
    );
  }

  async start(connecting: Promise<NatsConnection>): Promise<void> {
    parentPort?.on("message", (message: ToLeaseThread) => void this.#take(message));
    setInterval(() => this.#turn(), TURN_MS);
    await this.#line.settled;
    this.tell();
    this.#connection = await connecting;
    this.#turn();
  }

  /** Tells the main thread the state of the lease, if that has changed. */
  tell(): void {
    Atomics.store(this.#shared, Shared.closed, this.#fence.isClosed ? 1 : 0);
    const { armedMs, fault } = this.#fence;
    const state = {
      armedMs,
      fault,
      known: this.#lease.known,
      isOpen: this.#line.isOpen,
      closed: this.#whyClosed(),
    };
    const text = JSON.stringify(state);
    if (text === this.#told) return;
    this.#told = text;
    say({ kind: "state", state });
  }

  #whyClosed(): Closed | undefined {
    const { closedSinceNs } = this.#fence;
    if (closedSinceNs === undefined) this.#closed = undefined;
    else this.#closed ??= { sinceMs: Number(closedSinceNs) / NS_PER_MS, why: this.#lease.whyEnded(nowMs()) };
    return this.#closed;
  }

  #turn(): void {
    Atomics.add(this.#shared, Shared.leaseTurns, 1);
    const atMs = nowMs();
    this.#mainLoop.look(atMs);
    const question = this.#lease.ask(atMs);
    if (question !== undefined) {
      this.#line.ask(question);
      void this.#arm(); // this host may be the only voter
    }
    if (this.#lease.needsBeat(atMs) && atMs - this.#beatenMs >= beatEveryMs(this.#lease.leaseMs))
      void this.#beat(atMs);
    this.#standIn.keepFor(this.#lease.leaseMs, atMs);
    void this.#store();
    this.tell();
  }

  async #take(message: ToLeaseThread): Promise<void> {
    switch (message.kind) {
      case "granted": {
        const value = await this.#grant(message.sentMs, message.grant);
        say({ kind: "done", id: message.id, value });
        break;
      }
      case "lift": {
        const value = await this.#lift();
        this.tell();
        say({ kind: "done", id: message.id, value });
        break;
      }
      case "meet":
        await this.#meet(message.peers);
    }
  }

  async #grant(sentMs: number, grant: Grant): Promise<boolean> {
    this.#leaderClock.set(sentMs, grant.answeredAt);
    const isTaken = this.#lease.granted(sentMs, grant);
    await this.#arm();
    void this.#store();
    this.tell();
    return isTaken;
  }

  /** Tells the fence the lease's deadline, if that has changed. */
  async #arm(): Promise<void> {
    const { deadlineMs, leaseMs } = this.#lease;
    if (deadlineMs === undefined || deadlineMs === this.#armedUntilMs) return;
    this.#armedUntilMs = deadlineMs;
    const isForEver = deadlineMs === Infinity;
    await this.#fence.extend(isForEver ? NO_DEADLINE : BigInt(Math.floor(deadlineMs * NS_PER_MS)), leaseMs);
  }

  /** Sends a beat, which renews the lease while none of the main loop's reports is answered. */
  async #beat(atMs: number): Promise<void> {
    const connection = this.#connection;
    if (connection === undefined) return;
    this.#beatenMs = atMs;
    const { incarnation, nats } = this.#options;
    const beat = { incarnation, known: this.#lease.known };
    const renewal = await sendBeat(connection, nats.node, beat, this.#leaderClock);
    if (renewal !== undefined) await this.#grant(renewal.sentMs, renewal.reply);
  }

  /**
   * Writes to disk what the leader will rely on. Only one write is under way at a time, and a failed one is
   * repeated after a pause.
   */
  async #store(): Promise<void> {
    if (this.#storing !== undefined || this.#lease.unstored === undefined) return;
    this.#storing = this.#write(this.#lease.unstored);
    const isWritten = await this.#storing;
    if (!isWritten) await delay(STORE_AGAIN_MS);
    this.#storing = undefined;
  }

  async #write(memory: LeaseMemory): Promise<boolean> {
    try {
      await this.#file.write(memory);
    } catch (error) {
      const why = messageOf(error);
      if (why !== this.#storeFault)
        logger.error(
          { why },
          "could not save the lease state to disk, so the leader does not count on this host as a voter",
        );
      this.#storeFault = why;
      return false;
    }
    this.#lease.stored(memory);
    this.#storeFault = "";
    this.tell();
    return true;
  }

  /**
   * Opens the fence. The host may have other voters than before it was fenced, so the state on disk is
   * brought up to date or removed first: the next agent must not find the old voters there.
   */
  async #lift(): Promise<boolean> {
    await this.#storing;
    const memory = this.#lease.unstored;
    if (memory !== undefined && !(await this.#write(memory)) && !(await this.#file.remove())) return false;
    return this.#fence.lift();
  }

  async #meet(peers: readonly LeasePeer[]): Promise<void> {
    this.#line.setPeers(peers);
    try {
      await this.#peersFile.write(peers);
    } catch (error) {
      logger.warn({ why: messageOf(error) }, "could not save the other hosts' addresses for the next agent");
    }
  }
}

async function main(options: ThreadOptions): Promise<void> {
  try {
    // On Linux, this changes only the calling thread.
    setPriority(0, PRIORITY);
  } catch {
    // Without CAP_SYS_NICE, the thread keeps the usual priority.
  }
  const connecting = connectToNats(options.nats, "lease", logger, IMPATIENT);
  const containers = CgroupTree.detect().container(CONTAINERS_CGROUP);
  containers.createFreezer();
  let thread: LeaseThread | undefined;
  const fence = await HostFence.open({
    program: options.fenceProgram,
    socketPath: `${options.stateDir}/fence.sock`,
    freezer: containers.freezer,
    link: `${TUNNEL},${BRIDGE}`,
    hasContainers: () => containers.isPopulated,
    logger,
    changed: () => thread?.tell(),
  });
  thread = new LeaseThread(options, fence);
  await thread.start(connecting);
}

// Without workerData, the file is only loaded to be compiled (deploy/setup.sh).
if (workerData !== null) await main(workerData as ThreadOptions);
