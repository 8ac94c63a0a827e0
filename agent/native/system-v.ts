/** Lists, makes and opens System V segments of shared memory, in the IPC namespace of the calling thread. */

import { openSync, readFileSync, writeFileSync } from "node:fs";

import koffi from "koffi";

import { PAGE_BYTES } from "../model/page-size.ts";
import { failed } from "../../shared/linux/errno.ts";

const libc = koffi.load(null);
const shmget: (key: number, size: number, flags: number) => number = libc.func(
  "int shmget(int key, size_t size, int flags)",
);
const shmat: (id: number, at: null, flags: number) => number = libc.func(
  "intptr_t shmat(int id, void *at, int flags)",
);
const shmdt: (address: number) => number = libc.func("int shmdt(intptr_t address)");
const shmctl: (id: number, command: number, status: null) => number = libc.func(
  "int shmctl(int id, int command, void *status)",
);
const flock: (descriptor: number, how: number) => number = libc.func("int flock(int descriptor, int how)");

const [TRY_EXCLUSIVE, UNLOCK] = [6, 8];
const [CREATE_NEW, SHM_RDONLY, IPC_RMID] = [0o3600, 0o10000, 0];

export interface SystemVSegment {
  readonly id: number;
  /** A signed number of 32 bits. */
  readonly key: number;
  readonly sizeBytes: number;
}

/** Leaves out segments that the kernel would remove as soon as they were attached and detached again. */
export function listSystemV(): SystemVSegment[] {
  const lines = readFileSync("/proc/sysvipc/shm", "latin1").trim().split("\n").slice(1);
  const removesUnused =
    lines.length > 0 && Number(readFileSync("/proc/sys/kernel/shm_rmid_forced", "latin1")) !== 0;
  return lines.flatMap((line) => {
    const [key = 0, id = 0, , sizeBytes = 0, , , attached] = line.trim().split(/\s+/).map(Number);
    return removesUnused && attached === 0 ? [] : { id, key, sizeBytes };
  });
}

/** Returns a descriptor of the file behind a segment. It does not count as an attachment. */
export function openSystemV({ id, sizeBytes }: SystemVSegment, flags: "r" | "r+"): number {
  const start = Number(shmat(id, null, flags === "r" ? SHM_RDONLY : 0));
  if (start === -1) throw failed("shmat");
  try {
    const end = start + Math.ceil(sizeBytes / PAGE_BYTES) * PAGE_BYTES;
    return openSync(`/proc/self/map_files/${start.toString(16)}-${end.toString(16)}`, flags);
  } finally {
    shmdt(start);
  }
}

/** A segment's inode number is only its id, which a later segment can get too. But locks conflict only on one file. */
export function isSameSystemV(descriptor: number, other: number): boolean {
  const conflicts = flock(descriptor, TRY_EXCLUSIVE) === 0 && flock(other, TRY_EXCLUSIVE) !== 0;
  for (const one of [descriptor, other]) flock(one, UNLOCK);
  return conflicts;
}

export function makeSystemV({ id, key, sizeBytes }: SystemVSegment): void {
  writeFileSync("/proc/sys/kernel/shm_next_id", String(id));
  const made = shmget(key, sizeBytes, CREATE_NEW);
  if (made < 0) throw failed("shmget");
  if (made !== id) throw new Error(`the System V segment ${id} has got the id ${made}`);
}

export function removeSystemV(id: number): void {
  if (shmctl(id, IPC_RMID, null) !== 0) throw failed("shmctl(IPC_RMID)");
}
