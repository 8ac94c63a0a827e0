/**
 * Encrypts secrets for the log with AES-256-GCM. nats-server stores the log and does not have the key. A sealed value
 * is the nonce, the ciphertext and the tag. It opens only under the name for which it was sealed.
 */

import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";

import { GodwitError } from "../../../shared/error.ts";
import { kindOf, secretKey } from "../../../proto/contract/secrets.ts";
import type { SecretRef } from "../../../proto/gen/godwit/v1/secret.ts";
import type { Secret } from "../../../proto/gen/godwit/v1/secret.ts";

const CIPHER = "aes-256-gcm";
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

function keyOf(sealKey: string | undefined): Buffer {
  if (sealKey !== undefined) return Buffer.from(sealKey, "hex");
  throw new GodwitError(
    "refused",
    "the API has no key for secrets: put the same sealKey, from 'openssl rand -hex 32', into the configuration of each API",
  );
}

export function seal(sealKey: string | undefined, ref: SecretRef, value: Uint8Array): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, keyOf(sealKey), nonce).setAAD(Buffer.from(secretKey(ref)));
  return Buffer.concat([nonce, cipher.update(value), cipher.final(), cipher.getAuthTag()]);
}

export function unseal(sealKey: string | undefined, ref: SecretRef, sealed: Uint8Array): Buffer {
  const key = keyOf(sealKey);
  try {
    const cipher = createDecipheriv(CIPHER, key, sealed.subarray(0, NONCE_BYTES), {
      authTagLength: TAG_BYTES,
    });
    cipher.setAAD(Buffer.from(secretKey(ref))).setAuthTag(sealed.subarray(-TAG_BYTES));
    return Buffer.concat([cipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()]);
  } catch (cause) {
    const message = `the ${kindOf(ref)} ${ref.name} was sealed with another sealKey than this API has`;
    throw new GodwitError("corrupt", message, { cause });
  }
}

/** Returns undefined if the secret was sealed with another key. */
export function valueOf(key: string | undefined, secret: Secret): Buffer | undefined {
  try {
    return unseal(key, secret, secret.sealed);
  } catch (error) {
    if (error instanceof GodwitError) return undefined;
    throw error;
  }
}
