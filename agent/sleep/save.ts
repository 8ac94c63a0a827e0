/** Saves a running container into the files of a sleep. */

import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";

import { SleepCause } from "../../proto/gen/godwit/v1/sleep.ts";
import { CheckpointDescription } from "../../proto/gen/godwit/v1/stream.ts";
import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import { GodwitError } from "../../shared/error.ts";
import { CARRIED_FILE } from "../migration/connections/carried-file.ts";
import { makeDumpFolder } from "../migration/files/dump-folder.ts";
import { inspect } from "../migration/preflight/inspect.ts";
import { copyContainer } from "../migration/source/copy.ts";
import { storedCopy } from "../migration/source/stored-copy.ts";
import { untilAborted } from "../migration/until-aborted.ts";
import type { ContainerRecord, RecordStatus, Sleep } from "../model/record.ts";
import { toleranceOf, type VolumeUse } from "../model/volume-tolerance.ts";
import { roomIn } from "../../shared/files/disk-room.ts";
import { syncFileSystemAt } from "../native/files.ts";
import { filled } from "../pager/lazy-pages.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { diskError } from "../runtime/layer/apply.ts";
import { volumesOf } from "../volumes/moving-volumes.ts";
import { RemapLinks } from "./remap-links.ts";
import { sleepFilesOf } from "./sleep-files.ts";
import type { SleepHost } from "./sleep-host.ts";
import { SleepSink } from "./sleep-sink.ts";
import type { TrafficWatch } from "../runtime/network/traffic-watch.ts";
import { findHolds } from "./volume-holds.ts";
import { tenantOf } from "../../proto/contract/tenant.ts";

/** A sleep leaves this much of the disk to the records and logs of the host's other containers. */
const SPARE_BYTES = 64 * 1024 * 1024;
const LOOK_MS = 10;

export interface SaveInputs {
  readonly host: SleepHost;
  readonly runtime: ContainerRuntime;
  readonly record: ContainerRecord;
  readonly key: Uint8Array;
  readonly cause: SleepCause;
  readonly verify: boolean;
  /** How others use the container's volumes. No further use begins during the save. */
  readonly uses: readonly VolumeUse[];
  readonly signal: AbortSignal;
  /** Persists the status before it returns. */
  readonly setStatus: (status: RecordStatus) => void;
}

/** Unless `keep` is called, disposing takes back what the dump has added to the container's own files. */
export interface Saved extends Disposable {
  readonly sleep: Sleep;
  readonly figures: { readonly tookMs: number; readonly frozenMs: number };
  keep(): void;
}

/**
 * Copies as a move does, but the writable layer, the volumes and the log stay where they are. When this resolves, they
 * and the copy are on the disk, and the container is frozen. If this throws, the record says whether it is frozen.
 * The caller thaws it first, and then removes the dump's folder and the sealed files, which takes a while.
 */
export async function saveContainer(inputs: SaveInputs): Promise<Saved> {
  try {
    return await save(inputs);
  } catch (error) {
    throw diskError(error);
  }
}

