/** Checks which resource limits a container can have. Pure functions. */

import { cpuRanges, RATES } from "../../proto/contract/rates.ts";
import type { Resources } from "../../proto/gen/godwit/v1/spec.ts";
import { formatBytes } from "./quantity.ts";

/** Smallest memory limit: runc refuses less, as it could not start its own init process. */
const MIN_MEMORY_BYTES = 6 * 1024 ** 2;
const MIN_CPU_MILLIS = 10;
/** Smallest limit for open files: runc itself opens some before the program begins. */
const MIN_OPEN_FILES = 64;
/** Smallest log limit: a single line of output may take a part of this (agent/shim/log-lines.ts). */
const MIN_LOG_BYTES = 256 * 1024;
/** Largest log limit: the whole log is copied with each move. */
const MAX_LOG_BYTES = 1024 ** 3;

/**
 * Returns what is wrong with the limits, as a text for the user, or undefined. 0 and absent values mean no limit.
 */
export const limitsFault = (limits: Resources): string | undefined => {
  const { cpuMillis, diskBytes, logBytes = 0, memoryBytes, openFiles = 0, pids } = limits;
  for (const [name, value] of Object.entries({
    memoryBytes,
    cpuMillis,
    pids,
    diskBytes,
    openFiles,
    logBytes,
  }))
    if (!Number.isSafeInteger(value) || value < 0) return `the limit ${name} is not a whole number: ${value}`;
  if (memoryBytes !== 0 && memoryBytes < MIN_MEMORY_BYTES)
    return `a memory limit of ${formatBytes(memoryBytes)} is too small: runc needs at least ${formatBytes(MIN_MEMORY_BYTES)} (0 means no limit)`;
  if (cpuMillis !== 0 && cpuMillis < MIN_CPU_MILLIS)
    return `a cpu limit of ${cpuMillis / 1000} is too small: use at least ${MIN_CPU_MILLIS / 1000} (0 means no limit)`;
  if (openFiles !== 0 && openFiles < MIN_OPEN_FILES)
    return `a limit of ${openFiles} open files is too small to start a program: use at least ${MIN_OPEN_FILES}`;
  if (logBytes !== 0 && (logBytes < MIN_LOG_BYTES || logBytes > MAX_LOG_BYTES))
    return `a log limit of ${formatBytes(logBytes)} is out of range: use ${formatBytes(MIN_LOG_BYTES)} to ${formatBytes(MAX_LOG_BYTES)}`;
  return sharesFault(limits);
};

/** Below these rates, a single large request would hold a process in the kernel for minutes. */
const RATE_RANGE = { bytes: [16 * 1024, 2 ** 40], operations: [10, 1_000_000_000] } as const;
const MAX_CPU_WEIGHT = 10_000;
const MAX_IO_WEIGHT = 1_000;

const sharesFault = (limits: Resources): string | undefined => {
  const { cpuset, cpuWeight = 0, ioWeight = 0, memoryBytes, swapBytes } = limits;
  for (const { flag, isBytes, of } of RATES) {
    const [least, most] = isBytes ? RATE_RANGE.bytes : RATE_RANGE.operations;
    const [rate, text] = [limits[of] ?? 0, isBytes ? formatBytes : String];
    if (rate !== 0 && !(rate >= least && rate <= most))
      return `${flag} is out of range: use ${text(least)} to ${text(most)} a second`;
  }
  if (cpuWeight > MAX_CPU_WEIGHT) return `--cpu-weight is out of range: use 1 to ${MAX_CPU_WEIGHT}`;
  if (ioWeight > MAX_IO_WEIGHT) return `--io-weight is out of range: use 1 to ${MAX_IO_WEIGHT}`;
  if (cpuset && cpuRanges(cpuset) === undefined) return "--cpuset is not a list of CPUs such as 0-3,8";
  if (swapBytes !== undefined && memoryBytes === 0)
    return "--swap is in addition to a memory limit: add --memory";
  return undefined;
};
