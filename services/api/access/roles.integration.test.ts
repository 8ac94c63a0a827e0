/**
 * Puts three teams on one cluster, and tries every call and every route with each role. The result is docs/rights.md;
 * `npm test -- roles.integration --update` writes it anew.
 */

import { readFileSync } from "node:fs";
import { get } from "node:https";

import { Client, credentials, Metadata, type ServiceError } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, test } from "vitest";

import { ExecExit } from "../../../proto/gen/godwit/v1/agent.ts";
import { ApplicationRequest, GodwitService } from "../../../proto/gen/godwit/v1/api.ts";
import { READING_CALLS } from "../../../proto/gen/godwit/v1/idempotency.ts";
import { LoginService } from "../../../proto/gen/godwit/v1/login.ts";
import { JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { tarOf } from "../image/testing/archives.ts";
import { ApiCluster } from "../testing/api-cluster.ts";
import { checkAnswer, HttpClient, jsonRequest } from "../testing/http-client.ts";
import { serveExec, serveLogs } from "../testing/scripted-sessions.ts";
import { UI_CALLS } from "../../web/protocol.ts";
import { UiClient } from "../../web/testing/ui-client.ts";
import { type SecuredApi, startSecuredApi } from "../testing/secured-api.ts";
import type { CallName } from "./policy.ts";

const TEAMS = ["shop", "blog", "data"];
const ROLES = ["admin", "operator", "viewer", "operator:shop", "viewer:shop", "operator:blog", "no token"];
/** Only names of the shop's things have this in them. */
const OF_SHOP = "shop-";

let cluster: ApiCluster;
let api: SecuredApi;
const tokens = new Map<string, string>();
const ids = { migration: "", checkpoint: "" };
let made = 0;

const spec = (name: string, project = "shop") => ContainerSpec.create({ name, project, image: "base" });
const service = (name: string, project = "shop") => ({
  services: [{ spec: ServiceSpec.create({ name, replicas: 0, template: spec("", project) }) }],
});
const job = (name: string, project = "shop") => ({
  jobs: [{ spec: JobSpec.create({ name, manual: true, template: spec("", project) }) }],
});
const volume = (name: string, project = "shop") => ({
  name,
  project,
  sizeBytes: 2 ** 27,
  copies: 1,
  node: "",
});
const secret = (name: string, config = false, project = "shop") => ({ name, config, project });
const application = (name: string, project = "shop") =>
  ApplicationRequest.create({ name, project, networks: [{ name }] });
const fresh = (): string => `${OF_SHOP}${(made += 1)}`;

async function addImage(name: string, project = "shop"): Promise<void> {
  const base = structuredClone(cluster.scheduler.state().images["base"]) as Parameters<
    typeof cluster.scheduler.images.add
  >[0];
  await cluster.scheduler.images.add({ ...base, name, project });
}

/** Makes something for a call to remove, and returns its name. */
async function victim(make: (name: string) => Promise<unknown>): Promise<string> {
  const name = fresh();
  await make(name);
  return name;
}

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  api = await startSecuredApi(cluster);
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
  const { root } = api;
  cluster.stack.use(
    serveLogs(
      cluster,
      () => "o 2026-01-01T00:00:00.000Z shop-output\n",
      100,
      () => "done",
    ),
  );
  cluster.stack.use(serveExec(cluster, "n2", (_, send) => send({ $case: "exit", value: ExecExit.create() })));
  for (const team of TEAMS) {
    await root.setProject({ name: team, containers: 100, callRate: 0 });
    await root.run({ spec: { ...spec(`${team}-web`, team), node: "n1" } });
    await cluster.untilState(`${team}-web`, "running");
    await root.applyServices(service(`${team}-service`, team));
    await root.applyJobs(job(`${team}-job`, team));
    await root.createVolume(volume(`${team}-volume`, team));
    await root.createNetwork({ name: `${team}-net`, project: team });
    await root.applyApplication({ application: application(`${team}-app`, team) });
    await addImage(`${team}-image`, team);
    await addImage(`snapshot/${team}-web:old`, team);
    for (const config of [false, true])
      await root.setSecret({
        secret: secret(`${team}-file`, config, team),
        value: Buffer.from(`${team}-text`),
      });
  }
  ids.migration = (await root.move({ nameOrId: "shop-web", node: "n2" })).id;
  await Array.fromAsync(root.watchMigration({ id: ids.migration }));
  ids.checkpoint = (await root.createCheckpoint({ container: "shop-web" })).id;
  for (const role of ROLES.slice(0, -1)) tokens.set(role, await api.token(role.replace(":", "-of-"), role));
});
afterAll(() => cluster[Symbol.asyncDispose]());

