/** Checks ID tokens of the company's OpenID Connect provider. */

import {
  createRemoteJWKSet,
  customFetch,
  errors,
  type JWTPayload,
  type JWTVerifyGetKey,
  jwtVerify,
} from "jose";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import { fetchOutside } from "../../../shared/net/outbound.ts";
import type { LoginProvider } from "../../../proto/gen/godwit/v1/login.ts";
import { discover, type OidcConfig } from "../../web/oidc.ts";
import type { Credential } from "./credential.ts";

const MAX_GROUPS = 1_000;
/** jose reports these when it cannot get the provider's keys. */
const FETCH_FAULTS = new Set(["ERR_JOSE_GENERIC", "ERR_JWKS_TIMEOUT", "ERR_JWKS_INVALID"]);

/** Returns undefined if the token only points to the groups, as Entra's does for more than 200. */
function groupsIn(payload: JWTPayload, claim: string): string[] | undefined {
  const isElsewhere =
    claim in Object(payload["_claim_names"]) || (claim === "groups" && payload["hasgroups"]);
  if (payload[claim] === undefined && isElsewhere) return undefined;
  const groups = [payload[claim]].flat().filter((group) => typeof group === "string");
  // Sorted groups give the same roles in the same order after a refresh, so that open calls continue.
  return groups.slice(0, MAX_GROUPS).sort();
}

export class Provider {
  readonly #config: OidcConfig;
  #found: Promise<{ issuer: string; keys: JWTVerifyGetKey }> | undefined;

  constructor(config: OidcConfig) {
    this.#config = config;
  }

  get forCommandLine(): LoginProvider {
    const { cliClientId, cliClientSecret = "", clientId, issuer, scope = "" } = this.#config;
    return { issuer, clientId: cliClientId ?? clientId, clientSecret: cliClientSecret, scope };
  }

  /** The provider is asked at the first login, so that the API starts without it. */
  async #find(): Promise<{ issuer: string; keys: JWTVerifyGetKey }> {
    try {
      const { issuer, jwks_uri: url = "" } = (await discover(this.#config)).serverMetadata();
      return { issuer, keys: createRemoteJWKSet(new URL(url), { [customFetch]: fetchOutside }) };
    } catch (error) {
      this.#found = undefined;
      throw error;
    }
  }

  async verify(token: string): Promise<Credential> {
    const { allowUnverifiedEmail, clientId, groupsClaim, nameClaim } = this.#config;
    const { issuer, keys } = await (this.#found ??= this.#find());
    const options = { issuer, audience: [clientId, this.forCommandLine.clientId], requiredClaims: ["exp"] };
    const { payload } = await jwtVerify(token, keys, options).catch((cause: unknown) => {
      throw cause instanceof errors.JOSEError && !FETCH_FAULTS.has(cause.code)
        ? new GodwitError("unauthenticated", `the login is not valid (${cause.message}); log in again`)
        : new GodwitError("refused", `cannot get the keys of ${issuer}: ${messageOf(cause)}`, { cause });
    });
    const name = payload[nameClaim];
    if (typeof name !== "string" || !/^[^\p{C}]{1,200}$/u.test(name))
      throw new GodwitError(
        "unauthenticated",
        `the provider's token has no usable "${nameClaim}"; check oidc.scope and oidc.nameClaim`,
      );
    if (nameClaim === "email" && !allowUnverifiedEmail && String(payload["email_verified"]) === "false")
      throw new GodwitError(
        "unauthenticated",
        `the provider has not verified the address ${name}; if people cannot choose their address there, an admin can set oidc.allowUnverifiedEmail`,
      );
    return {
      kind: "user",
      name,
      groups: groupsIn(payload, groupsClaim),
      expiresAtMs: (payload.exp ?? 0) * 1_000,
    };
  }
}
