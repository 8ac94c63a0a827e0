/** Plans, applies, prunes and takes down applications, with a real API and simulated agents. */

import { mkdir, symlink, writeFile } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { Feature } from "../../proto/contract/sandbox.ts";
import { volumeSubject } from "../../proto/contract/subjects.ts";
import { Definitions } from "../../proto/gen/godwit/v1/definitions.ts";
import { JobSpec, JobStanding } from "../../proto/gen/godwit/v1/job.ts";
import type { Project } from "../../proto/gen/godwit/v1/log.ts";
import { ServiceSpec, UpdateOrder, UpdatePolicy } from "../../proto/gen/godwit/v1/service.ts";
import { type ContainerSpec, ImageConfig } from "../../proto/gen/godwit/v1/spec.ts";
import { VolumeAnswer, VolumeQuestion } from "../../proto/gen/godwit/v1/volume.ts";
import { declaredRoutesOf } from "../../scheduler/mod.ts";
import { digestOf, sampleImage } from "../../scheduler/testing/sample.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { definitionsOf } from "../api/backup/definitions/content.ts";
import type { Restoring } from "../api/backup/definitions/restore-service.ts";
import { restoreDefinitions, type Source } from "../api/backup/definitions/restore.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { serveLogs } from "../api/testing/scripted-sessions.ts";
import { type SecuredApi, startSecuredApi } from "../api/testing/secured-api.ts";
import { apiAddress } from "../client/address.ts";
import { ApiClient, requestMetadata } from "../client/api-client.ts";
import { carryOut } from "./carry-out.ts";
import { planDocument, planLines } from "./describe-plan.ts";
import { findApplication, prune, takeDown } from "./down.ts";
import { type Application, type DeclaredVolume, EMPTY_APPLICATION } from "./model.ts";
import { changesAnything, planApplication, type PlanOptions, refusalText, requestOf } from "./plan.ts";
import { readApplication } from "./read.ts";

let cluster: ApiCluster;
let secured: SecuredApi;
let root: ApiClient;
const agents: SimulatedAgent[] = [];
/** The ids of the volumes whose import has been completed. */
const filled: string[] = [];
const progress = { signal: AbortSignal.timeout(120_000) };

beforeAll(async () => {
  const features = Object.values(Feature);
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    async (url, name) => {
      const agent = await SimulatedAgent.start(url, name, { info: { features } });
      agents.push(agent);
      return agent;
    },
  );
  secured = await startSecuredApi(cluster);
  root = cluster.stack.use(new ApiClient([apiAddress(secured.socket, {})], {}));
  await cluster.scheduler.images.add(sampleImage());
  for (const node of ["n1", "n2"])
    cluster.connection.subscribe(volumeSubject(node), {
      callback(_, message) {
        const { action, volumeId } = VolumeQuestion.decode(message.data);
        if (action?.$case === "unpack" && action.value.data.length === 0) filled.push(volumeId);
        message.respond(VolumeAnswer.encode(VolumeAnswer.create()).finish());
      },
    });
});
afterAll(() => cluster[Symbol.asyncDispose]());

const at = (line: number) => ({ file: "app.yaml", line });
type Template = Parameters<typeof ContainerSpec.fromPartial>[0];
const service = (name: string, template: Template = {}, replicas = 0, line = 1) => ({
  spec: ServiceSpec.fromPartial({ name, replicas, template: { image: "redis", ...template } }),
  ...{ place: at(line), imagePlace: at(line + 1) },
});
const volume = (name: string, rest: Partial<DeclaredVolume> = {}): DeclaredVolume => ({
  ...{ name, external: false, sizeBytes: 2 ** 27, copies: 0, fileSystem: undefined, fillFrom: undefined },
  ...{ place: at(30), ...rest },
});
const value = (name: string, text: string) => ({ name, value: Buffer.from(text), place: at(40) });
const network = (name: string, range = "") => ({ name, external: false, range, range6: "", place: at(50) });
const app = (name: string, parts: Partial<Application>): Application => ({
  ...EMPTY_APPLICATION,
  name,
  ...parts,
});

const whole = (name: string, password = "hunter2"): Application =>
  app(name, {
    services: [
      service("db", {
        volumes: [{ name: "data", path: "/data", shared: true }],
        secrets: [{ name: "password" }, { name: "db.conf", config: true }],
        networking: { networks: [{ network: "back" }] },
      }),
    ],
    volumes: [volume("data")],
    networks: [network("back")],
    configs: [value("db.conf", "port 1")],
    secrets: [value("password", password)],
  });

const apply = async (application: Application, options: PlanOptions = {}, api = root) =>
  await carryOut(api, await planApplication(api, application, options), progress);
const refusalsOf = async (application: Application, options: PlanOptions = {}, api = root) =>
  (await planApplication(api, application, options)).refusals.map(refusalText);
