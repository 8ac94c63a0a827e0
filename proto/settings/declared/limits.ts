/** A container's limits. The cluster's defaults apply to those that are left out, and not to those set to "none". */

import {
  formatCpus,
  formatFineBytes,
  parseBytes,
  parseCount,
  parseCpuMillis,
  parseRate,
} from "../../../shared/text/quantity.ts";
import { cpuRanges, RATES, type Rates } from "../../contract/rates.ts";
import { type ContainerSpec, Resources } from "../../gen/godwit/v1/spec.ts";
import { camelName, converted, flag } from "../flag.ts";
import { jointly, UNWRITTEN } from "../forms.ts";
import { invalid } from "../invalid.ts";
import { key, type KeyReader } from "../key.ts";
import { isNone, NONE, orNone, parseOpenFiles, parseProcesses, parseSizeOrNone } from "../parse/limits.ts";
import { type Plain, sizeText, unlessZero } from "../plain.ts";
import { type Form, HIDDEN, type Members, SET_BY_HOST, type Settings, type Table } from "../setting.ts";
import {
  checkFields,
  flagsOf,
  fromKeys,
  jsonOf,
  hasNewField,
  rowsOf,
  sectionOf,
  updateOf,
} from "../table.ts";

/** Smallest memory limit: runc refuses less, as it could not start its own init process. */
const MIN_MEMORY_BYTES = 6 * 1024 ** 2;
const MIN_CPU_MILLIS = 10;
/** Smallest limit for open files: runc itself opens some before the program begins. */
const MIN_OPEN_FILES = 64;
/** Smallest log limit: a single line of output may take a part of this (agent/shim/log-lines.ts). */
const MIN_LOG_BYTES = 256 * 1024;
/** Largest log limit: the whole log is copied with each move. */
const MAX_LOG_BYTES = 1024 ** 3;
/** Below these rates, a single large request would hold a process in the kernel for minutes. */
const RATE_RANGE = { bytes: [16 * 1024, 2 ** 40], operations: [10, 1_000_000_000] } as const;
const MAX_CPU_WEIGHT = 10_000;
const MAX_IO_WEIGHT = 1_000;

/** A host sets the limits of one kind together, in this order. The disk is last, because it can take long. */
const KINDS = ["memory", "pids", "cpus", "cpuWeight", "cpuset", "ioRates", "ioWeight", "netRate", "disk"] as const; // prettier-ignore
export type LimitKind = (typeof KINDS)[number];
export const LIMIT_KINDS: readonly LimitKind[] = KINDS;

interface LimitChange {
  /** Names the limit's setter in agent/runtime/limits/container-limits.ts; undefined if it has none. */
  readonly kind: LimitKind | undefined;
  readonly needsRestart?: true;
}

/** Describes a limit that a file writes as its flag does. Its key is the flag's name in camel case. */
function limit<V>(
  flags: string,
  help: string,
  parse: (text: string) => V,
  write: (value: V) => Plain | undefined,
): Form<V> {
  const read = (map: KeyReader, name: string): V | undefined => map.parsed(name, help, parse);
  return { flag: flag(flags, help, parse), key: key(camelName(flags), read, write) };
}

/** Declares a limit whose value "none" is stored in a second field, because 0 means the cluster's default. */
function liftable(
  [field, lifted]: readonly ["memoryBytes", "memoryUnlimited"] | readonly ["pids", "pidsUnlimited"],
  [name, expected]: readonly [string, string],
  [flags, help]: readonly [string, string],
  parse: (text: string) => number,
  write: (value: number) => Plain | undefined,
) {
  const fieldsOf = (value: number): Partial<Resources> => ({
    [field]: value,
    [lifted]: value === 0 || undefined,
  });
  return jointly<Resources>({
    flag: converted(flag(flags, help, parse), fieldsOf),
    key: key(
      name,
      // In files, 0 has always meant "not given", so only the word "none" removes the limit.
      (map) =>
        map.parsed(name, expected, (text) => (isNone(text) || parse(text) ? fieldsOf(parse(text)) : {})),
      (given) => (given[lifted] === true ? NONE : write(given[field] ?? 0)),
    ),
  });
}

/** As for other limits, 0 means none, too. */
const parseRateOrNone = orNone((text) => (text === "0" ? 0 : parseRate(text)));
const parseIops = orNone((text) => parseCount(text, "number of operations"));
const parseWeight = (text: string): number => parseCount(text, "weight", 1);

