/** Tests tokens, certificates, logins, the audit trail and secrets, through the command and the library. */

import { createPublicKey } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";

import { jetstreamManager } from "@nats-io/jetstream";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { hashOfRecord } from "../../../proto/contract/audit-chain.ts";
import { parseGrant } from "../../../proto/contract/rights.ts";
import { LOG_STREAM } from "../../../proto/contract/subjects.ts";
import { Binding } from "../../../proto/gen/godwit/v1/access.ts";
import { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { ContainerSpec, type Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { bindingSet } from "../../../scheduler/state/rules/access.ts";
import type { Cluster } from "../../../scheduler/state/cluster.ts";
import type { ApplyContext } from "../../../scheduler/state/rejection.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { settleRoles } from "../../machine/certificates.ts";
import { newKey, sign } from "../membership/authority.ts";
import { tarOf } from "../image/testing/archives.ts";
import { apiAddresses } from "../../client/address.ts";
import { ApiClient, messagesOf } from "../../client/api-client.ts";
import { ApiCluster } from "../testing/api-cluster.ts";
import { auditLine, recordOfLine } from "../../cli/shape/audit.ts";
import { UiClient } from "../../web/testing/ui-client.ts";
import { TestProvider } from "../../web/testing/provider.ts";
import { makeCertificate, type SecuredApi, startSecuredApi } from "../testing/secured-api.ts";

let cluster: ApiCluster;
let api: SecuredApi;

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  api = await startSecuredApi(cluster);
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
});
afterAll(() => cluster[Symbol.asyncDispose]());

const as = async (name: string, ...roles: string[]) => await api.connectAs(await api.token(name, ...roles));
const spec = (name: string, more: Parameters<typeof ContainerSpec.create>[0] = {}) => ({
  spec: ContainerSpec.create({ name, image: "base", ...more }),
});
const failure = (code: string, text: string) => ({ code, message: expect.stringContaining(text) });

describe("tokens", () => {
  test("a token has its roles and no others, also on root's socket", async () => {
    const made = await api.cli([
      "token",
      "create",
      "ci",
      "--role",
      "viewer",
      "--role",
      "logs:shop",
      "--expires",
      "1h",
    ]);
    const env = { GODWIT_TOKEN: made.stdout.trim() };
    expect((await api.cli(["whoami"], { env })).stdout).toMatch(
      /^token:ci: viewer, logs:shop; expires in (59|60)m\n$/,
    );
    expect(await api.cli(["--api", api.socket, "node", "cordon", "n1"], { env })).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('token:ci lacks the right "hosts" for the whole cluster'),
    });
    expect((await api.cli(["token", "ls", "-o", "json"])).stdout).not.toMatch(/[0-9a-f]{64}/);
    expect(await api.cli(["--api", api.socket, "ps"], { env: { GODWIT_TOKEN: "" } })).toMatchObject({
      code: 2,
    });
  });

  test("revoking ends a stream that is open, and so does the end of a token's time", async () => {
    const [revoked, { token }] = [
      await as("gone", "viewer"),
      await api.root.createToken({
        name: "short",
        validSeconds: 3600,
        grants: [{ role: "viewer", project: "" }],
      }),
    ];
    const stream = revoked.events({ follow: true });
    await stream.next();
    await api.root.removeAccess({ subject: "token:gone" });
    await expect(Array.fromAsync(stream)).rejects.toMatchObject(failure("unauthenticated", "revoked"));
    await expect(revoked.listNodes()).rejects.toMatchObject({ code: "unauthenticated" });

    const expiring = (await api.connectAs(token)).events({ follow: true });
    await expiring.next();
    Object.assign(cluster.scheduler.state().bindings["token:short"] ?? {}, { expiresAtMs: 1 });
    await expect(Array.fromAsync(expiring)).rejects.toMatchObject(failure("unauthenticated", "expired"));
  });

  test("a new token of the same name does not revive the old one", async () => {
    const old = await as("again", "viewer");
    await expect(api.token("again", "admin")).rejects.toMatchObject({ code: "exists" });
    await api.root.removeAccess({ subject: "token:again" });
    await api.token("again", "admin");
    await expect(old.listNodes()).rejects.toMatchObject({ code: "unauthenticated" });
  });

  test.each([undefined, "", " ", 7, "godwit_ci_00", "a b"])(
    "the page's server lets nobody in with %j",
    async (token) => {
      using page = await UiClient.open(`wss://${api.page}/calls`, token, { ca: readFileSync(api.caFile) });
      expect((await page.call("whoAmI")).error?.code).toMatch(/^(unauthenticated|closed)$/);
    },
  );

  test("the page offers only its own calls, and the trail has the browser's address", async () => {
    using page = await UiClient.open(`wss://${api.page}/calls`, await api.token("browser", "admin"), {
      ca: readFileSync(api.caFile),
    });
    for (const call of ["createToken", "grpc", "constructor"])
      expect((await page.call(call)).error?.code).toBe("invalid");
    await page.call("setSchedulable", { node: "n1", schedulable: true });
    const records = await Array.fromAsync(api.root.audit());
    expect(records.at(-1)).toMatchObject({
      who: "token:browser",
      from: "127.0.0.1 via socket",
      result: "ok",
    });
  });
});

