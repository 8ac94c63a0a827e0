/** Runs the package oidc-provider on loopback, set up to behave as the providers that companies have. */

import { generateKeyPairSync, hash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

import { type ClientMetadata, Provider } from "oidc-provider";

export interface Manner {
  /** The scopes that clients may ask for, each with the claims that it brings. */
  readonly scopes: Readonly<Record<string, string[]>>;
  readonly claims: Record<string, unknown>;
  /** Keycloak sends a refresh token with every login, and most others only for the scope offline_access. */
  readonly refreshes?: "always";
  /** Google has a second client for devices, demands both secrets, and answers in the form of an early draft. */
  readonly isGoogle?: boolean;
  /** Keycloak can demand PKCE in the device flow too. */
  readonly needsPkce?: boolean;
  /** Authelia takes a secret only in the way that is registered, by default in the header. */
  readonly needsBasic?: boolean;
  /** Without a claims policy, Authelia gives the claims of scopes only at UserInfo. */
  readonly hasBareIdTokens?: boolean;
}

const DEVICE_GRANT = "urn:ietf:params:oauth:grant-type:device_code";
const ALL_SCOPES = ["openid", "email", "profile", "groups", "offline_access"];
const KEY = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });
const HOUR = 3_600;

function clientsOf({ isGoogle, needsBasic, scopes }: Manner): ClientMetadata[] {
  const hasSecrets = isGoogle || needsBasic;
  const client = (id: string, ...grants: string[]): ClientMetadata => ({
    client_id: id,
    // A native client may return to any port of the loopback.
    application_type: "native",
    redirect_uris: ["http://127.0.0.1/login/return"],
    response_types: grants.includes("authorization_code") ? ["code"] : [],
    grant_types: [...grants, "refresh_token"],
    scope: Object.keys(scopes).join(" "),
    token_endpoint_auth_method: needsBasic ? "client_secret_basic" : isGoogle ? "client_secret_post" : "none",
    ...(hasSecrets && { client_secret: `secret of ${id}` }),
  });
  return hasSecrets
    ? [client("godwit", "authorization_code"), client("godwit-cli", DEVICE_GRANT)]
    : [client("godwit", "authorization_code", DEVICE_GRANT)];
}

