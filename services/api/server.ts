/** The gRPC server in front of a scheduler: the public API, health checks and reflection. */

import { Server, type UntypedServiceImplementation } from "@grpc/grpc-js";
import { HealthImplementation } from "grpc-health-check";
import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";
import type { ApplyServicesRequest, GodwitServer } from "../../proto/gen/godwit/v1/api.ts";
import { GodwitError } from "../../shared/error.ts";
import type { Scheduler } from "../../scheduler/mod.ts";
import { Repository } from "./backup/repository.ts";
import { Calls } from "./calls.ts";
import type { BackupConfig, ListenAddress, TlsFiles } from "./config.ts";
import { ImageRemoval } from "./image/image-removal.ts";
import { LayerLedger, type LayerObjects } from "./image/layer-ledger.ts";
import type { PieceSource } from "./image/serve-pieces.ts";
import { SpoolFolder } from "./image/spool.ts";
import { LeaderGate } from "./leader-gate.ts";
import { bind } from "./listen.ts";
import type { HostService } from "./membership/host-service.ts";
import { AuditWriter } from "./access/audit-writer.ts";
import { Callers, type Door } from "./access/callers.ts";
import { Guard } from "./access/guard.ts";
import type { Provider } from "./access/provider.ts";
import { UsageSamples } from "./monitoring/usage-samples.ts";
import { serveSecrets } from "./secrets/serve-secrets.ts";
import { AccessService } from "./service/access.ts";
import { OverviewService } from "./overview/overview.ts";
import { SERVICE_WITH_SHARED_ANSWERS } from "./overview/shared-answers.ts";
import { SecretService } from "./service/secrets.ts";
import { addReflection } from "./reflection.ts";
import { BackupService } from "./service/backups.ts";
import { BalanceService } from "./service/balance.ts";
import { ContainerService } from "./service/containers.ts";
import { CheckpointService } from "./service/checkpoints.ts";
import { setFailover } from "./service/failover.ts";
import { commitContainer } from "./service/commit.ts";
import { ImageService } from "./service/images.ts";
import { KeptService } from "./service/kept.ts";
import { getDefaultLimits, setDefaultLimits } from "./service/limits.ts";
import { MaintenanceService } from "./service/maintenance.ts";
import { MigrationService } from "./service/migrations.ts";
import { NodeService } from "./service/nodes.ts";
import { ServiceService } from "./service/services.ts";
import { PlacementService } from "./service/placement.ts";
import { SnapshotService } from "./service/snapshots.ts";
import { NetworkService } from "./service/networks.ts";
import { VolumeService } from "./service/volumes.ts";
import { runExec } from "./session/exec.ts";
import { LogFeeds } from "./session/log-feed.ts";
import { readLogs } from "./session/logs.ts";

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
  /** Called after each call, and for each stranger that is refused, whose call is "unknown". */
  readonly onCall?: ((call: string, result: string, ms: number) => void) | undefined;
}

export interface Api extends AsyncDisposable {
  /** Addresses as clients write them: "unix:/run/godwit/api.sock", "127.0.0.1:7400". */
  readonly addresses: readonly string[];
  /** Sets what the health service answers: false while calls cannot succeed. */
  setServing(serving: boolean): void;
}

