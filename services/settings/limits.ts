/** A container's limits. */

import type { Rates } from "../../proto/contract/rates.ts";
import type { Resources } from "../../proto/gen/godwit/v1/spec.ts";
import {
  NONE,
  parseIops,
  parseOpenFiles,
  parseProcesses,
  parseRateOrNone,
  parseSizeOrNone,
} from "./limit-flags.ts";
import { formatCpus, parseBytes, parseCount, parseCpuMillis } from "../text/quantity.ts";
import {
  flag,
  flagsOf,
  fromFlags,
  fromKeys,
  key,
  sectionOf,
  type Field,
  type GivenFlags,
  type Table,
} from "./field.ts";
import { sizeText } from "./plain.ts";

/**
 * Limits that a user set for one container. 0 means explicitly unlimited; undefined leaves the cluster's
 * default.
 */
interface Limits extends AllOf<Rates> {
  readonly memory: number | undefined;
  readonly pids: number | undefined;
  readonly cpus: number | undefined;
  readonly disk: number | undefined;
  readonly files: number | undefined;
  readonly logSize: number | undefined;
  readonly ioWeight: number | undefined;
  readonly cpuWeight: number | undefined;
  readonly cpuset: string | undefined;
  /** Here 0 is a limit, and Infinity means none. */
  readonly swap: number | undefined;
}

const isNone = (text: string): boolean => text.trim().toLowerCase() === NONE;
const orNone =
  (write: (limit: number) => string | number | undefined) =>
  (limit: number | undefined): string | number | undefined =>
    limit === 0 ? NONE : limit === undefined ? undefined : write(limit);
const size = (bytes: number | undefined): string | undefined => sizeText(bytes ?? 0);

/** Describes a limit that a file writes as its flag does. Its key is the flag's name in camel case. */
function limit<V>(
  flags: string,
  help: string,
  parse: (text: string) => V,
  write: (value: V) => string | number | undefined,
): Field<V | undefined> {
  const given = flag(flags, help, parse);
  return {
    flag: given,
    key: key<V | undefined>(
      given.options[0]?.attributeName() ?? "",
      (map, name) => map.parsed(name, help, parse),
      (value) => (value === undefined ? undefined : write(value)),
    ),
    absent: undefined,
  };
}

/** Projects have the same flags. */
export const RATE_LIMITS: Table<Rates> = {
  ioReadRate: limit(
    "--io-read <rate>",
    "disk reads a second, such as 10m, or none",
    parseRateOrNone,
    sizeText,
  ),
  ioWriteRate: limit(
    "--io-write <rate>",
    "disk writes a second, such as 10m, or none",
    parseRateOrNone,
    sizeText,
  ),
  readIops: limit("--iops-read <number>", "read operations a second, or none", parseIops, Number),
  writeIops: limit("--iops-write <number>", "write operations a second, or none", parseIops, Number),
  netRate: limit(
    "--net-rate <rate>",
    "network rate in each direction, such as 100mbit, or none",
    parseRateOrNone,
    sizeText,
  ),
};

/** In files, 0 has always meant "not given" for memory and pids, so only the word "none" removes them. */
export const LIMITS: Table<Limits> = {
  memory: {
    flag: flag("-m, --memory <size>", "memory limit, such as 256m, or none", parseSizeOrNone),
    key: key(
      "memory",
      (map, name) =>
        map.parsed(name, "a size such as 256m or 1g, or none", (text) =>
          isNone(text) ? 0 : parseBytes(text) || undefined,
        ),
      orNone(sizeText),
    ),
    absent: undefined,
  },
  pids: {
    flag: flag("--pids <number>", "limit of processes and threads, or none", parseProcesses),
    key: key(
      "pids",
      (map, name) =>
        map.parsed(name, "a number of processes, a whole number from 0, or none", (text) =>
          isNone(text) ? 0 : parseProcesses(text) || undefined,
        ),
      orNone(Number),
    ),
    absent: undefined,
  },
  cpus: {
    flag: flag("--cpus <number>", "CPU limit in cores, such as 0.5", parseCpuMillis),
    key: key(
      "cpus",
      (map, name) => map.cpuMillis(name),
      (millis) => (millis === undefined ? undefined : formatCpus(millis)),
    ),
    absent: undefined,
  },
  disk: {
    flag: flag("--disk <size>", "quota for the files that it writes, such as 1g, or none", parseSizeOrNone),
    key: key("disk", (map, name) => map.bytes(name), size),
    absent: undefined,
  },
  files: {
    flag: flag("--files <number>", "limit of open files in each process, or none", parseOpenFiles),
    key: key(
      "files",
      (map, name) => map.parsed(name, "a number of open files, or none", parseOpenFiles),
      orNone(Number),
    ),
    absent: undefined,
  },
  logSize: {
    flag: flag("--log-size <size>", "how much of its output to keep, such as 64m", parseBytes),
    key: key("logSize", (map, name) => map.bytes(name), size),
    absent: undefined,
  },
  ...RATE_LIMITS,
  ioWeight: limit(
    "--io-weight <number>",
    "share of a busy disk, from 1 to 1000, or none (the same as 100)",
    (text) => (isNone(text) ? 0 : parseCount(text, "weight", 1)),
    Number,
  ),
  cpuWeight: limit(
    "--cpu-weight <number>",
    "share of busy CPUs, from 1 to 10000 (default 100)",
    (text) => parseCount(text, "weight", 1),
    Number,
  ),
  cpuset: limit(
    "--cpuset <cpus>",
    "CPUs of the host to run on, such as 0-3,8, or all",
    (text) => (text === "all" ? "" : text),
    String,
  ),
  swap: limit(
    "--swap <size>",
    "swap in addition to its memory limit, such as 1g, 0 or unlimited",
    (text) => (text === "unlimited" ? Infinity : parseBytes(text)),
    (bytes) => sizeText(bytes) ?? 0,
  ),
};

