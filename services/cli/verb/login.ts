/** `login`, `logout` and `access invite`. A login uses the device flow (RFC 8628), which also works without a browser. */

import {
  calculatePKCECodeChallenge,
  type Configuration,
  initiateDeviceAuthorization,
  pollDeviceAuthorizationGrant,
  randomPKCECodeVerifier,
  ResponseBodyError,
} from "openid-client";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import { certificatesIn, fingerprintOf } from "../../../proto/contract/authorities.ts";
import { PORTS } from "../../../proto/contract/ports.ts";
import { grantsText } from "../../../proto/contract/rights.ts";
import type { LoginDescription } from "../../../proto/gen/godwit/v1/login.ts";
import { apiAddresses, checkTarget } from "../../client/address.ts";
import { ApiClient } from "../../client/api-client.ts";
import { isCallFailure } from "../../client/call-failure.ts";
import { lockContext, setCurrent } from "../../client/context-writer.ts";
import {
  chosenContext,
  type Context,
  contextNames,
  findContext,
  readContext,
  type StoredLogin,
} from "../../client/contexts.ts";
import { describeLogin } from "../../client/describe-login.ts";
import { findCluster } from "../../client/find-cluster.ts";
import {
  askProvider,
  discover,
  type OidcClient,
  revokeRefreshToken,
  scopeFor,
  tokensIn,
} from "../../client/oidc.ts";
import { readText } from "../../local/read-input.ts";
import { remark, say } from "../../local/say.ts";
import { trustedAuthority, type TrustOptions } from "../trust.ts";
import { warnOfVariables } from "./context.ts";
import { lastAddress } from "../../local/connect.ts";

const MAX_TOKEN_BYTES = 64 * 1024;

export interface LoginOptions extends TrustOptions {
  readonly api?: string;
  readonly issuer?: string;
  readonly clientId?: string;
  readonly scope?: string;
  readonly tokenStdin?: boolean;
}

/**
 * Keycloak can demand PKCE here. It is no part of the device flow's standard, and others may refuse a verifier that
 * they do not expect, so it is used only after a refusal.
 */
async function beginDeviceFlow(provider: Configuration, scope: string) {
  try {
    return { device: await initiateDeviceAuthorization(provider, { scope }) };
  } catch (error) {
    if (!(error instanceof ResponseBodyError) || error.error !== "invalid_request") throw error;
    const verifier = randomPKCECodeVerifier();
    const device = await initiateDeviceAuthorization(provider, {
      scope,
      code_challenge: await calculatePKCECodeChallenge(verifier),
      code_challenge_method: "S256",
    });
    return { device, proof: { code_verifier: verifier } };
  }
}

async function deviceLogin(client: OidcClient, scope: string | undefined): Promise<StoredLogin> {
  const { issuer } = client;
  const provider = await discover(client);
  if (provider.serverMetadata().device_authorization_endpoint === undefined)
    throw new GodwitError(
      "refused",
      `the provider ${issuer} does not offer the device flow, which the command line needs`,
    );
  const { device, proof } = await askProvider(issuer, () =>
    beginDeviceFlow(provider, scopeFor(provider, scope)),
  );
  remark(
    `Open ${device.verification_uri_complete ?? device.verification_uri} and confirm the code ${device.user_code}.`,
  );
  const expiresAtMs = Date.now() + device.expires_in * 1_000;
  const answer = await askProvider(issuer, () => pollDeviceAuthorizationGrant(provider, device, proof)).catch(
    (error: unknown) => {
      throw Date.now() < expiresAtMs
        ? error
        : new GodwitError("deadline", "the code was not confirmed in time");
    },
  );
  return { ...client, ...tokensIn(answer, client), receivedAtMs: Date.now() };
}

const targetsOf = (api: string): string[] =>
  api.split(",").map((one) => {
    const text = one.trim();
    return checkTarget(/^([\w.-]+|\[.*\])$/.test(text) ? `${text}:${PORTS.api}` : text);
  });

/** Finds the context to log in to. A cluster that has none yet gets one that is named after its host. */
function placeOf(address: string | undefined): {
  name: string;
  targets: string[];
  known: Context | undefined;
} {
  const { env } = process;
  const api = address ?? (env["GODWIT_API"] || undefined);
  if (api === undefined) {
    const name = chosenContext(env);
    if (name === undefined) throw new GodwitError("invalid", "name the cluster: godwit login ADDRESS");
    const known = readContext(name, env);
    return { name, targets: targetsOf(known.api), known };
  }
  const targets = targetsOf(api);
  const isSame = (context: Context | undefined): boolean =>
    context?.api.split(",").some((one) => targets.includes(one)) === true;
  const host = targets[0]?.startsWith("unix:") ? "local" : (targets[0] ?? "").replace(/:\d+$/, "");
  const name =
    env["GODWIT_CONTEXT"] ||
    (contextNames(env).find((one) => isSame(findContext(one, env))) ??
      host.replace(/[^\w.]+/g, "-").replace(/^[-_.]+|-$/g, ""));
  const known = findContext(name, env);
  if (known !== undefined && !isSame(known))
    throw new GodwitError(
      "exists",
      `the context ${name} is for ${known.api}; choose another name with --context`,
    );
  return { name, targets, known };
}

