/** Connects to NATS. The connection is never given up, and each change of its state makes one line in the log. */

import { readFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { connect, type NatsConnection, type NodeConnectionOptions } from "@nats-io/transport-node";
import type { Logger } from "pino";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { expiredForNats } from "../../shared/net/certificate-expiry.ts";
import { SCHEDULER_INBOX } from "../../proto/contract/subjects.ts";
import { connectionOptions } from "../../scheduler/mod.ts";
import type { ApiConfig } from "./config.ts";
import { oneLine } from "./status.ts";
import { patienceWith } from "../../shared/net/nats-patience.ts";

const RETRY_MS = 1_000;
/** How often the log repeats that NATS cannot be reached, in milliseconds. */
const REPEAT_MS = 30_000;

/** A scheduler that uses the server on its own machine keeps its connection when another machine dies. */
function ownServerFirst({ advertise, natsUrl }: ApiConfig): string[] {
  const hostOf = (address: string): string => address.replace(/^\w+:\/\/|:\d+\/?$/g, "");
  const isOwn = (url: string): number => Number(advertise.map(hostOf).includes(hostOf(url)));
  return natsUrl.split(",").sort((one, other) => isOwn(other) - isOwn(one));
}

/** Makes the settings of the connection. They are plain data, so that they can be passed to a thread. */
export const natsSettings = async (config: ApiConfig): Promise<NodeConnectionOptions> => ({
  ...connectionOptions,
  ...patienceWith(config.natsUrl.split(",")),
  servers: ownServerFirst(config),
  noRandomize: true,
  name: `godwit-api-${config.schedulerId}`,
  inboxPrefix: SCHEDULER_INBOX,
  // A restarted server may refuse clients for a moment, until it has loaded its users.
  ignoreAuthErrorAbort: true,
  ...(config.nats === undefined
    ? {}
    : { user: config.nats.user, pass: await readPassword(config.nats.passwordFile) }),
  ...(config.natsTls === undefined ? {} : { tls: { ...config.natsTls, handshakeFirst: true } }),
});

/**
 * Resolves once connected, however long that takes. Throws only when the password cannot be
 * read or `signal` aborts.
 */
export async function connectNats(
  config: ApiConfig,
  logger: Logger,
  signal: AbortSignal,
): Promise<NatsConnection> {
  let saidAtMs = Number.NEGATIVE_INFINITY;
  for (;;) {
    try {
      const connection = await connect(await natsSettings(config));
      logger.info({ server: connection.getServer(), version: connection.info?.version }, "connected to NATS");
      return connection;
    } catch (error) {
      if (error instanceof GodwitError) throw error;
      const nowMs = performance.now();
      if (nowMs - saidAtMs >= REPEAT_MS) {
        saidAtMs = nowMs;
        const reason = (await expiredForNats(config.natsUrl, config.natsTls)) ?? oneLine(messageOf(error));
        logger.error(`cannot reach NATS at ${config.natsUrl} (${reason}); retrying every second`);
      }
    }
    await delay(RETRY_MS, undefined, { signal });
  }
}

/** Reports every change until the connection is closed. */
export async function watchNats(
  connection: NatsConnection,
  logger: Logger,
  onChange: (connected: boolean) => void,
): Promise<void> {
  for await (const status of connection.status()) {
    switch (status.type) {
      case "disconnect":
        logger.warn({ server: status.server }, "the connection to NATS was lost; reconnecting");
        onChange(false);
        break;
      case "reconnect":
        logger.info({ server: status.server }, "connected to NATS again");
        onChange(true);
        break;
      case "slowConsumer":
        logger.warn({ pending: status.pending }, "messages from NATS arrive faster than they are processed");
        break;
      case "error":
        logger.warn({ reason: oneLine(status.error.message) }, "error from NATS");
        break;
      default:
        logger.trace({ status }, "NATS");
    }
  }
}

async function readPassword(path: string): Promise<string> {
  try {
    return (await readFile(path, "utf8")).trim();
  } catch (error) {
    throw new GodwitError("invalid", `cannot read natsPasswordFile: ${messageOf(error)}`, { cause: error });
  }
}
