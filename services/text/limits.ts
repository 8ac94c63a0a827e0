/** Shows which limits apply to a container, and the cluster's defaults, as JSON and in words. Pure. */

import {
  limitsInForce,
  USUAL_LOG_BYTES,
  type LimitInForce,
  type LimitsInForce,
} from "../../proto/contract/limits-in-force.ts";
import { diskQuotaOf, RATES } from "../../proto/contract/rates.ts";
import type { ContainerInfo } from "../../proto/gen/godwit/v1/api.ts";
import type { DefaultLimits, Resources } from "../../proto/gen/godwit/v1/spec.ts";
import { formatBytes } from "../../shared/text/quantity.ts";
import type { Rows } from "../../proto/settings/setting.ts";

const ofContainer = ({ defaultLimits, spec }: ContainerInfo): LimitsInForce =>
  limitsInForce(spec?.limits, defaultLimits);

const oneDocument = ({ from, value }: LimitInForce): Record<string, unknown> => ({
  limit: value === 0 ? null : value,
  from: from ?? null,
});

/**
 * Returns each limit with its origin. `from` is "container" for its own limit, "cluster" for the default, or
 * null if neither is set.
 */
export const limitsDocument = (info: ContainerInfo): Record<string, unknown> => {
  const { logBytes, memoryBytes, openFiles, pids } = ofContainer(info);
  return {
    memoryBytes: oneDocument(memoryBytes),
    pids: oneDocument(pids),
    openFiles: oneDocument(openFiles),
    logBytes: oneDocument(logBytes),
  };
};

const DEFAULT = "the cluster's default";
const words = ({ from, value }: LimitInForce, text: (value: number) => string, none = "none"): string => {
  const limit = value === 0 ? none : text(value);
  return from === "cluster" ? `${limit} (${DEFAULT})` : limit;
};

export const memoryLimitText = (info: ContainerInfo): string => {
  const { memoryBytes, memoryPercent } = ofContainer(info);
  return memoryPercent > 0
    ? `${memoryPercent}% of its first host (${DEFAULT})`
    : words(memoryBytes, formatBytes);
};

/** Formats the memory limit for a column of `ps`; a star marks a default of the cluster. */
export const memoryLimitCell = (info: ContainerInfo): string => {
  const { memoryBytes, memoryPercent } = ofContainer(info);
  if (memoryPercent > 0) return `${memoryPercent}%*`;
  return memoryBytes.value === 0
    ? "-"
    : `${formatBytes(memoryBytes.value)}${memoryBytes.from === "cluster" ? "*" : ""}`;
};

/** Returns the rows that `inspect` shares with the web UI, which cannot load the settings' declarations. */
export function limitRows(info: ContainerInfo): Rows {
  const { diskUsedBytes, spec } = info;
  const { logBytes, openFiles, pids } = ofContainer(info);
  const limits: Partial<Resources> = spec?.limits ?? {};
  const { cpuset, cpuWeight, diskBytes = 0, ioWeight, swapBytes } = limits;
  const rates = RATES.flatMap(({ isBytes, of, what }) =>
    limits[of] ? `${what} ${isBytes ? `${formatBytes(limits[of])}/s` : limits[of]}` : [],
  );
  const used = diskUsedBytes === undefined ? "" : `${formatBytes(diskUsedBytes)}, `;
  const size = formatBytes(diskBytes);
  const disk = diskQuotaOf(spec?.limits) > 0 ? `${used}limit ${size}` : `${size} reserved, not enforced`;
  return {
    Pids: words(pids, String),
    "Open files": `${words(openFiles, String, "as many as its host allows")} per process`,
    Log: `the last ${words(logBytes, formatBytes)}`,
    Disk: diskBytes === 0 ? "none" : disk,
    Rates: rates.join(", ") || undefined,
    "I/O weight": ioWeight?.toString(),
    "CPU weight": cpuWeight?.toString(),
    "CPU set": cpuset || undefined,
    Swap: swapBytes === undefined ? undefined : formatBytes(swapBytes),
  };
}

const NO_LIMITS: DefaultLimits = { memoryBytes: 0, memoryPercent: 0, pids: 0, openFiles: 0, logBytes: 0 };

/** Returns null for a limit that is not set. */
export const defaultLimitsDocument = (limits = NO_LIMITS): Record<string, unknown> => ({
  memoryBytes: limits.memoryBytes || null,
  memoryPercent: limits.memoryPercent || null,
  pids: limits.pids || null,
  openFiles: limits.openFiles || null,
  logBytes: limits.logBytes || USUAL_LOG_BYTES,
});

export const defaultLimitLines = (limits = NO_LIMITS): string[] => {
  const { logBytes, memoryBytes, memoryPercent, openFiles, pids } = limits;
  const memory = memoryPercent > 0 ? `${memoryPercent}% of the host` : formatBytes(memoryBytes);
  const orNone = (value: number, text: string): string => (value === 0 ? "no limit" : text);
  return [
    "Default limits of new containers:",
    `  memory      ${orNone(memoryPercent + memoryBytes, memory)}`,
    `  processes   ${orNone(pids, String(pids))}`,
    `  open files  ${orNone(openFiles, `${openFiles} per process`)}`,
    `  log         the last ${formatBytes(logBytes || USUAL_LOG_BYTES)}`,
  ];
};
