/** The volume code declares here which parts of its host it uses. */

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import type { AgentConfig } from "../config.ts";
import type { StreamIdentity } from "../stream/identity.ts";
import type { StreamHost } from "../stream/stream-host.ts";
import type { VolumeStore } from "./volume-store.ts";

export interface VolumeHost {
  readonly config: AgentConfig;
  readonly connection: NatsConnection;
  /** Streams to other hosts do not use `connection`, so that orders and reports never wait behind them. */
  readonly streams: StreamHost;
  /** Key pair with which this node proves its identity to the others. */
  readonly identity: StreamIdentity;
  readonly logger: Logger;
  readonly volumes: VolumeStore;
}
