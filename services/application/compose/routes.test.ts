import fc from "fast-check";
import { expect, test } from "vitest";
import { routeText } from "../../../proto/settings/declared/routes.ts";
import { type Beside, type Project, project as unasked } from "./testing/project.ts";
import { applicationText } from "./write.ts";

const project = (text: string, beside?: Beside): Project => unasked(text, { ...beside, traefikLabels: true });
const web = (keys: string): Project => project(`services: {web: {image: a, ${keys}}}`);

const RULE = "http.routers.r.rule=Host(`a.org`)";
const labels = (...all: string[]): string =>
  `labels: [${all.map((one) => `\n ${JSON.stringify(`traefik.${one}`)}`).join()}]`;
const routesIn = ({ containers }: Project): string[] =>
  Object.values(containers).flatMap((spec) => spec?.routing?.routes.map(routeText) ?? []);

test.each([
  ["Host(`A.org`, `bücher.org`)", ["a.org", "xn--bcher-kva.org"]],
  ['Host("a.org") || Host(`b.org`) && PathPrefix(`/x/`)', ["a.org", "b.org/x"]],
  ["(Host(`a.org`)||Host(`b.org`)) && PathPrefix(`/`, `/y`)", ["a.org", "a.org/y", "b.org", "b.org/y"]],
])("the rule %s", (rule, routes) => {
  const read = web(labels(`http.routers.r.rule=${rule}`));
  expect([routesIn(read), read.said, read.containers["web"]?.routing?.fromLabels]).toEqual([
    routes,
    [],
    true,
  ]);
});

test("labels need the consent of the file or the command, which no waiver or included file gives", () => {
  const [text, consent] = [`services: {a: {image: a, ${labels(RULE)}}}\n`, "x-godwit: {traefikLabels: true}"];
  expect(routesIn(unasked(text + consent))).toEqual(["a.org"]);
  for (const read of [
    unasked(text, { waived: ["all"] }),
    unasked(`${text}include: [other.yaml]`, { files: { "other.yaml": consent } }),
  ]) {
    expect([routesIn(read), read.mistakes, read.services[0]?.withholdsRoutes]).toEqual([[], [], true]);
    expect(read.said).toEqual([expect.stringMatching(/would serve a.org .* --traefik-labels/)]);
  }
});

test("a router for HTTP and its twin are one route, which convert writes", () => {
  const read = web(
    labels(
      RULE,
      "http.routers.r.entryPoints=web",
      "http.routers.r.middlewares=redirect@file",
      "http.routers.s.rule=Host(`a.org`)",
      "http.routers.s.tls.certResolver=le",
      "http.routers.s.middlewares=zip@docker",
      "http.middlewares.zip.compress=true",
      "http.services.x.loadBalancer.server.port=3000",
    ),
  );
  expect(routesIn(read)).toEqual(["a.org,port=3000"]);
  expect(applicationText(read)).toMatch(/routes:\s+- a.org,port=3000/);
});

test.each([
  "r.middlewares=auth",
  "r.Middlewares=auth@file",
  "r.entrypoints=vpn",
  "r.tls.options=mutual@file",
  "s.rule=Host(`a.org`) && ClientIP(`10.0.0.0/8`)",
  "s.rule=Host(`a.org`) && !PathPrefix(`/admin`)",
  "s.rule=PathPrefix(`/x`)",
  "s.rule=Host(``)",
  "s.rule=Host(`a.org`) && Host(`b.org`)",
])("with %s, nothing is served, and the line is named", (label) => {
  const read = web(labels(RULE, `http.routers.${label}`, "http.middlewares.auth.basicauth.users=a:b"));
  expect([routesIn(read), read.mistakes]).toEqual([[], []]);
  expect(read.said).toEqual([expect.stringMatching(/^compose.yaml:3: .*gets no routes/)]);
});

test("a guarded path does not fall to the service that has the rest of its host", () => {
  const guarded = labels(
    "http.routers.g.rule=Host(`a.org`) && PathPrefix(`/admin`)",
    "http.routers.g.middlewares=auth",
  );
  const read = project(`services: {a: {image: a, ${labels(RULE)}}, b: {image: b, ${guarded}}}`);
  expect(routesIn(read)).toEqual([]);
  expect(read.said.join()).toContain("shares a.org");
});

test("labels yield to traefik.enable, to x-godwit, and to the file's own Traefik", () => {
  const beside = (image: string) =>
    project(`services: {a: {image: a, ${labels(RULE)}}, b: {image: "${image}"}}`);
  expect(routesIn(web(labels(RULE, "enable=false")))).toEqual([]);
  expect(routesIn(web(`${labels(RULE)}, x-godwit: {routes: []}`))).toEqual([]);
  expect([beside("traefik:v3"), beside("traefik/whoami")].map(routesIn)).toEqual([[], ["a.org"]]);
});

test("no rule is a mistake in the file", () => {
  const token = fc.constantFrom(
    "Host(`a.org`)",
    "PathPrefix(`/{x}`)",
    "Host(",
    "(",
    ")",
    "&&",
    "||",
    ",",
    "`",
    "(".repeat(900),
  );
  fc.assert(
    fc.property(fc.array(token), (tokens) => {
      const read = web(`expose: [81, 82], ${labels(`http.routers.r.rule=${tokens.join("")}`)}`);
      expect([read.mistakes, routesIn(read).length + read.said.length]).toEqual([[], 1]);
    }),
  );
});

test("x-godwit takes its port from expose, and its certificate from the file's secrets", () => {
  const read = project(
    'services: {a: {image: a, expose: [3000], x-godwit: {routes: ["a.org,certificate=tls"]}}}\nsecrets: {tls: {file: k, name: own}}',
    { files: { k: "PEM" } },
  );
  expect(routesIn(read)).toEqual(["a.org,port=3000,certificate=own"]);
  expect(read.secrets).toMatchObject([{ name: "own" }]);
  expect(web("expose: [1, 2], x-godwit: {routes: [a.org]}").mistakes.join()).toContain("several ports");
  expect(web("x-godwit: {routes: [a.org,port=81]}").mistakes.join()).toContain("in quotes");
});
