/** Program of the thread that makes one snapshot; see snapshot-thread.ts. */

import { setPriority } from "node:os";
import { parentPort, workerData } from "node:worker_threads";
import { connect } from "@nats-io/transport-node";
import { GodwitError } from "../../shared/error.ts";
import { JetStreamLog } from "./jetstream-log.ts";
import { makeSnapshot } from "./snapshot-making.ts";
import type { FromSnapshotThread, SnapshotThreadOptions } from "./snapshot-thread.ts";
import { SnapshotStore } from "./snapshots.ts";

/** Lowers the thread's priority, as nobody waits for a snapshot. On Linux the value applies to this thread only. */
const NICE = 10;

const port = parentPort;
if (port === null) throw new Error("snapshot-program.ts must run in a worker thread");
const send = (message: FromSnapshotThread): void => port.postMessage(message);
const warn = (fields: { readonly snapshot: string; readonly err: Error }, text: string): void =>
  send({ kind: "warning", fields: { snapshot: fields.snapshot, reason: fields.err.message }, text });

const { replicas, sequence, settings } = workerData as SnapshotThreadOptions & { readonly sequence: number };
setPriority(NICE);
try {
  const connection = await connect(settings);
  try {
    const log = await JetStreamLog.open(connection, { replicas, writer: "snapshot" });
    const snapshots = await SnapshotStore.open(connection, replicas, { warn });
    send({ kind: "saved", saved: await makeSnapshot(log, snapshots, sequence) });
  } finally {
    await connection.close();
  }
} catch (error) {
  const { code, message } = GodwitError.from(error, "unavailable");
  send({ kind: "failed", code, message });
}
