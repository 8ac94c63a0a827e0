/** Runs the scheduler and the public API in one process: `services/api/main.ts --config FILE`. */

import { mkdir, readFile } from "node:fs/promises";
import { flushCompileCache } from "node:module";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";
import { pino, type Logger } from "pino";
import type { NatsConnection } from "@nats-io/transport-node";
import { VERSION } from "../../shared/daemon/version.ts";
import { GodwitError } from "../../shared/error.ts";
import { logDestination } from "../../shared/daemon/log-destination.ts";
import { loadSystemAuthorities } from "../../shared/net/outbound.ts";
import { ExpiryAlarm } from "../../shared/net/expiry-alarm.ts";
import { isStolen, startScheduler, type Scheduler } from "../../scheduler/mod.ts";
import { CertificateWatch } from "./certificate-watch.ts";
import { parseConfig, type ApiConfig } from "./config.ts";
import type { Counted } from "./monitoring/counted.ts";
import { LayerStore } from "./image/layer-store.ts";
import { servePieces, isServedBy } from "./image/serve-pieces.ts";
import { disksOf } from "./disks.ts";
import { HostService } from "./membership/host-service.ts";
import { serveJoins } from "./membership/join-server.ts";
import { serveNatsGate } from "./membership/nats-gate.ts";
import { connectNats, natsSettings, watchNats } from "./nats.ts";
import { PowerCommands } from "./power-commands.ts";
import { startApi } from "./server.ts";
import { oneLine } from "./status.ts";

const EXIT_FAILED = 1;
const EXIT_USAGE = 2;
const RETRY_MS = 2_000;
/** Where deploy/nats/cluster.conf puts the store, if there is a nats-server on this machine. */
const NATS_STORE = "/var/lib/godwit-nats";

async function run(config: ApiConfig, root: Logger, logger: Logger, stop: AbortSignal): Promise<void> {
  await mkdir(config.dataDir, { recursive: true, mode: 0o700 });
  // These parts are loaded only if they are configured, because their libraries delay every start.
  const isMonitored = (config.metricsListen ?? config.hooks ?? config.tracesUrl) !== undefined;
  const monitoring = isMonitored
    ? new (await import("./monitoring/monitoring.ts")).Monitoring(config)
    : undefined;
  const provider = config.oidc && new (await import("./access/provider.ts")).Provider(config.oidc);
  using _keys = await provider?.keys.keepIn(`${config.dataDir}/provider-keys.json`, (err) =>
    logger.warn({ err }, "cannot refresh the keys of the login provider"),
  );
  if ((config.oidc ?? config.hooks ?? config.tracesUrl) !== undefined) loadSystemAuthorities();
  const connection = await connectNats(config, logger, stop);
  try {
    using certificates = new CertificateWatch(config);
    await using scheduler = await untilAvailable("the scheduler", logger, stop, () =>
      startingScheduler(
        config,
        connection,
        certificates,
        root.child({ part: "scheduler" }),
        monitoring?.counted,
      ),
    );
    const layers = await untilAvailable("the image store", logger, stop, () =>
      LayerStore.open(connection, config.replicas),
    );
    using _ = servePieces(
      connection,
      layers,
      logger,
      (node) => isStolen(scheduler.state(), node),
      (node) => isServedBy(node, scheduler.id, scheduler.schedulers()),
    );
    using joining = new DisposableStack();
    const hosts = config.join && new HostService(scheduler, config.join);
    if (hosts !== undefined && config.join !== undefined && config.tls !== undefined) {
      const seed = (await readFile(config.join.issuerSeedFile, "utf8")).trim();
      joining.use(serveNatsGate(connection, seed, () => scheduler.state(), logger));
      joining.use(await serveJoins(hosts, config.join, config.tls, logger));
    }
    await using api = await startApi({
      hosts,
      scheduler,
      connection,
      layers,
      logger,
      listen: config.listen,
      ...(config.tls === undefined ? {} : { tls: config.tls }),
      ...(config.backup === undefined ? {} : { backup: config.backup }),
      dataDir: config.dataDir,
      maxImageBytes: config.maxImageBytes,
      version: VERSION,
      provider,
      sealKey: config.sealKey,
      audit: config.audit,
      onCall: monitoring?.counted.onCall,
      onLimited: monitoring?.counted.onLimited,
    });
    let isConnected = true;
    const sources = { scheduler, isConnected: () => isConnected, disks: () => ownDisks(config) };
    await using _monitored = await monitoring?.start(sources, logger);
    await using _page =
      config.webListen && (await (await import("./web-ui.ts")).startWebUi(config, api.addresses, logger));
    flushCompileCache();
    using alarm = new ExpiryAlarm(config, (message) => logger.error(message));
    const watching = watchNats(connection, logger, (connected) => {
      api.setServing((isConnected = connected));
      alarm.setConnected(connected);
    });
    const { promise: stopped, resolve } = Promise.withResolvers<void>();
    if (stop.aborted) resolve();
    stop.addEventListener("abort", () => resolve(), { once: true });
    await Promise.race([stopped, watching]);
    if (!stop.aborted) throw new GodwitError("unavailable", "the connection to NATS was closed for good");
    logger.info("stopping");
  } finally {
    await connection.close();
  }
}

