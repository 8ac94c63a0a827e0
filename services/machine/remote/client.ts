/** Gives orders to other machines of the cluster, from a control machine. */

import type { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { pipeline } from "node:stream/promises";
import { connect, type TLSSocket } from "node:tls";

import { ConcurrencyLimit } from "../../../shared/async/concurrency-limit.ts";
import { GodwitError, isErrorCode, messageOf } from "../../../shared/error.ts";
import { expiredAmong, expiriesOf } from "../../../shared/net/certificate-expiry.ts";
import { keyHashOf } from "../../../proto/contract/join-token.ts";
import type { Member } from "../control/plane.ts";
import { pairOf, readText } from "../files.ts";
import { type Answer, type Body, BODY_HEADER, type Verb } from "./orders.ts";
import { PORTS } from "../../../proto/contract/ports.ts";

const CONNECT_MS = 10_000;
/** The other side is socket-activated and may have to start first, which takes minutes on an emulated processor. */
const HANDSHAKE_MS = 300_000;
const ANSWER_MS = 1_800_000;
/** An inventory is the largest answer. */
const MAX_BYTES = 256 * 2 ** 20;
const AT_A_TIME = 32;

export interface OrderOptions {
  /** The client certificate and its key, as PEM. The default is this control machine's own. */
  readonly identity?: { readonly cert: string; readonly key: string };
  /** A file to send with the order. */
  readonly file?: string;
}

/** Resolves after the TLS handshake. The machine's certificate has not been verified, and no secret has been sent. */
async function reach({ address }: Pick<Member, "address">, { identity }: OrderOptions): Promise<TLSSocket> {
  const { certFile, keyFile } = pairOf("control");
  // The other machine would close the connection without a reason.
  const expired = identity === undefined ? expiredAmong(expiriesOf({ certFile })) : undefined;
  if (expired !== undefined) throw new GodwitError("unauthenticated", expired);
  const own = identity ?? { cert: readText(certFile), key: readText(keyFile) };
  const socket = connect({ host: address, port: PORTS.machine, rejectUnauthorized: false, ...own });
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(CONNECT_MS) });
    // TCP keepalive detects a machine that is switched off in the middle of an order.
    socket.setKeepAlive(true, 2_000);
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(HANDSHAKE_MS) });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

const whyOf = (cause: unknown): string =>
  GodwitError.from(cause).code === "cancelled" ? "no answer" : messageOf(cause);

const unreachable = ({ address, name }: Omit<Member, "keyHash">, cause: unknown): GodwitError =>
  new GodwitError("unavailable", `cannot reach ${name} at ${address}:${PORTS.machine}: ${whyOf(cause)}`, {
    cause,
  });

/** Returns the certificate that the machine at this address presents. TLS proves that it has the key. */
export async function certificateOf(
  machine: Omit<Member, "keyHash">,
  options: OrderOptions = {},
): Promise<X509Certificate> {
  try {
    const socket = await reach(machine, options);
    const certificate = socket.getPeerX509Certificate();
    socket.destroy();
    if (certificate === undefined) throw new Error("it shows no certificate");
    return certificate;
  } catch (cause) {
    throw unreachable(machine, cause);
  }
}

async function exchange(
  socket: TLSSocket,
  verb: Verb,
  body: unknown,
  file?: string,
): Promise<{ isDone: boolean; said: unknown }> {
  const call = request({
    createConnection: () => socket,
    method: "POST",
    path: `/${verb}`,
    headers: { [BODY_HEADER]: Buffer.from(JSON.stringify(body)).toString("base64") },
    signal: AbortSignal.timeout(ANSWER_MS),
  });
  const answered = once(call, "response") as Promise<[IncomingMessage]>;
  if (file === undefined) call.end();
  else pipeline(createReadStream(file), call).catch((error: Error) => call.destroy(error));
  const [response] = await answered;
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of response as AsyncIterable<Buffer>) {
    if ((bytes += piece.length) > MAX_BYTES) throw new Error("its answer is too long");
    pieces.push(piece);
  }
  return { isDone: response.statusCode === 200, said: JSON.parse(Buffer.concat(pieces).toString()) };
}

export async function order<V extends Verb>(
  machine: Member,
  verb: V,
  body: Body<V>,
  options: OrderOptions = {},
): Promise<Answer<V>> {
  let outcome: Awaited<ReturnType<typeof exchange>>;
  let socket: TLSSocket | undefined;
  try {
    socket = await reach(machine, options);
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined || keyHashOf(certificate) !== machine.keyHash)
      throw new Error("another machine answers there");
    outcome = await exchange(socket, verb, body, options.file);
  } catch (cause) {
    throw unreachable(machine, cause);
  } finally {
    socket?.destroy();
  }
  if (outcome.isDone) return outcome.said as Answer<V>;
  const { code, message } = outcome.said as { code: string; message: string };
  throw new GodwitError(isErrorCode(code) ? code : "internal", `${machine.name}: ${message}`);
}

export interface Outcomes<M, T> {
  readonly answers: { readonly machine: M; readonly answer: T }[];
  readonly failures: { readonly machine: M; readonly error: GodwitError }[];
}

/** Resolves when the work has succeeded or failed for every machine. */
export async function onEach<M, T>(
  machines: readonly M[],
  work: (machine: M) => Promise<T>,
): Promise<Outcomes<M, T>> {
  const outcomes: Outcomes<M, T> = { answers: [], failures: [] };
  const limit = new ConcurrencyLimit(AT_A_TIME);
  await Promise.all(
    machines.map(async (machine) => {
      using _ = await limit.take(new AbortController().signal);
      await work(machine).then(
        (answer) => outcomes.answers.push({ machine, answer }),
        (error: unknown) => outcomes.failures.push({ machine, error: GodwitError.from(error) }),
      );
    }),
  );
  return outcomes;
}

export const orderEach = <V extends Verb>(
  machines: readonly Member[],
  verb: V,
  body: Body<V>,
): Promise<Outcomes<Member, Answer<V>>> => onEach(machines, (machine) => order(machine, verb, body));