const heads = async (application: Application, options: PlanOptions = {}) =>
  planLines(await planApplication(root, application, options)).filter((line) => !line.startsWith(" "));
const componentsOf = async (name: string) =>
  (await root.call("inspectApplication", { name, project: "" })).parts.map(
    (one) => `${one.kind} ${one.name}`,
  );
async function clientOf(name: string, ...roles: string[]): Promise<ApiClient> {
  const env = { GODWIT_TOKEN: await secured.token(name, ...roles), GODWIT_TLS_CA: secured.caFile };
  return cluster.stack.use(new ApiClient([apiAddress(secured.address, env)], env));
}
const stored = (): string => {
  const { applications, images, networks, projects, secrets, services, volumes } = cluster.scheduler.state();
  return JSON.stringify({ applications, images, networks, projects, secrets, services, volumes });
};

test("a plan works before anything exists and changes nothing, and a second apply has nothing to do", async () => {
  const blog = { ...whole("blog"), quota: { limits: { containers: 5 }, place: at(2) } };
  const before = stored();
  expect(await heads(blog)).toEqual([
    "~ quota blog: changed",
    "+ network back.blog: new",
    "+ config db.conf: new",
    "+ secret password: new",
    "+ volume data.blog: new",
    "+ db.blog: new",
  ]);
  expect(stored()).toBe(before);
  await apply(blog);
  expect(await componentsOf("blog")).toEqual([
    "service db.blog",
    "config db.conf",
    "secret password",
    "network back.blog",
    "volume data.blog",
  ]);
  expect(cluster.scheduler.state().projects["blog"]?.containers).toBe(5);
  expect(changesAnything(await planApplication(root, blog))).toBe(false);
  expect((await apply(blog)).version).toBe(1);
});

test("a changed secret is a change, and neither the plan nor the audit trail has its value", async () => {
  await apply(whole("bank"));
  const plan = await planApplication(root, whole("bank", "swordfish"));
  expect(planLines(plan)).toContain("~ secret password: changed");
  await carryOut(root, plan, progress);
  const audit = await Array.fromAsync(secured.root.audit({}));
  const about = audit.filter(({ call }) => call === "applyApplication").map((one) => one.about);
  expect(about.at(-1)).toContain("value=(hidden)");
  const hex = Buffer.from("swordfish").toString("hex");
  expect(JSON.stringify([planLines(plan), planDocument(plan), plan.changes, about])).not.toMatch(
    new RegExp(`swordfish|hunter2|${hex}`),
  );
});

test("all refusals come at once with their lines, and the real call refuses too", async () => {
  const broken = app("broken", {
    quota: { limits: { volumes: 1 }, place: at(2) },
    services: [
      service("a", { secrets: [{ name: "nowhere" }] }, 0, 10),
      service("b", { image: "absent" }, 0, 20),
      service("c", { project: "other" }, 0, 25),
    ],
    volumes: [volume("one"), volume("two", { place: at(31) })],
    secrets: [{ name: "outside", value: "external", place: at(40) }],
    networks: [network("back", "nonsense")],
  });
  const before = stored();
  expect((await refusalsOf(broken)).sort()).toEqual([
    expect.stringMatching(/^app.yaml:10: the project broken has no secret nowhere/),
    expect.stringMatching(/^app.yaml:21: there is no image absent/),
    expect.stringMatching(/^app.yaml:25: c names another project/),
    expect.stringMatching(/^app.yaml:31: .*volumes/),
    expect.stringMatching(/^app.yaml:40: the external secret outside does not exist/),
    expect.stringMatching(/^app.yaml:50: .*nonsense/),
  ]);
  const request = { application: requestOf(broken, {}), claimOnly: false };
  await expect(root.call("applyApplication", request)).rejects.toThrow(/outside does not exist/);
  expect(stored()).toBe(before);
});

test("of two applies from the same state one wins whole, and a repeated request is not refused", async () => {
  await apply(whole("race"));
  const rivals = ["one", "two"].map((word) => ({
    ...whole("race", word),
    configs: [value("db.conf", word)],
  }));
  const plans = await Promise.all(rivals.map((one) => planApplication(root, one)));
  const results = await Promise.allSettled(plans.map((plan) => carryOut(root, plan, progress)));
  expect(results.map(({ status }) => status).sort()).toEqual(["fulfilled", "rejected"]);
  for (const [index, result] of results.entries()) {
    const plan = await planApplication(root, rivals[index] ?? EMPTY_APPLICATION);
    expect(changesAnything(plan)).toBe(result.status === "rejected");
    if (result.status === "rejected") expect(String(result.reason)).toMatch(/changed by somebody else/);
  }
  const { basis } = await planApplication(root, whole("race"));
  const request = { application: requestOf(whole("race"), {}), basis, claimOnly: false };
  const metadata = requestMetadata();
  for (const _ of [1, 2]) await root.callEncoded("applyApplication", request, 10_000, { metadata });
  expect((await root.call("inspectApplication", { name: "race", project: "" })).version).toBe(3);
});

