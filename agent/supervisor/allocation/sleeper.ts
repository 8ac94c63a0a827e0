/**
 * Takes the steps of sleep, and keeps the record right at each of them.
 *
 * | the record says | after a crash |
 * | --- | --- |
 * | frozen | The container is thawed, and the files that were begun are removed. |
 * | asleep | The files are complete. Processes that are left are killed without running again. |
 * | waking | The dump's folder tells whether the container has run. If a reboot has erased it, assume that it has. |
 */

import { attemptAll } from "../../../shared/attempt-all.ts";
import { RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import type { SleepCause, SleepOrder } from "../../../proto/gen/godwit/v1/sleep.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import type { AsleepStatus, ContainerRecord, Sleep } from "../../model/record.ts";
import { afterFailedWake, type WakeFailures } from "../../model/sleep-step.ts";
import { syncRecord } from "../../runtime/container/record-store.ts";
import { saveContainer } from "../../sleep/save.ts";
import {
  clearRemains,
  hasWakeFolder,
  prepareWake,
  restoreSleeper,
  type WakePlace,
} from "../../sleep/wake.ts";
import type { RecordedContainer } from "./container.ts";
import type { IncomingMigration } from "./incoming-migration.ts";
import type { Sharers } from "./sharers.ts";

/** Delay before the container starts after a failed wake, so that the leader hears the reason first. */
const ANEW_AFTER_MS = 1_000;

export class Sleeper {
  readonly #container: RecordedContainer;
  readonly #arrival: IncomingMigration;
  readonly #onPacket: () => void;
  #place: WakePlace | undefined;
  /** A preparation is tried once. If it fails, the wake repeats it. */
  isPrepared = false;
  #failures: WakeFailures = { all: 0, counted: 0 };
  /** See SleeperObservation. */
  againAtMs: number | undefined;

  constructor(container: RecordedContainer, arrival: IncomingMigration, onPacket: () => void) {
    this.#container = container;
    this.#arrival = arrival;
    this.#onPacket = onPacket;
  }

  get isListening(): boolean {
    return this.#container.runtime.sleeper.isListening;
  }

  /** If this throws, the container runs, or its record says that it is frozen. */
  async fallAsleep(
    { key, verify }: SleepOrder,
    cause: () => SleepCause,
    sharers: Sharers,
    signal: AbortSignal,
  ): Promise<void> {
    const container = this.#container;
    const { host, logger, runtime } = container;
    await this.#arrival.settled;
    const record = this.#record;
    using saved = await saveContainer({
      ...{ host, runtime, record, key, verify, signal, cause: cause() },
      uses: sharers.usesBeside(record),
      setStatus: (status) => container.setStatus(status),
    });
    signal.throwIfAborted();
    const frozen = this.#record.status;
    const sleep = { ...saved.sleep, cause: cause() };
    container.setStatus({ kind: "asleep", sleep, sent: "no" });
    try {
      await syncRecord(host.config, container.id);
    } catch (error) {
      if (this.#takesBack(frozen)) {
        // The record on the disk may still say "asleep", so these files must be gone before the container runs.
        await runtime.dropSleep();
        throw error;
      }
    }
    saved.keep();
    // The orders keep it asleep for as long as it is paused.
    if (container.isPaused) container.setPaused(false);
    logger.info(
      { memoryBytes: sleep.memoryBytes, diskBytes: sleep.diskBytes, ...saved.figures },
      "fell asleep",
    );
    try {
      await attemptAll([() => runtime.fallAsleep(), () => runtime.tearDown()]);
    } catch (error) {
      logger.error({ err: error }, "could not remove what is left of the sleeping container; trying again");
    }
  }

  /** A container whose record still says "asleep" must not run again, or a crash would roll it back. */
  #takesBack(frozen: ContainerRecord["status"]): boolean {
    try {
      this.#container.setStatus(frozen);
      return true;
    } catch {
      return false;
    }
  }

  /** Records that a sleeper whose files have all come from its source belongs to this host. */
  settle(): void {
    const { status } = this.#container;
    if (status?.kind === "restoring" && status.sleep !== undefined)
      this.#container.setStatus({ kind: "asleep", sleep: status.sleep, sent: "no" });
  }

  async listen(): Promise<void> {
    const { runtime, status } = this.#container;
    if (status?.kind !== "asleep") return;
    if (status.sent !== "no") this.#container.setStatus({ kind: "asleep", sleep: status.sleep, sent: "no" });
    // A prepared wake depends on the network namespace, which is about to be replaced.
    if (!runtime.sleeper.isPluggedIn) this.#takePlace()?.[Symbol.dispose]();
    await clearRemains(runtime);
    await runtime.listenAsleep(this.#record, this.#onPacket);
    if (runtime.sleeper.isCalled) this.#onPacket();
  }

  /** @param turn aborts only the wait for other sleepers: a preparation that has begun is of use to a wake */
  async prepare(turn: AbortSignal): Promise<void> {
    const { host, logger, runtime } = this.#container;
    try {
      this.#place = await prepareWake({ host, runtime, record: this.#record }, turn);
    } catch (error) {
      if (turn.aborted) return;
      logger.warn({ err: error }, "could not prepare the container's wake, which will take longer");
    }
    this.isPrepared = true;
  }

  /** Returns when the container began to run, by performance.now(), or undefined if it has not. */
  async wake(order: SleepOrder | undefined, signal: AbortSignal): Promise<number | undefined> {
    const container = this.#container;
    const { host, logger, runtime, status } = container;
    if (status?.kind !== "asleep" || order === undefined) {
      await this.recover();
      return undefined;
    }
    const { sleep } = status;
    using place = this.#takePlace();
    try {
      await this.listen();
      const { init, ranAtMs, steps } = await restoreSleeper({
        ...{ host, runtime, record: this.#record, sleep, key: order.key, place, signal },
        setStatus: (next) => container.setStatus(next),
      });
      this.#arrival.woke(init);
      logger.info({ steps }, "woke");
      return ranAtMs;
    } catch (error) {
      logger.warn({ err: error }, "the container could not be woken");
      await this.recover().catch(async (left: unknown) => {
        // The saved memory is not to blame for this, but a stop must not wait for further wakes.
        await this.#failed(new GodwitError("unavailable", messageOf(left)));
        throw left;
      });
      if (container.status?.kind === "running") return performance.now();
      const failure = GodwitError.from(signal.aborted ? signal.reason : error);
      // A wake that a stop has cut short counts as failed, or the stop would begin with another one.
      const hasFailed = !signal.aborted || failure.code === "deadline";
      if (container.status?.kind === "asleep" && hasFailed) await this.#failed(failure);
      return undefined;
    }
  }

  async #failed({ code, message }: GodwitError): Promise<void> {
    const failures = afterFailedWake(this.#failures, code);
    if (failures === undefined) return await this.#giveUp(message);
    this.#failures = failures;
    this.againAtMs = Date.now() + failures.delayMs;
    this.#container.noteSleep({ failure: message });
  }

  /** Finds out what a failed or interrupted step has left. Afterwards the record no longer says "waking". */
  async recover(): Promise<void> {
    const { host, id, logger, runtime, status } = this.#container;
    if (status?.kind === "waking") {
      if (!hasWakeFolder(runtime))
        return await this.#giveUp("its host went down while it woke, and it may have run since it was saved");
      if (status.init !== undefined && (await this.#arrival.adoptIfResumed(status.init, runtime.sleeper)))
        return;
      // The record goes first, because the folder that is removed next is the proof that nothing has run.
      this.#container.setStatus(asleepAgain(status.sleep));
    }
    if (this.#container.status?.kind !== "asleep") return;
    await syncRecord(host.config, id).catch((error: unknown) =>
      logger.warn({ err: error }, "could not sync the record of the sleeping container; trying again"),
    );
    await clearRemains(runtime);
  }

  /** Starts the container from its files, as after a power cut, unless it must never be restarted. */
  async #giveUp(why: string): Promise<void> {
    const { logger, runtime } = this.#container;
    logger.error({ why }, "the container's saved memory is lost");
    await runtime.tearDown();
    runtime.sleeper.forget();
    const failed = this.#record.spec.restart !== RestartPolicy.NEVER;
    const message = `${failed ? "restarted with its files, without its memory" : "ended"}: it could not be woken: ${why}`;
    this.#container.noteSleep({ failure: why });
    this.#container.found({
      kind: "stopped",
      exitCode: 127,
      failed,
      message,
      startAtMs: Date.now() + ANEW_AFTER_MS,
    });
    await runtime.dropSleep();
  }

  /** Call this when the container is no longer asleep, or the agent stops. */
  forget(): void {
    this.#takePlace()?.[Symbol.dispose]();
    this.#failures = { all: 0, counted: 0 };
    this.againAtMs = undefined;
  }

  #takePlace(): WakePlace | undefined {
    const place = this.#place;
    this.#place = undefined;
    this.isPrepared = false;
    return place;
  }

  get #record(): ContainerRecord {
    const { record } = this.#container;
    if (record === undefined) throw new GodwitError("internal", "a sleep without a record");
    return record;
  }
}

const asleepAgain = (sleep: Sleep): AsleepStatus => ({
  kind: "asleep",
  sleep: { ...sleep, wasTried: true },
  sent: "no",
});
