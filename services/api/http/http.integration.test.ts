/** Tests what is particular to HTTP. access/roles.integration.test.ts tries each route with each role. */

import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type ClientRequest, type IncomingMessage, request } from "node:http";
import { connect as connectSocket } from "node:net";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { connect } from "node:tls";

import { Code } from "@connectrpc/connect";
import { createConnectTransport, createGrpcTransport, Http2SessionManager } from "@connectrpc/connect-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { ExecExit } from "../../../proto/gen/godwit/v1/agent.ts";
import { GodwitService } from "../../../proto/gen/godwit/v1/api.ts";
import { LoginService } from "../../../proto/gen/godwit/v1/login.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import type { CallName } from "../access/policy.ts";
import { tarOf } from "../image/testing/archives.ts";
import { ApiCluster } from "../testing/api-cluster.ts";
import { checkAnswer, HttpClient, methodOf } from "../testing/http-client.ts";
import { serveExec } from "../testing/scripted-sessions.ts";
import {
  makeCertificate,
  type SecuredApi,
  startOtherLeader,
  startSecuredApi,
} from "../testing/secured-api.ts";

let server: NatsServer;
let cluster: ApiCluster;
let api: SecuredApi;
let http: HttpClient;
let token: string;
let ca: Buffer;

const LINES = { "content-type": "application/jsonl" };
const base64 = (data: string | Buffer): string => Buffer.from(data).toString("base64");
const filesOf = (name: string, folder = api.folder) => ({
  ca,
  cert: readFileSync(`${folder}/${name}.crt`),
  key: readFileSync(`${folder}/${name}.key`),
});