test("an apply that broke off owns what it made, and the next one completes it", async () => {
  vi.spyOn(cluster.scheduler.volumes, "create").mockRejectedValueOnce(new Error("the disk is full"));
  await expect(apply(whole("half"))).rejects.toThrow(/disk is full/);
  expect(await root.call("inspectApplication", { name: "half", project: "" })).toMatchObject({
    state: "incomplete",
  });
  expect((await heads(whole("half"))).filter((line) => !line.startsWith("="))).toEqual([
    "+ volume data.half: new",
    "+ db.half: new",
  ]);
  await apply(whole("half"));
  expect(changesAnything(await planApplication(root, whole("half")))).toBe(false);
});

test("components that were claimed and never created are forgotten once they leave the files", async () => {
  await root.call("applyApplication", { application: requestOf(whole("never"), {}), claimOnly: true });
  expect((await apply(app("never", { services: [service("web")] }))).notices).toEqual([]);
  expect(await componentsOf("never")).toEqual(["service web.never"]);
});

test("volumes of one service are filled once and on one node, and again after an import that broke off", async () => {
  const fillFrom = `${cluster.folder}/site`;
  await mkdir(fillFrom);
  await writeFile(`${fillFrom}/index.html`, "hello");
  const mounts = ["a", "b"].map((name) => ({ name, path: `/${name}`, shared: true }));
  const site = app("site", {
    services: [service("web", { volumes: mounts })],
    volumes: [volume("a", { fillFrom }), volume("b", { fillFrom })],
  });
  await root.call("applyApplication", { application: requestOf(site, {}), claimOnly: true });
  const left = { name: "a.site", project: "site", sizeBytes: 2 ** 27, copies: 1, node: "n2" };
  await cluster.scheduler.volumes.create(left, true);
  expect(await heads(site)).toContain("~ volume a.site: filled again, because its import broke off");
  await apply(site);
  await apply(site);
  const volumes = ["a.site", "b.site"].map((name) => cluster.scheduler.state().volumes[name]);
  expect(volumes).toMatchObject(filled.map((id) => ({ id, node: "n2", importing: false })));
});

test("an application takes nothing of another one, not even the volumes that its replicas have left", async () => {
  const team = await clientOf("team", "operator:shop");
  const db = service("db", { volumes: [{ name: "data", path: "/data", sizeBytes: 2 ** 27 }] }, 1);
  const [first, second] = [app("first", { services: [db] }), app("second", { services: [db] })];
  expect((await apply(first, {}, team)).project).toBe("shop");
  await cluster.until("its volume", () => "db-1-data.shop" in cluster.scheduler.state().volumes);
  expect(await refusalsOf(second, { adopt: true }, team)).toEqual([
    expect.stringMatching(/service db.shop belongs to the application first/),
  ]);
  const serviceFile = { ...EMPTY_APPLICATION, services: [db] };
  expect(await refusalsOf(serviceFile, {}, team)).toEqual([
    expect.stringMatching(/service db.shop belongs to/),
  ]);
  await takeDown(team, await findApplication(team, first), progress);
  expect(await refusalsOf(serviceFile, {}, team)).toEqual([
    expect.stringMatching(/db-1-data.shop belongs to/),
  ]);
  expect(await componentsOf("first")).toEqual(["volume db-1-data.shop"]);
  expect(await refusalsOf(second, { adopt: true }, team)).toEqual([
    expect.stringMatching(
      /db would mount other data: the volume db-1-data.shop belongs to the application first/,
    ),
  ]);
  expect(await planApplication(team, first)).toMatchObject({ refusals: [], notices: [] });
  await takeDown(team, await findApplication(team, first), { ...progress, volumes: true });
  expect((await team.call("listApplications", {})).applications).toEqual([]);
  expect(await refusalsOf(second, {}, team)).toEqual([]);
});

test("a service file cannot replace a service of another project, and an application only adopts it when told to", async () => {
  const fileOf = (project: string) => ({ ...EMPTY_APPLICATION, services: [service("cache", { project })] });
  await apply(fileOf("news"));
  for (const project of ["wiki", ""])
    expect(await refusalsOf(fileOf(project))).toEqual([
      expect.stringMatching(/^app.yaml:1: the service cache belongs to the project news/),
    ]);
  const news = app("news", { services: [service("cache")] });
  expect(await refusalsOf(news)).toEqual([expect.stringMatching(/exists and is not part of news.*--adopt/)]);
  expect(await heads(news, { adopt: true })).toEqual(["~ cache: adopted"]);
  await apply(news, { adopt: true });
  expect(await componentsOf("news")).toEqual(["service cache"]);
});

