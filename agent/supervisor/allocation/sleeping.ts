/** Tracks requests ("wishes") to put a container to sleep or wake it, and reports their results to callers and the leader. */

import { type DesiredAllocation, Role } from "../../../proto/gen/godwit/v1/agent.ts";
import { SleepCause, type SleepReport, WakeCause } from "../../../proto/gen/godwit/v1/sleep.ts";
import { quietResolvers } from "../../../shared/async/quiet-resolvers.ts";
import { GodwitError } from "../../../shared/error.ts";
import { mayResumeAlone, sleepOf } from "../../model/record.ts";
import { maySleepNow, type SleeperObservation, whyNoSleep } from "../../model/sleep-step.ts";
import { memoryLackedFor } from "../../sleep/wake.ts";
import type { RecordedContainer } from "./container.ts";
import type { CurrentStep } from "./current-step.ts";
import type { IncomingMigration } from "./incoming-migration.ts";
import type { Sharers } from "./sharers.ts";
import { Sleeper } from "./sleeper.ts";

/** A container that was asked to sleep while a client waits for it wakes after this time. */
const AWAITED_SLEEP_MS = 2_000;

interface Wish<Cause> {
  cause: Cause;
  /** By performance.now(). */
  readonly atMs: number;
  readonly done: PromiseWithResolvers<void>;
}

function wishOf<Cause>(cause: Cause): Wish<Cause> {
  // If a packet caused the wish, nobody awaits the promise, so a rejection must not count as unhandled.
  return { cause, atMs: performance.now(), done: quietResolvers() };
}

export interface SleepSurroundings {
  readonly currentStep: CurrentStep;
  readonly arrival: IncomingMigration;
  readonly sharers: Sharers;
  /** Makes the allocation decide its next step again. */
  readonly changed: () => void;
  /** Returns the resource that the host lacks to wake the container, because other containers have reserved it. */
  readonly lackToWake: () => string | undefined;
}

export class Sleeping {
  readonly sleeper: Sleeper;
  readonly #container: RecordedContainer;
  readonly #around: SleepSurroundings;
  #toSleep: Wish<SleepCause> | undefined;
  #toWake: Wish<WakeCause> | undefined;
  /** The generation of the last sleep or wake request taken from the orders. */
  #generation = 0;
  /** This agent has saved the container for a shutdown, so the host is not back yet. */
  #isSaved = false;
  #lacks = "";

  constructor(container: RecordedContainer, around: SleepSurroundings) {
    this.#container = container;
    this.#around = around;
    this.sleeper = new Sleeper(container, around.arrival, () => void this.askToWake(WakeCause.PACKET));
  }

