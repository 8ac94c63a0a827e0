/** Restores a sleeping container from its files, and prepares for that while it sleeps. */

import { existsSync } from "node:fs";

import { isIsolated } from "../../proto/contract/isolation.ts";
import { MigrationPhase, Role } from "../../proto/gen/godwit/v1/agent.ts";
import { GodwitError } from "../../shared/error.ts";
import { hasOwnFileSystem } from "../../shared/linux/mountinfo.ts";
import { readText } from "../../shared/linux/proc.ts";
import { readSealedFile, type SealedFile } from "../checkpoints/sealed-file.ts";
import type { AnonymousSegment } from "../criu/dump-files/anonymous-segments.ts";
import type { Admission } from "../migration/admission/admission.ts";
import { makeDumpFolder } from "../migration/files/dump-folder.ts";
import { MigrationProgress } from "../migration/progress.ts";
import { receiveStream } from "../migration/target/receive-stream.ts";
import { makeSurroundings, RestorePlace } from "../migration/target/restore-place.ts";
import { restoreDump } from "../migration/target/restore.ts";
import { FILL_LATER_FROM_BYTES } from "../model/move-costs.ts";
import {
  type ContainerRecord,
  type InitProcess,
  type RecordStatus,
  type Sleep,
  sleepOf,
} from "../model/record.ts";
import { LazyPages } from "../pager/lazy-pages.ts";
import { OutputPipes } from "../runtime/container/output-pipes.ts";
import { syncRecord } from "../runtime/container/record-store.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { collect } from "../stream/record-bodies.ts";
import { readRecords } from "../stream/records.ts";
import { lateSegmentsIn, listSavedPages } from "./saved-pages.ts";
import { sleepFilesOf } from "./sleep-files.ts";
import type { SleepHost } from "./sleep-host.ts";
import { decodeSlotIndex } from "./slot-index.ts";
import { spareMemoryBytes } from "../runtime/container/host-reserve.ts";
import { logMissed } from "../criu/report.ts";
import { RestoreFailed } from "../criu/criu.ts";
import { tenantOf } from "../../proto/contract/tenant.ts";

/** This is enough for some ten million runs of pages. */
const MAX_INDEX_BYTES = 256 * 1024 * 1024;

/** Errors in CRIU's log that are worth a retry. For example, CRIU needs disk space to restore deleted files that were open. */
const LACKS = /Error .*: (No space left on device|Disk quota exceeded|Too many open files in system)$/m;

interface Subject {
  readonly host: SleepHost;
  readonly runtime: ContainerRuntime;
  readonly record: ContainerRecord;
}

/** The cgroups, empty tmpfs mounts and runc state that are prepared for a wake. No process runs in them. */
export interface WakePlace extends Disposable {
  readonly admission: Admission;
}

/** Describes the free memory that a wake needs, or returns undefined if the host has it. Ignores the log's reservations. */
export function memoryLackedFor({ memoryBytes }: Sleep, { cgroups, config }: SleepHost): string | undefined {
  const fits = memoryBytes <= spareMemoryBytes(cgroups, config);
  return fits ? undefined : `${Math.ceil(memoryBytes / 2 ** 20)} MiB of free memory`;
}

/** Whether the tmpfs of the last wake is still mounted. It tells whether CRIU has let the container run. */
export const hasWakeFolder = ({ paths }: ContainerRuntime): boolean => hasOwnFileSystem(paths.images);

/**
 * Kills the processes that a sleep or a wake has left, and removes their mounts and sockets. The dump's folder shows whether
 * anything may be left: both make it first, and `tearDown` removes it after the rest.
 */
export async function clearRemains(runtime: ContainerRuntime): Promise<void> {
  if (existsSync(runtime.paths.images)) await runtime.tearDown();
}

/** @param turn aborts the wait for the preparations of other sleepers */
export async function prepareWake(subject: Subject, turn: AbortSignal): Promise<WakePlace> {
  using _turn = await subject.host.wakeLimits.preparations.take(turn);
  const admission = await makePlace(subject, new AbortController().signal);
  const { memoryBytes = 0 } = sleepOf(subject.record.status) ?? {};
  const spare = memoryBytes >= FILL_LATER_FROM_BYTES ? subject.host.sparePager.want() : undefined;
  return { admission, [Symbol.dispose]: () => spare?.[Symbol.dispose]() };
}

/** Lets runc set everything up for a placeholder, as for a move, and ends that again. */
async function makePlace({ host, record, runtime }: Subject, signal: AbortSignal): Promise<Admission> {
  const endPlaceholder = async (): Promise<void> => {
    await runtime.cgroup.killAll();
    await runtime.removePlaceholder();
  };
  // An earlier agent, or an earlier boot, may have left a place.
  await endPlaceholder();
  await host.runc.forget(runtime.id);
  runtime.cgroup.thaw();
  using pipes = new OutputPipes(record.spec);
  try {
    return (await makeSurroundings(host, runtime, record, pipes, signal)).admission;
  } finally {
    await endPlaceholder();
  }
}

export interface WakeInputs extends Subject {
  readonly sleep: Sleep;
  readonly key: Uint8Array;
  /** Undefined if none has been prepared. */
  readonly place: WakePlace | undefined;
  readonly signal: AbortSignal;
  /** Persists the status before it returns. */
  readonly setStatus: (status: RecordStatus) => void;
}

export interface Woken {
  readonly init: InitProcess;
  /** By performance.now(). */
  readonly ranAtMs: number;
  readonly steps: readonly { readonly name: string; readonly ms: number }[];
}

