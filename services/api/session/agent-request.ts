/** Sends requests to a node's agent over core NATS. */

import { randomBytes } from "node:crypto";
import { TimeoutError, type Msg, type NatsConnection } from "@nats-io/transport-node";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import { isNobody } from "../../../shared/net/nats-errors.ts";
import { answerSubject, nodeOf } from "../../../proto/contract/subjects.ts";

const TIMEOUT_MS = 10_000;

/**
 * Sends a request. The agent answers on a subject where only it may publish, because it has no
 * right to write into inboxes.
 */
export const requestOfAgent = (
  connection: NatsConnection,
  subject: string,
  payload: Uint8Array,
  timeout: number,
): Promise<Msg> => {
  const reply = answerSubject(nodeOf(subject), randomBytes(12).toString("hex"));
  return connection.request(subject, payload, { timeout, noMux: true, reply });
};

export async function askAgent(
  connection: NatsConnection,
  subject: string,
  node: string,
  payload: Uint8Array,
): Promise<Uint8Array> {
  try {
    const answer = await requestOfAgent(connection, subject, payload, TIMEOUT_MS);
    return answer.data;
  } catch (error) {
    const why = isNobody(error)
      ? "is not connected to NATS"
      : error instanceof TimeoutError
        ? `did not answer within ${TIMEOUT_MS / 1000} s`
        : `cannot be reached (${messageOf(error)})`;
    throw new GodwitError("unavailable", `the agent of ${node} ${why}; try again, or see 'godwit node ls'`, {
      cause: error,
    });
  }
}
