/** Asks the control machine about this host's membership. */

import type { X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "node:tls";

import { GodwitError, messageOf } from "../../proto/contract/error.ts";
import {
  type HostAnswers,
  type HostRequest,
  type JoinToken,
  keyHashOf,
} from "../../proto/contract/join-token.ts";

const PATIENCE_MS = 60_000;

/** The certificates and the key are PEM. */
export interface Line {
  readonly host: string;
  readonly port: number;
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

const unreachable = ({ host, port }: Pick<Line, "host" | "port">, cause: unknown): GodwitError =>
  new GodwitError("unavailable", `cannot reach the control machine at ${host}:${port}: ${messageOf(cause)}`, {
    cause,
  });

/** Returns the authority that a token names, and the address from which this machine reaches it. Sends no secret. */
export async function meet(token: JoinToken): Promise<{ authority: X509Certificate; ownAddress: string }> {
  const socket = connect({ host: token.host, port: token.port, rejectUnauthorized: false });
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(PATIENCE_MS) }).catch(
      (cause: unknown) => {
        throw unreachable(token, cause);
      },
    );
    const authority = socket.getPeerX509Certificate()?.issuerCertificate;
    if (
      authority === undefined ||
      keyHashOf(authority) !== token.authority ||
      !authority.verify(authority.publicKey)
    )
      throw new GodwitError(
        "refused",
        `the machine at ${token.host} is not of the cluster that made this token`,
      );
    return { authority, ownAddress: socket.localAddress ?? "" };
  } finally {
    socket.destroy();
  }
}

export async function ask<Verb extends keyof HostAnswers>(
  line: Line,
  verb: Verb,
  body: HostRequest,
): Promise<HostAnswers[Verb]> {
  let response: IncomingMessage;
  let answer: unknown;
  try {
    const call = request({
      ...line,
      method: "POST",
      path: `/${verb}`,
      agent: false,
      signal: AbortSignal.timeout(PATIENCE_MS),
    });
    [response] = (await once(call.end(JSON.stringify(body)), "response")) as [IncomingMessage];
    answer = JSON.parse(await text(response));
  } catch (cause) {
    throw unreachable(line, cause);
  }
  if (response.statusCode === 200) return answer as HostAnswers[Verb];
  const { code, message } = answer as Pick<GodwitError, "code" | "message">;
  throw new GodwitError(code, message);
}

/** Repeats `attempt` until it returns something. Only failures that may pass are put up with. */
export async function patiently<T>(
  what: string,
  withinMs: number,
  attempt: () => Promise<T | undefined>,
): Promise<T> {
  const untilMs = performance.now() + withinMs;
  for (let why = ""; ; await delay(250)) {
    if (performance.now() > untilMs) throw new GodwitError("deadline", `${what}${why}`);
    try {
      const result = await attempt();
      if (result !== undefined) return result;
    } catch (error) {
      if (!(error instanceof GodwitError) || !error.retryable) throw error;
      why = ` (${error.message})`;
    }
  }
}
