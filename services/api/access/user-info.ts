/** Asks the provider's UserInfo for the claims of a login, once for each ID token. */

import { hash } from "node:crypto";

import type { JWTPayload } from "jose";
import { fetchUserInfo } from "openid-client";

import { GodwitError } from "../../../shared/error.ts";
import { askProvider, discover, type OidcClient } from "../../client/oidc.ts";

const MAX_REMEMBERED = 10_000;
/** A token that has failed causes no further request for this long. */
const COOLDOWN_MS = 2_000;

/** `at_hash` is the left half of a hash of the access token (OpenID Connect Core, 3.1.3.6). */
const isIssuedWith = ({ at_hash: promised }: JWTPayload, accessToken: string): boolean =>
  promised === undefined ||
  [256, 384, 512].some(
    (bits) => hash(`sha${bits}`, accessToken, "buffer").toString("base64url", 0, bits / 16) === promised,
  );

export class UserInfo {
  readonly #client: OidcClient;
  readonly #answers = new Map<string, Promise<JWTPayload>>();

  constructor(client: OidcClient) {
    this.#client = client;
  }

  /** @param verified the claims of an ID token whose signature, audience and expiry have been checked */
  claimsOf(verified: JWTPayload, accessToken: string): Promise<JWTPayload> {
    const key = hash("sha256", JSON.stringify([verified, accessToken]));
    const known = this.#answers.get(key);
    if (known !== undefined) return known;
    const answer = this.#ask(verified, accessToken);
    answer.catch(() => setTimeout(() => this.#answers.delete(key), COOLDOWN_MS).unref());
    const [oldest = ""] = this.#answers.set(key, answer).keys();
    if (this.#answers.size > MAX_REMEMBERED) this.#answers.delete(oldest);
    return answer;
  }

  async #ask(verified: JWTPayload, accessToken: string): Promise<JWTPayload> {
    const { sub } = verified;
    if (!sub || !/^[!-~]+$/.test(accessToken) || !isIssuedWith(verified, accessToken))
      throw new GodwitError(
        "unauthenticated",
        "the access token does not belong to this login; log in again",
      );
    const provider = await discover(this.#client);
    // The library refuses an answer about another subject.
    return await askProvider(this.#client.issuer, () => fetchUserInfo(provider, accessToken, sub));
  }
}
