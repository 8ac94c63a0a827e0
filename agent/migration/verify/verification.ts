/**
 * Verifies a copy. The source reads all memory and files of the frozen container, the target reads them again in
 * what it has built, and compares. Neither looks at what was tracked or sent, so a fault in that cannot hide here.
 */

import { readFileSync, statSync } from "node:fs";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { isFull } from "../../../shared/files/disk-room.ts";
import { VERIFICATION_FAILED } from "../../../proto/contract/verification.ts";
import { isRootVolume, isVolume } from "../../../proto/contract/volumes.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Digests, FileDigest, ProcessDigest } from "../../../proto/gen/godwit/v1/stream.ts";
import { dumpReader } from "../../criu/dump-files/archive.ts";
import { CORE_MAGIC, fieldsOf, imageEntries } from "../../criu/dump-files/image-entries.ts";
import { kernelRanges } from "../../criu/dump-files/pagemap-image.ts";
import { innerId, readText } from "../../../shared/linux/proc.ts";
import { syncFileSystemAt } from "../../native/files.ts";
import { memoryTreesOf } from "../../runtime/container/memory-mounts.ts";
import { type ContainerPaths, volumeFolder } from "../../runtime/container/paths.ts";
import { layerInVolume } from "../../runtime/mounts/root-volume.ts";
import { readCrowdNote } from "../crowd/crowd-note.ts";
import { fileDifference, memoryDifference } from "./differences.ts";
import { digestFiles } from "./file-digests.ts";
import { MemoryDigester } from "./memory-digests.ts";
import type { ByteRange } from "./page-sums.ts";
import type { Portrait } from "./state/facts.ts";
import { portray } from "./state/portrait.ts";
import { isOnStorage } from "../../volumes/shared-storage.ts";

const NOT_SYNCED = "could not sync a btrfs, so the verification may accept a file's earlier time";

export interface Verified {
  readonly spec: ContainerSpec;
  readonly paths: ContainerPaths;
  readonly signal: AbortSignal;
  readonly logger: Logger;
  /** Others may write to the volumes of these names while the container sleeps, so they are left out. */
  readonly changing?: readonly string[];
}

/** Counts the pages that this kernel has taken back after MADV_FREE. It can do that in a frozen container too. */
export const droppedPages = (): number =>
  Number(/^pglazyfreed (\d+)/m.exec(readText("/proc/vmstat"))?.[1] ?? 0);

/**
 * Computes the source's digests. CRIU must have written the dump, and still hold the processes.
 * @param droppedBefore `droppedPages()` at the freeze
 */
export async function takeDigests(
  container: Verified,
  pids: readonly number[],
  droppedBefore: number,
): Promise<Digests> {
  const memory = await memoryOf(container, pids);
  return {
    ...memory,
    state: {},
    droppedPages: droppedPages() - droppedBefore,
    files: await filesOf(container),
  };
}

/** The tasks must be stopped. */
export const takePortrait = (
  { signal, spec }: Pick<Verified, "signal" | "spec">,
  initPid: number,
  skipsConnections = false,
): Promise<Portrait> =>
  portray(initPid, { isForeign: (path) => isOnStorage(path, spec.volumes), skipsConnections }, signal);

/** The target calls this before the restore, which removes the names that CRIU has given to deleted files. */
export async function verifyFiles(container: Verified, expected: Digests): Promise<void> {
  const changing = container.spec.volumes.filter(({ name }) => container.changing?.includes(name));
  const stays = (file: FileDigest): boolean =>
    !changing.some(({ path }) => `${file.path.toString()}/`.startsWith(`${path}/`));
  refuse(fileDifference(expected.files.filter(stays), (await filesOf(container)).filter(stays)));
}

