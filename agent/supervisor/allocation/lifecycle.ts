/** Starts and stops a container, and notices when it ends. */

import { setTimeout as delay } from "node:timers/promises";

import { attemptAll, faultOf } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { DesiredAllocation } from "../../../proto/gen/godwit/v1/agent.ts";
import { RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { STOPPED_FOR_SHUTDOWN } from "../../../proto/contract/leaving.ts";
import { LATE_GRACE_MS, stopGraceMs } from "../../../proto/contract/stop-grace.ts";
import type { ContainerRecord, InitProcess } from "../../model/record.ts";
import { hasRecovered, isRestarted, restartDelayMs, wouldRepeat } from "../../model/restart-policy.ts";
import type { RecordedContainer } from "./container.ts";
import { exitCodeFrom } from "./exit-code.ts";
import type { KillWatch } from "./memory-kills.ts";
import type { Sharers } from "./sharers.ts";

/** Exit code of a process that was ended by SIGKILL. */
const KILLED = 128 + 9;

/** The ordinary part of a container's life, without moves and checkpoints. */
export class Lifecycle {
  readonly #container: RecordedContainer;
  readonly #kills: KillWatch;
  /** Exit codes reported by the shim, by the pid of the init process. */
  readonly #exits = new Map<number, number>();

  constructor(container: RecordedContainer, kills: KillWatch) {
    this.#container = container;
    this.#kills = kills;
  }

  /** Returns whether this was the container's present init process. */
  onExit(initPid: number, exitCode: number): boolean {
    const { status } = this.#container;
    if (status === undefined || !("init" in status) || status.init?.pid !== initPid) return false;
    this.#exits.set(initPid, exitCode);
    return true;
  }

  async noticeExit(): Promise<void> {
    const { record, status, runtime } = this.#container;
    if (record === undefined || (status?.kind !== "running" && status?.kind !== "frozen")) return;
    if (runtime.isRunning(status.init)) return;
    const exitCode = await this.#exitCode(status.init.pid);
    this.#kills.note(runtime.cgroup.outOfMemoryKills());
    const message = this.#whyEnded(exitCode);
    // A slow client must not hold up a restart. No order can cut this wait short, so a long grace period does not count.
    const withinMs = isRestarted(record.spec, exitCode ?? -1)
      ? 0
      : Math.min(stopGraceMs(record.spec), LATE_GRACE_MS);
    if (status.kind === "running") await runtime.killAndDeliver(withinMs);
    const unfinished = await this.cleanUp();
    // The container's next cgroup counts OOM kills from 0 again.
    this.#kills.note(0);
    this.#noticeRecovery(status.startedAtMs);
    this.#container.found({
      kind: "stopped",
      exitCode: exitCode ?? -1,
      failed: false,
      message,
      startAtMs: this.#startAgainAtMs(),
      unfinished,
    });
  }

  #whyEnded(exitCode: number | undefined): string {
    const { endedBecause, runtime } = this.#container;
    if (endedBecause !== "") return endedBecause;
    if (exitCode !== 0 && runtime.cgroup.outOfMemoryKills() > 0)
      return (exitCode ?? KILLED) === KILLED
        ? "killed: over its memory limit"
        : "the kernel had killed a process of it: out of memory";
    return exitCode === undefined ? "ended, exit code unknown" : "";
  }

  async start(desired: DesiredAllocation, sharers: Sharers, signal: AbortSignal): Promise<void> {
    const { runtime, logger } = this.#container;
    const previous = this.#container.record;
    if (previous !== undefined && wouldRepeat(desired, previous)) return await this.#endInterrupted(previous);
    if (previous === undefined && (desired.hasRun === true || desired.paused === true))
      return await this.#endLost(desired);
    const again = previous?.status.kind === "stopped";
    // An earlier agent died while it was stopping the container.
    if (previous?.status.kind === "halted" && runtime.isRunning(previous.status.init))
      await runtime.halt(previous, previous.status.init, signal);
    // A restart that a user asked for resets the backoff.
    const isWanted = desired.restartGeneration > (previous?.restartGeneration ?? 0);
    const record = this.#container.begin(desired, {
      restarts: (previous?.restarts ?? 0) + (again ? 1 : 0),
      recentRestarts: isWanted ? 0 : (previous?.recentRestarts ?? 0) + (again ? 1 : 0),
    });
    try {
      await runtime.makeFolders();
      this.#container.setStatus({ kind: "starting" });
      if (desired.keptCopy !== "") this.#container.host.kept.giveBack(desired.keptCopy, runtime.paths);
      await sharers.admit(record, signal, (name) => {
        runtime.startStage = `waiting for ${name} to wake, which depends on files of a volume that they share`;
      });
      const init = await runtime.create(record, signal);
      signal.throwIfAborted();
      const runsOnce = record.spec.restart === RestartPolicy.NEVER;
      if (runsOnce) this.#container.setStatus({ kind: "starting", init });
      // Neither other orders nor a full disk may end a program that gets no second start.
      await runtime.begin(record, init, runsOnce ? new AbortController().signal : signal);
      const running = { kind: "running", init, startedAtMs: Date.now() } as const;
      if (runsOnce) this.#container.found(running);
      else this.#container.setStatus(running);
    } catch (error) {
      const failure = GodwitError.from(error);
      logger.warn({ err: failure }, "the container could not be started");
      const unfinished = await this.cleanUp();
      // The container is no longer wanted, or the agent stops. That is not a failure: the container starts
      // again if it is still wanted.
      const { status } = this.#container;
      const mayHaveRun = status?.kind === "starting" && status.init !== undefined;
      if (signal.aborted && !mayHaveRun) return;
      this.#container.found({
        kind: "stopped",
        exitCode: 127,
        failed: !mayHaveRun,
        message: failure.message,
        unfinished,
        startAtMs: this.#startAgainAtMs(),
      });
    }
  }

  /** Records the end of a container whose start or restore was cut short, and whose program may have run. */
  async #endInterrupted({ status }: ContainerRecord): Promise<void> {
    const init = "init" in status ? status.init : undefined;
    const hasEnded = init !== undefined && !this.#container.runtime.isRunning(init);
    const exitCode = (hasEnded ? await this.#exitCode(init.pid) : undefined) ?? -1;
    const unfinished = await this.cleanUp();
    const message = "ended: its start was interrupted, and its program may have run";
    this.#container.found({ kind: "stopped", exitCode, failed: false, message, startAtMs: 0, unfinished });
  }

  /** Records the end of a container that this host has lost with its disk, and that only a user may start again. */
  async #endLost(desired: DesiredAllocation): Promise<void> {
    this.#container.begin(desired, { restarts: 0 });
    await this.#container.runtime.makeFolders();
    const message = "ended: its host has lost its files";
    this.#container.found({ kind: "stopped", exitCode: -1, failed: false, message, startAtMs: 0 });
  }

  /** The pause is recorded last, because the report then tells the user that nothing runs any more. */
  async pause(signal: AbortSignal): Promise<void> {
    await this.#container.runtime.cgroup.freeze(signal);
    this.#container.setPaused(true);
  }

  /** @param kills whether the processes get SIGKILL at once, without the stop signal */
  async stop(signal: AbortSignal, kills: boolean, delayMs = 0): Promise<void> {
    const { record, runtime } = this.#container;
    const status = record?.status;
    if (record === undefined || status === undefined) return;
    let exitCode = 0;
    if (status.kind === "running" || status.kind === "halted") {
      if (kills) await runtime.cgroup.killAll();
      else if (delayMs > 0) await delay(delayMs, undefined, { signal });
      if (this.#container.isPaused) this.#container.setPaused(false);
      exitCode = (await this.#end(record, status.init, signal)) ?? (kills ? KILLED : 0);
    }
    // A sleeper has got no stop signal.
    if (status.kind === "asleep") exitCode = KILLED;
    const unfinished = await this.cleanUp();
    this.#container.recover();
    this.#container.found({
      kind: "stopped",
      exitCode,
      failed: false,
      message: "stopped",
      startAtMs: 0,
      unfinished,
    });
  }

  /** Stops a container that cannot be saved. It starts again after the boot, unless it is paused or must never be restarted. */
  async stopForShutdown(why: string, signal: AbortSignal): Promise<void> {
    const { host, logger, record, runtime } = this.#container;
    if (record?.status.kind !== "running") return;
    logger.warn({ why }, "stopping the container, because it cannot be saved");
    // Behind a closed fence or in a pause it must not run, not even for its stop signal.
    if (host.fence.isClosed || this.#container.isPaused) await runtime.cgroup.killAll();
    if (this.#container.isPaused) this.#container.setPaused(false);
    const exitCode = (await this.#end(record, record.status.init, signal)) ?? KILLED;
    const unfinished = await this.cleanUp();
    const failed = record.spec.restart !== RestartPolicy.NEVER && !isRestarted(record.spec, exitCode);
    this.#container.recover();
    this.#container.found({
      kind: "stopped",
      exitCode,
      failed,
      message: STOPPED_FOR_SHUTDOWN + why,
      unfinished,
      startAtMs: 0,
    });
  }

  /** Stops an unhealthy container, so that it is restarted as if it had failed by itself. */
  async giveUp(why: string, signal: AbortSignal): Promise<void> {
    const { logger, record } = this.#container;
    if (record?.status.kind !== "running") return;
    const { init, startedAtMs } = record.status;
    logger.warn({ why }, "restarting the unhealthy container");
    const exitCode = (await this.#end(record, init, signal)) ?? -1;
    const unfinished = await this.cleanUp();
    this.#noticeRecovery(startedAtMs);
    this.#container.found({
      kind: "stopped",
      exitCode,
      failed: true,
      message: `unhealthy: ${why}`,
      unfinished,
      startAtMs: this.#startAgainAtMs(),
    });
  }

  /** Ends the processes and returns their exit code, which the shim forgets in the clean-up. */
  async #end(record: ContainerRecord, init: InitProcess, signal: AbortSignal): Promise<number | undefined> {
    await this.#container.runtime.halt(record, init, signal);
    return await this.#exitCode(init.pid).catch((err: unknown) => {
      this.#container.logger.warn({ err }, "could not learn the exit code of the stopped container");
      return -1;
    });
  }

  /**
   * Tears the container down, and returns why a part of that has failed. The container counts as stopped all the same,
   * so this throws only if one of its processes is left.
   */
  async cleanUp(): Promise<string | undefined> {
    const { runtime } = this.#container;
    const fault = await faultOf(
      attemptAll([() => runtime.tearDown(), () => runtime.sleeper.forget(), () => runtime.dropSleep()]),
    );
    if (fault !== undefined && runtime.cgroup.isPopulated) throw new GodwitError("internal", fault);
    return fault;
  }

  #noticeRecovery(startedAtMs: number): void {
    const backoff = this.#container.record?.spec.backoff;
    if (hasRecovered(Date.now() - startedAtMs, backoff)) this.#container.recover();
  }

  #startAgainAtMs(): number {
    const { record } = this.#container;
    return Date.now() + restartDelayMs(record?.recentRestarts ?? 0, record?.spec.backoff);
  }

  async #exitCode(initPid: number): Promise<number | undefined> {
    const reported = this.#exits.get(initPid);
    this.#exits.clear();
    return reported ?? (await exitCodeFrom(this.#container.host.shim, this.#container.id, initPid));
  }
}
