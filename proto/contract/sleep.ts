/** Tells a host whether it has room to wake a container, by the same reservations that the log counts. Pure. */

import type { DesiredAllocation } from "../gen/godwit/v1/agent.ts";
import type { NodeInfo } from "../gen/godwit/v1/log.ts";

type Ordered = Pick<DesiredAllocation, "containerId" | "sleep">;

/**
 * Returns the resource of which the host has promised too much to wake this container; undefined means that it fits.
 * @param sleeps whether another container sleeps on this host, and is not being woken
 */
export function lackToWake(
  capacity: Pick<NodeInfo, "cpuMillis" | "memoryBytes">,
  waking: Ordered,
  orders: Iterable<Ordered>,
  sleeps: (containerId: string) => boolean,
): string | undefined {
  let { cpuMillis, memoryBytes } = capacity;
  for (const { containerId, sleep } of orders) {
    if (sleep === undefined || containerId === waking.containerId || sleeps(containerId)) continue;
    memoryBytes -= sleep.reservedMemoryBytes;
    cpuMillis -= sleep.reservedCpuMillis;
  }
  const { reservedCpuMillis = 0, reservedMemoryBytes = 0 } = waking.sleep ?? {};
  if (reservedMemoryBytes > Math.max(0, memoryBytes))
    return `${Math.ceil(reservedMemoryBytes / 2 ** 20)} MiB of memory`;
  return reservedCpuMillis > Math.max(0, cpuMillis) ? `${reservedCpuMillis / 1_000} cpus` : undefined;
}
