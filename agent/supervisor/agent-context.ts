/** The host's services and settings that the agent's parts share. */

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import type { Platform } from "../../proto/gen/godwit/v1/spec.ts";
import type { AgentConfig, CrowdTools } from "../config.ts";
import type { CheckpointStore } from "../checkpoints/store.ts";
import type { CgroupTree } from "../runtime/container/cgroup.ts";
import type { Runc } from "../runtime/container/runc.ts";
import type { ExecService } from "../sessions/exec/exec-service.ts";
import type { CostBook } from "../migration/forecast/cost-book.ts";
import type { PageCache } from "../migration/page-cache/page-cache.ts";
import type { KeptStore } from "../runtime/kept/kept-store.ts";
import type { ImageStore } from "../runtime/image/mod.ts";
import type { LeaseKeeper } from "../fence/keeper.ts";
import type { HostNetwork } from "../runtime/network/host-network.ts";
import type { ShimClient } from "../shim/client.ts";
import type { Blackouts } from "../migration/blackouts.ts";
import type { ConcurrencyLimit } from "../../shared/async/concurrency-limit.ts";
import type { StreamIdentity } from "../stream/identity.ts";
import type { StreamHost } from "../stream/stream-host.ts";
import type { VolumeStore } from "../volumes/volume-store.ts";
import type { WriteTracking } from "../memory/tracking/support.ts";

/** Everything on this host that its containers use. */
export interface AgentContext {
  readonly config: AgentConfig;
  readonly connection: NatsConnection;
  /** Streams to other hosts do not use `connection`, so that orders and reports never wait behind them. */
  readonly streams: StreamHost;
  readonly logger: Logger;
  readonly runc: Runc;
  readonly criuPath: string;
  readonly criuVersion: string;
  /** Path of the library built from agent/c/criu/corrections.c; undefined if it is not built. */
  readonly criuCorrections: string | undefined;
  /** Path of the library built from agent/c/criu/namespaces.c; undefined if it is not built. */
  readonly criuNamespaces: string | undefined;
  /** Path of the program built from agent/c/sockets/sockets.c; undefined if it is not built. */
  readonly socketsProgram: string | undefined;
  /** The same for agent/c/segments/segments.c. */
  readonly segmentsProgram: string | undefined;
  readonly crowdTools: CrowdTools | undefined;
  /** Path of the program built from agent/c/platform/bind.c; undefined if it is not built. */
  readonly bindProgram: string | undefined;
  readonly platform: Platform;
  /** How this host finds the memory that a container writes while it is copied. */
  readonly writeTracking: WriteTracking;
  readonly cgroups: CgroupTree;
  /** Keeps this host's lease, and freezes all its containers when the lease ends. */
  readonly fence: LeaseKeeper;
  readonly images: ImageStore;
  /** Memory pages kept after a container moved away, so that a move back sends less. */
  readonly pageCache: PageCache;
  /** Files of containers that were replaced by a copy on another host, kept for some days. */
  readonly kept: KeptStore;
  readonly volumes: VolumeStore;
  /** Checkpoints of other nodes' containers. */
  readonly checkpoints: CheckpointStore;
  readonly shim: ShimClient;
  /** Key pair with which this node proves its identity to the others. */
  readonly identity: StreamIdentity;
  readonly network: HostNetwork;
  readonly costs: CostBook;
  /** Limits concurrent copies and freezes on this host. */
  readonly limits: { readonly copies: ConcurrencyLimit; readonly freezes: ConcurrencyLimit };
  readonly blackouts: Blackouts;
  /** Runs commands in containers, and ends them before a freeze; see ExecService. Throws until it has started. */
  readonly exec: () => Pick<ExecService, "quiesce" | "admit" | "pause" | "isBusy" | "visit" | "command">;
}
