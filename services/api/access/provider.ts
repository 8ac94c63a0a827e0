/** Checks ID tokens of the company's OpenID Connect provider. */

import { createRemoteJWKSet, errors, type JWTVerifyGetKey, jwtVerify } from "jose";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import { discover, type OidcConfig } from "../../web/oidc.ts";
import type { Credential } from "./credential.ts";

const MAX_GROUPS = 1_000;
/** jose reports these when it cannot get the provider's keys. */
const FETCH_FAULTS = new Set(["ERR_JOSE_GENERIC", "ERR_JWKS_TIMEOUT", "ERR_JWKS_INVALID"]);

export class Provider {
  readonly #config: OidcConfig;
  #found: Promise<{ issuer: string; keys: JWTVerifyGetKey }> | undefined;

  constructor(config: OidcConfig) {
    this.#config = config;
  }

  /** The provider is asked at the first login, so that the API starts without it. */
  async #find(): Promise<{ issuer: string; keys: JWTVerifyGetKey }> {
    try {
      const { issuer, jwks_uri: url = "" } = (await discover(this.#config)).serverMetadata();
      return { issuer, keys: createRemoteJWKSet(new URL(url)) };
    } catch (error) {
      this.#found = undefined;
      throw error;
    }
  }

  async verify(token: string): Promise<Credential> {
    const { clientId, groupsClaim, nameClaim } = this.#config;
    const { issuer, keys } = await (this.#found ??= this.#find());
    const options = { issuer, audience: clientId, requiredClaims: ["exp"] };
    const { payload } = await jwtVerify(token, keys, options).catch((cause: unknown) => {
      throw cause instanceof errors.JOSEError && !FETCH_FAULTS.has(cause.code)
        ? new GodwitError("unauthenticated", `the login is not valid (${cause.message}); log in again`)
        : new GodwitError("refused", `cannot get the keys of ${issuer}: ${messageOf(cause)}`, { cause });
    });
    const name = payload[nameClaim];
    if (typeof name !== "string" || !/^[^\p{C}]{1,200}$/u.test(name))
      throw new GodwitError("unauthenticated", `the provider's token has no usable "${nameClaim}"`);
    if (nameClaim === "email" && String(payload["email_verified"]) === "false")
      throw new GodwitError("unauthenticated", `the provider has not verified the address ${name}`);
    const groups = [payload[groupsClaim]].flat().filter((group) => typeof group === "string");
    return {
      kind: "user",
      name,
      groups: groups.slice(0, MAX_GROUPS),
      expiresAtMs: (payload.exp ?? 0) * 1_000,
    };
  }
}
