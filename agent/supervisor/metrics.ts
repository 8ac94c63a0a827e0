/** Serves this host's metrics for Prometheus, even while the host cannot reach a scheduler. */

import { Registry } from "prom-client";

import { diskGauges, gauge, metricsServer } from "../../shared/daemon/gauges.ts";
import { roomIn } from "../../shared/files/disk-room.ts";
import type { AgentContext } from "./agent-context.ts";
import type { Node } from "./node/node.ts";
import { hostPressure } from "./pressure.ts";

export function serveMetrics(host: AgentContext, node: Pick<Node, "containers">, listen: string): Disposable {
  const registry = new Registry();
  const make = gauge.bind(undefined, registry);
  const containers = make(
    "agent_containers",
    "Containers on this host, by what the agent has recorded.",
    "status",
  );
  const fence = make(
    "agent_fence_closed",
    "1 while this host's containers are frozen because its lease has ended.",
  );
  const pressure = make(
    "agent_pressure_ratio",
    "Share of time in which some process of this host waits.",
    "resource",
  );
  const setDisk = diskGauges(registry);
  const server = metricsServer(registry, "agent", () => {
    for (const { record } of node.containers)
      if (record !== undefined) containers.inc({ status: record.status.kind });
    fence.set(Number(host.fence.isClosed));
    const { cpuSome: cpu, ioSome: io, memorySome: memory } = hostPressure(host.cgroups.v2Root) ?? {};
    for (const [resource, averages] of Object.entries({ cpu, memory, io }))
      if (averages !== undefined) pressure.set({ resource }, averages.avg10 / 100);
    const path = host.config.dataDir;
    const { freeBytes, sizeBytes } = roomIn(path);
    setDisk({ path, bytes: sizeBytes, freeBytes });
  });
  // If the port is in use, the agent must still go on managing its containers.
  server.on("error", (error) => host.logger.error({ err: error }, `cannot serve metrics on ${listen}`));
  const [address, port] = listen.split(":");
  server.listen(Number(port), address);
  return { [Symbol.dispose]: () => server.close().closeAllConnections() };
}