/** Largest size of a request. Archives and input come in pieces. */
const MAX_REQUEST_BYTES = 4 * 2 ** 20;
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
  const images = new ImageService(scheduler, settings, options.layers, removal);
  const gate = new LeaderGate(scheduler, stopping.signal);
  const nodes = new NodeService(scheduler, gate, {
    godwit: options.version,
    nats: () => connection.info?.version ?? "",
  });
  const { onCall = () => undefined, provider, sealKey } = options;
  const callers = new Callers({
    ...{ scheduler, gate, provider, nowMs },
    onRefused: (from, { code, message }) => {
      logger.warn({ from, reason: message }, "a caller was refused");
      onCall("unknown", code, 0);
    },
  });
  const audit = new AuditWriter(scheduler, logger);
  const calls = new Calls(
    logger,
    stopping.signal,
    gate,
    new Guard({ callers, audit, gate, onEnded: onCall }),
  );
  using stack = new DisposableStack();
  const samples = stack.use(new UsageSamples(scheduler, nowMs));
  const overview = new OverviewService(scheduler);
  stack.use(setInterval(() => callers.review(), REVIEW_MS));
  const balance = new BalanceService(scheduler, connection, nowMs);
  const fetchForecasts = (): void =>
    void balance
      .fetchForecasts("round")
      .catch((err: unknown) => logger.warn({ err }, "could not fetch forecasts for the balancer"));
  stack.use(setInterval(fetchForecasts, FORECASTS_MS));
  stack.use(serveSecrets(connection, scheduler, sealKey, logger));
  const copying = { connection, scheduler, settings, volumes, layers: options.layers };
  const repository = options.backup && new Repository(options.backup, `${options.dataDir}/backup-cache`);
  const backups = new BackupService(copying, repository, sealKey);
  const implementation: Partial<GodwitServer> = {
    commitContainer: calls.leaderStream((request, signal) => commitContainer(copying, request, signal)),
    invite: calls.unary(async (request) => {
      if (options.hosts !== undefined) return await options.hosts.invite(request);
      throw new GodwitError(
        "refused",
        "this cluster was not made by 'godwit init', so its hosts are set up by hand",
      );
    }),
    overview: calls.glance((request) => overview.overview(request)),
    history: calls.glance(async () => samples.history()),
    ...accessHandlers(calls, new AccessService({ scheduler, callers, audit, nowMs })),
    ...secretHandlers(calls, new SecretService(scheduler, sealKey)),
    ...snapshotHandlers(calls, new SnapshotService(copying, removal)),
    ...backupHandlers(calls, backups),
    ...handlers(calls, scheduler, connection, { images, kept, nodes, volumes }),
    ...volumeHandlers(calls, volumes),
    ...networkHandlers(calls, new NetworkService(scheduler)),
    ...balanceHandlers(calls, balance),
  };
  const health = new HealthImplementation({ "": "SERVING", [SERVICE]: "SERVING" });
  const servers = new Map<Door, Server>();
  const serverFor = (door: Door): Server => {
    const server = new Server({ ...SERVER_OPTIONS, interceptors: [callers.interceptor(door)] });
    server.addService(
      SERVICE_WITH_SHARED_ANSWERS,
      implementation as GodwitServer & UntypedServiceImplementation,
    );
    health.addToServer(server);
    addReflection(server);
    stack.defer(() => server.forceShutdown());
    servers.set(door, server);
    return server;
  };

  const addresses: string[] = [];
  for (const address of options.listen) {
    const door = address.kind === "tcp" && options.tls !== undefined ? "tls" : "local";
    addresses.push(await bind(servers.get(door) ?? serverFor(door), address, options.tls, stack));
  }
  logger.info({ addresses }, "the API listens");
  const collecting = images.collectUnused(stopping.signal).catch((error: unknown) => {
    logger.error({ err: error }, "unused layers are no longer deleted; the next start deletes them");
  });
  void removal.keepSweeping(logger, stopping.signal);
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
      void Promise.all(closing).then(() => resolve());
      stopping.abort(new GodwitError("unavailable", "the API is stopping"));
      const timer = setTimeout(resolve, DRAIN_MS);
      // Clients keep idle connections open, so the stop does not wait for these, but only for the last answer
      // to go out.
      void calls.idle().then(() => setTimeout(resolve, LAST_ANSWER_MS));
      await drained;
      clearTimeout(timer);
      owned.dispose();
      await Promise.all([collecting, scheduling, audit.flushed()]);
      await gate.watching;
    },
  };
}

