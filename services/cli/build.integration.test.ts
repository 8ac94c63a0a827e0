/** Builds with the real buildah, for a cluster of simulated hosts. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";

import { Feature } from "../../proto/contract/sandbox.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { readText } from "../../shared/linux/proc.ts";
import { imagePath } from "../../test/e2e/image-path.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { type SecuredApi, startSecuredApi } from "../api/testing/secured-api.ts";
import { planApplication, refusalText } from "../application/plan.ts";
import { readApplicationTexts } from "../application/read.ts";
import { apiAddress } from "../client/address.ts";
import { ApiClient } from "../client/api-client.ts";
import { testIf } from "../../test/ci/test-if.ts";
import { startPrivateDocker } from "./testing/private-docker.ts";
import { runCommand } from "./testing/run-command.ts";

const WITH_DOCKER = process.env["GODWIT_TEST_DOCKER"] === "1";
/** A command with this fails if it tries to build. */
const NO_BUILDER = { GODWIT_BUILDER: "none" };

let cluster: ApiCluster;
let secured: SecuredApi;
let environment: Record<string, string>;

async function godwit(words: string, env: Record<string, string> = {}, code = 0) {
  const result = await runCommand(words.split(" "), { env: { ...environment, ...env }, timeoutMs: 200_000 });
  expect(result.code, result.stdout + result.stderr).toBe(code);
  return result;
}

function write(name: string, files: Record<string, string>): string {
  const folder = `${cluster.folder}/${name}`;
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(`${folder}/${path}`), { recursive: true });
    writeFileSync(`${folder}/${path}`, text);
  }
  return folder;
}

const state = () => cluster.scheduler.state();
const definitions = (): string =>
  JSON.stringify([
    state().images,
    state().applications,
    Object.values(state().services).map(({ spec }) => spec),
  ]);
const templateOf = (service: string) => state().services[service]?.spec?.template;

/** Returns the image's archive, and the files below /app in all its layers. */
async function exported(image: string) {
  const folder = write(crypto.randomUUID(), { "root/app/.keep": "" });
  await godwit(`image export ${image} ${folder}/all.tar`);
  execFileSync("tar", ["-xf", "all.tar"], { cwd: folder });
  const [{ Layers }] = JSON.parse(readText(`${folder}/manifest.json`)) as [{ Layers: string[] }];
  for (const layer of Layers) execFileSync("tar", ["-xf", layer, "-C", "root"], { cwd: folder });
  const files = readdirSync(`${folder}/root/app`, { recursive: true, withFileTypes: true })
    .filter((one) => one.isFile() && !one.name.startsWith("."))
    .map(({ name, parentPath }) => [name, readText(`${parentPath}/${name}`).trim()] as const);
  return { folder, archive: readFileSync(`${folder}/all.tar`), files: Object.fromEntries(files) };
}

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name, { info: { features: Object.values(Feature) } }),
  );
  secured = await startSecuredApi(cluster);
  const { folder, stack } = cluster;
  for (const name of ["tmp", "base"]) mkdirSync(`${folder}/${name}`);
  environment = {
    ...{
      GODWIT_API: secured.socket,
      GODWIT_BUILDER: "buildah",
      TMPDIR: `${folder}/tmp`,
      XDG_CACHE_HOME: `${folder}/cache`,
    },
    ...(WITH_DOCKER && (await startPrivateDocker(`${folder}/docker`, stack))),
  };
  execFileSync("tar", ["-xf", imagePath("redis"), "-C", `${folder}/base`, "./bin", "./etc"]);
  await godwit(`image import shell:1 ${folder}/base --cmd sh`);
});
afterAll(() => cluster[Symbol.asyncDispose]());

const SHOP = {
  "compose.yaml": `
services:
  web:
    build: {context: ., dockerfile: web.docker, target: served, args: [TAG=1], secrets: [key, {source: token, target: word}]}
secrets: {key: {file: src/key}, token: {environment: TOKEN}}`,
  ".env": "TOKEN=sword-fish",
  ".dockerignore": "**/*.log\n!src/kept.log",
  "web.docker": `ARG TAG=0
FROM docker.io/library/shell:\${TAG} AS made
RUN --mount=type=secret,id=key --mount=type=secret,id=word \\
  cat /run/secrets/* && cat /run/secrets/* | wc -c >/count
FROM shell:1 AS served
COPY --from=made /count /app/
COPY src /app
HEALTHCHECK --retries=7 CMD ["true"]
FROM absent`,
  ...{ "src/page": "one", "src/key": "correct-horse", "src/debug.log": "x", "src/kept.log": "y" },
};

