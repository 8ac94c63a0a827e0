/**
 * Copies the cluster's streams to files and back, with JetStream's own snapshots. They keep every sequence number, and
 * can be restored with another number of replicas.
 */

import { createReadStream, existsSync, writeFileSync } from "node:fs";
import { open, writeFile } from "node:fs/promises";

import { jetstreamManager, type StreamInfo } from "@nats-io/jetstream";
import { connect, createInbox, type NatsConnection } from "@nats-io/transport-node";

import { SCHEDULER_USER } from "../../../proto/contract/nats-rights.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import { IMAGE_STREAM } from "../../../proto/contract/image-pieces.ts";
import { isNobody } from "../../../shared/net/nats-errors.ts";
import {
  AUDIT_HOLD_SUBJECT,
  AUDIT_STREAM,
  EVENT_STREAM,
  JOB_OUTPUT_STREAM,
  LOG_STREAM,
  SCHEDULER_INBOX,
  SNAPSHOT_STORE,
} from "../../../proto/contract/subjects.ts";
import { patiently } from "../control-client.ts";
import { pairOf, readJson } from "../files.ts";
import { addressesOf, natsUrlOf } from "./config.ts";
import type { ControlPlane } from "./plane.ts";

const SNAPSHOT_STREAM = `OBJ_${SNAPSHOT_STORE}`;
/** While the cluster runs, the log must be copied after the streams derived from it, and before the images it names. */
const STREAMS = [EVENT_STREAM, SNAPSHOT_STREAM, LOG_STREAM, IMAGE_STREAM];
/** These streams are made for their first message, so a young cluster or its backup has none. */
const LATER_STREAMS = { [AUDIT_STREAM]: "the audit trail", [JOB_OUTPUT_STREAM]: "the output of jobs" };
const CHUNK_BYTES = 512 * 1024;
/** nats-server times out after a few seconds without an ack, and a slow machine needs that long for the default 8 MB. */
const WINDOW_BYTES = 256 * 1024;
const NO_FLOW_RESPONSE = 408;
/** An election takes seconds, and much longer on an emulated processor. */
const PATIENCE_MS = 300_000;
/** nats-server drops a request while nobody leads, so one that changes nothing is sent again after this long. */
const ANSWER_MS = 15_000;
/** Slowest expected throughput, in bytes per millisecond. The timeout for a stream is derived from it. */
const SLOWEST_BYTES = 2_000;

type Described = Pick<StreamInfo, "config" | "state">;

/** Turns a failure into one that `patiently` retries. */
const passing = (cause: unknown): never => {
  throw new GodwitError("unavailable", messageOf(cause), { cause });
};

/** Resolves when the plane's JetStream answers. */
export function connectToPlane(plane: ControlPlane): Promise<NatsConnection> {
  return patiently("nats-server does not answer: see 'journalctl -u nats-server'", PATIENCE_MS, async () => {
    const connection = await connect({
      servers: natsUrlOf(addressesOf(plane)).split(","),
      user: SCHEDULER_USER,
      pass: plane.secrets.password,
      inboxPrefix: SCHEDULER_INBOX,
      tls: { ...pairOf("control"), caFile: pairOf("ca").certFile, handshakeFirst: true },
      // A copy that continued after a reconnect would have a gap.
      reconnect: false,
      timeout: 10_000,
      pingInterval: 15_000,
    }).catch(passing);
    try {
      // This request is answered only once JetStream has elected a leader.
      await ask(connection, "$JS.API.STREAM.NAMES", "", 3_000);
      return connection;
    } catch (error) {
      await connection.close();
      return passing(error);
    }
  });
}

async function ask<T>(
  connection: NatsConnection,
  subject: string,
  body: string | Buffer,
  timeout = PATIENCE_MS,
): Promise<T> {
  const answer = await connection.request(subject, body, { timeout });
  const { error, ...rest } =
    answer.data.length === 0 ? {} : answer.json<{ error?: { description: string } }>();
  if (error !== undefined) throw new GodwitError("internal", `nats-server says: ${error.description}`);
  return rest as T;
}

/** Resolves when the stream has a leader and satisfies `isGood`. */
function infoOf(
  connection: NatsConnection,
  name: string,
  isGood: (info: StreamInfo) => boolean = () => true,
  withinMs = PATIENCE_MS,
): Promise<StreamInfo> {
  return patiently(`the stream ${name} is not complete on its servers`, withinMs, async () => {
    if (connection.isClosed()) throw new GodwitError("internal", "the connection to nats-server was lost");
    const { streams } = await jetstreamManager(connection, { checkAPI: false, timeout: 3_000 });
    const info = await streams.info(name).catch(passing);
    return (info.config.num_replicas === 1 || info.cluster?.leader) && isGood(info) ? info : undefined;
  });
}

