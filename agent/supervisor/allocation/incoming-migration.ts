/** Brings a container to this host, from another host or from a checkpoint. */

import { setTimeout as delay } from "node:timers/promises";

import { attemptAll, faultOf } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import {
  type DesiredAllocation,
  type MigrationOrder,
  MigrationPhase,
  Role,
} from "../../../proto/gen/godwit/v1/agent.ts";
import { NOT_RESTORED } from "../../../proto/contract/orders.ts";
import type { RestoreOrder } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import { restoreFromCheckpoint } from "../../checkpoints/restore.ts";
import { PageFetcher } from "../../migration/postcopy/page-fetcher.ts";
import { MigrationProgress } from "../../migration/progress.ts";
import { MigrationMode, RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { mayHaveResumed } from "../../criu/resumption.ts";
import { receiveStopped } from "../../migration/cold/cold-target.ts";
import {
  dropImage,
  isFilled,
  receiveFromSource,
  releaseNetwork,
  restoreAgain,
  stopFilling,
} from "../../migration/target/target.ts";
import type { TargetInputs } from "../../migration/target/restore-job.ts";
import { type InitProcess, lacksMemory } from "../../model/record.ts";
import type { RecordedContainer } from "./container.ts";
import { type GroupArrival, OVERTAKEN } from "./group-arrival.ts";
import type { Hold } from "../../runtime/network/packet-hold.ts";

/** A migration as a step on the target: what was ordered, and how it learns of the switch. */
export interface IncomingOrder {
  readonly migrationId: string;
  readonly progress: MigrationProgress;
  readonly signal: AbortSignal;
  readonly switched: () => Promise<void>;
}

/** After this many failed restores, the container is given back to its source. */
const RESTORE_TRIES = 3;
const AGAIN_MS = 1_000;
/** Delay before the container starts after a failed restore, so that the leader hears the reason first. */
const ANEW_AFTER_MS = 1_000;

/** Receives, restores and runs a container, and removes its dump when that is no longer needed. */
export class IncomingMigration {
  readonly #container: RecordedContainer;
  /** Whether a restore that was given up has been cleaned up. Only its record is left then. */
  isCleared = false;
  /** Number of restores in a row that failed after the switch. */
  #failures = 0;
  readonly #lifetime = new AbortController();
  #imageDrop: Promise<void> = Promise.resolve();
  /** Fetches the memory that follows the container in a post-copy migration. */
  #following: PageFetcher | undefined;
  /** Progress of a post-copy migration until all memory is here; undefined after a restart of the agent. */
  #progress: MigrationProgress | undefined;
  #isLost = false;

  constructor(container: RecordedContainer) {
    this.#container = container;
  }

  /** Resolves when the dump of an earlier incoming move is no longer in use and has been removed. */
  get settled(): Promise<void> {
    return this.#imageDrop;
  }

  async receive(desired: DesiredAllocation, order: IncomingOrder): Promise<void> {
    this.#container.begin(desired, { restarts: 0, health: desired.health });
    this.#failures = 0;
    this.#isLost = false;
    const { migration } = desired;
    try {
      if (migration === undefined) throw new GodwitError("internal", "a target without a migration");
      const following =
        migration.mode === MigrationMode.POSTCOPY ? this.#followingOf(migration, 0) : undefined;
      this.#following = following;
      const inputs = { ...this.#inputs(order), ...(following === undefined ? {} : { following }) };
      const receive = migration.mode === MigrationMode.COLD ? receiveStopped : receiveFromSource;
      const init = await receive(inputs, migration);
      if (init !== undefined) this.#runs(init, order.progress);
    } catch (error) {
      this.#container.logger.warn(
        { err: error, migration: order.migrationId },
        "the container could not be received",
      );
      // Nothing is deleted here. If the leader has switched already, the received dump is the only copy of
      // the container, and is restored again. If not, the orders after the abort say to remove it.
      if (await this.adopt()) this.#tell(order.progress);
      else {
        await this.#endFollowing();
        order.progress.fail(GodwitError.from(error));
      }
    }
  }

  /**
   * Restores the container from a checkpoint. If its memory cannot be restored, it is started with the files
   * of the checkpoint, as after a power cut. If these cannot be read either, it stays stopped, unless its
   * policy lets it restart from its image. The container's message says which.
   */
  async restore(desired: DesiredAllocation, order: RestoreOrder, signal: AbortSignal): Promise<void> {
    const { checkpointId } = order;
    const { id, logger, runtime } = this.#container;
    const past = { restarts: 0, health: desired.health };
    this.#container.begin(desired, past);
    const progress = new MigrationProgress(checkpointId, id, Role.OWNER, MigrationPhase.PREPARING);
    const switched = (): Promise<void> => Promise.resolve();
    try {
      const inputs = this.#inputs({ migrationId: checkpointId, progress, signal, switched });
      this.#runs(await restoreFromCheckpoint(inputs, order), undefined);
    } catch (error) {
      if (await this.adopt()) return;
      const failure = GodwitError.from(error);
      // The partial restore is removed, and then tried again.
      if (signal.aborted || failure.retryable) throw error;
      logger.error({ err: error, checkpoint: checkpointId }, "a checkpoint could not be restored");
      const { status } = this.#container;
      const hasFiles = status?.kind === "restoring" && status.stage === "received";
      await (hasFiles ? runtime.tearDown() : runtime.remove());
      this.#container.begin(desired, past);
      await runtime.makeFolders();
      const why = `checkpoint ${checkpointId} ${NOT_RESTORED}: ${failure.message}`;
      if (!hasFiles && order.needsFiles === true) {
        const message = `left stopped ("godwit restart" starts it from its image): ${why}`;
        this.#container.found({
          kind: "stopped",
          exitCode: 127,
          failed: true,
          message,
          startAtMs: 0,
          isHeld: true,
        });
        return;
      }
      this.#startsAnew(
        `restarted ${hasFiles ? "with the files of its checkpoint, without its memory" : "from its image"}: ${why}`,
      );
    }
  }

  #startsAnew(message: string): void {
    const startAtMs = Date.now() + ANEW_AFTER_MS;
    this.#container.found({ kind: "stopped", exitCode: 127, failed: true, message, startAtMs });
  }

  #followingOf(order: MigrationOrder, session: number): PageFetcher {
    const { host, runtime, changed } = this.#container;
    return new PageFetcher({ host, runtime, order, changed }, session);
  }

  async #endFollowing(): Promise<void> {
    const following = this.#following;
    this.#following = undefined;
    await following?.[Symbol.asyncDispose]();
  }

  /** Reports that the container runs, with or without all its memory. */
  #tell(progress: MigrationProgress): void {
    const { status } = this.#container;
    const isFilling = lacksMemory(status);
    if (isFilling) this.#progress = progress;
    progress.enter(isFilling ? MigrationPhase.FILLING : MigrationPhase.RUNNING);
  }

  get pageSession(): number {
    return this.#following?.session ?? 0;
  }

  /**
   * Fetches memory that is still on the source after a post-copy migration, also after a restart of this
   * agent. If the orders no longer name the migration, that memory is lost, and the container cannot run on.
   */
  follow(desired: DesiredAllocation | undefined): void {
    const { record, status } = this.#container;
    // A restore that was interrupted at its very end also counts: its tasks may be waiting for a page before
    // they run.
    const isBeginning = status?.kind === "restoring" && status.stage === "ran";
    if ((status?.kind !== "running" && !isBeginning) || status.following === undefined) return;
    if (desired?.role !== Role.OWNER || desired.epoch !== record?.epoch) return;
    const { migrationId, from } = status.following;
    const order = desired.migration;
    if (order?.id !== migrationId) {
      if (!isBeginning) this.#lose(from);
    } else if (this.#following === undefined) {
      this.#following = this.#followingOf(order, Date.now());
      this.#following.begin();
      this.#following.requestAll();
      this.#container.changed();
    }
  }

  #lose(from: string): void {
    if (this.#isLost) return;
    this.#isLost = true;
    this.#container.endedBecause = `killed: ${from} is gone for good, with memory that was not copied yet`;
    this.#container.logger.error({ why: this.#container.endedBecause }, "killing the container");
    const { runtime } = this.#container;
    void (async () => {
      try {
        await runtime.cgroup.killAll();
        stopFilling(runtime);
      } catch (error) {
        this.#isLost = false; // the next order tries again
        this.#container.logger.error(
          { err: error },
          "could not kill a container that lacks memory; the next order tries again",
        );
      }
    })();
  }

  /** Restores the container again after a crash or failure that came after the switch, from the complete dump. */
  async resume(order: IncomingOrder, group: GroupArrival): Promise<void> {
    const { status } = this.#container;
    if (status?.kind !== "restoring" || status.description === undefined) return;
    // The container may be running already, if only the steps after the restore failed.
    if (status.stage === "ran" && (await this.adopt())) {
      this.#tell(order.progress);
      return;
    }
    if (status.following !== undefined) {
      // The container has not run here, and the source has all its memory, so it can resume there without loss.
      await this.#giveUp(
        order,
        "it was interrupted before the container ran, with most of its memory still on the source",
      );
      return;
    }
    if (group.isOvertaken) {
      await this.#container.runtime.discardHalfRestored();
      await this.#container.runtime.tearDown();
      await dropImage(this.#container.runtime);
      if (this.#container.record?.spec.restart !== RestartPolicy.NEVER)
        return this.#startsAnew(`restarted with its files, without its memory: ${OVERTAKEN}`);
      const message = `ended without its memory: ${OVERTAKEN}`;
      return this.#container.found({ kind: "stopped", exitCode: 127, failed: false, message, startAtMs: 0 });
    }
    try {
      const switched = (): Promise<void> => order.switched().then(() => group.mayResume(order.signal));
      this.#runs(
        await restoreAgain(this.#inputs({ ...order, switched }), status.description),
        order.progress,
      );
    } catch (error) {
      if (await this.adopt()) {
        this.#tell(order.progress);
        return;
      }
      this.#failures += 1;
      const failure = GodwitError.from(error);
      if (order.signal.aborted || this.#failures < RESTORE_TRIES || group.isOvertaken) throw error;
      await this.#giveUp(order, failure.message);
    }
  }

  /**
   * Gives the container back to the source. It has not run here and, once the record says "given-up", never will, so
   * the source may thaw its frozen copy.
   */
  async #giveUp({ migrationId, progress }: IncomingOrder, failure: string): Promise<void> {
    this.#container.logger.error(
      { migration: migrationId, failure },
      "giving the container back to its source",
    );
    this.#container.setStatus({ kind: "restoring", migrationId, stage: "given-up", failure });
    await attemptAll([() => this.#endFollowing(), () => this.#clear()]);
    progress.giveUp(failure);
  }

  /**
   * Tears the container down, above all its address, which the source is about to announce. Only then is the source
   * told that the restore was given up.
   */
  async #clear(): Promise<void> {
    while (!this.#lifetime.signal.aborted) {
      try {
        await this.#container.runtime.tearDown();
        this.isCleared = true;
        this.#container.changed();
        return;
      } catch (error) {
        this.#container.logger.error(
          { err: error },
          "could not remove the container that was given up; trying again",
        );
        await delay(AGAIN_MS, undefined, { ref: false });
      }
    }
  }

  /**
   * Finds out what an interrupted restore has left. If the container runs, its record is updated, and this
   * returns true. Otherwise nothing of it has run, and the record says that the complete dump is here.
   */
  async adopt(): Promise<boolean> {
    const { status } = this.#container;
    if (status?.kind === "restoring" && status.stage === "given-up") await this.#clear();
    if (status?.kind !== "restoring" || status.stage !== "ran") return false;
    if (status.init !== undefined && (await this.adoptIfResumed(status.init))) return true;
    // CRIU ended before it let the container run, and the tasks that it created still wait for it.
    this.#container.setStatus({ kind: "restoring", migrationId: status.migrationId, stage: "received" });
    return false;
  }

  /** Records that the container runs, if a restore that nobody has watched to its end may have let it run. */
  async adoptIfResumed(init: InitProcess, hold?: Hold): Promise<boolean> {
    const { host, id, record, runtime } = this.#container;
    if (
      record === undefined ||
      !(await mayHaveResumed(runtime.paths.images, () => runtime.cgroup.processes()))
    )
      return false;
    let unfinished: string | undefined;
    // CRIU may have finished on its own, before these steps were taken. The container runs even if they fail.
    if (runtime.isRunning(init))
      unfinished = await faultOf(
        attemptAll([
          ["connect its network", async () => (await runtime.plug(record)).plugIn(hold)],
          () => host.runc.adoptInit(id, init.pid, init.startTicks, runtime.paths.rootfs),
          () => runtime.applyLimits(record.spec),
          ["connect its output", () => runtime.reattachOutput(record, init)],
        ]),
      );
    this.#runs(init, undefined, unfinished);
    return true;
  }

  /** Records that a sleeper runs again, and watches over the pager that may still be filling its memory. */
  woke(init: InitProcess): void {
    this.#runs(init, undefined);
  }

  /**
   * Removes the dump in the background: a restored container runs while its memory is still being filled from
   * it. Idempotent.
   */
  dropImage(): void {
    this.#imageDrop = this.#settleImage().catch((error: unknown) => {
      if (this.#lifetime.signal.aborted) return;
      this.#container.logger.warn({ err: error }, "could not remove a dump");
    });
  }

  async #settleImage(): Promise<void> {
    const { runtime, logger } = this.#container;
    await attemptAll([() => releaseNetwork(runtime, logger), () => this.#dropWhenFilled()]);
  }

  async #dropWhenFilled(): Promise<void> {
    const { runtime, logger } = this.#container;
    if (!(await isFilled(runtime, this.#lifetime.signal)) && !this.#isLost) {
      // The container has read no wrong data, since its accesses to the missing pages are still blocked. But
      // it can never run on.
      this.#container.endedBecause = runtime.hasSleepFiles
        ? "killed: its saved memory is damaged, or the process that filled it in after the wake died"
        : "killed: the process that filled its memory after the move died, and the missing pages are lost";
      logger.error({ why: this.#container.endedBecause }, "killing the container");
      await runtime.cgroup.killAll();
    }
    await this.#endFollowing();
    // Until the record has been written, only the dump's folder shows that the container has run.
    await this.#container.recorded(this.#lifetime.signal);
    await attemptAll([
      () => dropImage(runtime),
      // The container has woken from these files, or a sleep was interrupted. No sleep begins before this has ended.
      () => runtime.hasSleepFiles && runtime.dropSleep(),
      () => this.#isWhole(),
      () => runtime.warmCache(this.#container.record),
    ]);
  }

  /**
   * Records that nothing more is needed from the source, since all memory is in place or never will be. The
   * source frees its copy of the memory when the reports say so. But a restarted agent relies on the record
   * on disk: if that still named the source, the agent would kill the container because of lost memory. So
   * this is reported only once it is on disk.
   */
  async #isWhole(): Promise<void> {
    const { signal } = this.#lifetime;
    for (let tries = 0; lacksMemory(this.#container.status); tries += 1) {
      const { following: _, ...whole } = this.#container.status;
      try {
        this.#container.setStatus(whole);
      } catch (error) {
        if (tries === 0)
          this.#container.logger.warn(
            { err: error },
            "could not record that all of the container's memory has arrived; trying again",
          );
        await delay(AGAIN_MS, undefined, { signal, ref: false });
      }
    }
    this.#progress?.enter(MigrationPhase.RUNNING);
    this.#progress = undefined;
  }

  async close(): Promise<void> {
    this.#lifetime.abort();
    await this.#endFollowing();
  }

  #runs(init: InitProcess, progress: MigrationProgress | undefined, unfinished?: string): void {
    const { status } = this.#container;
    const following = status?.kind === "restoring" ? status.following : undefined;
    this.#container.found({
      kind: "running",
      init,
      startedAtMs: Date.now(),
      dumped: true,
      unfinished,
      ...(following === undefined ? {} : { following }),
    });
    this.#following?.requestAll();
    if (progress !== undefined) this.#tell(progress);
    this.dropImage();
  }

  #inputs({
    migrationId,
    progress,
    signal,
    switched,
  }: IncomingOrder): TargetInputs & Pick<RecordedContainer, "host"> {
    const { host, runtime, record } = this.#container;
    if (record === undefined) throw new GodwitError("internal", "a restore without a record");
    const setStatus: TargetInputs["setStatus"] = (status) => this.#container.setStatus(status);
    return { host, runtime, record, migrationId, signal, progress, switched, setStatus };
  }
}
