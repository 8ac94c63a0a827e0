import fc from "fast-check";
import { expect, test } from "vitest";
import { DirectoryPage, DirectoryPosition, type Listing } from "../../proto/gen/godwit/v1/network.ts";
import { Secret } from "../../proto/gen/godwit/v1/secret.ts";
import { ContainerSpec, Image, Networking, Route } from "../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../shared/error.ts";
import { DirectorySender } from "../leader/hosts/directory-sender.ts";
import { resolveRouting } from "../model/resolve-spec.ts";
import { checkRoutes, routeKey } from "../../proto/contract/routes.ts";
import { command } from "./command.ts";
import { operationsOf } from "../operations/all.ts";
import { idOf } from "../testing/drive.ts";
import { contextOf } from "../testing/operations-context.ts";
import { sampleSpec } from "../testing/sample.ts";
import { ServiceWorld, webSpec } from "../testing/service-world.ts";
import { declaredRoutesOf } from "./routes.ts";

const SHOP = { host: "shop.example.org" };
const routed = (project: string, ...routes: Partial<Route>[]) => ({
  project,
  networking: Networking.create(),
  routing: routes.length === 0 ? undefined : { routes: routes.map((one) => Route.create(one)) },
});
const service = (name: string, template: Partial<ContainerSpec>, value = "a") => ({
  spec: webSpec(value, { name, replicas: 1, template }),
});

function setUp() {
  const world = new ServiceWorld("n1");
  const { cluster, drive } = world;
  let ids = 1_000;
  const operations = operationsOf(
    contextOf(drive, {
      newId: () => idOf((ids += 1)),
      append: (one) => Promise.resolve().then(() => drive.try(one)),
    }),
  );
  const run = (name: string, spec: Partial<ContainerSpec> = {}) =>
    operations.containers.create(sampleSpec(name, spec));
  const specOf = (id: string) => ContainerSpec.fromPartial(cluster.state.containers[id]?.spec ?? {});
  const update = (id: string, change: Partial<ContainerSpec>) =>
    operations.containers.update({
      id,
      before: specOf(id),
      after: { ...specOf(id), ...change },
      restart: false,
    });
  const served = () =>
    declaredRoutesOf(cluster.state)
      .filter(({ problem }) => problem === "")
      .map((one) => `${routeKey(one)} ${one.name}:${one.port}`);
  return { ...operations, cluster, drive, run, served, specOf, update, world };
}

test.each<Partial<Route>>([
  ...[
    "",
    "A.org",
    "*.a.org",
    "a..org",
    "-a.org",
    "a.org\n",
    "{env.X}",
    "10.0.0.1",
    `${"a".repeat(64)}.org`,
  ].map((host) => ({ host })),
  ...["a", "/", "/a/", "//a", "/a/..", "/./a", "/a*", "/{x}", "/a%2f", "/a b", "/a".repeat(128)].map(
    (path) => ({ path }),
  ),
  { port: 65_536 },
  { certificateSecret: "../a" },
])("a route with %j is invalid", (fields) => {
  expect(() => checkRoutes([Route.create({ ...SHOP, ...fields })])).toThrow(GodwitError);
});

test("a route without a port gets the only one for HTTP", () => {
  const portOf = (exposedPorts: string[], ...published: number[]) =>
    resolveRouting(
      ContainerSpec.create({
        ...routed("", SHOP),
        ports: published.map((containerPort) => ({ containerPort })),
      }),
      Image.create({ config: { exposedPorts } }),
    )?.routes[0]?.port;
  expect([portOf([]), portOf([], 81), portOf(["3000/tcp", "53/udp", "443"], 22, 3_000)]).toEqual([
    80, 81, 3_000,
  ]);
  expect(() => portOf(["80"], 8_080)).toThrow("several ports");
});

test("no requests, not even simultaneous ones, give a host to two projects", async () => {
  const route = fc.record({ host: fc.constantFrom("a.org", "b.org"), path: fc.constantFrom("", "/x", "/X") });
  const request = fc.record({
    kind: fc.constantFrom("run", "update", "apply", "apply", "back", "succeed", "fail"),
    number: fc.nat(2),
    routes: fc.array(route, { maxLength: 2 }),
  });
  const property = fc.asyncProperty(
    fc.array(fc.tuple(request, request), { minLength: 12 }),
    async (pairs) => {
      const { cluster, drive, run, services, update } = setUp();
      for (const pair of pairs) {
        await Promise.allSettled(
          pair.map(async ({ kind, number, routes }) => {
            const [name, spec] = [`x${number}`, routed(`p${number % 2}`, ...routes)];
            const revision = cluster.state.services[name]?.revision ?? 0;
            if (kind === "run") await run(name, spec);
            else if (kind === "update") await update(cluster.index.idByName.get(name) ?? "", spec);
            else if (kind === "apply") await services.apply([service(name, spec)]);
            else if (kind === "back") await services.rollBack(name, 0);
            else
              drive.try(
                command("serviceRolloutEnded", { name, revision, failure: kind === "fail" ? "ill" : "" }),
              );
          }),
        );
        const all = declaredRoutesOf(cluster.state);
        expect(all.filter((a) => all.some((b) => a.host === b.host && a.project !== b.project))).toEqual([]);
        expect(
          declaredRoutesOf(cluster.state)
            .filter(({ problem }) => problem === "")
            .map(routeKey),
        ).toEqual([...new Set(all.map(routeKey))]);
      }
    },
  );
  await fc.assert(property, { numRuns: 60 });
});

