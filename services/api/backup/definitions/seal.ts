/**
 * Seals secrets for the backup repository. A cluster that replaces a lost one has another sealKey, and only the
 * repository's password is known to both, so the key is derived from that password.
 */

import { createHmac, scrypt } from "node:crypto";
import { readFile } from "node:fs/promises";
import { promisify } from "node:util";
import { Definitions } from "../../../../proto/gen/godwit/v1/definitions.ts";
import type { Secret } from "../../../../proto/gen/godwit/v1/secret.ts";
import { seal, valueOf } from "../../secrets/seal.ts";

/** The salt can be fixed, because restic encrypts all that is made with the key once more. */
const SALT = "godwit definitions 1";

export async function keyOfPassword(passwordFile: string): Promise<string> {
  // restic also ignores white space around the password.
  const password = (await readFile(passwordFile, "utf8")).trim();
  return ((await promisify(scrypt)(password, SALT, 32)) as Buffer).toString("hex");
}

/** Changes when the definitions or the password do. */
export const fingerprintOf = (key: string, definitions: Definitions): string =>
  createHmac("sha256", `fingerprint ${key}`).update(Definitions.encode(definitions).finish()).digest("hex");

/** A secret that cannot be decrypted keeps its name, so that a restore can report it as missing. */
export function resealed(secret: Secret, from: string | undefined, to: string): Secret {
  const value = valueOf(from, secret);
  return { ...secret, sealed: value === undefined ? Buffer.alloc(0) : seal(to, secret, value) };
}
