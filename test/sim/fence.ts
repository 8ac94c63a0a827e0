/** The agent's side of a simulated host's fence. The fence itself outlives the agent. */

import type { LeaseKnown, Peer, ReportReply } from "../../proto/gen/godwit/v1/agent.ts";
import type { Standstill } from "../../proto/gen/godwit/v1/log.ts";
import { context } from "./context.ts";
import type { LeaseThread } from "./lease-thread.ts";
import type { Machine } from "./machine.ts";
import { sleep } from "./replaced/timers.ts";
import type { Process } from "./world.ts";

const NS_PER_MS = 1_000_000;
/**
 * Time until the fence closes on a host that has just booted and has no deadline yet. No container can run
 * there before it gets one.
 */
const OPEN_AFTER_BOOT_MS = 60_000;
const MAX_TOLD = 16;

export const watchFence = (machine: Machine): void => {
  const { conditions, kernel, random, world } = context();
  const untilMs = machine.fencedFromMs;
  if (untilMs === Infinity) return;
  // Freezing tasks takes time, and the clocks of hosts run at different speeds.
  world.after(untilMs - world.nowMs + random.between(0, conditions.troubles.slowFenceMs), undefined, () => {
    if (machine.isUp && !machine.isFenced && machine.fencedFromMs === untilMs) kernel.close(machine);
  });
};

/** Sets up the fence of a host that has just booted. */
export const beginFence = (machine: Machine): void => {
  machine.isFenced = false;
  machine.isLeased = false;
  machine.fencedFromMs = context().world.nowMs + OPEN_AFTER_BOOT_MS;
  watchFence(machine);
};

interface Closed {
  readonly sinceMs: number;
  readonly why: string;
}

export class SimFence {
  readonly fault = "";
  readonly #machine: Machine;
  /** Undefined for an agent of a version that does not know voters. */
  readonly #thread: LeaseThread | undefined;
  #leaseMs: number | undefined;

  constructor(machine: Machine, owner: Process, thread: LeaseThread | undefined, changed: () => void) {
    this.#machine = machine;
    this.#thread = thread;
    machine.onFenced = () => void context().world.after(1, owner, changed);
  }
  get isClosed(): boolean {
    return this.#machine.isFenced;
  }
  get armedMs(): number | undefined {
    return this.#thread === undefined ? this.#leaseMs : this.#thread.leaseMs;
  }
  get known(): LeaseKnown | undefined {
    return this.#thread?.known;
  }
  get port(): number {
    return this.#thread === undefined ? 0 : 7_000;
  }
  get standstills(): Standstill[] {
    return [...this.#machine.standstills.values()].slice(0, MAX_TOLD);
  }
  meet(peers: readonly Peer[]): void {
    this.#machine.peers = new Set(
      peers.flatMap(({ leasePort, node }) => (leasePort > 0 && node !== this.#machine.name ? node : [])),
    );
  }
  async granted(sentAtNs: bigint, reply: ReportReply): Promise<boolean> {
    await sleep(context().random.between(0, 1));
    for (const id of reply.lease?.recordedStandstills ?? []) this.#machine.standstills.delete(id);
    const sentMs = Number(sentAtNs) / NS_PER_MS;
    if (this.#thread !== undefined) return this.#thread.granted(sentMs, reply);
    const leaseMs = reply.fencing ? reply.leaseMs : 0;
    this.#leaseMs = leaseMs;
    this.#machine.isLeased = true;
    this.#machine.fencedFromMs = leaseMs === 0 ? Infinity : sentMs + leaseMs;
    watchFence(this.#machine);
    return true;
  }
  async lift(): Promise<boolean> {
    const { kernel, random, world } = context();
    await this.#thread?.settle();
    await sleep(random.between(0, 1));
    if (this.#machine.fencedFromMs <= world.nowMs) return false;
    if (this.#machine.isFenced) kernel.lift(this.#machine);
    return true;
  }
  get closed(): Closed | undefined {
    const { closedSinceMs, isFenced } = this.#machine;
    return isFenced
      ? { sinceMs: closedSinceMs, why: this.#thread?.whyEnded() ?? "the lease ended" }
      : undefined;
  }
  wentOn(closed: Closed | undefined, containerIds: readonly string[]): void {
    const { random, world } = context();
    if (closed === undefined || containerIds.length === 0 || this.#thread === undefined) return;
    const id = random.bytes(8).toString("hex");
    this.#machine.standstills.set(id, {
      id,
      beganAtMs: Math.floor(closed.sinceMs),
      lastedMs: Math.round(world.nowMs - closed.sinceMs),
      reason: closed.why,
      containers: containerIds.length,
      containerIds: [...containerIds],
    });
  }
  /** A simulated container can be saved below a closed fence, so the agent need not hold each by itself. */
  isFrozen(): boolean {
    return false;
  }
  children(): string[] {
    return [];
  }
  /** Freezes each container separately, so that none runs again when the fence opens. */
  holdEach(): void {
    const { kernel } = context();
    for (const copy of this.#machine.copies.values())
      if (copy.state === "running") kernel.freeze(this.#machine, copy);
      else if (copy.state === "held") copy.isHeldBack = true;
  }
}
