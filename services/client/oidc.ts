/** Talks to an OpenID Connect provider, for the command line, the web UI's server and the API. */

import * as openid from "openid-client";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { isLoopback } from "../../shared/net/loopback.ts";
import { fetchOutside } from "../../shared/net/outbound.ts";

export interface OidcClient {
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret?: string | undefined;
  /** The API asks UserInfo for claims that the ID token lacks, and so needs the access token too. */
  readonly userInfo?: boolean | undefined;
}

export interface OidcConfig extends OidcClient {
  /** Undefined leaves the choice to `scopeFor`. */
  readonly scope?: string | undefined;
  readonly nameClaim: string;
  readonly groupsClaim: string;
  /** The command line's client, if it is not `clientId`. */
  readonly cliClientId?: string | undefined;
  /** The API gives this secret to anybody who asks. */
  readonly cliClientSecret?: string | undefined;
  readonly allowUnverifiedEmail?: boolean;
  /** Further parameters of the web UI's redirect to the provider, as a query string. */
  readonly webParameters?: string | undefined;
}

export interface Tokens {
  /** The token that is sent to the API. With `userInfo`, the access token is appended as a fourth segment. */
  readonly idToken: string;
  /** Computed from the provider's times alone, so it is right even if this machine's clock is off. */
  readonly lifetimeMs: number;
  readonly refreshToken: string | undefined;
}

const PATIENCE_SECONDS = 10;
/** These errors of OAuth say that the same request may succeed later. */
const TRANSIENT = ["server_error", "temporarily_unavailable"];

/** Extracts the provider's error, which the library's own messages leave out. */
async function refusalIn(error: unknown): Promise<{ error?: unknown; error_description?: unknown }> {
  if (error instanceof openid.ResponseBodyError || error instanceof openid.AuthorizationResponseError)
    return error;
  if (!(error instanceof openid.WWWAuthenticateChallengeError)) return {};
  const body: unknown = await error.response.json().catch(() => undefined);
  return { ...error.cause[0]?.parameters, ...Object(body) };
}

function faultIn(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined;
  if (cause instanceof Response) return `${cause.url} answered with status ${cause.status}`;
  const { body, expected } = Object(cause) as { body?: { issuer?: unknown }; expected?: unknown };
  if (expected !== undefined && typeof body?.issuer === "string") return `it calls itself ${body.issuer}`;
  return cause instanceof Error && !(error instanceof GodwitError) ? faultIn(cause) : messageOf(error);
}

/** @throws GodwitError with the provider's reason: `unauthenticated` if it refuses, else `refused` and retryable */
export async function askProvider<T>(issuer: string, question: () => Promise<T>): Promise<T> {
  try {
    return await question();
  } catch (cause) {
    const { error, error_description: description } = await refusalIn(cause);
    const said = [error, description].filter((part) => typeof part === "string").join(": ");
    const reason = (said || faultIn(cause)).replace(/[\p{C}\s]+/gu, " ").slice(0, 500);
    throw typeof error === "string" && !TRANSIENT.includes(error)
      ? new GodwitError("unauthenticated", `the provider ${issuer} refuses (${reason})`, { cause })
      : new GodwitError("refused", `cannot ask the provider ${issuer}: ${reason}`, {
          cause,
          retryable: true,
        });
  }
}

const fieldsIn = async (response: Response): Promise<Record<string, unknown>> =>
  Object(
    await response
      .clone()
      .json()
      .catch(() => undefined),
  );

/** Google calls the device flow's `verification_uri` by the name that it had in a draft of the standard. */
const fetchFromProvider: openid.CustomFetch = async (url, options) => {
  const response = await fetchOutside(url, options as RequestInit);
  if (!response.ok || options.method !== "POST") return response;
  const body = await fieldsIn(response);
  const draftName = body["verification_url"];
  return draftName === undefined ? response : Response.json({ verification_uri: draftName, ...body });
};

const refusesClient = async (response: Response): Promise<boolean> =>
  response.status === 401 || (!response.ok && (await fieldsIn(response))["error"] === "invalid_client");

/**
 * Moves the secret from the body to the header if the provider takes it only there. That depends on how the client is
 * registered, which discovery does not tell. A request whose client is refused spends no code or token.
 */
