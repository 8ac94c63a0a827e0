/** Sums resource use by project and service, so that the number of series does not grow with the number of containers. */

import { Counter, type Registry } from "prom-client";

import { gauge } from "../../../shared/daemon/gauges.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { containerState } from "../view/container.ts";

/** Further pairs of a project and a service are counted together, under a name that no project can have. */
const MAX_GROUPS = 500;
const OTHERS = { project: "(others)", service: "" };

const TOTALS = [
  ["cpu_seconds_total", "CPU time that containers have used.", "cpuUsageUsec", 1e-6],
  ["read_bytes_total", "Bytes that containers have read from disks.", "readBytes", 1],
  ["written_bytes_total", "Bytes that containers have written to disks.", "writtenBytes", 1],
  ["received_bytes_total", "Bytes that containers have received.", "receivedBytes", 1],
  ["sent_bytes_total", "Bytes that containers have sent.", "sentBytes", 1],
] as const;
const PRESSURES = [["cpu", "cpuSome"], ["memory", "memorySome"], ["io", "ioSome"]] as const; // prettier-ignore

interface Group {
  readonly labels: { readonly project: string; readonly service: string };
  readonly states: Map<string, number>;
  readonly grown: number[];
  readonly pressures: number[];
  memoryBytes: number;
  asleepBytes: number;
  roomless: number;
  failedBackups: number;
}

/** Returns the function that updates the metrics. */
export function containerMetrics(
  registry: Registry,
  scheduler: Pick<Scheduler, "balancing" | "leads" | "state">,
): () => void {
  const make = (name: string, help: string, ...more: string[]) =>
    gauge(registry, name, help, "project", "service", ...more);
  const states = make("containers", "Containers in each state.", "state");
  const memory = make("container_memory_bytes", "Memory that containers use.");
  const asleep = make("container_asleep_bytes", "Memory that sleeping containers need when they wake.");
  const roomless = make(
    "containers_waiting_to_wake",
    "Sleeping containers whose node has no room to wake them.",
  );
  const pressure = make(
    "container_pressure_ratio",
    "Share of time that the worst container waits.",
    "resource",
  );
  const backups = make("backups_failed", "Containers whose last backup failed.");
  const counters = TOTALS.map(
    ([name, help]) =>
      new Counter({
        name: `godwit_container_${name}`,
        help,
        labelNames: ["project", "service"],
        registers: [registry],
      }),
  );
  /** A container's counters are reset by each move, so only their increases are added up. */
  let counts = new Map<string, readonly number[]>();
  let groups = new Map<string, Group>();

  return () => {
    const [countsBefore, groupsBefore] = [counts, groups];
    [counts, groups] = [new Map(), new Map()];
    const { containers, nodes } = scheduler.state();
    for (const container of scheduler.leads ? Object.values(containers) : []) {
      const group = groupOf(groups, {
        project: projectOfSpec(container.spec) ?? "",
        service: container.service,
      });
      const state = containerState(
        container,
        nodes[container.allocation?.node ?? ""]?.state === NodeState.LOST,
      );
      group.states.set(state, (group.states.get(state) ?? 0) + 1);
      if (container.lastBackup?.error) group.failedBackups += 1;
      group.asleepBytes += container.allocation?.asleep?.memoryBytes ?? 0;
      if (container.allocation?.asleep?.lacks) group.roomless += 1;
      const observed = scheduler.balancing.usageOf(container.id)?.observed;
      if (observed === undefined) continue;
      group.memoryBytes += observed.memoryBytes;
      for (const [at, [, field]] of PRESSURES.entries())
        group.pressures[at] = Math.max(group.pressures[at] ?? 0, observed.pressure?.[field]?.avg10 ?? 0);
      const now = TOTALS.map(([, , field]) => observed[field] ?? 0);
      counts.set(container.id, now);
      for (const [at, before] of (countsBefore.get(container.id) ?? now).entries()) {
        const count = now[at] ?? 0;
        group.grown[at] = (group.grown[at] ?? 0) + (count < before ? count : count - before);
      }
    }
    for (const [key, { labels }] of groupsBefore)
      if (!groups.has(key)) for (const counter of counters) counter.remove(labels);
    for (const { labels, ...group } of groups.values()) {
      for (const [state, count] of group.states) states.set({ ...labels, state }, count);
      memory.set(labels, group.memoryBytes);
      asleep.set(labels, group.asleepBytes);
      roomless.set(labels, group.roomless);
      backups.set(labels, group.failedBackups);
      for (const [at, [resource]] of PRESSURES.entries())
        pressure.set({ ...labels, resource }, (group.pressures[at] ?? 0) / 100);
      for (const [at, [, , , factor]] of TOTALS.entries())
        counters[at]?.inc(labels, (group.grown[at] ?? 0) * factor);
    }
  };
}

function groupOf(groups: Map<string, Group>, labels: Group["labels"]): Group {
  const key = `${labels.project}/${labels.service}`;
  const known = groups.get(key);
  if (known !== undefined) return known;
  if (groups.size >= MAX_GROUPS && labels !== OTHERS) return groupOf(groups, OTHERS);
  const group = {
    labels,
    states: new Map(),
    grown: [],
    pressures: [],
    memoryBytes: 0,
    asleepBytes: 0,
    roomless: 0,
    failedBackups: 0,
  };
  groups.set(key, group);
  return group;
}