test("apply builds what has changed, and nothing else, also from another machine", async () => {
  const [folder, before] = [write("shop", SHOP), definitions()];
  expect((await godwit(`diff ${folder}`, NO_BUILDER, 4)).stdout).toContain("+ image shop-web: built");
  await godwit(`apply --dry-run ${folder}`, NO_BUILDER);
  expect(definitions()).toBe(before);

  const { stderr, stdout } = await godwit(`apply --detach -o json ${folder}`);
  expect(JSON.parse(stdout)).toMatchObject([{ name: "web.shop", action: "create" }]);
  expect(stderr).toMatch(/\*{6}.*uploading shop\/shop-web: 2 of 3 layers/s);
  expect(templateOf("web.shop")).toMatchObject({ image: "shop/shop-web", health: { retries: 7 } });
  const { archive, files } = await exported("shop/shop-web");
  expect(files).toEqual({ count: "23", page: "one", "kept.log": "y" });
  expect(/sword-fish|correct-horse/.test(stderr + archive.toString("latin1") + definitions())).toBe(false);
  expect(Object.keys(state().secrets)).toEqual([]);

  const built = definitions();
  const elsewhere = write("other/shop", { ...SHOP, "src/debug.log": "z", "notes.txt": "not copied" });
  await godwit(`apply --detach ${elsewhere}`, NO_BUILDER);
  const converted = write("converted", {
    "shop.yaml": (await godwit(`convert ${folder}`, NO_BUILDER)).stdout,
  });
  expect(readText(`${converted}/shop.yaml`)).not.toContain("sword-fish");
  await godwit(`diff ${converted}`, NO_BUILDER);
  expect(definitions()).toBe(built);

  write("shop", { "src/page": "two" });
  await godwit(`diff --no-build ${folder}`, NO_BUILDER);
  expect((await godwit(`diff ${converted}`, NO_BUILDER, 4)).stdout).toMatch(
    /^~ image shop-web: built, because its files.*\n~ web.shop.*\n.*digest.* → unknown\n$/,
  );
  expect((await godwit(`apply --detach ${folder}`)).stderr).toContain("1 of 3 layers");
  const { imageDigest = "" } = templateOf("web.shop") ?? {};
  expect((await exported(imageDigest)).files["page"]).toBe("two");
  expect((await godwit(`apply --detach --build ${folder}`)).stderr).toContain("0 of 3 layers");
  expect(templateOf("web.shop")?.imageDigest).toBe(imageDigest);
});

test("each project has its own images and bases, and an image follows its base", async () => {
  const filesOf = (name: string) => ({
    "app.yaml": `
application: ${name}
services:
  web: {build: {dockerfileInline: "FROM scratch\\nCOPY --from=shell:1 /app /app"}, container: {image: web, command: [a]}}
jobs:
  tool: {manual: true, build: tool, container: {image: "shell:1"}}`,
    "tool/Dockerfile":
      "FROM shell:1\nRUN --mount=type=bind,source=name,target=/name mkdir /app && cp /name /app",
    "tool/name": name,
  });
  const member = {
    GODWIT_API: secured.address,
    GODWIT_TLS_CA: secured.caFile,
    GODWIT_TOKEN: await secured.token("ci", "operator:blog"),
  };
  await godwit(`apply --detach ${write("wiki", filesOf("wiki"))}`);
  await godwit(`apply --detach ${write("blog", filesOf("blog"))}`, member);
  const folder = write("blog", { "tool/name": "news" });
  const cold = { ...member, XDG_CACHE_HOME: `${cluster.folder}/cold` };
  expect((await godwit(`apply --detach ${folder}`, cold)).stdout).toContain(
    "web: built, because shell:1 is built",
  );
  await godwit(`diff ${folder}`, member);
  expect((await exported(templateOf("web.blog")?.image ?? "")).files).toEqual({ name: "news" });
  expect((await exported(templateOf("web.wiki")?.image ?? "")).files).toEqual({ name: "wiki" });

  const foreign = write("foreign", { Dockerfile: "FROM wiki/web" });
  expect((await godwit(`image build copy ${foreign}`, member, 1)).stderr).toContain(
    "there is no image wiki/web",
  );
  await godwit(`image import shell:1 ${cluster.folder}/base --cmd ash`);
  expect((await godwit(`diff ${folder}`, member, 4)).stdout).toContain("because shell:1 has changed");
});

