/** Puts a container's limits into effect, above all those that runc does not set. */

import { attemptAll, attemptAllSync } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import { diskQuotaOf, featuresFor } from "../../../proto/contract/rates.ts";
import { Feature } from "../../../proto/contract/sandbox.ts";
import { Resources } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ContainerCgroup } from "../container/cgroup.ts";
import type { Attachment } from "../network/attachment.ts";
import { diskOf, sharingOf } from "./data-disk.ts";
import { limitNetwork } from "../network/net-rate.ts";
import type { QuotaDisk } from "../../disks/quota-disk.ts";
import { LIMIT_KINDS, type LimitKind } from "../../../proto/settings/declared/limits.ts";

interface Limited {
  readonly cgroup: ContainerCgroup;
  readonly attachment: Attachment;
  readonly disk: QuotaDisk;
  readonly paths: { readonly data: string };
}

interface Setter {
  readonly flags: string;
  readonly needs?: string;
  readonly set: (container: Limited, limits: Resources, used: ReadonlySet<string>) => unknown;
}

const SETTERS: Readonly<Record<LimitKind, Setter>> = {
  memory: {
    flags: "--memory or --swap",
    set: ({ cgroup }, { memoryBytes, swapBytes }, used) =>
      attemptAllSync([
        // On cgroup v1, the limit of memory may never exceed that of memory and swap together.
        () => used.has(Feature.swap) && cgroup.limitSwap(undefined, 0),
        () => cgroup.limitMemory(memoryBytes),
        () => used.has(Feature.swap) && cgroup.limitSwap(swapBytes, memoryBytes),
      ]),
  },
  pids: { flags: "--pids", set: ({ cgroup }, { pids }) => cgroup.limitPids(pids) },
  cpus: { flags: "--cpus", set: ({ cgroup }, { cpuMillis }) => cgroup.limitCpu(cpuMillis) },
  cpuWeight: {
    flags: "--cpu-weight",
    needs: Feature.cpuShares,
    set: ({ cgroup }, { cpuWeight }) => cgroup.weighCpu(cpuWeight),
  },
  cpuset: {
    flags: "--cpuset",
    needs: Feature.cpuShares,
    set: ({ cgroup }, { cpuset }) => cgroup.pinTo(cpuset),
  },
  ioRates: {
    flags: "the rates of I/O",
    needs: Feature.ioRates,
    set: async ({ cgroup, paths }, limits) => cgroup.limitIo(limits, await deviceOf(paths.data)),
  },
  ioWeight: {
    flags: "--io-weight",
    needs: Feature.ioWeight,
    set: async ({ cgroup, paths }, { ioWeight }) => {
      const sharing = sharingOf(await deviceOf(paths.data));
      if (sharing !== undefined) cgroup.weighIo(ioWeight, sharing);
      else if (ioWeight)
        throw new GodwitError("unavailable", `it needs BFQ or io.cost on the disk of ${paths.data}`);
    },
  },
  netRate: {
    flags: "--net-rate",
    needs: Feature.netRate,
    set: ({ attachment }, { netRate = 0 }) => limitNetwork(attachment, netRate),
  },
  disk: {
    flags: "--disk",
    needs: Feature.diskQuota,
    set: ({ disk }, limits) => disk.change(diskQuotaOf(limits)),
  },
};

/**
 * Sets each of these kinds of limits, even if another fails. Idempotent. A kind that the container has never had is
 * not touched, so hosts need not support it.
 *
 * @param before the limits that the container has had so far
 */
export async function enforceLimits(
  container: Limited,
  limits = Resources.create(),
  before = limits,
  kinds = LIMIT_KINDS,
): Promise<void> {
  if (!container.cgroup.exists()) return;
  const used = new Set([...featuresFor(limits), ...featuresFor(before)]);
  await attemptAll(
    kinds
      .map((kind) => SETTERS[kind])
      .filter(({ needs }) => needs === undefined || used.has(needs))
      .map(({ flags, set }) => [`set ${flags}`, () => set(container, limits, used)] as const),
  );
}

async function deviceOf(folder: string): Promise<string> {
  const device = await diskOf(folder);
  if (device === undefined) throw new GodwitError("unavailable", `${folder} is not on a block device`);
  return device;
}
