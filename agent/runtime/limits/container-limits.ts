/** Puts a container's limits into effect, above all those that runc does not set. */

import { GodwitError } from "../../../shared/error.ts";
import { diskQuotaOf, featuresFor } from "../../../proto/contract/rates.ts";
import { Feature } from "../../../proto/contract/sandbox.ts";
import { Resources } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ContainerCgroup } from "../container/cgroup.ts";
import type { Attachment } from "../network/attachment.ts";
import { diskOf, sharingOf } from "./data-disk.ts";
import { limitNetwork } from "./net-rate.ts";
import type { QuotaDisk } from "./quota-disk.ts";

interface Limited {
  readonly cgroup: ContainerCgroup;
  readonly attachment: Attachment;
  readonly disk: QuotaDisk;
  readonly paths: { readonly data: string };
}

/**
 * Idempotent. A kind of limit that the container has never had is not touched, so hosts need not support it.
 *
 * @param before the limits that the container has had so far
 */
export async function enforceLimits(
  { attachment, cgroup, disk, paths }: Limited,
  limits = Resources.create(),
  before = limits,
): Promise<void> {
  if (!cgroup.exists()) return;
  const used = new Set([...featuresFor(limits), ...featuresFor(before)]);
  // On cgroup v1, the limit of memory may never exceed that of memory and swap together.
  if (used.has(Feature.swap)) cgroup.limitSwap(undefined, 0);
  cgroup.applyLimits(limits);
  if (used.has(Feature.swap)) cgroup.limitSwap(limits.swapBytes, limits.memoryBytes);
  if (used.has(Feature.cpuShares)) {
    cgroup.weighCpu(limits.cpuWeight);
    cgroup.pinTo(limits.cpuset);
  }
  if (used.has(Feature.ioRates) || used.has(Feature.ioWeight)) {
    const device = await diskOf(paths.data);
    if (device === undefined) throw new GodwitError("unavailable", `${paths.data} is not on a block device`);
    if (used.has(Feature.ioRates)) cgroup.limitIo(limits, device);
    const sharing = used.has(Feature.ioWeight) ? sharingOf(device) : undefined;
    if (sharing !== undefined) cgroup.weighIo(limits.ioWeight, sharing);
    else if (limits.ioWeight)
      throw new GodwitError("unavailable", `--io-weight needs BFQ or io.cost on the disk of ${paths.data}`);
  }
  if (used.has(Feature.netRate)) await limitNetwork(attachment, limits.netRate ?? 0);
  if (used.has(Feature.diskQuota)) await disk.change(diskQuotaOf(limits));
}
