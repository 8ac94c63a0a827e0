/** Opens the stores, tools and connections of this host that its containers use. */

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { criuVersion } from "../../criu/criu.ts";
import { type AgentConfig } from "../../config.ts";
import { CheckpointStore } from "../../checkpoints/store.ts";
import { CgroupTree } from "../../runtime/container/cgroup.ts";
import { reserveForHost } from "../../runtime/container/host-reserve.ts";
import { Runc } from "../../runtime/container/runc.ts";
import { CostBook } from "../../migration/forecast/cost-book.ts";
import { emptyTrash } from "../../runtime/trash.ts";
import type { AgentContext } from "../agent-context.ts";
import { HeldMemory } from "../../migration/held-memory/held-memory.ts";
import { KeptStore } from "../../runtime/kept/kept-store.ts";
import { openImageStore } from "../../runtime/image/mod.ts";
import type { LeaseKeeper } from "../../fence/keeper.ts";
import { Blackouts } from "../../migration/blackouts.ts";
import { ConcurrencyLimit } from "../../../shared/async/concurrency-limit.ts";
import { natsAccessFor } from "../../nats/connection.ts";
import { hostPressure } from "../pressure.ts";
import { measurePlatform } from "../../runtime/platform.ts";
import { HostNetwork } from "../../runtime/network/host-network.ts";
import { ShimClient } from "../../shim/client.ts";
import type { StreamIdentity } from "../../stream/identity.ts";
import { StreamHost } from "../../stream/stream-host.ts";
import { VolumeStore } from "../../volumes/volume-store.ts";
import { detectWriteTracking } from "../../memory/tracking/support.ts";
import { PORTS } from "../../../proto/contract/ports.ts";
import { SparePager } from "../../pager/spare-pager.ts";
import { isKnownCriu } from "../../../proto/contract/criu-release.ts";
import { SHORTCUTS } from "../../criu/changes.ts";
import { checkpointFault } from "../../migration/self-test/fitness.ts";
import { TenantLimit } from "../../../shared/async/tenant-limit.ts";
import { findOwnProgram, findProgram } from "../../../shared/programs/installed.ts";

/**
 * Largest number of containers copied at once: each copy has up to 20 MB of buffers, and all share one event loop.
 */
const COPIES_AT_A_TIME = 8;
/** The copy or the wake of an isolated container keeps those of other projects waiting for this long at most. */
const TENANTS_TURN_MS = 10_000;
/**
 * A host freezes one container at a time: CRIU and the agent take as long for two in parallel as for two in sequence,
 * and both blackouts would last that long. After this timeout a container is frozen out of turn, since the one ahead of
 * it may be waiting for a dead host, or be frozen for its whole copy.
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

/** Callbacks into parts of the agent that start later. */
interface Later extends Pick<AgentContext, "exec"> {
  /** Tells the reporter that something has changed. */
  readonly changed: () => void;
}

export async function openHost(
  { config, fence, identity, logger, stop }: Beginnings,
  connection: NatsConnection,
  { changed, exec }: Later,
  stack: AsyncDisposableStack,
): Promise<AgentContext> {
  const nats = natsAccessFor(connection, config, logger);
  const streams = stack.use(
    new StreamHost({ nats, address: config.underlayAddress, directPort: PORTS.direct, logger }),
  );
  const shim = stack.use(await ShimClient.connect(`${config.stateDir}/shim.sock`, stop.signal));
  const criuPath = config.criuPath ?? findProgram("criu");
  const runc = new Runc(config.runcPath ?? findProgram("runc"), `${config.stateDir}/runc`);
  const cgroups = CgroupTree.detect();
  reserveForHost(cgroups, config, logger);
  void emptyTrash(config.dataDir, logger);
  const blackouts = new Blackouts();
  const version = await criuVersion(criuPath);
  return {
    config: isKnownCriu(version) ? config : { ...config, withoutShortcuts: SHORTCUTS },
    connection,
    streams,
    logger,
    runc,
    criuPath,
    criuVersion: version,
    criuFault: await checkpointFault(criuPath, version),
    socketsProgram: findOwnProgram("sockets"),
    segmentsProgram: findOwnProgram("segments"),
    crowdProgram: findOwnProgram("crowd"),
    bindProgram: findOwnProgram("bind"),
    platform: await measurePlatform(findOwnProgram("xsave")),
    writeTracking: detectWriteTracking(config.writeTracking),
    cgroups,
    fence,
    images: await openImageStore({
      dir: `${config.dataDir}/images`,
      connection,
      node: config.node,
      logger,
    }),
    heldMemory: stack.use(await HeldMemory.open({ folder: `${config.dataDir}/held-memory`, logger })),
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
        changed,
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
        changed,
        shouldChoresWait: () => blackouts.shouldChoresWait(),
      }),
    ),
    blackouts,
    costs: CostBook.open(`${config.dataDir}/move-costs.json`, logger),
    limits: {
      copies: new TenantLimit(COPIES_AT_A_TIME, TENANTS_TURN_MS),
      freezes: new ConcurrencyLimit(1, STANDSTILL_PATIENCE_MS),
    },
    sparePager: stack.use(new SparePager()),
    wakeLimits: {
      wakes: new TenantLimit(COPIES_AT_A_TIME, TENANTS_TURN_MS),
      preparations: new ConcurrencyLimit(1),
    },
    exec,
  };
}

export function warnOfLacks(host: AgentContext): void {
  const { bindProgram, cgroups, criuFault, crowdProgram, logger, platform, segmentsProgram, socketsProgram } =
    host;
  const need = (isBuilt: unknown, source: string, loss: string): void => {
    if (!isBuilt) logger.warn(`agent/c/${source} is not built here: run deploy/setup.sh, or ${loss}`);
  };
  if (criuFault !== "")
    logger.error(`no container can be moved live, checkpointed or put to sleep: ${criuFault}`);
  need(segmentsProgram, "segments/segments.c", "shared memory is sent in the freeze");
  need(crowdProgram, "crowd", "many threads, processes and connections move slowly");
  need(findOwnProgram("relay"), "relay", "no container that a client attaches to can run here");
  need(socketsProgram, "sockets/sockets.c", "sockets lose settings and multicast groups in moves");
  need(
    bindProgram && platform.xsaveBytes > 0,
    "platform",
    "containers get no boot id of their own, and moves compare CPUs by their flags alone",
  );
  if (hostPressure(cgroups.v2Root) === undefined)
    logger.warn(
      "this kernel does not measure pressure (PSI: CONFIG_PSI, and psi=1 at boot); placements go by load alone",
    );
}