export async function startCompanyProvider(manner: Manner) {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { claims, hasBareIdTokens = false, isGoogle, needsBasic, needsPkce, refreshes, scopes } = manner;
  const state = {
    claims: { ...claims },
    accountId: "1",
    idTokenSeconds: 300,
    refreshes: 0,
    isDisabled: false,
    isDown: false,
    sendsIdTokens: true,
  };
  let isOffline = false;
  let challenge: unknown;
  const provider = new Provider(issuer, {
    clients: clientsOf(manner),
    scopes: ALL_SCOPES,
    claims: scopes,
    jwks: { keys: [KEY] },
    cookies: { keys: ["for tests"] },
    conformIdTokenClaims: hasBareIdTokens,
    extraParams: ["access_type"],
    // A refresh token that comes twice ends the whole login.
    rotateRefreshToken: !isGoogle,
    expiresWithSession: () => false,
    issueRefreshToken: (_, client, code) =>
      refreshes === "always" ||
      code.scopes.has("offline_access") ||
      (isGoogle === true && (client.clientId === "godwit-cli" || isOffline)),
    findAccount: (_, sub) =>
      state.isDisabled ? undefined : { accountId: sub, claims: () => ({ sub, ...state.claims }) },
    features: {
      devInteractions: { enabled: false },
      deviceFlow: { enabled: true },
      revocation: { enabled: true },
    },
    ttl: {
      ...{
        AccessToken: HOUR,
        DeviceCode: HOUR,
        Grant: HOUR,
        Interaction: HOUR,
        RefreshToken: HOUR,
        Session: HOUR,
      },
      IdToken: () => state.idTokenSeconds,
    },
  });
  provider.use(async (context, next) => {
    const refuse = (status: number, error: string): void =>
      void Object.assign(context, { status, body: { error } });
    // oidc-provider itself takes a secret in either place, and knows no PKCE for devices.
    if (needsBasic && /^\/(token|device\/auth)/.test(context.path) && !context.get("authorization"))
      return refuse(401, "invalid_client");
    await next();
    const form = Object(context["oidc"]?.body) as Record<string, string | undefined>;
    if (needsPkce && context.path === "/device/auth") {
      if (form["code_challenge_method"] !== "S256") return refuse(400, "invalid_request");
      challenge = form["code_challenge"];
    }
    const proof = form["code_verifier"] && hash("sha256", form["code_verifier"], "base64url");
    if (form["grant_type"] === DEVICE_GRANT && proof !== challenge) return refuse(400, "invalid_grant");
    const body = Object(context.body) as Record<string, unknown>;
    if (context.path === "/device/auth" && context.status === 200) {
      const { verification_uri: url, verification_uri_complete: _, ...rest } = body;
      context.body = { ...(isGoogle ? { ...rest, verification_url: url } : body), interval: 0.1 };
    }
    if (!state.sendsIdTokens) delete body["id_token"];
    if (isGoogle && body["error"] === "authorization_pending") context.status = 428;
    if (isGoogle && "scopes_supported" in body) body["scopes_supported"] = Object.keys(scopes);
  });
  provider.on("grant.success", ({ oidc }) => {
    if (oidc.params?.["grant_type"] === "refresh_token") state.refreshes += 1;
  });

  /** The person at the browser is always logged in, and agrees to everything. */
  async function interact(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { params } = await provider.interactionDetails(request, response);
    isOffline = params["access_type"] === "offline";
    const grant = new provider.Grant({ accountId: state.accountId, clientId: String(params["client_id"]) });
    grant.addOIDCScope(String(params["scope"]));
    const consent = { grantId: await grant.save() };
    await provider.interactionFinished(request, response, { login: { accountId: state.accountId }, consent });
  }
  const serve = provider.callback();
  server.on("request", (request, response) => {
    if (state.isDown) response.writeHead(503).end();
    else void (request.url?.startsWith("/interaction/") ? interact : serve)(request, response);
  });
  return Object.assign(state, { issuer, [Symbol.dispose]: () => server.close().closeAllConnections() });
}

/** Follows redirects and keeps cookies, as a browser does. */
export class Visitor {
  readonly #cookies = new Map<string, string>();

  /** Stops at a redirect to the web UI's page, whose address is then the result's `url`. */
  async open(
    start: string,
    body?: string | URLSearchParams,
  ): Promise<{ url: string; status: number; text: string }> {
    for (let url = start; ; body = undefined) {
      const cookie = Array.from(this.#cookies, (pair) => pair.join("=")).join("; ");
      const answer = await fetch(url, {
        redirect: "manual",
        headers: { cookie },
        ...(body && { method: "POST", body }),
      });
      for (const line of answer.headers.getSetCookie()) {
        const [, name = "", value = ""] = /^([^=]+)=([^;]*)/.exec(line) ?? [];
        this.#cookies.set(name, value);
      }
      const [location, text] = [answer.headers.get("location"), await answer.text()];
      if (location !== null) url = new URL(location, url).href;
      if (location === null || url.includes("#")) return { url, status: answer.status, text };
    }
  }

  /** Does what the line "Open URL and confirm the code CODE." asks for. */
  async confirm(line: string): Promise<void> {
    const [, url = "", code = ""] = /Open ([^\s?]+)\S* and confirm the code (\S+)\./.exec(line) ?? [];
    const [, xsrf = ""] = /name="xsrf" value="([^"]+)"/.exec((await this.open(url)).text) ?? [];
    await this.open(url, new URLSearchParams({ xsrf, user_code: code, confirm: "yes" }));
  }
}