function fetchWithSecret(issuer: string, clientId: string, secret: string): openid.CustomFetch {
  let needsHeader = false;
  return async (url, options) => {
    if (!(options.body instanceof URLSearchParams)) return await fetchFromProvider(url, options);
    const first = needsHeader ? undefined : await fetchFromProvider(url, options);
    if (first !== undefined && !(await refusesClient(first))) return first;
    const [body, headers] = [new URLSearchParams(options.body), new Headers(options.headers)];
    body.delete("client_secret");
    openid.ClientSecretBasic(secret)({ issuer }, { client_id: clientId }, body, headers);
    const second = await fetchFromProvider(url, { ...options, body, headers: Object.fromEntries(headers) });
    needsHeader = !(await refusesClient(second));
    return needsHeader ? second : (first ?? second);
  };
}

export const discover = ({ clientId, clientSecret, issuer }: OidcClient): Promise<openid.Configuration> =>
  askProvider(issuer, () => {
    const url = new URL(issuer);
    return openid.discovery(
      url,
      clientId,
      clientSecret,
      clientSecret === undefined ? openid.None() : undefined,
      {
        timeout: PATIENCE_SECONDS,
        execute: isLoopback(url.hostname) ? [openid.allowInsecureRequests] : [],
        [openid.customFetch]:
          clientSecret === undefined ? fetchFromProvider : fetchWithSecret(issuer, clientId, clientSecret),
      },
    );
  });

/** Most providers send a refresh token only for the scope `offline_access`, and Google refuses that scope. */
export const scopeFor = (provider: openid.Configuration, configured: string | undefined): string =>
  configured ??
  `openid email${provider.serverMetadata().scopes_supported?.includes("offline_access") ? " offline_access" : ""}`;

export type TokenAnswer = openid.TokenEndpointResponse & openid.TokenEndpointResponseHelpers;

export function tokensIn(answer: TokenAnswer, { userInfo }: Pick<OidcClient, "userInfo">): Tokens {
  const claims = answer.claims();
  if (answer.id_token === undefined || claims === undefined)
    throw new GodwitError("unauthenticated", 'the provider sent no ID token; the scope needs "openid"');
  const lifetimeMs = (claims.exp - claims.iat) * 1_000;
  if (userInfo !== true) return { idToken: answer.id_token, lifetimeMs, refreshToken: answer.refresh_token };
  return {
    idToken: `${answer.id_token}.${Buffer.from(answer.access_token).toString("base64url")}`,
    lifetimeMs: Math.min(lifetimeMs, (answer.expires_in || Infinity) * 1_000),
    refreshToken: answer.refresh_token,
  };
}

/** Takes `Tokens.idToken` apart again. */
export function partsOf(token: string): { idToken: string; accessToken?: string } {
  const [, idToken, access = ""] = /^((?:[\w-]+\.){2}[\w-]+)\.([\w-]+)$/.exec(token) ?? [];
  return idToken === undefined
    ? { idToken: token }
    : { idToken, accessToken: Buffer.from(access, "base64url").toString() };
}

/**
 * Many providers accept a refresh token only once, and end the whole login if it comes a second time.
 * @param keep Called with the next refresh token if the refresh fails after the given one was used up.
 */
export async function refresh(
  provider: openid.Configuration,
  given: string,
  client: Pick<OidcClient, "userInfo"> = {},
  keep?: (refreshToken: string) => void,
): Promise<Tokens> {
  const { issuer } = provider.serverMetadata();
  const answer = await askProvider(issuer, () => openid.refreshTokenGrant(provider, given));
  const refreshToken = answer.refresh_token ?? given;
  if (answer.id_token !== undefined) return { ...tokensIn(answer, client), refreshToken };
  keep?.(refreshToken);
  throw new GodwitError(
    "unauthenticated",
    `the provider ${issuer} sent no new ID token with the refresh, so the login ends with the last one`,
  );
}

/** Returns false if the provider offers no revocation (RFC 7009). */
export async function revokeRefreshToken(provider: openid.Configuration, token: string): Promise<boolean> {
  const { issuer, revocation_endpoint: endpoint } = provider.serverMetadata();
  if (endpoint === undefined) return false;
  await askProvider(issuer, () =>
    openid.tokenRevocation(provider, token, { token_type_hint: "refresh_token" }),
  );
  return true;
}