  /** Resolves when the container is asleep. Rejects with the reason why it still runs. */
  askToSleep(cause: SleepCause): Promise<void> {
    const { kind } = this.#around.currentStep.step;
    if (this.#toWake?.cause === WakeCause.REQUEST && kind !== "wake")
      this.#endWake(new GodwitError("cancelled", "it was asked to sleep"));
    if (this.isDormant) return Promise.resolve();
    const wish = (this.#toSleep ??= wishOf(cause));
    if (wish.cause !== SleepCause.SHUTDOWN && cause !== SleepCause.IDLE) wish.cause = cause;
    this.#around.changed();
    return wish.done.promise;
  }

  /** Resolves when the container runs. A sleep that has been asked for, or is under way, is called off. */
  askToWake(cause: WakeCause): Promise<void> {
    const isShuttingDown = this.#isSaved || this.#toSleep?.cause === SleepCause.SHUTDOWN;
    if (isShuttingDown && cause !== WakeCause.BOOT && cause !== WakeCause.REQUEST) return Promise.resolve();
    this.#isSaved = false;
    this.#callOff(new GodwitError("cancelled", CALLED_OFF[cause]));
    if (sleepOf(this.#container.status) === undefined && this.#around.currentStep.step.kind !== "sleep")
      return Promise.resolve();
    const wish = (this.#toWake ??= wishOf(cause));
    // A later sleep request cancels a wake request, but not a wake that a packet or a command also waits for.
    if (wish.cause === WakeCause.REQUEST) wish.cause = cause;
    this.#around.changed();
    return wish.done.promise;
  }

  /** Call this whenever the orders or the container may have changed. */
  follow(desired: DesiredAllocation | undefined): void {
    const { host, record, status } = this.#container;
    const sleep = sleepOf(status);
    if (sleep === undefined) {
      [this.#isSaved, this.#lacks] = [false, ""];
      this.sleeper.forget();
    }
    if (this.#toSleep !== undefined) {
      const { cause } = this.#toSleep;
      const isFenced = host.fence.isClosed && cause !== SleepCause.SHUTDOWN;
      const why = isFenced ? "its host has lost its lease" : whyNoSleep(desired, record, cause);
      if (why !== undefined) this.#callOff(new GodwitError("refused", why));
      // A wake that was under way has failed.
      else if (this.isDormant) this.#endSleep();
    }
    if (this.#toWake !== undefined && sleep === undefined && this.#around.currentStep.step.kind !== "sleep") {
      const runs = status?.kind === "running" || status?.kind === "frozen";
      this.#endWake(
        runs
          ? undefined
          : new GodwitError("refused", status?.kind === "stopped" ? status.message : "it has left this host"),
      );
    }
    if (desired?.role !== Role.OWNER || record?.epoch !== desired.epoch) return;
    const isBack = sleep?.cause === SleepCause.SHUTDOWN && !this.#isSaved && this.#toSleep === undefined;
    if (isBack) this.#toWake ??= wishOf(WakeCause.BOOT);
    // It was paused as it fell asleep. Whoever unpauses it expects it to run.
    if (sleep !== undefined && sleep.cause !== SleepCause.SHUTDOWN && desired.paused === true)
      this.#toWake ??= wishOf(WakeCause.REQUEST);
    if (sleep?.isAwaited && Date.now() - sleep.sinceMs > AWAITED_SLEEP_MS)
      this.#toWake ??= wishOf(WakeCause.CLIENT);
    this.#takeRequest(desired);
  }

  #takeRequest({ sleep }: DesiredAllocation): void {
    const answered = (): number => this.#container.record?.sleepNotes?.answeredGeneration ?? 0;
    const { generation = 0, wake = false } = sleep?.request ?? {};
    if (generation <= Math.max(this.#generation, answered())) return;
    this.#generation = generation;
    const answer = (failure: string): void => {
      if (generation > answered()) this.#container.noteSleep({ answeredGeneration: generation, failure });
    };
    (wake ? this.askToWake(WakeCause.REQUEST) : this.askToSleep(SleepCause.REQUEST)).then(
      () => answer(""),
      (error: unknown) => {
        // The next agent carries the request out.
        if (error !== STOPPING) answer(GodwitError.from(error).message);
      },
    );
  }

  get isWanted(): boolean {
    return this.#toSleep !== undefined;
  }

  /** Whether the container is to fall asleep now, if it has no other step to take. */
  isDue(desired: DesiredAllocation | undefined, isChecking = false): boolean {
    const { record } = this.#container;
    if (this.#toSleep === undefined || desired === undefined || record === undefined) return false;
    // The replies to a health check's packets would cancel the sleep, unless it is for a shutdown.
    if (isChecking && this.#toSleep.cause !== SleepCause.SHUTDOWN) return false;
    return maySleepNow(desired, record, this.#toSleep.cause);
  }

  /** Whether the sleeper still needs the step "prepare-wake". */
  needsPreparing(desired: DesiredAllocation | undefined): boolean {
    const isOwned = desired?.role === Role.OWNER && desired.sleep?.held === false;
    return isOwned && this.#container.status?.kind === "asleep" && !this.#isSaved && !this.sleeper.isPrepared;
  }

  /** Whether a sleeper may have a step to take although nothing has told the allocation so. Cheap. */
  get isRestless(): boolean {
    if (this.#container.status?.kind !== "asleep" || this.#isSaved) return false;
    const isAwaited = this.#container.status.sleep.isAwaited === true;
    return isAwaited || this.#toWake !== undefined || this.#lacks !== "" || !this.sleeper.isListening;
  }

  /**
   * Whether an earlier agent has left the sleeper on the network. This one then answers keepalive probes and holds
   * packets even before it has orders.
   */
  get isLeftListening(): boolean {
    const { runtime, status } = this.#container;
    if (status?.kind !== "asleep" || !mayResumeAlone(status)) return false;
    return runtime.sleeper.isPluggedIn && !this.sleeper.isListening;
  }

  /** Whether the container sleeps, and takes none of the host's room. */
  get isDormant(): boolean {
    return (
      this.#container.status?.kind === "asleep" &&
      !["sleep", "wake"].includes(this.#around.currentStep.step.kind)
    );
  }

  /** Returns undefined unless the container is asleep. */
  observed(): SleeperObservation | undefined {
    const sleep = sleepOf(this.#container.status);
    if (sleep === undefined) return undefined;
    if (this.#toWake === undefined) this.#lacks = "";
    return {
      isCalled: this.#toWake !== undefined,
      calledForMs: this.#toWake === undefined ? 0 : performance.now() - this.#toWake.atMs,
      isListening: this.#isSaved || this.sleeper.isListening,
      againAtMs: this.sleeper.againAtMs,
      hasRoom: () =>
        (this.#lacks = this.#around.lackToWake() ?? memoryLackedFor(sleep, this.#container.host) ?? "") ===
        "",
    };
  }

  /** Takes the step "sleep". If it fails, the container is left to `thaw`. */
  async fallAsleep(
    desired: DesiredAllocation,
    signal: AbortSignal,
    thaw: () => Promise<void>,
  ): Promise<void> {
    const wish = this.#toSleep;
    if (wish === undefined || desired.sleep === undefined) return;
    try {
      await this.sleeper.fallAsleep(desired.sleep, () => wish.cause, this.#around.sharers, signal);
      this.#isSaved = wish.cause === SleepCause.SHUTDOWN;
      this.#container.noteSleep({ failure: "" });
      this.#endSleep();
    } catch (error) {
      const failure = GodwitError.from(signal.aborted ? signal.reason : error);
      this.#container.logger.warn({ err: failure }, "the container stays awake");
      // It is no fault if an idle container turns out to be needed.
      if (!signal.aborted && failure.code !== "cancelled")
        this.#container.noteSleep({ failure: failure.message });
      // A thaw removes the files that were begun.
      if (this.#container.status?.kind === "running") this.#around.arrival.dropImage();
      await thaw().finally(() => this.#endSleep(failure));
    }
  }

  /** Takes the step "wake". */
  async wake(desired: DesiredAllocation, signal: AbortSignal): Promise<void> {
    const { atMs = performance.now(), cause: wokenBy = WakeCause.REQUEST } = this.#toWake ?? {};
    const ranAtMs = await this.sleeper.wake(desired.sleep, signal);
    if (ranAtMs !== undefined) this.#container.noteSleep({ failure: "", wokenBy, wakeMs: ranAtMs - atMs });
  }

  report(idleSinceMs: number | undefined): SleepReport | undefined {
    const { record, status } = this.#container;
    const sleep = this.#around.currentStep.step.kind === "sleep" ? undefined : sleepOf(status);
    if ((sleep ?? record?.sleepNotes ?? idleSinceMs) === undefined) return undefined;
    return {
      answeredGeneration: 0,
      failure: "",
      wokenBy: WakeCause.UNSPECIFIED,
      wakeMs: 0,
      ...record?.sleepNotes,
      idleSinceMs,
      asleep: sleep && {
        sinceMs: sleep.sinceMs,
        cause: sleep.cause,
        memoryBytes: sleep.memoryBytes,
        diskBytes: sleep.diskBytes,
        wakesAfterBoot: sleep.cause === SleepCause.SHUTDOWN,
        lacks: this.#lacks,
      },
    };
  }

  close(): void {
    this.#endSleep(STOPPING);
    this.#endWake(STOPPING);
    this.sleeper.forget();
    if (sleepOf(this.#container.status) !== undefined) this.#container.runtime.sleeper.forget();
  }

  /** A step that is under way ends the wish itself, because it may be too late to call it off. */
  #callOff(reason: GodwitError): void {
    const { currentStep } = this.#around;
    if (currentStep.step.kind === "sleep") currentStep.abort(reason);
    else this.#endSleep(reason);
  }

  #endSleep(failure?: GodwitError): void {
    if (failure === undefined) this.#toSleep?.done.resolve();
    else this.#toSleep?.done.reject(failure);
    this.#toSleep = undefined;
  }

  #endWake(failure?: GodwitError): void {
    if (failure === undefined) this.#toWake?.done.resolve();
    else this.#toWake?.done.reject(failure);
    this.#toWake = undefined;
  }
}

const STOPPING = new GodwitError("unavailable", "its agent is stopping");

const CALLED_OFF: Readonly<Record<WakeCause, string>> = {
  [WakeCause.UNSPECIFIED]: "it is needed",
  [WakeCause.REQUEST]: "it was asked to wake",
  [WakeCause.PACKET]: "a packet has arrived for it",
  [WakeCause.EXEC]: "a command is to run in it",
  [WakeCause.CLIENT]: "a client waits for its answer",
  [WakeCause.BOOT]: "its host stays up",
};
