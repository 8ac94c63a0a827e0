/** Checks to which subjects sessions send their output, and ends sessions whose clients are gone. */

import { setTimeout as delay } from "node:timers/promises";

import { Empty, type NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { GodwitError } from "../../shared/error.ts";
import { isNobody } from "../../shared/net/nats-errors.ts";

/** Subjects to which sessions may send. With any other subject, a client could publish with the agent's permissions. */
const OUTPUT_SUBJECT = /^(godwit\.session|_INBOX)(\.[A-Za-z0-9_-]+)+$/;

export function checkOutputSubject(subject: string): void {
  if (!OUTPUT_SUBJECT.test(subject))
    throw new GodwitError("invalid", `a session may not send its output to the subject '${subject}'`);
}

/** A session that sends output to one client. */
interface ClientSession {
  readonly containerId: string;
  readonly outputSubject: string;
  /** Ends the session at once and tells the client `reason`. */
  end(reason: string): void;
}

export interface ClientWatchOptions {
  readonly connection: NatsConnection;
  readonly logger: Logger;
  /** Milliseconds between two checks whether a session's client is still there. Default 10,000. */
  readonly presenceIntervalMs?: number;
}

const PRESENCE_INTERVAL_MS = 10_000;
/**
 * Number of failed checks in a row after which a client counts as gone. A single check may fail because the
 * client is just reconnecting.
 */
const ABSENCES_UNTIL_GONE = 2;
const ANSWER_WITHIN_MS = 2_000;

/**
 * Ends sessions whose clients died without a message, and all sessions when the connection to NATS was
 * interrupted: messages may have been lost in either direction, and an error is better than a gap in the data.
 * @param sessions returns the open sessions
 * @param signal ends the watch
 */
export function watchClients(
  options: ClientWatchOptions,
  sessions: () => Iterable<ClientSession>,
  signal: AbortSignal,
): void {
  void watchPresence(options, sessions, signal);
  void watchConnection(options.connection, sessions, signal);
}

async function watchPresence(
  { connection, logger, presenceIntervalMs = PRESENCE_INTERVAL_MS }: ClientWatchOptions,
  sessions: () => Iterable<ClientSession>,
  signal: AbortSignal,
): Promise<void> {
  const absences = new WeakMap<ClientSession, number>();
  const check = async (session: ClientSession): Promise<void> => {
    const isPresent = await hasListener(connection, session.outputSubject);
    const absent = isPresent ? 0 : (absences.get(session) ?? 0) + 1;
    absences.set(session, absent);
    if (absent < ABSENCES_UNTIL_GONE) return;
    logger.info({ container: session.containerId }, "ending a session whose client disconnected");
    session.end("the client disconnected");
  };
  for (;;) {
    await delay(presenceIntervalMs, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return;
    await Promise.all(Array.from(sessions(), check));
  }
}

async function watchConnection(
  connection: NatsConnection,
  sessions: () => Iterable<ClientSession>,
  signal: AbortSignal,
): Promise<void> {
  for await (const { type } of connection.status()) {
    if (signal.aborted) return;
    if (type !== "reconnect" && type !== "close") continue;
    for (const session of sessions()) session.end("the node's connection to NATS was interrupted");
  }
}

/**
 * Returns whether anybody is subscribed to a session's output. Asks with an empty request, which listeners
 * must ignore, and need not answer.
 */
async function hasListener(connection: NatsConnection, subject: string): Promise<boolean> {
  try {
    await connection.request(subject, Empty, { timeout: ANSWER_WITHIN_MS });
    return true;
  } catch (error) {
    // Other failures, such as a time-out, do not mean that nobody listens.
    return !isNobody(error);
  }
}
