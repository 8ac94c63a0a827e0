/** The gRPC server in front of a scheduler: the public API, also over HTTP, health checks and reflection. */

import { join } from "node:path";
import { Server } from "@grpc/grpc-js";
import { HealthImplementation } from "grpc-health-check";
import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";
import { GodwitError } from "../../shared/error.ts";
import { LoginService } from "../../proto/gen/godwit/v1/login.ts";
import { MAX_REQUEST_BYTES } from "../../proto/contract/request-size.ts";
import type { Scheduler } from "../../scheduler/mod.ts";
import { Repository } from "./backup/repository.ts";
import { Calls } from "./calls.ts";
import type { BackupConfig, ListenAddress, TlsFiles } from "./config.ts";
import { ProjectImports } from "./image/project-imports.ts";
import { HttpFront } from "./http/front.ts";
import { ImageRemoval } from "./image/image-removal.ts";
import { LayerLedger, type LayerObjects } from "./image/layer-ledger.ts";
import type { PieceSource } from "./image/serve-pieces.ts";
import { SpoolFolder } from "./image/spool.ts";
import { LeaderGate } from "./leader-gate.ts";
import { bind } from "./listen.ts";
import type { HostService } from "./membership/host-service.ts";
import { AuditArchive } from "./audit/archive.ts";
import { DEFAULT_RETENTION, type Retention } from "./audit/retention.ts";
import { SegmentStore } from "./audit/store.ts";
import { AuditWriter } from "./audit/writer.ts";
import { CallLimiter, type OnLimited } from "./access/call-limiter.ts";
import { Callers, type Door } from "./access/callers.ts";
import { Guard } from "./guard.ts";
import type { Provider } from "./access/provider.ts";
import { Tickets } from "./access/tickets.ts";
import { UsageSamples } from "./monitoring/usage-samples.ts";
import { serveSecrets } from "./secrets/serve-secrets.ts";
import { AccessService, accessHandlers } from "./service/access.ts";
import { findContainer } from "./find.ts";
import { ContainerSamples } from "./monitoring/container-samples.ts";
import { BackupTimes } from "./overview/backup-times.ts";
import { OverviewService } from "./overview/overview.ts";
import { SERVICE_WITH_SHARED_ANSWERS } from "./overview/shared-answers.ts";
import { SecretService, secretHandlers } from "./service/secrets.ts";
import { addReflection } from "./reflection.ts";
import { ApplicationService, applicationHandlers } from "./applications/handlers.ts";
import { BackupService, backupHandlers } from "./backup/handlers.ts";
import { BalanceService, balanceHandlers } from "./service/balance.ts";
import { ContainerService, containerHandlers } from "./service/containers.ts";
import { CheckpointService, checkpointHandlers } from "./service/checkpoints.ts";
import { eventHandlers } from "./service/events.ts";
import { failoverHandlers } from "./service/failover.ts";
import { commitContainer } from "./service/commit.ts";
import { ImageService, imageHandlers } from "./service/images.ts";
import { IngressKeeper } from "./ingress/keeper.ts";
import { routeWarnings } from "./ingress/route-view.ts";
import { ingressHandlers, IngressService } from "./ingress/handlers.ts";
import { jobHandlers } from "./service/jobs.ts";
import { OutputKeeper, outputStore } from "./job-output/keeper.ts";
import { KeptService, keptHandlers } from "./service/kept.ts";
import { leavingHandlers, LeavingService } from "./service/leaving.ts";
import { limitsHandlers } from "./service/limits.ts";
import { loginService } from "./service/login.ts";
import { MaintenanceService, maintenanceHandlers } from "./service/maintenance.ts";
import { MigrationService, migrationHandlers } from "./service/migrations.ts";
import { NodeService, nodeHandlers } from "./service/nodes.ts";
import { serviceHandlers } from "./service/services.ts";
import { PlacementService, placementHandlers } from "./service/placement.ts";
import { SnapshotService, snapshotHandlers } from "./service/snapshots.ts";
import { NetworkService, networkHandlers } from "./service/networks.ts";
import { VolumeService, volumeHandlers } from "./service/volumes.ts";
import { runExec } from "./session/exec.ts";
import { keepFailureOutputs } from "./session/failure-output.ts";
import { LogFeeds } from "./session/log-feed.ts";
import { readLogs } from "./session/logs.ts";
import { ANY_CALLER, type Handlers, inCluster, inProject } from "./access/policy.ts";
import { sourceHandlers } from "./service/sources.ts";

