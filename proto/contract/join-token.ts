/** Defines the token of `godwit join`, and the messages that a host and the API exchange when it is used. Pure. */

import { createHash, type X509Certificate } from "node:crypto";

import { GodwitError } from "../../shared/error.ts";
import { isIpv4 } from "../../shared/net/ipv4.ts";

export interface JoinToken {
  /** IPv4 address of a control machine. */
  readonly host: string;
  readonly port: number;
  /** The CA's key hash (see `keyHashOf`), with which a host authenticates the cluster before it sends the secret. */
  readonly authority: string;
  readonly secret: string;
}

export const sha256 = (data: string | Uint8Array): string => createHash("sha256").update(data).digest("hex");

/** Identifies a certificate by its key, so that it stays the same when the certificate is renewed. */
export const keyHashOf = ({ publicKey }: Pick<X509Certificate, "publicKey">): string =>
  sha256(publicKey.export({ type: "spki", format: "der" }));

export const tokenText = ({ authority, host, port, secret }: JoinToken): string =>
  `${host}:${port}/${authority}/${secret}`;

export function parseToken(text: string): JoinToken {
  const [, host = "", port, authority = "", secret = ""] =
    /^([\d.]+):(\d{1,5})\/([0-9a-f]{64})\/([0-9a-f]{32})$/.exec(text.trim()) ?? [];
  if (!isIpv4(host))
    throw new GodwitError(
      "invalid",
      "this is not a whole token; 'godwit node invite' on the control machine prints one",
    );
  return { host, port: Number(port), authority, secret };
}

/** A host posts this as JSON to /VERB, with a client certificate for its key. Only "join" needs the secret. */
export interface HostRequest {
  readonly node: string;
  readonly secret?: string;
}

/** `hosts` lists all control machines. A refusal lists them too, since only the leader can write. */
export interface HostAnswers {
  readonly join: { readonly certificate: string; readonly hosts: readonly string[] };
  readonly renew: { readonly certificate: string };
  readonly status: { readonly isReady: boolean; readonly nowMs: number; readonly hosts: readonly string[] };
  /** False means that the node is cordoned and empty, and will be removed once its agent is silent. */
  readonly leave: { readonly hasLeft: boolean };
}