test("what has left the files stays until it is pruned, and volumes stay even then", async () => {
  await apply(whole("old"));
  const lean = app("old", { services: [service("web")] });
  expect((await apply(lean)).notices).toHaveLength(5);
  const plan = await apply(lean, { prune: true });
  expect(plan.notices).toEqual([
    expect.stringMatching(/volume data.old is no longer in the files, and stays/),
  ]);
  expect(await prune(root, plan, progress)).toEqual({ left: [], notices: [] });
  expect(await componentsOf("old")).toEqual(["service web.old", "volume data.old"]);
  expect(Object.keys(cluster.scheduler.state().secrets).filter((key) => key.startsWith("old/"))).toEqual([]);
});

test("a removal stops when somebody has applied the application since", async () => {
  await apply(whole("back"));
  const plan = await apply(app("back", { services: [service("web")] }), { prune: true });
  await apply(whole("back", "another"));
  await expect(prune(root, plan, progress)).rejects.toThrow(/changed by somebody else/);
  expect(await componentsOf("back")).toContain("service db.back");
});

test("a renamed service is gone before its successor mounts its volume", async () => {
  const named = (name: string) =>
    app("rename", {
      services: [service(name, { volumes: [{ name: "data", path: "/data", shared: true }] }, 1)],
      volumes: [volume("data")],
    });
  await apply(named("db"));
  await expect(apply(named("pg"))).rejects.toThrow(/db.rename .* --prune removes it first/);
  await apply(named("pg"), { prune: true });
  const events = await Array.fromAsync(secured.root.events({}));
  const order = events.map(({ kind, subject }) => `${kind} ${subject}`);
  expect(order.filter((one) => /^service\.(removed db|applied pg|created pg)\.rename/.test(one))).toEqual([
    "service.removed db.rename",
    expect.stringContaining("pg.rename"),
  ]);
});

test("a port passes from one service to another in one apply, and never goes to both", async () => {
  const ports = [{ hostPort: 18_080, containerPort: 80 }];
  const withPort = (...owners: string[]) =>
    app("handover", {
      services: ["web", "proxy"].map((name) => service(name, { ports: owners.includes(name) ? ports : [] })),
    });
  await apply(withPort("web"));
  await expect(apply(withPort("web", "proxy"))).rejects.toThrow("belongs to the service web.handover");
  await apply(withPort("proxy"));
  const { services } = cluster.scheduler.state();
  expect(services["proxy.handover"]?.spec?.template?.ports).toMatchObject(ports);
});

test("the commands wait for a job, fail with its reason, finish with the next apply, and take all down", async () => {
  const file = `${cluster.folder}/chain.yaml`;
  const text = `application: chain
services:
  web: {after: {migrate: succeeded}, update: {monitor: 1ms}, container: {image: redis}}
jobs:
  migrate: {container: {image: redis}}
`;
  await writeFile(file, text);
  using _ = serveLogs(
    cluster,
    () => "e 2026-01-01T00:00:00.000Z no such table\n",
    100,
    () => "done",
  );
  const applyWhileJobExits = async (exitCode: number) => {
    for (const agent of agents)
      agent.onRun = (id) => {
        const isRun = cluster.scheduler.state().containers[id]?.spec?.name.startsWith("migrate-run");
        if (isRun === true) agent.exit(id, exitCode);
      };
    return await secured.cli(["apply", "-f", file]);
  };
  const failed = await applyWhileJobExits(7);
  expect(failed.code).toBe(1);
  expect(failed.stderr).toContain("  | no such table");
  expect(failed.stderr).toMatch(/^godwit: job migrate.chain has failed: .*7.*; web.chain is paused: /m);
  const mended = await applyWhileJobExits(0);
  expect(mended.stdout).toContain("job migrate.chain has succeeded\nweb.chain is steady");
  expect(mended.stderr).toContain("web.chain: steady");
  expect(mended.code).toBe(0);
  expect(await secured.cli(["down", file])).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/job migrate.chain removed\n(.*\n)?chain is down\n$/),
  });
  expect(Object.keys(cluster.scheduler.state().applications)).not.toContain("chain.chain");
});

test("an application has failed after a rollback, until files that match it are applied", async () => {
  const withImage = (image: string) => {
    const web = service("web", { image }, 1);
    return app("undone", {
      services: [{ ...web, spec: { ...web.spec, update: UpdatePolicy.create({ monitorMs: 100 }) } }],
    });
  };
  const inspect = () => root.call("inspectApplication", { name: "undone", project: "" });
  const until = (state: string) =>
    cluster.until(state, async () => (await inspect()).parts[0]?.state === state);
  await cluster.scheduler.images.add({ ...sampleImage(), name: "crashing", digest: digestOf("c") });
  for (const agent of agents)
    agent.onRun = (id) => {
      if (cluster.scheduler.state().containers[id]?.spec?.image === "crashing") agent.exit(id, 1);
    };
  await apply(withImage("redis"));
  await until("steady");
  await apply(withImage("crashing"));
  await until("rolled-back");
  expect((await inspect()).state).toBe("failed");
  await apply(withImage("redis"));
  expect((await inspect()).state).toBe("running");
});

