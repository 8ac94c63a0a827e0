/** The steps in which a dump becomes a running container. restore.ts has their order. */

import { setImmediate } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { readLink } from "../../../shared/linux/proc.ts";
import { canRestore } from "../../../proto/contract/criu-release.ts";
import { platformDifference } from "../../../proto/contract/platform.ts";
import { diskQuotaOf } from "../../../proto/contract/rates.ts";
import { hasRootVolume, hasSharedVolume, isVolume } from "../../../proto/contract/volumes.ts";
import { MigrationPhase } from "../../../proto/gen/godwit/v1/agent.ts";
import { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { EXTERNAL_NETNS, restore } from "../../criu/criu.ts";
import { prepareSockets } from "../../criu/dump-files/unsettled-sockets.ts";
import { savedSockets } from "../../criu/settings/socket-settings.ts";
import { markResumption } from "../../criu/resumption.ts";
import { hasUserNamespace, idRangeOf, rootIdOf } from "../../model/user-ids.ts";
import type { AnonymousSegment } from "../../criu/dump-files/anonymous-segments.ts";
import { withCrowd } from "../../model/crowd-size.ts";
import { learnArrival } from "../../model/move-costs.ts";
import { contentsOf, siblingsAmong } from "../forecast/contents.ts";
import type { MigrationHost } from "../migration-host.ts";
import { hasCrowd } from "../crowd/crowd-note.ts";
import { completeVdsos } from "../../criu/vdso.ts";
import { completePlan } from "../../criu/restore-plan.ts";
import { hasDied } from "../../pager/lazy-pages.ts";
import { keepBootId } from "../../runtime/container/boot-id.ts";
import { type EnterCgroups, restoreCgroups } from "../../runtime/container/delegation.ts";
import { checkInside } from "../../runtime/guest/namespaces.ts";
import { fitMemoryMounts } from "../../runtime/container/memory-mounts.ts";
import { reachablePath, shareDump } from "../../runtime/container/staging.ts";
import { isGuest } from "../../model/guest.ts";
import { userOf } from "../../runtime/runtime.ts";
import type { InitProcess } from "../../model/record.ts";
import { CarriedConnections } from "../connections/carried.ts";
import { abortConnections } from "../connections/owned-sockets.ts";
import { releaseClosings } from "../../runtime/network/closings.ts";
import { restoreFlows } from "../../runtime/network/moving-flows.ts";
import { applySettings, settingsIn } from "../../criu/settings/apply-settings.ts";
import { correctRememberedFiles } from "../inodes/remembered-files.ts";
import { ArrivalCheck } from "./arrival-check.ts";
import { addEmptyParents } from "./criu-lists.ts";
import { CHARGE_MESSAGE, refuseGrowthOverLimit, restoredBytes } from "./memory-growth.ts";
import { raiseOomScores } from "./oom-scores.ts";
import { Paused } from "../../criu/paused.ts";
import type { NetworkPlug } from "../../runtime/network/plug.ts";
import type { RestoreJob } from "./restore-job.ts";
import { logMissedIn } from "../../criu/report.ts";

/** Throws if this host's CRIU, CPU or kernel cannot take the dump. */
export function refuseForeignDump(host: MigrationHost, description: CheckpointDescription): void {
  if (!canRestore(host.criuVersion, description.criuVersion)) {
    throw new GodwitError(
      "refused",
      `the dump was made by CRIU ${description.criuVersion}, and this host has CRIU ${host.criuVersion}, which cannot restore it: upgrade this host`,
    );
  }
  const difference = platformDifference(description.platform, host.platform);
  if (difference !== undefined)
    throw new GodwitError("refused", `unlike the host that made the dump, this one ${difference}`);
}

export class Restoration implements AsyncDisposable {
  /** Undefined unless the copy is to be verified. */
  readonly check: ArrivalCheck | undefined;
  readonly #job: RestoreJob;
  readonly #description: CheckpointDescription;
  readonly #connections: CarriedConnections;
  #pagerReady: Promise<void> | undefined;
  #criu: Paused<"restored" | "ready" | "resuming"> | undefined;
  #plug: NetworkPlug | undefined;
  #settings: ReturnType<typeof settingsIn> = [];
  readonly #finishing = Promise.withResolvers<void>();
  #enterCgroups: EnterCgroups | undefined;
  #cgroupsEntered: Promise<void> | undefined;
  #init: InitProcess | undefined;
  #attached: Promise<void> | undefined;
  #heldPackets = 0;
  #switchedAt = 0;
  /** The restored processes. */
  pids: readonly number[] = [];

  constructor(job: RestoreJob) {
    this.#job = job;
    this.#description = job.received.description;
    const { attachment, paths } = job.runtime;
    this.#connections = new CarriedConnections(paths.images, attachment.namespacePath, job.host.logger);
    this.check = job.received.digests && new ArrivalCheck(job, job.received.digests);
  }

  get init(): InitProcess {
    if (this.#init === undefined)
      throw new GodwitError("internal", "CRIU never named the container's first process");
    return this.#init;
  }

  /** From here on, an agent that restarts knows that the dump is complete. The pager gets ready beside the next steps. */
  recordArrival(): void {
    const { following, host, migrationId, origin, progress, received, runtime, setStatus } = this.#job;
    const { description, pager } = received;
    const { memoryBytes, ownMemoryBytes } = description;
    progress.figures({ memoryBytes: memoryBytes + (description.segments?.contentBytes ?? 0) });
    host.logger.info(
      { migration: migrationId, memoryBytes, ownMemoryBytes, lazy: pager !== undefined },
      "received the complete dump",
    );
    refuseForeignDump(host, description);
    setStatus({
      kind: "restoring",
      migrationId,
      stage: "received",
      description: Buffer.from(CheckpointDescription.encode(description).finish()).toString("base64"),
      ...(origin.kind === "move" && following && { following: { migrationId, from: origin.order.peerNode } }),
    });
    this.#pagerReady = pager?.start(runtime.paths.lazyPages).then(() => following?.begin());
    this.#pagerReady?.catch(() => undefined); // awaited before CRIU restores, unless something else fails first
  }

  async mount(): Promise<void> {
    const { origin, place, record, runtime, signal } = this.#job;
    if (origin.kind !== "move" || !origin.isRootMounted) await runtime.mountRootfs(record, signal);
    if (hasRootVolume(record.spec) && !isGuest(record.spec))
      place.pipes.giveTo(rootIdOf(record.spec) + userOf(record, runtime.paths.rootfs).uid);
    await runtime.mountVolumes(record);
    fitMemoryMounts(record.spec, runtime.paths);
  }

  async admit(): Promise<void> {
    const { host, migrationId, place, runtime } = this.#job;
    const { droppedProfiles } = await place.admission.admit(this.#description, EXTERNAL_NETNS);
    if (droppedProfiles.length > 0)
      host.logger.warn(
        { migration: migrationId, profiles: droppedProfiles },
        "processes go on without AppArmor profiles that this host has not loaded",
      );
    keepBootId(runtime.paths, this.#description.bootId);
  }

  async prepareSurroundings(): Promise<void> {
    const { host, origin, record, runtime, signal } = this.#job;
    this.#plug = await runtime.plug(record);
    this.#plug.mute();
    restoreFlows(runtime.paths.images, runtime.attachment.namespacePath);
    await this.#pagerReady;
    // A restore may change files, so the containers that move with this one must have verified theirs.
    if (origin.kind === "move")
      await host.volumes.gatheringOf(origin.order)?.meet(origin.order.id, "verified", signal);
  }

  /** Resolves when everything is restored and nothing runs yet. */
  async restore(): Promise<void> {
    const { origin, place, received, record, runtime, signal } = this.#job;
    const lazy = received.pager !== undefined;
    const { partialStderr, partialStdout, stderrPipe, stdoutPipe } = this.#description;
    const { admission, pipes, session } = place;
    this.#writePlan();
    if (!lazy) addEmptyParents(runtime.paths.images);
    // Check this before CRIU may have to wait for a page that nobody sends any more.
    signal.throwIfAborted();
    signal.addEventListener("abort", this.#abort, { once: true });
    // The tasks that CRIU builds would wait for ever for the pages of a dead pager.
    received.pager?.died.throwIfAborted();
    received.pager?.died.addEventListener("abort", this.#abort, { once: true });
    let cgroupsMade: Promise<EnterCgroups | undefined> | undefined;
    this.#criu = new Paused((pause) =>
      restore({
        rootfs: reachablePath(record.spec, runtime.paths, runtime.paths.rootfs),
        imagesDir: runtime.paths.images,
        externalMounts: admission.provided,
        inheritedPipes: [
          { key: stdoutPipe, index: 1 },
          { key: stderrPipe, index: 2 },
        ].filter(({ key }) => key !== ""),
        netnsIndex: 0,
        closesConnections: origin.kind === "checkpoint",
        lazy,
        session,
        // A sleeper has no source to go back to, so it waits for a slow disk or server however long that takes.
        work: () =>
          origin.kind === "sleep" || runtime.cgroup.isFrozen()
            ? undefined
            : runtime.cgroup.cpuUsageUsec() || undefined,
        onInit: async (pid) => {
          if (hasUserNamespace(record.spec)) checkInside(runtime.paths.userNamespace, pid);
          this.#init = runtime.initProcess(pid);
          this.#attached = runtime.attachOutput(record, pipes, this.#init, {
            o: partialStdout,
            e: partialStderr,
          });
          this.#attached.catch(() => undefined); // awaited with the settings, unless CRIU fails first
          this.#enterCgroups = await cgroupsMade;
        },
        onRestored: () => pause("restored"),
        onFinishing: this.#finishing.resolve,
        onReady: () => pause("ready"),
        onResuming: () => pause("resuming"),
      }),
    );
    // CRIU reads the dump meanwhile. It waits in `onInit` before it restores the mounts.
    if (hasUserNamespace(record.spec)) {
      const [{ cgroup, paths }, ids] = [runtime, idRangeOf(record.spec)];
      cgroupsMade = shareDump(paths.images, ids.root).then(() =>
        isGuest(record.spec) ? restoreCgroups(cgroup.v2Folder, paths.images, ids) : undefined,
      );
      cgroupsMade.catch(() => undefined); // `onInit` reports it, unless CRIU fails first
    }
    try {
      await this.#criu.until("restored");
    } finally {
      await Promise.allSettled([cgroupsMade]);
    }
  }

  leaveToPager(segments: AnonymousSegment[]): Promise<void> {
    const { pager } = this.#job.received;
    if (pager === undefined) throw new GodwitError("internal", "no pager is there to fill the shared memory");
    return pager.handOver({ initPid: this.init.pid, segments });
  }

  /** The tasks create their crowd after CRIU has restored their credentials. */
  async makeCrowd(): Promise<void> {
    const { record, runtime } = this.#job;
    // Wait for CRIU before the switch if this host may be unable to restore a task's setting. Also wait if the container shares a
    // volume: it must have its file locks back before any other of its group runs.
    const mayFail =
      hasCrowd(runtime.paths.images) || this.#description.taskNotes.some((note) => !note.startsWith("call "));
    if (mayFail || this.check !== undefined || hasSharedVolume(record.spec)) await this.#criu?.until("ready");
    else {
      // CRIU finishes in parallel with the next steps. They block this thread, so CRIU must get its answer first.
      await this.#criu?.past(this.#finishing.promise);
      await setImmediate();
    }
    this.#takeOver();
  }

  /** The restored tasks die with CRIU, so a step that fails then, even a verification, says nothing about the dump. */
  throwIfCriuDied(cause: unknown): void {
    const { place, signal } = this.#job;
    // This link is gone before the kernel kills CRIU's tracees; `isAlive` would still be true then.
    if (this.#criu?.isWaiting && !signal.aborted && readLink(`/proc/${place.session.pid}/exe`) === "")
      throw new GodwitError("internal", "CRIU died during the restore", { cause });
  }

  /** CRIU has no way to abort a restore, but killing it also ends the processes that it has built. */
  readonly #abort = (): void => void this.#job.place.session[Symbol.asyncDispose]();

  #writePlan(): void {
    const { images } = this.#job.runtime.paths;
    const settings = (this.#settings = settingsIn(images));
    const { segments: sent, taskNotes } = this.#description;
    const { segments } = this.#job.received;
    if (sent !== undefined && segments === undefined)
      throw new GodwitError("refused", "its shared memory was lost here when the restore was interrupted");
    completePlan(images, settings, taskNotes, sent && segments?.handOver(images, sent.inodes));
    prepareSockets(images, this.#description, savedSockets(images));
  }

  #takeOver(): void {
    const { host, migrationId, origin, record, runtime } = this.#job;
    const { placeholderPid } = this.#job.place;
    const afterBytes = restoredBytes(runtime.cgroup, placeholderPid);
    if (placeholderPid !== undefined) process.kill(placeholderPid, "SIGKILL");
    raiseOomScores(runtime.cgroup.processes());
    this.pids = runtime.cgroup.processes().filter((pid) => pid !== placeholderPid);
    // A checkpoint or a sleeper has no source to fall back to.
    if (origin.kind === "move" || origin.kind === "retry")
      refuseGrowthOverLimit(runtime.cgroup, this.pids, afterBytes, this.#description, record.spec.limits);
    const beforeBytes = this.#description.ownMemoryBytes;
    host.logger.info(
      { migration: migrationId, name: record.spec.name, beforeBytes, afterBytes },
      CHARGE_MESSAGE,
    );
    this.#cgroupsEntered = this.#enterCgroups?.(this.pids);
    this.#cgroupsEntered?.catch(() => undefined); // awaited before the container runs
  }

  async applySettings(): Promise<void> {
    const { host, migrationId, runtime } = this.#job;
    const { platform, rememberedFiles } = this.#description;
    completeVdsos(this.init.pid, this.pids, platform?.vdsoOutline === host.platform.vdsoOutline);
    await correctRememberedFiles(rememberedFiles, this.pids);
    await this.#attached;
    const differences = applySettings(this.#settings, runtime.cgroup.processes());
    if (differences.length > 0)
      host.logger.warn(
        { migration: migrationId, differences },
        "could not restore some settings of the processes",
      );
    await restoreSockets(this.#job, this.init);
    this.#connections.restore(this.#description, this.pids, this.#job.origin.kind === "move");
    if (this.#job.origin.kind === "checkpoint") abortConnections(runtime.paths.images, this.pids);
    runtime.waitingClients.inherit(this.#description);
    await this.check?.state(this.init.pid);
  }

  async awaitDisk(): Promise<void> {
    const { received, record, runtime } = this.#job;
    await Promise.all([received.synced, runtime.disk.enforce(diskQuotaOf(record.spec.limits))]);
  }

  async awaitSwitch(): Promise<void> {
    const { progress, received, runtime, switched } = this.#job;
    if (hasDied(runtime.paths.lazyPages, runtime.paths.images))
      throw new GodwitError("internal", "the pager died before the container ran");
    received.pager?.died.removeEventListener("abort", this.#abort);
    progress.figures({ restoreMs: performance.now() - received.receivedAt });
    progress.enter(MigrationPhase.RESTORED);
    await switched();
    this.#switchedAt = performance.now();
  }

  async resume(): Promise<void> {
    const { migrationId, runtime, setStatus } = this.#job;
    setStatus({ kind: "restoring", migrationId, stage: "ran", init: this.init });
    await Promise.all([this.#cgroupsEntered, this.#connections.ready]);
    await this.#criu?.until("ready");
    await this.#criu?.until("resuming");
    // From here on CRIU completes the restore even if this process dies.
    markResumption(runtime.paths.images);
    // The network must not be connected earlier. If the container were resumed on its source host, its sockets there
    // would never get the data that the restored sockets had acknowledged.
    this.#heldPackets = this.#plug?.plugIn(this.#job.hold) ?? 0;
    // The dump is never restored again after the mark. A FIN that is dropped now would be repeated a second or more later.
    releaseClosings(runtime.attachment);
    await this.#criu?.end();
    this.#connections.release();
  }

  /** Reports the figures, hands the container to runc, and applies its limits. */
  async adopt(): Promise<InitProcess> {
    const { host, migrationId, origin, progress, received, record, runtime } = this.#job;
    const blackoutMs = progress.tracedUntil - received.receivedAt;
    progress.figures({ resumeMs: progress.tracedUntil - this.#switchedAt, blackoutMs });
    // Other restores say nothing about the duration of moves.
    if (origin.kind === "move")
      learnFrom(this.#job, blackoutMs - progress.roundTripsMs - (this.check?.tookMs ?? 0));
    host.logger.info(
      { migration: migrationId, heldPackets: this.#heldPackets },
      "the container is running here",
    );
    logMissedIn(host.logger, runtime.paths.images);
    await host.runc.adoptInit(runtime.id, this.init.pid, this.init.startTicks, runtime.paths.rootfs);
    await runtime.applyLimits(record.spec);
    return this.init;
  }

  /** If the container does not run yet, CRIU destroys what it has restored. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#connections[Symbol.dispose]();
    await Promise.allSettled([this.#cgroupsEntered]);
    await this.#criu?.[Symbol.asyncDispose]();
    this.#job.signal.removeEventListener("abort", this.#abort);
  }
}

/** Restores the settings of sockets that CRIU leaves out. */
async function restoreSockets(job: RestoreJob, init: InitProcess): Promise<void> {
  const { host, migrationId, place, runtime } = job;
  const refused =
    (await place.socketSetter?.set({ initPid: init.pid, pids: () => runtime.cgroup.processes() })) ?? [];
  if (refused.length > 0)
    host.logger.warn(
      { migration: migrationId, count: refused.length, refused: refused.slice(0, 8) },
      "could not restore some settings of the sockets",
    );
}

/** Teaches the host's forecasts how long the restore of such a container takes. */
function learnFrom({ host, received, record, runtime }: RestoreJob, tookMs: number): void {
  const { description, processes = 1 } = received;
  const pids = runtime.cgroup.processes();
  const contents = contentsOf(pids, description.watchedFiles);
  const volumes = record.spec.volumes.filter(isVolume).length;
  const whole = { memoryBytes: description.memoryBytes, processes, ...contents, volumes };
  const counted = hasCrowd(runtime.paths.images)
    ? withCrowd({ ...whole, processes: pids.length }, siblingsAmong(pids))
    : whole;
  host.costs.learn((costs) => learnArrival(costs, counted, tookMs));
}
