/**
 * Tells nats-server who may connect and with which rights (its "auth callout"). So nats-server needs no list of hosts:
 * a host is who its certificate says, as long as the log has that certificate's key under that name.
 */

import { createPrivateKey, sign, X509Certificate } from "node:crypto";

import { encodeAuthorizationResponse, encodeUser, fromSeed, type KeyPair } from "@nats-io/jwt";
import type { Msg, NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { AUTH_SUBJECT, rightsOf } from "../../../proto/contract/nats-rights.ts";
import { keyHashOf } from "../../../proto/contract/join-token.ts";
import { agentUser } from "../../../proto/contract/subjects.ts";
import type { DeepReadonlyState } from "../../../scheduler/mod.ts";

/** The account of all users on a server that has no accounts configured. */
const ACCOUNT = "$G";

interface Question {
  readonly server_id: { readonly id: string };
  readonly user_nkey: string;
  readonly client_tls?: { readonly verified_chains?: readonly (readonly string[])[] };
}

function joinedNode({ client_tls: tls }: Question, { hostKeys }: DeepReadonlyState): string | undefined {
  const pem = tls?.verified_chains?.[0]?.[0];
  if (pem === undefined) return undefined;
  const certificate = new X509Certificate(pem);
  const node = /^CN=(.*)$/m.exec(certificate.subject)?.[1] ?? "";
  return hostKeys[node] === keyHashOf(certificate) ? node : undefined;
}

/** DER puts this before the 32 bytes of an Ed25519 key (RFC 8410). */
const KEY_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");

/**
 * The library computes in JavaScript, and derives its keys anew for each use. When many hosts connect at once, that
 * would block the scheduler for so long that every answer came too late.
 */
function nativeSigner(seed: string): KeyPair {
  const pair = fromSeed(Buffer.from(seed)) as KeyPair & { getRawSeed(): Uint8Array };
  const [publicKey, privateKey] = [pair.getPublicKey(), pair.getPrivateKey()];
  const key = createPrivateKey({
    key: Buffer.concat([KEY_PREFIX, pair.getRawSeed()]),
    format: "der",
    type: "pkcs8",
  });
  return Object.assign(pair, {
    getPublicKey: () => publicKey,
    getPrivateKey: () => privateKey,
    sign: (data: Uint8Array) => sign(undefined, data, key),
  });
}

/**
 * Only nats-server can send on this subject. Its signature is not checked, since the key for that is in the same
 * message.
 */
const questionIn = (jwt: string): Question =>
  (JSON.parse(Buffer.from(jwt.split(".")[1] ?? "", "base64url").toString()) as { nats: Question }).nats;

/** @param seed of the key that nats-server knows as `issuer` */
export function serveNatsGate(
  connection: NatsConnection,
  seed: string,
  state: () => DeepReadonlyState,
  logger: Logger,
): Disposable {
  const issuer = nativeSigner(seed);
  async function answer(message: Msg): Promise<void> {
    const question = questionIn(message.string());
    const { server_id: server, user_nkey: user } = question;
    const node = joinedNode(question, state());
    const rights = node === undefined ? undefined : rightsOf(agentUser(node));
    const permissions = rights && {
      pub: { allow: [...rights.publish] },
      sub: { allow: [...rights.subscribe] },
    };
    const verdict =
      permissions === undefined
        ? { error: "this host has not joined the cluster, or was removed" }
        : { jwt: await encodeUser(agentUser(node ?? ""), user, issuer, permissions, { aud: ACCOUNT }) };
    message.respond(await encodeAuthorizationResponse(user, server.id, issuer, verdict, {}));
  }
  // Every API answers, and the first counts. A queue group would hand questions to a silent member for minutes.
  const subscription = connection.subscribe(AUTH_SUBJECT, {
    callback: (error, message) => {
      if (error === null)
        answer(message).catch((cause: unknown) =>
          logger.warn({ err: cause }, "could not answer nats-server about a host"),
        );
    },
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}