const web = { nameOrId: "shop-web" };
const ofJob = { name: "shop-job" };
const ofWeb = { container: "shop-web" };
const snapshot = { name: "shop-volume", snapshot: "old" };
const header = (value: object) => ({ part: { $case: "header", value } });
const node = { node: "n1" };

/** Each request concerns the shop, or the cluster. Some are refused for another reason than rights, to change little. */
const REQUESTS: Record<CallName, object | (() => object | Promise<object>)> = {
  ...{ status: {}, leader: {}, whoAmI: {}, overview: {}, history: {}, events: {}, audit: {} },
  ...{
    listImages: {},
    listContainers: {},
    listMigrations: {},
    listNodes: {},
    listKept: {},
    listNetworks: {},
  },
  ...{
    listVolumes: {},
    listSnapshots: {},
    listBackups: {},
    listCheckpoints: {},
    listServices: {},
    listStats: {},
  },
  ...{ listProjects: {}, listAccess: {}, listSecrets: {}, getPlacementDefault: {}, getDefaultLimits: {} },
  ...{ inspectContainer: web, watchContainer: web, why: web, logs: web, updateContainer: web },
  containerHistory: web,
  importImage: header({ name: "shop-new", format: "tar", project: "shop" }),
  exportImage: { name: "shop-image" },
  commitContainer: { ...web, image: "shop-commit" },
  removeImage: async () => ({ name: await victim(addImage) }),
  run: () => ({ spec: spec(fresh()) }),
  planRun: { spec: spec("shop-planned") },
  setDesired: { ...web, action: "start" },
  signalContainer: { nameOrId: "shop-stopped", signal: "HUP" },
  removeContainer: web,
  exec: {
    part: {
      $case: "start",
      value: {
        ...web,
        command: ["true"],
        env: {},
        tty: false,
        stdin: false,
        user: "",
        workingDir: "",
        rows: 0,
        columns: 0,
      },
    },
  },
  move: { ...web, node: "n2" },
  watchMigration: () => ({ id: ids.migration }),
  cancelMigration: () => ({ id: ids.migration }),
  ...{
    trustNodeKey: node,
    setNodeLabels: node,
    setNodeZone: node,
    setNodePower: node,
    removeNode: node,
    cancelDrain: node,
    cancelReturn: node,
    announceLeaving: node,
    inspectLeaving: node,
    cancelLeaving: node,
  },
  setSchedulable: { ...node, schedulable: true },
  drain: { node: "n9" },
  returnNode: { node: "n9" },
  ...{
    restoreKept: {},
    removeKept: {},
    setKeep: {},
    invite: {},
    setConnectivity: {},
    setLease: { leaseMs: 0 },
    whatIf: { nodes: [] },
    acknowledgeLosses: { containers: [] },
    listProtections: {},
    setProtection: {},
    setFailover: { enabled: true },
    setVerifyMoves: {},
    setDirectMoves: {},
    setShutdownDrain: {},
  },
  createNetwork: () => ({ name: fresh(), project: "shop" }),
  inspectNetwork: { name: "shop-net" },
  removeNetwork: async () => ({
    name: await victim((name) => api.root.createNetwork({ name, project: "shop" })),
  }),
  ...{ startIngress: { acmeUrl: "invalid" }, stopIngress: {}, inspectIngress: {}, listRoutes: {} },
  shareNetwork: { name: "shop-net", project: "guest" },
  ...{
    readVolumeSource: snapshot,
    setVolumeSource: snapshot,
    inspectVolumeFiles: snapshot,
    editVolume: snapshot,
  },
  exportPath: { nameOrId: ofWeb.container },
  createVolume: () => volume(fresh()),
  importVolume: header(volume("shop-volume")),
  ...{ exportVolume: snapshot, inspectVolume: snapshot, moveVolume: snapshot, updateVolume: snapshot },
  ...{ createVolumeSnapshot: snapshot, restoreVolumeSnapshot: snapshot, removeVolumeSnapshot: snapshot },
  removeVolume: async () => ({ name: await victim((name) => api.root.createVolume(volume(name))) }),
  createSnapshot: { ...ofWeb, name: "old" },
  restoreSnapshot: { ...ofWeb, name: "old" },
  removeSnapshot: { ...ofWeb, name: "other" },
  copySnapshot: { ...ofWeb, name: "old", newContainer: "shop-copy" },
  ...{ initBackups: {}, createBackup: ofWeb, restoreBackup: {}, readBackup: {}, removeBackup: {} },
  ...{ saveDefinitions: {}, listDefinitions: {}, restoreDefinitions: {}, removeDefinitions: {} },
  ...{ verifyBackups: {}, scheduleVerification: {} },
  createCheckpoint: { container: "shop-stopped" },
  restoreCheckpoint: () => ({ id: ids.checkpoint }),
  removeCheckpoint: async () => {
    const { checkpoints } = await api.root.listCheckpoints(ofWeb);
    return { id: checkpoints[0]?.id ?? (ids.checkpoint = (await api.root.createCheckpoint(ofWeb)).id) };
  },
  planApplication: application("shop-planned"),
  applyApplication: () => ({ application: application(fresh()) }),
  pruneApplication: { name: "shop-app", project: "shop", expectedVersion: 1 },
  listApplications: {},
  inspectApplication: { name: "shop-app" },
  applyJobs: () => job(fresh()),
  ...{
    listJobs: {},
    inspectJob: ofJob,
    watchJob: ofJob,
    runJob: ofJob,
    stopJob: ofJob,
    suspendJob: ofJob,
    jobLogs: ofJob,
  },
  removeJob: async () => ({ name: await victim((name) => api.root.applyJobs(job(name))) }),
  applyServices: () => service(fresh()),
  ...{ inspectService: { name: "shop-service" }, watchService: { name: "shop-service" } },
  ...{ scaleService: { name: "shop-service" }, rollBackService: { name: "shop-service" } },
  ...{ restartService: { name: "shop-service" }, readServiceFailure: { name: "shop-service" } },
  removeService: async () => ({ name: await victim((name) => api.root.applyServices(service(name))) }),
  ...{
    balanceStatus: {},
    setBalance: {},
    planBalance: {},
    runBalance: {},
    setPlacementDefault: {},
    setDefaultLimits: {},
  },
  setProject: { name: "shop" },
  removeProject: { name: "none" },
  createToken: () => ({ name: fresh() }),
  setAccess: { subject: "user:somebody" },
  removeAccess: { subject: "user:nobody" },
  setSecret: { secret: secret("shop-file"), value: Buffer.from("new") },
  readConfig: secret("shop-file", true),
  removeSecret: secret("shop-none"),
};

