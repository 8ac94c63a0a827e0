/**
 * Tells nats-server who may connect and with which rights (its "auth callout"). So nats-server needs no list of hosts:
 * a host is who its certificate says, as long as the log has that certificate's key under that name.
 */

import { X509Certificate } from "node:crypto";

import { decode, encodeAuthorizationResponse, encodeUser, fromSeed } from "@nats-io/jwt";
import type { Msg, NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { AUTH_SUBJECT, rightsOf } from "../../../deploy/nats/rights.ts";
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

function admittedNode({ client_tls: tls }: Question, { hostKeys }: DeepReadonlyState): string | undefined {
  const pem = tls?.verified_chains?.[0]?.[0];
  if (pem === undefined) return undefined;
  const certificate = new X509Certificate(pem);
  const node = /^CN=(.*)$/m.exec(certificate.subject)?.[1] ?? "";
  return hostKeys[node] === keyHashOf(certificate) ? node : undefined;
}

/** @param seed of the key that nats-server knows as `issuer` */
export function serveNatsGate(
  connection: NatsConnection,
  seed: string,
  state: () => DeepReadonlyState,
  logger: Logger,
): Disposable {
  const issuer = fromSeed(Buffer.from(seed));
  async function answer(message: Msg): Promise<void> {
    const question = decode(message.string()).nats as Question;
    const { server_id: server, user_nkey: user } = question;
    const node = admittedNode(question, state());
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
  const subscription = connection.subscribe(AUTH_SUBJECT, {
    queue: "godwit",
    callback: (error, message) => {
      if (error === null)
        answer(message).catch((cause: unknown) =>
          logger.warn({ err: cause }, "could not answer nats-server about a host"),
        );
    },
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}
