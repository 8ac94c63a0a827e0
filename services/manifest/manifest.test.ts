import { describe, expect, test } from "vitest";
import { ServiceChange } from "../../proto/gen/godwit/v1/api.ts";
import { changeLines, fieldChanges } from "./compare.ts";
import { serviceFields } from "./document.ts";
import { describeFindings, findingsOf } from "../application/findings.ts";
import { readManifest } from "./service.ts";
import { nearestWord } from "../../shared/text/suggest.ts";

const FULL = `
name: web
replicas: 3
spread:
  - over: node
  - {over: zone, maxSkew: 1}
update: {batch: 2, pause: 1500ms, order: start-first, onFailure: pause, monitor: 5s, timeout: 2m}
disruption: {maxUnavailable: 25%}
container:
  image: redis:7
  command: [redis-server, --port, 6379]
  env: {MODE: front, PORT: 0x10, DEBUG: yes, EMPTY: ""}
  workdir: /srv
  user: "1000:1000"
  hostname: front.example.org
  limits: {memory: 256m, cpus: 0.5, pids: 100, disk: 1g}
  labels: {tier: front}
  health: {http: {port: 80, path: /health}, interval: 5s, timeout: 1s, retries: 2, startPeriod: 1m}
  restart: {policy: on-failure, initial: 1s, max: 20s, resetAfter: 5m}
  migration: cold
  blackoutBudget: 300ms
  cures: false
  stopGrace: 30s
  stopSignal: SIGINT
  constraints: [zone=a, disk!=slow]
  affinity: [app=db]
  antiAffinity: [app=web]
  publish: ["8080:80", 5353:53/udp]
  strategy: pack
  project: shop
  priority: -5
  preemption: stop
  failover: never
`;

describe("reading a manifest", () => {
  test("converts every field to the API's service specification", () => {
    const { services, source } = readManifest("web.yaml", FULL);
    expect(describeFindings(findingsOf(source))).toEqual([]);
    expect(services).toMatchObject([
      {
        line: 2,
        spec: {
          name: "web",
          replicas: 3,
          spread: [
            { label: "", maxSkew: 0 },
            { label: "zone", maxSkew: 1 },
          ],
          update: {
            batch: 2,
            pauseMs: 1_500,
            order: "UPDATE_ORDER_START_FIRST",
            onFailure: "ON_FAILURE_PAUSE",
            monitorMs: 5_000,
            timeoutMs: 120_000,
          },
          disruption: { limit: { $case: "maxUnavailablePercent", value: 25 } },
          template: {
            name: "",
            image: "redis:7",
            command: ["redis-server", "--port", "6379"],
            // Numbers stay as they are written: YAML must not turn "0x10" into 16.
            env: { MODE: "front", PORT: "0x10", DEBUG: "yes", EMPTY: "" },
            workingDir: "/srv",
            user: "1000:1000",
            hostname: "front.example.org",
            limits: { memoryBytes: 2 ** 28, cpuMillis: 500, pids: 100, diskBytes: 2 ** 30 },
            labels: { tier: "front" },
            health: {
              probe: { $case: "http", value: { port: 80, path: "/health" } },
              intervalMs: 5_000,
              timeoutMs: 1_000,
              retries: 2,
              startPeriodMs: 60_000,
            },
            restart: "RESTART_POLICY_ON_FAILURE",
            backoff: { initialMs: 1_000, maxMs: 20_000, resetAfterMs: 300_000 },
            migration: "MIGRATION_POLICY_COLD",
            blackoutBudgetMs: 300,
            noCures: true,
            stopGraceSeconds: 30,
            stopSignal: "SIGINT",
            constraints: [
              { key: "zone", value: "a", unequal: false },
              { key: "disk", value: "slow", unequal: true },
            ],
            affinity: [{ key: "app", value: "db" }],
            antiAffinity: [{ key: "app", value: "web" }],
            ports: [
              { hostPort: 8080, containerPort: 80, protocol: "tcp" },
              { hostPort: 5353, containerPort: 53, protocol: "udp" },
            ],
            strategy: "PLACEMENT_STRATEGY_PACK",
            project: "shop",
            priority: -5,
            preemption: "PREEMPTION_POLICY_STOP",
            failover: "FAILOVER_POLICY_NEVER",
          },
        },
      },
    ]);
  });

  test("gives the same service again after it was written back", () => {
    const { services } = readManifest("web.yaml", FULL);
    const [first] = services;
    const again = readManifest("again", JSON.stringify(serviceFields(first?.spec as never)));
    expect(describeFindings(findingsOf(again.source))).toEqual([]);
    expect(again.services[0]?.spec).toEqual(first?.spec);
  });

  test.each([
    ["{memory: none, pids: none, files: none, logSize: 64m}", { memoryUnlimited: true, pidsUnlimited: true }],
    ["{memory: 0, pids: 0, files: 1000}", { memoryUnlimited: undefined, pidsUnlimited: undefined }],
  ])("takes only the word none for unlimited, also after it was written back: %s", (limits, said) => {
    const read = (text: string): unknown => {
      const { services, source } = readManifest("web.yaml", text);
      expect(describeFindings(findingsOf(source))).toEqual([]);
      return services[0]?.spec;
    };
    const spec = read(`{name: web, replicas: 1, container: {image: redis, limits: ${limits}}}`);
    expect(spec).toMatchObject({ template: { limits: { memoryBytes: 0, pids: 0, ...said } } });
    expect(read(JSON.stringify(serviceFields(spec as never)))).toEqual(spec);
  });

  test("accepts several documents, anchors, and a health check written as a shell command", () => {
    const { services, source } = readManifest(
      "two.yaml",
      `# first
name: a
container: &common
  image: redis
  env: &env {A: b}
  labels: *env
  health: {command: redis-cli ping, interval: 1s}
---
name: b
replicas: 0
container: {image: redis}
---
`,
    );
    expect(describeFindings(findingsOf(source))).toEqual([]);
    expect(services.map(({ line, spec }) => [line, spec.name, spec.replicas])).toEqual([
      [2, "a", 1],
      [9, "b", 0],
    ]);
    expect(services[0]?.spec.template?.labels).toEqual({ A: "b" });
    expect(services[0]?.spec.template?.health?.probe).toEqual({
      $case: "command",
      value: { arguments: ["/bin/sh", "-c", "redis-cli ping"] },
    });
  });
});