test("image build sees changes behind links and in mounted files, and inherits a health check", async () => {
  const folder = write("alone", {
    "first.docker": 'FROM shell:1\nHEALTHCHECK --retries=5 CMD ["true"]',
    Dockerfile:
      "FROM checked:V1\nARG NAME\nRUN --mount=type=bind,source=link,target=/in mkdir /app && cp /in/word /app/$NAME",
    "real/word": "",
  });
  symlinkSync("real", `${folder}/link`);
  await godwit(`image build checked:V1 ${folder} -f ${folder}/first.docker`);
  for (const word of ["one", "two"]) {
    await godwit(`image build alone ${write("alone", { "real/word": word })} --build-arg NAME=said`);
    expect((await exported("alone")).files).toEqual({ said: word });
  }
  expect(state().images["alone"]?.config?.health?.retries).toBe(5);
});

test("a base's ONBUILD and SHELL work in the same apply and from the cluster, and edits are followed", async () => {
  // With Docker 20, an ONBUILD cannot copy from a stage.
  const made = WITH_DOCKER ? "RUN echo made >/app/made" : "COPY --from=assets /made /app/";
  const folder = write("heir", {
    "compose.yaml": "services: {base: {build: base}, web: {build: web}}",
    "base/Dockerfile": `FROM shell:1
SHELL ["/bin/env", "WORD=shell", "/bin/sh", "-c"]
ONBUILD COPY page /app/
ONBUILD RUN --mount=type=bind,source=mounted,target=/in cp /in /app/mounted
ONBUILD ${made}`,
    "web/Dockerfile": `ARG V=1.2
ARG MAJOR=\${V%.*}
FROM absent AS unused
RUN false
FROM shell:$MAJOR AS assets
RUN echo made >/made
FROM heir-\${V/*/base}
RUN echo $WORD >/app/word`,
    ...{ "web/page": "one", "web/mounted": "one" },
  });
  const files = { page: "one", mounted: "one", made: "made", word: "shell" };
  await godwit(`apply --detach ${folder}`);
  expect((await exported("heir/heir-web")).files).toEqual(files);
  await godwit(`diff ${folder}`, NO_BUILDER);
  for (const name of ["page", "mounted"] as const) {
    files[name] = "two";
    await godwit(`apply --detach ${write("heir", { [`web/${name}`]: "two" })}`);
    expect((await exported("heir/heir-web")).files).toEqual(files);
  }
  expect(state().images["heir/heir-web"]?.config?.forBuilds?.triggers).toEqual([]);
});

test("what either ignore file lists stays out", async () => {
  const folder = write("ignoring", {
    Dockerfile: "FROM scratch\nCOPY src /app",
    ".dockerignore": "**/*.log\nsrc/**.js",
    ".containerignore": "src/key\n!src/a.log",
    ...{ "src/a.log": "", "src/key": "", "src/main.js": "kept" },
  });
  await godwit(`image build ignoring ${folder}`);
  expect((await exported("ignoring")).files).toEqual({ "main.js": "kept" });
});

const twoBuilds = (last: string) => ({
  "compose.yaml": `services:
  good: {build: {dockerfile_inline: "FROM shell:1\\nENV A=b"}}
  last: {build: {dockerfile_inline: "FROM shell:1\\nRUN ${last}"}}`,
});

function expectNoLeftovers(): void {
  expect(readdirSync(`${cluster.folder}/tmp`).filter((name) => name.includes("build"))).toEqual([]);
  expect(readText("/proc/mounts")).not.toContain(`${cluster.folder}/cache`);
}

test("a failed build of one service changes nothing", async () => {
  const before = definitions();
  const { stderr } = await godwit(`apply ${write("broken", twoBuilds("exit $$((40 + 2))"))}`, {}, 1);
  expect(stderr).toMatch(/could not build broken-last: .* 42.*nothing was changed/);
  expect(definitions()).toBe(before);
  expectNoLeftovers();
});

