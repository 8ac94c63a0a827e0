/** The static X25519 key pair of a node: making it, storing it, and converting its public key. */

import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { statSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import { STREAM_KEY_BYTES } from "../../proto/contract/stream-key.ts";
import { readSecret } from "../config.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";

/** Static key pair with which a node proves to another node that it is the one the cluster means. */
export interface StreamIdentity {
  readonly privateKey: KeyObject;
  readonly publicKey: Uint8Array;
}

export function generateIdentity(): StreamIdentity {
  return identityOf(generateKeyPairSync("x25519").privateKey);
}

/**
 * Loads the node's own key pair from the data directory, or makes one at the first start. Whoever has that
 * directory can act as this node. The key is synced to disk before it is used, as the cluster remembers the
 * public key for good.
 */
export function loadIdentity(dataDir: string): StreamIdentity {
  const path = `${dataDir}/stream-key.pem`;
  if (statSync(path, { throwIfNoEntry: false }) === undefined) {
    const made = generateIdentity();
    replaceFileSync(path, made.privateKey.export({ type: "pkcs8", format: "pem" }).toString(), "synced");
    return made;
  }
  const pem = readSecret(path);
  try {
    const privateKey = createPrivateKey(pem);
    if (privateKey.asymmetricKeyType === "x25519") return identityOf(privateKey);
  } catch (cause) {
    throw new GodwitError("invalid", unusable(path), { cause });
  }
  throw new GodwitError("invalid", unusable(path));
}

const unusable = (path: string): string =>
  `${path} does not contain an X25519 key: restore it from a backup, or remove it and have the cluster trust a new one ("godwit node trust")`;

const identityOf = (privateKey: KeyObject): StreamIdentity => ({
  privateKey,
  publicKey: rawPublicKey(createPublicKey(privateKey)),
});

function rawPublicKey(key: KeyObject): Uint8Array {
  return Buffer.from(key.export({ format: "jwk" }).x ?? "", "base64url");
}

/** @throws GodwitError `invalid` unless `raw` has 32 bytes */
export function publicKeyFrom(raw: Uint8Array): KeyObject {
  if (raw.byteLength !== STREAM_KEY_BYTES)
    throw new GodwitError("invalid", `a public key has ${STREAM_KEY_BYTES} bytes, not ${raw.byteLength}`);
  const x = Buffer.from(raw).toString("base64url");
  return createPublicKey({ key: { kty: "OKP", crv: "X25519", x }, format: "jwk" });
}
