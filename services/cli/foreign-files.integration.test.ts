/** Gives `apply` and `convert` files as people really have them. */

import { mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect, test } from "vitest";

import { requestOf } from "../application/plan.ts";
import { readApplication } from "../application/read.ts";
import { parsePort } from "../../proto/settings/parse/placement.ts";
import { parseBytes, parseCpuMillis, parseDurationMs } from "../../shared/text/quantity.ts";
import { runCommand } from "./testing/run-command.ts";
import { readManifest } from "../manifest/service.ts";

const problemsOf = (text: string): string[] =>
  readManifest("f.yaml", text).source.problems.map(({ line, message }) => `${line}: ${message}`);
const convert = (stdin: Buffer | string) =>
  runCommand(["convert", "-"], { stdin: Buffer.from(stdin), timeoutMs: 60_000 });

test("quantities are read as people type them", () => {
  expect(["5 s", "0", ".5s", "1h 30m", "2 Days", "10min"].map(parseDurationMs)).toEqual([
    5_000, 0, 500, 5_400_000, 172_800_000, 600_000,
  ]);
  for (const text of ["5", "s", "5 m s", "1 month"])
    expect(() => parseDurationMs(text)).toThrow("invalid duration");
  expect([parseCpuMillis(".5"), parseBytes(".5 G")]).toEqual([500, 2 ** 29]);
  expect(parsePort("80:80/TCP")).toEqual({ hostPort: 80, containerPort: 80, protocol: "tcp" });
});

test("merge keys work in settings and in labels, and a mapping's own key wins", () => {
  const { services, source } = readManifest(
    "f.yaml",
    `x-a: &a {image: redis, user: a}
x-b: &b {<<: *a, user: b, workdir: /b}
name: web
container:
  <<: [*b, *a]
  workdir: /own
  env: &e {A: b}
  labels: {<<: *e, C: d}`,
  );
  expect(source.problems).toEqual([]);
  expect(services[0]?.spec.template).toMatchObject({
    image: "redis",
    user: "b",
    workingDir: "/own",
    labels: { A: "b", C: "d" },
  });
});

test.each([
  ["name: a\ncontainer: &c {image: b, <<: *c}", []],
  ["name: a\ncontainer:\n  image: b\n  <<: *none", [expect.stringContaining("4: <<: expected a mapping")]],
  ["apiVersion: apps/v1\nkind: Deployment", [expect.stringContaining("Kubernetes")]],
  ["name: a\ncontainer:\n\u00a0\u00a0image: b", [expect.stringContaining("3: U+00A0 looks like a space")]],
])("%j has the problems %j", (text, problems) => {
  expect(problemsOf(text)).toEqual(problems);
});

const COMPOSE = `name: Shop
x-common: &common {restart: unless-stopped, init: true}
services:
  web_app:
    <<: *common
    privileged: true
    image: shop:1
    command: serve --greeting "hello world" --match *.html
    environment: [VERSION=1.10, PRICE=$$5, HOME, "DB=\${DB}"]
    ports: ["8080:80", 9000, "127.0.0.1:1:1", {target: 53, published: 53, protocol: udp}]
    volumes: [./src:/src]
    depends_on: {db: , migrate: {condition: service_completed_successfully}}
    networks: [default, back]
    deploy: {replicas: 2, resources: {limits: {cpus: .5, memory: 256M}, reservations: {memory: 1M}}}
    healthcheck: {test: curl -f localhost, interval: 1m30s, retries: 3}
    cap_drop: [ALL]
    read_only: true
    tmpfs: /tmp
  db:
    image: postgres
    entrypoint: [tini, --]
    command: [postgres]
    environment: {PGPORT: 5432, RATIO: 1.10}
    volumes: ["data:/var/lib/data"]
    secrets: [password]
    configs: [{source: settings, target: /etc/pg.conf, mode: 0440}]
    networks: [back]
  migrate: {image: shop:1, restart: "on-failure:2", command: [migrate, ""], volumes: [./pg.conf:/pg.conf]}
volumes: {data: {x-godwit: {size: 1g, fs: xfs}}}
networks: {back: {internal: true}}
secrets: {password: {file: password}}
configs: {settings: {content: "b = $DB"}}
`;

test("convert prints a file that means what the compose file does, and names all that it leaves out", async () => {
  await using made = await mkdtempDisposable(join(tmpdir(), "godwit-compose-"));
  const folder = made.path;
  await mkdir(join(folder, "src"));
  const files = { "compose.yaml": COMPOSE, ".env": "DB=shop", "pg.conf": "a = 1", password: "apple" };
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text);

  const { code, stderr, stdout } = await runCommand(["convert", folder], { timeoutMs: 60_000 });
  expect(code).toBe(0);
  expect(stdout).not.toContain("apple");
  expect(stderr).toContain("compose.yaml:6: web_app: privileged: no container is privileged");
  await writeFile(join(folder, "own.yaml"), stdout);
  const meaningOf = async (name: string): Promise<unknown> => {
    const { application, mistakes } = await readApplication([join(folder, name)], {
      compose: { waived: ["privileged"] },
    });
    expect(mistakes).toEqual([]);
    return requestOf(application, {});
  };
  const meant = await meaningOf("compose.yaml");
  expect(meant).toMatchObject({
    name: "shop",
    services: [{ name: "web-app" }, { name: "db" }],
    jobs: [{ name: "migrate" }],
  });
  expect(await meaningOf("own.yaml")).toEqual(meant);
});

test.each([
  ["services: [", 2, "standard input:1:"],
  ["apiVersion: apps/v1\nkind: Deployment", 2, "Kubernetes"],
  ["services: {web: {image: redis, ports: [x]}}", 1, "correct the result by hand"],
])("convert ends for %j with %i", async (text, code, said) => {
  expect(await convert(text)).toMatchObject({ code, stderr: expect.stringContaining(said) });
});

test("UTF-16 is read in both orders, with and without its mark", async () => {
  const text = "services: {web: {image: redis, labels: {a: größe}}}\r\n";
  const little = [`\ufeff${text}`, text].map((one) => Buffer.from(one, "utf16le"));
  for (const bytes of [...little, ...little.map((one) => Buffer.from(one).swap16())])
    expect(await convert(bytes)).toMatchObject({ code: 0, stdout: expect.stringContaining("a: größe") });
});
