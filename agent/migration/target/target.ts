/** The target's part of a migration: receives the container, restores it, and runs it after the switch. */

import { rm } from "node:fs/promises";

import { attemptAll, attemptAllSync } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import { canRestore } from "../../../proto/contract/criu-release.ts";
import { platformDifference } from "../../../proto/contract/platform.ts";
import { hasRootVolume, isVolume } from "../../../proto/contract/volumes.ts";
import { MigrationPhase, type MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { CROWD_KINDS } from "../../criu/changes.ts";
import { rootIdOf } from "../../model/user-ids.ts";
import { endFilling, filled, forgetFilling, isUnfinished, LazyPages } from "../../pager/lazy-pages.ts";
import { withCrowd } from "../../model/crowd-size.ts";
import { hasCrowd } from "../crowd/crowd-note.ts";
import { contentsOf, siblingsAmong } from "../forecast/contents.ts";
import { dropMemoryMounts } from "../../runtime/container/memory-mounts.ts";
import { type ContainerRuntime } from "../../runtime/container/runtime.ts";
import type { MigrationHost } from "../migration-host.ts";
import { learnArrival } from "../../model/move-costs.ts";
import type { ContainerRecord, FollowingMemory, InitProcess, RecordStatus } from "../../model/record.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";
import { releaseClosings } from "../../runtime/network/closings.ts";
import { resetCutOff } from "../../runtime/network/cut-off.ts";
import { holdAtTunnel } from "../../runtime/network/plug.ts";
import { openReceiver } from "../../stream/receiver.ts";
import { receiveVolumes } from "../../volumes/moving-volumes.ts";
import { makeDumpFolder } from "../files/dump-folder.ts";
import { ArrivalCheck } from "./arrival-check.ts";
import { Preparation } from "./preparation.ts";
import { linkRateOf, Offer } from "../held-memory/offer.ts";
import { makeWhole } from "./criu-lists.ts";
import type { PageFetcher } from "../postcopy/page-fetcher.ts";
import type { MigrationProgress } from "../progress.ts";
import { IncomingSegments } from "../segments/incoming-segments.ts";
import { STREAM_IDLE_MS, streamEnds } from "../stream-ends.ts";
import { Restoration, type RestoreOptions } from "./restoration.ts";
import { RestorePlace } from "./restore-place.ts";
import { warmUpOnce } from "./warm-up.ts";
import { type Received, receiveStream } from "./receive-stream.ts";
import { RestoreFailed } from "../../criu/criu.ts";
import { WITH_CROWD } from "../../../proto/contract/crowd-fault.ts";

export interface TargetInputs {
  readonly host: MigrationHost;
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
  await beginReceiving(inputs);
  await using preparation = new Preparation(inputs, async (untilOver, needsImage, owned) => {
    await host.blackouts.giveWay();
    const place = owned.use(await RestorePlace.prepare(host, runtime, record, untilOver, needsImage));
    await warmUpOnce();
    // A root volume cannot be mounted early: its files are in place only when the stream has ended.
    const mountRootfs = hasRootVolume(record.spec)
      ? undefined
      : await runtime.prepareRootfs(record, untilOver);
    return { place, mountRootfs };
  });
  await preparation.untilFilesMayCome(order);
  using hold = holdAtTunnel(record);
  using volumes = await receiveVolumes({ host, record, order }, signal);
  using lazyPages = new LazyPages(runtime.paths.images);
  if (inputs.following !== undefined) lazyPages.begin();
  using segments = segmentsOf(inputs, () => preparation.result.place);
  await using loan = host.heldMemory.lend(runtime.id, linkRateOf(host, order));
  await using receiver = await openReceiver({
    streams: host.streams,
    ends: streamEnds(host, "target", order),
    signal,
    idleTimeoutMs: STREAM_IDLE_MS,
    isPreparing: !preparation.isDone,
    offersPages: loan !== undefined && !isPostcopy,
    takesInherited: host.config.withoutShortcuts?.includes("inherited") !== true,
    takesSegments: segments !== undefined,
    takesArchive: host.config.withoutShortcuts?.includes("archive") !== true,
    takesCrowd: !CROWD_KINDS.every((kind) => host.config.withoutShortcuts?.includes(kind)),
  });
  using offer = loan === undefined || isPostcopy ? undefined : new Offer(host, order, loan.memory, signal);
  let isMounted = false;
  using blackout = new DisposableStack();
  progress.stepDone("prepare the place");
  progress.enter(MigrationPhase.READY);

  const taken = await preparation.receive(receiver, (records) =>
    receiveStream(
      { record, runtime, lazyPages, cached: loan?.memory, isPostcopy, volumes, segments },
      records,
      signal,
      {
        begun: () => progress.enter(MigrationPhase.RECEIVING),
        frozen: () => {
          hold.begin();
          blackout.use(host.blackouts.begin());
        },
        packet: (packet) => hold.take(packet),
        filesComplete: () => {
          const { mountRootfs } = preparation.result;
          mountRootfs?.();
          isMounted = mountRootfs !== undefined;
        },
      },
    ),
  );
  progress.stepDone("receive");
  if (order.verify && taken.digests === undefined)
    throw new GodwitError("corrupt", "the move is to be verified, but the source has sent no digests");
  hold.begin();
  volumes[Symbol.dispose]();
  offer?.[Symbol.dispose]();
  loan?.settle();
  return await restoreReceived(inputs, preparation.result.place, lazyPages, taken, {
    ...(isPostcopy ? { following: { migrationId, from: order.peerNode } } : {}),
    hold,
    isMounted,
    segments,
    meetGroup: () => host.volumes.gatheringOf(order)?.meet(order.id, "verified", signal),
  });
}

/** Returns undefined if this host cannot take shared memory ahead of a dump. */
export function segmentsOf(
  { host, record, runtime, signal }: TargetInputs,
  place: () => RestorePlace,
): IncomingSegments | undefined {
  const { segmentsProgram: path } = host;
  if (path === undefined) return undefined;
  return new IncomingSegments({
    path,
    // Cgroups and namespaces exist only once the image has arrived.
    get cgroupProcs() {
      return runtime.cgroup.procsFiles;
    },
    rootId: rootIdOf(record.spec),
    get ipcNamespace() {
      return `/proc/${place().placeholderPid}/ns/ipc`;
    },
    signal,
  });
}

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

/** Restores a dump that was just received, in a place that was prepared for it. */
export async function restoreReceived(
  inputs: TargetInputs,
  place: RestorePlace,
  lazyPages: LazyPages,
  { description, digests, lazy, processes, receivedAt, synced }: Received,
  options: Pick<
    RestoreOptions,
    | "closesConnections"
    | "hold"
    | "isMounted"
    | "isWake"
    | "meetGroup"
    | "segments"
    | "shareWithPager"
    | "took"
  > & {
    /** If this is false, a verification compares only the memory. */
    readonly verifiesFiles?: boolean;
    /** See Verified. */
    readonly changing?: readonly string[];
    /** Where the rest of the memory is, if most of it is still on the source. */
    readonly following?: FollowingMemory;
  },
): Promise<InitProcess> {
  const { host, migrationId, progress, record, runtime, signal } = inputs;
  const { changing = [], following, verifiesFiles = true, ...rest } = options;
  const { memoryBytes, ownMemoryBytes } = description;
  progress.figures({ memoryBytes: memoryBytes + (description.segments?.contentBytes ?? 0) });
  host.logger.info(
    { migration: migrationId, memoryBytes, ownMemoryBytes, lazy },
    "received the complete dump",
  );
  refuseForeignDump(host, description);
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
    digests &&
    new ArrivalCheck({
      spec: record.spec,
      paths: runtime.paths,
      signal,
      digests,
      logger: host.logger,
      progress,
      fill,
      verifiesFiles,
      changing,
    });
  return await restoreDump(inputs, place, description, {
    check,
    receivedAt,
    lazy,
    filling,
    ...(lazy ? { pagerDied: lazyPages.died } : {}),
    synced,
    ...rest,
    // Learn only from moves: a checkpoint or a wake says nothing about their duration.
    ...(rest.closesConnections === true || rest.isWake === true
      ? {}
      : {
          took: (ms) => {
            const pids = runtime.cgroup.processes();
            const contents = contentsOf(pids, description.watchedFiles);
            const whole = { ...size, ...contents, volumes: record.spec.volumes.filter(isVolume).length };
            const counted = hasCrowd(runtime.paths.images)
              ? withCrowd({ ...whole, processes: pids.length }, siblingsAmong(pids))
              : whole;
            host.costs.learn((costs) => learnArrival(costs, counted, ms - (check?.tookMs ?? 0)));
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
  return await restoreDump(inputs, place, description, { receivedAt: performance.now(), lazy: false });
}

/** Lists the steps in which a complete dump becomes a running container. */
async function restoreDump(
  inputs: TargetInputs,
  place: RestorePlace,
  description: CheckpointDescription,
  options: RestoreOptions,
): Promise<InitProcess> {
  const { check, pagerDied, receivedAt, shareWithPager } = options;
  const { step } = inputs.progress;
  inputs.progress.beginTrace(receivedAt);
  await using dump = new Restoration(inputs, place, description, options);
  try {
    await step("list the pages, record the arrival, and mount", () => dump.mount());
    await step("check the dump", () => dump.admit());
    if (check) await step("verify the files", () => check.files());
    await step("restore translated connections, and wait for the pager", () => dump.prepareSurroundings());
    await step("CRIU restores", () => dump.restore());
    if (shareWithPager) await step("leave shared memory to the pager", () => shareWithPager(dump.init.pid));
    if (check) await step("put all memory in place for the verification", () => check.fill());
    await step("make the crowd", () => dump.makeCrowd());
    if (check) await step("verify the memory", () => check.memory(dump.pids));
    await step("apply the settings of processes and sockets", () => dump.applySettings());
    await step("wait for the files to reach the disk", () => dump.awaitDisk());
    await step("wait for the switch in the log", () => dump.awaitSwitch());
    await step("CRIU resumes", () => dump.resume());
  } catch (error) {
    pagerDied?.throwIfAborted();
    const mayBeCrowd = error instanceof RestoreFailed && hasCrowd(inputs.runtime.paths.images);
    throw mayBeCrowd
      ? new GodwitError("internal", `${WITH_CROWD}: ${error.message}`, { cause: error })
      : error;
  }
  return await dump.adopt();
}

/**
 * Lets the container close connections again, once it runs. Returns how many connections were reset because
 * the move had cut them off.
 */
export function releaseNetwork(runtime: ContainerRuntime): number {
  let reset = 0;
  attemptAllSync([
    () => releaseClosings(runtime.attachment),
    () => (reset = resetCutOff(runtime.paths.images, runtime.attachment.namespacePath)),
  ]);
  return reset;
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
  await attemptAll([
    () => endFilling(runtime.paths.lazyPages),
    () => runtime.removePlaceholder(),
    () => unmountAndRemove(runtime.paths.images),
    () => rm(`${runtime.paths.bundle}/init.pid`, { force: true }),
  ]);
}
