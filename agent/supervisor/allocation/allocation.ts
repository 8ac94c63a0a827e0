/** Brings one container on this host to the state that the leader orders. */

import { LONGEST_WORDS, shorten } from "../../../shared/text/shorten.ts";
import { attemptAll } from "../../../shared/attempt-all.ts";
import { type Seen, type Sight } from "../../../proto/contract/report-book.ts";
import { setTimeout as delay } from "node:timers/promises";

import { unmountedVolumes } from "../../../proto/contract/image-volumes.ts";
import { GodwitError } from "../../../shared/error.ts";
import { silentStorageBlocker } from "../../../proto/contract/blockers.ts";
import { DumpRefused } from "../../criu/dump-refused.ts";
import {
  type DesiredAllocation,
  type MigrationReport,
  MigrationPhase,
  Role,
} from "../../../proto/gen/godwit/v1/agent.ts";
import { ContainerSpec, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import type { CheckpointReport } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import { CONTAINER_GONE_SUBJECT } from "../../../proto/contract/subjects.ts";
import { isIsolated } from "../../../proto/contract/isolation.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { Amending } from "./amending.ts";
import { Finishing } from "./finishing.ts";
import { HealthMonitor } from "./health-monitor.ts";
import type { AgentContext } from "../agent-context.ts";
import { thaw } from "../../migration/source/thaw.ts";
import type { Errand } from "../../model/errand.ts";
import {
  allowsErrand,
  belongsHere,
  isKilled,
  isLeftAlone,
  isToStay,
  nextStep,
  type Observation,
  restartInMs,
  staysStopped,
  type Step,
} from "../../model/next-step.ts";
import { type ContainerRecord, mayResumeAlone, sleepOf } from "../../model/record.ts";
import type { RehearsalOutcome } from "../../model/rehearsal-course.ts";
import type { Findings } from "../../migration/preflight/inspect.ts";
import { IncomingMigration, type IncomingOrder } from "./incoming-migration.ts";
import { BriefFreeze } from "./brief-freeze.ts";
import { Checkpointing } from "./checkpointing.ts";
import { RecordedContainer } from "./container.ts";
import { OutgoingMigration } from "./outgoing-migration.ts";
import { Errands } from "./errands.ts";
import { FenceRecovery } from "./fence-recovery.ts";
import { GroupArrival } from "./group-arrival.ts";
import { LastSteps } from "./last-steps.ts";
import { Lifecycle } from "./lifecycle.ts";
import { KillWatch } from "./memory-kills.ts";
import { MigrationAccount } from "./migration-account.ts";
import { observe, usageOf } from "./observe.ts";
import { Rehearsing } from "./rehearsing.ts";
import { CurrentStep } from "./current-step.ts";
import { IdleWatch } from "./idle-watch.ts";
import type { Sharers } from "./sharers.ts";
import { Sleeping } from "./sleeping.ts";
import { SleepCause, type WakeCause } from "../../../proto/gen/godwit/v1/sleep.ts";
import { Watchdog } from "./watchdog.ts";

/** Delay before a failed step is retried; the cause may be temporary. */
const RETRY_MS = 1_000;
const NEVER_RAN = "the container has no files on this host: start it, or remove it";
const OTHER_ORDERS = "it is being moved, stopped or removed; try again afterwards";

/**
 * One container on this host. It compares the orders with the container's state and takes one step at a time
 * until they agree. What it knows is in the container's record, so that the next agent on this host can continue.
 */
export class Allocation {
  readonly #container: RecordedContainer;
  readonly #lifecycle: Lifecycle;
  readonly #health: HealthMonitor;
  readonly #kills: KillWatch;
  readonly #arrival: IncomingMigration;
  readonly #group: GroupArrival;
  readonly #departure: OutgoingMigration;
  readonly #checkpointing: Checkpointing;
  readonly #rehearsing: Rehearsing;
  readonly #errands: Errands;
  readonly #sleeping: Sleeping;
  readonly #sharers: Sharers;
  readonly #idle: IdleWatch;
  readonly lastSteps: LastSteps;
  readonly #isGoingDown: () => boolean;
  readonly #briefFreeze: BriefFreeze;
  readonly #account: MigrationAccount;
  readonly #fenceRecovery: FenceRecovery;
  readonly #amending: Amending;
  readonly #finishing: Finishing;
  readonly #watchdog: Watchdog;
  readonly #leaves: (reason: "moved" | "removed") => Promise<void>;
  #desired: DesiredAllocation | undefined;
  #discardedBy: "job" | "user" | undefined;
  /** Whether the leader has sent orders since this agent started. Until then, nothing that runs is touched. */
  #ordered = false;
  readonly #currentStep = new CurrentStep();
  #wake: PromiseWithResolvers<void> = Promise.withResolvers();
  #closed = false;
  readonly #loop: Promise<void>;

  constructor(
    host: AgentContext,
    id: string,
    sharers: Sharers,
    listeners: {
      readonly changed: () => void;
      readonly leaves: (reason: "moved" | "removed") => Promise<void>;
      readonly lackToWake: () => string | undefined;
      readonly isGoingDown: () => boolean;
    },
  ) {
    this.#sharers = sharers;
    this.#leaves = listeners.leaves;
    this.#container = new RecordedContainer(host, id, () => {
      this.#health.follow();
      listeners.changed();
    });
    this.#idle = new IdleWatch(this.#container, {
      isToStay: () => !this.#closed && isToStay(this.#desired, this.record),
      sleep: () => this.sleep(SleepCause.IDLE),
      isSleepWanted: () => this.#sleeping.isWanted,
      changed: () => this.#wakeUp(),
    });
    this.#health = new HealthMonitor(this.#container, this.#idle, () => this.#wakeUp());
    this.#kills = new KillWatch(id);
    this.#lifecycle = new Lifecycle(this.#container, this.#kills);
    this.#arrival = new IncomingMigration(this.#container);
    this.#group = new GroupArrival(this.#container);
    this.#departure = new OutgoingMigration(this.#container);
    this.#checkpointing = new Checkpointing(this.#container);
    this.#rehearsing = new Rehearsing(this.#container);
    this.#errands = new Errands(this.#container);
    this.#sleeping = new Sleeping(this.#container, {
      currentStep: this.#currentStep,
      arrival: this.#arrival,
      sharers,
      changed: () => this.#wakeUp(),
      lackToWake: listeners.lackToWake,
    });
    this.#isGoingDown = listeners.isGoingDown;
    this.lastSteps = new LastSteps(this.#container, {
      currentStep: this.#currentStep,
      sleeping: this.#sleeping,
      desired: () => this.#desired,
      changed: () => this.#wakeUp(),
    });
    this.#account = new MigrationAccount(this.#container);
    const isOurs = (): boolean => belongsHere(this.#desired, this.#container.record);
    this.#briefFreeze = new BriefFreeze(this.#container, isOurs);
    this.#fenceRecovery = new FenceRecovery(this.#container, this.#currentStep, {
      isOurs,
      isToGo: () => this.#nextStep().kind === "remove",
    });
    this.#amending = new Amending(this.#container);
    this.#finishing = new Finishing(this.#container, this.#lifecycle);
    this.#watchdog = new Watchdog(this.#container, this.#currentStep);
    this.#loop = this.#run();
  }

  get id(): string {
    return this.#container.id;
  }

  get runtime(): ContainerRuntime {
    return this.#container.runtime;
  }

  get record(): ContainerRecord | undefined {
    return this.#container.record;
  }

  /** Whether this host has no trace of the container and no orders for it. */
  get isGone(): boolean {
    return (
      this.#container.record === undefined &&
      this.#desired === undefined &&
      this.#currentStep.step.kind === "none"
    );
  }

  /** Removes the container, and keeps its files only if they hold data. */
  discard(by: "job" | "user"): void {
    this.#discardedBy = by;
    this.setDesired(undefined);
  }

  setDesired(desired: DesiredAllocation | undefined): void {
    if (desired !== undefined) this.#discardedBy = undefined;
    this.#desired = desired;
    if (!this.#ordered) this.#account.failUnfinished(desired);
    this.#ordered = true;
    this.#currentStep.follow(desired);
    this.#account.expect(desired);
    this.#departure.expect(desired?.role === Role.SOURCE ? desired.migration : undefined);
    this.#checkpointing.expect(desired?.checkpoint);
    this.#arrival.follow(desired);
    if (this.#currentStep.step.kind !== "copy") this.#serve();
    this.#wakeUp();
  }

  /** In a post-copy migration, sends the target the memory that it asks for, from the frozen container. */
  #serve(): void {
    const order = this.#desired?.role === Role.SOURCE ? this.#desired.migration : undefined;
    if (!this.#departure.servesFor(order)) return;
    this.#departure.serve(
      order,
      () => this.#account.progress ?? this.#account.begin(order.id, Role.SOURCE, MigrationPhase.DUMPED),
    );
  }

  /** Call this when the shim has seen the container's init process end. */
  onExit(initPid: number, exitCode: number): void {
    if (this.#lifecycle.onExit(initPid, exitCode)) this.#wakeUp();
  }

  /** Checks whether the container is still alive. Cheap; called regularly. */
  check(): void {
    this.#container.catchUp();
    this.#idle.look();
    if (this.#ordered) this.#watchdog.look(this.#desired);
    if (this.#finishing.isDue || this.#amending.failureOf(this.#desired?.spec) !== undefined) this.#wakeUp();
    const { record, status } = this.#container;
    if (record !== undefined && "init" in record.status) this.runtime.storage.probe(record.spec);
    const isNeeded =
      status?.kind === "running" ||
      (status?.kind === "frozen" && this.#departure.servesFor(this.#desired?.migration));
    if ((isNeeded && !this.runtime.isRunning(status.init)) || this.#sleeping.isRestless) this.#wakeUp();
  }

  /** Resolves when the container is asleep, and that is on the disk. Rejects with the reason why it still runs. */
  sleep(cause: SleepCause): Promise<void> {
    return this.#sleeping.askToSleep(cause);
  }

  /** Resolves when the container runs; at once unless it is asleep or falling asleep. Rejects if it never will here. */
  wake(cause: WakeCause): Promise<void> {
    this.#idle.noteUse();
    return this.#sleeping.askToWake(cause);
  }

  /** Whether the container sleeps, and is not being woken. */
  get isDormant(): boolean {
    return this.#sleeping.isDormant;
  }

  get isFallingAsleep(): boolean {
    return this.#currentStep.step.kind === "sleep";
  }

  /** Pid of the init process if the container runs and is not about to be frozen; otherwise undefined. */
  get livingInit(): number | undefined {
    const { isPaused, status } = this.#container;
    return status?.kind === "running" && !isPaused && !this.#currentStep.freezes
      ? status.init.pid
      : undefined;
  }

  sight(findingsOf: (id: string, initPid: number) => Findings | undefined): Sight | undefined {
    const { record } = this.#container;
    if (record === undefined) return undefined;
    const { status } = record;
    // Inspection findings stay valid during a rehearsal, although the status is not "running" then.
    const isHere = status.kind === "running" || ["rehearse", "sleep"].includes(this.#currentStep.step.kind);
    const findings =
      isHere && "init" in status && status.init ? findingsOf(this.id, status.init.pid) : undefined;
    const { silent } = this.runtime.storage;
    const obstacles = [
      ...(silent === undefined ? [] : [silentStorageBlocker(silent)]),
      ...(isHere ? this.#rehearsing.obstacles : []),
    ];
    const nowMs = Date.now();
    const inMs = restartInMs(record, this.#desired, nowMs);
    return {
      seen: {
        ...observe(record, this.#currentStep.step, findings, obstacles),
        restartInMs: inMs,
        ...this.#troubles(),
        sleep: this.#sleeping.report(this.#idle.idleSinceMs),
      },
      restartAtMs: inMs === 0 ? 0 : nowMs + inMs,
      use: () => ({
        ...usageOf(status, this.runtime.cgroup),
        diskUsedBytes: this.runtime.disk.usedBytes(),
        healthOutput: status.kind === "running" ? this.#health.output : "",
        memoryKills: this.#kills.note(this.runtime.cgroup.outOfMemoryKills()),
      }),
    };
  }

  #troubles(): Pick<Seen, "settingsFailure" | "settingsPending" | "warning"> {
    const { overdue } = this.#watchdog;
    const settingsPending = this.#amending.isPending(this.#desired?.spec);
    const failure = settingsPending ? this.#amending.failureOf(this.#desired?.spec) : undefined;
    const isInTheWay = settingsPending && !["none", "amend"].includes(this.#currentStep.step.kind);
    const [warning, settingsFailure] = [
      overdue ?? this.#finishing.warning ?? (failure && `runs without a setting of its update: ${failure}`),
      failure ?? (isInTheWay ? overdue && `it ${overdue}` : undefined),
    ].map((text) => text && shorten(text, LONGEST_WORDS));
    return { settingsFailure, settingsPending, warning };
  }

  /**
   * When the container's dump is to be rehearsed, by performance.now(). Infinity means that the result is
   * known, or that a rehearsal is not possible now.
   */
  get rehearsalDueAtMs(): number {
    return this.#mayRehearse ? this.#rehearsing.dueAtMs : Infinity;
  }

  /**
   * Rehearses the container's dump.
   *
   * @param budgetMs longest time for which the container may be frozen; 0 means the usual limit
   */
  async rehearse(budgetMs: number): Promise<RehearsalOutcome> {
    if (!this.#mayRehearse) return { kind: "put-off", why: "another step is in progress" };
    const outcome = this.#rehearsing.ask(budgetMs);
    this.#wakeUp();
    return await outcome;
  }

  /** Resolves when no rehearsal is under way. Until then, the record may say that the container is frozen. */
  get rehearsed(): Promise<unknown> {
    return this.#rehearsing.over;
  }

  get #mayRehearse(): boolean {
    return (
      this.#container.status?.kind === "running" &&
      this.#ordered &&
      !this.#closed &&
      !this.#isGoingDown() &&
      !this.#container.host.fence.isClosed &&
      this.runtime.storage.silent === undefined &&
      isLeftAlone(this.#desired, this.#observed())
    );
  }

  /** Runs an errand after the present step. Resolves with the milliseconds for which the container was frozen. */
  runErrand(errand: Errand, signal: AbortSignal): Promise<number> {
    const done = this.#errands.ask(errand, signal);
    this.#wakeUp();
    return done;
  }

  /** Runs `work` while the container cannot write: it is frozen, or has no processes. */
  async whileStill(work: () => Promise<void>): Promise<void> {
    // "copy" is allowed: a move freezes the container only at its end, and updates the record first.
    if (!["none", "wait", "copy", "listen"].includes(this.#currentStep.step.kind))
      throw new GodwitError("unavailable", "its container is being started, stopped or frozen");
    await this.#briefFreeze.around(work);
  }

  /** Whether a step other than a rehearsal is running, and is not blocked on shared storage. */
  get isBusy(): boolean {
    const { kind } = this.#currentStep.step;
    return !["none", "wait", "rehearse"].includes(kind) && this.runtime.storage.silent === undefined;
  }

  get checkpointReport(): CheckpointReport | undefined {
    return this.#checkpointing.report;
  }

  migrationReport(): MigrationReport | undefined {
    return this.#account.report(this.#desired, this.#arrival);
  }

  /** Stops the loop; the container keeps running. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#departure[Symbol.dispose]();
    this.#checkpointing[Symbol.dispose]();
    this.#sleeping.close();
    this.#currentStep.giveUp(new GodwitError("cancelled", "the agent is stopping"));
    this.#wakeUp();
    await Promise.all([this.#arrival.close(), this.#departure.endService(), this.#health.close()]);
    await this.#loop;
    this.#idle[Symbol.dispose]();
    // The last step may have left a sleeper listening.
    this.#sleeping.close();
  }

  #wakeUp(): void {
    if (!this.#closed) this.#sleeping.follow(this.#desired);
    // A sleeper that waits for its turn to be prepared gives that up for any other step.
    if (this.#currentStep.step.kind === "prepare-wake" && this.#nextStep().kind !== "prepare-wake")
      this.#currentStep.abort(new GodwitError("cancelled", "the container is needed"));
    // A sleeper's move gives way if somebody has waited too long for the container.
    if (this.#currentStep.step.kind === "copy" && this.isDormant && this.#nextStep().kind === "wake")
      this.#currentStep.abort(new GodwitError("cancelled", "the container is needed, and wakes where it is"));
    // A rehearsal gives way to any other order.
    if (this.#currentStep.step.kind === "rehearse" && !isLeftAlone(this.#desired, this.#observed()))
      this.#currentStep.abort(new GodwitError("cancelled", "other orders for the container have arrived"));
    if (this.#closed || !allowsErrand(this.#desired, this.record)) {
      this.#errands.refuseAll(
        this.#closed || !this.#ordered ? "its agent is restarting; try again" : OTHER_ORDERS,
      );
      if (this.#currentStep.step.kind === "errand")
        this.#currentStep.abort(new GodwitError("refused", OTHER_ORDERS));
    }
    this.#wake.resolve();
  }

  async #run(): Promise<void> {
    await this.#adopt();
    while (!this.#closed) {
      this.#wake = Promise.withResolvers();
      try {
        if (this.runtime.storage.silent !== undefined && this.#nextStep().kind === "remove")
          await this.runtime.abandon();
        await this.#lifecycle.noticeExit();
        while (this.#briefFreeze.over !== undefined) await this.#briefFreeze.over;
        this.#sleeping.follow(this.#desired);
        const step = this.#nextStep();
        // A stop thaws the container itself, and goes on if that fails.
        if (step.kind !== "stop") this.#fenceRecovery.thawIfHeld();
        this.#group.follow(this.#desired, step);
        if (step.kind !== "rehearse") this.#rehearsing.putOff("another step is in progress");
        if (step.kind === "none" || step.kind === "wait") this.#watchdog.failure = undefined;
        if (step.kind === "none") {
          await this.#wake.promise;
          continue;
        }
        if (step.kind === "wait") {
          await Promise.race([
            this.#wake.promise,
            delay(Math.max(1, step.untilMs - Date.now()), undefined, { ref: false }),
          ]);
          continue;
        }
        this.#begin(step);
        await this.#take(step);
        this.#watchdog.failure = undefined;
      } catch (error) {
        this.#watchdog.failure = GodwitError.from(error).message;
        this.#container.logger.warn(
          { err: error, step: this.#currentStep.step.kind },
          "a step failed; trying again",
        );
        // Use a new promise, so that an earlier wake-up does not cut the retry delay short.
        this.#wake = Promise.withResolvers();
        await Promise.race([this.#wake.promise, delay(RETRY_MS, undefined, { ref: false })]);
      } finally {
        this.#currentStep.end();
        this.#container.changed();
      }
    }
    this.#rehearsing.putOff("the agent is stopping");
  }

  /** Call this before the host's fence is lifted. */
  unplugUnlessOurs(): Promise<void> {
    return this.#fenceRecovery.unplugUnlessOurs();
  }

  /** Call this when the host's fence has been lifted. Returns whether the container runs again. */
  resume(): boolean {
    this.runtime.cgroup.isHeld = false;
    try {
      return this.#fenceRecovery.resume();
    } catch (error) {
      // The host's other containers must be thawed all the same. The loop tries this one again.
      this.#container.logger.error({ err: error }, "could not thaw the container");
      return false;
    } finally {
      this.#wakeUp();
    }
  }

  #nextStep(): Step {
    return this.#isGoingDown() ? this.lastSteps.insteadOf(this.#usualStep()) : this.#usualStep();
  }

  #usualStep(): Step {
    if (this.#container.host.fence.isClosed) return { kind: "none" };
    if (!this.#ordered) {
      const status = this.#container.record?.status;
      if (this.#sleeping.isLeftListening) return { kind: "listen" };
      return status?.kind === "frozen" && mayResumeAlone(status) ? { kind: "thaw" } : { kind: "none" };
    }
    const step = nextStep(this.#desired, this.#observed());
    if (this.#errands.isAsked && (step.kind === "none" || step.kind === "wait")) return { kind: "errand" };
    if (step.kind === "none" && this.#finishing.isDue && belongsHere(this.#desired, this.record))
      return { kind: "finish" };
    if (step.kind === "none" && this.#sleeping.isDue(this.#desired, this.#idle.isChecking))
      return { kind: "sleep" };
    if (step.kind === "none" && this.#sleeping.needsPreparing(this.#desired)) return { kind: "prepare-wake" };
    const isRehearsed = step.kind === "none" && this.#rehearsing.isAsked && this.#mayRehearse;
    return isRehearsed ? { kind: "rehearse" } : step;
  }

  #observed(): Observation {
    return {
      record: this.#container.record,
      begunCheckpoint: this.#checkpointing.begun,
      sentMigration: this.#account.sent,
      failedMigrations: this.#account.failed,
      isAmendmentPutOff: this.#amending.isPutOff(this.#desired?.spec),
      sleeper: this.#sleeping.observed(),
      nowMs: Date.now(),
    };
  }

  #begin(step: Step): void {
    this.#currentStep.begin(step);
    this.#container.logger.info({ step: step.kind }, "step");
    // The orders may have changed since nextStep read them.
    if (this.#ordered) this.setDesired(this.#desired);
  }

  async #take(step: Step): Promise<void> {
    switch (step.kind) {
      case "start":
        // After a move or a restore from a checkpoint, the container may run already although its record does
        // not say so.
        if (await this.#arrival.adopt()) return;
        await this.#group.awaitOthers(this.#currentStep.signal);
        await this.#lifecycle.start(this.#wanted(), this.#sharers, this.#currentStep.signal);
        return this.#account.startedAfterSwitch(this.#desired);
      case "stop":
        if (this.lastSteps.stopsBecause !== undefined && this.#container.status?.kind === "running")
          return await this.#lifecycle.stopForShutdown(this.lastSteps.stopsBecause, this.#currentStep.signal);
        return await this.#lifecycle.stop(
          this.#currentStep.signal,
          isKilled(this.#desired),
          this.#desired?.stopDelayMs,
        );
      case "pause":
        return await this.#lifecycle.pause(this.#currentStep.signal);
      case "unpause":
        this.#container.setPaused(false);
        return this.#fenceRecovery.thawIfHeld();
      case "remove":
        return await this.#remove();
      case "checkpoint": {
        const order = this.#desired?.checkpoint;
        if (order?.id !== step.checkpointId) return;
        await this.#arrival.settled;
        return await this.#checkpointing.take(order, this.#currentStep.signal);
      }
      case "rehearse":
        return await this.#rehearsing.take(this.#currentStep.signal);
      case "errand":
        return await this.#errands.take(this.#currentStep.signal);
      case "sleep":
        // Behind a closed fence, only the orders of a leader may let the container run again.
        return await this.#sleeping.fallAsleep(this.#wanted(), this.#currentStep.signal, async () => {
          if (!this.#container.host.fence.isClosed) await this.#thaw();
        });
      case "settle-asleep":
        // Wait first: once this sleeper has settled, its group counts as having run here.
        await this.#group.awaitOthers(this.#currentStep.signal);
        this.#sleeping.sleeper.settle();
        return this.#account.startedAfterSwitch(this.#desired);
      case "listen":
        return await this.#sleeping.sleeper.listen();
      case "prepare-wake":
        return await this.#sleeping.sleeper.prepare(this.#currentStep.signal);
      case "wake":
        return await this.#sleeping.wake(this.#wanted(), this.#currentStep.signal);
      case "restore": {
        const wanted = this.#wanted();
        if (wanted.restore === undefined) return;
        return await this.#arrival.restore(wanted, wanted.restore, this.#currentStep.signal);
      }
      case "copy":
        return await this.#copy(step.migrationId);
      case "thaw":
        return await this.#thaw();
      case "finish":
        return await this.#finishing.take();
      case "receive":
        return await this.#arrival.receive(
          this.#wanted(),
          this.#arrivalOrder(step.migrationId, MigrationPhase.PREPARING),
        );
      case "resume":
        return await this.#arrival.resume(
          this.#arrivalOrder(step.migrationId, MigrationPhase.RECEIVING),
          this.#group,
        );
      case "give-up":
        return await this.#lifecycle.giveUp(this.#health.output, this.#currentStep.signal);
      case "amend":
        return await this.#amending.take(this.#wanted().spec ?? ContainerSpec.fromPartial({}));
      case "settle":
        return this.#container.setStatus({
          kind: "stopped",
          exitCode: step.exitCode,
          failed: false,
          message: "",
          startAtMs: 0,
        });
      case "inherit":
        return this.#container.inherit(this.#wanted().epoch);
      case "none":
      case "wait":
        return;
    }
  }

  /** Takes over what an earlier agent of this host left running. */
  async #adopt(): Promise<void> {
    const { record, status } = this.#container;
    const takeOver = async (): Promise<void> => {
      if (record !== undefined && status?.kind === "running" && this.runtime.isRunning(status.init)) {
        await attemptAll([
          () => this.runtime.reattachOutput(record, status.init),
          // If the container is frozen, the leader's first orders tell whether it may run. Its usual CPU limit
          // is set again: a move that ended with the earlier agent may have lowered it.
          () => this.runtime.cgroup.limitCpu(record.spec.limits?.cpuMillis ?? 0),
          () => this.#arrival.dropImage(),
        ]);
      } else if (sleepOf(status) !== undefined) await this.#sleeping.sleeper.recover();
      else await this.#arrival.adopt();
    };
    const hasProcesses = status?.kind === "running" || status?.kind === "frozen";
    try {
      await attemptAll([
        () => this.runtime.disk.exists && this.runtime.disk.mount(),
        takeOver,
        () => this.#arrival.follow(this.#desired),
        // The earlier agent may have died during a freeze, for which it had lifted the limits of I/O.
        () => record && hasProcesses && this.runtime.applyOwnLimits(record.spec),
        () => this.runtime.removeProbes(),
      ]);
    } catch (error) {
      this.#container.logger.error(
        { err: error },
        "could not completely take over a container from the previous agent",
      );
    }
    this.#container.changed();
  }

  async #remove(): Promise<void> {
    // Clients that follow the container's log get the rest of it first.
    await this.#leaves(this.#desired?.role === Role.RELEASED ? "moved" : "removed");
    await this.#departure.endService();
    const { host, status } = this.#container;
    const wasOwner = status !== undefined && status.kind !== "restoring";
    // Only a user's removal ends the connections here. Those of any other copy have moved, or were severed long ago.
    const isEnding =
      this.#discardedBy !== undefined &&
      status?.kind === "running" &&
      this.runtime.storage.silent === undefined;
    if (isEnding) await this.runtime.killAndDeliver(0);
    await this.#keepFiles();
    await this.runtime.remove();
    this.#container.forget();
    // If a host misses this message, it keeps the container's memory pages until they expire.
    if (this.#desired === undefined && wasOwner) host.connection.publish(CONTAINER_GONE_SUBJECT, this.id);
    this.#departure.gone(this.#desired?.role === Role.RELEASED ? this.#desired.migration?.id : undefined);
  }

  /** Saves the container's files as a kept copy, unless another host has them too, or they are discarded and hold no data. */
  async #keepFiles(): Promise<void> {
    const { host, record } = this.#container;
    if (record === undefined) return;
    const { image, spec, status } = record;
    // With --rm, the user has asked for the data to go too.
    const data = spec.autoRemove === true ? [] : unmountedVolumes(spec, image);
    if (this.#discardedBy !== undefined && data.length === 0) return;
    const hasRunHere = status.kind !== "restoring" || status.stage === "ran";
    if (this.#desired?.role === Role.RELEASED || !hasRunHere) return;
    await this.runtime.tearDown();
    await host.kept.keep(record, this.runtime.paths, { data, ofJob: this.#discardedBy === "job" });
  }

  async #copy(migrationId: string): Promise<void> {
    const order = this.#desired?.migration;
    if (order === undefined) return;
    const progress = this.#account.begin(migrationId, Role.SOURCE, MigrationPhase.COPYING);
    try {
      await this.#departure.recordIfMissing(this.#wanted());
      if (order.stoppedWith !== undefined && !staysStopped(this.#wanted(), this.record))
        throw new GodwitError(
          "refused",
          this.record === undefined ? NEVER_RAN : "the container is being started",
        );
      // The target would restore the processes with other ids than they have.
      if (
        order.mode !== MigrationMode.COLD &&
        isIsolated(this.record?.spec) !== isIsolated(this.#wanted().spec)
      )
        throw new GodwitError("refused", "the container is about to restart with other user ids");
      await this.#arrival.settled;
      await this.#departure.copy(order, progress, this.#currentStep.signal);
      this.#serve();
    } catch (error) {
      const failure = GodwitError.from(error);
      this.#container.logger.warn({ err: error, migration: migrationId }, "the copy failed");
      try {
        // If the container has exited, report that and its exit code to the leader before the failed copy.
        await this.#lifecycle.noticeExit();
        // Only a dump that was sent completely can be restored elsewhere. Otherwise the container runs on
        // here at once.
        const { status } = this.#container;
        if (status?.kind === "frozen" && mayResumeAlone(status)) {
          await this.#thaw();
          // Only a refusal by CRIU itself counts against later moves. A move that failed because of its
          // blackout budget, or because of the rules for post-copy, says nothing about them.
          if (failure instanceof DumpRefused) this.#rehearsing.refusedInMove(failure.message);
        }
      } finally {
        progress.fail(failure);
      }
    }
  }

  async #thaw(): Promise<void> {
    const record = this.#container.record;
    if (record?.status.kind !== "frozen") return;
    const { migrationId } = record.status;
    await this.#departure.endService();
    const isWanted = (): boolean =>
      !this.#ordered || nextStep(this.#desired, this.#observed()).kind !== "remove";
    const running = await thaw(this.runtime, record, { isWanted });
    if (running === undefined) return;
    this.#container.found(running);
    // If an agent died during a copy, its dump is still here, and nobody else would remove it.
    this.#arrival.dropImage();
    // An agent that was restarted during the copy has lost the stream, so the move cannot continue.
    if (
      this.#currentStep.step.kind === "thaw" &&
      this.#desired?.migration?.id === migrationId &&
      this.#desired.role === Role.SOURCE
    ) {
      this.#account
        .begin(migrationId, Role.SOURCE, MigrationPhase.COPYING)
        .fail(new GodwitError("unavailable", "the source's agent restarted during the copy"));
    }
    this.#departure.stayed();
  }

  #arrivalOrder(migrationId: string, phase: MigrationPhase): IncomingOrder {
    return {
      migrationId,
      progress: this.#account.begin(migrationId, Role.TARGET, phase),
      signal: this.#currentStep.signal,
      switched: () => this.#currentStep.switched(this.#desired),
    };
  }

  #wanted(): DesiredAllocation {
    if (this.#desired === undefined)
      throw new GodwitError("cancelled", "the container is no longer wanted here");
    return this.#desired;
  }
}