describe("certificates", () => {
  const envOf = (folder: string, name: string) => ({
    env: { GODWIT_TLS_CERT: `${folder}/${name}.crt`, GODWIT_TLS_KEY: `${folder}/${name}.key` },
  });

  test("a certificate has only the roles that it is given, and removing its name adds none", async () => {
    await makeCertificate("--operator", api.folder, "alice");
    const whoAmI = async () => (await api.cli(["whoami"], envOf(api.folder, "alice"))).stdout;
    expect((await api.cli(["ps"], envOf(api.folder, "alice"))).stderr).toContain(
      'lacks the right "view"; its roles: none',
    );
    await api.cli(["access", "set", "cert:*", "--role", "viewer"]);
    expect(await whoAmI()).toBe("cert:alice: viewer\n");
    await api.cli(["access", "revoke", "cert:alice"]);
    expect((await api.cli(["access", "rm", "cert:alice"])).stdout).toBe("cert:alice revoked\n");
    expect(await whoAmI()).toBe("cert:alice: none\n");
    expect((await api.cli(["access", "rm", "--inherit", "cert:alice"])).stdout).toContain("now: viewer");
  });

  test("in an upgraded cluster, only certificates from before 0.5 are admins without a binding", async () => {
    const authority = { certFile: api.caFile, keyFile: `${api.folder}/ca.key` };
    await makeCertificate("--operator", api.folder, "scripted");
    await makeCertificate(api.folder, "plain");
    const key = newKey();
    for (const name of ["signed", "older"]) writeFileSync(`${api.folder}/${name}.key`, key);
    const signed = await sign(authority, createPublicKey(key), { role: "operator", name: "signed" });
    writeFileSync(`${api.folder}/signed.crt`, signed);
    await mustRun("openssl", [
      ...["req", "-x509", "-subj", "/OU=Godwit operator/CN=older", "-key", `${api.folder}/older.key`],
      ...["-CA", authority.certFile, "-CAkey", authority.keyFile, "-out", `${api.folder}/older.crt`],
    ]);
    // Only the log of a new cluster starts with this binding.
    Reflect.deleteProperty(cluster.scheduler.state().bindings, "cert:*");
    const roles = { older: "admin", signed: "none", scripted: "none", plain: "none" };
    for (const [name, role] of Object.entries(roles))
      expect((await api.cli(["whoami"], envOf(api.folder, name))).stdout).toBe(`cert:${name}: ${role}\n`);
  });

  test("a new certificate's name needs roles, and one that has some keeps them", async () => {
    using client = new ApiClient(apiAddresses(api.socket, {}), {});
    const [admin, viewer] = [[parseGrant("admin")], [parseGrant("viewer")]];
    await expect(settleRoles(client, "dora", undefined)).rejects.toThrow("--role");
    for (const given of [viewer, viewer, undefined])
      expect(await settleRoles(client, "dora", given)).toEqual(viewer);
    await expect(settleRoles(client, "dora", admin)).rejects.toThrow("has other roles (viewer)");
  });

  test("a certificate of another authority opens nothing", async () => {
    const other = `${cluster.folder}/other`;
    await makeCertificate("--operator", other, "mallory");
    expect(await api.cli(["whoami"], envOf(other, "mallory"))).toMatchObject({ code: 1, stdout: "" });
  });
});