function rate(name: keyof Rates, kind: LimitKind, help: string): (typeof LIMITS)[keyof Rates] {
  const { flag: long, isBytes } = RATES.find(({ of }) => of === name) ?? {};
  const [least, most] = isBytes ? RATE_RANGE.bytes : RATE_RANGE.operations;
  const text = isBytes ? formatFineBytes : String;
  return {
    ...(isBytes
      ? limit(`${long} <rate>`, help, parseRateOrNone, sizeText)
      : limit(`${long} <number>`, help, parseIops, Number)),
    none: 0,
    kind,
    check: (value) => {
      if (value !== 0 && !(value >= least && value <= most))
        throw invalid(`${long} is out of range: use ${text(least)} to ${text(most)} a second`);
    },
    json: (value) => (value ? { [name]: value } : {}),
  };
}

const DISK = flag(
  "--disk <size>",
  "quota for the files that it writes, such as 1g, or none",
  parseSizeOrNone,
);

export const LIMITS: Members<Resources, LimitChange> = {
  memoryBytes: {
    ...liftable(
      ["memoryBytes", "memoryUnlimited"],
      ["memory", "a size such as 256m or 1g, or none"],
      ["-m, --memory <size>", "memory limit, such as 256m, or none"],
      parseSizeOrNone,
      sizeText,
    ),
    kind: "memory",
    check: (memoryBytes) => {
      if (memoryBytes !== 0 && memoryBytes < MIN_MEMORY_BYTES)
        throw invalid(
          `a memory limit of ${formatFineBytes(memoryBytes)} is too small: runc needs at least ${formatFineBytes(MIN_MEMORY_BYTES)} (0 means no limit)`,
        );
    },
  },
  memoryUnlimited: { ...UNWRITTEN, kind: undefined, json: HIDDEN },
  pids: {
    ...liftable(
      ["pids", "pidsUnlimited"],
      ["pids", "a number of processes, a whole number from 0, or none"],
      ["--pids <number>", "limit of processes and threads, or none"],
      parseProcesses,
      unlessZero,
    ),
    kind: "pids",
  },
  pidsUnlimited: { ...UNWRITTEN, kind: undefined, json: HIDDEN },
  cpuMillis: {
    flag: flag("--cpus <number>", "CPU limit in cores, such as 0.5", parseCpuMillis),
    key: key(
      "cpus",
      (map, name) => map.cpuMillis(name),
      (millis) => (millis === 0 ? undefined : formatCpus(millis)),
    ),
    kind: "cpus",
    check: (cpuMillis) => {
      if (cpuMillis !== 0 && cpuMillis < MIN_CPU_MILLIS)
        throw invalid(
          `a cpu limit of ${cpuMillis / 1000} is too small: use at least ${MIN_CPU_MILLIS / 1000} (0 means no limit)`,
        );
    },
    json: (millis) => ({ cpus: millis / 1_000 }),
    rows: (millis) => ({ Cpus: millis === 0 ? NONE : formatCpus(millis) }),
  },
  diskBytes: {
    flag: DISK,
    key: key("disk", (map, name) => map.bytes(name), sizeText),
    meaning: "quota for the files that it writes",
    kind: "disk",
  },
  diskEnforced: {
    ...UNWRITTEN,
    update: {
      options: [],
      apply: (before, given) =>
        DISK.value(given) === undefined ? before : DISK.value(given) !== 0 || undefined,
    },
    kind: "disk",
    // The files are copied into a file system of their own.
    needsRestart: true,
  },
  diskOnXfs: { ...UNWRITTEN, kind: undefined, json: HIDDEN },
  openFiles: {
    flag: flag("--files <number>", "limit of open files in each process, or none", parseOpenFiles),
    key: key(
      "files",
      (map, name) => map.parsed(name, "a number of open files, or none", parseOpenFiles),
      (count) => count || NONE,
    ),
    kind: undefined,
    needsRestart: true,
    check: (openFiles) => {
      if (openFiles !== 0 && openFiles < MIN_OPEN_FILES)
        throw invalid(
          `a limit of ${openFiles} open files is too small to start a program: use at least ${MIN_OPEN_FILES}`,
        );
    },
    json: HIDDEN,
  },
  logBytes: {
    flag: flag("--log-size <size>", "how much of its output to keep, such as 64m", parseBytes),
    key: key("logSize", (map, name) => map.bytes(name), sizeText),
    kind: undefined,
    needsRestart: true,
    check: (logBytes) => {
      if (logBytes !== 0 && (logBytes < MIN_LOG_BYTES || logBytes > MAX_LOG_BYTES))
        throw invalid(
          `a log limit of ${formatFineBytes(logBytes)} is out of range: use ${formatFineBytes(MIN_LOG_BYTES)} to ${formatFineBytes(MAX_LOG_BYTES)}`,
        );
    },
    json: HIDDEN,
  },
  ioReadRate: rate("ioReadRate", "ioRates", "disk reads a second, such as 10m, or none"),
  ioWriteRate: rate("ioWriteRate", "ioRates", "disk writes a second, such as 10m, or none"),
  readIops: rate("readIops", "ioRates", "read operations a second, or none"),
  writeIops: rate("writeIops", "ioRates", "write operations a second, or none"),
  netRate: rate("netRate", "netRate", "network rate in each direction, such as 100mbit, or none"),
  ioWeight: {
    ...limit(
      "--io-weight <number>",
      "share of a busy disk, from 1 to 1000, or none (the same as 100)",
      orNone(parseWeight),
      Number,
    ),
    none: 0,
    kind: "ioWeight",
    check: (weight) => {
      if (weight > MAX_IO_WEIGHT) throw invalid(`--io-weight is out of range: use 1 to ${MAX_IO_WEIGHT}`);
    },
  },
  cpuWeight: {
    ...limit(
      "--cpu-weight <number>",
      "share of busy CPUs, from 1 to 10000 (default 100)",
      parseWeight,
      Number,
    ),
    kind: "cpuWeight",
    check: (weight) => {
      if (weight > MAX_CPU_WEIGHT) throw invalid(`--cpu-weight is out of range: use 1 to ${MAX_CPU_WEIGHT}`);
    },
  },
  cpuset: {
    ...limit(
      "--cpuset <cpus>",
      "CPUs of the host to run on, such as 0-3,8, or all",
      (text) => (text === "all" ? "" : text),
      String,
    ),
    none: "",
    kind: "cpuset",
    check: (cpuset) => {
      if (cpuset && cpuRanges(cpuset) === undefined)
        throw invalid("--cpuset is not a list of CPUs such as 0-3,8");
    },
  },
  swapBytes: {
    ...limit(
      "--swap <size>",
      "swap in addition to its memory limit, such as 1g, 0 or unlimited",
      (text) => (text === "unlimited" ? Infinity : parseBytes(text)),
      (bytes) => sizeText(bytes) ?? 0,
    ),
    none: Infinity,
    kind: "memory",
    check: (_, { memoryBytes }) => {
      if (memoryBytes === 0) throw invalid("--swap is in addition to a memory limit: add --memory");
    },
  },
};
export const LIMIT_NAMES = Object.keys(LIMITS) as readonly (keyof Resources)[];

