/**
 * A cluster whose containers follow the time of day, in virtual time. Half of them serve people and peak in the afternoon,
 * a fifth works at night, and the others are steady. Each has bursts besides, which last from ten seconds to two hours.
 * They are placed so that all hosts have the same load on average over the day, which no real placement knows.
 */

import { Load, ObservedAllocation } from "../../../proto/gen/godwit/v1/agent.ts";
import { AllocationState } from "../../../proto/gen/godwit/v1/log.ts";
import { BalancePolicy, MigrationFigures } from "../../../proto/gen/godwit/v1/spec.ts";
import { DEFAULT_BALANCE } from "../../../scheduler/model/balance-settings.ts";
import { Balancer } from "../../../scheduler/plan/balance/balancer.ts";
import { LoadBook } from "../../../scheduler/plan/balance/load.ts";
import { command } from "../../../scheduler/state/command.ts";
import { UNSEEN } from "../../../scheduler/plan/movable.ts";
import { averaged, waitingTasks } from "../../../scheduler/testing/cpu-queue.ts";
import { Drive, idOf } from "../../../scheduler/testing/drive.ts";
import { sampleNode } from "../../../scheduler/testing/sample.ts";
import { Random } from "../../sim/random.ts";

const STEP_MS = DEFAULT_BALANCE.roundMs;
/** Hosts report at every other step, as those of a large cluster do with the use of each container. */
const STEPS_PER_REPORT = 2;
/** The time of day changes the loads this often. */
const TIDE_MS = 60_000;
/** Weight of one step in the kernel's average of a pressure. */
const PSI_WEIGHT = averaged(0, 1, STEP_MS) / 100;
const GB = 1e9;
const CORES = 8;
const CONTAINERS_PER_HOST = 6;
/** Mean share of the CPUs that is wanted without bursts. */
const MEAN_LOAD = 0.35;
const BURST_EVERY_MS = 6 * 3_600_000;
/** A move takes this long for each GB, keeps a part of a core busy on both hosts, and pauses its container. */
const MOVE = { msPerGb: 10_000, cores: 0.5, blackoutMs: 200 };

interface Host {
  readonly name: string;
  readonly guests: Guest[];
  readonly used: ObservedAllocation[];
  readonly load: Load;
  readonly info: { readonly cpuMillis: number };
  /** Cores that are wanted here, and that would be if nothing had ever moved. */
  wanted: number;
  wantedUnbalanced: number;
}

interface Guest {
  readonly number: number;
  readonly meanCores: number;
  /** How much of the mean comes and goes with the time of day, and when it peaks. */
  readonly swing: number;
  readonly peakMs: number;
  readonly observed: ObservedAllocation;
  readonly home: Host;
  host: Host;
  tideCores: number;
  burstCores: number;
  /** When the burst ends, or the next one begins. */
  turnMs: number;
}

interface Move {
  readonly id: string;
  readonly guest: Guest;
  readonly to: Host;
  readonly endMs: number;
}

const NOTHING: never[] = [];

export class Day {
  readonly #random: Random;
  readonly #dayMs: number;
  readonly #drive = new Drive();
  readonly #book = new LoadBook();
  readonly #balancer = new Balancer(this.#book, 0);
  readonly #hosts = new Map<string, Host>();
  readonly #guests = new Map<string, Guest>();
  #moves: Move[] = [];
  #steps = 0;
  #ids = 0;
  #misses = 0;
  #pausedAtMs: number | undefined;

  constructor(hosts: number, dayMs: number, seed: number) {
    this.#dayMs = dayMs;
    this.#random = new Random(seed);
    this.#drive.must(command("balanceSet", { settings: { ...DEFAULT_BALANCE, policy: BalancePolicy.AUTO } }));
    for (let number = 1; number <= hosts; number += 1) this.#addHost(`n${number}`);
  }