test("a route has one holder, and moves between services without a restart", async () => {
  const { run, served, services } = setUp();
  await services.apply([service("a", routed("shop", SHOP)), service("b", routed("shop"))]);
  await expect(run("c", routed("blog", { ...SHOP, path: "/c" }))).rejects.toThrow(
    "belongs to the project shop",
  );
  await expect(run("c", routed("shop", SHOP))).rejects.toThrow("the service a has the route");
  await expect(services.apply([service("b", routed("shop", SHOP))])).rejects.toThrow("the service a has");
  const plans = await services.apply([service("b", routed("shop", SHOP)), service("a", routed("shop"))]);
  expect(plans.flatMap(({ how }) => how)).toEqual(["in-place", "in-place"]);
  expect(served()).toEqual(["shop.example.org b:80"]);
  await expect(services.rollBack("a", 0)).rejects.toThrow("the service b has");
});

test("domains limit new routes and end the service of others", async () => {
  const { placement, run, served, update } = setUp();
  const { id } = await run("a", routed("shop", SHOP, { host: "other.org" }));
  await placement.setProject("shop", { domains: { list: ["example.org"] } });
  await placement.setProject("shop", { containers: 9 });
  await expect(run("b", routed("shop", { host: "badexample.org" }))).rejects.toThrow("outside the domains");
  await update(id, { labels: { a: "b" } });
  expect(served()).toEqual(["shop.example.org a:80"]);
  await placement.setProject("shop", { domains: { list: [] } });
  expect(served()).toHaveLength(2);
});

test("a certificate's secret must exist, and stays while a route names it", async () => {
  const { drive, run, update } = setUp();
  const [spec, secret] = [
    routed("shop", { ...SHOP, certificateSecret: "tls" }),
    Secret.create({ project: "shop", name: "tls" }),
  ];
  await expect(run("a", spec)).rejects.toThrow("has no secret tls");
  drive.must(command("secretSet", { secret }));
  const { id } = await run("a", spec);
  expect(drive.try(command("secretRemoved", { secret }))?.message).toContain("used by a");
  await update(id, { routing: undefined });
  expect(drive.try(command("secretRemoved", { secret }))).toBeUndefined();
});

test("a client that does not know routes updates a container and keeps them", async () => {
  const { containers, run, served, specOf } = setUp();
  const { id } = await run("a", routed("shop", SHOP));
  const before = { ...specOf(id), routing: undefined };
  await containers.update({ id, before, after: { ...before, labels: { a: "b" } }, restart: false });
  expect(served()).toEqual(["shop.example.org a:80"]);
});

const LABELLED = { ...routed("shop"), routing: { routes: [Route.create(SHOP)], fromLabels: true } };

test("without the ingress, labels change nothing", async () => {
  const { services } = setUp();
  await services.apply([service("web", routed("shop"))]);
  expect(await services.apply([service("web", LABELLED)])).toMatchObject([
    { action: "none", notices: [expect.stringContaining("ingress on")] },
  ]);
});

test("hosts let exactly the proxy reach exactly the routed ports", async () => {
  const { cluster, placement, run, services, update, world } = setUp();
  const known = new Map<string, Listing["item"]>();
  const publish = (_: string, bytes: Uint8Array): void => {
    for (const { item, key } of DirectoryPage.decode(bytes).listings) known.set(key, item);
  };
  const sender = new DirectorySender({ publish }, 1);
  sender.answer(cluster, "n1", DirectoryPosition.create());
  function rules(): string[] {
    sender.publish(cluster);
    return [...known.values()]
      .flatMap((item) => (item?.$case === "container" ? item.value : []))
      .flatMap(
        ({ name, networking }) => networking?.allow.map(({ from, port }) => `${from} ${name}:${port}`) ?? [],
      )
      .sort();
  }
  await run("godwit-ingress");
  const { id } = await run("proxy");
  await run("a", routed("shop", { host: "a.org", port: 81 }));
  await services.apply([service("web", routed("shop"))]);
  world.plan();
  world.act();
  expect(rules()).toEqual([]);
  cluster.state.ingress = { containerId: id, settings: undefined };
  expect(rules()).toEqual(["container:proxy a:81"]);
  await expect(update(id, { routing: LABELLED.routing })).rejects.toThrow("the proxy itself");
  // The replica stays at the revision without routes.
  await services.apply([service("web", LABELLED, "b")]);
  expect(rules()).toEqual(["container:proxy a:81", "container:proxy web-1:80"]);
  await placement.setProject("shop", { domains: { list: ["b.org"] } });
  expect(rules()).toEqual([]);
  await placement.removeProject("shop");
  await update(id, { name: "edge", hostname: "proxy" });
  expect(rules()).toEqual(["container:edge a:81", "container:edge web-1:80"]);
  cluster.state.ingress = undefined;
  expect(rules()).toEqual([]);
});
