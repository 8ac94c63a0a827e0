/** Connects the agent to NATS and keeps it connected. */

import { isIP } from "node:net";

import { connect, type NatsConnection, usernamePasswordAuthenticator } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { nodeInbox } from "../../proto/contract/subjects.ts";
import { ExpiryAlarm } from "../../shared/net/expiry-alarm.ts";
import { type AgentConfig, readSecret } from "../config.ts";
import type { NatsAccess } from "../stream/nats-line.ts";
import { patienceWith } from "../../shared/net/nats-patience.ts";

export type NatsOptions = Pick<AgentConfig, "natsPasswordFile" | "natsTls" | "natsUrl" | "natsUser" | "node">;

/**
 * Resolves when a server has accepted this host, however long that takes. The client reconnects after every
 * outage and every refusal: a restored server may learn of its users a moment after they have reconnected.
 */
export async function connectToNats(
  config: NatsOptions,
  name: string,
  logger: Pick<Logger, "info" | "warn">,
  patience = patienceWith(config.natsUrl.split(",")),
): Promise<NatsConnection> {
  const { natsTls, natsUrl, natsUser } = config;
  const currentPassword = passwordOf(config, logger);
  const alarm = new ExpiryAlarm(config, (message) => logger.warn(message));
  alarm.setConnected(false);
  const connection = await connect({
    servers: natsUrl.split(","),
    name: `godwit-${name}-${config.node}`,
    inboxPrefix: nodeInbox(config.node),
    ...(natsUser === undefined
      ? {}
      : { authenticator: usernamePasswordAuthenticator(natsUser, currentPassword) }),
    ...(natsTls === undefined ? {} : { tls: { ...natsTls, handshakeFirst: true } }),
    waitOnFirstConnect: true,
    maxReconnectAttempts: -1,
    // Without this, the client closes for good after two refusals in a row.
    ignoreAuthErrorAbort: true,
    reconnectTimeWait: 250,
    reconnectJitter: 100,
    ...patience,
  }).finally(() => alarm.setConnected(true));
  void tellOfChanges(connection, natsUrl, alarm, logger);
  return connection;
}

/** Returns how the streams of a host log in at the server to which `connection` goes. */
export const natsAccessFor = (
  connection: NatsConnection,
  config: NatsOptions,
  logger: Pick<Logger, "warn">,
): NatsAccess => ({
  connection,
  name: `godwit-stream-${config.node}`,
  login:
    config.natsUser === undefined
      ? undefined
      : { user: config.natsUser, password: passwordOf(config, logger) },
  tls: config.natsTls,
  serverNames: config.natsUrl
    .split(",")
    .map((url) => url.trim().replace(/^\w+:\/\/|:\d+\/?$/g, ""))
    .filter((host) => isIP(host) === 0),
});

/** The file is read for each login, because the password may have been replaced. */
function passwordOf({ natsPasswordFile }: NatsOptions, logger: Pick<Logger, "warn">): () => string {
  let password = natsPasswordFile === undefined ? "" : readSecret(natsPasswordFile);
  return () => {
    try {
      if (natsPasswordFile !== undefined) password = readSecret(natsPasswordFile);
    } catch (error) {
      logger.warn({ err: error }, "cannot read the password for NATS; using the previous one");
    }
    return password;
  };
}

async function tellOfChanges(
  connection: NatsConnection,
  server: string,
  alarm: ExpiryAlarm,
  logger: Pick<Logger, "info" | "warn">,
): Promise<void> {
  using _ = alarm;
  let refusal = "";
  for await (const status of connection.status()) {
    if (status.type === "disconnect" || status.type === "reconnect")
      alarm.setConnected(status.type === "reconnect");
    if (status.type === "disconnect") logger.warn({ server }, "lost the connection to NATS");
    if (status.type === "reconnect") {
      refusal = "";
      logger.info("reconnected to NATS");
    }
    if (status.type === "error" && status.error.message !== refusal) {
      refusal = status.error.message;
      logger.warn({ server, why: refusal }, "NATS reported an error");
    }
  }
}