async function save(connection: NatsConnection, name: string, folder: string): Promise<Described> {
  await infoOf(connection, name);
  const inbox = createInbox(SCHEDULER_INBOX);
  const chunks = connection.subscribe(inbox);
  const silence = setTimeout(() => chunks.unsubscribe(), PATIENCE_MS);
  try {
    const request = JSON.stringify({
      deliver_subject: inbox,
      no_consumers: true,
      chunk_size: WINDOW_BYTES / 4,
      window_size: WINDOW_BYTES,
    });
    const subject = `$JS.API.STREAM.SNAPSHOT.${name}`;
    const { config, state } = await ask<Described>(connection, subject, request, ANSWER_MS).catch(passing);
    await using file = await open(`${folder}/${name}.data`, "w", 0o600);
    for await (const chunk of chunks) {
      silence.refresh();
      if (chunk.data.length > 0) {
        // Write synchronously: the ack must not wait for the event loop, which would read more chunks first.
        writeFileSync(file.fd, chunk.data);
        chunk.respond();
        continue;
      }
      const { code = 0, description = "" } = chunk.headers ?? {};
      if (code >= 300)
        throw new GodwitError(
          code === NO_FLOW_RESPONSE ? "unavailable" : "internal",
          `nats-server could not read ${name}: ${description}`,
        );
      await writeFile(`${folder}/${name}.json`, JSON.stringify({ config, state }), { mode: 0o600 });
      return { config, state };
    }
    const why = connection.isClosed()
      ? messageOf((await connection.closed()) ?? "the connection was closed")
      : "it was silent";
    throw new GodwitError("internal", `nats-server stopped sending the stream ${name}: ${why}`);
  } finally {
    clearTimeout(silence);
    chunks.unsubscribe();
  }
}

/** Writes two files for each stream. The files are consistent with each other even while the cluster runs. */
export async function saveStreams(connection: NatsConnection, folder: string): Promise<void> {
  // Answering here keeps the leader from deleting segments of the audit trail, which the copy of the log may still name.
  const hold = connection.subscribe(AUDIT_HOLD_SUBJECT, {
    callback: (_, question) => void question.respond(),
  });
  try {
    await saveLog(connection, folder);
    const { streams } = await patiently("nats-server does not list its streams", PATIENCE_MS, () =>
      ask<{ streams: string[] | null }>(connection, "$JS.API.STREAM.NAMES", "", ANSWER_MS).catch(passing),
    );
    for (const [name, what] of Object.entries(LATER_STREAMS))
      if (streams?.includes(name))
        await patiently(`this machine is too busy to copy ${what}`, PATIENCE_MS, () =>
          save(connection, name, folder),
        );
  } finally {
    hold.unsubscribe();
  }
  await patiently("this machine is too busy to copy the images", PATIENCE_MS, () =>
    save(connection, IMAGE_STREAM, folder),
  );
}

async function saveLog(connection: NatsConnection, folder: string): Promise<void> {
  await patiently("the cluster takes snapshots faster than its log is copied", PATIENCE_MS, async () => {
    await save(connection, EVENT_STREAM, folder);
    const { state } = await save(connection, SNAPSHOT_STREAM, folder);
    await save(connection, LOG_STREAM, folder);
    // Retry if a log snapshot was taken meanwhile, because the log is trimmed after each.
    return (await infoOf(connection, SNAPSHOT_STREAM)).state.last_seq === state.last_seq || undefined;
  });
}

async function load(
  connection: NatsConnection,
  name: string,
  folder: string,
  replicas: number,
): Promise<void> {
  const { config, state } = readJson(`${folder}/${name}.json`) as Described;
  const withinMs = PATIENCE_MS + Math.ceil(state.bytes / SLOWEST_BYTES);
  const request = JSON.stringify({ config: { ...config, num_replicas: replicas }, state });
  // Retry, because the servers may not all have connected to each other yet.
  const { deliver_subject: subject } = await patiently(`the stream ${name} cannot be made`, PATIENCE_MS, () =>
    ask<{ deliver_subject: string }>(connection, `$JS.API.STREAM.RESTORE.${name}`, request).catch(
      (error: unknown) =>
        /peer|unavailable|insufficient/.test(messageOf(error)) ? passing(error) : Promise.reject(error),
    ),
  );
  // The receiver's subscription may not have reached this server yet. A chunk without responders is safe to retry.
  const send = (chunk: Buffer): Promise<object> =>
    patiently(`nobody takes the stream ${name}`, PATIENCE_MS, () =>
      ask<object>(connection, subject, chunk).catch((error: unknown) =>
        isNobody(error) ? passing(error) : Promise.reject(error),
      ),
    );
  for await (const chunk of createReadStream(`${folder}/${name}.data`, { highWaterMark: CHUNK_BYTES }))
    await send(chunk as Buffer);
  await ask(connection, subject, "", withinMs);
  const isComplete = (info: StreamInfo): boolean =>
    info.state.last_seq >= state.last_seq &&
    (info.cluster?.replicas ?? []).filter(({ current, lag, offline }) => current && !lag && !offline)
      .length ===
      replicas - 1;
  await infoOf(connection, name, isComplete, withinMs);
}

/** Makes the streams on servers that have none. Resolves when each server has all of them. */
export async function loadStreams(
  connection: NatsConnection,
  folder: string,
  replicas: number,
): Promise<void> {
  for (const name of STREAMS) await load(connection, name, folder, replicas);
  for (const name of Object.keys(LATER_STREAMS))
    if (existsSync(`${folder}/${name}.json`)) await load(connection, name, folder, replicas);
}