  /** Each factor of ten between the two is equally likely. */
  #scaled(least: number, most: number): number {
    return least * (most / least) ** this.#random.next();
  }
  #untilBurstMs(): number {
    return -BURST_EVERY_MS * Math.log(1 - this.#random.next());
  }

  #addHost(name: string): void {
    const info = sampleNode(name, { cpuMillis: CORES * 1_000, memoryBytes: 32 * GB });
    this.#drive.must(command("nodeJoined", { info, incarnation: name }));
    const load = Load.fromPartial({ memoryRoomBytes: 30 * GB, pressure: { cpuSome: {} } });
    const host: Host = { name, info, load, guests: [], used: [], wanted: 0, wantedUnbalanced: 0 };
    this.#hosts.set(name, host);
    const sizes = Array.from({ length: CONTAINERS_PER_HOST }, () => this.#scaled(1, 20));
    const total = sizes.reduce((sum, size) => sum + size);
    for (const size of sizes) {
      const number = this.#guests.size + 1;
      const { id } = this.#drive.run(number, `c${number}`, name);
      const kind = this.#random.next();
      const memoryBytes = Math.round(this.#scaled(0.1, 4) * GB);
      const guest: Guest = {
        number,
        meanCores: (CORES * MEAN_LOAD * size) / total,
        swing: kind < 0.7 ? this.#random.between(0.5, 1) : 0,
        peakMs: ((kind < 0.5 ? 14 : 2) + this.#random.between(-3, 3)) * (this.#dayMs / 24),
        observed: ObservedAllocation.fromPartial({
          containerId: id,
          state: AllocationState.RUNNING,
          memoryBytes,
          residentBytes: memoryBytes,
          pressure: { cpuSome: {} },
        }),
        home: host,
        host,
        tideCores: 0,
        burstCores: 0,
        turnMs: this.#untilBurstMs(),
      };
      this.#guests.set(id, guest);
      host.guests.push(guest);
      host.used.push(guest.observed);
    }
  }

  /** Lets time pass. Returns what was wanted and waited meanwhile in seconds of one core, and the number of moves. */
  pass(ms: number): Record<"balanced" | "capacity" | "least" | "moves" | "unbalanced" | "wanted", number> {
    const sums = { wanted: 0, unbalanced: 0, balanced: 0, least: 0, moves: 0, capacity: 0 };
    const seconds = STEP_MS / 1_000;
    const { size } = this.#hosts;
    for (let left = ms; left > 0; left -= STEP_MS) {
      const wanted = this.#want(this.#steps * STEP_MS);
      this.#steps += 1;
      this.#drive.atMs += STEP_MS;
      for (const host of this.#hosts.values()) {
        sums.unbalanced += waitingTasks(host.wantedUnbalanced, CORES) * seconds;
        sums.balanced += this.#work(host) * seconds;
      }
      // Waiting is a convex function of the load, so no placement can do better than the same load on all hosts.
      sums.least += size * waitingTasks(wanted / size, CORES) * seconds;
      sums.wanted += wanted * seconds;
      sums.capacity += size * CORES * seconds;
      for (const { guest } of this.#endMoves()) {
        sums.moves += 1;
        sums.balanced += (Math.max(1, guest.tideCores + guest.burstCores) * MOVE.blackoutMs) / 1_000;
      }
      this.#round();
    }
    return sums;
  }

  /** Sets what each container and host wants now, and returns the sum. */
  #want(atMs: number): number {
    for (const host of this.#hosts.values()) host.wanted = host.wantedUnbalanced = 0;
    let all = 0;
    for (const guest of this.#guests.values()) {
      if (atMs % TIDE_MS === 0)
        guest.tideCores =
          guest.meanCores * (1 + guest.swing * Math.cos((2 * Math.PI * (atMs - guest.peakMs)) / this.#dayMs));
      if (atMs >= guest.turnMs) {
        const begins = guest.burstCores === 0;
        guest.burstCores = begins ? this.#random.between(1, 5) : 0;
        guest.turnMs = atMs + (begins ? this.#scaled(10_000, 7_200_000) : this.#untilBurstMs());
      }
      const cores = guest.tideCores + guest.burstCores;
      guest.host.wanted += cores;
      guest.home.wantedUnbalanced += cores;
      all += cores;
    }
    for (const { guest, to } of this.#moves) for (const host of [guest.host, to]) host.wanted += MOVE.cores;
    return all;
  }

  /** Runs a host for one step, and lets it report if it is its turn. Returns the number of tasks that wait. */
  #work(host: Host): number {
    const { info, load, name, used, wanted } = host;
    const waiting = waitingTasks(wanted, CORES);
    const served = Math.min(1, CORES / wanted);
    for (const { burstCores, observed, tideCores } of host.guests) {
      const cores = tideCores + burstCores;
      observed.cpuUsageUsec += cores * served * STEP_MS * 1_000;
      const own = observed.pressure?.cpuSome;
      if (own !== undefined)
        own.avg10 += PSI_WEIGHT * (100 * Math.min(1, (waiting * cores) / wanted) - own.avg10);
    }
    const all = load.pressure?.cpuSome;
    if (all !== undefined) all.avg10 += PSI_WEIGHT * (100 * Math.min(1, waiting / CORES) - all.avg10);
    if (this.#steps % STEPS_PER_REPORT !== 0) return waiting;
    const { atMs, cluster } = this.#drive;
    load.measuredAtMs = atMs;
    this.#book.accept(cluster, name, { info, load, used, listed: NOTHING, gone: NOTHING }, atMs);
    return waiting;
  }

  #endMoves(): Move[] {
    const drive = this.#drive;
    const ended = this.#moves.filter(({ endMs }) => endMs <= drive.atMs);
    this.#moves = this.#moves.filter((move) => !ended.includes(move));
    for (const { guest, id, to } of ended) {
      const { host, number, observed } = guest;
      const { memoryBytes } = observed;
      drive.must(command("migrationSwitched", { id }));
      drive.observe(number, AllocationState.RUNNING);
      const figures = MigrationFigures.fromPartial({
        blackoutMs: MOVE.blackoutMs,
        totalMs: (MOVE.msPerGb * memoryBytes) / GB,
        memoryBytes,
        sentBytes: memoryBytes,
      });
      drive.must(command("migrationFinished", { id, figures }));
      // The agents report the end of a move at once.
      this.#book.relocate(drive.cluster, observed.containerId);
      host.used.splice(host.guests.indexOf(guest), 1);
      host.guests.splice(host.guests.indexOf(guest), 1);
      to.guests.push(guest);
      to.used.push(observed);
      guest.host = to;
    }
    return ended;
  }

  #round(): void {
    const { atMs, cluster } = this.#drive;
    for (const one of this.#balancer.round({ cluster, seen: UNSEEN, nowMs: atMs }, () =>
      idOf((this.#ids += 1)),
    )) {
      this.#drive.must(one);
      if (one.command === undefined) continue;
      const { $case, value } = one.command;
      if ($case === "balanceMeasured" && value.outcome?.missed === true) this.#misses += 1;
      if ($case === "balancePaused") this.#pausedAtMs = atMs;
      if ($case !== "migrationStarted") continue;
      const [guest, to] = [this.#guests.get(value.containerId), this.#hosts.get(value.to)];
      if (guest === undefined || to === undefined)
        throw new Error(`move ${value.id} is not within this cluster`);
      this.#moves.push({
        id: value.id,
        guest,
        to,
        endMs: atMs + 1_000 + (MOVE.msPerGb * guest.observed.memoryBytes) / GB,
      });
    }
  }

  /** Says how the balancer has judged its own moves. */
  verdict(): string {
    const paused =
      this.#pausedAtMs === undefined
        ? "never paused"
        : `paused after ${(this.#pausedAtMs / 3_600_000).toFixed(1)} hours`;
    return `${this.#misses} moves missed their prediction, and the balancer ${paused}.`;
  }
}