/** Has every field of the message, so that the compiler reports a new one that is not set here. */
type AllOf<M> = { readonly [F in keyof Required<M>]: M[F] };

/**
 * Builds the API's limits. The cluster's defaults apply to limits that are left out, not to those set to
 * "none".
 */
const toResources = ({
  cpus,
  disk,
  files,
  logSize,
  memory,
  pids,
  swap,
  ...rest
}: Limits): AllOf<Resources> => ({
  memoryBytes: memory ?? 0,
  memoryUnlimited: memory === 0 ? true : undefined,
  cpuMillis: cpus ?? 0,
  pids: pids ?? 0,
  pidsUnlimited: pids === 0 ? true : undefined,
  diskBytes: disk ?? 0,
  openFiles: files,
  logBytes: logSize,
  ioReadRate: rest.ioReadRate || undefined,
  ioWriteRate: rest.ioWriteRate || undefined,
  readIops: rest.readIops || undefined,
  writeIops: rest.writeIops || undefined,
  netRate: rest.netRate || undefined,
  ioWeight: rest.ioWeight || undefined,
  cpuWeight: rest.cpuWeight,
  cpuset: rest.cpuset || undefined,
  swapBytes: swap === Infinity ? undefined : swap,
  diskEnforced: undefined,
  diskOnXfs: undefined,
});

const toLimits = (resources: Partial<Resources>): Limits => ({
  memory: resources.memoryUnlimited === true ? 0 : resources.memoryBytes || undefined,
  pids: resources.pidsUnlimited === true ? 0 : resources.pids || undefined,
  cpus: resources.cpuMillis || undefined,
  disk: resources.diskBytes || undefined,
  files: resources.openFiles,
  logSize: resources.logBytes,
  ioReadRate: resources.ioReadRate,
  ioWriteRate: resources.ioWriteRate,
  readIops: resources.readIops,
  writeIops: resources.writeIops,
  netRate: resources.netRate,
  ioWeight: resources.ioWeight,
  cpuWeight: resources.cpuWeight,
  cpuset: resources.cpuset,
  swap: resources.swapBytes,
});

/** Returns the limits with those replaced for which a flag was given. */
export const changedLimits = (before: Resources | undefined, given: GivenFlags): Resources => {
  const asked = fromFlags(LIMITS, given);
  const changes = Object.entries(asked).filter(([, value]) => value !== undefined);
  return {
    ...toResources({ ...toLimits(before ?? {}), ...Object.fromEntries(changes) }),
    diskEnforced: asked.disk === undefined ? before?.diskEnforced : asked.disk > 0 || undefined,
    diskOnXfs: before?.diskOnXfs,
  };
};

export const limits: Field<Resources | undefined> = {
  flag: flagsOf(LIMITS, toResources),
  key: key(
    "limits",
    (map, name) =>
      map.within(name, "a mapping with memory, cpus, pids, disk, files and logSize", (inner) =>
        toResources(fromKeys(LIMITS, inner)),
      ),
    (resources) => sectionOf(LIMITS, toLimits(resources ?? {})),
  ),
  absent: { memoryBytes: 0, cpuMillis: 0, pids: 0, diskBytes: 0 },
};
