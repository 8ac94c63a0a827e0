/** The agent apart from the host's lease: it runs containers, moves them, and reports them. */

import { flushCompileCache } from "node:module";

import type { Logger } from "pino";

import { GodwitError } from "../shared/error.ts";
import { criuVersion } from "./criu/criu.ts";
import {
  type AgentConfig,
  CRIU_TRACKING_LIBRARY,
  findCriuLibrary,
  findCrowdTools,
  findOwnProgram,
  findProgram,
} from "./config.ts";
import { environmentOf, restrictionsOf } from "./runtime/container/bundle.ts";
import { CheckpointStore } from "./checkpoints/store.ts";
import { CgroupTree } from "./runtime/container/cgroup.ts";
import { reserveForHost } from "./runtime/container/host-reserve.ts";
import { Runc } from "./runtime/container/runc.ts";
import { type ExecService, serveExec } from "./sessions/exec/exec-service.ts";
import { CostBook } from "./migration/forecast/cost-book.ts";
import { serveForecasts } from "./migration/forecast/forecast-service.ts";
import type { AgentContext } from "./supervisor/agent-context.ts";
import { PageCache } from "./migration/page-cache/page-cache.ts";
import { serveLayers } from "./commit/layer-service.ts";
import { pruneImages } from "./runtime/image/pruner.ts";
import { serveKept } from "./runtime/kept/kept-service.ts";
import { KeptStore } from "./runtime/kept/kept-store.ts";
import { openImageStore } from "./runtime/image/mod.ts";
import type { LeaseKeeper } from "./fence/keeper.ts";
import { Blackouts } from "./migration/blackouts.ts";
import { ConcurrencyLimit } from "../shared/async/concurrency-limit.ts";
import { serveLogs } from "./sessions/logs/logs-service.ts";
import { hardLimit } from "../shared/linux/process.ts";
import { describeNode } from "./supervisor/node/host-info.ts";
import { connectToNats, natsAccessFor } from "./nats/connection.ts";
import { Node } from "./supervisor/node/node.ts";
import { hostPressure } from "./supervisor/pressure.ts";
import { returnMemoryAfterMoves } from "./supervisor/memory-return.ts";
import { Reporter } from "./supervisor/node/reporter.ts";
import { measurePlatform } from "./runtime/platform.ts";
import { HostNetwork } from "./runtime/network/host-network.ts";
import { ShimClient } from "./shim/client.ts";
import type { StreamIdentity } from "./stream/identity.ts";
import { StreamHost } from "./stream/stream-host.ts";
import { keptCopiesOf } from "./volumes/kept-copies.ts";
import { Replication } from "./volumes/replication.ts";
import { serveVolumes } from "./volumes/volume-service.ts";
import { VolumeStore } from "./volumes/volume-store.ts";
import { detectWriteTracking } from "./memory/tracking/support.ts";
import { PORTS } from "../proto/contract/ports.ts";

/**
 * Largest number of containers copied at once: each copy has up to 20 MB of buffers, and all share one event loop.
 */
const COPIES_AT_A_TIME = 8;
/**
 * Containers of a host are frozen one after another: CRIU and the agent would need as long for two at once as for
 * one after the other, and the clients of both would wait for both. A container that has waited this long is frozen
 * out of turn, since the one before it may be waiting for a host that is gone, or be frozen for all of its copy.
 */
const STANDSTILL_PATIENCE_MS = 5_000;

/** The parts of the agent that main.ts starts first, before it loads the rest. */
export interface Beginnings {
  readonly config: AgentConfig;
  readonly logger: Logger;
  readonly identity: StreamIdentity;
  readonly incarnation: string;
  readonly fence: LeaseKeeper;
  /** Ends the agent when it is aborted; the containers keep running. */
  readonly stop: AbortController;
}