const requestOf = async (call: CallName): Promise<object> => {
  const given = REQUESTS[call];
  return typeof given === "function" ? await (given as () => Promise<object>)() : given;
};

const HIDDEN =
  /^(there is )?no (application|container|volume|service|job|network|image|migration|checkpoint) '/;
const verdictOf = (code: string | undefined, message = ""): string =>
  code === "denied" || code === "unauthenticated" ? "no" : HIDDEN.test(message) ? "hidden" : "yes";

/** On the wire, every kind of call is a stream of one request and some answers. */
async function attempt(
  client: Client,
  call: CallName,
  role: string,
): Promise<{ verdict: string; text: string }> {
  const { path, requestDeserialize, requestSerialize, responseDeserialize } = GodwitService[call];
  const request = { ...requestDeserialize(Buffer.alloc(0)), ...(await requestOf(call)) };
  const metadata = new Metadata();
  if (tokens.has(role)) metadata.set("authorization", `Bearer ${tokens.get(role)}`);
  const stream = client.makeServerStreamRequest<never, unknown>(
    path,
    requestSerialize,
    responseDeserialize,
    request as never,
    metadata,
  );
  let text = "";
  try {
    for await (const answer of stream.on("error", () => undefined)) {
      text += JSON.stringify(answer);
      if (call.startsWith("watch")) break;
    }
    return { verdict: "yes", text };
  } catch (error) {
    const { details, metadata: trailer } = error as ServiceError;
    const code = String(trailer.get("godwit-code")[0]);
    expect(code, `${call} as ${role}: ${details}`).not.toMatch(/undefined|internal/);
    if (code === "denied") expect(details).toMatch(/lacks the right "\w+"/);
    return { verdict: verdictOf(code, details), text };
  } finally {
    stream.cancel();
  }
}

