/** Limits on a container's disk, network and CPU use, each of which is a separate host feature. Pure. */

import type { Resources } from "../gen/godwit/v1/spec.ts";
import { Feature } from "./sandbox.ts";

/** Per-second limits. Containers and projects have fields of these names; absent or 0 means no limit. */
export const RATES = [
  { of: "ioReadRate", flag: "--io-read", what: "disk read rate", isBytes: true },
  { of: "ioWriteRate", flag: "--io-write", what: "disk write rate", isBytes: true },
  { of: "readIops", flag: "--iops-read", what: "read IOPS", isBytes: false },
  { of: "writeIops", flag: "--iops-write", what: "write IOPS", isBytes: false },
  { of: "netRate", flag: "--net-rate", what: "network rate", isBytes: true },
] as const;
export type Rates = { [Name in (typeof RATES)[number]["of"]]?: number | undefined };

/** Returns only the rates that are limited. */
export const ratesOf = (limits: Rates = {}): Rates =>
  Object.fromEntries(RATES.flatMap(({ of }) => (limits[of] ? [[of, limits[of]]] : [])));

/** Returns the size of the container's own file system; 0 means that it needs none. */
export const diskQuotaOf = (limits: Resources | undefined): number =>
  limits?.diskEnforced === true ? limits.diskBytes : 0;

/** Returns the features that a host needs in order to enforce these limits. */
export function featuresFor(limits: Resources | undefined): string[] {
  const needs: string[] = [];
  if (limits === undefined) return needs;
  if (diskQuotaOf(limits) > 0) needs.push(Feature.diskQuota);
  if (diskQuotaOf(limits) > 0 && limits.diskOnXfs) needs.push(Feature.xfsVolumes);
  if (limits.ioReadRate || limits.ioWriteRate || limits.readIops || limits.writeIops)
    needs.push(Feature.ioRates);
  if (limits.ioWeight) needs.push(Feature.ioWeight);
  if (limits.netRate) needs.push(Feature.netRate);
  if (limits.cpuWeight || limits.cpuset) needs.push(Feature.cpuShares);
  if (limits.swapBytes !== undefined) needs.push(Feature.swap);
  return needs;
}

/** Returns the ranges of a list of CPUs such as "0-3,8", or undefined if it is invalid. */
export function cpuRanges(list: string): (readonly [first: number, last: number])[] | undefined {
  if (!/^\d{1,4}(-\d{1,4})?(,\d{1,4}(-\d{1,4})?){0,63}$/.test(list)) return undefined;
  const ranges = list.split(",").map((range) => {
    const [first = 0, last = first] = range.split("-").map(Number);
    return [first, last] as const;
  });
  return ranges.every(([first, last]) => first <= last) ? ranges : undefined;
}

export const USUAL_CPU_WEIGHT = 100;
export const cpuWeightOf = (given: number | undefined): number => given || USUAL_CPU_WEIGHT;