async function save(inputs: SaveInputs): Promise<Saved> {
  const { cause, host, key, record, runtime, uses } = inputs;
  const { images, lazyPages, sleep: folder } = runtime.paths;
  const running = record.status;
  if (running.kind !== "running") throw new GodwitError("refused", "it does not run");
  if (cause === SleepCause.IDLE && host.exec().isBusy(runtime.id))
    throw new GodwitError("cancelled", 'a "godwit exec" session is open in it');
  const beganAt = performance.now();
  // A copy lets the container run between its attempts to find it at rest.
  using _paused = record.paused === true ? runtime.cgroup.keepFrozen() : undefined;
  using quiet = cause === SleepCause.SHUTDOWN ? undefined : new Quiet(runtime.watchTraffic(record));
  const signal = AbortSignal.any([inputs.signal, ...(quiet === undefined ? [] : [quiet.broken])]);
  await filled(lazyPages, signal);
  using _turn = await host.limits.copies.take(signal, tenantOf(record.spec));
  refuseWithoutRoom(runtime);
  // This spares the container a freeze that would end in a refusal.
  if (uses.length > 0) await checkedTolerance(inputs, running.init.pid);
  const { mostCpus, needs } = await inspect({
    initPid: running.init.pid,
    pids: runtime.cgroup.processes(),
    watchedPaths: runtime.watchedPaths,
    volumes: record.spec.volumes,
  });

  using undo = new DisposableStack();
  await runtime.dropSleep();
  await mkdir(folder, { mode: 0o700 });
  await makeDumpFolder(images);
  const links = undo.use(new RemapLinks());
  const id = randomUUID();
  await using sink = new SleepSink(sleepFilesOf(folder, key, id));

  const { frozenMs, job } = storedCopy({
    ...inputs,
    id: "sleep",
    signal,
    // A round shortens the freeze, but pages that are written again take disk space twice. At a shutdown that is not worth it.
    rounds: cause === SleepCause.SHUTDOWN ? 0 : 1,
    committed: () => links.hold(running.init.pid, images),
  });
  const { progress } = job;
  // A frozen container answers no requests, so most of its files are synced before the freeze.
  await progress.step("sync the files while it runs", () => untilAborted(syncFiles(inputs), signal));
  const changing = uses.filter(({ writes }) => writes).map(({ volume }) => volume);
  using copy = await copyContainer({
    ...job,
    host,
    record,
    running,
    purpose: { kind: "sleep", changing, isForShutdown: cause === SleepCause.SHUTDOWN },
    sender: sink,
    farewell: "the container is being put to sleep",
  }).catch((error: unknown) => {
    throw signal.aborted ? signal.reason : error;
  });
  links.putBack();
  const hasCarried = existsSync(`${images}/${CARRIED_FILE}`);
  // A client that waits sends nothing that would wake the container.
  const proxy = record.spec.sleepAfterSeconds ? host.network.proxyAddress : undefined;
  const isAwaited = cause !== SleepCause.SHUTDOWN && runtime.waitingClients.exist(proxy);
  if (isAwaited && cause !== SleepCause.REQUEST)
    throw new GodwitError("cancelled", "a client waits for its answer");
  const tolerance = await checkedTolerance(inputs, running.init.pid);
  await progress.step("sync the saved memory and the files", () => untilAborted(syncFiles(inputs), signal));
  quiet?.look();
  signal.throwIfAborted();

  const { description } = copy;
  // The dump has a page once for each process that shares it.
  const memoryBytes = Math.min(copy.wholeBytes, description.ownMemoryBytes || Infinity);
  const kept = undo.move();
  return {
    sleep: {
      ...{ id, cause, sinceMs: Date.now(), memoryBytes, diskBytes: sink.sentBytes },
      ...{ tolerance, needs: [...needs], ...(mostCpus === undefined ? {} : { mostCpus }) },
      ...(isAwaited && { isAwaited }),
      ...(hasCarried && { hasCarried }),
      description: Buffer.from(CheckpointDescription.encode(description).finish()).toString("base64"),
    },
    figures: { tookMs: performance.now() - beganAt, frozenMs: frozenMs() },
    keep: () => links.keep(),
    [Symbol.dispose]: () => kept.dispose(),
  };
}

/**
 * Cancels a sleep when a request reaches the container. The kernel acknowledges the request even during the freeze, so the client
 * would never retransmit it, and would wait until something else wakes the container.
 */
class Quiet implements Disposable {
  readonly #traffic: TrafficWatch;
  readonly #broken = new AbortController();
  readonly #timer = setInterval(() => this.look(), LOOK_MS);
  readonly broken = this.#broken.signal;

  constructor(traffic: TrafficWatch) {
    this.#traffic = traffic;
  }

  look(): void {
    if (this.#traffic.take().some(({ isForContainer }) => isForContainer))
      this.#broken.abort(new GodwitError("cancelled", "a packet has arrived for it"));
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#traffic[Symbol.dispose]();
  }
}

async function checkedTolerance({ record: { spec }, runtime, uses }: SaveInputs, initPid: number) {
  return toleranceOf(spec.volumes, await findHolds(spec, initPid, runtime.cgroup.processes()), uses);
}

/** Filling the disk would harm the containers that are awake. */
function refuseWithoutRoom({ cgroup, paths }: ContainerRuntime): void {
  const neededBytes = (cgroup.ownMemoryBytes() ?? 0) + SPARE_BYTES;
  if (roomIn(paths.data).freeBytes < neededBytes)
    throw new GodwitError(
      "exhausted",
      `the disk of this host lacks room for its memory; it needs ${Math.ceil(neededBytes / 2 ** 20)} MiB`,
    );
}

/** The dump records the sizes of open files, so it is valid after a power cut only if those files were synced. */
async function syncFiles({ host, record, runtime }: SaveInputs): Promise<void> {
  for (const volume of volumesOf(host, record.spec, VolumeRole.HOME)) await volume.files.sync();
  if (runtime.disk.exists) await syncFileSystemAt(runtime.paths.upper);
  await syncFileSystemAt(runtime.paths.data);
}