/** Each answer, also an error, is checked against the OpenAPI document. */
async function attemptOverHttp(
  http: HttpClient,
  call: CallName,
  role: string,
): Promise<{ verdict: string; text: string }> {
  const request = jsonRequest(call, await requestOf(call));
  const firstOnly = call.startsWith("watch");
  const { headers, json, status } = await http.call(call, request, { token: tokens.get(role), firstOnly });
  checkAnswer(GodwitService[call].path, status, json);
  const error = status === 200 ? [json].flat().at(-1)?.error : json;
  if (typeof error !== "object") return { verdict: "yes", text: JSON.stringify(json) };
  expect(error.code, `${call} as ${role} over HTTP: ${error.message}`).not.toMatch(/unknown|internal/);
  expect(error.message).not.toMatch(/cannot decode/);
  return { verdict: verdictOf(String(headers["godwit-code"]), error.message), text: "" };
}

async function attemptOnPage(call: CallName, role: string): Promise<string> {
  using page = await UiClient.open(`wss://${api.page}/calls`, tokens.get(role), {
    ca: readFileSync(api.caFile),
  });
  const { error } = await page.call(
    call,
    call === "exec" ? { ...web, command: ["true"] } : await requestOf(call),
  );
  return verdictOf(error?.code === "closed" ? "unauthenticated" : error?.code, error?.message);
}

const statusOf = (path: string): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    get(`https://${api.page}${path}`, { ca: readFileSync(api.caFile) }, (answer) =>
      resolve(answer.resume().statusCode),
    ).on("error", reject);
  });

