/**
 * Files have different device and inode numbers on the next host, and no system call can choose them. A program that
 * has cached the old ones would think that its files were replaced. For known programs, the source finds the numbers in
 * the frozen processes, and the target overwrites them with the new ones before the processes run.
 */

import { GodwitError } from "../../../shared/error.ts";
import type { VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import type { RememberedFile } from "../../../proto/gen/godwit/v1/stream.ts";
import { ProcessMemory } from "../../memory/process-memory.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { innerId, readLink } from "../../../shared/linux/proc.ts";
import { writeMemory } from "../../native/write-memory.ts";
import { type HeldFile, heldFile, openFilesOf, withInodeFirst } from "./held-files.ts";
import { listerFor, searchMemory } from "./small-programs.ts";
import { hasDatabase, isSqliteLibrary, mappingsOf, searchSqlite } from "./sqlite.ts";

export const MAX_REMEMBERED_FILES = 4_096;
/** Bounds each search. A step is one process, one descriptor or one read of memory. */
const MAX_STEPS = 100_000;

class SearchTooLong extends Error {}

/** Calls `search` for each process, and returns false if that was cut short. */
async function eachProcess(
  pids: readonly number[],
  search: (pid: number, program: string, step: () => Promise<void>) => Promise<void>,
): Promise<boolean> {
  const turn = fairTurns();
  let steps = 0;
  const step = (): Promise<void> => (++steps > MAX_STEPS ? Promise.reject(new SearchTooLong()) : turn());
  try {
    for (const pid of pids) {
      await step();
      await search(pid, readLink(`/proc/${pid}/exe`).replace(/ \(deleted\)$/, ""), step);
    }
    return true;
  } catch (error) {
    if (error instanceof SearchTooLong) return false;
    throw error;
  }
}

export interface SqliteUsers {
  /** Paths of the programs. */
  readonly programs: ReadonlySet<string>;
  readonly isComplete: boolean;
}

/** Finds the programs that use SQLite. Doing this before the freeze keeps the blackout short. */
export async function programsWithSqlite(
  pids: readonly number[],
  mounts: readonly VolumeMount[] = [],
): Promise<SqliteUsers> {
  const [found, seen] = [new Set<string>(), new Set<string>()];
  // Workers hold the same files, so try each only once: whatever is written during this search must be sent in the freeze.
  const tried = new Set<string>();
  const isComplete = await eachProcess(pids, async (pid, program, step) => {
    if (!seen.has(program) && (await mappingsOf(pid, step)).some(isSqliteLibrary)) found.add(program);
    seen.add(program);
    if (found.has(program)) return;
    const keyOf = ({ id }: HeldFile): string => `${id.toString("hex")} ${program}`;
    const files = (await openFilesOf(pid, step)).filter((file) => !tried.has(keyOf(file)));
    if (await hasDatabase(files, mounts, step)) found.add(program);
    for (const file of files) tried.add(keyOf(file));
  });
  return { programs: found, isComplete };
}

/** Searches frozen processes. */
export async function findRememberedFiles(
  pids: readonly number[],
  withSqlite: SqliteUsers,
  mounts: readonly VolumeMount[] = [],
): Promise<{ readonly files: RememberedFile[]; readonly isComplete: boolean }> {
  const files: RememberedFile[] = [];
  const isComplete = await eachProcess(pids, async (pid, program, step) => {
    const list = listerFor(program);
    if (list === undefined && !withSqlite.programs.has(program)) return;
    const held = await (list ?? openFilesOf)(pid, step);
    using memory = held.length === 0 ? undefined : ProcessMemory.open(pid);
    if (memory === undefined) return;
    const found = await (list === undefined ? searchSqlite : searchMemory)(memory, held, step, mounts);
    if (files.length + found.length > MAX_REMEMBERED_FILES) throw new SearchTooLong();
    for (const { address, file, inodeFirst } of found) {
      const holderPid = file.pid === pid ? memory.innerPid : innerId(file.pid, file.pid);
      files.push({ pid: memory.innerPid, address, inodeFirst, holderPid, descriptor: file.descriptor });
    }
  });
  return { files, isComplete: isComplete && withSqlite.isComplete };
}

/**
 * Writes this host's numbers into restored processes that do not run yet. The source gains nothing by naming wrong
 * addresses, since it has provided all of their memory anyway.
 *
 * @param pids the restored processes, and no others
 */
export async function correctRememberedFiles(
  files: readonly RememberedFile[],
  pids: readonly number[],
): Promise<void> {
  if (files.length === 0) return;
  const byInner = new Map(pids.map((pid) => [innerId(pid, pid), pid]));
  // CRIU's own process is in the container's cgroup, too, but not in its pid namespace.
  byInner.delete(0);
  for (const { address, descriptor, holderPid, inodeFirst, pid } of files) {
    const [process, holder] = [byInner.get(pid), byInner.get(holderPid)];
    const id = holder === undefined ? undefined : heldFile(holder, descriptor)?.id;
    const isWritten =
      process !== undefined &&
      id !== undefined &&
      (await writeMemory(process, address, inodeFirst ? withInodeFirst(id) : id));
    if (!isWritten)
      throw new GodwitError("internal", `cannot give process ${pid} its files' new inode numbers`);
  }
}
