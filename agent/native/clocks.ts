/** Reads clocks of the kernel that Node does not offer. */

import koffi from "koffi";

const libc = koffi.load("libc.so.6");
const clockGettime = libc.func("int clock_gettime(int clock, _Out_ uint8_t *time)");
const clockOfProcess = libc.func("int clock_getcpuclockid(int pid, _Out_ uint8_t *clock)");
const CLOCK_BOOTTIME = 7;

const nanosecondsOf = (time: Buffer): bigint =>
  time.readBigInt64LE(0) * 1_000_000_000n + time.readBigInt64LE(8);

/**
 * Returns the nanoseconds since the machine booted. This includes the time that it slept, and nobody can set
 * this clock.
 */
export function bootTimeNs(): bigint {
  const time = Buffer.alloc(16);
  clockGettime(CLOCK_BOOTTIME, time);
  return nanosecondsOf(time);
}

/** Returns how long all threads of a process have run, up to the last tick, or undefined if it is gone. */
export function cpuTimeNs(pid: number): bigint | undefined {
  const [clock, time] = [Buffer.alloc(4), Buffer.alloc(16)];
  const isRead = clockOfProcess(pid, clock) === 0 && clockGettime(clock.readInt32LE(), time) === 0;
  return isRead ? nanosecondsOf(time) : undefined;
}
