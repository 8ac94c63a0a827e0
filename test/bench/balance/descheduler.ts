/**
 * Balances by evicting and restarting, after the rule LowNodeUtilization of Kubernetes' descheduler: containers are
 * evicted from hosts that use more than a target share of CPU or memory, as long as other hosts are well below it. Among
 * containers of equal priority the order is arbitrary, and disks are not looked at.
 *
 * It is given better conditions than it usually has: it goes by measured use and not by requests, it runs every ten seconds
 * and not every few minutes, and each new container starts at once on the host that uses least.
 */

import type { StatsReport } from "../../../proto/gen/godwit/v1/api.ts";
import type { Random } from "../../sim/random.ts";

export const EVICT_EVERY_SECONDS = 10;
const TARGET = 0.7;
const LOW = 0.5;

export interface Eviction {
  readonly name: string;
  readonly from: string;
  readonly to: string;
}

/** Pure but for the random order. */
export function planEvictions({ containers, nodes }: StatsReport, random: Random): Eviction[] {
  const hosts = nodes
    .filter(({ state }) => state === "ready")
    .map((host) => ({ ...host, cpu: host.cpuMillisUsed ?? 0, memory: host.memoryBytesUsed }));
  const useOf = (host: (typeof hosts)[number]): number =>
    Math.max(host.cpu / host.cpuMillis, host.memory / host.memoryBytes);
  const low = hosts.filter((host) => useOf(host) < LOW);
  const evictions: Eviction[] = [];
  for (const from of hosts.filter((host) => useOf(host) > TARGET)) {
    const left = containers
      .filter(({ node }) => node === from.node)
      .sort((a, b) => a.name.localeCompare(b.name));
    while (useOf(from) > TARGET) {
      const [to] = low.sort((a, b) => useOf(a) - useOf(b));
      const [container] = left.splice(random.below(left.length), 1);
      if (container === undefined || to === undefined || useOf(to) >= TARGET) break;
      for (const [host, sign] of [
        [from, -1],
        [to, 1],
      ] as const) {
        host.cpu += sign * (container.cpuMillis ?? 0);
        host.memory += sign * container.memoryBytes;
      }
      evictions.push({ name: container.name, from: from.node, to: to.node });
    }
  }
  return evictions;
}