test("a restore of definitions brings back who owns what, without claiming a stranger of the same name", async () => {
  const saved = app("saved", { networks: [network("front"), network("back", "10.9.0.0/24")] });
  await apply(saved);
  const { applications, networks } = definitionsOf(cluster.scheduler.state());
  const isOwn = ({ project }: { project: string }): boolean => project === "saved";
  const definitions = Definitions.create({
    applications: applications.filter(isOwn),
    networks: networks.filter(isOwn),
  });
  await takeDown(root, await findApplication(root, saved), progress);
  await secured.root.createNetwork({ name: "back.saved", project: "saved", range: "10.8.0.0/24" });
  const restoring = { scheduler: cluster.scheduler, signal: progress.signal } as Restoring;
  const source = { stored: { id: "1" }, definitions } as Source;
  await Array.fromAsync(restoreDefinitions(restoring, [source], { ofCluster: undefined, ofRepository: "" }));
  expect(await componentsOf("saved")).toEqual(["network front.saved"]);
});

async function composed(name: string, text: string): Promise<Application> {
  const folder = `${cluster.folder}/${name}`;
  await mkdir(folder, { recursive: true });
  await writeFile(`${folder}/tls.key`, "private");
  await writeFile(`${folder}/compose.yaml`, text);
  const { application, mistakes } = await readApplication([folder], {});
  expect(mistakes).toEqual([]);
  return application;
}
const mounting = (name: string, ...mounts: string[]) =>
  composed(
    name,
    `services: {db: {image: redis, scale: 0, configs: [motd], volumes: ${JSON.stringify(["named:/named", ...mounts])}}}
volumes: {named: {}}
configs: {motd: {content: hello}}`,
  );
const MOUNTS = ["./data:/data", "./tls.key:/tls.key:ro"];
const reads = (api: ApiClient, project: string, name: string, version?: number): Promise<boolean> =>
  api.call("readConfig", { project, name, config: true, version }).then(
    () => true,
    (error: unknown) => {
      if (/mounted file/.test(String(error))) return false;
      throw error;
    },
  );
const takeAllDown = async (application: Application) =>
  await takeDown(root, await findApplication(root, application), { ...progress, volumes: true });

test("nobody reads a mounted file back, and mounted folders outlast every down", async () => {
  const viewer = await clientOf("guest", "viewer:binds");
  const application = await mounting("binds", ...MOUNTS);
  await apply(application);
  const { applications } = definitionsOf(cluster.scheduler.state());
  expect(applications.find(({ name }) => name === "binds")?.binds?.parts).toHaveLength(2);
  for (const api of [viewer, root])
    expect([await reads(api, "binds", "tls.key"), await reads(api, "binds", "motd")]).toEqual([false, true]);

  const lean = await apply(await mounting("binds"));
  expect(await reads(viewer, "binds", "tls.key")).toBe(false);
  await prune(root, await apply(lean.application, { prune: true }), progress);
  expect(await reads(viewer, "binds", "tls.key", 1)).toBe(false);

  await takeDown(root, await findApplication(root, application), progress);
  expect(await takeAllDown(application)).toMatchObject({ left: [] });
  const { name, parts, project, version } = await findApplication(root, application);
  const request = { name, project, parts, expectedVersion: version, down: true };
  expect((await root.call("pruneApplication", request)).left).toMatchObject([{ state: "in-use" }]);
  expect(await componentsOf("binds")).toEqual(["volume data.binds"]);
});

test("a mount that an earlier version adds is in doubt until the next apply", async () => {
  const viewer = await clientOf("caller", "viewer:added");
  await apply(await mounting("added"));
  const application = await mounting("added", ...MOUNTS);
  const old = { ...requestOf(application, {}), binds: undefined };
  await root.call("applyApplication", { application: old, claimOnly: false });
  expect(await reads(viewer, "added", "tls.key")).toBe(false);
  await expect(takeAllDown(application)).rejects.toThrow(/apply it again first/);

  await apply(application);
  await takeAllDown(application);
  expect(await componentsOf("added")).toEqual(["volume data.added"]);
});

test("an application of an earlier version may have mounts anywhere, until an apply that changes nothing else", async () => {
  const viewer = await clientOf("visitor", "viewer:earlier");
  const old = requestOf(await mounting("earlier", ...MOUNTS, "./former:/former"), {});
  await root.call("applyApplication", { application: { ...old, binds: undefined }, claimOnly: false });
  const application = await mounting("earlier", ...MOUNTS);
  const now = { ...requestOf(application, {}), binds: undefined };
  await root.call("applyApplication", { application: now, claimOnly: false });
  expect(await reads(viewer, "earlier", "tls.key")).toBe(false);
  await expect(takeAllDown(application)).rejects.toThrow(/apply it again first/);
  expect(await componentsOf("earlier")).toContain("service db.earlier");

  expect(changesAnything(await apply(application))).toBe(false);
  expect([await reads(viewer, "earlier", "tls.key"), await reads(viewer, "earlier", "motd")]).toEqual([
    false,
    true,
  ]);
  await takeAllDown(application);
  expect(await componentsOf("earlier")).toEqual(["volume data.earlier", "volume former.earlier"]);
});