export interface ApiOptions {
  readonly scheduler: Scheduler;
  readonly connection: NatsConnection;
  readonly layers: LayerObjects & PieceSource;
  readonly logger: Logger;
  readonly listen: readonly ListenAddress[];
  readonly tls?: TlsFiles;
  readonly backup?: BackupConfig;
  /** Undefined means that hosts are set up by hand. */
  readonly hosts?: HostService | undefined;
  readonly dataDir: string;
  readonly maxImageBytes: number;
  readonly version: string;
  readonly nowMs?: () => number;
  readonly provider?: Provider | undefined;
  readonly sealKey?: string | undefined;
  readonly audit?: Retention | undefined;
  /** Called after each call. A refused unauthenticated call is reported under the name "unknown". */
  readonly onCall?: ((call: string, result: string, ms: number) => void) | undefined;
  readonly onLimited?: OnLimited | undefined;
}

export interface Api extends AsyncDisposable {
  /** Addresses as clients write them: "unix:/run/godwit/api.sock", "127.0.0.1:7400". */
  readonly addresses: readonly string[];
  /** Sets what the health service answers: false while calls cannot succeed. */
  setServing(serving: boolean): void;
}

/** How long a stop waits for calls that are nearly done, in milliseconds. */
const DRAIN_MS = 2_000;
/** How long a stop waits for the last answer to go out, in milliseconds. */
const LAST_ANSWER_MS = 100;
/** How often open calls are checked for tokens that have expired, or that another scheduler has revoked. */
const REVIEW_MS = 1_000;
/** The balancer is asked this often whether it needs forecasts. */
const FORECASTS_MS = 500;
const SERVICE = "godwit.v1.Godwit";
const SERVER_OPTIONS = {
  "grpc.max_receive_message_length": MAX_REQUEST_BYTES,
  // Answers come from this process and need no limit. A list of very many containers may be large.
  "grpc.max_send_message_length": -1,
  // This detects clients whose host vanished, so that what runs for them is ended.
  "grpc.keepalive_time_ms": 30_000,
  "grpc.keepalive_timeout_ms": 10_000,
  // Nothing reads these statistics.
  "grpc.enable_channelz": 0,
};

