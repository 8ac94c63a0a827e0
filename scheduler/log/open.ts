/** Opens the scheduler's streams and stores in JetStream, and rebuilds the state from them. */

import { setTimeout as delay } from "node:timers/promises";
import type { NatsConnection, NodeConnectionOptions } from "@nats-io/transport-node";
import type { Logger } from "pino";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { SNAPSHOT_STORE } from "../../proto/contract/subjects.ts";
import { EventLog, type EventStore } from "./event-log.ts";
import { JetStreamLog } from "./jetstream-log.ts";
import type { LogStore } from "./log-store.ts";
import type { Replica, ReplicaStart } from "./replica.ts";
import { keepReplicas } from "./replicas.ts";
import { newestStart, restoreReplica } from "./restore.ts";
import type { MakeSnapshot } from "./snapshot-making.ts";
import { snapshotThread } from "./snapshot-thread.ts";
import { SnapshotStore } from "./snapshots.ts";

const OPEN_DEADLINE_MS = 20_000;
const RETRY_MS = 200;

export interface OpenedLog {
  readonly log: LogStore & Pick<JetStreamLog, "onForeignAppend" | "servers">;
  readonly snapshots: Pick<SnapshotStore, "save">;
  readonly makeSnapshot: MakeSnapshot;
  readonly events: EventStore;
  /** The state as of the newest snapshot; the log's later entries have still to be applied. */
  readonly replica: Replica;
  /** Loads the newest intact snapshot and checks it against the log. */
  readonly reload: () => Promise<ReplicaStart | undefined>;
}

/**
 * Repeats `open` until it succeeds, because nats-server accepts connections before JetStream has recovered
 * its streams.
 */
const whenReady = async <T>(open: () => Promise<T>, logger: Logger): Promise<T> => {
  const startedMs = performance.now();
  for (let failures = 0; ; failures += 1) {
    try {
      return await open();
    } catch (error) {
      if (error instanceof GodwitError && error.code !== "unavailable") throw error;
      if (performance.now() - startedMs > OPEN_DEADLINE_MS)
        throw new GodwitError(
          "unavailable",
          `JetStream does not answer (${messageOf(error)}): is nats-server running, with jetstream enabled?`,
          { cause: error },
        );
      if (failures === 0) logger.warn({ err: error }, "JetStream is not ready; trying again");
      await delay(RETRY_MS);
    }
  }
};

export const openLog = async (
  connection: NatsConnection,
  options: {
    readonly replicas: number;
    readonly writer: string;
    readonly logger: Logger;
    /** The options that `connection` was made with. */
    readonly settings: NodeConnectionOptions;
  },
): Promise<OpenedLog> => {
  const { logger, replicas, settings, writer } = options;
  return whenReady(async () => {
    const log = await JetStreamLog.open(connection, { replicas, writer });
    const snapshots = await SnapshotStore.open(connection, replicas, logger);
    await keepReplicas(connection, `OBJ_${SNAPSHOT_STORE}`, replicas);
    const reload = (): Promise<ReplicaStart | undefined> => newestStart(log, snapshots);
    const replica = await restoreReplica(log, snapshots);
    const events = await EventLog.open(connection, replicas, logger);
    const inThread = snapshotThread({ settings, replicas }, logger);
    const makeSnapshot: MakeSnapshot = async (sequence, signal) => {
      await events.flush(sequence, signal);
      return await inThread(sequence, signal);
    };
    return { log, snapshots, makeSnapshot, events, replica, reload };
  }, logger);
};