export async function runAgent({
  config,
  fence,
  identity,
  incarnation,
  logger,
  stop,
}: Beginnings): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const connection = await connectToNats(config, "agent", logger);
  // Drain first, so that the last messages of the services still go out.
  stack.defer(() => (connection.isClosed() ? undefined : connection.drain()));
  void connection.closed().then((error) => {
    if (stop.signal.aborted) return;
    // The client reconnects by itself, so this should never happen. The shim starts another agent, which
    // connects again.
    logger.error({ err: error }, "the connection to NATS has ended for good: the agent starts again");
    process.exitCode = 1;
    stop.abort();
  });
  const nats = natsAccessFor(connection, config, logger);
  const streams = stack.use(
    new StreamHost({ nats, address: config.underlayAddress, directPort: PORTS.direct, logger }),
  );
  const shim = stack.use(await ShimClient.connect(`${config.stateDir}/shim.sock`, stop.signal));
  const criuPath = config.criuPath ?? findProgram("criu");
  const runc = new Runc(config.runcPath ?? findProgram("runc"), `${config.stateDir}/runc`);
  let exec: ExecService | undefined;
  const cgroups = CgroupTree.detect();
  reserveForHost(cgroups, logger);
  let wakeReporter = (): void => undefined;
  const blackouts = new Blackouts();
  const host: AgentContext = {
    config,
    connection,
    streams,
    logger,
    runc,
    criuPath,
    criuVersion: await criuVersion(criuPath),
    criuCorrections: findCriuLibrary("corrections"),
    criuNamespaces: findCriuLibrary("namespaces"),
    socketsProgram: findOwnProgram("sockets"),
    segmentsProgram: findOwnProgram("segments"),
    crowdTools: findCrowdTools(),
    bindProgram: findOwnProgram("bind"),
    platform: await measurePlatform(findOwnProgram("xsave")),
    writeTracking: detectWriteTracking(
      config.criuTrackingLibrary ?? CRIU_TRACKING_LIBRARY,
      config.writeTracking,
    ),
    cgroups,
    fence,
    images: await openImageStore({
      dir: `${config.dataDir}/images`,
      connection,
      node: config.node,
      logger,
    }),
    pageCache: stack.use(await PageCache.open({ folder: `${config.dataDir}/held-memory`, logger })),
    kept: stack.use(KeptStore.open(`${config.dataDir}/kept`, logger)),
    volumes: stack.use(
      new VolumeStore(`${config.dataDir}/volumes`, config.node, logger, () => blackouts.shouldChoresWait()),
    ),
    checkpoints: stack.use(
      await CheckpointStore.open({
        folder: `${config.dataDir}/checkpoints`,
        node: config.node,
        identity,
        streams,
        logger,
        changed: () => wakeReporter(),
      }),
    ),
    shim,
    identity,
    network: stack.use(
      new HostNetwork({
        config,
        connection,
        streams,
        fence,
        identity,
        logger,
        changed: () => wakeReporter(),
        shouldChoresWait: () => blackouts.shouldChoresWait(),
      }),
    ),
    blackouts,
    costs: CostBook.open(`${config.dataDir}/move-costs.json`, logger),
    limits: {
      copies: new ConcurrencyLimit(COPIES_AT_A_TIME),
      freezes: new ConcurrencyLimit(1, STANDSTILL_PATIENCE_MS),
    },
    exec: () => {
      if (exec === undefined) throw new GodwitError("unavailable", "the agent is still starting");
      return exec;
    },
  };
  if (host.criuCorrections === undefined)
    logger.warn(
      "agent/c/criu/corrections.c is not built here: run deploy/setup.sh, or some programs cannot move",
    );
  if (host.segmentsProgram === undefined)
    logger.warn(
      "agent/c/segments/segments.c is not built here: run deploy/setup.sh, or shared memory is sent in the freeze",
    );
  if (host.crowdTools === undefined)
    logger.warn(
      "agent/c/crowd is not built here: run deploy/setup.sh, or many threads, processes and connections move slowly",
    );
  if (host.socketsProgram === undefined)
    logger.warn(
      "agent/c/sockets/sockets.c is not built here: run deploy/setup.sh, or sockets lose settings and multicast groups in moves",
    );
  if (host.bindProgram === undefined || host.platform.xsaveBytes === 0)
    logger.warn(
      "agent/c/platform is not built here: run deploy/setup.sh, or containers get no boot id of their own, and moves compare CPUs by their flags alone",
    );
  if (hostPressure(host.cgroups.v2Root) === undefined)
    logger.warn(
      "this kernel does not measure pressure (PSI: CONFIG_PSI, and psi=1 at boot); placements go by load alone",
    );
  const reporter = new Reporter(host, await describeNode(host), incarnation);
  wakeReporter = reporter.wake;
  fence.changed = reporter.wake;
  const node = new Node(host, reporter.wake);
  exec = stack.use(
    await serveExec({
      connection,
      node: config.node,
      scratchDir: `${config.stateDir}/exec`,
      logger,
      signal: stop.signal,
      host: {
        runcPath: runc.path,
        runcArguments: runc.globalArguments,
        lookup: (id) => {
          const status = node.container(id)?.record?.status;
          if (status === undefined) return undefined;
          if (fence.isClosed) return { state: "frozen", detail: "frozen: its host has lost the scheduler" };
          if (status.kind === "running") return { state: "running", detail: "running" };
          return { state: status.kind === "frozen" ? "frozen" : "other", detail: status.kind };
        },
        defaults: (id) => {
          const record = node.container(id)?.record;
          if (record?.image.config === undefined) return { env: [], cwd: "/" };
          return {
            env: environmentOf(record.spec, record.image.config),
            cwd: record.spec.workingDir || record.image.config.workingDir || "/",
            ...restrictionsOf(record.spec, hardLimit("open files")),
            user: record.spec.user || record.image.config.user,
          };
        },
      },
    }),
  );
  const logs = stack.use(
    await serveLogs({
      connection,
      node: config.node,
      logger,
      signal: stop.signal,
      directoryOf: (id) =>
        node.container(id)?.record === undefined ? undefined : node.container(id)?.runtime.paths.log,
    }),
  );
  stack.use(
    await serveForecasts({
      host,
      signal: stop.signal,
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
  stack.use(returnMemoryAfterMoves(() => blackouts.isAnyUnderWay || node.migrationReports().length > 0));
  host.volumes.whileStill = (volume, work) => node.whileStill(volume, work);
  stack.use(new Replication(host));
  stack.use(serveVolumes(host));
  stack.use(
    serveLayers(host, (id) => {
      const container = node.container(id);
      if (container?.record === undefined) return undefined;
      const { record, runtime } = container;
      return {
        record,
        upper: runtime.paths.upper,
        run: (errand, signal) => container.runErrand(errand, signal),
      };
    }),
  );
  node.onLeave = (id, reason) => logs.end(id, reason);
  node.start();
  stack.use(node);
  stack.use(
    pruneImages(host.images, () => [...node.containers].flatMap(({ record }) => record?.image ?? []), logger),
  );
  reporter.start(node);
  stack.use(reporter);
  if (config.metricsListen !== undefined)
    stack.use((await import("./supervisor/metrics.ts")).serveMetrics(host, node, config.metricsListen));
  logger.info(
    {
      nats: config.natsUrl,
      criu: host.criuVersion,
      cgroups: host.cgroups.mode,
      streamKey: Buffer.from(identity.publicKey).toString("base64url"),
      writeTracking: host.writeTracking,
    },
    "the agent is up",
  );
  // Write the compile cache now: the agent may be killed, and then it is not written at exit.
  flushCompileCache();
  await new Promise<void>((resolve) => {
    if (stop.signal.aborted) resolve();
    stop.signal.addEventListener("abort", () => resolve(), { once: true });
  });
  logger.info("the agent stops; its containers go on");
}