export async function startApi(options: ApiOptions): Promise<Api> {
  const { scheduler, connection, logger } = options;
  const nowMs = options.nowMs ?? Date.now;
  const stopping = new AbortController();
  const spool = await SpoolFolder.open(options.dataDir, options.maxImageBytes);
  const ledger = new LayerLedger(options.layers, logger);
  const settings = { spool, ledger, logger, maxImageBytes: options.maxImageBytes, nowMs };
  const volumes = new VolumeService(scheduler, connection);
  const kept = new KeptService({ scheduler, connection, volumes });
  const removal = new ImageRemoval(scheduler, () => kept.list());
  const imports = new ProjectImports(scheduler, settings);
  const images = new ImageService(scheduler, settings, options.layers, removal, imports);
  const gate = new LeaderGate(scheduler, stopping.signal);
  const nodes = new NodeService(scheduler, gate, {
    godwit: options.version,
    nats: () => connection.info?.version ?? "",
  });
  const { onCall = () => undefined, provider, sealKey } = options;
  using stack = new DisposableStack();
  const tickets = stack.use(new Tickets(connection));
  const callers = new Callers({
    ...{ scheduler, gate, provider, tickets, nowMs },
    onRefused: (from, { code, message }) => {
      logger.warn({ from, reason: message }, "a caller was refused");
      onCall("unknown", code, 0);
    },
  });
  const audit = new AuditWriter(scheduler, logger);
  const retention = options.audit ?? DEFAULT_RETENTION;
  const archive = new AuditArchive({ scheduler, store: new SegmentStore(connection), retention, logger });
  const limiter = new CallLimiter(
    { projectOf: (name) => scheduler.state().projects[name], onLimited: options.onLimited },
    stopping.signal,
  );
  const guard = new Guard({
    limiter,
    callers,
    audit,
    gate,
    declaredNeed: (call) => handlers[call][0],
    onEnded: onCall,
  });
  const calls = new Calls(logger, stopping.signal, gate, guard);
  const samples = stack.use(new UsageSamples(scheduler, nowMs));
  const containerSamples = stack.use(new ContainerSamples(scheduler, nowMs));
  stack.use(setInterval(() => callers.review(), REVIEW_MS));
  stack.use(setInterval(() => limiter.review(), REVIEW_MS));
  const balance = new BalanceService(scheduler, connection, nowMs);
  const fetchForecasts = (): void =>
    void balance
      .fetchForecasts("round")
      .catch((err: unknown) => logger.warn({ err }, "could not fetch forecasts for the balancer"));
  stack.use(setInterval(fetchForecasts, FORECASTS_MS));
  stack.use(serveSecrets(connection, scheduler, sealKey, logger));
  const maintenance = new MaintenanceService(scheduler, connection);
  stack.use(maintenance.announceImages(logger));
  const leaving = new LeavingService(scheduler, connection);
  stack.use(leaving.serveHosts(logger));
  const copying = { connection, scheduler, settings, imports, volumes, layers: options.layers };
  const repository = options.backup && new Repository(options.backup, `${options.dataDir}/backup-cache`);
  const backups = new BackupService(copying, repository, sealKey);
  const overview = new OverviewService(scheduler, new BackupTimes(repository, stopping.signal, nowMs));
  const ingress = new IngressKeeper(scheduler, connection, sealKey);
  scheduler.ingress.warnings = () => routeWarnings(ingress.situation(), nowMs());
  const feeds = new LogFeeds();
  const jobOutput = { scheduler, connection, store: outputStore(connection), readers: new Map() };
  // The compiler names a call that is missing here, so no call can be served without a right.
  const handlers: Required<Handlers> = {
    commitContainer: [
      inProject("files"),
      calls.leaderStream((request, signal) => commitContainer(copying, request, signal)),
    ],
    invite: [
      inCluster("admin"),
      calls.unary(async (request) => {
        if (options.hosts !== undefined) return await options.hosts.invite(request);
        throw new GodwitError(
          "refused",
          "this cluster was not made by 'godwit init', so its hosts are set up by hand",
        );
      }),
    ],
    overview: [inProject("view"), calls.glance((request) => overview.overview(request))],
    history: [inCluster("view"), calls.glance(async () => samples.history())],
    containerHistory: [
      inProject("view"),
      calls.glance(async ({ nameOrId }) =>
        containerSamples.history(findContainer(scheduler.state(), nameOrId, { byPrefix: true }).id),
      ),
    ],
    leader: [ANY_CALLER, calls.unary(() => Promise.resolve({ id: scheduler.id }))],
    exec: [
      inProject("exec"),
      calls.duplex((requests, signal) => runExec(scheduler, connection, requests, signal)),
    ],
    logs: [
      inProject("logs"),
      calls.bulkStream((request, signal) => readLogs({ scheduler, connection, feeds }, request, signal)),
    ],
    ...accessHandlers(calls, new AccessService({ scheduler, callers, archive, audit, nowMs })),
    ...applicationHandlers(calls, new ApplicationService({ scheduler, volumes, sealKey })),
    ...backupHandlers(calls, backups),
    ...balanceHandlers(calls, balance),
    ...checkpointHandlers(calls, new CheckpointService(scheduler)),
    ...containerHandlers(calls, new ContainerService(scheduler, connection)),
    ...eventHandlers(calls, scheduler),
    ...failoverHandlers(calls, scheduler, options.backup !== undefined),
    ...imageHandlers(calls, images),
    ...ingressHandlers(calls, new IngressService(copying, ingress, repository)),
    ...jobHandlers(calls, jobOutput),
    ...keptHandlers(calls, kept),
    ...leavingHandlers(calls, leaving, scheduler),
    ...limitsHandlers(calls, scheduler),
    ...maintenanceHandlers(calls, maintenance),
    ...migrationHandlers(calls, new MigrationService(scheduler, connection)),
    ...networkHandlers(calls, new NetworkService(scheduler)),
    ...nodeHandlers(calls, nodes),
    ...placementHandlers(calls, new PlacementService(scheduler)),
    ...secretHandlers(calls, new SecretService(scheduler, sealKey)),
    ...serviceHandlers(calls, scheduler, volumes),
    ...snapshotHandlers(calls, new SnapshotService(copying, removal)),
    ...sourceHandlers(calls, { scheduler, connection, volumes, layers: options.layers }),
    ...volumeHandlers(calls, volumes),
  };
  const implementation = Object.fromEntries(
    Object.entries(handlers).map(([call, [, handle]]) => [call, handle]),
  );
  const login = await loginService(options);
  const health = new HealthImplementation({ "": "SERVING", [SERVICE]: "SERVING" });
  const servers = new Map<Door, Server>();
  const serverFor = (door: Door): Server => {
    const server = new Server({ ...SERVER_OPTIONS, interceptors: [callers.interceptor(door)] });
    server.addService(SERVICE_WITH_SHARED_ANSWERS, implementation);
    server.addService(LoginService, login);
    health.addToServer(server);
    addReflection(server);
    stack.defer(() => server.forceShutdown());
    servers.set(door, server);
    return server;
  };

  // The HTTP thread calls the API on a unix socket, so it gets one if the configuration has none.
  const inRun = (name: string): string => join(options.dataDir, "run", name);
  const named = options.listen.find((address) => address.kind === "unix");
  const socket = named ?? { kind: "unix", path: inRun("grpc.sock") };
  const place = { api: `unix:${socket.path}`, caFile: options.tls?.caFile };
  const front = new HttpFront({ ...place, socket: inRun("http.sock") }, tickets, logger);
  const open = (address: ListenAddress): Promise<string> => {
    const door = address.kind === "tcp" && options.tls !== undefined ? "tls" : "local";
    const grpc = servers.get(door) ?? serverFor(door);
    return bind({ grpc, http: (client) => front.take(client) }, address, options.tls, stack);
  };
  if (named === undefined)
    await open(socket).catch((err: unknown) =>
      logger.error({ err }, "HTTP calls will fail; add a unix socket to listen"),
    );
  const addresses: string[] = [];
  for (const address of options.listen) addresses.push(await open(address));
  logger.info({ addresses }, "the API listens");
  const collecting = images.collectUnused(stopping.signal).catch((error: unknown) => {
    logger.error({ err: error }, "unused layers are no longer deleted; the next start deletes them");
  });
  void removal.keepSweeping(logger, stopping.signal);
  void keepFailureOutputs({ scheduler, connection, logger }, stopping.signal);
  void ingress.keep(logger, stopping.signal);
  void archive.keep(stopping.signal);
  void new OutputKeeper(jobOutput, logger).keep(stopping.signal);
  const scheduling = backups.keepSchedule(() => gate.term, stopping.signal);

  const owned = stack.move();
  const setServing = (serving: boolean): void => {
    for (const name of ["", SERVICE]) health.setStatus(name, serving ? "SERVING" : "NOT_SERVING");
  };
  return {
    addresses,
    setServing,
    async [Symbol.asyncDispose]() {
      setServing(false);
      const { promise: drained, resolve } = Promise.withResolvers<void>();
      const closing = Array.from(
        servers.values(),
        (server) => new Promise((done) => server.tryShutdown(done)),
      );
      void Promise.all([...closing, front.closed()]).then(() => resolve());
      stopping.abort(new GodwitError("unavailable", "the API is stopping"));
      const timer = setTimeout(resolve, DRAIN_MS);
      // Clients keep idle connections open, so the stop does not wait for these, but only for the last answer
      // to go out.
      void calls.idle().then(() => setTimeout(resolve, LAST_ANSWER_MS));
      await drained;
      clearTimeout(timer);
      owned.dispose();
      await Promise.all([collecting, scheduling, audit.flushed(), front[Symbol.asyncDispose]()]);
      await gate.watching;
    },
  };
}