const ownDisks = ({ dataDir }: ApiConfig) =>
  disksOf([dataDir, process.env["GODWIT_NATS_STORE"] ?? NATS_STORE]);

async function startingScheduler(
  config: ApiConfig,
  connection: NatsConnection,
  certificates: CertificateWatch,
  logger: Logger,
  counted: Counted | undefined,
): Promise<Scheduler> {
  const { advertise, leaderLeaseMs, schedulerId: id, replicas, leaseMs, snapshotEvery } = config;
  return startScheduler({
    connection,
    settings: await natsSettings(config),
    id,
    logger,
    replicas,
    leaseMs,
    ...(leaderLeaseMs === undefined ? {} : { leaderLeaseMs }),
    addresses: advertise,
    version: VERSION,
    disks: () => ownDisks(config),
    expiries: certificates.expiries,
    power: config.power && new PowerCommands(config.power),
    ...(counted === undefined ? {} : { onAppended: counted.onAppended }),
    snapshotEvery,
  });
}

/** Tries a start until it succeeds. NATS may be up before JetStream answers, and may go away again at any moment. */
async function untilAvailable<T>(
  what: string,
  logger: Logger,
  stop: AbortSignal,
  start: () => Promise<T>,
): Promise<T> {
  for (;;) {
    try {
      return await start();
    } catch (error) {
      const failure = GodwitError.from(error);
      if (!failure.retryable || stop.aborted) throw failure;
      logger.error(`${what} cannot start yet (${oneLine(failure.message)}); retrying`);
    }
    await delay(RETRY_MS, undefined, { signal: stop });
  }
}

async function readConfig(argv: string[]): Promise<ApiConfig> {
  const { values } = parseArgs({ args: argv, options: { config: { type: "string" } }, strict: true });
  if (values.config === undefined)
    throw new GodwitError("invalid", "usage: services/api/main.ts --config FILE");
  try {
    return parseConfig(await readFile(values.config, "utf8"));
  } catch (error) {
    const { message } = GodwitError.from(error);
    throw new GodwitError("invalid", `invalid configuration ${values.config}: ${message}`, {
      cause: error,
    });
  }
}

// The socket, spool files and folders must be private.
process.umask(0o077);
const stop = new AbortController();
for (const name of ["SIGTERM", "SIGINT"] as const) {
  process.once(name, () => stop.abort(new GodwitError("cancelled", `stopped by ${name}`)));
}
try {
  const config = await readConfig(process.argv.slice(2));
  const root = pino({ level: config.logLevel, base: null }, logDestination());
  const logger = root.child({ part: "api" });
  try {
    await run(config, root, logger, stop.signal);
  } catch (error) {
    const failure = GodwitError.from(error);
    if (!stop.signal.aborted) {
      logger.fatal({ err: error }, oneLine(failure.message));
      process.exitCode = failure.code === "invalid" ? EXIT_USAGE : EXIT_FAILED;
    }
  }
} catch (error) {
  process.stderr.write(`godwit api: ${oneLine(GodwitError.from(error).message)}\n`);
  process.exitCode = EXIT_USAGE;
}
