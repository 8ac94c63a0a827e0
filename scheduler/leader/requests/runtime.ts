/** Looks up what the reports say about nodes, containers and migrations of the replicated state. */

import type { Runtime } from "../../public.ts";
import { stalledReason } from "../../plan/stalled-migration.ts";
import { observedOn } from "../../plan/observed-cluster.ts";
import type { Cluster } from "../../state/cluster.ts";
import { loadOf, type Reports } from "../hosts/reports.ts";

const NOTHING: Runtime = { node: () => undefined, container: () => undefined, migration: () => undefined };

export const runtimeOf = (cluster: Cluster, reports: Reports | undefined, nowMs: number): Runtime => {
  if (reports === undefined) return NOTHING;
  return {
    node: (name) => {
      if (cluster.state.nodes[name] === undefined) return undefined;
      const seen = reports.nodes.get(name);
      return {
        leaseMs: reports.leaseLeftMs(name, nowMs),
        fenceClosed: seen?.report.fenceClosed === true,
        isCurrent: seen?.current === true && !cluster.touched.has(name),
        hasCountedKept: () => seen?.allocations.keys().every((id) => id in cluster.state.containers) === true,
        load: loadOf(seen),
        images: [...(seen?.images ?? [])],
      };
    },
    container: (id) => {
      const allocation = cluster.state.containers[id]?.allocation;
      const observed = observedOn(reports.nodes.get(allocation?.node ?? ""), id);
      if (observed === undefined || observed.epoch !== allocation?.epoch) return undefined;
      return {
        memoryBytes: observed.memoryBytes,
        cpuUsageUsec: observed.cpuUsageUsec,
        diskUsedBytes: observed.diskUsedBytes,
        state: observed.state,
        blockers: observed.blockers,
        sleep: observed.sleep,
        healthOutput: observed.healthOutput,
        restartInMs: reports.restartInMs(id, nowMs),
        ...(observed.memoryKills === undefined ? {} : { memoryKills: observed.memoryKills }),
      };
    },
    migration: (id) => {
      const seen = reports.migrations.get(id);
      const migration = cluster.state.migrations[id];
      const stalled = migration === undefined ? undefined : stalledReason(cluster, reports, migration);
      if (seen === undefined && stalled === undefined) return undefined;
      return {
        ...(seen?.source === undefined ? {} : { source: seen.source }),
        ...(seen?.target === undefined ? {} : { target: seen.target }),
        ...(stalled === undefined ? {} : { stalledReason: stalled }),
      };
    },
  };
};