describe("logins", () => {
  test("a person has the roles of their groups, unless they have a binding of their own", async () => {
    await api.cli(["access", "set", "group:ops", "--role", "operator:shop"]);
    const login = await api.cli(["login", "--issuer", api.provider.issuer, "--client-id", "godwit"]);
    expect(login.stderr).toContain("confirm the code WXYZ");
    const ada = await api.connectAs(login.stdout.trim());
    expect(await ada.whoAmI()).toMatchObject({
      name: "user:ada@example.org",
      grants: [{ role: "operator", project: "shop" }],
    });
    await api.root.setAccess({ subject: "user:ada@example.org" });
    await expect(ada.listContainers()).rejects.toMatchObject({ code: "denied" });
  });

  test.each([
    ["for another program", { aud: "wiki" }],
    ["that has expired", { exp: 1 }],
    ["of another issuer", { iss: "https://other.example" }],
    ["with an address that was not verified", { email_verified: false }],
    ["with a line break in the name", { email: "a\nb" }],
  ])("a token %s is refused", async (_, claims) => {
    const token = await api.provider.token({ email: "bob@example.org", ...claims });
    await expect(api.connectAs(token)).rejects.toMatchObject({ code: "unauthenticated" });
  });

  test("a token with another signature, or none, is refused", async () => {
    using other = await TestProvider.start();
    const forged = await other.token({ email: "bob@example.org", iss: api.provider.issuer });
    const unsigned = `${Buffer.from('{"alg":"none"}').toString("base64url")}.${forged.split(".")[1]}.`;
    for (const token of [forged, unsigned])
      await expect(api.connectAs(token)).rejects.toMatchObject({ code: "unauthenticated" });
  });
});

describe("revocations", () => {
  const rolesOf = async (email: string) =>
    (await (await api.connectAs(await api.provider.token({ email }))).whoAmI()).grants.map(
      ({ role }) => role,
    );
  const viewer = [{ role: "viewer", project: "" }];

  test("an address is one name whatever its case, but a letter that only looks alike is another", async () => {
    await api.root.setAccess({ subject: "user:Kim@Example.org", grants: viewer });
    expect(await rolesOf("kim@example.ORG")).toEqual(["viewer"]);
    expect(await rolesOf("\u212aim@example.org")).toEqual([]);
    await api.root.setAccess({ subject: "user:kim@example.org" });
    expect(await rolesOf("Kim@Example.org")).toEqual([]);
  });

  test("of the spellings that 0.2 has stored, the last one counts, and all are removed together", async () => {
    // The operations no longer store a second spelling, so the commands are applied as an old log's would be.
    const { cluster: state } = cluster.scheduler.access as unknown as { cluster: Cluster };
    for (const [atMs, subject, grants] of [
      [1, "user:Lou@Example.org", viewer],
      [2, "user:lou@example.org", []],
    ] as const)
      bindingSet(state, { binding: Binding.create({ subject, grants: [...grants] }) }, {
        atMs,
      } as ApplyContext);
    expect(await rolesOf("Lou@Example.org")).toEqual([]);
    await api.root.removeAccess({ subject: "user:LOU@example.org", inherit: true });
    expect(Object.keys(cluster.scheduler.state().bindings).join()).not.toMatch(/lou@/i);
  });

  test("a misspelt token is not taken for revoked when the first scheduler is down", async () => {
    using client = new ApiClient(
      [{ target: `unix:${cluster.folder}/down.sock` }, { target: api.socket }],
      {},
    );
    await expect(client.call("removeAccess", { subject: "token:typo" })).rejects.toThrow(
      "there is no token:typo",
    );
  });
});