/** Projects have the same flags and keys. Their requests keep the 0 that removes a rate. */
export const RATE_LIMITS = Object.fromEntries(
  RATES.map(({ of }) => [of, { flag: LIMITS[of].flag, key: LIMITS[of].key }]),
) as Table<Rates>;

/** @throws GodwitError `invalid` with what is wrong */
export function checkLimits(given: Resources): void {
  for (const name of ["memoryBytes", "cpuMillis", "pids", "diskBytes", "openFiles", "logBytes"] as const) {
    const value = given[name] ?? 0;
    if (!Number.isSafeInteger(value) || value < 0)
      throw invalid(`the limit ${name} is not a whole number: ${value}`);
  }
  checkFields(LIMITS, given);
}

const atRestart = LIMIT_NAMES.filter((name) => LIMITS[name].needsRestart);
const restartParts = Object.fromEntries(
  atRestart.map((name) => [name, (spec: ContainerSpec) => spec.limits?.[name]]),
);
const absent = Resources.create();
const { apply, options } = updateOf<Resources>(LIMITS);

export const limits: Settings["limits"] = {
  members: LIMITS,
  flag: flagsOf(LIMITS, (given) => Resources.create(given)),
  key: key(
    "limits",
    (map, name) =>
      map.within(name, "a mapping with memory, cpus, pids, disk, files and logSize", (inner) =>
        Resources.create(fromKeys(LIMITS, inner)),
      ),
    (given) => sectionOf(LIMITS, given),
  ),
  absent,
  meaning: "its [limits](../limits.md)",
  update: { options, apply: (before, given) => apply(before ?? absent, given) },
  isNew: (given) => hasNewField(LIMITS, given, absent),
  change: { ...SET_BY_HOST, restartParts },
  check: checkLimits,
  json: (given = absent) => ({ limits: jsonOf(LIMITS, given, undefined) }),
  rows: (given = absent) => rowsOf(LIMITS, given),
};
