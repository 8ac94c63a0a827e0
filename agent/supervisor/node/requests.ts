/** Serves requests from the API and other hosts about this host's containers. */

import { environmentOf, restrictionsOf } from "../../runtime/container/bundle.ts";
import { confinerOf, specForRunc } from "../../runtime/container/confiner.ts";
import { homeOf } from "../../runtime/container/home.ts";
import { containerPaths } from "../../runtime/container/paths.ts";
import { serveExec } from "../../sessions/exec/exec-service.ts";
import { serveForecasts } from "../../migration/sampling/forecast-service.ts";
import type { AgentContext } from "../agent-context.ts";
import { serveLayers } from "../../commit/layer-service.ts";
import { serveKept } from "../../runtime/kept/kept-service.ts";
import { serveLogs } from "../../sessions/logs/logs-service.ts";
import { serveSignals } from "../../sessions/signal-service.ts";
import { GodwitError } from "../../../shared/error.ts";
import { hardLimit } from "../../../shared/linux/process.ts";
import type { Node } from "./node.ts";
import { keptCopiesOf } from "../../runtime/kept/kept-copies.ts";
import { serveVolumes } from "../../volumes/volume-service.ts";
import { isIsolated } from "../../../proto/contract/isolation.ts";
import { tenantOf } from "../../../proto/contract/tenant.ts";
import { WakeCause } from "../../../proto/gen/godwit/v1/sleep.ts";
import { sleepOf } from "../../model/record.ts";

export function serveCommands(
  host: AgentContext,
  node: Node,
  signal: AbortSignal,
): ReturnType<typeof serveExec> {
  const { config, connection, fence, logger, runc } = host;
  return serveExec({
    connection,
    node: config.node,
    scratchDir: `${config.stateDir}/exec`,
    logger,
    signal,
    host: {
      runcPath: runc.path,
      runcArguments: runc.globalArguments,
      lookup: (id) => {
        const { paused, status } = node.container(id)?.record ?? {};
        if (status === undefined) return undefined;
        if (paused === true) return { state: "other", detail: "paused" };
        if (fence.isClosed) return { state: "frozen", detail: "frozen: its host has lost the scheduler" };
        if (sleepOf(status) !== undefined) return { state: "asleep", detail: "asleep" };
        if (status.kind === "running") return { state: "running", detail: "running" };
        return { state: status.kind === "frozen" ? "frozen" : "other", detail: status.kind };
      },
      wake: async (id) => await node.container(id)?.wake(WakeCause.EXEC),
      defaults: (id) => {
        const record = node.container(id)?.record;
        if (record === undefined) throw new GodwitError("unavailable", `container ${id} has left this host`);
        const confiner = confinerOf(record.spec);
        if (record.image.config === undefined) return { confiner, env: [], cwd: "/" };
        return {
          confiner,
          env: environmentOf(record.spec, record.image.config),
          cwd: record.spec.workingDir || record.image.config.workingDir || "/",
          ...restrictionsOf(specForRunc(record.spec), hardLimit("open files")),
          user: record.spec.user || record.image.config.user,
          groupAdd: record.spec.sandbox?.groupAdd,
          homeOf: (uid) => homeOf(record.spec, containerPaths(host.config, id), uid),
        };
      },
    },
  });
}

export async function serveQuestions(
  host: AgentContext,
  node: Node,
  signal: AbortSignal,
  stack: AsyncDisposableStack,
): Promise<void> {
  const { config, connection, logger } = host;
  const logs = stack.use(
    await serveLogs({
      connection,
      isIsolated: (id) => isIsolated(node.container(id)?.record?.spec),
      node: config.node,
      logger,
      signal,
      directoryOf: (id) =>
        node.container(id)?.record === undefined ? undefined : node.container(id)?.runtime.paths.log,
    }),
  );
  stack.use(
    await serveForecasts({
      host,
      signal,
      running: async (id) => {
        const container = node.container(id);
        await container?.rehearsed;
        const status = container?.record?.status;
        return container?.record !== undefined && status?.kind === "running"
          ? {
              initPid: status.init.pid,
              runtime: container.runtime,
              spec: container.record.spec,
              rehearse: (budgetMs) => container.rehearse(budgetMs),
            }
          : undefined;
      },
    }),
  );
  stack.use(serveKept({ connection, node: config.node, kept: keptCopiesOf(host), logger }));
  stack.use(serveVolumes(host, node.sharers));
  const statusOf = (id: string) => node.container(id)?.record?.status;
  const wake = (id: string): void => void node.container(id)?.wake(WakeCause.EXEC);
  stack.use(serveSignals({ connection, node: config.node, logger, statusOf, wake }));
  stack.use(
    serveLayers(
      host,
      (id) => {
        const container = node.container(id);
        if (container?.record === undefined) return undefined;
        const { record, runtime } = container;
        return {
          record,
          upper: runtime.paths.upper,
          run: (errand, signal) => container.runErrand(errand, signal),
        };
      },
      (project) => [...node.containers].some(({ record }) => tenantOf(record?.spec) === project),
    ),
  );
  node.onLeave = (id, reason) => logs.end(id, reason);
}