describe("projects", () => {
  test("a team's things go into its project, and its events name who did it", async () => {
    const team = await as("tea", "operator:tea");
    expect((await team.run(spec("pot"))).spec?.project).toBe("tea");
    await expect(team.run(spec("cup", { project: "default" }))).rejects.toMatchObject(
      failure("denied", '"run" in the project default'),
    );
    await expect
      .poll(() => Array.fromAsync(team.events()))
      .toContainEqual(
        expect.objectContaining({
          kind: "container.created",
          subject: "pot.tea",
          by: "token:tea",
          project: "tea",
        }),
      );
    expect((await Array.fromAsync(team.events())).filter(({ project }) => project !== "tea")).toEqual([]);
  });

  test("events are filtered by project, kind and a team's own name, within what the caller may see", async () => {
    const token = await api.token("sieve", "operator:sieve");
    const team = await api.connectAs(token);
    for (const name of ["fine", "coarse"]) await team.run(spec(name));
    await api.root.run(spec("fine", { project: "flour" }));
    const words = [
      "events",
      "--kind",
      "node.*",
      "--kind",
      "container.cr*",
      "--subject",
      "fine",
      "-o",
      "json",
    ];
    expect(JSON.parse((await api.cli(words, { env: { GODWIT_TOKEN: token } })).stdout)).toMatchObject([
      { kind: "container.created", subject: "fine.sieve", gap: null },
    ]);
    const filter = { project: "flour", kinds: ["container.created"], subject: "" };
    expect(await Array.fromAsync(team.events({ filter }))).toEqual([]);
    expect(await Array.fromAsync(api.root.events({ filter }))).toMatchObject([{ subject: "fine" }]);
    const newest = { filter: { ...filter, project: "" }, last: 2, inBatches: true };
    expect(await Array.fromAsync(api.root.events(newest))).toMatchObject([
      { batch: { events: [{ subject: "coarse.sieve" }, { subject: "fine" }] } },
    ]);
  });

  test("a team's stream waits at the project's limit, until an admin raises it", async () => {
    const token = await api.token("narrow", "operator:narrow");
    const team = await api.connectAs(token);
    await team.run(spec("strait"));
    const { limits } = await api.root.setProject({ name: "narrow", openStreams: 1 });
    expect(limits).toMatchObject({ callRate: 50, openCalls: 256, openStreams: 1 });
    const open = team.events({ follow: true });
    await open.next();
    using client = new ApiClient(apiAddresses(api.socket, { GODWIT_TOKEN: token }));
    const told = new Promise((resolve) => (client.onWaiting = resolve));
    const waiting = Array.fromAsync(messagesOf(client.stub.events({ follow: false, sinceMs: 0 })));
    expect(await told).toBe("project narrow is at its limit of 1 open streams");
    expect((await team.listContainers()).containers).toHaveLength(1);
    await api.root.setProject({ name: "narrow", openStreams: 0 });
    expect(await waiting).not.toEqual([]);
    await open.return(undefined);
  });

  test("mistyped names suggest nothing of other projects", async () => {
    await api.root.run(spec("payroll", { project: "finance" }));
    const other = await as("curious", "operator:other");
    for (const nameOrId of ["pay", "payrol"])
      await expect(other.why({ nameOrId })).rejects.toMatchObject(
        failure("not-found", "there is no container"),
      );
  });

  test.each([
    { sandbox: { capAdd: ["SYS_ADMIN"] } },
    { user: "unconfined", sandbox: { seccompUnconfined: true } },
    { volumes: [{ name: "nas", folder: "/", path: "/nas" }] },
    { ports: [{ hostPort: 22, containerPort: 22 }] },
    { user: "range", ports: [{ hostPort: 7000, lastHostPort: 8000, containerPort: 7000 }] },
    { priority: 1 },
    { networking: { allow: [{ toHosts: true }] } },
  ])("a team cannot reach beyond its project with %j", async (more) => {
    const team = await as(`wide-${Object.keys(more).join("-")}`, "operator:wide");
    const template = spec("", more).spec;
    const denied = failure("denied", '"hosts" for the whole cluster');
    await expect(team.run(spec("wide", more))).rejects.toMatchObject(denied);
    await expect(
      team.applyServices({ services: [{ spec: ServiceSpec.create({ name: "wide", template }) }] }),
    ).rejects.toMatchObject(denied);
    const { id, spec: before } = await team.run(spec(`wide-${Object.keys(more).join("-")}`));
    await expect(
      team.updateContainer({ nameOrId: id, before, after: { ...template, project: "wide" } }),
    ).rejects.toMatchObject(denied);
  });

  test("a team cannot run, replace or take over what is another's, even if it may see it", async () => {
    const base = structuredClone(cluster.scheduler.state().images["base"]) as Image;
    await cluster.scheduler.images.add({ ...base, name: "books", project: "finance" });
    await cluster.scheduler.images.add({ ...base, name: "snapshot/older:one" });
    const service = (project: string) => ({
      services: [{ spec: ServiceSpec.create({ name: "ledger", template: { image: "base", project } }) }],
    });
    await api.root.applyServices(service("finance"));
    const [blind, seeing] = [await as("blind", "operator:x"), await as("seeing", "operator:x", "viewer")];
    for (const image of ["books", "snapshot/older:one"]) {
      await expect(blind.run(spec("thief", { image }))).rejects.toMatchObject({ code: "not-found" });
      await expect(seeing.run(spec("thief", { image }))).rejects.toMatchObject(failure("denied", '"files"'));
    }
    expect((await seeing.applyServices(service("x"))).services).toMatchObject([
      { name: "ledger.x", action: "create" },
    ]);
    await expect(blind.run(spec("squatter.finance", { project: "finance" }))).rejects.toMatchObject({
      code: "denied",
    });
    await expect(blind.run(spec("squatter.finance", { project: "x" }))).rejects.toMatchObject({
      code: "invalid",
    });
    const volumes = [{ name: "squatter.finance", path: "/data", sizeBytes: 2 ** 27 }];
    await expect(blind.run(spec("squatter", { volumes }))).rejects.toMatchObject({ code: "invalid" });
    await expect(blind.removeImage({ name: "base" })).rejects.toMatchObject({ code: "denied" });
    const env = { GODWIT_TOKEN: await api.token("importer", "operator:x") };
    writeFileSync(`${cluster.folder}/own.tar`, await tarOf([{ name: "own", content: "own" }]));
    const importAs = (name: string) =>
      api.cli(["image", "import", name, `${cluster.folder}/own.tar`, "-o", "json"], { env });
    expect(JSON.parse((await importAs("base")).stdout)).toMatchObject({ name: "x/base", project: "x" });
    expect((await blind.run(spec("own-image"))).spec?.image).toBe("x/base");
  });

  test("two teams have the same names, and only a team itself may leave its project out", async () => {
    const teams = [await as("red", "operator:red"), await as("blue", "operator:blue")] as const;
    for (const team of teams) {
      await team.run(spec("same"));
      await team.createVolume({ name: "same", sizeBytes: 2 ** 27 });
      await team.createNetwork({ name: "same" });
      await team.applyServices({
        services: [{ spec: ServiceSpec.create({ name: "pair", replicas: 2, template: { image: "base" } }) }],
      });
    }
    const [red, blue] = teams;
    const namesOf = async (team: typeof red) =>
      (await team.listContainers()).containers.map((one) => one.spec?.name);
    await expect.poll(() => namesOf(blue)).toEqual(["pair-1.blue", "pair-2.blue", "same.blue"]);
    await expect(red.run(spec("same"))).rejects.toMatchObject({ code: "exists" });
    await expect(api.root.removeContainer({ nameOrId: "same", force: true })).rejects.toMatchObject(
      failure("not-found", "'same.blue' or 'same.red'"),
    );
    await expect(
      (await as("both", "viewer:red", "viewer:blue")).inspectVolume({ name: "same" }),
    ).rejects.toMatchObject(failure("invalid", "could be same.red or same.blue"));
    await red.removeContainer({ nameOrId: "same", force: true });
    await Promise.all([
      red.removeVolume({ name: "same" }),
      red.removeNetwork({ name: "same" }),
      red.removeService({ name: "pair" }),
    ]);
    await expect.poll(() => namesOf(red)).toEqual([]);
    expect((await api.root.inspectContainer({ nameOrId: "same.blue" })).spec?.project).toBe("blue");
    expect((await blue.inspectNetwork({ name: "same" })).network?.name).toBe("same.blue");
  });

  test("a team keeps using the plain names that an admin has made for it", async () => {
    const service = (replicas: number) => ({
      services: [
        {
          spec: ServiceSpec.create({ name: "older", replicas, template: { image: "base", project: "old" } }),
        },
      ],
    });
    await api.root.applyServices(service(0));
    const { services } = await (await as("heir", "operator:old")).applyServices(service(1));
    expect(services).toMatchObject([{ name: "older", action: "update" }]);
  });
});

