/**
 * Sends a browser to the company's provider, hands the tokens to the web UI when it comes back, and refreshes them for it.
 * The API checks the ID token at every call, so this server keeps no sessions.
 */

import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { json } from "node:stream/consumers";

import * as openid from "openid-client";

import { GodwitError } from "../../shared/error.ts";
import {
  askProvider,
  discover,
  type OidcConfig,
  refresh,
  revokeRefreshToken,
  scopeFor,
  tokensIn,
} from "../client/oidc.ts";
import { LOGOUT_PATH, REFRESH_PATH, type RefreshRequest } from "./protocol.ts";

const RETURN_PATH = "/login/return";
const COOKIE = "godwit-login";
const LOGIN_SECONDS = 600;
/**
 * This cookie carries the refresh token to the page, because an address would stay in the browser's history. It is deleted
 * at once, because browsers send a cookie to every port of a host, and so to containers too.
 */
const HANDOVER_COOKIE = "godwit-refresh";
const HANDOVER_SECONDS = 60;
const MAX_COOKIE_BYTES = 4_000;
const MAX_BODY_BYTES = 16 * 1024;

export interface LoginAnswer {
  readonly status: number;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string;
}

const cookie = (url: URL, name: string, value: string, seconds: number): string =>
  `${name}=${value}; Path=${name === COOKIE ? "/login" : REFRESH_PATH}; Max-Age=${seconds}; HttpOnly; SameSite=Lax${url.protocol === "https:" ? "; Secure" : ""}`;

async function refreshTokenIn(request: IncomingMessage): Promise<string | undefined> {
  const wrong = new GodwitError("invalid", "the request must be a short JSON object with a refreshToken");
  if (!(Number(request.headers["content-length"]) <= MAX_BODY_BYTES)) throw wrong;
  const { refreshToken } = Object(await json(request).catch(() => Promise.reject(wrong))) as RefreshRequest;
  if (refreshToken === undefined || (typeof refreshToken === "string" && refreshToken !== ""))
    return refreshToken;
  throw wrong;
}

export class Login {
  readonly #config: OidcConfig;
  readonly #warn: (reason: string) => void;
  #found: openid.Configuration | undefined;

  constructor(config: OidcConfig, warn: (reason: string) => void) {
    this.#config = config;
    this.#warn = warn;
  }

  /** Answers a request for a path below /login. */
  async answer(url: URL, request: IncomingMessage): Promise<LoginAnswer> {
    if (request.method !== "POST")
      return await (url.pathname === RETURN_PATH ? this.#finish(url, request) : this.#begin(url));
    if (url.pathname === REFRESH_PATH) return await this.#refresh(url, request);
    if (url.pathname !== LOGOUT_PATH) return { status: 405 };
    const token = await refreshTokenIn(request);
    if (token !== undefined) await revokeRefreshToken(await this.#provider(), token);
    return { status: 204 };
  }

  async #provider(): Promise<openid.Configuration> {
    return (this.#found ??= await discover(this.#config));
  }

  async #begin(url: URL): Promise<LoginAnswer> {
    const [state, verifier] = [openid.randomState(), openid.randomPKCECodeVerifier()];
    const provider = await this.#provider();
    const { href: location } = openid.buildAuthorizationUrl(provider, {
      ...Object.fromEntries(new URLSearchParams(this.#config.webParameters)),
      redirect_uri: `${url.origin}${RETURN_PATH}`,
      scope: scopeFor(provider, this.#config.scope),
      state,
      code_challenge: await openid.calculatePKCECodeChallenge(verifier),
      code_challenge_method: "S256",
    });
    return {
      status: 302,
      headers: { location, "set-cookie": cookie(url, COOKIE, `${state}.${verifier}`, LOGIN_SECONDS) },
    };
  }

  /** Redirects to the web UI. Browsers do not send the part after "#" to any server. */
  async #finish(url: URL, { headers }: IncomingMessage): Promise<LoginAnswer> {
    const [, expectedState, pkceCodeVerifier] =
      new RegExp(`${COOKIE}=([\\w-]+)\\.([\\w-]+)`).exec(headers.cookie ?? "") ?? [];
    if (expectedState === undefined || pkceCodeVerifier === undefined)
      throw new GodwitError("invalid", "this login was not begun in this browser, or took too long");
    const provider = await this.#provider();
    const checks = { expectedState, pkceCodeVerifier, idTokenExpected: true };
    const { idToken, refreshToken = "" } = tokensIn(
      await askProvider(this.#config.issuer, () => openid.authorizationCodeGrant(provider, url, checks)),
      this.#config,
    );
    const handover = encodeURIComponent(refreshToken);
    if (handover === "")
      this.#warn(
        "a login ends with its ID token: the provider gave no refresh token; check oidc.scope and oidc.webParameters",
      );
    if (handover.length > MAX_COOKIE_BYTES)
      this.#warn("a login ends with its ID token: the refresh token is too long for a cookie");
    const cookies = [cookie(url, COOKIE, "", 0), cookie(url, HANDOVER_COOKIE, handover, HANDOVER_SECONDS)];
    return { status: 302, headers: { location: `/#token=${idToken}`, "set-cookie": cookies } };
  }

  async #refresh(url: URL, request: IncomingMessage): Promise<LoginAnswer> {
    const [, handover = ""] =
      new RegExp(`${HANDOVER_COOKIE}=([^;]+)`).exec(request.headers.cookie ?? "") ?? [];
    const given = await refreshTokenIn(request);
    const token = given ?? decodeURIComponent(handover);
    if (token === "") return { status: 204 };
    const body = JSON.stringify(await refresh(await this.#provider(), token, this.#config));
    // The cookie may be waiting for another tab, so only the request that has used it deletes it.
    const used = given === undefined && { "set-cookie": cookie(url, HANDOVER_COOKIE, "", 0) };
    return { status: 200, headers: { "content-type": "application/json", ...used }, body };
  }
}