test("a missing folder behind a link becomes no volume, but one that has its volume is left alone", async () => {
  await mounting("linked");
  await symlink(`${cluster.folder}/absent`, `${cluster.folder}/linked/disk`);
  const application = await mounting("linked", "./disk/db:/data");
  expect(await refusalsOf(application)).toEqual([expect.stringMatching(/disk.db is outside .* --waive/)]);
  await apply({
    ...application,
    volumes: application.volumes.map((one) => ({ ...one, refusal: undefined })),
  });
  expect(await refusalsOf(application)).toEqual([]);
});

test("a service does not lose its routes because the consent to Traefik's labels is missing", async () => {
  const labelled = (more: string) =>
    composed(
      "labelled",
      `services: {web: {image: redis, scale: 0, labels: ["traefik.http.routers.r.rule=Host(\`labelled.org\`)"], ${more}}}`,
    );
  await apply(await labelled("x-godwit: {routes: [labelled.org]}"));
  expect(await refusalsOf(await labelled(""))).toEqual([expect.stringContaining("--traefik-labels")]);
  await apply(await labelled("x-godwit: {routes: []}"));
  expect(await refusalsOf(await labelled(""))).toEqual([]);
});

test("secrets and quotas need their own rights, also in a plan", async () => {
  const runner = await clientOf("runner", "run:ci");
  const wanted = { ...whole("tool"), quota: { limits: { containers: 1_000 }, place: at(2) } };
  expect(await refusalsOf({ ...wanted, services: [] }, {}, runner)).toEqual([
    expect.stringMatching(/^app.yaml:2: .*lacks the right "admin"/),
    expect.stringMatching(/lacks the right "secrets".*config db.conf/),
    expect.stringMatching(/lacks the right "secrets".*secret password/),
  ]);
  await expect(planApplication(runner, { ...wanted, project: "blog" })).rejects.toThrow(
    /lacks the right "run"/,
  );
});

