/** Translates a container's I/O rates and weights into the files of either version of cgroups. Pure. */

import { cpuWeightOf, type Rates, USUAL_CPU_WEIGHT } from "../../../proto/contract/rates.ts";

export interface CgroupSetting {
  /** The controller's name in cgroup v1. */
  readonly controller: string;
  readonly file: string;
  readonly value: string;
}

const IO = [
  { of: "ioReadRate", v1: "read_bps", v2: "rbps" },
  { of: "ioWriteRate", v1: "write_bps", v2: "wbps" },
  { of: "readIops", v1: "read_iops", v2: "riops" },
  { of: "writeIops", v1: "write_iops", v2: "wiops" },
] as const;

/** @param disk "major:minor" */
export function ioSettings(rates: Rates, disk: string, isV2: boolean): CgroupSetting[] {
  return IO.map(({ of, v1, v2 }) => ({
    controller: "blkio",
    file: isV2 ? "io.max" : `blkio.throttle.${v1}_device`,
    value: isV2 ? `${disk} ${v2}=${rates[of] || "max"}` : `${disk} ${rates[of] ?? 0}`,
  }));
}

const USUAL_WEIGHT = 100;
const USUAL_SHARES = 1024;

export function weightSetting(given: number | undefined, isV2: boolean): CgroupSetting {
  const weight = cpuWeightOf(given);
  const shares = Math.round((weight * USUAL_SHARES) / USUAL_CPU_WEIGHT);
  return {
    controller: "cpu",
    file: isV2 ? "cpu.weight" : "cpu.shares",
    value: String(isV2 ? weight : shares),
  };
}

/** The kernel has two ways to share a disk by weight: the BFQ scheduler, and on cgroup v2 the io.cost controller. */
export type DiskSharing = "bfq" | "io.cost";

export function ioWeightSetting(
  given: number | undefined,
  sharing: DiskSharing,
  isV2: boolean,
): CgroupSetting {
  const file = sharing === "io.cost" ? "io.weight" : `${isV2 ? "io" : "blkio"}.bfq.weight`;
  return { controller: "blkio", file, value: String(given || USUAL_WEIGHT) };
}
