/** The agent apart from the host's lease: it runs containers, moves them, and reports them. */

import { flushCompileCache } from "node:module";

import { GodwitError } from "../shared/error.ts";
import { CONTAINERS_CGROUP } from "./runtime/container/paths.ts";
import type { ExecService } from "./sessions/exec/exec-service.ts";
import { pruneImages } from "./runtime/image/pruner.ts";
import { describeNode } from "./supervisor/node/host-info.ts";
import { migrateDataFolder } from "./migrate/data-folder.ts";
import { connectToNats } from "./nats/connection.ts";
import { HostLeaving } from "./leaving/host-leaving.ts";
import { memoFile } from "./leaving/memo-file.ts";
import { LeavingQuestions } from "./leaving/questions.ts";
import { serveSocket } from "../proto/contract/leaving-socket.ts";
import { GoingDown } from "./supervisor/node/going-down.ts";
import { retiredIncarnationOf, retireIncarnation } from "./supervisor/node/incarnation.ts";
import { Node } from "./supervisor/node/node.ts";
import { returnMemoryAfterMoves } from "./supervisor/memory-return.ts";
import { Reporter } from "./supervisor/node/reporter.ts";
import { Replication } from "./volumes/replication.ts";
import { type Beginnings, openHost, warnOfLacks } from "./supervisor/node/open-host.ts";
import { serveCommands, serveQuestions } from "./supervisor/node/requests.ts";
import { removeEmptyFolders } from "./runtime/container/record-store.ts";
import { hearComingImages } from "./runtime/image/coming.ts";
import { prefetchImages } from "./runtime/image/prefetch.ts";

export async function runAgent(beginnings: Beginnings): Promise<void> {
  const { config, fence, identity, incarnation, logger, stop } = beginnings;
  await migrateDataFolder(config, logger, stop.signal);
  await using stack = new AsyncDisposableStack();
  const connection = await connectToNats(config, "agent", logger);
  // Drain first, so that the last messages of the services still go out.
  // That fails if the servers are gone, and the connection would then keep the agent alive.
  stack.defer(() => (connection.isClosed() ? undefined : connection.drain().catch(() => connection.close())));
  void connection.closed().then((error) => {
    if (stop.signal.aborted) return;
    // The client reconnects by itself, so this should never happen. The shim starts another agent, which
    // connects again.
    logger.error({ err: error }, "the connection to NATS has ended for good: the agent starts again");
    process.exitCode = 1;
    stop.abort();
  });
  let exec: ExecService | undefined;
  let wakeReporter = (): void => undefined;
  const startedExec = (): ExecService => {
    if (exec === undefined) throw new GodwitError("unavailable", "the agent is still starting");
    return exec;
  };
  const host = await openHost(
    beginnings,
    connection,
    { changed: () => wakeReporter(), exec: startedExec },
    stack,
  );
  warnOfLacks(host);
  const info = await describeNode(host);
  const reporter = new Reporter(host, info, incarnation, retiredIncarnationOf(config.stateDir));
  wakeReporter = reporter.wake;
  fence.changed = reporter.wake;
  const node = new Node(host, info, reporter.wake);
  exec = stack.use(await serveCommands(host, node, stop.signal));
  host.volumes.whileStill = (volumes, work, except) => node.whileStill(volumes, work, except);
  await serveQuestions(host, node, stop.signal, stack);
  stack.use(returnMemoryAfterMoves(() => host.blackouts.isAnyUnderWay || node.migrationReports().length > 0));
  stack.use(new Replication(host));
  removeEmptyFolders(config, logger);
  let isShuttingDown = false;
  // This runs when the node has ended its last step, so nothing can start a container any more.
  stack.defer(() => {
    if (isShuttingDown && !host.cgroups.container(CONTAINERS_CGROUP).isPopulated)
      retireIncarnation(config.stateDir, incarnation);
  });
  node.start();
  stack.use(node);
  const ofReplicas = () => host.volumes.all.flatMap(({ order }) => order.images);
  const ofContainers = () => [...node.containers].flatMap(({ record }) => record?.image ?? []);
  const coming = stack.use(hearComingImages(connection, config.node, logger));
  const ahead = () => [...coming.list(), ...ofReplicas()];
  stack.use(prefetchImages(host.images, ahead, logger));
  stack.use(pruneImages(host.images, () => [...ofContainers(), ...ahead()], logger));
  const containers = new GoingDown(host, node);
  const memo = memoFile(config.stateDir, logger);
  const leaving = stack.use(
    new HostLeaving({ incarnation, containers, memo, changed: reporter.wake, logger }),
  );
  const items = () => containers.items();
  const questions = stack.use(new LeavingQuestions({ node: config.node, connection, leaving, items }));
  stack.use(await serveSocket(config.stateDir, questions.answer));
  reporter.start(node, leaving);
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
  isShuttingDown = leaving.isShuttingDown;
  logger.info("the agent stops; its containers go on");
}
