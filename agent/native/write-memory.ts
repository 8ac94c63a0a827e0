/** Writes into the memory of another process. */

import koffi from "koffi";

import { callOnThread } from "../../shared/linux/system-call.ts";

const Local = koffi.struct({ base: "const uint8_t *", length: "size_t" });
const Remote = koffi.struct({ base: "uint64_t", length: "size_t" });
const write = koffi
  .load("libc.so.6")
  .func("process_vm_writev", "long", [
    "int",
    koffi.pointer(Local),
    "ulong",
    koffi.pointer(Remote),
    "ulong",
    "ulong",
  ]);

/**
 * Returns whether all bytes were written. Unlike a write to /proc/PID/mem, this waits for a page that the pager
 * has yet to provide, so it runs on a thread of libuv's pool.
 */
export async function writeMemory(pid: number, address: number, bytes: Buffer): Promise<boolean> {
  const { length } = bytes;
  const [local, remote] = [bytes, address].map((base) => ({ base, length }));
  return (await callOnThread(write, pid, local, 1, remote, 1, 0)).result === length;
}