function handlers(
  calls: Calls,
  scheduler: Scheduler,
  connection: NatsConnection,
  {
    images,
    kept,
    nodes,
    volumes,
  }: { images: ImageService; kept: KeptService; nodes: NodeService; volumes: VolumeService },
): Partial<GodwitServer> {
  const containers = new ContainerService(scheduler);
  const services = new ServiceService(scheduler, volumes);
  const planned = calls.unary((request: ApplyServicesRequest) => services.apply(request));
  const applied = calls.change((request: ApplyServicesRequest) => services.apply(request));
  const checkpoints = new CheckpointService(scheduler);
  const migrations = new MigrationService(scheduler, connection);
  const maintenance = new MaintenanceService(scheduler, connection);
  const placement = new PlacementService(scheduler);
  const feeds = new LogFeeds();
  return {
    status: calls.anywhere((request, signal) => nodes.status(request, signal)),
    leader: calls.unary(() => Promise.resolve({ id: scheduler.id })),
    importImage: calls.clientStream((requests, signal) => images.import(requests, signal)),
    exportImage: calls.bulkStream((request, signal) => images.export(request, signal)),
    listImages: calls.unary(() => images.list()),
    removeImage: calls.change((request) => images.remove(request)),
    run: calls.change((request) => containers.run(request)),
    planRun: calls.unary((request) => placement.planRun(request)),
    listContainers: calls.unary((request) => containers.list(request)),
    why: calls.unary((request) => containers.why(request)),
    inspectContainer: calls.unary((request) => containers.inspect(request)),
    watchContainer: calls.leaderStream((request, signal) => containers.watch(request, signal)),
    setDesired: calls.change((request) => containers.setDesired(request)),
    updateContainer: calls.change((request) => containers.update(request)),
    removeContainer: calls.change((request) => containers.remove(request)),
    exec: calls.duplex((requests, signal) => runExec(scheduler, connection, requests, signal)),
    logs: calls.bulkStream((request, signal) => readLogs({ scheduler, connection, feeds }, request, signal)),
    move: calls.change((request) => migrations.move(request)),
    watchMigration: calls.leaderStream((request, signal) => migrations.watch(request, signal)),
    listMigrations: calls.unary((request) => migrations.list(request)),
    cancelMigration: calls.change((request) => migrations.cancel(request)),
    listNodes: calls.unary(() => nodes.list()),
    trustNodeKey: calls.change((request) => nodes.trustKey(request)),
    setSchedulable: calls.change((request) => nodes.setSchedulable(request)),
    setNodeZone: calls.change((request) => nodes.setZone(request)),
    listKept: calls.unary(() => kept.list()),
    restoreKept: calls.change((request, signal) => kept.restore(request, signal)),
    removeKept: calls.unary((request) => kept.remove(request)),
    setKeep: calls.change((request) => kept.setKeep(request)),
    createCheckpoint: calls.change((request) => checkpoints.create(request)),
    listCheckpoints: calls.unary((request) => checkpoints.list(request)),
    restoreCheckpoint: calls.change((request) => checkpoints.restore(request)),
    removeCheckpoint: calls.change((request) => checkpoints.remove(request)),
    setVerifyMoves: calls.change((request) => migrations.setVerifyMoves(request)),
    setDirectMoves: calls.change((request) => migrations.setDirectMoves(request)),
    setFailover: calls.change((request) => setFailover(scheduler, request)),
    removeNode: calls.change((request) => nodes.remove(request)),
    drain: calls.leaderStream((request, signal) => maintenance.drain(request, signal)),
    cancelDrain: calls.change((request) => maintenance.cancelDrain(request)),
    returnNode: calls.leaderStream((request, signal) => maintenance.returnNode(request, signal)),
    cancelReturn: calls.change((request) => maintenance.cancelReturn(request)),
    setNodeLabels: calls.change((request) => placement.setNodeLabels(request)),
    listProjects: calls.unary(() => placement.listProjects()),
    setProject: calls.change((request) => placement.setProject(request)),
    removeProject: calls.change((request) => placement.removeProject(request)),
    getPlacementDefault: calls.unary(() => placement.placementDefault()),
    setPlacementDefault: calls.change((request) => placement.setPlacementDefault(request)),
    getDefaultLimits: calls.unary(() => getDefaultLimits(scheduler)),
    setDefaultLimits: calls.change((request) => setDefaultLimits(scheduler, request)),
    events: calls.serverStream((request, signal) => nodes.events(request, signal)),
    // A dry run only reads, and what it reads must not be stale.
    applyServices: (call, callback) => (call.request.dryRun ? planned : applied)(call, callback),
    listServices: calls.unary(() => services.list()),
    inspectService: calls.unary((request) => services.inspect(request)),
    watchService: calls.leaderStream((request, signal) => services.watch(request, signal)),
    scaleService: calls.change((request) => services.scale(request)),
    rollBackService: calls.change((request) => services.rollBack(request)),
    removeService: calls.change((request) => services.remove(request)),
  };
}

const balanceHandlers = (calls: Calls, balance: BalanceService): Partial<GodwitServer> => ({
  balanceStatus: calls.unary(() => balance.status()),
  setBalance: calls.unary((request) => balance.set(request)),
  planBalance: calls.unary(() => balance.plan()),
  runBalance: calls.unary(() => balance.run()),
  listStats: calls.unary((request) => balance.stats(request)),
});

