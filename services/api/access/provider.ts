/** Checks ID tokens of the company's OpenID Connect provider. */

import { errors, type JWTPayload, jwtVerify } from "jose";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import type { LoginProvider } from "../../../proto/gen/godwit/v1/login.ts";
import { type OidcConfig, partsOf } from "../../client/oidc.ts";
import type { Credential } from "./credential.ts";
import { type Keys, ProviderKeys } from "./provider-keys.ts";
import { UserInfo } from "./user-info.ts";

const MAX_GROUPS = 1_000;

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
  readonly #userInfo: UserInfo | undefined;
  readonly keys: ProviderKeys;

  constructor(config: OidcConfig) {
    this.#config = config;
    this.#userInfo = config.userInfo === true ? new UserInfo(config) : undefined;
    this.keys = new ProviderKeys(config);
  }

  get forCommandLine(): LoginProvider {
    const { cliClientId, cliClientSecret = "", clientId, issuer, scope = "", userInfo } = this.#config;
    return { issuer, clientId: cliClientId ?? clientId, clientSecret: cliClientSecret, scope, userInfo };
  }

  async verify(token: string): Promise<Credential> {
    const { allowUnverifiedEmail, clientId, groupsClaim, nameClaim } = this.#config;
    const audience = [clientId, this.forCommandLine.clientId];
    const { accessToken, idToken } = partsOf(token);
    const check = ({ find, issuer }: Keys) =>
      jwtVerify(idToken, find, { issuer, audience, requiredClaims: ["exp"] });
    const { payload } = await check(await this.keys.get())
      .catch(async (error: unknown) => {
        if (!(error instanceof errors.JWKSNoMatchingKey)) throw error;
        return await check(await this.keys.get(true));
      })
      .catch((cause: unknown) => {
        throw cause instanceof GodwitError
          ? cause
          : new GodwitError("unauthenticated", `the login is not valid (${messageOf(cause)}); log in again`);
      });
    const isComplete = payload[nameClaim] !== undefined && payload[groupsClaim] !== undefined;
    const further =
      isComplete || accessToken === undefined ? {} : await this.#userInfo?.claimsOf(payload, accessToken);
    const claims = { ...further, ...payload };
    const name = claims[nameClaim];
    if (typeof name !== "string" || !/^[^\p{C}]{1,200}$/u.test(name))
      throw new GodwitError(
        "unauthenticated",
        `the provider's token has no usable "${nameClaim}"; check oidc.scope and oidc.nameClaim, or set oidc.userInfo if the provider gives it only there, and log in again`,
      );
    const isUnverified = [payload, further].some((one) => String(one?.["email_verified"]) === "false");
    if (nameClaim === "email" && !allowUnverifiedEmail && isUnverified)
      throw new GodwitError(
        "unauthenticated",
        `the provider has not verified the address ${name}; if people cannot choose their address there, an admin can set oidc.allowUnverifiedEmail`,
      );
    return {
      kind: "user",
      name,
      groups: groupsIn(claims, groupsClaim),
      expiresAtMs: (payload.exp ?? 0) * 1_000,
    };
  }
}