/**
 * Restores the container as the target of a move does, and lets it run. Its memory may still be on its way from the
 * sealed files then. The code of an error tells whether another attempt can help; see `afterFailedWake`.
 */
export async function restoreSleeper(inputs: WakeInputs): Promise<Woken> {
  try {
    return await restore(inputs);
  } catch (error) {
    const { code = "", message, path = "" } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" && path.startsWith(`${inputs.runtime.paths.sleep}/`))
      throw new GodwitError("corrupt", `its file ${path} is missing`, { cause: error });
    if (["EAGAIN", "EDQUOT", "EMFILE", "ENFILE", "ENOMEM", "ENOSPC"].includes(code))
      throw new GodwitError("exhausted", message, { cause: error });
    const lack =
      error instanceof RestoreFailed &&
      LACKS.exec(readText(`${inputs.runtime.paths.images}/restore.log`))?.[1];
    if (lack)
      throw new GodwitError("exhausted", `it waits for room on its host or in its volumes: ${lack}`, {
        cause: error,
      });
    throw error;
  }
}

async function restore(inputs: WakeInputs): Promise<Woken> {
  const { host, key, record, runtime, signal, sleep } = inputs;
  const { images } = runtime.paths;
  const files = sleepFilesOf(runtime.paths.sleep, key, sleep.id);
  const progress = new MigrationProgress(
    "wake",
    runtime.id,
    Role.OWNER,
    MigrationPhase.PREPARING,
    () => undefined,
  );
  const { step } = progress;
  progress.beginTrace(performance.now());
  using _turn = await host.wakeLimits.wakes.take(signal, tenantOf(record.spec));
  using _blackout = host.blackouts.begin();

  const prepared = runtime.cgroup.exists() ? inputs.place : undefined;
  const admission = await step("make the place, unless it is prepared", () =>
    prepared === undefined ? makePlace(inputs, signal).catch(ofHost) : prepared.admission,
  );
  await step("record the wake", async () => {
    // A fence that was lifted may have left the empty cgroup frozen.
    runtime.cgroup.thaw();
    await makeDumpFolder(images);
    inputs.setStatus({ kind: "waking", sleep });
  });
  // The container must not run before the record is synced, or after a power cut it could wake from the same files again.
  const synced = syncRecord(host.config, runtime.id);
  synced.catch(() => undefined); // awaited by the restore, unless something else fails first
  using lazyPages = new LazyPages(images, () => host.sparePager.take());
  if (sleep.memoryBytes >= FILL_LATER_FROM_BYTES) lazyPages.begin();
  await using place = await step("start CRIU", () => RestorePlace.open(host, runtime, record, admission));
  let segments: AnonymousSegment[] = [];
  const received = await step("read the dump and the tmpfs mounts", async () => {
    const spaces = decodeSlotIndex(await collect(contentOf(files.index), MAX_INDEX_BYTES));
    return await receiveStream(
      {
        ...{ record, runtime, lazyPages, held: undefined, isPostcopy: false },
        saved: (later) => {
          segments = allowedOf(lateSegmentsIn(images, spaces), inputs);
          return listSavedPages(images, { file: files.pages, spaces, segments }, later, signal);
        },
      },
      readRecords(contentOf(files.stream)),
      signal,
    );
  });
  const before = [...progress.steps];

  const init = await restoreDump({
    ...{ host, runtime, record, signal, progress, place, migrationId: "wake" },
    origin: { kind: "sleep", sleep, lateSegments: segments },
    received: { ...received, synced, receivedAt: performance.now() },
    hold: runtime.sleeper,
    // This is the last moment at which the wake can still be repeated.
    switched: async () => signal.throwIfAborted(),
    setStatus: (status) => {
      if (status.kind === "restoring" && status.init !== undefined)
        inputs.setStatus({ kind: "waking", sleep, init: status.init });
    },
  });
  return { init, ranAtMs: progress.tracedUntil, steps: [...before, ...progress.steps] };
}

/** Returns the segments, or none if they have to be filled before the container runs. */
function allowedOf(segments: AnonymousSegment[], { host, record, sleep }: WakeInputs): AnonymousSegment[] {
  if (segments.length === 0 || host.config.withoutShortcuts?.includes("late-segments") === true) return [];
  // The kernel could collapse present and missing pages into a huge page, and would fill the missing ones with zeros.
  const hasHugePages = /\[(?!never|deny)/.test(readText("/sys/kernel/mm/transparent_hugepage/shmem_enabled"));
  // A process can make the pager fill its segments with memory charged to the host. That must not add up over several sleeps.
  const mostBytes = (isIsolated(record.spec) && record.spec.limits?.memoryBytes) || Infinity;
  const isTooMuch = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) > mostBytes;
  const why =
    (hasHugePages && "shared memory can have transparent huge pages here") ||
    (sleep.wasTried === true && "a wake has failed before") ||
    (isTooMuch && "its shared memory is larger than its memory limit");
  if (why === false) return segments;
  logMissed(host.logger, "late-segments", why);
  return [];
}

/** The saved memory is not to blame if the host cannot give the container its image, network or storage. */
function ofHost(error: unknown): never {
  throw new GodwitError("unavailable", GodwitError.from(error).message, { cause: error });
}

async function* contentOf(file: SealedFile): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* readSealedFile(file);
  } catch (error) {
    if (GodwitError.from(error).code !== "corrupt") throw error;
    throw new GodwitError("corrupt", `its file ${file.path} is damaged`, { cause: error });
  }
}
