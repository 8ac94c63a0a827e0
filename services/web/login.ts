/**
 * Sends a browser to the company's provider, and hands the ID token to the web UI when it comes back. The API checks that
 * token at every call, so this server keeps no sessions.
 */

import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";

import * as openid from "openid-client";

import { GodwitError } from "../../shared/error.ts";
import { discover, type OidcConfig } from "./oidc.ts";

export const RETURN_PATH = "/login/return";
const COOKIE = "godwit-login";
const LOGIN_SECONDS = 600;

const cookie = (url: URL, value: string, seconds: number): string =>
  `${COOKIE}=${value}; Path=/login; Max-Age=${seconds}; HttpOnly; SameSite=Lax${url.protocol === "https:" ? "; Secure" : ""}`;

export class Login {
  readonly #config: OidcConfig;
  #provider: openid.Configuration | undefined;

  constructor(config: OidcConfig) {
    this.#config = config;
  }

  /** Returns the headers of a redirect to the provider. */
  async begin(url: URL): Promise<OutgoingHttpHeaders> {
    const [state, verifier] = [openid.randomState(), openid.randomPKCECodeVerifier()];
    const { href } = openid.buildAuthorizationUrl((this.#provider ??= await discover(this.#config)), {
      redirect_uri: `${url.origin}${RETURN_PATH}`,
      scope: this.#config.scope ?? "openid email",
      state,
      code_challenge: await openid.calculatePKCECodeChallenge(verifier),
      code_challenge_method: "S256",
    });
    return { location: href, "set-cookie": cookie(url, `${state}.${verifier}`, LOGIN_SECONDS) };
  }

  /** Returns the headers of a redirect to the web UI. Browsers do not send the part after "#" to any server. */
  async finish(url: URL, { headers }: IncomingMessage): Promise<OutgoingHttpHeaders> {
    const [, expectedState, pkceCodeVerifier] =
      new RegExp(`${COOKIE}=([\\w-]+)\\.([\\w-]+)`).exec(headers.cookie ?? "") ?? [];
    if (expectedState === undefined || pkceCodeVerifier === undefined)
      throw new GodwitError("invalid", "this login was not begun in this browser, or took too long");
    const provider = (this.#provider ??= await discover(this.#config));
    const checks = { expectedState, pkceCodeVerifier, idTokenExpected: true };
    const { id_token: token = "" } = await openid.authorizationCodeGrant(provider, url, checks);
    return { location: `/#token=${token}`, "set-cookie": cookie(url, "", 0) };
  }
}