const volumeHandlers = (calls: Calls, volumes: VolumeService): Partial<GodwitServer> => ({
  createVolume: calls.change((request) => volumes.create(request)),
  importVolume: calls.clientStream((requests, signal) => volumes.import(requests, signal)),
  exportVolume: calls.bulkStream((request) => volumes.export(request)),
  listVolumes: calls.unary(() => volumes.list()),
  inspectVolume: calls.unary(({ name }) => volumes.inspect(name)),
  moveVolume: calls.change((request) => volumes.move(request)),
  updateVolume: calls.change((request) => volumes.update(request)),
  removeVolume: calls.change((request) => volumes.remove(request)),
  createVolumeSnapshot: calls.change((request) => volumes.changeSnapshot("take", request)),
  restoreVolumeSnapshot: calls.change((request) => volumes.changeSnapshot("restore", request)),
  removeVolumeSnapshot: calls.change((request) => volumes.changeSnapshot("drop", request)),
});

const networkHandlers = (calls: Calls, networks: NetworkService): Partial<GodwitServer> => ({
  createNetwork: calls.change((request) => networks.create(request)),
  listNetworks: calls.unary(async () => networks.list()),
  inspectNetwork: calls.unary(async ({ name }) => networks.inspect(name, { byPrefix: true })),
  removeNetwork: calls.change((request) => networks.remove(request)),
  setConnectivity: calls.change((request) => networks.set(request)),
});

const accessHandlers = (calls: Calls, access: AccessService): Partial<GodwitServer> => ({
  whoAmI: calls.glance(() => access.whoAmI()),
  createToken: calls.change((request) => access.createToken(request)),
  setAccess: calls.change((request) => access.set(request)),
  removeAccess: calls.change((request) => access.remove(request)),
  listAccess: calls.unary(() => access.list()),
  audit: calls.serverStream((request, signal) => access.audit(request, signal)),
});

const secretHandlers = (calls: Calls, secrets: SecretService): Partial<GodwitServer> => ({
  setSecret: calls.change((request) => secrets.set(request)),
  listSecrets: calls.unary((request) => secrets.list(request)),
  readConfig: calls.unary((request) => secrets.readConfig(request)),
  removeSecret: calls.change((request) => secrets.remove(request)),
});

const NOTHING = (): object => ({});

const snapshotHandlers = (calls: Calls, snapshots: SnapshotService): Partial<GodwitServer> => ({
  createSnapshot: calls.leaderStream((request, signal) => snapshots.create(request, signal)),
  listSnapshots: calls.unary(async ({ container }) => ({ snapshots: snapshots.list(container) })),
  restoreSnapshot: calls.change((request) => snapshots.restore(request).then(NOTHING)),
  removeSnapshot: calls.change((request) => snapshots.remove(request).then(NOTHING)),
  copySnapshot: calls.leaderStream(async function* (request, signal) {
    yield await snapshots.copy(request, signal);
  }),
});

const backupHandlers = (calls: Calls, backups: BackupService): Partial<GodwitServer> => ({
  saveDefinitions: calls.change((_, signal) => backups.definitions.save(signal)),
  listDefinitions: calls.unary(async (_, signal) => ({
    definitions: await backups.definitions.list(signal),
  })),
  restoreDefinitions: calls.leaderStream(({ id }, signal) => backups.definitions.restore(id, signal)),
  removeDefinitions: calls.unary(({ id }, signal) => backups.definitions.remove(id, signal).then(NOTHING)),
  initBackups: calls.unary((_, signal) => backups.init(signal).then(NOTHING)),
  createBackup: calls.leaderStream(({ container }, signal) => backups.create(container, signal)),
  listBackups: calls.unary((request, signal) => backups.list(request, signal)),
  verifyBackups: calls.leaderStream((request, signal) => backups.verify(request, signal)),
  scheduleVerification: calls.change(({ everySeconds }) =>
    backups.scheduleVerification(everySeconds).then(NOTHING),
  ),
  restoreBackup: calls.leaderStream((request, signal) => backups.restore(request, signal)),
  readBackup: calls.bulkStream((request, signal) => backups.read(request, signal)),
  removeBackup: calls.unary(({ id }, signal) => backups.remove(id, signal)),
});
