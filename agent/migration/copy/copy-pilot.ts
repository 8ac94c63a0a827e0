/**
 * Steers a copy by what it measures. After each round it decides with the stop rule whether there is another
 * one, slows the container down where the rule says so, and refuses before the freeze what the blackout
 * budget does not allow. It gives up a freeze that overruns its budget by far, as long as that is still this
 * host's decision. The host learns from what is measured.
 */

import { GodwitError } from "../../../shared/error.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { STOP_AND_COPY } from "../../../proto/contract/stop-and-copy.ts";
import { forecastMessage, moveToForecast } from "../forecast/forecaster.ts";
import { DirtyCurve } from "../../model/dirty-curve.ts";
import {
  budgetRefusal,
  firstMemoryDelayMs,
  type Forecast,
  forecastMove,
  freezeCosts,
  linkMs,
  type MoveSubject,
  type MoveToForecast,
  sizeOf,
} from "../../model/forecast.ts";
import {
  bytesPerSecondTo,
  filesMs,
  learnDeparture,
  learnFiles,
  learnRate,
  learnScan,
  type MoveSize,
  scanMs,
  unmeasuredRate,
} from "../../model/move-costs.ts";
import {
  type CopiedRound,
  type CopyDecision,
  decideAfterRound,
  leastCpuPercent,
} from "../../model/freeze-rule.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { BLACKOUT_TRIPS, ORDER_TRIPS } from "../../model/round-trips.ts";
import type { ImageSender } from "../../stream/sender.ts";
import type { RoundFigures } from "../pages/round-figures.ts";
import type { OutgoingMove } from "./copy-job.ts";
import { bandwidthOf } from "../stream-ends.ts";

/**
 * The link is measured only by rounds that send at least this much. How long a smaller round takes depends
 * more on the speed of this host.
 */
const MEASURES_LINK_BYTES = 8 * 1024 * 1024;
/**
 * The time to scan the memory is subtracted from a round's duration to get the time for sending. At least
 * this share of the duration always counts as sending.
 */
const MIN_SENDING = 0.25;
/** The link has set the pace of a copy if it needs more than this share of its time. */
const LINK_BOUND = 0.7;
/** Costs are not learned from a freeze in which TCP's slow start may have taken longer than this. */
const SLOW_START_NOISE_MS = 10;
const TELL_EVERY_MS = 250;
/**
 * A freeze is given up when the dump is not complete after this many times its budget, and at least
 * OVERRUN_AT_LEAST_MS more than the budget.
 */
const OVERRUN_TIMES = 3;
const OVERRUN_AT_LEAST_MS = 500;

export class CopyPilot implements Disposable {
  /** Aborts with the copy's own signal, and when a freeze overruns its budget. */
  readonly signal: AbortSignal;
  readonly #inputs: OutgoingMove;
  #move: MoveToForecast | undefined;
  #forecast: Forecast | undefined;
  #curve: DirtyCurve | undefined;
  readonly #overrun = new AbortController();
  readonly #rounds: CopiedRound[] = [];
  readonly #beganAtMs = performance.now();
  readonly #ownCpuMillis: number;
  readonly #cpuAtBegin: number;
  #bytesPerSecond: number | undefined;
  #cpuPercent = 100;
  /** Measured by the last round. Until there is one, the sample's values are used. */
  #measured: Pick<MoveSubject, "comparedBytes" | "hashedBytes"> = {};
  #unsentFileBytes = 0;
  #busyProcesses = 0;
  #usedCpuMillis = 0;
  #sender: Pick<ImageSender, "roundTripMs"> | undefined;
  #ticker: NodeJS.Timeout | undefined;
  #overrunTimer: NodeJS.Timeout | undefined;