test.each([/RUN echo/, /ab-cd/])("Ctrl-C at %s leaves nothing", async (moment) => {
  const [before, seconds] = [definitions(), `200.${process.pid}`];
  const folder = write("slow", twoBuilds(`echo ab'-'cd; sleep ${seconds}`));
  const child = spawn(process.execPath, [`${import.meta.dirname}/main.ts`, "apply", folder], {
    env: { ...process.env, ...environment },
    timeout: 100_000,
    killSignal: "SIGKILL",
  });
  child.stderr.on("data", (text) => !child.killed && moment.test(String(text)) && child.kill("SIGINT"));
  expect(await once(child, "exit")).toEqual([130, null]);
  expect(definitions()).toBe(before);
  expectNoLeftovers();
  await expect
    .poll(() =>
      readdirSync("/proc").filter(
        (pid) => Number(pid) > 0 && readText(`/proc/${pid}/cmdline`).includes(seconds),
      ),
    )
    .toEqual([]);
});

test("an imported image is used if the file names it or the build is waived, and the web UI never builds", async () => {
  const folder = write("named", {
    "compose.yaml":
      "services: {a: {image: 'shell:1', build: gone}, b: {image: 'shell:1', build: {ssh: [default]}}, c: {build: .}}",
  });
  expect((await godwit(`apply ${folder}`, NO_BUILDER, 1)).stderr).toMatch(
    /compose.yaml:1: cannot build named-c: .*Dockerfile does not exist/,
  );
  using api = new ApiClient([apiAddress(secured.socket, {})], {});
  const { application } = await readApplicationTexts([
    { name: "compose.yaml", text: `name: named\nservices: {c: {build: ${folder}}}` },
  ]);
  expect((await planApplication(api, application)).refusals.map(refusalText)).toEqual([
    'compose.yaml:2: there is no image named-c: "godwit apply" builds it, on a machine that has its files',
  ]);
  await godwit(`image import named-c ${cluster.folder}/base --cmd sh`);
  expect((await planApplication(api, application)).notices.join()).toContain('only "godwit apply" builds');
  await godwit(`apply --detach --waive build ${folder}`, NO_BUILDER);
  expect(["a", "b", "c"].map((name) => templateOf(`${name}.named`)?.image)).toEqual([
    "shell:1",
    "shell:1",
    "named-c",
  ]);
});

testIf(!WITH_DOCKER, "the private Docker reaches no registry")(
  "a registry supplies a base, and a named image if it has that",
  async () => {
    const base = write("early", { Dockerfile: "FROM shell:1\nONBUILD COPY page /app/" });
    await godwit(`image build early ${base}`);
    const { folder: layout } = await exported("early");
    const [manifest] = (
      JSON.parse(readText(`${layout}/index.json`)) as { manifests: [{ digest: string; mediaType: string }] }
    ).manifests;
    await using registry = createServer(({ url = "" }, response) => {
      if (url.includes("/absent/")) return void response.writeHead(404).end();
      const digest = /sha256:\w+$/.exec(url)?.[0] ?? manifest.digest;
      response
        .writeHead(200, { "content-type": manifest.mediaType })
        .end(readFileSync(`${layout}/blobs/${digest.replace(":", "/")}`));
    });
    await once(registry.listen(0, "127.0.0.1"), "listening");
    const host = `127.0.0.1:${(registry.address() as AddressInfo).port}`;
    const folder = write("far", {
      "compose.yaml": `services: {a: {image: "${host}/there", build: .}, b: {image: "${host}/absent", build: .}}`,
      Dockerfile: `FROM ${host}/there\nVOLUME /data`,
      page: "far",
    });
    await godwit(`apply --detach ${folder}`, { GODWIT_PULL: "missing" });
    expect([templateOf("a.far")?.image, templateOf("b.far")?.image]).toEqual([
      `${host}/there`,
      `far/${host}/absent`,
    ]);
    expect((await exported(`far/${host}/absent`)).files).toEqual({ page: "far" });
    expect(templateOf("b.far")?.volumes).toMatchObject([{ path: "/data" }]);
    await godwit(`diff ${folder}`, NO_BUILDER);
  },
);
