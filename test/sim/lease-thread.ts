/**
 * The thread of an agent that keeps its host's lease. It uses the real rules (agent/fence/lease.ts) with a
 * disk, a fence and a network in memory. It replaces agent/fence/thread.ts, and does things in the same
 * order.
 */

import { beatEveryMs, sendBeat } from "../../agent/fence/beat.ts";
import { Lease, type LeaseMemory } from "../../agent/fence/lease.ts";
import { LeaderClock } from "../../proto/contract/leader-clock.ts";
import type { LeaseKnown, ReportReply } from "../../proto/gen/godwit/v1/agent.ts";
import { context } from "./context.ts";
import { watchFence } from "./fence.ts";
import type { Packet } from "./host-network.ts";
import type { Machine } from "./machine.ts";
import { sleep } from "./replaced/timers.ts";
import type { Process } from "./world.ts";

/**
 * Time between two checks of the lease, as a fraction of the lease. A smaller one would only make the
 * simulation slower.
 */
const TURN_PART = 1 / 30;
const STORE_AGAIN_MS = 2_000;

export class LeaseThread {
  readonly #machine: Machine;
  readonly #owner: Process;
  readonly #lease: Lease;
  readonly #leaderClock = new LeaderClock();
  readonly #changed: () => void;
  #beatenMs = -Infinity;
  #storing: Promise<boolean> | undefined;
  #armedUntilMs: number | undefined;

  /** Must be called while `owner` is the running process. */
  constructor(machine: Machine, owner: Process, changed: () => void) {
    const { bus, hosts, leaseMs } = context();
    this.#machine = machine;
    this.#owner = owner;
    this.#changed = changed;
    const kept = machine.leaseFile;
    const memory = kept === undefined ? undefined : (JSON.parse(kept.text) as LeaseMemory);
    this.#lease = new Lease(machine.name, memory, kept === undefined || kept.boot === machine.boots);
    if (!machine.isFenced) {
      this.#armedUntilMs = machine.fencedFromMs;
      this.#lease.inherit(machine.fencedFromMs);
    }
    bus.connect(owner);
    hosts.listen(machine, owner, (packet) => this.#hear(packet));
    setInterval(() => this.#turn(), leaseMs * TURN_PART);
  }

  /** Checks each confirmation against the disk, because a premature one does visible harm in very few seeds. */
  get known(): LeaseKnown {
    const { known } = this.#lease;
    const { leaseFile, name } = this.#machine;
    // Without the file, the next agent vouches for nobody, which is safe.
    if (leaseFile === undefined || known.withheldEpoch === 0) return known;
    const { withheld } = JSON.parse(leaseFile.text) as LeaseMemory;
    if (withheld?.epoch !== known.withheldEpoch || withheld.version !== known.withheldVersion)
      context().world.violated(`${name} confirms a list of withheld hosts that is not on its disk`);
    return known;
  }
  get leaseMs(): number | undefined {
    return this.#lease.deadlineMs === undefined ? undefined : this.#lease.leaseMs;
  }
  whyEnded(): string {
    return this.#lease.whyEnded(context().world.nowMs);
  }

  granted(sentMs: number, reply: ReportReply): boolean {
    this.#leaderClock.set(sentMs, reply.answeredAt);
    const isTaken = this.#lease.granted(sentMs, reply);
    this.#arm();
    void this.#store();
    return isTaken;
  }

  #arm(): void {
    const { deadlineMs } = this.#lease;
    if (deadlineMs === undefined || deadlineMs === this.#armedUntilMs) return;
    this.#armedUntilMs = deadlineMs;
    this.#machine.isLeased = true;
    this.#machine.fencedFromMs = deadlineMs;
    watchFence(this.#machine);
  }

  #turn(): void {
    const { hosts, world } = context();
    const { name } = this.#machine;
    const question = this.#lease.ask(world.nowMs);
    if (question !== undefined) {
      for (const voter of question.voters)
        if (this.#machine.peers.has(voter))
          hosts.send(voter, {
            kind: "question",
            from: name,
            round: question.round,
            clearedBy: question.clearedBy,
          });
      this.#arm(); // a host may be the only voter, and then needs nobody's answer
    }
    if (
      this.#lease.needsBeat(world.nowMs) &&
      world.nowMs - this.#beatenMs >= beatEveryMs(this.#lease.leaseMs)
    )
      void this.#beat(world.nowMs);
    void this.#store();
  }

  #hear(packet: Packet): void {
    const { hosts, world } = context();
    const { from, round } = packet;
    if (!this.#machine.peers.has(from)) return;
    if (packet.kind === "question") {
      const vouches = this.#lease.vouchesFor(from, packet.clearedBy);
      if (vouches) world.trace(`${this.#machine.name} vouches for ${from}`);
      hosts.send(from, { kind: "answer", from: this.#machine.name, round, vouches });
    } else if (packet.vouches) {
      this.#lease.vouched(round, from, true);
      this.#arm();
    }
  }

  async #beat(atMs: number): Promise<void> {
    this.#beatenMs = atMs;
    const connection = context().bus.of(this.#owner)?.asNats();
    if (connection === undefined) return;
    const beat = { incarnation: this.#machine.bootedAs, known: this.known };
    const renewal = await sendBeat(connection, this.#machine.name, beat, this.#leaderClock);
    if (renewal !== undefined) this.granted(renewal.sentMs, renewal.reply);
  }

  async #store(): Promise<void> {
    if (this.#storing !== undefined || this.#lease.unstored === undefined) return;
    this.#storing = this.#write(this.#lease.unstored);
    if (!(await this.#storing)) await sleep(STORE_AGAIN_MS);
    this.#storing = undefined;
  }
  async #write(memory: LeaseMemory): Promise<boolean> {
    const { conditions, random } = context();
    await sleep(conditions.diskMs(random));
    if (this.#machine.isDiskFull) return false;
    this.#machine.leaseFile = { text: JSON.stringify(memory), boot: this.#machine.boots };
    this.#lease.stored(memory);
    this.#changed();
    return true;
  }

  /**
   * Must complete before the fence opens, so that the next agent does not find the host's previous voters.
   */
  async settle(): Promise<void> {
    await this.#storing;
    const memory = this.#lease.unstored;
    if (memory !== undefined && !(await this.#write(memory))) this.#machine.leaseFile = undefined;
  }
}
