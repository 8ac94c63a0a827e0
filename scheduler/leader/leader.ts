/**
 * The work of a scheduler while it leads. It reacts to reports and log entries at once and not at the next
 * tick, because a frozen container waits for some of them. Everything that arrives in one turn of the
 * event loop is handled together.
 */

import type { Logger } from "pino";
import { GodwitError } from "../../shared/error.ts";
import type { Command } from "../../proto/gen/godwit/v1/log.ts";
import type { Committer } from "../log/committer.ts";
import type { EventStore } from "../log/event-log.ts";
import type { Link } from "../log/link.ts";
import { idFrom, type Machine } from "../log/machine.ts";
import { WaitingRoom } from "../plan/placement/waiting-room.ts";
import { placeAtOnce } from "../plan/placement/on-creation.ts";
import { reconcile } from "../plan/reconcile.ts";
import { VoterPlanner } from "../plan/voters.ts";
import { isStolen } from "../state/removed-hosts.ts";
import type { Cluster } from "../state/cluster.ts";
import { DesiredSender } from "./hosts/desired-sender.ts";
import { DirectorySender } from "./hosts/directory-sender.ts";
import { ReportService } from "./hosts/report-service.ts";
import { Reports } from "./hosts/reports.ts";
import { type PowerSwitch, runPowerOrders } from "./hosts/power-switch.ts";
import type { Outage } from "./election/last-heard.ts";

export interface LeaderOptions {
  readonly link: Link;
  readonly machine: Machine;
  readonly committer: Committer;
  readonly leaseMs: number;
  /** Lease of this leader: it acts for this long after it was last certain that it leads. */
  readonly leaderLeaseMs: number;
  readonly outage: Outage;
  readonly logger: Logger;
  /** Returns whether a scheduler of the release before is still running. */
  readonly isUpgrading: () => boolean;
  /** Undefined means that this scheduler cannot switch hosts off or on. */
  readonly power?: PowerSwitch | undefined;
  /** Returns the names and addresses of the machines that run a scheduler or a nats-server. */
  readonly controlHosts: () => ReadonlySet<string>;
  readonly history: EventStore["history"];
  /** Called after reports and after each round. */
  readonly onChange: () => void;
}

export class Leader implements AsyncDisposable {
  readonly reports: Reports;
  /** Epoch of this leadership, which all orders carry. */
  readonly epoch: number;
  /** The length of the leases that this leader grants. Changing it requires a new epoch. */
  readonly leaseMs: number;
  /** Clock for leases and time limits. */
  readonly nowMs: () => number;
  readonly #options: LeaderOptions;
  readonly #sender: DesiredSender;
  readonly #directory: DirectorySender;
  readonly #waiting = new WaitingRoom();
  readonly #voters = new VoterPlanner();
  readonly #service: ReportService;
  readonly #ticker: Disposable;
  readonly #onReconnect: Disposable;
  readonly #tickMs: number;
  #lastTickMs: number;
  #lastActedMs: number;
  #scheduled: Disposable | undefined;
  #round: Promise<void> | undefined;
  /** True when something happened while a round was running. */
  #again = false;
  /** True when the timer has ticked since the last round. */
  #isTick = true;
  #stopped = false;
  #confirming = false;

