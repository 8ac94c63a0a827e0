import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as delay } from "node:timers/promises";

import { expect, test } from "vitest";

import { INGRESS_NAME } from "../../proto/contract/ingress.ts";
import type { routeRow } from "../../services/cli/shape/route.ts";
import { mustRun } from "../../shared/programs/command.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { longTest } from "../ci/test-if.ts";
import { TestCluster, until } from "./cluster.ts";
import { imagePath } from "./image-path.ts";
import { CERTIFICATES, Pebble } from "./pebble.ts";
import { Outside } from "./peers.ts";
import { SITE, Visitor } from "./visitor.ts";

const images = { python: imagePath("python") };
const newFolder = () => mkdtempDisposableSync(`${tmpdir()}/godwit-routes-`);
const eventually = <T>(look: () => Promise<T>) => expect.poll(look, { timeout: 60_000, interval: 500 });
const routesIn = (cluster: TestCluster) => cluster.json<ReturnType<typeof routeRow>[]>("route", "ls");
const warningsIn = async (cluster: TestCluster) =>
  (await cluster.json<{ warnings: string[] }>("status")).warnings.join("\n");
const runSite = (cluster: TestCluster, name: string, ...flags: string[]) =>
  cluster.must("run", "--init", ...flags, name, "python", "--", "python3", "-c", SITE, name);

test(
  "two projects share port 443, and connections outlast new routes and a move of the proxy",
  mainPathOf("routes"),
  async () => {
    using folder = newFolder();
    await using cluster = await TestCluster.start(2, { images });
    const visitor = await Visitor.start(cluster);
    await runSite(cluster, "shop", "--project=shop", "--route=shop.test", "--publish=443:80");
    expect(await warningsIn(cluster)).toContain("no route is served, because the ingress is off");
    await expect(cluster.must("ingress", "on")).rejects.toThrow(
      "belongs to the project shop: the proxy needs it",
    );
    await cluster.must("update", "shop", "--unpublish=443");
    expect(await cluster.must("ingress", "on")).toContain("the internal authority");
    visitor.roots.push(await cluster.must("ingress", "root"));
    const shop = await until("the shop", () =>
      visitor.visit("shop.test", { "x-forwarded-for": "192.0.2.1" }),
    );
    expect(shop).toMatchObject({ site: "shop", host: "shop.test", client: Outside.ADDRESS });
    expect((await visitor.request("http://shop.test/a")).resume().headers.location).toBe(
      "https://shop.test/a",
    );
    await expect(visitor.visit("shop.test", { host: "unknown.test" })).rejects.toThrow("404");
    const held = await visitor.hold("shop.test");

    // The blog's own certificate also names hosts that are not its own.
    await mustRun(CERTIFICATES, [folder.path, "own", "blog.test", "shop.test", "api.test", "unknown.test"]);
    const read = (name: string) => readFileSync(`${folder.path}/${name}`, "utf8");
    await cluster.cli(["secret", "set", "--project=blog", "own"], read("own.crt") + read("own.key"));
    await runSite(
      cluster,
      "blog",
      "--project=blog",
      "--route=blog.test,certificate=own",
      "--route=wrong.test,certificate=own",
    );
    await runSite(cluster, "api", "--project=shop", "--route=shop.test/v1.0", "--route=api.test");
    await eventually(() => visitor.visit("api.test")).toMatchObject({ site: "api" });
    visitor.roots.push(read("ca.crt"));
    expect(await visitor.visit("blog.test")).toMatchObject({ site: "blog" });
    await expect(visitor.visit("unknown.test")).rejects.toThrow("alert");
    for (const [path, site] of Object.entries({
      "/v1.0": "api",
      "/v1.0/a": "api",
      "/v1.01": "shop",
      "/v1x0": "shop",
    }))
      expect(await visitor.visit(`shop.test${path}`)).toMatchObject({
        path,
        site,
        fingerprint: shop["fingerprint"],
      });
    expect(await warningsIn(cluster)).toContain(
      "route wrong.test: the secret own cannot be used: its certificate is not for",
    );

    await cluster.must("move", INGRESS_NAME);
    await held.finish();
    expect(await cluster.sh(INGRESS_NAME, "cat /proc/sys/net/ipv4/tcp_migrate_req")).toBe("1\n");
    await cluster.must("update", "blog", "--unroute=wrong.test", "--route=www.test");
    await cluster.must("sleep", "api");
    await eventually(() => routesIn(cluster)).toMatchObject([
      { url: "https://api.test", health: "asleep" },
      { url: "https://blog.test", health: "running", certificate: { issuer: "Godwit authority" } },
      { url: "https://shop.test", health: "running", certificate: { fingerprint: shop["fingerprint"] } },
      { url: "https://shop.test/v1.0", health: "asleep" },
      { url: "https://www.test", health: "running", problem: "" },
    ]);
    expect(await visitor.visit("api.test")).toMatchObject({ site: "api" });
  },
);

