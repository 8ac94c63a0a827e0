/** Counts what a move spends time on besides memory and files: threads, sockets, open files and new writes. */

import type { MoveSize } from "../../model/move-costs.ts";
import { statOf } from "../../native/cached-status.ts";
import { fieldsOfStat, listFolder, readText } from "../../../shared/linux/proc.ts";

/** Parts of a container that each take CRIU some time. */
export type Contents = Required<Pick<MoveSize, "threads" | "connections" | "descriptors">>;

/**
 * Counts the contents of the given processes. Takes about ten microseconds for each process, whatever its size.
 *
 * @param watchedFiles files watched with inotify; each takes CRIU as long as a descriptor
 */
export function contentsOf(pids: readonly number[], watchedFiles: number): Contents {
  let threads = 0;
  let descriptors = watchedFiles;
  for (const pid of new Set(pids)) {
    threads += Number(/^Threads:\s*(\d+)$/m.exec(readText(`/proc/${pid}/status`))?.[1] ?? 0);
    descriptors += descriptorsOf(pid);
  }
  return { threads, connections: connectionsOf(pids), descriptors };
}

/** Returns how much these processes and their ended children have written to files, or 0 if the kernel does not count that. */
export const writtenBytesOf = (pids: readonly number[]): number =>
  pids.reduce(
    (sum, pid) => sum + Number(/^write_bytes: (\d+)$/m.exec(readText(`/proc/${pid}/io`))?.[1] ?? 0),
    0,
  );

/** Estimates the number of siblings: single-threaded forks that have not called exec, minus one model per family. */
export function siblingsAmong(pids: readonly number[]): number {
  const families = pids.flatMap((pid) => {
    const stat = readText(`/proc/${pid}/stat`);
    // These begin with the third field of proc_pid_stat(5).
    const fields = fieldsOfStat(stat);
    const [parent, threads, stack] = [4, 20, 28].map((number) => fields[number - 3]);
    return threads === "1" ? [`${parent} ${stack}`] : [];
  });
  return families.length - new Set(families).size;
}

/** The kernel counts sockets per network namespace, and all of the processes share one. */
export function connectionsOf(pids: readonly number[]): number {
  for (const pid of pids) {
    const sockets = socketsOf(pid);
    if (sockets !== undefined) return sockets;
  }
  return 0;
}

/** Since Linux 6.2 the size of the folder is the number of descriptors. */
function descriptorsOf(pid: number): number {
  const folder = `/proc/${pid}/fd`;
  const size = statOf(folder)?.size ?? 0;
  return size > 0 ? size : listFolder(folder).length;
}

function socketsOf(pid: number): number | undefined {
  const four = /^TCP: inuse (\d+)/m.exec(readText(`/proc/${pid}/net/sockstat`))?.[1];
  const six = /^TCP6: inuse (\d+)/m.exec(readText(`/proc/${pid}/net/sockstat6`))?.[1];
  return four === undefined ? undefined : Number(four) + Number(six ?? 0);
}