describe("an image's VOLUME", () => {
  const image = "store";
  const cli = async (line: string) => await secured.cli(line.split(" "));
  const mountsOf = (spec: Pick<ContainerSpec, "volumes"> | undefined) =>
    spec?.volumes.map(({ copies, name, path }) => `${name}:${path}${copies > 1 ? " twice" : ""}`);
  const containerMounts = async (nameOrId: string) =>
    mountsOf((await root.call("inspectContainer", { nameOrId, prefix: false })).spec);
  const applyPlain = async (spec: ServiceSpec) =>
    (await root.call("applyServices", { services: [{ spec }], dryRun: false })).services[0];
  /** Makes a service as version 0.4 did, without a volume. */
  async function older(spec: ServiceSpec): Promise<void> {
    await cluster.scheduler.services.apply([{ spec }]);
    await vi.waitFor(
      () => expect(cluster.scheduler.state().services[spec.name]?.stableRevision).toBe(1),
      20_000,
    );
  }
  const update = UpdatePolicy.create({ monitorMs: 1 });
  beforeAll(() =>
    cluster.scheduler.images.add({
      ...sampleImage(image, "b"),
      config: ImageConfig.create({ volumes: ["/data/"] }),
    }),
  );

  test("is a volume of a container, and of the next one with its name", async () => {
    expect((await cli("run -d --name keeper store")).stderr).toContain(
      "/data is the new volume keeper-data-",
    );
    const first = await containerMounts("keeper");
    await cli("rm -f keeper");
    expect((await cli("run -d --name keeper store")).stderr).toContain("the data of an earlier keeper");
    expect(await containerMounts("keeper")).toEqual(first);

    await cli("rename keeper former");
    await cli("run -d --name keeper store");
    const second = await containerMounts("keeper");
    expect(second).toEqual([first?.[0]?.replace(":", "-2:")]);
    await cli("rm -f keeper former");
    await cli("run -d --name keeper store");
    expect(await containerMounts("keeper")).toEqual(second);

    await cli("run -d --name brief --rm store");
    await cli("run -d --name cache --tmpfs /data store");
    expect([await containerMounts("brief"), await containerMounts("cache")]).toEqual([[], []]);
    await cli("rm -f keeper brief cache");
  });

  test("stays with the name that its container had last", async () => {
    await cli("run -d --name spoilt store");
    await cli("run -d --name good store");
    const [spoilt, good] = [await containerMounts("spoilt"), await containerMounts("good")];
    await cli("rm -f spoilt");
    await cli("rename good spoilt");
    await cli("rm -f spoilt");
    await cli("run -d --name good store");
    await cli("run -d --name spoilt store");
    expect(await containerMounts("spoilt")).toEqual(good);
    expect([good, spoilt]).not.toContainEqual(await containerMounts("good"));
    await cli("rm -f good spoilt");
  });

  test.each([
    ["plain", [], []],
    ["elsewhere", ["/var/data"], ["var-data:/var/data"]],
  ])("is not dropped by an update to the image %s", async (name, volumes, added) => {
    await cluster.scheduler.images.add({
      ...sampleImage(name, name === "plain" ? "d" : "e"),
      config: ImageConfig.create({ volumes }),
    });
    const applyJob = (given: string) =>
      root.call("applyJobs", {
        jobs: [
          { spec: JobSpec.fromPartial({ name: `to-${name}`, manual: true, template: { image: given } }) },
        ],
        dryRun: false,
      });
    await applyJob(image);
    await expect(applyJob(name)).rejects.toThrow(/data in \/data, which is no VOLUME of its new image/);

    await applyPlain(service(name, { image }).spec);
    await expect(applyPlain(service(name, { image: name }).spec)).rejects.toThrow('add "data:/data"');
    const mounted = service(name, {
      image: name,
      volumes: [{ name: "data", path: "/data", sizeBytes: 2 ** 32 }],
    });
    expect(mountsOf((await applyPlain(mounted.spec))?.after?.template)).toEqual(["data:/data", ...added]);
  });

  test("is a volume of services and jobs, with a replica if their other volumes have one", async () => {
    const job = JobSpec.fromPartial({ name: "dump", manual: true, template: { image } });
    const wanted = app("kept", {
      services: [service("db", { image, volumes: [{ name: "logs", path: "/logs", shared: true }] })],
      jobs: [{ ...service("dump"), spec: job }],
      volumes: [volume("logs", { copies: 2 })],
    });
    await apply(wanted);
    const { jobs, services } = cluster.scheduler.state();
    expect(mountsOf(services["db.kept"]?.spec?.template as ContainerSpec)).toEqual([
      "logs.kept:/logs",
      "data:/data twice",
    ]);
    const [ofJob] = jobs["dump.kept"]?.spec?.template?.volumes ?? [];
    expect(ofJob?.path).toBe("/data");
    expect(await componentsOf("kept")).toContain(`volume ${ofJob?.name}`);
    expect(changesAnything(await planApplication(root, wanted))).toBe(false);
    expect(mountsOf((await applyPlain(service("single", { image }).spec))?.after?.template)).toEqual([
      "data:/data",
    ]);
  });

  test.each([
    [{ global: true }, "a global service has no volumes"],
    [{ update: { order: UpdateOrder.START_FIRST } }, "start-first"],
    [{ template: { image, checkpointEverySeconds: 60 } }, "leave out its checkpoints"],
  ])("refuses a service with %j, whose updates would lose it", async (settings, words) => {
    const spec = ServiceSpec.fromPartial({ ...service("lossy", { image }).spec, ...settings });
    await expect(applyPlain(spec)).rejects.toThrow(words);
  });

  test("among the own files of an older service is not replaced until it has been copied", async () => {
    const old = service("old.aged", { image, project: "aged" }, 1);
    const spec = { ...old.spec, update };
    await older(spec);
    expect(await applyPlain(spec)).toMatchObject({ action: "none" });
    const changed = { ...service("old.aged", { image, project: "aged", env: { A: "b" } }, 1).spec, update };
    await expect(applyPlain(changed)).rejects.toThrow("would begin with the empty volume old-1-data.aged");
    expect((await cli("service restart old.aged")).stderr).toContain("new containers would begin empty");
    const plan = await planApplication(root, app("aged", { services: [{ ...old, spec: changed }] }), {
      adopt: true,
    });
    expect(plan.refusals).toEqual([]);
    expect(
      plan.changes.flatMap(({ earlier, name }) => (earlier ? [name, earlier.container, earlier.path] : [])),
    ).toEqual(["old-1-data.aged", "old-1.aged", "/data"]);
    await cli("service rm old.aged");
  });

  test("does not make an older job run again", async () => {
    const spec = JobSpec.fromPartial({ name: "once", template: { image } });
    await cluster.scheduler.jobs.apply([{ spec, restored: JobStanding.create({ succeeded: true }) }]);
    const planned = async (one: JobSpec) =>
      (await root.call("applyJobs", { jobs: [{ spec: one }], dryRun: true })).jobs[0];
    expect(await planned(spec)).toMatchObject({ action: "none", runs: false });
    const changed = await planned(
      JobSpec.fromPartial({ name: "once", template: { image, env: { A: "b" } } }),
    );
    expect(changed?.after?.template?.volumes).toMatchObject([{ path: "/data" }]);
  });
});