longTest(
  "two folders get certificates by ACME, and are served through an update, drains and a lost host",
  async () => {
    using folder = newFolder();
    await using cluster = await TestCluster.start(3, { images, verifyMoves: false });
    const visitor = await Visitor.start(cluster);
    const pebble = await Pebble.prepare(visitor.namespace, folder.path);
    // Caddy looks once a minute, and renews what has less than five minutes left.
    visitor.roots = [await pebble.start(280)];
    await cluster.must(
      "ingress",
      "on",
      "--acme",
      Pebble.DIRECTORY,
      "--acme-root",
      `${folder.path}/ca.crt`,
      "--email=ops@example.org",
    );
    async function apply(name: string, version: number): Promise<void> {
      const top = `${folder.path}/${name}`;
      mkdirSync(top, { recursive: true });
      writeFileSync(`${top}/web.py`, SITE);
      writeFileSync(
        `${top}/Dockerfile`,
        `FROM python\nCOPY web.py /\nCMD ["python3", "/web.py", "${name} ${version}"]\n`,
      );
      writeFileSync(
        `${top}/compose.yaml`,
        `services: {web: {build: ., restart: always, init: true, x-godwit: {routes: [${name}.test]}}}\n`,
      );
      await cluster.must("apply", "-f", `${top}/compose.yaml`);
    }
    const both = () => Promise.all([visitor.visit("blog.test"), visitor.visit("shop.test")]);
    for (const name of ["shop", "blog"]) await apply(name, 1);
    await eventually(both).toMatchObject([{ site: "blog 1" }, { site: "shop 1", client: Outside.ADDRESS }]);
    const held = await visitor.hold("shop.test");
    const newRoot = await pebble.start(90 * 86_400);
    visitor.roots.push(newRoot);

    const updating = apply("blog", 2);
    while ((await Promise.race([updating, delay(100, "goes on")])) !== undefined)
      await visitor.visit("blog.test");
    expect(await visitor.visit("blog.test")).toMatchObject({ site: "blog 2" });
    for (const { name } of cluster.dev.nodes) {
      await cluster.must("node", "drain", name);
      await held.check();
      await cluster.must("node", "uncordon", name);
    }
    await held.finish();

    visitor.roots = [newRoot];
    const renewed = (await until("both renewals", both, 180_000)).map(({ fingerprint }) => ({ fingerprint }));
    await pebble.misdirect("astray.test");
    await runSite(cluster, "astray", "--route=astray.test");
    await eventually(() => warningsIn(cluster)).toMatch(
      /route astray.test: its certificate cannot be obtained: .*acme:error/,
    );
    expect((await routesIn(cluster)).map(({ certificate }) => certificate)).toMatchObject([null, ...renewed]);
    await eventually(() => warningsIn(cluster)).not.toContain("replica");

    const { node } = await cluster.container(INGRESS_NAME);
    await cluster.dev.setSilent(node, true);
    const silentAt = performance.now();
    await until("the failover", async () => (await cluster.container(INGRESS_NAME)).node !== node);
    await eventually(both).toMatchObject(renewed);
    console.log(
      `both sites answered ${Math.round(performance.now() - silentAt)} ms after the host fell silent`,
    );

    await cluster.must("ingress", "on", "--internal");
    visitor.roots = [await cluster.must("ingress", "root")];
    await eventually(both).toHaveLength(2);
  },
);

longTest(
  "the proxy lets a sleeper sleep, finds new replicas, starts without a scheduler, and comes back from a backup",
  async () => {
    using folder = newFolder();
    await using cluster = await TestCluster.start(1, { images });
    const visitor = await Visitor.start(cluster);
    await cluster.must("ingress", "on");
    visitor.roots.push(await cluster.must("ingress", "root"));
    await runSite(cluster, "idle", "--route=idle.test", "--sleep-after=10s");
    const web = {
      image: "python",
      command: ["python3", "-c", SITE, "web"],
      "x-godwit": { routes: ["web.test"] },
    };
    async function scale(replicas: number): Promise<void> {
      writeFileSync(
        `${folder.path}/compose.yaml`,
        JSON.stringify({ name: "app", services: { web: { ...web, deploy: { replicas } } } }),
      );
      await cluster.must("apply", "-f", `${folder.path}/compose.yaml`);
    }
    await scale(1);
    const { fingerprint, replica } = await until("the service", () => visitor.visit("web.test"));
    await visitor.visit("idle.test");
    // The requests follow each other so closely that no connection of the proxy is idle for a second.
    const isNew = async () => (await visitor.visit("web.test"))["replica"] !== replica;
    await Promise.all([scale(2), until("an answer of the new replica", isNew)]);
    await eventually(() => cluster.container("idle")).toMatchObject({ state: "asleep" });

    const { id } = await cluster.container(INGRESS_NAME);
    await cluster.must("backup", "init");
    expect(await cluster.json("ingress", "on")).toMatchObject({ backedUp: true });
    const [pid] = cluster
      .processesOn("n1", id)
      .filter((one) => readFileSync(`/proc/${one}/cmdline`, "utf8").startsWith("caddy"));
    await cluster.dev.killApi();
    process.kill(Number(pid), "SIGKILL");
    await eventually(() => visitor.visit("web.test")).toMatchObject({ fingerprint });
    await cluster.dev.startApi();

    await cluster.must("backup", "create", INGRESS_NAME);
    await cluster.must("ingress", "off");
    await cluster.must("volume", "rm", INGRESS_NAME);
    await cluster.must("backup", "restore", "--all");
    await eventually(() => visitor.visit("web.test")).toMatchObject({ fingerprint });
    expect(await cluster.must("events")).not.toContain("container.awake");
    expect(await visitor.visit("idle.test")).toMatchObject({ site: "idle" });
  },
);
