/** Asks the control machines about this host's membership. */

import type { X509Certificate } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "node:tls";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { withExpiryExplained } from "../../shared/net/expiry-words.ts";
import {
  type HostAnswers,
  type HostRequest,
  type JoinToken,
  keyHashOf,
} from "../../proto/contract/join-token.ts";
import { PORTS } from "../../proto/contract/ports.ts";

const PATIENCE_MS = 60_000;
/** Connect timeout. A running machine's kernel accepts a connection at once, however busy the machine is. */
const CONNECT_MS = 5_000;

/** The certificates and the key are PEM. */
export interface Line {
  /** Addresses of the control machines. */
  readonly hosts: readonly string[];
  readonly port: number;
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

const unreachable = ({ host, port }: Pick<JoinToken, "host" | "port">, cause: unknown): GodwitError =>
  new GodwitError(
    "unavailable",
    `cannot reach the control machine at ${host}:${port}: ${withExpiryExplained(messageOf(cause))}`,
    {
      cause,
    },
  );

/** Fetches the CA certificate that a token names, and this machine's address on that connection. Sends no secret. */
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

type Refusal = Pick<GodwitError, "code" | "message"> & Partial<Pick<Line, "hosts">>;

async function post(
  host: string,
  line: Omit<Line, "hosts">,
  verb: string,
  body: HostRequest,
): Promise<{ answer?: unknown; refusal?: Refusal }> {
  try {
    const call = request({
      ...line,
      host,
      method: "POST",
      path: `/${verb}`,
      agent: false,
      signal: AbortSignal.timeout(PATIENCE_MS),
    });
    call.once("socket", (socket) =>
      setTimeout(() => socket.connecting && call.destroy(new Error("no answer")), CONNECT_MS).unref(),
    );
    const [response] = (await once(call.end(JSON.stringify(body)), "response")) as [IncomingMessage];
    const said: unknown = JSON.parse(await text(response));
    return response.statusCode === 200 ? { answer: said } : { refusal: said as Refusal };
  } catch (cause) {
    return { refusal: unreachable({ host, port: line.port }, cause) };
  }
}

/** Tries one control machine after the other, until it finds the one that leads. */
export async function ask<Verb extends keyof HostAnswers>(
  line: Line,
  verb: Verb,
  body: HostRequest,
): Promise<HostAnswers[Verb]> {
  const hosts = new Set(line.hosts);
  let last: Refusal = { code: "unavailable", message: "no control machine is known" };
  for (const host of hosts) {
    const { answer, refusal } = await post(host, line, verb, body);
    if (refusal === undefined) return answer as HostAnswers[Verb];
    last = refusal;
    if (refusal.code !== "unavailable") break;
    for (const other of refusal.hosts ?? []) hosts.add(other);
  }
  throw new GodwitError(last.code, last.message);
}

/** Returns whether the leader of this CA's cluster runs at the address. */
export async function leadsAt(host: string, stranger: Pick<Line, "ca" | "cert" | "key">): Promise<boolean> {
  // Only a leader answers "not-found" for an unknown host.
  const { refusal } = await post(host, { ...stranger, port: PORTS.join }, "status", { node: "nobody" });
  return refusal?.code === "not-found";
}

/** Retries `attempt` until it returns a value. Only transient failures are retried. */
export async function patiently<T>(
  what: string,
  withinMs: number,
  attempt: () => Promise<T | undefined>,
): Promise<T> {
  const untilMs = performance.now() + withinMs;
  // Pause about as long as the last attempt took, so that retries do not starve what they wait for on a slow machine.
  for (
    let why = "", beganMs = 0;
    ;
    await delay(Math.min(5_000, Math.max(250, performance.now() - beganMs)))
  ) {
    beganMs = performance.now();
    if (beganMs > untilMs) throw new GodwitError("deadline", `${what}${why}`);
    try {
      const result = await attempt();
      if (result !== undefined) return result;
    } catch (error) {
      if (!(error instanceof GodwitError) || !error.retryable) throw error;
      why = ` (${error.message})`;
    }
  }
}