test("every call and route answers each role as docs/rights.md says, and every change is in the audit trail", async () => {
  const routing = { routes: [{ host: "shop.test", port: 80 }] };
  await api.root.run({ spec: ContainerSpec.create({ ...spec("shop-stopped"), routing }) });
  await api.root.setDesired({ nameOrId: "shop-stopped", action: "stop" });
  const name = { "grpc.ssl_target_name_override": "api.invalid" };
  const client = new Client(
    api.address,
    credentials.createSsl(readFileSync(api.caFile), null, null, { checkServerIdentity: () => undefined }),
    name,
  );
  cluster.stack.defer(() => client.close());
  const http = cluster.stack.use(new HttpClient(api.address, { ca: readFileSync(api.caFile) }));
  const rows: string[][] = [];
  let afterNumber = 0;
  for (const call of Object.keys(GodwitService) as CallName[]) {
    const verdicts: string[] = [];
    const isOnPage = (UI_CALLS as readonly string[]).includes(call);
    for (const role of ROLES) {
      const { text, verdict } = await attempt(client, call, role);
      if (role === "no token") expect(verdict, call).toBe("no");
      if (role === "operator:blog") expect(text, call).not.toContain(OF_SHOP);
      if (
        role === "viewer:shop" &&
        /^(list(?!Nodes|Projects|Backups)|events|overview)/.test(call) &&
        verdict === "yes"
      )
        expect(text, call).toContain(OF_SHOP);
      const overHttp = await attemptOverHttp(http, call, role);
      expect(overHttp.verdict, `${call} as ${role} over HTTP`).toBe(verdict);
      if (role === "operator:blog") expect(overHttp.text, call).not.toContain(OF_SHOP);
      if (isOnPage) expect(await attemptOnPage(call, role), `${call} as ${role} on the page`).toBe(verdict);
      verdicts.push(verdict);
    }
    const records = await Array.fromAsync(api.root.audit({ afterNumber }));
    afterNumber = Math.max(afterNumber, ...records.map(({ number }) => number));
    const origins = records
      .filter((one) => one.call === call && one.who === "token:admin")
      .map(({ from }) => from);
    const isAudited = origins.length > 0;
    if (isAudited)
      expect(origins, call).toEqual(["127.0.0.1", ...Array(isOnPage ? 2 : 1).fill("127.0.0.1 via socket")]);
    expect(isAudited || (READING_CALLS as readonly string[]).includes(call), `${call} is audited`).toBe(true);
    const { path } = GodwitService[call];
    const title = path.split("/").at(-1) ?? "";
    rows.push([title, ...verdicts, isAudited ? "yes" : "", isOnPage ? "yes" : "", `\`POST ${path}\``]);
  }
  for (const [method, path] of [
    ["POST", LoginService.describe.path],
    ["GET", "/openapi.json"],
  ] as const) {
    const verdicts: string[] = [];
    for (const role of ROLES) {
      const isCall = method === "POST";
      const { json, status } = await http.send(method, path, isCall ? "{}" : undefined, {
        token: tokens.get(role),
      });
      if (isCall) checkAnswer(path, status, json);
      expect(JSON.stringify(json), path).not.toContain(OF_SHOP);
      verdicts.push(status === 200 ? "yes" : "no");
    }
    rows.push([
      method === "POST" ? "Login.Describe" : "the OpenAPI document",
      ...verdicts,
      "",
      "",
      `\`${method} ${path}\``,
    ]);
  }
  const routes = [
    "/",
    "/style.css",
    "/app/services/web/ui/main.ts",
    "/lib/preact",
    "/login",
    "/app/services/api/main.ts",
    "/metrics",
  ];
  const statuses = await Promise.all(
    routes.map(async (path) => [`\`${path}\``, String(await statusOf(path))]),
  );

  const table = (titles: readonly string[], all: readonly string[][]): string =>
    [titles, titles.map(() => "---"), ...all].map((row) => `| ${row.join(" | ")} |`).join("\n");
  await expect(`# Every call by role

\`services/api/access/roles.integration.test.ts\` makes this page by trying each call on a cluster with three teams. Each request is about
something of the project \`shop\`, or about the cluster. "hidden" means that the API answers as if the thing did not exist. Lists show only
the caller's projects. [access.md](access.md) explains the roles.

${table(["call", ...ROLES, "audited", "on the page", "HTTP route"], rows)}

Each role has tried each [HTTP route](http.md), and has got the same result as with gRPC.

The page makes its calls on the WebSocket \`/calls\`, with the same results. Its other routes have nothing of the cluster in them, and answer
anybody. [Metrics](monitoring.md) have a port of their own.

${table(["route", "status"], statuses)}
`).toMatchFileSnapshot("../../../docs/rights.md");
});
