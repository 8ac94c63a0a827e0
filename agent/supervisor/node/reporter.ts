/** Reports the state of this host to the leader, which renews the host's lease. */

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import { expiriesOf } from "../../../shared/net/certificate-expiry.ts";
import { ANSWER_WITHIN_MS, LeaderClock } from "../../../proto/contract/leader-clock.ts";
import { checkLabels } from "../../../proto/contract/node-labels.ts";
import { ReportBook } from "../../../proto/contract/report-book.ts";
import { reportSubject } from "../../../proto/contract/subjects.ts";
import {
  MigrationPhase,
  type MigrationReport,
  Report,
  ReportReply,
} from "../../../proto/gen/godwit/v1/agent.ts";
import { NS_PER_MS } from "../../fence/messages.ts";
import { tellable } from "../../model/tellable.ts";
import { bootTimeNs } from "../../native/clocks.ts";
import type { NodeInfo } from "../../../proto/gen/godwit/v1/log.ts";
import type { Pressure } from "../../../proto/gen/godwit/v1/spec.ts";
import { CONTAINERS_CGROUP } from "../../runtime/container/paths.ts";
import type { AgentContext } from "../agent-context.ts";
import { measureLoad } from "./host-info.ts";
import type { HostLeaving } from "../../leaving/host-leaving.ts";
import type { Allocation } from "../allocation/allocation.ts";
import type { Node } from "./node.ts";
import { OwnLimits } from "../own-limits.ts";
import { groupPressure, hostPressure } from "../pressure.ts";

/** Interval between reports, unless the leader asks for a longer one. */
const INTERVAL_MS = 1_000;
/** Minimum number of reports per lease, whatever the leader asks for: the lease must survive a lost report. */
const REPORTS_PER_LEASE = 3;
/** A move delays a report for no longer than this. */
const QUIET_MS = 200;
/** The host's usage is cached for this long: measuring reads every container's cgroup, and a move causes a dozen reports. */
const USE_HOLDS_MS = 900;

interface Use {
  readonly atMs: number;
  readonly cpuMillis: number;
  readonly pressure: Pressure | undefined;
}

/** The leader does not act on these phases. In RECEIVING, it has heard of READY: otherwise the source would not send. */
const PASSING: ReadonlySet<MigrationPhase> = new Set([
  MigrationPhase.PREPARING,
  MigrationPhase.COPYING,
  MigrationPhase.RECEIVING,
  MigrationPhase.FROZEN,
]);

/** Names the states of moves that the leader needs to advance them. */
const stagesOf = (migrations: readonly MigrationReport[]): string[] =>
  migrations
    .filter(({ pageSession, phase }) => !PASSING.has(phase) || pageSession > 0)
    .map(({ id, pageSession, phase }) => `${id} ${pageSession} ${phase}`);

const restoredIn = (node: Node): string[] =>
  node.migrationReports().flatMap(({ id, phase }) => (phase === MigrationPhase.RESTORED ? id : []));

/**
 * Reports every second, or less often if the leader of many nodes asks for that, and at once when something
 * has changed. Only one report is under way at a time; changes in the meantime are part of the next one.
 * The exception is a report that asks for a switch, because the wait would add up to a round trip to the blackout.
 * During a move or another blackout, reports that no move needs wait for up to QUIET_MS.
 */
export class Reporter implements AsyncDisposable {
  readonly #connection: NatsConnection;
  readonly #logger: Logger;
  readonly #host: AgentContext;
  readonly #info: NodeInfo;
  readonly #incarnation: string;
  readonly #retired: string | undefined;
  #wake: PromiseWithResolvers<void> = Promise.withResolvers();
  #loop: Promise<void> = Promise.resolve();
  /** Resolves when the answers to all reports so far have been followed. */
  #followed: Promise<unknown> = Promise.resolve();
  #closed = false;
  #images: string[] = [];
  #imagesAtMs = 0;
  #answered: boolean | undefined;
  /** The stages of moves in the last report that the leader has accepted. */
  #knownStages: readonly string[] = [];
  #intervalMs = INTERVAL_MS;
  readonly #book: ReportBook;
  readonly #leaderClock = new LeaderClock();
  readonly #ownLimits = new OwnLimits();
  /** Labels in the configuration that are ignored, and why. */
  readonly #labelFaults: readonly string[];
  #leaving: HostLeaving | undefined;
  #lastUse: Use | undefined;
  #previousCpu: { atMs: number; usageUsec: number } | undefined;