/** The target calls this when the processes have all of their memory and have not run yet. */
export async function verifyMemory(
  container: Verified,
  expected: Digests,
  pids: readonly number[],
): Promise<void> {
  const like = new Map(expected.processes.map((process) => [process.pid, process]));
  refuse(memoryDifference(expected, await memoryOf(container, pids, like)));
}

function refuse(difference: string | undefined): void {
  if (difference !== undefined) throw new GodwitError("corrupt", `${VERIFICATION_FAILED}: ${difference}`);
}

/** Shared storage is left out: it is not copied, and others may write to it. */
function filesOf({ changing = [], logger, paths, signal, spec }: Verified): Promise<FileDigest[]> {
  const inMemory = memoryTreesOf(spec, paths).map(({ destination, folder }) => ({
    folder,
    place: destination,
  }));
  const volumes = spec.volumes.flatMap((mount, index) =>
    isVolume(mount) && !isRootVolume(mount) && !changing.includes(mount.name)
      ? { folder: volumeFolder(paths, index), place: mount.path, hasOwnDisk: true }
      : [],
  );
  const { upper } = layerInVolume(spec, paths) ?? paths;
  const hasOwnDisk = statSync(upper).dev !== statSync(paths.data).dev;
  const warn = (err: unknown): void => logger.warn({ err, name: spec.name }, NOT_SYNCED);
  // A commit to a full disk would stop the file system. A failed one must not cost a sleeper's memory.
  const sync = async (folder: string): Promise<void> =>
    isFull(paths.data) ? warn("the host's disk is full") : await syncFileSystemAt(folder).catch(warn);
  return digestFiles([{ folder: upper, place: "", hasOwnDisk }, ...inMemory, ...volumes], signal, sync);
}

async function memoryOf(
  { paths, signal, spec }: Verified,
  pids: readonly number[],
  like?: ReadonlyMap<number, ProcessDigest>,
): Promise<Pick<Digests, "contents" | "processes">> {
  const storage = spec.volumes.filter((mount) => !isVolume(mount));
  const { read } = dumpReader(paths.images);
  const crowd = readCrowdNote(paths.images);
  const ofCrowd = new Map(crowd.rseq.map(([tid, start, bytes]) => [tid, { start, end: start + bytes }]));
  const models = new Map(crowd.siblings.map(({ innerPid, model }) => [innerPid, model]));
  const digester = new MemoryDigester({
    volatileOf: (tid) => ofCrowd.get(tid) ?? rseqAreaOf(read(`core-${tid}.img`)),
    rewrittenOf: (pid) => kernelRanges(readFileSync(`${paths.images}/mm-${models.get(pid) ?? pid}.img`)),
    isForeign: (name) => storage.some(({ path }) => name.startsWith(`${path}/`)),
    signal,
  });
  // CRIU's own process is in the target's cgroup too, but has no pid inside the container.
  const inside = new Map(pids.map((pid) => [innerId(pid, pid), pid]));
  const processes: ProcessDigest[] = [];
  for (const [inner, pid] of [...inside].sort(([a], [b]) => a - b))
    if (inner !== 0 && like?.has(inner) !== false)
      processes.push(await digester.digest(pid, like?.get(inner)));
  return { processes, contents: digester.contents };
}

/** Fields of CRIU's core_entry, thread_core_entry and rseq_entry. */
const Field = { thread: 5, rseq: 15, address: 1, bytes: 2 } as const;

/** Returns a thread's rseq(2) area, into which the kernel writes its current CPU. */
function rseqAreaOf(coreFile: Buffer): ByteRange | undefined {
  const [core] = imageEntries(coreFile, CORE_MAGIC);
  const thread = core && fieldsOf(core).bytes.get(Field.thread);
  const rseq = thread && fieldsOf(thread).bytes.get(Field.rseq);
  if (rseq === undefined) return undefined;
  const { numbers } = fieldsOf(rseq);
  const start = numbers.get(Field.address) ?? 0;
  return { start, end: start + (numbers.get(Field.bytes) ?? 0) };
}
