/** The target's part of a migration: receives the container, restores it, and runs it after the switch. */

import { closeSync, openSync } from "node:fs";
import { rm } from "node:fs/promises";

import { GodwitError } from "../../../proto/contract/error.ts";
import { platformDifference } from "../../../proto/contract/platform.ts";
import { diskQuotaOf } from "../../../proto/contract/rates.ts";
import { hasRootVolume } from "../../../proto/contract/volumes.ts";
import { MigrationPhase, type MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { Admission } from "../admission/admission.ts";
import { EXTERNAL_NETNS, restore } from "../../criu/criu.ts";
import { CriuSession } from "../../criu/criu-session.ts";
import { completeVdsos } from "../../criu/vdso.ts";
import { endFilling, filled, forgetFilling, isUnfinished, LazyPages } from "../../pager/lazy-pages.ts";
import { planFile, writePlan } from "../../criu/restore-plan.ts";
import { contentsOf } from "../forecast/contents.ts";
import { keepBootId } from "../../runtime/container/boot-id.ts";
import { dropMemoryMounts } from "../../runtime/container/memory-mounts.ts";
import { OutputPipes } from "../../runtime/container/output-pipes.ts";
import { restoreCgroups } from "../../runtime/guest/cgroups.ts";
import { checkInside } from "../../runtime/guest/namespaces.ts";
import { fitMemoryMounts } from "../../runtime/container/memory-mounts.ts";
import { reachablePath, shareDump } from "../../runtime/guest/staging.ts";
import { isGuest, rootIdOf } from "../../model/guest.ts";
import { type ContainerRuntime, userOf } from "../../runtime/container/runtime.ts";
import type { AgentContext } from "../../agent-context.ts";
import { learnArrival } from "../../model/move-costs.ts";
import type { ContainerRecord, FollowingMemory, InitProcess, RecordStatus } from "../../model/record.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";
import { limitNetwork } from "../../runtime/limits/net-rate.ts";
import { holdClosings, releaseClosings } from "../../runtime/network/closings.ts";
import { resetCutOff } from "../../runtime/network/cut-off.ts";
import { restoreFlows } from "../../runtime/network/moving-flows.ts";
import type { PacketHold } from "../../runtime/network/packet-hold.ts";
import { applySettings, settingsIn } from "../../criu/settings/apply-settings.ts";
import { exitCodesOf, personalitiesOf } from "../../criu/settings/settings.ts";
import { restoreSocketSettings } from "../../criu/settings/socket-settings.ts";
import { openReceiver } from "../../stream/receiver.ts";
import { readRecords } from "../../stream/records.ts";
import { receiveVolumes } from "../../volumes/moving-volumes.ts";
import { makeDumpFolder } from "../files/dump-folder.ts";
import { correctRememberedFiles } from "../inodes/remembered-files.ts";
import { ArrivalCheck } from "./arrival-check.ts";
import { tellOfImages } from "./preparation.ts";
import { Offer } from "../offer.ts";
import { makeWhole } from "./criu-lists.ts";
import { refuseGrowthOverLimit } from "./memory-growth.ts";
import { raiseOomScores } from "./oom-scores.ts";
import type { PageFetcher } from "../postcopy/page-fetcher.ts";
import type { MigrationProgress } from "../progress.ts";
import { IncomingSegments } from "../segments/incoming-segments.ts";
import { STREAM_IDLE_MS, streamEnds } from "../stream-ends.ts";
import { type Received, receiveStream } from "./receive-stream.ts";

export interface TargetInputs {
  readonly host: AgentContext;
  readonly runtime: ContainerRuntime;
  readonly record: ContainerRecord;
  readonly migrationId: string;
  /** Aborts the migration, as long as the switch has not happened. */
  readonly signal: AbortSignal;
  /** Persists the status before it returns. */
  readonly setStatus: (status: RecordStatus) => void;
  readonly progress: MigrationProgress;
  /** Resolves when the log has given the container to this host. Rejects when the log has taken it back. */
  readonly switched: () => Promise<void>;
  /** Fetches the rest of the memory. Only in a post-copy. */
  readonly following?: PageFetcher;
}

/** Makes the folders that receive a dump, and notes this in the record. */
export async function beginReceiving({
  migrationId,
  record,
  runtime,
  setStatus,
  signal,
}: TargetInputs): Promise<void> {
  await runtime.makeFolders();
  setStatus({ kind: "restoring", migrationId, stage: "receiving" });
  await runtime.prepareLayer(record, signal);
  // An earlier attempt may have left files in them. This one begins with empty ones.
  await dropMemoryMounts(runtime.paths);
  await makeDumpFolder(runtime.paths.images);
}

/**
 * Prepares, receives and restores the container up to the last moment before it runs, waits for the switch,
 * and then lets it run. If this throws before the switch, nothing of the container has run here.
 */
export async function receiveFromSource(inputs: TargetInputs, order: MigrationOrder): Promise<InitProcess> {
  const { host, runtime, record, migrationId, signal, progress } = inputs;
  const isPostcopy = order.mode === MigrationMode.POSTCOPY;
  progress.enter(MigrationPhase.PREPARING);
  using preparation = tellOfImages(progress, host.images);
  await beginReceiving(inputs);
  await using place = await RestorePlace.prepare(host, runtime, record, signal);
  using hold = await (await runtime.plug(record)).openHold(record.address);
  using volumes = await receiveVolumes(host, record.spec, signal);
  using lazyPages = new LazyPages(runtime.paths.images);
  if (inputs.following !== undefined) lazyPages.begin();
  using segments = segmentsOf(inputs);
  await using loan = host.pageCache.lend(runtime.id);
  await using receiver = await openReceiver({
    connection: host.connection,
    ends: streamEnds(host, "target", order),
    signal,
    idleTimeoutMs: STREAM_IDLE_MS,
    offersPages: loan !== undefined && !isPostcopy,
    takesSegments: segments !== undefined,
  });
  using offer = loan === undefined || isPostcopy ? undefined : new Offer(host, order, loan.memory, signal);
  // A volume's files are in place only when the stream has ended.
  const mountRootfs = hasRootVolume(record.spec) ? undefined : await runtime.prepareRootfs(record, signal);
  let isMounted = false;
  using blackout = new DisposableStack();
  preparation[Symbol.dispose]();
  progress.enter(MigrationPhase.READY);

  const taken = await receiveStream(
    { record, runtime, lazyPages, cached: loan?.memory, isPostcopy, volumes, segments },
    readRecords(receiver.chunks()),
    signal,
    {
      begun: () => progress.enter(MigrationPhase.RECEIVING),
      frozen: () => {
        hold.begin();
        blackout.use(host.blackouts.begin());
      },
      packet: (packet) => hold.take(packet),
      filesComplete: () => {
        mountRootfs?.();
        isMounted = mountRootfs !== undefined;
      },
    },
  );
  if (order.verify && taken.digests === undefined)
    throw new GodwitError("corrupt", "the move is to be verified, but the source has sent no digests");
  hold.begin();
  volumes[Symbol.dispose]();
  offer?.[Symbol.dispose]();
  loan?.settle();
  return await restoreReceived(inputs, place, lazyPages, taken, {
    ...(isPostcopy ? { following: { migrationId, from: order.peerNode } } : {}),
    hold,
    isMounted,
    segments,
  });
}

function segmentsOf({ host, record, runtime, signal }: TargetInputs): IncomingSegments | undefined {
  const { criuCorrections, segmentsProgram: path } = host;
  if (path === undefined || criuCorrections === undefined) return undefined;
  return new IncomingSegments({
    path,
    cgroupProcs: runtime.cgroup.procsFiles,
    rootId: rootIdOf(record.spec),
    signal,
  });
}

/** Restores a dump that was just received, in a place that was prepared for it. */
export async function restoreReceived(
  inputs: TargetInputs,
  place: RestorePlace,
  lazyPages: LazyPages,
  { description, digests, lazy, processes, receivedAt, synced }: Received,
  options: Pick<RestoreOptions, "closesConnections" | "hold" | "isMounted" | "segments"> & {
    /** Where the rest of the memory is, if most of it is still on the source. */
    readonly following?: FollowingMemory;
  },
): Promise<InitProcess> {
  const { host, migrationId, progress, record, runtime, signal } = inputs;
  const { following, ...rest } = options;
  const { memoryBytes, ownMemoryBytes } = description;
  progress.figures({ memoryBytes: memoryBytes + (description.segments?.contentBytes ?? 0) });
  host.logger.info(
    { migration: migrationId, memoryBytes, ownMemoryBytes, lazy },
    "received the complete dump",
  );
  if (description.criuVersion !== host.criuVersion) {
    throw new GodwitError(
      "refused",
      `the dump was made by CRIU ${description.criuVersion}, and this host has CRIU ${host.criuVersion}; install the same version on both hosts (deploy/setup.sh)`,
    );
  }
  const difference = platformDifference(description.platform, host.platform);
  if (difference !== undefined)
    throw new GodwitError("refused", `unlike the host that made the dump, this one ${difference}`);
  const encoded = Buffer.from(CheckpointDescription.encode(description).finish()).toString("base64");
  inputs.setStatus({
    kind: "restoring",
    migrationId,
    stage: "received",
    description: encoded,
    ...(following === undefined ? {} : { following }),
  });
  const filling = lazy
    ? lazyPages.start(runtime.paths.lazyPages).then(() => inputs.following?.begin())
    : Promise.resolve();
  filling.catch(() => undefined); // awaited by the restore, unless something else fails first
  const size = { memoryBytes, processes };
  const fill = async (): Promise<void> => {
    inputs.following?.requestAll();
    if (lazy) await lazyPages.fillNow();
  };
  const check =
    digests && new ArrivalCheck({ spec: record.spec, paths: runtime.paths, signal, digests, progress, fill });
  return await place.restore(inputs, description, {
    check,
    receivedAt,
    lazy,
    filling,
    ...(lazy ? { pagerDied: lazyPages.died } : {}),
    synced,
    ...rest,
    // Learn only from moves: restoring a checkpoint says nothing about their duration.
    ...(rest.closesConnections === true
      ? {}
      : {
          took: (ms) => {
            const contents = contentsOf(runtime.cgroup.processes(), description.watchedFiles);
            const whole = { ...size, ...contents };
            host.costs.learn((costs) => learnArrival(costs, whole, ms - (check?.tookMs ?? 0)));
          },
        }),
  });
}

/**
 * Restores the container again after a crash. The dump is complete, and the log says that the container
 * belongs to this host.
 */
export async function restoreAgain(inputs: TargetInputs, encodedDescription: string): Promise<InitProcess> {
  const description = CheckpointDescription.decode(Buffer.from(encodedDescription, "base64"));
  // Remove CRIU processes and half-built tasks of the earlier attempt. None of them has run a single instruction.
  await inputs.runtime.discardHalfRestored();
  forgetFilling(inputs.runtime.paths.images);
  makeWhole(inputs.runtime.paths.images);
  await using place = await RestorePlace.prepare(inputs.host, inputs.runtime, inputs.record, inputs.signal);
  // All memory is restored at once this time: the simplest way is the safest.
  return await place.restore(inputs, description, { receivedAt: performance.now(), lazy: false });
}

interface RestoreOptions {
  /** Closes TCP connections instead of restoring them. */
  readonly closesConnections?: boolean;
  readonly receivedAt: number;
  readonly lazy: boolean;
  readonly check?: ArrivalCheck | undefined;
  readonly segments?: IncomingSegments | undefined;
  /** Whether the root file system has been mounted. */
  readonly isMounted?: boolean;
  /** Packets that were sent to the container while it was frozen. */
  readonly hold?: PacketHold;
  /** Resolves when the pager is ready. */
  readonly filling?: Promise<void>;
  /** Aborts when the pager has died. */
  readonly pagerDied?: AbortSignal;
  /** Resolves when the container's files are on the disk. The switch waits for that. */
  readonly synced?: Promise<void>;
  /** Called with the milliseconds from `receivedAt` until the container ran. */
  readonly took?: (ms: number) => void;
}

/** Everything that a restore needs and that can be prepared without the dump: cgroups, network and a waiting CRIU. */
export class RestorePlace implements AsyncDisposable {
  readonly #session: CriuSession;
  readonly #pipes: OutputPipes;
  readonly #placeholderPid: number;
  readonly #admission: Admission;
  #closed = false;

  private constructor(
    session: CriuSession,
    pipes: OutputPipes,
    placeholderPid: number,
    admission: Admission,
  ) {
    this.#session = session;
    this.#pipes = pipes;
    this.#placeholderPid = placeholderPid;
    this.#admission = admission;
  }

  static async prepare(
    host: AgentContext,
    runtime: ContainerRuntime,
    record: ContainerRecord,
    signal: AbortSignal,
  ): Promise<RestorePlace> {
    using opened = new DisposableStack();
    const pipes = opened.use(new OutputPipes());
    const placeholderPid = await runtime.createPlaceholder(record, pipes, signal);
    const admission = Admission.prepare(runtime.paths, placeholderPid, host.criuVersion, record.spec);
    await runtime.plug(record);
    await holdClosings(runtime.attachment);
    // CRIU's own processes start in the container's cgroups, where its limits would slow them down.
    runtime.cgroup.liftLimits();
    // If this host cannot set these, the move must fail before the switch.
    const { cpuset, netRate } = record.spec.limits ?? {};
    if (cpuset) runtime.cgroup.pinTo(cpuset);
    if (netRate) await limitNetwork(runtime.attachment, netRate);
    using lent = new DisposableStack();
    const lend = (path: string): number => lent.adopt(openSync(path, "r"), closeSync);
    const inherit = [lend(runtime.attachment.namespacePath), pipes.writeStdout, pipes.writeStderr];
    const guest = isGuest(record.spec)
      ? { userNamespace: runtime.paths.userNamespace, faultDeviceIndex: inherit.length }
      : undefined;
    if (guest !== undefined) inherit.push(lend("/dev/userfaultfd"));
    const session = await CriuSession.start({
      criuPath: host.criuPath,
      inherit,
      correctionsLibrary: host.criuCorrections,
      namespacesLibrary: record.spec.sandbox === undefined ? undefined : host.criuNamespaces,
      guest,
      planFile: planFile(runtime.paths.images),
      cgroupProcs: runtime.cgroup.procsFiles,
      // When the lease ends, these processes are frozen too. By the time it is renewed, the cluster may
      // have gone on without this host, so they must be killed then.
      killedIn: host.cgroups.ownFreezerProcs,
    });
    opened.move();
    return new RestorePlace(session, pipes, placeholderPid, admission);
  }

  async restore(
    inputs: TargetInputs,
    description: CheckpointDescription,
    options: RestoreOptions,
  ): Promise<InitProcess> {
    const { closesConnections = false, receivedAt, lazy, hold, isMounted, filling, synced, took } = options;
    const { check, pagerDied } = options;
    const { host, runtime, record, migrationId, progress } = inputs;
    progress.beginTrace(receivedAt);
    if (isMounted !== true) await runtime.mountRootfs(record, inputs.signal);
    if (hasRootVolume(record.spec) && !isGuest(record.spec))
      this.#pipes.giveTo(userOf(record, runtime.paths.rootfs).uid);
    await runtime.mountVolumes(record);
    fitMemoryMounts(record.spec, runtime.paths);
    progress.stepDone("list the pages, record the arrival, and mount");
    await this.#admission.admit(description, EXTERNAL_NETNS);
    keepBootId(runtime.paths, description.bootId);
    progress.stepDone("check the dump");
    await check?.files();
    const enterCgroups = isGuest(record.spec)
      ? restoreCgroups(runtime.cgroup.v2Folder, runtime.paths.images)
      : undefined;
    const plug = await runtime.plug(record);
    restoreFlows(runtime.paths.images, runtime.attachment.namespacePath);
    await filling;
    progress.stepDone("restore translated connections, and wait for the pager");
    const settings = settingsIn(runtime.paths.images);
    const segments = handOverSegments(runtime.paths.images, description, options);
    if (host.criuCorrections !== undefined)
      writePlan(runtime.paths.images, personalitiesOf(settings), exitCodesOf(settings), lazy, segments);
    if (isGuest(record.spec)) shareDump(runtime.paths.images);
    let init: InitProcess | undefined;
    let attached: Promise<void> | undefined;
    let switchedAt = 0;
    let heldPackets = 0;
    // CRIU has no way to abort a restore, but killing it also ends the processes that it has built.
    const abort = (): void => void this.#session[Symbol.asyncDispose]();
    // Check this before CRIU may have to wait for a page that nobody sends any more.
    inputs.signal.throwIfAborted();
    inputs.signal.addEventListener("abort", abort, { once: true });
    using _ = { [Symbol.dispose]: () => inputs.signal.removeEventListener("abort", abort) };
    // The tasks that CRIU builds would wait for ever for the pages of a dead pager.
    pagerDied?.throwIfAborted();
    pagerDied?.addEventListener("abort", abort, { once: true });
    await restore({
      rootfs: reachablePath(record.spec, runtime.paths, runtime.paths.rootfs),
      imagesDir: runtime.paths.images,
      externalMounts: this.#admission.provided,
      inheritedPipes: [
        { key: description.stdoutPipe, index: 1 },
        { key: description.stderrPipe, index: 2 },
      ].filter(({ key }) => key !== ""),
      netnsIndex: 0,
      closesConnections,
      lazy,
      session: this.#session,
      onInit: (pid) => {
        if (isGuest(record.spec)) checkInside(runtime.paths.userNamespace, pid);
        init = runtime.initProcess(pid);
        attached = runtime.attachOutput(record, this.#pipes, init, {
          o: description.partialStdout,
          e: description.partialStderr,
        });
        attached.catch(() => undefined); // awaited below, unless CRIU fails first
      },
      onRestored: async () => {
        progress.stepDone("CRIU restores");
        if (init === undefined)
          throw new GodwitError("internal", "CRIU never named the container's first process");
        process.kill(this.#placeholderPid, "SIGKILL");
        raiseOomScores(runtime.cgroup.processes());
        const restored = runtime.cgroup.processes().filter((pid) => pid !== this.#placeholderPid);
        // A checkpoint has no source on which the container could run on instead.
        if (!closesConnections)
          refuseGrowthOverLimit(runtime.cgroup, restored, description, record.spec.limits);
        enterCgroups?.(restored);
        await check?.memory(restored);
        completeVdsos(init.pid, restored, description.platform?.vdsoOutline === host.platform.vdsoOutline);
        await correctRememberedFiles(description.rememberedFiles, restored);
        await attached;
        const differences = applySettings(settings, runtime.cgroup.processes());
        if (differences.length > 0)
          host.logger.warn(
            { migration: migrationId, differences },
            "could not restore some settings of the processes",
          );
        await restoreSockets(inputs, init);
        progress.stepDone("apply the settings of processes and sockets");
        await Promise.all([synced, runtime.disk.enforce(diskQuotaOf(record.spec.limits))]);
        progress.stepDone("wait for the files to reach the disk");
        pagerDied?.throwIfAborted();
        pagerDied?.removeEventListener("abort", abort);
        const restoreMs = performance.now() - receivedAt;
        progress.figures({ restoreMs });
        progress.enter(MigrationPhase.RESTORED);
        await inputs.switched();
        switchedAt = performance.now();
        progress.stepDone("wait for the switch in the log", switchedAt);
        // From here on CRIU completes the restore even if this process dies.
        inputs.setStatus({ kind: "restoring", migrationId, stage: "ran", init });
      },
      // The network must not be connected earlier. If the container were resumed on its source host, the
      // sockets there would never get what these ones had acknowledged.
      onResumes: () => {
        heldPackets = plug.plugIn(hold);
      },
    }).catch((error: unknown) => {
      pagerDied?.throwIfAborted();
      throw error;
    });
    if (init === undefined)
      throw new GodwitError("internal", "CRIU never said that it had restored the container");
    const runningAt = performance.now();
    progress.stepDone("CRIU resumes", runningAt);
    progress.figures({ resumeMs: runningAt - switchedAt, blackoutMs: runningAt - receivedAt });
    took?.(runningAt - receivedAt);
    host.logger.info({ migration: migrationId, heldPackets }, "the container is running here");
    await host.runc.adoptInit(runtime.id, init.pid, init.startTicks, runtime.paths.rootfs);
    await runtime.applyLimits(record.spec);
    return init;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#session[Symbol.asyncDispose]();
    this.#pipes[Symbol.dispose]();
  }
}

function handOverSegments(
  imagesDir: string,
  { segments: sent }: CheckpointDescription,
  { segments }: RestoreOptions,
): number[] {
  if (sent === undefined) return [];
  if (segments === undefined)
    throw new GodwitError("refused", "its shared memory was lost here when the restore was interrupted");
  return segments.handOver(imagesDir, sent.inodes);
}

/** Restores the settings of sockets that CRIU leaves out. */
async function restoreSockets(
  { host, migrationId, runtime }: TargetInputs,
  init: InitProcess,
): Promise<void> {
  if (host.socketsProgram === undefined) return;
  const refused = await restoreSocketSettings(host.socketsProgram, runtime.paths.images, {
    initPid: init.pid,
    pids: () => runtime.cgroup.processes(),
  });
  if (refused.length > 0)
    host.logger.warn(
      { migration: migrationId, count: refused.length, refused: refused.slice(0, 8) },
      "could not restore some settings of the sockets",
    );
}

/**
 * Lets the container close connections again, once it runs. Returns how many connections were reset because
 * the move had cut them off.
 */
export async function releaseNetwork(runtime: ContainerRuntime): Promise<number> {
  await releaseClosings(runtime.attachment);
  return resetCutOff(runtime.paths.images, runtime.attachment.namespacePath);
}

/**
 * Waits until the pager has finished. Returns whether all of the container's memory is in place; if not, it
 * never will be.
 */
export async function isFilled(runtime: ContainerRuntime, signal: AbortSignal): Promise<boolean> {
  await filled(runtime.paths.lazyPages, signal);
  return !isUnfinished(runtime.paths.images);
}

/** Ends the pager of a container that has ended before all of its memory was in place. */
export const stopFilling = (runtime: ContainerRuntime): void => endFilling(runtime.paths.lazyPages);

/** Removes the dump once it is no longer needed, which gives its memory back to the host. */
export async function dropImage(runtime: ContainerRuntime): Promise<void> {
  endFilling(runtime.paths.lazyPages);
  await runtime.removePlaceholder();
  await unmountAndRemove(runtime.paths.images);
  await rm(`${runtime.paths.bundle}/init.pid`, { force: true });
}