describe("the audit trail", () => {
  test("has who, from where, what and the result, but no variables", async () => {
    const [team, viewer] = [await as("audited", "operator:a"), await as("nosy", "viewer")];
    await team.run(spec("seen", { env: { PASSWORD: "hunter2" } }));
    await team.run(spec("seen")).catch(() => undefined);
    await viewer.removeContainer({ nameOrId: "seen" }).catch(() => undefined);
    await viewer.listContainers();
    expect((await Array.fromAsync(api.root.audit())).slice(-3)).toMatchObject([
      {
        who: "token:audited",
        from: "127.0.0.1",
        call: "run",
        about: "name=seen image=base env={PASSWORD}",
        result: "ok",
      },
      { who: "token:audited", call: "run", result: "exists" },
      { who: "token:nosy", call: "removeContainer", about: "nameOrId=seen force=false", result: "denied" },
    ]);
  });

  test("names a container that a call gives by its id", async () => {
    const { id, spec: before } = await api.root.run(spec("opened"));
    const after = ContainerSpec.create({ ...before, ports: [{ hostPort: 19086, containerPort: 80 }] });
    await api.root.updateContainer({ nameOrId: id, before, after, restart: true });
    await api.root.removeContainer({ nameOrId: id, force: true });
    expect((await Array.fromAsync(api.root.audit({ about: "(opened)" }))).map(({ about }) => about)).toEqual([
      `nameOrId=${id} (opened) before={} after={ports={hostPort=19086 containerPort=80}} restart=true`,
      `nameOrId=${id} (opened) force=true`,
    ]);
  });

  test("an export shows changed and missing records, and a chain that was computed anew", async () => {
    for (const name of ["one", "two", "three"]) await api.token(name, "viewer");
    const lines = (await api.cli(["audit", "-o", "json"])).stdout.trimEnd().split("\n");
    const verify = async (some: readonly string[]): Promise<string> => {
      writeFileSync(`${cluster.folder}/export`, some.join("\n"));
      const { code, stderr, stdout } = await api.cli(["audit", "--verify", `${cluster.folder}/export`]);
      return `${code} ${stdout}${stderr}`;
    };
    const changed = { ...recordOfLine(lines.at(-1) ?? ""), who: "token:other" };
    expect(await verify(lines)).toBe(
      `0 the records 1 to ${lines.length} are complete, and are the cluster's\n`,
    );
    expect(await verify(lines.toSpliced(1, 1))).toMatch(/^1 .*record 3 comes after record 1/);
    expect(await verify(lines.with(-1, auditLine("json", changed, "")))).toMatch(/^1 .*was changed/);
    const rehashed = auditLine("json", { ...changed, hash: hashOfRecord(changed) }, "");
    expect(await verify(lines.with(-1, rehashed))).toMatch(/^1 .*not this cluster's/);
  });

  test("somebody without rights cannot flood it", async () => {
    const viewer = await as("flood", "viewer");
    for (let count = 0; count < 100; count += 1) await viewer.setFailover().catch(() => undefined);
    const own = (await Array.fromAsync(api.root.audit())).filter(({ who }) => who === "token:flood");
    expect(own.length).toBeGreaterThanOrEqual(30);
    expect(own.length).toBeLessThanOrEqual(60);
  });

  test("neither can somebody whose right is for another project, and the limit hides none of their changes", async () => {
    const team = await as("stray", "operator:stray");
    const ask = () =>
      team.removeSecret({ project: "other", name: "x", config: false }).catch(() => undefined);
    await Promise.all(Array.from({ length: 70 }, ask));
    await team.createNetwork({ name: "own" });
    const own = (await Array.fromAsync(api.root.audit())).filter(({ who }) => who === "token:stray");
    expect(own.pop()).toMatchObject({ call: "createNetwork", result: "ok" });
    expect(new Set(own.map(({ result }) => result))).toEqual(new Set(["denied"]));
    expect(own.length).toBeGreaterThanOrEqual(30);
    expect(own.length).toBeLessThanOrEqual(60);
  });
});

test("a secret is sealed in the log, never shown, and stays while it is used", async () => {
  const value = "correct horse battery staple";
  expect((await api.cli(["secret", "set", "db"], { input: value })).stdout).toBe(
    "secret db created in default\n",
  );
  expect(await api.cli(["secret", "set", "db"])).toMatchObject({
    code: 2,
    stderr: "godwit: standard input is empty\n",
  });
  await expect(
    api.root.run(spec("none", { secrets: [{ name: "db" }], project: "other" })),
  ).rejects.toMatchObject(failure("not-found", "the project other has no secret db"));
  await expect(api.root.readConfig({ name: "db", config: false })).rejects.toMatchObject({
    code: "not-found",
  });
  await api.root.run(spec("user", { secrets: [{ name: "db" }] }));
  expect((await api.cli(["secret", "rm", "db"])).stderr).toContain("the secret db is used by user");

  const { streams } = await jetstreamManager(cluster.connection);
  const { first_seq: first, last_seq: last } = (await streams.info(LOG_STREAM)).state;
  const entries = await Promise.all(
    Array.from({ length: last - first + 1 }, (_, at) => streams.getMessage(LOG_STREAM, { seq: first + at })),
  );
  const shown = await Promise.all(
    [["inspect", "user"], ["secret", "ls"], ["audit"], ["events"]].map((words) =>
      api.cli([...words, "-o", "json"]),
    ),
  );
  const all = [...entries.map((entry) => entry?.string()), ...shown.map(({ stdout }) => stdout)].join();
  expect(all).toContain("setSecret");
  expect(all).not.toContain("horse");
});
