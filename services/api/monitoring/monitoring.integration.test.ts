/** Tests hooks, traces and metrics against a real scheduler and a receiver on loopback. */

import { createHmac } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, get, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

import { pino } from "pino";
import { afterAll, beforeAll, expect, test } from "vitest";

import { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { tarOf } from "../image/testing/archives.ts";
import { ApiCluster } from "../testing/api-cluster.ts";
import { connect, type Godwit } from "../../client/mod.ts";
import { parseHooks } from "../config-outside.ts";
import { Monitoring } from "./monitoring.ts";

const KEY = Buffer.alloc(32, 7);

let cluster: ApiCluster;
let root: Godwit;

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  root = cluster.stack.use(await connect({ address: cluster.unixAddress }));
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
});
afterAll(() => cluster[Symbol.asyncDispose]());

const monitor = (config: ConstructorParameters<typeof Monitoring>[0]): Promise<AsyncDisposable> =>
  new Monitoring(config).start(
    { scheduler: cluster.scheduler, isConnected: () => true, disks: () => [] },
    pino({ level: "silent" }),
  );

/** @param statuses the first answers; all later ones are 200 */
async function receiver(...statuses: number[]) {
  const got: { headers: IncomingHttpHeaders; body: string }[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      got.push({ headers: request.headers, body });
      response.writeHead(statuses.shift() ?? 200).end();
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return { got, url, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

const positionOf = (hook: string): number | undefined => cluster.scheduler.state().hooks[hook]?.sequence;

test("a hook gets its events signed and in order, again after a failure, and those that it missed", async () => {
  using chat = await receiver(503, 200, 400);
  const hooks = parseHooks([
    { name: "chat", url: chat.url, secret: `whsec_${KEY.toString("base64")}`, events: ["project.*"] },
  ]);
  const subjects = () => chat.got.map(({ body }) => (JSON.parse(body) as { subject: string }).subject);
  const change = (name: string) => root.setProject({ name, containers: 1 });
  await change("before");
  {
    await using _ = await monitor({ hooks });
    await expect.poll(() => positionOf("chat")).toBeDefined();
    for (const name of ["retried", "refused", "taken"]) await change(name);
    await root.setFailover({ enabled: false });
    await expect.poll(subjects).toEqual(["retried", "retried", "refused", "taken"]);
    const last = (await Array.fromAsync(root.events())).findLast(({ subject }) => subject === "taken");
    await expect
      .poll(() => cluster.scheduler.state().hooks["chat"]?.sequence)
      .toBeGreaterThanOrEqual(last?.sequence ?? 0);
  }
  await change("missed");
  await using _ = await monitor({ hooks });
  await expect.poll(() => subjects().slice(4)).toEqual(["missed"]);
  for (const { body, headers } of chat.got) {
    const signed = `${String(headers["webhook-id"])}.${String(headers["webhook-timestamp"])}.${body}`;
    expect(headers["webhook-signature"]).toBe(
      `v1,${createHmac("sha256", KEY).update(signed).digest("base64")}`,
    );
  }
  expect(JSON.parse(chat.got[0]?.body ?? "")).toMatchObject({ kind: "project.set", by: "root" });
});

test("a command gets the event on its standard input, where a user's text stays text", async () => {
  const file = `${cluster.folder}/tickets`;
  await using _ = await monitor({
    hooks: parseHooks([{ name: "tickets", command: ["/usr/bin/tee", "-a", file], events: ["access.set"] }]),
  });
  await expect.poll(() => positionOf("tickets")).toBeDefined();
  const subject = "user:$(id) `id` <!channel> @all [a](http://b)";
  await root.setAccess({ subject });
  await expect
    .poll(() => JSON.parse(readFileSync(file, "utf8")) as unknown)
    .toMatchObject({
      subject,
      text: "`access.set user:$(id) 'id' &lt;!channel&gt; @all [a](http://b): none (by root)`",
    });
});

test("a move is counted and traced, and containers are summed by project and service", async () => {
  using collector = await receiver();
  const socketPath = `${cluster.folder}/run/metrics.sock`;
  await using _ = await monitor({
    tracesUrl: collector.url,
    metricsListen: { kind: "unix", path: socketPath },
  });
  const template = { image: "base", project: "shop", labels: { note: 'x"} 1\nforged 2' } };
  await root.applyServices({
    services: [{ spec: ServiceSpec.create({ name: "web", replicas: 2, template }) }],
  });
  await cluster.run("mover", "n1");
  const { id } = await root.move({ nameOrId: "mover", node: "n2" });

  const scrape = (): Promise<string> =>
    new Promise((resolve) => get({ socketPath, path: "/metrics" }, (answer) => resolve(text(answer))));
  await expect.poll(scrape).toContain('godwit_moves_total{result="finished"} 1');
  await expect.poll(scrape).toContain('godwit_containers{project="shop",service="web",state="running"} 2');
  const metrics = await scrape();
  expect(metrics).toContain("godwit_move_blackout_seconds_count 1");
  expect(metrics).not.toContain("forged");
  await expect.poll(scrape).toMatch(/^godwit_events_lag_seconds 0$.*^godwit_events_unstored 0$/ms);

  await expect.poll(() => collector.got.length).toBe(1);
  const { resourceSpans } = JSON.parse(collector.got[0]?.body ?? "") as {
    resourceSpans: {
      resource: { attributes: { value: { stringValue: string } }[] };
      scopeSpans: { spans: { name: string; traceId: string }[] }[];
    }[];
  };
  const parts = resourceSpans.map(({ resource, scopeSpans }) => [
    resource.attributes[1]?.value.stringValue,
    scopeSpans[0]?.spans.map(({ name }) => name).join(),
  ]);
  expect(parts).toEqual([
    ["s1", "move"],
    ["n1", "copy,freeze,dump,transfer"],
    ["n2", "restore,resume"],
  ]);
  expect(resourceSpans[2]?.scopeSpans[0]?.spans[0]?.traceId).toBe(id.padStart(32, "0"));
});