async function describe(api: string, ca: string | undefined): Promise<LoginDescription> {
  const addresses = api.split(",").map((target) => ({
    target,
    ...(ca !== undefined && !target.startsWith("unix:") && { tls: { ca } }),
  }));
  return await describeLogin(addresses).catch((error: unknown) => {
    if (
      ca === undefined ||
      !isCallFailure(error) ||
      !/self.signed|unable to (verify|get)|signature/i.test(error.details)
    )
      throw error;
    throw new GodwitError(
      "refused",
      `the certificate of ${api} is not from the authority that you trust; if the cluster has a new one, repeat with --fingerprint or --ca`,
    );
  });
}

async function credentialsFor(
  { provider }: LoginDescription,
  { scope, tokenStdin }: LoginOptions,
): Promise<Pick<Context, "login" | "token">> {
  if (tokenStdin === true) {
    const token = (await readText("-", MAX_TOKEN_BYTES)).trim();
    if (/^[!-~]+$/.test(token)) return { token };
    throw new GodwitError("invalid", "standard input does not contain a token");
  }
  if (provider === undefined)
    throw new GodwitError(
      "refused",
      "this cluster has no provider of logins; give a token with --token-stdin",
    );
  const { clientId, clientSecret, issuer, userInfo } = provider;
  const client = { issuer, clientId, clientSecret: clientSecret || undefined, userInfo };
  return { login: await deviceLogin(client, scope ?? (provider.scope || undefined)) };
}

async function logInAndStore(address: string | undefined, options: LoginOptions): Promise<void> {
  const { known, name, targets } = placeOf(address);
  lastAddress.value = targets.join();
  const ca = await trustedAuthority(targets, options, known?.ca);
  const description = await describe(targets.join(), ca);
  const api = [...new Set([...targets, ...(ca === undefined ? [] : description.addresses)])].join();
  const { login, token } = await credentialsFor(description, options);
  const env = { GODWIT_TLS_CA: ca, GODWIT_TOKEN: login?.idToken ?? token };
  using client = new ApiClient(apiAddresses(api, env), env);
  const { grants, name: user } = await client.call("whoAmI", {});
  {
    using locked = await lockContext(name, process.env);
    locked.write({ api, ca, user, token, login });
  }
  // Logging in again to a context chosen by --context or GODWIT_CONTEXT does not make it the current one.
  const isCurrent = known === undefined || !process.env["GODWIT_CONTEXT"];
  if (isCurrent) await setCurrent(name, process.env);
  say(`logged in to ${name} as ${user}: ${grantsText(grants)}`);
  if (isCurrent) remark(`${name} is now the current context.`);
  if (login !== undefined && login.refreshToken === undefined)
    remark(
      "The provider gave no refresh token, so this login ends with its ID token. The cluster's oidc.scope may need offline_access.",
    );
  warnOfVariables();
}

export async function logIn(address: string | undefined, options: LoginOptions): Promise<void> {
  const { clientId, issuer, scope = "openid email" } = options;
  if (issuer === undefined && clientId === undefined)
    return await logInAndStore(address ?? options.api, options);
  if (issuer === undefined || clientId === undefined || address !== undefined)
    throw new GodwitError("invalid", "give either the cluster's address, or both --issuer and --client-id");
  say((await deviceLogin({ issuer, clientId }, scope)).idToken);
}

/** Tells the provider that a login has ended. The caller has removed it from this machine already. */
export async function endLogin({ login, token }: Context): Promise<void> {
  if (token !== undefined)
    remark("The token itself stays valid until it expires or 'godwit token revoke' ends it.");
  if (login?.refreshToken === undefined) return;
  try {
    if (!(await revokeRefreshToken(await discover(login), login.refreshToken)))
      remark("The provider offers no way to revoke a refresh token, so a copy of it would stay valid.");
  } catch (cause) {
    const message = `the login is removed from this machine, but its refresh token was not revoked: ${messageOf(cause)}`;
    throw new GodwitError("refused", message, { cause });
  }
}

export async function logOut(): Promise<void> {
  const name = chosenContext(process.env);
  if (name === undefined) throw new GodwitError("not-found", "no context is in use; name one with --context");
  using locked = await lockContext(name, process.env);
  const context = readContext(name, process.env);
  const { api, ca, isLoggedOut, login, token } = context;
  if (isLoggedOut !== true && (login ?? token) === undefined)
    throw new GodwitError(
      "refused",
      `the context ${name} has no login; 'godwit context rm ${name}' removes it`,
    );
  locked.write({ api, ca, isLoggedOut: true });
  await endLogin(context);
  say(`logged out of ${name}`);
  if (process.env["GODWIT_TOKEN"] !== undefined) remark("GODWIT_TOKEN is still set, and still counts.");
}

export async function invite(options: { readonly api?: string }): Promise<void> {
  const { addresses } = findCluster(options.api, process.env);
  lastAddress.value = addresses.map(({ target }) => target).join();
  const { addresses: advertised, authority, provider } = await describeLogin(addresses);
  const own = addresses.flatMap(({ target, tls }) => (tls === undefined ? [] : target));
  const targets = [...new Set([...own, ...advertised])];
  if (authority === "" || targets.length === 0)
    throw new GodwitError(
      "refused",
      "this cluster's API has no address with TLS, so others cannot log in to it",
    );
  const flags = `--fingerprint ${fingerprintOf(certificatesIn(authority))}${provider ? "" : " --token-stdin"}`;
  say(
    `godwit login ${targets.map((target) => (target.includes("[") ? `'${target}'` : target)).join()} ${flags}`,
  );
}