beforeAll(async () => {
  server = await NatsServer.start();
  cluster = await ApiCluster.start(
    async () => server,
    (url, name) => SimulatedAgent.start(url, name),
  );
  api = await startSecuredApi(cluster);
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
  await cluster.run("web", "n1");
  await makeCertificate("--operator", api.folder, "anna");
  await makeCertificate(api.folder, "n1");
  ca = readFileSync(api.caFile);
  http = cluster.stack.use(new HttpClient(api.address, { ca }));
  token = await api.token("ci", "admin");
  // The command copies its input to its output.
  cluster.stack.use(
    serveExec(cluster, "n1", (frame, send) => {
      if (frame?.$case === "stdin") send({ $case: "stdout", value: frame.value });
      if (frame?.$case === "stdinClosed") send({ $case: "exit", value: ExecExit.create() });
    }),
  );
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function* entriesOf(call: ClientRequest): AsyncGenerator {
  const [response] = (await once(call, "response")) as [IncomingMessage];
  for await (const line of createInterface(response)) yield JSON.parse(line);
}

const openLines = (call: CallName, as = token): ClientRequest =>
  http.open("POST", GodwitService[call].path, { token: as, headers: LINES });

const lastRecord = async (call: CallName) =>
  (await Array.fromAsync(api.root.audit())).findLast((one) => one.call === call);

test("an error has the API's message and code, and the status that fits", async () => {
  const { message } = await api.root.inspectContainer({ nameOrId: "nö" }).catch((error: Error) => error);
  expect(await http.call("inspectContainer", { nameOrId: "nö" }, { token })).toMatchObject({
    status: 404,
    headers: { "godwit-code": "not-found" },
    json: { code: "not_found", message },
  });
});

const LARGE = JSON.stringify({ nameOrId: "x".repeat(4 * 2 ** 20) });
test.for<[string, string, string, number, RegExp, Record<string, string>?]>([
  ["broken JSON", "Why", "{", 400, /cannot decode message godwit.v1.ContainerRef from JSON/],
  ["broken JSON for a stream", "Events", "{", 400, /the request is not JSON/],
  ["an unknown field", "Run", '{"spec":{"imag":"x"}}', 400, /ContainerSpec.*key "imag" is unknown/],
  ["an unknown field for a stream", "Exec", '[{},{"stdim":""}]', 400, /message 2: .*key "stdim" is unknown/],
  ["a wrong type", "Why", '{"nameOrId":1}', 400, /name_or_id from JSON: expected string/],
  ["an unknown name of an enum", "Move", '{"mode":"FAST"}', 400, /MigrationMode from JSON: "FAST"/],
  ["an unknown number of an enum", "Move", '{"mode":77}', 400, /MoveRequest: .* 77/],
  ["a number beyond 2^53", "Events", '{"sinceMs":"9007199254740993"}', 400, /EventsRequest: Value is larger/],
  ["a large body", "Why", LARGE, 400, /the request is larger than 4 MiB/],
  ["a large body for a stream", "WatchContainer", LARGE, 400, /the request is larger than 4 MiB/],
  ["a large line", "Exec", LARGE, 400, /a line of the request is larger than 4 MiB/, LINES],
  ["a form", "Why", "{}", 415, /Content-Type: application\/json/, { "content-type": "text/plain" }],
  ["a misspelt call", "listNodes", "{}", 404, /did you mean \/godwit.v1.Godwit\/ListNodes\?/],
  ["a wrong request id", "Run", "{}", 400, /16 hexadecimal digits/, { "godwit-request": "1" }],
  ["a password", "Why", "{}", 401, /'Bearer TOKEN'/, { authorization: "Basic YTpi" }],
])("%s is refused with its reason", async ([, call, body, status, reason, headers = {}]) => {
  const answer = await http.send("POST", `/godwit.v1.Godwit/${call}`, body, { token, headers });
  expect(answer).toMatchObject({ status, json: { message: expect.stringMatching(reason) } });
  checkAnswer(GodwitService.why.path, status, answer.json);
});

test("a stranger's large body is not read, and GET changes nothing", async () => {
  expect(await http.send("POST", GodwitService.why.path, LARGE)).toMatchObject({ status: 401 });
  const path = `${GodwitService.run.path}?encoding=json&message={}`;
  expect(await http.send("GET", path, undefined, { token })).toMatchObject({ status: 405 });
});

test("a request with an id is carried out once", async () => {
  const options = { token, headers: { "godwit-request": "0123456789abcdef" } };
  const run = () => http.call("run", { spec: { name: "once", image: "base" } }, options);
  const { json } = await run();
  expect(await run()).toMatchObject({ status: 200, json: { id: json.id } });
});

test("the document is served with the comments of the .proto files, and wrong answers do not fit it", async () => {
  const { json } = await http.send("GET", "/openapi.json");
  expect(Object.keys(json.paths)).toEqual(
    [...Object.values(GodwitService), ...Object.values(LoginService)].map(({ path }) => path),
  );
  expect(json.paths[GodwitService.run.path].post.description).toMatch(/^Records a container/);
  expect(json.components.schemas.MoveRequest.properties.node.description).toBe(
    "empty: the scheduler chooses",
  );
  for (const wrong of [{ id: 1 }, { spec: { other: "" } }, { epoch: 1 }])
    expect(() => checkAnswer(GodwitService.run.path, 200, wrong)).toThrow("does not fit");
});

describe("the caller", () => {
  test("is named by a certificate, unless it is a host's or from another authority", async () => {
    using anna = new HttpClient(api.address, filesOf("anna"));
    expect((await anna.call("whoAmI")).json.name).toBe("cert:anna");
    expect((await anna.call("whoAmI", {}, { token })).json.name).toBe("token:ci");
    using host = new HttpClient(api.address, filesOf("n1"));
    expect(await host.call("whoAmI")).toMatchObject({ status: 403 });
    await makeCertificate("--operator", `${cluster.folder}/other`, "anna");
    using stranger = new HttpClient(api.address, filesOf("anna", `${cluster.folder}/other`));
    await expect(stranger.call("whoAmI")).rejects.toThrow(/hang up|ECONNRESET|EPIPE/);
  });

  test("is not named by what a browser sends by itself", async () => {
    const headers = { cookie: `token=${token}; authorization=Bearer ${token}` };
    expect(await http.call("whoAmI", {}, { headers })).toMatchObject({ status: 401 });
    using anna = new HttpClient(api.address, filesOf("anna"));
    const fromPage = { headers: { origin: "https://other.example" } };
    expect(await anna.call("whoAmI", {}, fromPage)).toMatchObject({ status: 401 });
  });

  test("needs a token also where gRPC does not", async () => {
    const [host, port] = cluster.tcpAddress.split(":");
    for (const where of [{ socketPath: cluster.unixAddress.slice("unix:".length) }, { host, port }]) {
      const whoAmI = (more: object) => {
        const headers = { "content-type": "application/json", ...more };
        const { path } = GodwitService.whoAmI;
        return Array.fromAsync(entriesOf(request({ ...where, method: "POST", path, headers }).end("{}")));
      };
      expect(await whoAmI({})).toMatchObject([{ code: "unauthenticated" }]);
      expect(await whoAmI({ authorization: `Bearer ${token}` })).toMatchObject([{ name: "token:ci" }]);
    }
  });
});

test("after an empty line a connection cannot be gRPC, on which the relay of `dev up` relies", async () => {
  const socket = connectSocket(cluster.unixAddress.slice("unix:".length));
  socket.write("\r\nPRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  expect(await text(socket)).toMatch(/^HTTP\/1.1 400/);
});

describe("a stream", () => {
  test("counts against its project's limit until its client leaves", async () => {
    await api.root.setProject({ name: "shop", openStreams: 1 });
    // A stream is answered when it has its first entry, which is the event of this network.
    await api.root.createNetwork({ name: "net", project: "shop" });
    const team = await api.token("team", "viewer:shop");
    const follow = () => openLines("events", team).end('{"follow":true}');
    const first = follow();
    await once(first, "response");
    const second = follow();
    const answered = once(second, "response");
    for (let call = 0; call < 5; call += 1) await http.call("listNodes", {}, { token: team });
    expect(await Promise.race([answered, Promise.resolve("waiting")])).toBe("waiting");
    first.destroy();
    expect(await answered).toMatchObject([{ statusCode: 200 }]);
    second.destroy();
  });

  test("is sent as it comes, and ends with an error when its token is revoked", async () => {
    const entries = entriesOf(
      openLines("watchContainer", await api.token("brief", "viewer")).end('{"nameOrId":"web"}'),
    );
    expect((await entries.next()).value).toMatchObject({ result: { state: "running" } });
    await api.root.removeAccess({ subject: "token:brief" });
    expect((await Array.fromAsync(entries)).at(-1)).toMatchObject({ error: { code: "unauthenticated" } });
  });

  const start = { start: { nameOrId: "web", command: ["cat"], stdin: true } };

  test("goes in both directions at once, and ends when its client leaves", async () => {
    const call = openLines("exec");
    const entries = entriesOf(call);
    call.write(`${JSON.stringify(start)}\n`);
    for (const word of ["one", "two", "three"]) {
      call.write(`{"stdin":"${base64(word)}"}\n`);
      expect((await entries.next()).value).toEqual({ result: { stdout: base64(word) } });
    }
    call.destroy();
    await expect.poll(async () => (await lastRecord("exec"))?.result).toMatch(/./);
  });

  test("is an array if the request is JSON", async () => {
    const { json } = await http.call("exec", [start, { stdin: base64("hi") }], { token });
    expect(json).toEqual([{ result: { stdout: base64("hi") } }, { result: { exitCode: 0 } }]);
  });

  test("uploads more than fits into a request, and imports nothing if a line is broken", async () => {
    const tar = await tarOf([{ name: "bin/app", content: "x".repeat(5 * 2 ** 20) }]);
    const upload = (name: string, last: string) => {
      const call = openLines("importImage");
      call.write(`${JSON.stringify({ header: { name, format: "tar" } })}\n`);
      for (let at = 0; at < tar.length; at += 2 ** 20)
        call.write(`{"data":"${base64(tar.subarray(at, at + 2 ** 20))}"}\n`);
      return Array.fromAsync(entriesOf(call.end(last)));
    };
    expect(await upload("broken", "{")).toMatchObject([
      { message: expect.stringMatching(/^line 8 is not JSON/) },
    ]);
    await expect.poll(async () => (await lastRecord("importImage"))?.result).toBe("cancelled");
    expect(await upload("whole", "")).toMatchObject([{ name: "whole" }]);
    expect((await api.root.listImages()).images.map(({ name }) => name)).toEqual(["base", "whole"]);
  });
});

test.for([
  ["Connect", createConnectTransport],
  ["gRPC", createGrpcTransport],
] as const)("a client that offers HTTP/2 and HTTP/1.1, as curl does, may speak %s", async ([, create]) => {
  const baseUrl = `https://${api.address}`;
  const { hostname: host, port } = new URL(baseUrl);
  const sessionManager = new Http2SessionManager(baseUrl, undefined, {
    createConnection: () => connect({ host, port: Number(port), ca, ALPNProtocols: ["h2", "http/1.1"] }),
  });
  cluster.stack.defer(() => sessionManager.abort());
  const transport = create({ baseUrl, httpVersion: "2", sessionManager });
  const headers = { authorization: `Bearer ${token}` };
  const whoAmI = (given = {}) =>
    transport.unary(methodOf("whoAmI") as never, undefined, undefined, given, {});
  expect((await whoAmI(headers)).message).toMatchObject({ name: "token:ci" });
  await expect(whoAmI()).rejects.toMatchObject({ code: Code.Unauthenticated });

  async function* requests() {
    yield { part: { case: "start", value: { nameOrId: "web", command: ["cat"], stdin: true } } };
    yield { part: { case: "stdin", value: Buffer.from("hi") } };
  }
  const { message } = await transport.stream(
    methodOf("exec") as never,
    undefined,
    undefined,
    headers,
    requests(),
  );
  expect(await Array.fromAsync(message)).toMatchObject([
    { part: { case: "stdout" } },
    { part: { case: "exitCode" } },
  ]);
});

test("a standby passes calls to the leader, where tokens and certificates have their own roles", async () => {
  const viewer = await api.token("viewer", "viewer");
  await api.root.setAccess({ subject: "cert:anna", grants: [{ role: "operator", project: "" }] });
  const leader = await startOtherLeader(cluster, server, api);
  using anna = new HttpClient(api.address, filesOf("anna"));
  expect((await anna.call("leader")).json).toEqual({ id: "s2" });
  expect((await anna.call("status", { local: true })).json.answeredBy).toBe("s1");
  expect(await http.call("setSchedulable", { node: "n1" })).toMatchObject({ status: 401 });
  expect(await http.call("setSchedulable", { node: "n1" }, { token: viewer })).toMatchObject({ status: 403 });
  expect(await anna.call("listAccess")).toMatchObject({ status: 403 });
  expect(await anna.call("setSchedulable", { node: "n1" })).toMatchObject({ status: 200 });
  expect(leader.state().nodes["n1"]?.schedulable).toBe(false);
  await expect
    .poll(async () => (await http.call("audit", {}, { token })).json.at(-1).result)
    .toMatchObject({ who: "cert:anna", from: "127.0.0.1 via 127.0.0.1", result: "ok" });
});
