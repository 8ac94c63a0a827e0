/** Sends files to the web UI's server as a browser does, in front of a real API and simulated agents. */

import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";

import { afterAll, beforeAll, expect, test, vi } from "vitest";

import { Feature } from "../../proto/contract/sandbox.ts";
import { sampleImage } from "../../scheduler/testing/sample.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { type SecuredApi, startSecuredApi } from "../api/testing/secured-api.ts";
import { type FilesAnswer, type FilesRequest, MAX_UPLOAD_LENGTH } from "./protocol.ts";
import { UiClient } from "./testing/ui-client.ts";

const PRIVATE = "only-the-server-knows";
const IMAGE = sampleImage().name;

let cluster: ApiCluster;
let api: SecuredApi;
let operator: UiClient;

const browser = async (name: string, role: string): Promise<UiClient> =>
  await UiClient.open(`wss://${api.page}/calls`, await api.token(name, role), {
    ca: readFileSync(api.caFile),
  });

beforeAll(async () => {
  // The server's thread gets a copy of the environment when it starts.
  vi.stubEnv("OF_THE_SERVER", PRIVATE);
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name, { info: { features: Object.values(Feature) } }),
  );
  api = await startSecuredApi(cluster);
  await cluster.scheduler.images.add(sampleImage());
  operator = cluster.stack.use(await browser("anna", "operator"));
});
afterAll(() => (vi.unstubAllEnvs(), cluster[Symbol.asyncDispose]()));

const requestOf = (text: string, rest: Partial<FilesRequest> = {}): FilesRequest => ({
  ...{ files: [{ name: "a.yaml", text }], variables: "", name: "", project: "" },
  ...{ profiles: [], waived: [], adopt: false, prune: false, ...rest },
});
async function send(text: string, rest: Partial<FilesRequest> = {}, page = operator): Promise<FilesAnswer> {
  const { error, message } = await page.sendFiles(requestOf(text, rest));
  if (error !== undefined) throw new Error(`${error.code}: ${error.message}`);
  return message as FilesAnswer;
}
const apply = async (text: string, rest: Partial<FilesRequest> = {}): Promise<FilesAnswer> =>
  await send(text, { ...rest, confirmed: (await send(text, rest)).digest });
const servicesOf = async (project: string): Promise<string[]> =>
  (await api.root.listServices()).services
    .map(({ name }) => name)
    .filter((name) => name.endsWith(`.${project}`));
const compose = (name: string, keys = "", top = ""): string =>
  `name: ${name}\nservices:\n  web: {image: ${IMAGE}, ${keys}}\n${top}`;
const native = (name: string, services: Record<string, string>, top = ""): string =>
  `application: ${name}\nservices:\n${Object.entries(services)
    .map(
      ([service, keys]) =>
        `  ${service}: {update: {monitor: 1ms, timeout: 1s}, container: {image: ${IMAGE}, ${keys}}}\n`,
    )
    .join("")}${top}`;

test("files are applied only with the diff that was shown, and in the name of the browser's token", async () => {
  // The comment makes the file longer than a message.
  const text = compose("shop", 'environment: {MODE: "${MODE}"}', `# ${"long ".repeat(20_000)}`);
  const [one, two] = [{ variables: "\uFEFFexport MODE='one'\r\n" }, { variables: "MODE=two" }];
  const shown = await send(text, one);
  expect([shown.outcome, shown.diff.join("\n")]).toEqual([
    "planned",
    expect.stringContaining("container.env.MODE: one"),
  ]);
  expect((await send(text, { ...two, confirmed: shown.digest })).outcome).toBe("outdated");
  expect(await servicesOf("shop")).toEqual([]);

  expect((await apply(text, two)).outcome).toBe("applied");
  const late = await send(text, { ...one, confirmed: shown.digest });
  expect([late.outcome, late.diff.join("\n")]).toEqual(["outdated", expect.stringContaining("two → one")]);
  expect((await send(text, two)).outcome).toBe("unchanged");
  const records = await Array.fromAsync(api.root.audit());
  expect(records.filter(({ call }) => call === "applyApplication")).toMatchObject([{ who: "token:anna" }]);
});