const lines = (...text: string[]): string => text.join("\n");
const body = (...text: string[]): string => lines("name: web", "container:", "  image: redis", ...text);

describe("errors in a manifest", () => {
  test.each([
    ["an unknown key", body("replica: 3"), '4:1: unknown key "replica": did you mean "replicas"?'],
    [
      "an unknown key that resembles no valid one",
      body("wibble: 3"),
      '4:1: unknown key "wibble": valid keys are name, replicas, update, disruption, global, likeCompose, after, spread, container',
    ],
    [
      "a key in snake case",
      body("  stop_signal: INT"),
      '4:3: unknown key "stop_signal": did you mean "stopSignal"?',
    ],
    [
      "a key one level too high",
      body("maxUnavailable: 1"),
      '4:1: unknown key "maxUnavailable": it belongs under "disruption"',
    ],
    [
      "an unknown key in an inner mapping",
      body("update: {bach: 2}"),
      '4:10: unknown key "bach": did you mean "batch"?',
    ],
    [
      "a word instead of a number",
      body("replicas: three"),
      '4:11: replicas: expected how many containers to keep, a whole number from 0 to 10000, found "three"',
    ],
    [
      "a negative number",
      body("replicas: -1"),
      '4:11: replicas: expected how many containers to keep, a whole number from 0 to 10000, found "-1"',
    ],
    [
      "a duration without a unit",
      body("update:", "  pause: 5"),
      '5:10: pause: expected a duration such as 300ms, 45s, 2m or 1h30m, found "5"',
    ],
    [
      "a misspelt word",
      body("update: {order: start_first}"),
      '4:17: order: expected stop-first or start-first, found "start_first" (did you mean start-first?)',
    ],
    [
      "more than 100 percent",
      body("disruption: {maxUnavailable: 101%}"),
      '4:14: maxUnavailable: expected a number, or a share such as "25%", found "101%"',
    ],
    [
      "a disruption limit that prevents every update",
      body("disruption: {maxUnavailable: 0}"),
      '4:1: with maxUnavailable 0 the service could never be updated; set "order: start-first" under update, or allow one',
    ],
    [
      "a text instead of a list",
      body("  command: redis-server"),
      '4:12: command: expected a list of texts such as ["sh", "-c", "date"], found "redis-server"',
    ],
    [
      "an environment variable without a value",
      body("  env:", "    A:"),
      '5:7: env: expected a mapping of names to texts, found nothing for A (write "" for empty text)',
    ],
    [
      "a health check of two kinds",
      body("  health: {tcp: 80, command: ls}"),
      "4:12: give only one of command, tcp, http",
    ],
    [
      "a health check of no kind",
      body("  health: {interval: 1s}"),
      '4:11: "command" is missing: how health is checked; or give tcp or http',
    ],
    [
      "an unknown restart policy",
      body("  restart: sometimes"),
      '4:12: restart: expected always, on-failure or never, or a mapping with policy, initial, max and resetAfter, found "sometimes"',
    ],
    [
      "a malformed constraint",
      body("  constraints: [zone=a, zone]"),
      '4:25: constraints: expected a list of NAME=VALUE or NAME!=VALUE, found "zone"',
    ],
    ["no container", "name: web", '1:1: "container" is missing: what its containers are made of'],
    [
      "no image",
      lines("name: web", "container:", "  user: me"),
      '3:3: "image" is missing: the image that its containers are made from',
    ],
    [
      "an empty container",
      lines("name: web", "container:"),
      "2:11: container: expected a mapping with image, command, env, limits, …, found nothing",
    ],
    [
      "a bad name",
      lines("name: Web", "container: {image: redis}"),
      "1:1: name: expected 1 to 56 lower-case letters, digits and dashes, no dash at either end",
    ],
    [
      "an alias from another document",
      lines("name: web", "container: *other"),
      "2:12: container: expected a mapping with image, command, env, limits, …, found *other, which is not defined in this document",
    ],
    [
      "a list instead of a service",
      "- a",
      "1:1: expected a service: a mapping with name, replicas and container",
    ],
    ["an empty file", "", "1:1: the file contains no service"],
    ["the same service twice", `${body()}\n---\n${body()}`, "5:1: service web is already defined in line 1"],
    ["a key twice", body("name: other"), '4:1: duplicate key "name"'],
    [
      "broken YAML",
      lines("name: web", "container: {image: redis"),
      "2:25: Flow map in block collection must be sufficiently indented and end with a }",
    ],
  ])("%s", (_, text, expected) => {
    const { source } = readManifest("f", text);
    expect(describeFindings(findingsOf(source))[0]).toBe(`f:${expected}`);
  });

  test("are shown with the line and a mark below the column", () => {
    const { source } = readManifest("web.yaml", body("replicas: three", "replica: 1"));
    expect(describeFindings(findingsOf(source))).toEqual([
      expect.stringMatching(/^web.yaml:4:11: /),
      "    4 | replicas: three",
      "      |           ^",
      expect.stringMatching(/^web.yaml:5:1: /),
      "    5 | replica: 1",
      "      | ^",
    ]);
  });

  test("are shown only up to a limit, and the rest are counted", () => {
    const { source } = readManifest("f", Array.from({ length: 500 }, (_, at) => `k${at}: 1`).join("\n"));
    expect(describeFindings(findingsOf(source)).at(-1)).toBe("and 402 more");
  });

  const many = (count: number, line: (at: number) => string): string =>
    Array.from({ length: count }, (_, at) => line(at)).join("");
  test.each([
    [
      "variables",
      `name: web\ncontainer:\n  image: redis\n  env:\n${many(200_000, (at) => `    A${at}: x\n`)}`,
      "f:5:5: 200000 entries are more than 4096",
    ],
    [
      "documents",
      many(50_000, () => "---\nname: a\n"),
      "more than 200 documents; split them into several files",
    ],
    ["levels", `name: ${"[".repeat(100_000)}`, "nested more than 32 levels deep"],
    ["levels of blocks", many(3_000, (at) => `${" ".repeat(at)}a:\n`), "nested more than 32 levels deep"],
  ])("include too many %s, which are refused before they are checked", (_, text, expected) => {
    const { problems } = readManifest("f", text).source;
    expect(problems.map(({ column, line, message }) => `f:${line}:${column}: ${message}`).at(-1)).toContain(
      expected,
    );
  });
});