  private constructor(inputs: OutgoingMove, move: MoveToForecast | undefined) {
    this.#inputs = inputs;
    this.signal = AbortSignal.any([inputs.signal, this.#overrun.signal]);
    this.#bytesPerSecond = move?.bytesPerSecond;
    this.#ownCpuMillis = inputs.record.spec.limits?.cpuMillis ?? 0;
    this.#cpuAtBegin = inputs.runtime.cgroup.cpuUsageUsec();
    if (move === undefined) return;
    this.#makeForecast(move);
    // The copy does not wait for the whole sample. If that fails or is cut short, the first forecast stands.
    void Promise.allSettled([
      inputs.sampler.done.then(() => this.#makeForecast(move)),
      inputs.sampler.followCopy(),
    ]);
  }

  #makeForecast(move: MoveToForecast): void {
    const { progress, sampler } = this.#inputs;
    const { dirty = [], slowdown = 1, writtenBytesPerSecond = 0 } = sampler.subject() ?? {};
    this.#move = { ...move, subject: { ...move.subject, dirty, slowdown, writtenBytesPerSecond } };
    this.#forecast = forecastMove(this.#move);
    progress.forecast(forecastMessage(move, this.#forecast));
    progress.estimate(this.#forecast.copiedBytes);
  }

  /** After the first round, the rounds themselves find out what has been written. */
  #endSampling(): void {
    const { sampler } = this.#inputs;
    sampler[Symbol.dispose]();
    const subject = sampler.subject();
    this.#curve ??= subject && new DirtyCurve(subject.dirty, subject.memoryPages);
  }

  /** Makes the forecast. A container that cannot be measured is moved without one. */
  static async begin(inputs: OutgoingMove): Promise<CopyPilot> {
    const { host, order, runtime, sampler } = inputs;
    await sampler.first.catch((error: unknown) => {
      host.logger.warn(
        { err: error, migration: order.id },
        "could not measure the container; moving it without a forecast",
      );
    });
    inputs.signal.throwIfAborted();
    const subject = sampler.subject();
    const move =
      subject === undefined || subject.memoryPages === 0
        ? undefined
        : await moveToForecast(host.connection, host.costs, {
            subject,
            to: order.peerNode,
            mode: order.mode,
            budgetMs: order.blackoutBudgetMs,
            canThrottle: runtime.cgroup.canLimitCpu,
            verify: order.verify,
            bandwidthBytesPerSecond: bandwidthOf(inputs),
          });
    return new CopyPilot(inputs, move);
  }

  get elapsedMs(): number {
    return performance.now() - this.#beganAtMs;
  }

  /** The time that the forecast expects outside the copy, besides the overhead: the restore, and the round trips of orders. */
  get outsideMs(): number {
    return (this.#move?.arrivalMs ?? 0) + ORDER_TRIPS * this.#roundTripMs;
  }

  get #roundTripMs(): number {
    return this.#sender?.roundTripMs ?? this.#move?.roundTripMs ?? 0;
  }

  /** Reports the progress of the copy from now on, several times a second. */
  follow(sender: Pick<ImageSender, "rawBytes" | "roundTripMs" | "sentBytes">): void {
    this.#sender = sender;
    const tell = (): void => {
      this.#inputs.progress.figures({ sentBytes: sender.sentBytes });
      this.#inputs.progress.sent(sender.rawBytes);
      this.#tell();
    };
    tell();
    this.#ticker = setInterval(tell, TELL_EVERY_MS);
  }

  /**
   * Decides whether another round is copied while the container runs. Returns false when it is to be frozen now.
   *
   * @throws GodwitError `refused` when the budget cannot be kept
   */
  wantsAnotherRound(): boolean {
    const decision = this.#decide();
    this.#inputs.host.logger.info(
      { migration: this.#inputs.order.id, last: this.#rounds.at(-1), bytesPerSecond: this.#rate(), decision },
      "decided whether to copy another round",
    );
    switch (decision.kind) {
      case "copy":
        break;
      case "throttle":
        this.#slowDown(decision.cpuPercent);
        break;
      case "refuse":
        throw new GodwitError(
          "refused",
          budgetRefusal("not frozen", decision.expectedMs, this.#inputs.order.blackoutBudgetMs),
        );
      case "freeze":
        return false;
    }
    this.#tell();
    return true;
  }

  /** Learns from the first copy of files and volumes, unless the link has set its pace or the target had most of them. */
  copiedFiles(bytes: number, wholeMs: number): void {
    if (this.#move === undefined) return;
    const tookMs = Math.max(wholeMs - this.#roundTripMs, wholeMs * MIN_SENDING);
    const { linkBytesPerSecond = Infinity, subject } = this.#move;
    const { host, order } = this.#inputs;
    if (bytes < subject.filesystemBytes / 4) return;
    const linkShare = linkMs(subject, linkBytesPerSecond) / tookMs;
    // A probe underestimates a fast link, and this copy may have shown that.
    if (linkShare > 1)
      host.costs.probed(
        order.peerNode,
        linkBytesPerSecond * linkShare * Math.min(1, bytes / subject.filesystemBytes),
      );
    if (linkShare <= LINK_BOUND || tookMs < filesMs(host.costs.costs, subject))
      host.costs.learn((costs) => learnFiles(costs, subject, tookMs));
  }

  add(round: RoundFigures): void {
    const {
      pages,
      changedPages,
      heldPages,
      comparedPages = 0,
      forkedPages = 0,
      hashedPages = 0,
      hotPages = 0,
      skippedPages = 0,
      trackingMs = 0,
      askingMs = 0,
      tookMs,
    } = round;
    this.#measured = { comparedBytes: comparedPages * PAGE_BYTES, hashedBytes: hashedPages * PAGE_BYTES };
    this.#unsentFileBytes = round.unsentFileBytes ?? 0;
    this.#measureCpu(round);
    this.#endSampling();
    this.#rounds.push({ pages, changedPages, forkedPages, hotPages, tookMs, cpuPercent: this.#cpuPercent });
    const { host, order } = this.#inputs;
    const changedBytes = changedPages * PAGE_BYTES;
    const size = this.#size();
    const scannedBytes = Math.max(0, size.memoryBytes - skippedPages * PAGE_BYTES) + (size.sharedBytes ?? 0);
    // The learned cost depends on bytes alone, and is far too low for many small processes.
    const looking = Math.max(askingMs, scanMs(host.costs.costs, scannedBytes));
    const isFirst = this.#rounds.length === 1;
    const delayMs = this.#roundTripMs + (isFirst && this.#move ? firstMemoryDelayMs(this.#move) : 0);
    if (heldPages > 0) {
      // A round that refers to held pages measures neither the link nor the scan.
    } else if (changedBytes >= MEASURES_LINK_BYTES) {
      const measured =
        changedBytes / (Math.max(tookMs - trackingMs - looking - delayMs, tookMs * MIN_SENDING) / 1000);
      this.#bytesPerSecond = measured;
      // A move with a bandwidth cap does not show what the link can do, and neither do the scattered pages of a later round.
      if (bandwidthOf(this.#inputs) === 0 && changedPages >= pages / 4)
        host.costs.learn((costs) => learnRate(costs, order.peerNode, measured));
    } else if (!isFirst) {
      const sendingMs = (changedBytes / this.#rate()) * 1000;
      host.costs.learn((costs) => learnScan(costs, scannedBytes, tookMs - trackingMs - sendingMs - delayMs));
    }
    this.#tell();
  }

  /**
   * Must be called immediately before the freeze. Lifts the limit that slowed the container down, and starts
   * the clock of its blackout budget.
   */
  freezes(): void {
    const { order, runtime } = this.#inputs;
    clearInterval(this.#ticker);
    this.#endSampling();
    // A CPU limit would also slow down the code that CRIU runs inside the container.
    runtime.cgroup.limitCpu(0);
    if (order.blackoutBudgetMs === 0) return;
    const limitMs = Math.max(
      order.blackoutBudgetMs * OVERRUN_TIMES,
      order.blackoutBudgetMs + OVERRUN_AT_LEAST_MS,
    );
    this.#overrunTimer = setTimeout(() => {
      const text =
        `the dump was not complete ${limitMs} ms after the freeze, and the blackout budget is ${order.blackoutBudgetMs} ms; ` +
        `allow more with --blackout-budget, or try again when the hosts have less to do`;
      this.#overrun.abort(new GodwitError("refused", text));
    }, limitMs);
  }

  /** The target may have everything from now on, so this host must no longer give up the freeze. */
  committed(): void {
    clearTimeout(this.#overrunTimer);
  }

  /**
   * The target has acknowledged everything.
   *
   * @param frozenMs time since the freeze began
   */
  sent({ changedPages, hashedPages }: { changedPages: number; hashedPages: number }, frozenMs: number): void {
    const size = { ...this.#size(), hashedBytes: hashedPages * PAGE_BYTES };
    const move = this.#move;
    if (size.memoryBytes === 0) return;
    if (move !== undefined && move.mode !== "precopy" && firstMemoryDelayMs(move) > SLOW_START_NOISE_MS)
      return;
    // Unless the stream has measured the round trip, the acknowledgement's way back is still part of this time.
    const ownMs =
      frozenMs - (this.#sender?.roundTripMs === undefined ? 1 : BLACKOUT_TRIPS) * this.#roundTripMs;
    const { host, order } = this.#inputs;
    // The late rounds of a busy container are much slower than the link. At their rate the changed pages would explain
    // the whole freeze, and the host would learn that the rest costs nothing.
    const rate = Math.max(this.#frozenRate(), bytesPerSecondTo(host.costs.costs, order.peerNode) ?? 0);
    host.costs.learn((costs) => learnDeparture(costs, size, changedPages * PAGE_BYTES, rate, ownMs));
  }

  [Symbol.dispose](): void {
    clearInterval(this.#ticker);
    clearTimeout(this.#overrunTimer);
    this.#endSampling();
    // A container that stays here gets its own CPU limit back. A frozen one gets it when it is thawed.
    this.#inputs.runtime.cgroup.limitCpu(this.#ownCpuMillis);
  }

  #decide(): CopyDecision {
    const { order, runtime } = this.#inputs;
    const budgetMs = order.blackoutBudgetMs;
    if (order.mode === STOP_AND_COPY || order.mode === MigrationMode.POSTCOPY) {
      const expectedMs = this.#forecast?.blackoutMs ?? 0;
      return { kind: budgetMs > 0 && expectedMs > budgetMs ? "refuse" : "freeze", expectedMs };
    }
    const { pageMs, standstillMs } = this.#freezeCosts();
    return decideAfterRound({
      rounds: this.#rounds,
      ...(this.#curve === undefined ? {} : { curve: this.#curve }),
      pageMs,
      standstillMs: standstillMs + (this.#unsentFileBytes / PAGE_BYTES) * pageMs,
      budgetMs,
      canThrottle: runtime.cgroup.canLimitCpu,
      leastCpuPercent: leastCpuPercent(this.#busyProcesses, this.#usedCpuMillis),
    });
  }

  /** Only rounds at full speed show what the container needs. */
  #measureCpu({ busyProcesses = 0 }: RoundFigures): void {
    if (this.#cpuPercent < 100) return;
    const usedUsec = this.#inputs.runtime.cgroup.cpuUsageUsec() - this.#cpuAtBegin;
    this.#usedCpuMillis = usedUsec / Math.max(1, this.elapsedMs);
    this.#busyProcesses = busyProcesses;
  }

  #freezeCosts(): { standstillMs: number; pageMs: number } {
    if (this.#move === undefined) return { standstillMs: 0, pageMs: (PAGE_BYTES / this.#rate()) * 1000 };
    const link = { bytesPerSecond: this.#frozenRate(), roundTripMs: this.#roundTripMs };
    return freezeCosts(this.#size(), { ...this.#move, ...link });
  }

  /** The bandwidth cap is lifted during the freeze. But if rounds stay far below the cap, the link is the limit. */
  #frozenRate(): number {
    const { bytesPerSecond: capped = 0, frozenBytesPerSecond: uncapped = 0 } = this.#move ?? {};
    const rate = this.#rate();
    return bandwidthOf(this.#inputs) > 0 && capped < uncapped && rate >= capped / 2
      ? Math.max(rate, uncapped)
      : rate;
  }

  #rate(): number {
    return this.#bytesPerSecond ?? unmeasuredRate(undefined, 1);
  }

  #size(): MoveSize {
    const subject = this.#move?.subject;
    return subject === undefined
      ? { memoryBytes: (this.#rounds[0]?.pages ?? 0) * PAGE_BYTES, processes: 1 }
      : sizeOf({ ...subject, ...this.#measured });
  }

  #slowDown(cpuPercent: number): void {
    const { host, order, runtime } = this.#inputs;
    const cpuMillis = Math.ceil((this.#usedCpuMillis * cpuPercent) / 100);
    host.logger.info(
      { migration: order.id, cpuPercent, cpuMillis },
      "the container writes faster than it can be copied; limiting its CPU time",
    );
    this.#cpuPercent = cpuPercent;
    runtime.cgroup.limitCpu(Math.max(1, cpuMillis));
  }

  #tell(): void {
    const last = this.#rounds.at(-1);
    const before = this.#rounds.at(-2);
    const dirtyBytesPerSecond =
      last !== undefined && before !== undefined
        ? ((last.changedPages * PAGE_BYTES) / Math.max(1, before.tookMs)) * 1000
        : (this.#forecast?.dirtyBytesPerSecond ?? 0);
    const forecast = this.#forecast;
    this.#inputs.progress.copying({
      round: this.#rounds.length + 1,
      dirtyBytesPerSecond,
      copyBytesPerSecond: this.#rate(),
      remainingMs:
        forecast === undefined ? 0 : Math.max(forecast.blackoutMs, forecast.totalMs - this.elapsedMs),
      cpuPercent: this.#cpuPercent,
    });
  }
}
