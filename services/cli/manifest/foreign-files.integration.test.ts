/** Gives `apply` and `convert` files as people really have them. */

import { expect, test } from "vitest";

import { addPort } from "../placement-flags.ts";
import { parseBytes, parseCpuMillis, parseDurationMs } from "../quantity.ts";
import { runCommand } from "../testing/run-command.ts";
import { readManifest } from "./service.ts";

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
  expect(addPort("80:80/TCP", [])).toEqual([{ hostPort: 80, containerPort: 80, protocol: "tcp" }]);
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
  [
    "services: {web: {image: redis}}",
    [expect.stringContaining("docker-compose file; 'godwit convert f.yaml'")],
  ],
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
    build: .
    image: shop:1
    command: serve --greeting "hello world" --match *.html
    environment: [VERSION=1.10, PRICE=$$5, HOME, "DB=\${DB}"]
    ports: ["8080:80", 9000, "127.0.0.1:1:1", {target: 53, published: 53, protocol: udp}]
    volumes: [./src:/src]
    depends_on: [db]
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
    configs: [{source: pg.conf, target: /etc/pg.conf}]
volumes: {data: {}}
`;

test("convert makes services that apply accepts, and names all that it leaves out", async () => {
  const { code, stderr, stdout } = await convert(COMPOSE);
  const { services, source } = readManifest("converted", stdout);
  expect({ code, problems: source.problems }).toEqual({ code: 0, problems: [] });
  expect(services.map(({ spec }) => spec)).toMatchObject([
    {
      name: "web-app",
      replicas: 2,
      template: {
        project: "shop",
        command: ["serve", "--greeting", "hello world", "--match", "*.html"],
        keepEntrypoint: true,
        env: { VERSION: "1.10", PRICE: "$5" },
        ports: [{ hostPort: 8080 }, { hostPort: 53, protocol: "udp" }],
        limits: { cpuMillis: 500, memoryBytes: 2 ** 28 },
        health: {
          probe: { value: { arguments: ["/bin/sh", "-c", "curl -f localhost"] } },
          intervalMs: 90_000,
        },
        sandbox: { init: true, readOnly: true, capDrop: ["ALL"], tmpfs: [{ path: "/tmp" }] },
      },
    },
    {
      name: "db",
      template: {
        command: ["tini", "--", "postgres"],
        keepEntrypoint: false,
        env: { RATIO: "1.10" },
        volumes: [{ name: "data", path: "/var/lib/data" }],
        secrets: [{ name: "password" }, { name: "pg.conf", config: true, path: "/etc/pg.conf" }],
      },
    },
  ]);
  for (const part of [
    "renamed to web-app",
    "build: left out",
    "depends_on: left out",
    "HOME: left out",
    "DB: a variable",
    "9000 is left out",
    "127.0.0.1:1:1 is left out",
    "./src is left out",
    "deploy.resources.reservations: left out",
  ])
    expect(stderr).toContain(part);
});

test("UTF-16 is read in both orders, with and without its mark", async () => {
  const text = "services: {web: {image: redis, labels: {a: größe}}}\r\n";
  const little = [`\ufeff${text}`, text].map((one) => Buffer.from(one, "utf16le"));
  for (const bytes of [...little, ...little.map((one) => Buffer.from(one).swap16())])
    expect(await convert(bytes)).toMatchObject({ code: 0, stdout: expect.stringContaining("a: größe") });
});