test("suggests a known word only when it is similar", () => {
  expect(nearestWord("Memroy", ["memory", "cpus"])).toBe("memory");
  expect(nearestWord("max-unavailable", ["maxUnavailable"])).toBe("maxUnavailable");
  expect(nearestWord("x", ["memory", "cpus"])).toBeUndefined();
  expect(nearestWord("x".repeat(10_000), ["memory"])).toBeUndefined();
});

describe("changes to a service", () => {
  const changeOf = (before: string, after: string, rest: Partial<ServiceChange> = {}): ServiceChange =>
    ServiceChange.fromPartial({
      name: "web",
      action: "update",
      how: ["rolling", "scale"],
      before: readManifest("b", before).services[0]?.spec,
      after: readManifest("a", after).services[0]?.spec,
      ...rest,
    });

  test("are listed field by field, with the names that the file uses", () => {
    const change = changeOf(
      body("  env: {A: one, B: two}", "  command: [a, b]", "replicas: 2"),
      body("  env: {B: three, C: 'f o u r'}", "  command: [a, c]", "replicas: 5"),
    );
    expect(changeLines(change)).toEqual([
      "~ web: containers replaced, scaled",
      '    ~ container.command: ["a","b"] → ["a","c"]',
      "    - container.env.A: one",
      "    ~ container.env.B: two → three",
      '    + container.env.C: "f o u r"',
      "    ~ replicas: 2 → 5",
    ]);
  });

  test("include another image under the same name", () => {
    const change = changeOf(body(), body());
    if (change.before?.template !== undefined) change.before.template.imageDigest = "sha256:a";
    if (change.after?.template !== undefined) change.after.template.imageDigest = "sha256:b";
    expect(fieldChanges(change)).toEqual([
      { sign: "~", field: "container.image.digest", before: "sha256:a", after: "sha256:b" },
    ]);
  });

  test("take one line when there are none, and list all fields of a new service", () => {
    expect(changeLines(changeOf(body(), body(), { action: "none", how: [] }))).toEqual(["= web: no change"]);
    const created = ServiceChange.fromPartial({
      name: "web",
      action: "create",
      after: readManifest("a", body()).services[0]?.spec,
    });
    expect(changeLines(created)).toEqual([
      "+ web: new",
      "    + container.image: redis",
      "    + name: web",
      "    + replicas: 1",
    ]);
  });
});
