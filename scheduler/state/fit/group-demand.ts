/** Adds up the requirements of containers that share volumes, and therefore need one node for all. Pure. */

import type { Container } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, MigrationPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "../cluster.ts";
import { sharersOf } from "../sharing.ts";
import { isAsleep } from "../sleep.ts";
import { type Demand, type DemandContext, demandOf, hasLabel } from "./demand.ts";

/**
 * Returns the mode in which a running sharer goes along with the container's move. A migration policy "cold" holds
 * only for the container that has it. A sleeper keeps its memory in any case.
 */
export function sharerMode(container: Container, sharer: Container, mode: MigrationMode): MigrationMode {
  if (isAsleep(sharer)) return MigrationMode.PRECOPY;
  if (sharer.spec?.migration === MigrationPolicy.COLD) return MigrationMode.COLD;
  const isByPolicy = mode === MigrationMode.COLD && container.spec?.migration === MigrationPolicy.COLD;
  return isByPolicy ? MigrationMode.PRECOPY : mode;
}

/** Returns what the container and these others need of one node. */
export function jointDemand(own: Demand, others: readonly Demand[]): Demand {
  if (others.length === 0) return own;
  const all = [own, ...others];
  const sum = (key: "cpuMillis" | "diskBytes" | "memoryBytes" | "pids"): number =>
    all.reduce((total, { limits }) => total + limits[key], 0);
  const highestCpu = ({ limits }: Demand): number =>
    Math.max(-1, ...(limits.cpuset?.match(/\d+/g) ?? []).map(Number));
  const widest = all.reduce((a, b) => (highestCpu(b) > highestCpu(a) ? b : a));
  return {
    ...own,
    limits: {
      ...widest.limits,
      ...{ memoryBytes: sum("memoryBytes"), cpuMillis: sum("cpuMillis") },
      ...{ pids: sum("pids"), diskBytes: sum("diskBytes") },
    },
    arch: all.find(({ arch }) => arch !== "")?.arch ?? "",
    constraints: all.flatMap(({ constraints }) => constraints),
    ports: all.flatMap(({ ports }) => ports),
    sameIds: all.flatMap(({ sameIds }) => sameIds),
    apart: all.flatMap(({ apart }) => apart),
    shunned: all.flatMap(({ shunned }) => shunned),
    // Affinities within the group hold on any node. Spread rules are dropped, because the group cannot be split.
    beside: all
      .flatMap(({ beside }) => beside)
      .filter(({ label }) => !all.some(({ container }) => hasLabel(container, label))),
    spread: [],
    isCold: all.every(({ isCold }) => isCold),
    needs: [...new Set(all.flatMap(({ needs }) => needs))],
    zone: all.find(({ zone }) => zone !== undefined)?.zone,
  };
}

/** Like `demandOf`, but a container that has a node takes its sharers along. */
export function groupDemandOf(cluster: Cluster, container: Container, context: DemandContext = {}): Demand {
  const own = demandOf(cluster, container, context);
  if (own.source === undefined) return own;
  const { mode = MigrationMode.PRECOPY } = context;
  return jointDemand(
    own,
    sharersOf(cluster, container).map((sharer) =>
      demandOf(cluster, sharer, { ...context, mode: sharerMode(container, sharer, mode) }),
    ),
  );
}
