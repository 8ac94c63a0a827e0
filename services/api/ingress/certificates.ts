/** Reads certificates, and what Caddy has logged about them. Pure. */

import { createPrivateKey, X509Certificate } from "node:crypto";

import { LONGEST_WORDS, shorten } from "../../../shared/text/shorten.ts";
import type { RouteCertificate } from "../../../proto/gen/godwit/v1/ingress.ts";

const LONGEST_NOTICE_MS = 14 * 86_400_000;
const MAX_CHAIN = 10;
/** Go's TLS supports only these kinds of keys. */
const KEY_KINDS = ["rsa", "ed25519", "prime256v1", "secp384r1", "secp521r1"];

/** Throws unless the PEM has at least one certificate, and all are valid. */
export function certificatesIn(pem: string): [X509Certificate, ...X509Certificate[]] {
  const [first, ...rest] = pem.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  if (first === undefined) throw new Error("it has no certificate in PEM");
  if (rest.length >= MAX_CHAIN) throw new Error(`it has more than ${MAX_CHAIN} certificates`);
  return [new X509Certificate(first), ...rest.map((one) => new X509Certificate(one))];
}

export interface KeyPair {
  readonly leaf: X509Certificate;
  /** The chain and the key. They are encoded anew, so no other text of the secret is in here. */
  readonly pem: string;
}

export function keyPairIn(text: string): KeyPair {
  const chain = certificatesIn(text);
  const [block] = /-----BEGIN ((?:RSA |EC )?PRIVATE KEY)-----[^-]*-----END \1-----/.exec(text) ?? [];
  if (block === undefined) throw new Error("it has no private key in PEM without a passphrase");
  const key = createPrivateKey(block);
  if (!KEY_KINDS.includes(key.asymmetricKeyDetails?.namedCurve ?? key.asymmetricKeyType ?? ""))
    throw new Error("its key must be RSA, Ed25519, or ECDSA on P-256, P-384 or P-521");
  if (!chain[0].checkPrivateKey(key)) throw new Error("its key does not belong to its first certificate");
  return { leaf: chain[0], pem: chain.join("") + String(key.export({ type: "pkcs8", format: "pem" })) };
}

export const summaryOf = (leaf: X509Certificate): RouteCertificate => ({
  issuer: /^CN=(.*)$/m.exec(leaf.issuer)?.[1] ?? "unnamed",
  expiresAtMs: Math.max(0, leaf.validToDate.getTime()),
  fingerprint: leaf.fingerprint256.replaceAll(":", "").toLowerCase(),
});

/** Caddy renews when a third of the time is left. This warns at a sixth, or two weeks if that is less. */
export function validityProblem(
  { validFromDate: from, validToDate: to }: X509Certificate,
  nowMs: number,
): string {
  const leftMs = to.getTime() - nowMs;
  return leftMs < Math.min(LONGEST_NOTICE_MS, (to.getTime() - from.getTime()) / 6)
    ? `its certificate ${leftMs < 0 ? "expired" : "expires"} at ${to.toISOString().slice(0, 19)}Z`
    : "";
}

/** Returns the reason for each host whose last attempt to get a certificate has failed. */
export function failuresIn(log: string): Map<string, string> {
  const failures = new Map<string, string>();
  for (const line of log.split("\n")) {
    let entry: { error?: unknown; identifier?: unknown; msg?: unknown } | null;
    try {
      entry = JSON.parse(line) as typeof entry;
    } catch {
      continue; // The first line and the last may be cut.
    }
    if (/^certificate \w+ successfully/.test(String(entry?.msg))) failures.delete(String(entry?.identifier));
    const [, host, reason = ""] =
      /\[([^\]]+)\] (?:Obtain|Renew): (?:\[\1\] )?(.*)/s.exec(String(entry?.error)) ?? [];
    // A reload cancels the attempts that are under way, and begins them again.
    if (host !== undefined && !reason.includes("context canceled"))
      failures.set(host, shorten(reason, LONGEST_WORDS));
  }
  return failures;
}
