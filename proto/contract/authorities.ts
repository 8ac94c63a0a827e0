/** Reads and identifies the certificate authorities of a cluster. Pure. */

import { X509Certificate } from "node:crypto";

import { keyHashOf, sha256 } from "./join-token.ts";

/** Parses the certificates of a PEM file, and ignores everything else in it. */
export const certificatesIn = (pem: string): X509Certificate[] =>
  (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map(
    (block) => new X509Certificate(block),
  );

/** The fingerprint covers every authority in the file. For a single one, it is the hash that join tokens contain. */
export function fingerprintOf(authorities: readonly X509Certificate[]): string {
  const hashes = authorities.map(keyHashOf);
  return hashes.length === 1 ? hashes.join() : sha256(hashes.sort().join());
}