test("what has left the file is removed after a roll-out that succeeds, and stays after one that fails", async () => {
  await apply(native("blog", { web: "", old: "" }));
  await cluster.until(
    "web to be steady",
    async () => (await api.root.inspectService({ name: "web.blog" })).state === "steady",
  );
  const broken = await apply(native("blog", { web: "constraints: [rack=none]" }), { prune: true });
  expect(broken.remarks[0]).toMatch(/^nothing was removed, because the service web.blog is rolled-back/);
  expect(await servicesOf("blog")).toEqual(["old.blog", "web.blog"]);
  await apply(native("blog", { web: "env: {A: b}" }), { prune: true });
  expect(await servicesOf("blog")).toEqual(["web.blog"]);
});

test("a viewer cannot send files, and a team cannot apply them to another project", async () => {
  using viewer = await browser("viewer", "viewer");
  using team = await browser("team", "operator:wiki");
  await expect(send(compose("wiki"), {}, viewer)).rejects.toThrow(
    'denied: token:viewer lacks the right "run"',
  );
  await expect(send(compose("wiki"), { project: "shop" }, team)).rejects.toThrow(
    /^denied: .* in the project shop/,
  );
  expect((await send(compose("notes"), {}, team)).diff[0]).toContain("web.wiki");
});

test("a file gets neither the server's files nor its environment, and makes it contact no registry", async () => {
  const [path, other] = [`${cluster.folder}/private.env`, `${cluster.folder}/other.yaml`];
  writeFileSync(path, `KEY=${PRIVATE}\n`);
  writeFileSync(other, `services: {base: {image: ${IMAGE}, hostname: ${PRIVATE}}}\n`);
  let connections = 0;
  await using registry = createServer((socket) => ((connections += 1), socket.destroy())).listen(
    0,
    "127.0.0.1",
  );
  await once(registry, "listening");
  const remote = `127.0.0.1:${(registry.address() as AddressInfo).port}`;
  const unread = "only this text was sent";
  for (const [text, mistake] of [
    [compose("a", `env_file: ${path}`), unread],
    [compose("a", `label_file: ${path}`), unread],
    [compose("a", `extends: {file: ${other}, service: base}`), unread],
    [compose("a", "", `include: [${other}]`), unread],
    [compose("a", "configs: [c]", `configs: {c: {file: ${path}}}`), unread],
    [compose("a", `volumes: ["${path}:/etc/private"]`), path],
    [compose("a", 'hostname: "${OF_THE_SERVER:?}"'), "OF_THE_SERVER"],
    [compose("a", "configs: [c]", "configs: {c: {environment: OF_THE_SERVER}}"), "OF_THE_SERVER"],
    [compose("a", "", `include: ["http://${remote}/compose.yaml"]`), remote],
    [compose("a").replace(IMAGE, `${remote}/app`), "godwit image pull"],
    [native("a", { web: "" }, `configs: {c: {file: ${path}}}`), unread],
    [native("a", { web: "" }, `volumes: {v: {from: ${cluster.folder}}}`), unread],
    [native("a", { web: "" }, "secrets: {s: {env: OF_THE_SERVER}}"), "OF_THE_SERVER"],
    [`name: a\ncontainer: {image: ${remote}/app}`, "there is no image"],
  ] as const) {
    const answer = await send(text, { confirmed: "" });
    expect([answer.outcome, answer.mistakes.join("\n")], text).toEqual([
      "refused",
      expect.stringContaining(mistake),
    ]);
    expect(JSON.stringify(answer), text).not.toContain(PRIVATE);
  }
  const passed = await send(compose("a", "environment: [OF_THE_SERVER]"));
  expect([passed.outcome, JSON.stringify(passed).includes(PRIVATE), connections]).toEqual([
    "planned",
    false,
    0,
  ]);
});

test("a malformed request gets an error, and one that is too long ends the connection", async () => {
  using page = await browser("careless", "operator");
  for (const request of [
    {},
    { ...requestOf("a"), files: [null] },
    { ...requestOf("a"), prune: "yes" },
    requestOf(" "),
  ])
    expect((await page.sendFiles(request)).error?.code).toBe("invalid");
  expect((await send(compose("a"), { variables: "A='open" }, page)).mistakes).toEqual([
    expect.stringMatching(/^variables:1: /),
  ]);
  expect((await page.sendFiles(requestOf("a".repeat(MAX_UPLOAD_LENGTH)))).error?.code).toBe("closed");
});