  constructor(host: AgentContext, info: NodeInfo, incarnation: string, retired?: string) {
    this.#host = host;
    this.#connection = host.connection;
    this.#logger = host.logger;
    this.#labelFaults = checkLabels(host.config.labels ?? {}).faults;
    this.#info = info;
    this.#incarnation = incarnation;
    this.#retired = retired;
    this.#book = new ReportBook(Number(bootTimeNs() / 1_000n));
  }

  start(node: Node, leaving?: HostLeaving): void {
    this.#leaving = leaving;
    this.#loop = this.#run(node);
  }

  /** Call this when something has changed, so that it is reported soon. */
  readonly wake = (): void => {
    this.#wake.resolve();
  };

  async #run(node: Node): Promise<void> {
    while (!this.#closed) {
      this.#wake = Promise.withResolvers();
      try {
        await this.#listImages();
        if (this.#mayWait(node)) await this.#keepQuiet(node);
        await this.#reportUntilOvertaken(node);
      } catch (error) {
        // Reading the host's state failed, for example on a faulty disk. The report loop must keep running.
        this.#tell(false, `could not read this host's state: ${GodwitError.from(error).message}`);
      }
      if (!this.#closed) await this.#sleep(this.#intervalMs);
    }
  }

  /** Returns when the answer has been followed, or as soon as another container waits for its switch. */
  async #reportUntilOvertaken(node: Node): Promise<void> {
    const [told, earlier] = [restoredIn(node), this.#followed];
    // The leader may lack the state that this report builds upon, or proof that it is recent. It then gets a full one at once.
    const done = this.#report(node, earlier).then((next) =>
      next === "anew" ? this.#report(node, earlier) : next,
    );
    this.#followed = Promise.allSettled([earlier, done]).then(() => undefined);
    let hasNews = false;
    try {
      while ((await Promise.race([done, this.#wake.promise])) === undefined) {
        hasNews = true;
        this.#wake = Promise.withResolvers();
        if (restoredIn(node).some((id) => !told.includes(id))) return;
      }
    } finally {
      if (hasNews) this.wake();
    }
  }

  /** Returns early when something has changed. */
  async #sleep(ms: number): Promise<void> {
    const timer = setTimeout(this.wake, ms);
    await this.#wake.promise;
    clearTimeout(timer);
  }

  #mayWait(node: Node): boolean {
    const moves = node.migrationReports();
    return (
      !this.#closed &&
      this.#answered === true &&
      (this.#host.blackouts.isAnyUnderWay || moves.length > 0) &&
      stagesOf(moves).every((stage) => this.#knownStages.includes(stage))
    );
  }

  /**
   * Holds a report back during a move, in which records and figures change dozens of times. Each report
   * takes milliseconds here and at the leader, and the one that asks for the switch would queue behind them.
   */
  async #keepQuiet(node: Node): Promise<void> {
    const untilMs = performance.now() + QUIET_MS;
    do {
      await this.#sleep(Math.max(1, Math.ceil(untilMs - performance.now())));
      this.#wake = Promise.withResolvers();
    } while (performance.now() < untilMs && this.#mayWait(node));
  }

  async #listImages(): Promise<void> {
    if (Date.now() - this.#imagesAtMs <= 10_000) return;
    this.#images = await this.#host.images.list();
    this.#imagesAtMs = Date.now();
  }

  /** @param earlier answers are followed in order, so this one waits for it */
  async #report(node: Node, earlier: Promise<unknown>): Promise<"anew" | "done"> {
    const fenceMs = this.#host.fence.armedMs;
    const { cpuMillis, pressure } = this.#use(node);
    const report = Report.fromPartial({
      ...this.#book.next({
        info: { ...this.#info, leasePort: this.#host.fence.port, tunnelKey: this.#host.network.tunnelKey },
        images: this.#images,
        sights: node.sights(),
        checkpoints: node.checkpointReports(),
        nowMs: performance.now(),
      }),
      incarnation: this.#incarnation,
      retiredIncarnation: this.#answered === true ? undefined : this.#retired,
      migrations: node.migrationReports().map(tellable),
      desiredRevision: node.revision,
      desiredEpoch: node.leaderEpoch,
      load: measureLoad(this.#host, cpuMillis, pressure),
      ...(fenceMs === undefined ? {} : { fenceMs }),
      fenceFault: this.#host.fence.fault,
      fenceClosed: this.#host.fence.isClosed,
      lease: this.#host.fence.known,
      standstills: this.#host.fence.standstills,
      networkFault: [this.#host.network.fault, ...this.#labelFaults].filter(Boolean).join("; "),
      ...this.#host.network.report(this.#host.blackouts.shouldChoresWait()),
      ...this.#host.volumes.report(),
      ...this.#leaving?.report(),
      silentStorages: node.silentStorages(),
      certificateExpiresAtMs: Object.values(expiriesOf(this.#host.config.natsTls)).sort((a, b) => a - b)[0],
    });
    // The lease begins when the report is sent. If it began with the answer, it would end later than the
    // scheduler expects.
    const sentAtNs = bootTimeNs();
    const sentAtMs = performance.now();
    // The boot clock also counts the time in which this machine was suspended.
    const bootMs = Number(sentAtNs) / NS_PER_MS;
    report.sentAt = this.#leaderClock.at(bootMs);
    this.#intervalMs = INTERVAL_MS;
    try {
      const message = await this.#connection.request(
        reportSubject(this.#host.config.node),
        Report.encode(report).finish(),
        {
          timeout: ANSWER_WITHIN_MS,
        },
      );
      this.#host.costs.distances.reported(performance.now() - sentAtMs);
      await earlier;
      const reply = ReportReply.decode(message.data);
      this.#leaderClock.set(bootMs, reply.answeredAt);
      if (reply.fullWanted) {
        this.#book.startAnew();
        return "anew";
      }
      if (!reply.accepted) {
        this.#tell(false, reply.refusal);
        return "done";
      }
      // This answer comes from a leader that was deposed and does not know it yet, so it is ignored.
      const isOld = reply.leaderEpoch !== 0 && reply.leaderEpoch < node.leaderEpoch;
      if (isOld || !(await this.#host.fence.granted(sentAtNs, reply))) {
        this.#tell(false, `the answer came from an earlier leader (epoch ${reply.leaderEpoch})`);
        return "done";
      }
      this.#book.acknowledge(reply.acknowledged);
      this.#knownStages = stagesOf(report.migrations);
      this.#tell(true, "");
      this.#leaving?.hear(reply, sentAtMs);
      // A host that goes down waits for the leader's word, so it keeps the short interval.
      if (report.leaving === undefined)
        this.#intervalMs = Math.max(
          INTERVAL_MS,
          Math.min(reply.reportEveryMs, reply.leaseMs / REPORTS_PER_LEASE),
        );
      this.#host.kept.follow(reply.keepSeconds);
      this.#host.volumes.hear(reply);
      await node.followAnswer(reply);
      // Lift the fence only when the orders are as new as the lease, because they decide what may still run here.
      if (this.#host.fence.isClosed && node.revision === reply.desiredRevision) await node.reopen();
    } catch (error) {
      this.#tell(false, messageOf(error));
    }
    return "done";
  }

  /** Logs only when the scheduler begins or stops answering, not at every report. */
  #tell(answered: boolean, why: string): void {
    if (answered === this.#answered) return;
    this.#answered = answered;
    if (answered) this.#logger.info("the scheduler accepts reports");
    else this.#logger.warn({ why }, "the scheduler does not accept reports");
  }

  #use(node: Node): Use {
    const atMs = performance.now();
    if (this.#lastUse !== undefined && atMs - this.#lastUse.atMs < USE_HOLDS_MS) return this.#lastUse;
    // A host can have hundreds of sleepers, and reading their empty cgroups would delay every wake.
    const awake = [...node.containers].filter(({ record }) => record?.status.kind !== "asleep");
    return (this.#lastUse = { atMs, cpuMillis: this.#cpuMillisUsed(awake), pressure: this.#pressure(awake) });
  }

  #cpuMillisUsed(awake: readonly Allocation[]): number {
    const atMs = performance.now();
    let usageUsec = 0;
    for (const container of awake) usageUsec += container.runtime.cgroup.cpuUsageUsec();
    const previous = this.#previousCpu;
    this.#previousCpu = { atMs, usageUsec };
    if (previous === undefined || usageUsec < previous.usageUsec) return 0;
    return (usageUsec - previous.usageUsec) / Math.max(1, atMs - previous.atMs);
  }

  #pressure(awake: readonly Allocation[]): Pressure | undefined {
    const { cgroups, config } = this.#host;
    const own =
      config.enforceCapacity === true ? cgroups.container(CONTAINERS_CGROUP).pressureFolder : undefined;
    const pressure = own === undefined ? hostPressure(cgroups.v2Root) : groupPressure(own);
    if (pressure === undefined) return undefined;
    const containers = awake.map(({ id, runtime: { cgroup } }) => ({
      id,
      throttledUsec: () => cgroup.throttledUsec(),
      usedUsec: () => cgroup.cpuUsageUsec(),
      pressure: () =>
        cgroup.pressureFolder === undefined ? undefined : groupPressure(cgroup.pressureFolder),
    }));
    return this.#ownLimits.without(pressure, containers, performance.now());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true;
    this.#wake.resolve();
    await this.#loop;
    await this.#followed;
  }
}
