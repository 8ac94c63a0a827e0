/** Puts a container to sleep when it has been idle for as long as its spec says. */

import { HealthState } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import {
  afterFailure,
  afterLook,
  hasOthersTraffic,
  type Idleness,
  idleFrom,
  isDueToSleep,
  type PassedFrame,
} from "../../model/idleness.ts";
import type { ContainerRecord } from "../../model/record.ts";
import type { TrafficWatch } from "../../runtime/network/traffic-watch.ts";
import type { RecordedContainer } from "./container.ts";

/** The leader hears that a container is idle only after this time, so that reports seldom change. */
const REPORTED_AFTER_MS = 10_000;

interface IdleSurroundings {
  /** Whether the orders only want the container to run on this host. */
  readonly isToStay: () => boolean;
  /** Rejects with the reason why the container still runs. */
  readonly sleep: () => Promise<void>;
  /** Whether a sleep, for any cause, has been asked for or is under way. */
  readonly isSleepWanted: () => boolean;
  /** Makes the allocation decide its next step again. */
  readonly changed: () => void;
}

/** This lasts as long as the container's processes do. */
interface Watch {
  readonly initPid: number;
  readonly traffic: TrafficWatch;
  idleness: Idleness;
  cpuUsec: number;
  wasUsed: boolean;
  /** The wall clock's time for `idleness.idleSinceMs`, once that is to be reported. */
  reportedSinceMs?: number | undefined;
}

export class IdleWatch implements Disposable {
  readonly #container: RecordedContainer;
  readonly #around: IdleSurroundings;
  #watch: Watch | undefined;
  #isChecking = false;
  #isAsking = false;

  constructor(container: RecordedContainer, around: IdleSurroundings) {
    this.#container = container;
    this.#around = around;
  }

  /** See SleepReport.idleSinceMs. */
  get idleSinceMs(): number | undefined {
    return this.#watch?.reportedSinceMs;
  }

  /** Call this when somebody uses the container in a way that a look could miss, such as a short command. */
  noteUse(): void {
    if (this.#watch !== undefined) this.#watch.wasUsed = true;
  }

  /** Call this every second. It costs nothing for a container that never sleeps by itself. */
  look(): void {
    if (!this.#isChecking) this.#measure(() => this.#look());
  }

  /** A failed measurement only resets the idle time. */
  #measure(work: () => void): void {
    try {
      work();
    } catch (error) {
      this[Symbol.dispose]();
      this.#container.logger.warn({ err: error }, "could not find out whether the container is idle");
    }
  }

  #look(): void {
    const { host, id, record, runtime } = this.#container;
    const afterMs = (record?.spec.sleepAfterSeconds ?? 0) * 1_000;
    const status = record?.status;
    // The brief freeze of a checkpoint or a rehearsal does not reset the idle time.
    if (record === undefined || afterMs === 0 || (status?.kind !== "running" && status?.kind !== "frozen"))
      return this[Symbol.dispose]();
    const [nowMs, cpuUsec] = [performance.now(), runtime.cgroup.cpuUsageUsec()];
    if (this.#watch?.initPid !== status.init.pid) this[Symbol.dispose]();
    const watch = (this.#watch ??= {
      ...{ initPid: status.init.pid, traffic: runtime.watchTraffic(record) },
      ...{ idleness: idleFrom(nowMs), cpuUsec, wasUsed: false },
    });
    const wasBusy =
      this.#takeTraffic(watch).length > 0 ||
      watch.wasUsed ||
      host.exec().isBusy(id) ||
      !this.#maySleep(record);
    // A request can only be open if the container was used up to the last look.
    const mayBeAwaited = watch.idleness.idleSinceMs === watch.idleness.lookedAtMs;
    watch.idleness = afterLook(watch.idleness, {
      nowMs,
      cpuMs: (cpuUsec - watch.cpuUsec) / 1_000,
      wasUsed: wasBusy || (mayBeAwaited && runtime.waitingClients.exist(host.network.proxyAddress)),
    });
    [watch.cpuUsec, watch.wasUsed] = [cpuUsec, false];
    const idleMs = nowMs - watch.idleness.idleSinceMs;
    watch.reportedSinceMs =
      idleMs < REPORTED_AFTER_MS ? undefined : (watch.reportedSinceMs ?? Math.round(Date.now() - idleMs));
    if (!this.#isAsking && isDueToSleep(watch.idleness, afterMs)) void this.#ask(watch);
  }

  #takeTraffic({ traffic }: Watch): PassedFrame[] {
    const frames = traffic.take();
    this.#container.runtime.waitingClients.see(frames);
    return frames;
  }

  /** A container must become healthy first, or a rolling update would wait for it for ever. */
  #maySleep({ health, paused, spec }: ContainerRecord): boolean {
    const isWell = spec.health === undefined || health === HealthState.HEALTHY;
    return isWell && paused !== true && !this.#container.host.fence.isClosed && this.#around.isToStay();
  }

  async #ask(watch: Watch): Promise<void> {
    this.#isAsking = true;
    try {
      await this.#around.sleep();
    } catch (error) {
      const { code, message } = GodwitError.from(error);
      const { logger, record } = this.#container;
      watch.wasUsed = true;
      // It is no failure if the container turns out to be needed.
      if (code === "cancelled" || this.#watch !== watch || record === undefined || !this.#maySleep(record))
        return;
      const nowMs = performance.now();
      watch.idleness = afterFailure(watch.idleness, nowMs);
      const pauseMs = Math.round(watch.idleness.notBeforeMs - nowMs);
      logger.warn({ why: message, pauseMs }, "the idle container cannot sleep; trying again later");
      this.#container.noteSleep({ failure: message });
    } finally {
      this.#isAsking = false;
    }
  }

  /** Whether a health check is under way. A sleep waits for its end. */
  get isChecking(): boolean {
    return this.#isChecking;
  }

  /**
   * Runs a health check, whose CPU time and packets do not count. While the container is to fall asleep, this resolves
   * with undefined instead, because the answers to the check's packets would call the sleep off.
   */
  without<T>(check: () => Promise<T>): Promise<T | undefined> {
    this.look();
    if (this.#around.isSleepWanted()) return Promise.resolve(undefined);
    const watch = this.#watch;
    const end = (): void => {
      this.#isChecking = false;
      if (this.#around.isSleepWanted()) this.#around.changed();
      if (watch === undefined || this.#watch !== watch) return;
      this.#measure(() => {
        watch.cpuUsec = this.#container.runtime.cgroup.cpuUsageUsec();
        if (hasOthersTraffic(this.#takeTraffic(watch))) watch.wasUsed = true;
      });
    };
    this.#isChecking = true;
    const done = check();
    done.then(end, end);
    return done;
  }

  [Symbol.dispose](): void {
    this.#watch?.traffic[Symbol.dispose]();
    this.#watch = undefined;
  }
}
