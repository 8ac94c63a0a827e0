/** The metrics of the scheduler and the nodes, which are read at each scrape. */

import type { Logger } from "pino";
import type { Registry } from "prom-client";

import { withDeadline } from "../../../shared/async/deadline.ts";
import { messageOf } from "../../../shared/error.ts";
import { diskGauges, gauge } from "../../../shared/daemon/gauges.ts";
import type { Disk } from "../../../proto/gen/godwit/v1/scheduler.ts";
import { isDown, powerFaultOf, type Scheduler } from "../../../scheduler/mod.ts";
import { nodeState } from "../view/node.ts";

const SERVERS_MS = 1_000;

export interface Sources {
  readonly scheduler: Scheduler;
  readonly isConnected: () => boolean;
  readonly disks: () => readonly Disk[];
}

/** Returns the function that updates the metrics. Only the leader reports cluster-wide ones, so that sums count them once. */
export function measured(
  registry: Registry,
  { disks, isConnected, scheduler }: Sources,
  logger: Pick<Logger, "warn">,
): () => Promise<void> {
  const make = gauge.bind(undefined, registry);
  const leader = make("leader", "1 if this scheduler leads.");
  const sequence = make("log_sequence", "The last entry of the log that this scheduler has applied.");
  const stuck = make(
    "log_stuck_seconds",
    "Time for which nats-server has answered without storing anything.",
  );
  const eventLag = make(
    "events_lag_seconds",
    "Time for which the oldest event that is not stored has waited.",
  );
  const unstored = make("events_unstored", "Events that are listed, but not stored yet.");
  const connected = make("nats_connected", "1 if this process is connected to a nats-server.");
  const current = make("nats_server_current", "1 if the nats-server has the whole log.", "server");
  const setDisk = diskGauges(registry);
  const warnings = make("warnings", "Number of the scheduler's warnings in 'godwit status'.");
  const expiry = make(
    "certificate_expiry_timestamp_seconds",
    "When the certificate of a scheduler, a nats-server or a node expires.",
    "holder",
  );
  const nodes = make("nodes", "Nodes in each state.", "state");
  const off = make(
    "host_off",
    "1 for the name, and for the address, of each host that is off to save power.",
    "host",
  );
  const powerFaults = make(
    "power_faults",
    "Hosts that did not go off, or did not wake, after their command.",
  );
  const lease = make("node_lease_seconds", "Time left of a node's lease; negative after its end.", "node");
  const cpu = make("node_cpu_ratio", "Share of a node's CPU that its containers use.", "node");
  const memory = make("node_memory_ratio", "Share of a node's memory that its containers use.", "node");
  const unknown = (error: unknown): [] => {
    logger.warn({ reason: messageOf(error) }, "the state of the nats-servers is missing from the metrics");
    return [];
  };
  return async () => {
    const servers = scheduler.leads ? await withDeadline(scheduler.servers().catch(unknown), SERVERS_MS) : [];
    for (const server of servers ?? []) current.set({ server: server.name }, Number(server.current));
    const status = scheduler.status();
    leader.set(Number(scheduler.leads));
    sequence.set(status.logSequence);
    stuck.set(status.logStuckMs / 1_000);
    connected.set(Number(isConnected()));
    for (const disk of disks()) setDisk(disk);
    if (!scheduler.leads) return;
    eventLag.set(status.unstoredEvents.lagMs / 1_000);
    unstored.set(status.unstoredEvents.events);
    warnings.set(status.warnings.length);
    for (const { expiresAtMs, holder } of scheduler.certificates())
      expiry.set({ holder }, expiresAtMs / 1_000);
    for (const state of ["ready", "lost", "draining", "drained", "stopping", "off", "waking"])
      nodes.set({ state }, 0);
    powerFaults.set(Object.values(scheduler.state().nodes).filter(powerFaultOf).length);
    const runtime = scheduler.runtime();
    for (const [node, record] of Object.entries(scheduler.state().nodes)) {
      nodes.inc({ state: nodeState(record) });
      if (isDown(record)) {
        for (const host of [node, record.info?.underlayAddress ?? node]) off.set({ host }, 1);
        continue;
      }
      lease.set({ node }, (runtime.node(node)?.leaseMs ?? 0) / 1_000);
      const usage = scheduler.balancing.nodeUsage(node);
      cpu.set({ node }, (usage?.recentCpuMillis ?? 0) / (record.info?.cpuMillis || 1));
      memory.set({ node }, (usage?.memoryBytes ?? 0) / (record.info?.memoryBytes || 1));
    }
  };
}