test("only an admin sets and lifts the rule of isolation, by the command or a file, and a backup has it", async () => {
  const env = { GODWIT_TOKEN: await secured.token("tenant", "operator:let") };
  const run = async (line: string, options = {}): Promise<string> => {
    const { code, stderr, stdout } = await secured.cli(line.split(" "), options);
    return `${code} ${stdout}${stderr}`;
  };
  const member = (line: string) => run(line, { env });
  expect(await member("run -d --name older redis")).toMatch(/^0/);
  expect(await run("project set let --isolated --container-memory 16m")).toMatch(
    /ISOLATED.*512 pids.*older.let yet/s,
  );
  expect(await member("status")).toContain("older.let yet");
  expect(await member("update older --isolated --restart")).toMatch(/^0/);
  expect(await member("inspect older")).toContain("isolated");
  expect(await member("update older --disk none --restart")).toContain("must keep a disk quota");
  expect(await member("update older --no-isolated --restart")).toContain("must keep user ids");
  expect(await member("update older --pids 513")).toContain("above 512 processes");
  expect(await member("run -d --pids 513 redis")).toContain("above 512 processes");

  const file = `${cluster.folder}/let.yaml`;
  await writeFile(file, "application: let\nproject: let\nquota: {isolated: false}\n");
  for (const line of ["project set let --no-isolated", "project rm let", `apply -f ${file}`])
    expect(await member(line)).toContain('"admin"');
  const { projects } = cluster.scheduler.state();
  const saved = projects["let"] ?? expect.unreachable();
  expect(await run(`apply -f ${file}`)).toMatch(/^0/);
  expect(await run("events")).toMatch(/isolated, by default with 16 MiB.*no longer isolated/s);
  expect(await member(`apply -f ${file}`)).toMatch(/^0/);

  await run("project rm let");
  const source = {
    stored: { id: "saved" },
    definitions: Definitions.create({ projects: [saved as Project] }),
  } as Source;
  const restoring = { scheduler: cluster.scheduler, ...progress } as Restoring;
  await Array.fromAsync(restoreDefinitions(restoring, [source], { ofCluster: "", ofRepository: "" }));
  expect(projects["let"]).toEqual(saved);
});

test("a route goes to another service of the application, even from one that has left the file", async () => {
  const routing = { routes: [{ host: "routed.example.org" }] };
  const [first, second] = [service("first", { routing }), service("second", { routing, env: { A: "b" } })];
  await apply(app("routed", { services: [first] }));
  expect((await refusalsOf(app("routed", { services: [first, second] }))).join()).toContain("has the route");
  expect((await refusalsOf(app("rival", { services: [second] }))).join()).toContain(
    "belongs to the project routed",
  );
  expect((await refusalsOf(app("routed", { services: [second] }))).join()).toContain("--prune");
  await apply(app("routed", { services: [second] }), { prune: true });
  expect(declaredRoutesOf(cluster.scheduler.state())).toMatchObject([
    { name: "second.routed", port: 80, problem: "" },
  ]);
});

test("run creates a volume whose name only another project has, and uses that of its own", async () => {
  await apply(app("theirs", { volumes: [volume("pages")] }));
  const env = { GODWIT_TOKEN: await secured.token("author", "operator:theirs") };
  const run = (flags: string, options = {}) =>
    secured.cli(`run -d ${flags} -v pages:/pages redis`.split(" "), options);
  for (const own of [await run("--dry-run", { env }), await run("--dry-run --project theirs")])
    expect(own).toMatchObject({ code: 0, stderr: expect.not.stringContaining("new volume") });
  expect(await run("--name mine")).toMatchObject({ code: 0, stderr: expect.stringContaining("new volume") });
  expect(cluster.scheduler.state().volumes["pages"]?.project).toBe("default");
});

test("protect and apply name the services that would not fail over to their replicas", async () => {
  const services = [service("db", { restart: "RESTART_POLICY_NEVER" }), service("web")];
  const notice = expect.stringMatching(/db\.safe will not fail over.*restart: always/);
  expect((await apply(app("safe", { services }))).notices).toEqual([]);
  const { stderr } = await secured.cli(["protect", "safe", "--copies", "2"]);
  expect(stderr.match(/.*fail over.*/g)).toEqual([notice]);
  expect((await planApplication(root, app("safe", { services }))).notices).toEqual([notice]);
});

test("protect gives a replica to the volumes that exist, and respects later exceptions", async () => {
  await apply(app("spare", { volumes: [volume("a"), volume("b")] }));
  const copies = () => ["a.spare", "b.spare"].map((name) => cluster.scheduler.state().volumes[name]?.copies);
  await secured.cli(["protect", "spare", "--copies", "2"]);
  expect(copies()).toEqual([2, 2]);
  await secured.cli(["volume", "copies", "b.spare", "1"]);
  await secured.cli(["protect", "spare", "--copies", "2"]);
  expect(copies()).toEqual([2, 1]);
});
