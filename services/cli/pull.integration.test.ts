/** Pulls with the real skopeo from a registry that the test serves on loopback. */

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test, vi } from "vitest";

import { ApplyServicesRequest, RunRequest } from "../../proto/gen/godwit/v1/api.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { LayerStore } from "../api/image/layer-store.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { startSecuredApi } from "../api/testing/secured-api.ts";
import { missingImages, pullImage, pullMissingImages } from "../application/pull.ts";
import { apiAddress } from "../client/address.ts";
import { ApiClient } from "../client/api-client.ts";
import { runCommand } from "./testing/run-command.ts";

const DOCKER = "application/vnd.docker";
const MANIFEST = `${DOCKER}.distribution.manifest.v2+json`;
const LIST = `${DOCKER}.distribution.manifest.list.v2+json`;

const blobs = new Map<string, Buffer>();
const digestOf = (content: Buffer): string => `sha256:${createHash("sha256").update(content).digest("hex")}`;
function store(mediaType: string, given: object) {
  const content = Buffer.isBuffer(given) ? given : Buffer.from(JSON.stringify(given));
  blobs.set(digestOf(content), content);
  return { mediaType, digest: digestOf(content), size: content.length };
}

let cluster: ApiCluster;
/** The registry has the same image under every name but those with "absent". */
let repository: string;
let digest: string;
/** These tags stand for another image, through a list of platforms. */
const movedTags = new Set<string>();
/** The registry answers the next requests for a manifest or the layer with these statuses. */
const faults = { manifest: [] as number[], layer: [] as number[] };
let downloads = 0;
/** Registries count these against their limit of pulls. */
let tagsFetched = 0;

beforeAll(async () => {
  const layer = execFileSync("tar", ["-cC", import.meta.dirname, "main.ts"]);
  const packed = store(`${DOCKER}.image.rootfs.diff.tar.gzip`, gzipSync(layer));
  const imageOf = (command: string, ...above: Buffer[]) => {
    const config = store(`${DOCKER}.container.image.v1+json`, {
      ...{
        os: "linux",
        architecture: "amd64",
        rootfs: { type: "layers", diff_ids: [layer, ...above].map(digestOf) },
      },
      config: { Cmd: [command], Healthcheck: { Test: ["CMD", "ready"], Retries: 7 } },
    });
    const layers = [packed, ...above.map((tar) => store(packed.mediaType, gzipSync(tar)))];
    return store(MANIFEST, { schemaVersion: 2, mediaType: MANIFEST, config, layers });
  };
  ({ digest } = imageOf("serve"));
  const second = execFileSync("tar", ["-cC", import.meta.dirname, "main.ts"]);
  const manifests = [{ ...imageOf("other", second), platform: { os: "linux", architecture: "amd64" } }];
  const list = store(LIST, { schemaVersion: 2, mediaType: LIST, manifests });
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (at, name) => SimulatedAgent.start(at, name),
  );
  const registry = createServer(({ url = "" }, response) => {
    const last = url.split("/").at(-1) ?? "";
    const isManifest = url.includes("/manifests/") && !url.includes("absent");
    const fault = (isManifest ? faults.manifest : last === packed.digest ? faults.layer : []).shift();
    if (fault !== undefined) return void response.writeHead(fault, { "retry-after": "0" }).end("sorry");
    if (last === packed.digest) downloads += 1;
    if (isManifest && !blobs.has(last)) tagsFetched += 1;
    const tagged = movedTags.has(last) ? list.digest : digest;
    const content = url === "/v2/" ? "{}" : blobs.get(isManifest && !blobs.has(last) ? tagged : last);
    response
      .writeHead(content === undefined ? 404 : 200, { "content-type": movedTags.has(last) ? LIST : MANIFEST })
      .end(content);
  });
  await once(cluster.stack.use(registry).listen(0, "127.0.0.1"), "listening");
  repository = `127.0.0.1:${(registry.address() as AddressInfo).port}/team`;
});
afterAll(() => cluster[Symbol.asyncDispose]());

test("an image that is pulled by tag and digest keeps its health check, and run pulls one that is missing", async () => {
  const reference = `${repository}/web:1.0@${digest}`;
  const pulled = await runCommand(["--api", cluster.unixAddress, "image", "pull", "--insecure", reference], {
    timeoutMs: 60_000,
  });
  expect(pulled).toMatchObject({ code: 0, stderr: "" });
  expect(cluster.scheduler.state().images[reference]?.config?.health).toMatchObject({ retries: 7 });

  const other = reference.replace("/team/", "/other/");
  const options = { api: cluster.unixAddress, env: { GODWIT_PULL: "missing" }, timeoutMs: 60_000 };
  const ran = await runCommand(["run", "--detach", "web", other], options);
  expect(ran).toMatchObject({ code: 0, stderr: `pulling ${other}\n` });
});

