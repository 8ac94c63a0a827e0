/** The steps in which a dump becomes a running container. target.ts has their order. */

import { setImmediate } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { diskQuotaOf } from "../../../proto/contract/rates.ts";
import { hasRootVolume, hasSharedVolume } from "../../../proto/contract/volumes.ts";
import { MigrationPhase } from "../../../proto/gen/godwit/v1/agent.ts";
import { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { EXTERNAL_NETNS, restore } from "../../criu/criu.ts";
import { markResumption } from "../../criu/resumption.ts";
import { hasUserNamespace, idRangeOf, rootIdOf } from "../../model/user-ids.ts";
import { hasCrowd } from "../crowd/crowd-note.ts";
import { completeVdsos } from "../../criu/vdso.ts";
import { type FilledSegments, completePlan } from "../../criu/restore-plan.ts";
import { hasDied } from "../../pager/lazy-pages.ts";
import { keepBootId } from "../../runtime/container/boot-id.ts";
import { type EnterCgroups, restoreCgroups } from "../../runtime/guest/cgroups.ts";
import { checkInside } from "../../runtime/guest/namespaces.ts";
import { fitMemoryMounts } from "../../runtime/container/memory-mounts.ts";
import { reachablePath, shareDump } from "../../runtime/guest/staging.ts";
import { isGuest } from "../../model/guest.ts";
import { userOf } from "../../runtime/container/runtime.ts";
import type { InitProcess } from "../../model/record.ts";
import { restoreFlows } from "../../runtime/network/moving-flows.ts";
import type { Hold } from "../../runtime/network/packet-hold.ts";
import { applySettings, settingsIn } from "../../criu/settings/apply-settings.ts";
import { correctRememberedFiles } from "../inodes/remembered-files.ts";
import { ArrivalCheck } from "./arrival-check.ts";
import { addEmptyParents } from "./criu-lists.ts";
import { CHARGE_MESSAGE, refuseGrowthOverLimit } from "./memory-growth.ts";
import { raiseOomScores } from "./oom-scores.ts";
import { IncomingSegments } from "../segments/incoming-segments.ts";

import { Paused } from "../../criu/paused.ts";
import type { NetworkPlug } from "../../runtime/network/plug.ts";
import type { RestorePlace } from "./restore-place.ts";
import type { TargetInputs } from "./target.ts";
import { logMissedIn } from "../../criu/report.ts";

export interface RestoreOptions {
  /** Closes TCP connections instead of restoring them. */
  readonly closesConnections?: boolean;
  /** The container comes from the files of its sleep, and not from another host. */
  readonly isWake?: boolean;
  readonly receivedAt: number;
  readonly lazy: boolean;
  readonly check?: ArrivalCheck | undefined;
  readonly segments?: IncomingSegments | undefined;
  /** Whether the root file system has been mounted. */
  readonly isMounted?: boolean;
  /** Waits until the containers that move with this one have verified their files, which a restore may change. */
  readonly meetGroup?: () => Promise<void> | undefined;
  /** Packets that were sent to the container while it was frozen or asleep. */
  readonly hold?: Hold;
  /** Resolves when the pager is ready. */
  readonly filling?: Promise<void>;
  /** Hands the shared memory that CRIU has restored empty to the pager. */
  readonly shareWithPager?: ((initPid: number) => Promise<void>) | undefined;
  /** Aborts when the pager has died. */
  readonly pagerDied?: AbortSignal;
  /** Resolves when the container's files are on the disk. The switch waits for that. */
  readonly synced?: Promise<void>;
  /** Called with the milliseconds from `receivedAt` until the container ran. */
  readonly took?: (ms: number) => void;
}

export class Restoration implements AsyncDisposable {
  readonly #inputs: TargetInputs;
  readonly #place: RestorePlace;
  readonly #description: CheckpointDescription;
  readonly #options: RestoreOptions;
  #criu: Paused<"restored" | "ready" | "resuming"> | undefined;
  #plug: NetworkPlug | undefined;
  #settings: ReturnType<typeof settingsIn> = [];
  readonly #finishing = Promise.withResolvers<void>();
  #enterCgroups: EnterCgroups | undefined;
  #cgroupsEntered: Promise<void> | undefined;
  #init: InitProcess | undefined;
  #attached: Promise<void> | undefined;
  #hasCrowd = false;
  #heldPackets = 0;
  #switchedAt = 0;
  /** The restored processes. */
  pids: readonly number[] = [];

  constructor(
    inputs: TargetInputs,
    place: RestorePlace,
    description: CheckpointDescription,
    options: RestoreOptions,
  ) {
    this.#inputs = inputs;
    this.#place = place;
    this.#description = description;
    this.#options = options;
  }

  get init(): InitProcess {
    if (this.#init === undefined)
      throw new GodwitError("internal", "CRIU never named the container's first process");
    return this.#init;
  }

  async mount(): Promise<void> {
    const { record, runtime, signal } = this.#inputs;
    if (this.#options.isMounted !== true) await runtime.mountRootfs(record, signal);
    if (hasRootVolume(record.spec) && !isGuest(record.spec))
      this.#place.pipes.giveTo(rootIdOf(record.spec) + userOf(record, runtime.paths.rootfs).uid);
    await runtime.mountVolumes(record);
    fitMemoryMounts(record.spec, runtime.paths);
  }

  async admit(): Promise<void> {
    const { host, migrationId, runtime } = this.#inputs;
    const { droppedProfiles } = await this.#place.admission.admit(this.#description, EXTERNAL_NETNS);
    if (droppedProfiles.length > 0)
      host.logger.warn(
        { migration: migrationId, profiles: droppedProfiles },
        "processes go on without AppArmor profiles that this host has not loaded",
      );
    keepBootId(runtime.paths, this.#description.bootId);
  }

  async prepareSurroundings(): Promise<void> {
    const { record, runtime } = this.#inputs;
    this.#plug = await runtime.plug(record);
    restoreFlows(runtime.paths.images, runtime.attachment.namespacePath);
    await this.#options.filling;
    await this.#options.meetGroup?.();
  }

  /** Resolves when everything is restored and nothing runs yet. */
  async restore(): Promise<void> {
    const { record, runtime, signal } = this.#inputs;
    const { closesConnections = false, isWake = false, lazy, pagerDied } = this.#options;
    const { partialStderr, partialStdout, stderrPipe, stdoutPipe } = this.#description;
    const { admission, pipes, session } = this.#place;
    this.#writePlan();
    if (!lazy) addEmptyParents(runtime.paths.images);
    // Check this before CRIU may have to wait for a page that nobody sends any more.
    signal.throwIfAborted();
    signal.addEventListener("abort", this.#abort, { once: true });
    // The tasks that CRIU builds would wait for ever for the pages of a dead pager.
    pagerDied?.throwIfAborted();
    pagerDied?.addEventListener("abort", this.#abort, { once: true });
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
        closesConnections,
        lazy,
        session,
        // A sleeper has no source to go back to, so it waits for a slow disk or server however long that takes.
        work: () =>
          isWake || runtime.cgroup.isFrozen() ? undefined : runtime.cgroup.cpuUsageUsec() || undefined,
        onInit: (pid) => {
          if (hasUserNamespace(record.spec)) checkInside(runtime.paths.userNamespace, pid);
          this.#init = runtime.initProcess(pid);
          this.#attached = runtime.attachOutput(record, pipes, this.#init, {
            o: partialStdout,
            e: partialStderr,
          });
          this.#attached.catch(() => undefined); // awaited with the settings, unless CRIU fails first
        },
        onMounted: async () => void (this.#enterCgroups = await cgroupsMade),
        onRestored: () => pause("restored"),
        onFinishing: this.#finishing.resolve,
        onReady: () => pause("ready"),
        onResuming: () => pause("resuming"),
      }),
    );
    // CRIU reads the dump meanwhile. It waits for this process before it starts the container's first task.
    if (hasUserNamespace(record.spec)) {
      const [{ cgroup, paths }, ids] = [runtime, idRangeOf(record.spec)];
      cgroupsMade = shareDump(paths.images, ids.root).then(() =>
        isGuest(record.spec) ? restoreCgroups(cgroup.v2Folder, paths.images, ids) : undefined,
      );
      cgroupsMade.catch(() => undefined); // `onMounted` reports it, unless CRIU fails first
    }
    try {
      await this.#criu.until("restored");
    } finally {
      await Promise.allSettled([cgroupsMade]);
    }
  }

  /** The tasks create their crowd after CRIU has restored their credentials. */
  async makeCrowd(): Promise<void> {
    this.#hasCrowd = hasCrowd(this.#inputs.runtime.paths.images);
    const { check } = this.#options;
    // A container that shares a volume must have its file locks back before any other of its group runs.
    // And this host may lack what a task has set, which must show before the switch.
    const mayFail = this.#hasCrowd || this.#description.taskNotes.some((note) => !note.startsWith("call "));
    if (mayFail || check !== undefined || hasSharedVolume(this.#inputs.record.spec))
      await this.#criu?.until("ready");
    else {
      // CRIU finishes its work beside the next steps. Those block this thread, so they wait until it has its answer.
      await this.#criu?.past(this.#finishing.promise);
      await setImmediate();
    }
    this.#takeOver();
  }

  /** CRIU has no way to abort a restore, but killing it also ends the processes that it has built. */
  readonly #abort = (): void => void this.#place.session[Symbol.asyncDispose]();

  #writePlan(): void {
    const { images } = this.#inputs.runtime.paths;
    const settings = (this.#settings = settingsIn(images));
    const segments = handOverSegments(images, this.#description, this.#options);
    completePlan(images, settings, this.#description.taskNotes, segments);
  }

  #takeOver(): void {
    const { host, migrationId, record, runtime } = this.#inputs;
    const { placeholderPid } = this.#place;
    if (placeholderPid !== undefined) process.kill(placeholderPid, "SIGKILL");
    raiseOomScores(runtime.cgroup.processes());
    this.pids = runtime.cgroup.processes().filter((pid) => pid !== placeholderPid);
    const afterBytes = runtime.cgroup.ownMemoryBytes() ?? 0;
    // Not for a checkpoint or a sleeper, which have no source to fall back to.
    if (this.#options.closesConnections !== true && this.#options.isWake !== true)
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
    const { host, migrationId, runtime } = this.#inputs;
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
    await restoreSockets(this.#inputs, this.#place, this.init);
    const { check, closesConnections, isWake } = this.#options;
    await check?.state(this.init.pid, isWake ? "sleep" : closesConnections ? "checkpoint" : "move");
  }

  async awaitDisk(): Promise<void> {
    const { record, runtime } = this.#inputs;
    await Promise.all([this.#options.synced, runtime.disk.enforce(diskQuotaOf(record.spec.limits))]);
  }

  async awaitSwitch(): Promise<void> {
    const { progress, runtime, switched } = this.#inputs;
    const { pagerDied, receivedAt } = this.#options;
    if (hasDied(runtime.paths.lazyPages, runtime.paths.images))
      throw new GodwitError("internal", "the pager died before the container ran");
    pagerDied?.removeEventListener("abort", this.#abort);
    progress.figures({ restoreMs: performance.now() - receivedAt });
    progress.enter(MigrationPhase.RESTORED);
    await switched();
    this.#switchedAt = performance.now();
  }

  async resume(): Promise<void> {
    const { migrationId, runtime, setStatus } = this.#inputs;
    setStatus({ kind: "restoring", migrationId, stage: "ran", init: this.init });
    await this.#cgroupsEntered;
    await this.#criu?.until("ready");
    await this.#criu?.until("resuming");
    // From here on CRIU completes the restore even if this process dies.
    markResumption(runtime.paths.images);
    // The network must not be connected earlier. If the container were resumed on its source host, its sockets there
    // would never get the data that the restored sockets had acknowledged.
    this.#heldPackets = this.#plug?.plugIn(this.#options.hold) ?? 0;
    await this.#criu?.end();
  }

  /** Reports the figures, hands the container to runc, and applies its limits. */
  async adopt(): Promise<InitProcess> {
    const { host, migrationId, progress, record, runtime } = this.#inputs;
    const { receivedAt, took } = this.#options;
    const runningAt = progress.tracedUntil;
    progress.figures({ resumeMs: runningAt - this.#switchedAt, blackoutMs: runningAt - receivedAt });
    took?.(runningAt - receivedAt);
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
    await Promise.allSettled([this.#cgroupsEntered]);
    await this.#criu?.[Symbol.asyncDispose]();
    this.#inputs.signal.removeEventListener("abort", this.#abort);
  }
}

function handOverSegments(
  imagesDir: string,
  { segments: sent }: CheckpointDescription,
  { segments }: RestoreOptions,
): FilledSegments | undefined {
  if (sent === undefined) return undefined;
  if (segments === undefined)
    throw new GodwitError("refused", "its shared memory was lost here when the restore was interrupted");
  return segments.handOver(imagesDir, sent.inodes);
}

/** Restores the settings of sockets that CRIU leaves out. */
async function restoreSockets(
  { host, migrationId, runtime }: TargetInputs,
  { socketSetter }: RestorePlace,
  init: InitProcess,
): Promise<void> {
  const refused =
    (await socketSetter?.set({ initPid: init.pid, pids: () => runtime.cgroup.processes() })) ?? [];
  if (refused.length > 0)
    host.logger.warn(
      { migration: migrationId, count: refused.length, refused: refused.slice(0, 8) },
      "could not restore some settings of the sockets",
    );
}