  constructor(options: LeaderOptions) {
    const { committer, leaderLeaseMs, leaseMs, link, logger, machine, outage } = options;
    this.leaseMs = leaseMs;
    // This clock starts at the time of day, but not before the last log entry, and then follows the monotonic
    // clock, which nobody can set.
    const originMs = Math.max(machine.nowMs(), committer.replica.lastAtMs) - machine.monotonicMs();
    const nowMs = (): number => Math.floor(originMs + machine.monotonicMs());
    this.nowMs = nowMs;
    this.#options = options;
    this.epoch = this.#cluster.state.epoch;
    this.#lastTickMs = nowMs();
    this.#lastActedMs = this.#lastTickMs;
    this.reports = new Reports(leaseMs, this.#lastTickMs, this.epoch);
    // The previous leader may have renewed leases for as long as its own lasted.
    const overlapMs = Math.max(0, leaderLeaseMs - outage.unledMs);
    this.reports.grace(this.#lastTickMs + overlapMs, this.#lastTickMs - outage.lastedMs);
    this.reports.withhold(this.#cluster, this.#lastTickMs);
    this.#directory = new DirectorySender(link, this.epoch);
    this.#sender = new DesiredSender(link, this.epoch, (node, containers) => {
      this.reports.reopen(node, containers);
      this.#service.suspect(node, containers);
    });
    this.#service = new ReportService({
      link,
      cluster: this.#cluster,
      reports: this.reports,
      sender: this.#sender,
      directory: this.#directory,
      propose: (command) => committer.propose(command),
      leading: () => this.#acts,
      isUpgrading: options.isUpgrading,
      leaseMs,
      nowMs,
      machine,
      logger,
      onReport: (isNews) => {
        options.onChange();
        if (isNews) this.wake();
      },
    });
    this.#tickMs = Math.floor(
      Math.max(20, Math.min(500, leaseMs / 5, Math.max(250, leaseMs / 24), leaderLeaseMs / 6)),
    );
    this.#ticker = machine.every(this.#tickMs, () => this.#tick());
    this.#onReconnect = link.onReconnect(() => {
      this.reports.grace(nowMs());
      this.wake();
    });
    this.wake();
  }

  get #cluster(): Cluster {
    return this.#options.committer.replica.cluster;
  }

  /** Returns true while this leader may send orders and leases. A deposed one must not. */
  get #acts(): boolean {
    const { committer, leaderLeaseMs } = this.#options;
    return !this.#stopped && committer.confirmedWithin(leaderLeaseMs);
  }

  /** Places the containers that these commands create. */
  placeAtOnce(commands: readonly Command[]): Command[] {
    return this.#stopped ? [] : placeAtOnce(this.#cluster, this.reports, commands);
  }

  /** Examines the whole cluster at the end of this turn of the event loop. */
  wake(): void {
    if (this.#stopped) return;
    this.#scheduled ??= this.#options.machine.soon(() => {
      this.#scheduled = undefined;
      try {
        this.#look();
      } catch (error) {
        // An error that recurs in every round must not stop the whole scheduler.
        this.#options.logger.error({ err: error }, "a planning round failed");
      }
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopped = true;
    this.#ticker[Symbol.dispose]();
    this.#scheduled?.[Symbol.dispose]();
    this.#service[Symbol.dispose]();
    this.#onReconnect[Symbol.dispose]();
    await this.#round;
  }

  #tick(): void {
    const now = this.nowMs();
    // The delay shows that this process did not run (suspended or starved), or that it is overloaded
    // and reports wait here unread.
    const lateMs = Math.max(now - this.#lastTickMs - this.#tickMs, this.#service.lateMs);
    if (this.#acts) this.#lastActedMs = now;
    // While it was uncertain who leads, hosts got no answer, so their silence proves nothing.
    const idleMs = now - this.#lastActedMs;
    if (lateMs > this.leaseMs / 3) this.reports.grace(now);
    else if (idleMs > this.leaseMs / 3) this.reports.grace(now, this.#lastActedMs);
    this.reports.withhold(this.#cluster, now);
    this.reports.findMuted(this.#cluster, now);
    this.#lastTickMs = now;
    this.#isTick = true;
    this.#confirm();
    this.wake();
  }

  /**
   * Makes sure that this scheduler still leads, before the last confirmation runs out, or at
   * once when it has run out.
   */
  #confirm(): void {
    const { committer, leaderLeaseMs, link, logger } = this.#options;
    if (this.#confirming || !link.connected || committer.confirmedWithin(leaderLeaseMs / 4)) return;
    const doubted = !this.#acts;
    this.#confirming = true;
    void committer
      .confirm()
      .then(
        () => {
          if (doubted) this.wake();
        },
        (error: unknown) => logger.debug({ err: error }, "could not confirm the leader"),
      )
      .finally(() => {
        this.#confirming = false;
      });
  }

  #look(): void {
    const { link } = this.#options;
    if (!this.#acts || !link.connected) return;
    this.reports.forget(this.#cluster);
    this.#sendDesired();
    runPowerOrders(this.#cluster, this.reports.power, { ...this.#options, nowMs: this.nowMs });
    if (this.#round !== undefined) {
      this.#again = true;
      return;
    }
    this.#again = false;
    this.#round = this.#reconcile().finally(() => {
      this.#round = undefined;
      if (this.#again) this.wake();
    });
  }

  /** Reasons for refusing machines that claim to be a node, shown to operators. */
  get refusals(): readonly string[] {
    return this.#service.refusals;
  }

  /** Size in bytes of orders that cannot be sent because a single piece does not fit a NATS message, by node. */
  get oversized(): ReadonlyMap<string, number> {
    return this.#sender.oversized;
  }

  /**
   * Sends changed orders. Nodes that have not reported yet get theirs with the answer to their first report,
   * when it is known what they run. A host that is marked as stolen gets none: orders contain the addresses and keys
   * of other hosts, and everything that containers are given.
   */
  #sendDesired(): void {
    const cluster = this.#cluster;
    this.#directory.publish(cluster);
    for (const node of new Set([...cluster.touched.keys(), ...this.#sender.hurried(cluster)])) {
      if (!this.reports.nodes.has(node) || isStolen(cluster.state, node)) {
        cluster.touched.delete(node);
        this.#sender.forget(node);
      } else if (this.#sender.refresh(cluster, this.reports, node)) {
        this.reports.outdate(node);
        this.#sender.publish(cluster, this.reports, node);
      }
    }
  }

  #planPower(): Command[] {
    const { controlHosts, leaseMs, machine, power: times } = this.#options;
    const { reports } = this;
    const scene = { cluster: this.#cluster, seen: reports, book: reports.balancer.book, nowMs: this.nowMs() };
    return reports.power.plan({ ...scene, controlHosts, leaseMs, times }, () => idFrom(machine));
  }

  async #reconcile(): Promise<void> {
    const { committer, leaseMs, logger, machine, onChange } = this.#options;
    try {
      const commands = reconcile(this.#cluster, this.reports, {
        leaseMs,
        isTick: this.#isTick,
        nowMs: this.nowMs(),
        timeOfDayMs: machine.nowMs(),
        newId: () => idFrom(machine),
        waiting: this.#waiting,
        voters: this.#voters,
        history: this.#options.history,
        planPower: () => this.#planPower(),
        isUpgrading: this.#options.isUpgrading(),
        newKey: () => Buffer.from(machine.randomHex(32), "hex"),
      });
      // Volume replicas are promoted only in tick rounds. Force one after a fence, before other containers take the room.
      this.#isTick = commands.some(({ command }) => command?.$case === "nodeFenced");
      this.reports.fresh.clear();
      if (commands.length === 0) return;
      const outcomes = await Promise.all(commands.map((command) => committer.propose(command)));
      for (const [at, outcome] of outcomes.entries())
        if (outcome !== undefined)
          logger.info({ command: commands[at]?.command, outcome }, "a planned step was superseded");
      // An accepted command may call for a next step, so plan again. After a rejection, wait for news: the
      // same command would only be rejected again.
      if (outcomes.some((outcome) => outcome === undefined)) this.#again = true;
      onChange();
    } catch (error) {
      const failure = GodwitError.from(error);
      if (failure.code === "unavailable")
        logger.warn({ err: failure }, "could not write planned steps to the log");
      else logger.error({ err: failure }, "a round of the leader failed unexpectedly");
    }
  }
}