test("a missing image is pulled once, and every call finds it under its other spellings", async () => {
  using api = new ApiClient([apiAddress(cluster.unixAddress, {})], {});
  using undo = new DisposableStack();
  undo.defer(() => vi.unstubAllEnvs());
  const pull = async (...names: string[]): Promise<string[]> => {
    const options = { project: "shop", signal: AbortSignal.timeout(60_000), onPull: () => undefined };
    return (await pullMissingImages(api, names, options)).map(({ name, project }) => `${name} ${project}`);
  };
  const [plain, tagged] = [`${repository}/app`, `${repository}/app:latest`];
  vi.stubEnv("GODWIT_PULL", "never");
  expect(await pull(plain)).toEqual([]);
  expect(await missingImages(api, [plain], "shop")).toEqual([plain]);
  vi.stubEnv("GODWIT_PULL", "missing");
  expect(await pull(tagged, plain, "clone/web")).toEqual([`${tagged} shop`]);
  expect(await pull(plain)).toEqual([]);
  await expect(pull(`${repository}/absent`)).rejects.toThrow(/there is no image .*absent: could not pull/);

  const services = [{ spec: { name: "app", replicas: 0, template: { image: plain } } }];
  const applied = await api.call(
    "applyServices",
    ApplyServicesRequest.fromPartial({ services, dryRun: true }),
  );
  expect(applied.services[0]?.after?.template?.image).toBe(tagged);
  await api.call("removeImage", { name: plain });
  expect(cluster.scheduler.state().images[tagged]).toBeUndefined();
});

test("`run` pulls the image into its project, whoever calls it", async () => {
  const secured = await startSecuredApi(cluster);
  const env = { GODWIT_TOKEN: await secured.token("ci", "operator:shop"), GODWIT_PULL: "missing" };
  const name = `${repository}/own`;
  expect(await secured.cli(["run", "--detach", "own", `${name}:latest`], { env })).toMatchObject({ code: 0 });
  expect(cluster.scheduler.state().images[`shop/${name}:latest`]?.project).toBe("shop");
  expect(await secured.cli(["run", "--detach", "other", name], { env })).toMatchObject({
    code: 0,
    stderr: "",
  });
  downloads = 0;
  expect(await secured.cli(["image", "pull", "--insecure", `${name}:latest`], { env })).toMatchObject({
    code: 0,
  });
  expect(downloads).toBe(0);

  const secret = `${repository}/secret`;
  const run = (...words: string[]) => ["run", "--detach", ...words, secret];
  const asAdmin = { env: { ...env, GODWIT_TOKEN: await secured.token("boss", "admin") } };
  expect(await secured.cli(run("--project", "blog", "first"), asAdmin)).toMatchObject({ code: 0 });
  const refused = await secured.cli(run("second"), { env: { ...env, GODWIT_PULL: "never" } });
  expect(refused.stderr).toContain(`there is no image ${secret}`);
  const GODWIT_TOKEN = await secured.token("anna", "viewer", "operator:shop");
  expect(await secured.cli(run("third"), { env: { ...env, GODWIT_TOKEN } })).toMatchObject({ code: 0 });
  const { images } = cluster.scheduler.state();
  expect([images[secret]?.project, images[`shop/${secret}`]?.project]).toEqual(["blog", "shop"]);
});

async function pullOne(name: string, options: object = {}) {
  using api = new ApiClient([apiAddress(cluster.unixAddress, {})], {});
  const signal = AbortSignal.timeout(60_000);
  return await pullImage(api, `${repository}/${name}`, { insecure: true, signal, ...options });
}

test("a pull outlasts a passing fault of the registry", async () => {
  faults.layer = [502];
  expect(await pullOne("flaky", { force: true })).toMatchObject({ layers: 1 });
});

test.each([
  [404, "not-found", /404/],
  [401, "not-found", /unauthorized.*skopeo login/],
  [429, "unavailable", /limits pulls/],
])("a pull that gets the status %i fails as %s", async (status, code, message) => {
  using undo = new DisposableStack();
  undo.defer(() => void (faults.manifest = []));
  faults.manifest = Array.from({ length: 50 }, () => status);
  await expect(pullOne("failing")).rejects.toMatchObject({ code, message: expect.stringMatching(message) });
});

test("a layer is downloaded only if the cluster lacks it, and the image is the same either way", async () => {
  [downloads, tagsFetched] = [0, 0];
  const first = await pullOne("db:1", { force: true, shared: true });
  expect(await pullOne("db:1")).toMatchObject({ digest: first.digest, importedAtMs: first.importedAtMs });
  movedTags.add("1");
  expect(await pullOne("db:1")).toMatchObject({ layers: 2, notices: [] });
  expect([downloads, tagsFetched]).toEqual([1, 3]);
  const stored = () => ({ ...cluster.scheduler.state().images[first.name], importedAtMs: 0 });
  const ofParts = structuredClone(stored());
  await pullOne("db:1", { force: true });
  expect([stored(), downloads]).toEqual([ofParts, 2]);
  expect(await pullOne("db:1", { project: "shop" })).toMatchObject({ project: "shop" });

  await (await LayerStore.open(cluster.connection, 1)).delete(ofParts.layers?.[0]?.object ?? "");
  expect((await pullOne("db:2")).notices).toEqual([expect.stringContaining("downloaded all layers")]);
});

test("tags that differ in case are different images", async () => {
  using api = new ApiClient([apiAddress(cluster.unixAddress, {})], {});
  const image = `${repository}/cased:RC1`;
  movedTags.add("RC1");
  const lower = await pullOne("cased:rc1");
  expect(await missingImages(api, [image], undefined)).toEqual([image]);
  const upper = await pullOne("cased:RC1");
  const { spec } = await api.call("run", RunRequest.fromPartial({ spec: { name: "cased", image } }));
  expect(spec).toMatchObject({ image, imageDigest: upper.digest });
  expect(cluster.scheduler.state().images[lower.name]?.digest).toBe(lower.digest);
});
