/** Logs in with the command and the web UI at an independent provider, the package oidc-provider. */

import { once } from "node:events";
import { globSync, mkdtempSync, readFileSync, statSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";

import { decodeJwt } from "jose";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";

import { certificatesIn, fingerprintOf } from "../../../proto/contract/authorities.ts";
import { parseGrant } from "../../../proto/contract/rights.ts";
import { silent } from "../../../scheduler/testing/sample.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { runCommand } from "../../cli/testing/run-command.ts";
import { readContext } from "../../client/contexts.ts";
import { connect, type Godwit } from "../../client/mod.ts";
import { discover, refresh } from "../../client/oidc.ts";
import { LOGOUT_PATH, REFRESH_PATH, type Refreshed } from "../../web/protocol.ts";
import { uiServer } from "../../web/server.ts";
import { type Manner, startCompanyProvider, Visitor } from "../../web/testing/company-provider.ts";
import { UiClient } from "../../web/testing/ui-client.ts";
import { parseOidc } from "../config-outside.ts";
import { LayerStore } from "../image/layer-store.ts";
import { startApi } from "../server.ts";
import { ApiCluster } from "../testing/api-cluster.ts";
import { makeCertificate } from "../testing/secured-api.ts";
import { Provider } from "./provider.ts";

const EMAIL = ["email", "email_verified"];
const ADA = { email: "Ada@Example.org", email_verified: true, groups: ["ops"] };
const KEYCLOAK: Manner = {
  scopes: { openid: ["sub", "groups"], email: EMAIL, offline_access: [] },
  claims: ADA,
  refreshes: "always",
};
const DEX: Manner = {
  scopes: { openid: ["sub"], email: EMAIL, groups: ["groups"], offline_access: [] },
  claims: ADA,
};
const AUTHENTIK: Manner = {
  scopes: { openid: ["sub"], email: EMAIL, profile: ["groups"], offline_access: [] },
  claims: { ...ADA, email_verified: false },
};
const ENTRA: Manner = {
  scopes: { openid: ["sub", "roles", "hasgroups"], email: ["email"], profile: ["oid"], offline_access: [] },
  claims: { email: ADA.email, oid: "0f3a", roles: ["ops"], hasgroups: true },
};
const GOOGLE: Manner = {
  scopes: { openid: ["sub", "hd"], email: EMAIL },
  claims: { ...ADA, hd: "ops" },
  isGoogle: true,
};
/** Unlike the providers that it stands for, oidc-provider accepts offline_access from a browser only with this. */
const CONSENT = { webParameters: "prompt=consent" };
const SECRETS = {
  clientSecret: "secret of godwit",
  cliClientId: "godwit-cli",
  cliClientSecret: "secret of godwit-cli",
};

let cluster: ApiCluster;
let root: Godwit;
let tls: { caFile: string; certFile: string; keyFile: string };
let fingerprint: string;

beforeAll(async () => {
  // oidc-provider warns of each default that is not meant for production.
  const spies = (["warn", "info"] as const).map((level) => vi.spyOn(console, level).mockReturnValue());
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  for (const spy of spies) cluster.stack.use(spy);
  const folder = join(cluster.folder, "tls");
  await makeCertificate(folder, "api", "127.0.0.1");
  tls = { caFile: `${folder}/ca.crt`, certFile: `${folder}/api.crt`, keyFile: `${folder}/api.key` };
  fingerprint = fingerprintOf(certificatesIn(readFileSync(tls.caFile, "utf8")));
  root = cluster.stack.use(await connect({ address: cluster.unixAddress }));
  await root.setAccess({ subject: "group:ops", grants: [parseGrant("viewer")] });
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(() => cluster[Symbol.asyncDispose]());

/** Starts a provider, and an API and a web UI with these settings for it. The user's home is empty. */
async function company(manner: Manner, settings: object = {}) {
  const { connection, scheduler, stack } = cluster;
  const home = mkdtempSync(join(cluster.folder, "home-"));
  vi.stubEnv("XDG_CONFIG_HOME", home).stubEnv("GODWIT_API", undefined).stubEnv("GODWIT_DEV_DATA", undefined);
  const provider = stack.use(await startCompanyProvider(manner));
  const oidc = parseOidc({ issuer: provider.issuer, clientId: "godwit", ...settings });
  const clock = { aheadMs: 0 };
  const { addresses } = stack.use(
    await startApi({
      ...{
        scheduler,
        connection,
        tls,
        logger: silent,
        maxImageBytes: 2 ** 30,
        version: "1.2.3",
        dataDir: home,
      },
      layers: await LayerStore.open(connection, 1),
      listen: [
        { kind: "tcp", host: "127.0.0.1", port: 0 },
        { kind: "unix", path: join(home, "api.sock") },
      ],
      provider: new Provider(oidc),
      nowMs: () => Date.now() + clock.aheadMs,
    }),
  );
  const [address = "", socket = ""] = addresses;
  const web = uiServer({ api: socket, caFile: undefined, oidc, pair: undefined }, () => undefined);
  await once(web.listen(0, "127.0.0.1"), "listening");
  stack.defer(() => web.close().closeAllConnections());
  const page = `127.0.0.1:${(web.address() as AddressInfo).port}`;
  const cli = (words: string, input = "") =>
    runCommand(words.split(" "), {
      stdin: Buffer.from(input),
      timeoutMs: 120_000,
      onRemark: (line) => void (line.startsWith("Open ") && new Visitor().confirm(line)),
    });
  const visitor = new Visitor();
  const post = (path: string, refreshToken?: string) =>
    visitor.open(`http://${page}${path}`, JSON.stringify({ refreshToken }));
  const stored = () => readContext("work", process.env);
  return {
    ...{ address, cli, clock, home, page, post, provider, stored },
    logIn: () => cli(`login ${address} --fingerprint ${fingerprint} --context work`),
    visit: () => visitor.open(`http://${page}/login`),
    refreshOnPage: async (token?: string) => JSON.parse((await post(REFRESH_PATH, token)).text) as Refreshed,
    /** Makes the stored ID token look older; by default, expired. */
    age: (times: object = { receivedAtMs: 0 }): void => {
      const aged = { ...stored(), login: { ...stored().login, ...times } };
      writeFileSync(join(home, "godwit/contexts/work.json"), JSON.stringify(aged));
    },
  };
}

const whoIs = async (address: string, token: string) => {
  using godwit = await connect({ address, token, tls: { ca: tls.caFile } });
  return await godwit.whoAmI();
};

describe("each provider, with the settings of the manual", () => {
  test.each([
    ["Keycloak", { ...KEYCLOAK, needsPkce: true }, { scope: "openid email" }],
    ["Dex", DEX, { scope: "openid email groups offline_access", ...CONSENT }],
    [
      "Authelia",
      { ...DEX, needsBasic: true, hasBareIdTokens: true },
      { scope: "openid email groups offline_access", userInfo: true, ...SECRETS, ...CONSENT },
    ],
    [
      "Authentik",
      AUTHENTIK,
      { scope: "openid email profile offline_access", allowUnverifiedEmail: true, ...CONSENT },
    ],
    [
      "Entra",
      ENTRA,
      { scope: "openid profile offline_access", nameClaim: "oid", groupsClaim: "roles", ...CONSENT },
    ],
    [
      "Google",
      GOOGLE,
      {
        ...SECRETS,
        ...{ groupsClaim: "hd", webParameters: "access_type=offline&prompt=consent" },
      },
    ],
  ])("%s gives the command and the web UI a login that can be refreshed", async (title, manner, settings) => {
    const { address, logIn, refreshOnPage, stored, visit } = await company(manner, settings);
    const name = title === "Entra" ? "user:0f3a" : "user:Ada@Example.org";
    expect(await logIn()).toMatchObject({ code: 0, stdout: `logged in to work as ${name}: viewer\n` });
    const { login = expect.fail("no login is stored") } = stored();
    expect(JSON.stringify(login)).not.toContain('"secret of godwit"');
    expect((await visit()).url).toMatch(/\/#token=[\w.-]+$/);
    const refreshed = [
      await refresh(await discover(login), login.refreshToken ?? "", login),
      await refreshOnPage((await refreshOnPage()).refreshToken),
    ];
    for (const { idToken } of refreshed)
      expect(await whoIs(address, idToken)).toMatchObject({ name, grants: [{ role: "viewer" }] });
  });
});

describe("a login that fails says why", () => {
  test("in the provider's words", async () => {
    const { logIn, visit } = await company(KEYCLOAK, { scope: "openid email groups" });
    const reason = "refuses (invalid_scope: requested scope is not allowed)";
    expect(await logIn()).toMatchObject({ code: 1, stderr: expect.stringContaining(reason) });
    expect(await visit()).toMatchObject({ status: 400, text: expect.stringContaining(reason) });
  });

  test.each([
    ["an address that is not verified", AUTHENTIK, "oidc.allowUnverifiedEmail"],
    ["claims that only UserInfo has", { ...DEX, hasBareIdTokens: true }, "set oidc.userInfo"],
    ["too many groups", ENTRA, "is in too many groups"],
  ])("for %s", async (_, manner, reason) => {
    const { address, visit } = await company(manner);
    await expect(whoIs(address, (await visit()).url.split("#token=")[1] ?? "")).rejects.toThrow(reason);
  });

  test("and is not sent to a cluster whose authority is unknown, or is another one", async () => {
    const { address, cli, home } = await company(KEYCLOAK);
    const [unknown, other] = await Promise.all([
      cli(`login ${address}`),
      cli(`login ${address} --fingerprint 00`),
    ]);
    expect(unknown).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`Its fingerprint is ${fingerprint}`),
    });
    expect(other).toMatchObject({ code: 1, stderr: expect.stringContaining("has another fingerprint") });
    expect(globSync(`${home}/godwit`)).toEqual([]);
  });
});

test("clients at once refresh a rotating token once; an outage or a missing ID token spoils nothing; a logout revokes it", async () => {
  const { age, cli, home, logIn, provider, stored } = await company(DEX);
  await logIn();
  const modes = globSync(`${home}/godwit/**`).map((path) => statSync(path).mode & 0o077);
  expect(new Set(modes)).toEqual(new Set([0]));

  age();
  provider.isDown = true;
  await expect(connect()).rejects.toThrow(/cannot be renewed: .* answered with status 503$/);
  Object.assign(provider, { isDown: false, sendsIdTokens: false });
  await expect(connect()).rejects.toThrow("sent no new ID token");
  Object.assign(provider, { refreshes: 0, sendsIdTokens: true });
  for (const client of await Promise.all([connect(), connect(), connect({ context: "work" })]))
    client.close();
  expect(provider.refreshes).toBe(1);

  const { login = expect.fail("no login is stored") } = stored();
  expect(await cli("logout")).toMatchObject({ code: 0, stdout: "logged out of work\n" });
  await expect(refresh(await discover(login), login.refreshToken ?? "")).rejects.toThrow("invalid_grant");
  await expect(connect()).rejects.toThrow("you are not logged in to work");
});

test("UserInfo counts only for the ID token's own subject, and is asked once", async () => {
  const settings = { scope: "openid email groups", userInfo: true };
  const { address, page, provider } = await company({ ...DEX, hasBareIdTokens: true }, settings);
  const logIn = async () => (await new Visitor().open(`http://${page}/login`)).url.split("#token=")[1] ?? "";
  const own = await logIn();
  const ada = await whoIs(address, own);
  Object.assign(provider, { accountId: "2", claims: { ...ADA, email_verified: false } });
  const other = await logIn();
  await expect(whoIs(address, other)).rejects.toThrow("has not verified");
  const mixed = own.replace(/[^.]+$/, other.split(".")[3] ?? "");
  await expect(whoIs(address, mixed)).rejects.toThrow(/"sub"|does not belong/);
  provider.isDown = true;
  expect(await whoIs(address, own)).toEqual(ada);
});

const expiryOf = (token = ""): number => (decodeJwt(token).exp ?? 0) * 1_000;

test("a stream outlasts its ID token until the provider ends the login, and a thief's does not", async () => {
  const { address, age, clock, logIn, provider, stored } = await company(KEYCLOAK);
  await logIn();
  const { idToken: first = "" } = stored().login ?? {};
  // The next token expires later than the first, and the client begins to ask for it in a second.
  provider.idTokenSeconds = 3_600;
  using thief = await connect({ address, token: first, tls: { ca: tls.caFile } });
  const stolen = thief.events({ follow: true });
  await stolen.next();
  age({ lifetimeMs: 20_000, receivedAtMs: Date.now() - 10_001 });
  using own = await connect();
  const stream = own.events({ follow: true });
  await stream.next();
  await expect.poll(async () => (await own.whoAmI()).expiresAtMs).toBeGreaterThan(expiryOf(first));

  clock.aheadMs = 600_000;
  await expect(Array.fromAsync(stolen)).rejects.toThrow("the login has expired");
  await root.setSchedulable({ node: "n1", schedulable: false });
  while ((await stream.next()).value.kind !== "node.cordoned");

  age();
  provider.isDisabled = true;
  await expect(connect()).rejects.toThrow(/refuses \(invalid_grant: .*run 'godwit login --context work'/);
});

test("so does a stream of the web UI, until its groups change", async () => {
  const { clock, page, post, provider, refreshOnPage, visit } = await company(KEYCLOAK);
  await visit();
  const first = await refreshOnPage();
  expect((await post(REFRESH_PATH)).status, "the cookie is gone").toBe(204);
  using kept = await UiClient.open(`ws://${page}/calls`, first.idToken);
  using left = await UiClient.open(`ws://${page}/calls`, first.idToken);
  const events = [0, 0];
  const [keptEnd, leftEnd] = [kept, left].map((tab, at) =>
    tab.follow("events", { follow: true }, () => (events[at] = 1)),
  );
  await expect.poll(() => events).toEqual([1, 1]);

  provider.idTokenSeconds = 3_600;
  const second = await refreshOnPage(first.refreshToken);
  kept.renew(second.idToken);
  expect((await kept.call("whoAmI")).message).toMatchObject({ expiresAtMs: expiryOf(second.idToken) });
  clock.aheadMs = 600_000;
  expect((await leftEnd)?.error?.message).toContain("the login has expired");

  Object.assign(provider, { idTokenSeconds: 7_200, claims: { ...ADA, groups: [] } });
  const third = await refreshOnPage(second.refreshToken);
  kept.renew(third.idToken);
  expect((await keptEnd)?.error?.message).toContain("the roles of user:Ada@Example.org have changed");

  expect((await post(LOGOUT_PATH, third.refreshToken)).status).toBe(204);
  expect(await post(REFRESH_PATH, third.refreshToken)).toMatchObject({
    status: 401,
    text: expect.stringContaining("invalid_grant"),
  });
});

test("an invitation and a token make a context, which --context chooses over GODWIT_API", async () => {
  const { address, cli } = await company(KEYCLOAK);
  const { token } = await root.createToken({ name: "ci", grants: [parseGrant("viewer")] });
  await cli(`login ${address} --ca ${tls.caFile} --token-stdin`, `${token}\n`);
  vi.stubEnv("GODWIT_API", cluster.unixAddress);
  const [invitation, plain, chosen] = await Promise.all([
    cli("--context 127.0.0.1 access invite"),
    cli("whoami"),
    cli("whoami --context 127.0.0.1"),
  ]);
  expect([invitation.stdout, plain.stdout, chosen.stdout]).toEqual([
    `godwit login ${address} --fingerprint ${fingerprint}\n`,
    "root: admin\n",
    "token:ci: viewer\n",
  ]);
});
