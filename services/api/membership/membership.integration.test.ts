/** Lets hosts join a real scheduler, and connect to a real nats-server that asks the API about them. */

import { createPublicKey, X509Certificate } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";

import { connect } from "@nats-io/transport-node";
import { pino } from "pino";
import { afterAll, beforeAll, expect, test } from "vitest";

import { type JoinToken, parseToken } from "../../../proto/contract/join-token.ts";
import { freePort } from "../../../test/support/free-port.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { startScheduler } from "../../../scheduler/mod.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { ask, type Line, meet } from "../../machine/control-client.ts";
import { natsConfig } from "../../machine/control/config.ts";
import { newSecrets } from "../../machine/control/role.ts";
import type { JoinConfig } from "../config.ts";
import { ApiCluster } from "../testing/api-cluster.ts";
import { newKey, selfSigned, sign } from "./authority.ts";
import { HostService } from "./host-service.ts";
import { serveJoins } from "./join-server.ts";
import { serveNatsGate } from "./nats-gate.ts";

const logger = pino({ level: "silent" });
let cluster: ApiCluster;
let join: JoinConfig;
let hosts: HostService;
let guarded: NatsServer;
let plainUrl: string;

const fileWith = (name: string, text: string): string => {
  writeFileSync(`${cluster.folder}/${name}`, text);
  return `${cluster.folder}/${name}`;
};

beforeAll(async () => {
  const startServer = async (): Promise<NatsServer> => {
    const server = await NatsServer.start();
    plainUrl = server.url;
    return server;
  };
  cluster = await ApiCluster.start(startServer, (url, name) => SimulatedAgent.start(url, name));
  const keyFile = fileWith("ca.key", newKey());
  const authority = { keyFile, certFile: fileWith("ca.crt", await selfSigned(keyFile, "authority")) };
  const key = newKey();
  const certificate = await sign(authority, createPublicKey(key), {
    role: "host",
    name: "api",
    serves: ["127.0.0.1", "localhost"],
  });
  const tls = {
    caFile: authority.certFile,
    certFile: fileWith("nats.crt", certificate),
    keyFile: fileWith("nats.key", key),
  };
  join = {
    authority,
    host: "127.0.0.1",
    port: await freePort(),
    issuerSeedFile: "",
    hosts: ["127.0.0.1"],
  };
  hosts = new HostService(cluster.scheduler, join);
  cluster.stack.use(await serveJoins(hosts, join, tls, logger));

  const secrets = { ...newSecrets(), password: "secret" };
  const written = natsConfig(
    { name: "n1", address: "127.0.0.1" },
    { generation: "first", machines: [], secrets },
  ) as Record<string, unknown>;
  const extra = ["tls", "authorization"]
    .map((part) => `${part}: ${JSON.stringify(written[part], undefined, 1)}`)
    .join("\n");
  guarded = cluster.stack.use(
    await NatsServer.start({ extra: extra.replaceAll("/etc/godwit/tls", cluster.folder) }),
  );
  const own = await connect({
    servers: guarded.url,
    user: "scheduler",
    pass: "secret",
    tls: { ...tls, handshakeFirst: true },
  });
  cluster.stack.defer(() => own.close());
  serveNatsGate(own, secrets.issuerSeed, () => cluster.scheduler.state(), logger);
  await own.flush();
});
afterAll(() => cluster[Symbol.asyncDispose]());

const invitation = async (): Promise<JoinToken> =>
  parseToken((await hosts.invite({ validSeconds: 0 })).token);

async function stranger(token: JoinToken): Promise<Line> {
  const key = newKey();
  const cert = await selfSigned(fileWith("host.key", key), "host");
  return { hosts: [token.host], port: token.port, ca: (await meet(token)).authority.toString(), key, cert };
}

async function joined(node: string): Promise<Line> {
  const token = await invitation();
  const line = await stranger(token);
  return { ...line, cert: (await ask(line, "join", { node, secret: token.secret })).certificate };
}

const connectAs = ({ ca, cert, key }: Line) =>
  connect({ servers: guarded.url, reconnect: false, tls: { ca, cert, key, handshakeFirst: true } });

test("a token lets one of two hosts in that use it at once, and that one may ask again", async () => {
  const token = await invitation();
  const lines = [await stranger(token), await stranger(token)];
  const tryAll = async (): Promise<string[]> =>
    (
      await Promise.allSettled(
        lines.map((line, at) => ask(line, "join", { node: `twin-${at}`, secret: token.secret })),
      )
    ).map(({ status }) => status);
  const first = await tryAll();
  expect(first.toSorted()).toEqual(["fulfilled", "rejected"]);
  expect(await tryAll()).toEqual(first);
});

test("a stranger gets nothing, and puts nothing into the log", async () => {
  const token = await invitation();
  const line = await stranger(token);
  await joined("taken");
  const admitted = { ...cluster.scheduler.state().hostKeys };
  await expect(ask(line, "join", { node: "new", secret: "guessed" })).rejects.toThrow(
    "used already or has expired",
  );
  await expect(ask(line, "join", { node: "n1", secret: token.secret })).rejects.toThrow("a node named n1");
  await expect(ask(line, "join", { node: "a/CN=b", secret: token.secret })).rejects.toThrow(
    "this port is for",
  );
  for (const verb of ["renew", "status", "leave"] as const)
    await expect(ask(line, verb, { node: "taken" })).rejects.toThrow("not the node taken");
  await expect(meet({ ...token, authority: "0".repeat(64) })).rejects.toThrow("not of the cluster");
  expect(cluster.scheduler.state().hostKeys).toEqual(admitted);
  expect(JSON.stringify(cluster.scheduler.state())).not.toContain(token.secret);
});

test("a host's certificate cannot serve, and opens only its own subjects until the host is marked as stolen", async () => {
  const line = await joined("web");
  const certificate = new X509Certificate(line.cert);
  expect([certificate.keyUsage, certificate.subjectAltName]).toEqual([["1.3.6.1.5.5.7.3.2"], undefined]);
  expect(certificate.checkIssued(new X509Certificate(readFileSync(`${cluster.folder}/ca.crt`)))).toBe(true);
  const renewed = { ...line, cert: (await ask(line, "renew", { node: "web" })).certificate };
  const connection = await connectAs(renewed);
  const refused: string[] = [];
  for (const subject of ["godwit.node.web.orders", "godwit.node.n1.orders", "$SYS.REQ.USER.AUTH"])
    connection.subscribe(subject, { callback: () => void refused.push(subject) });
  await connection.flush();
  await expect.poll(() => refused).toEqual(["godwit.node.n1.orders", "$SYS.REQ.USER.AUTH"]);
  await connection.close();

  await using _agent = await SimulatedAgent.start(plainUrl, "web");
  await expect
    .poll(async () => (await ask(line, "status", { node: "web" })).isReady, { timeout: 60_000 })
    .toBe(true);
  await cluster.scheduler.nodes.markStolen("web");
  for (const one of [line, renewed]) await expect(connectAs(one)).rejects.toThrow(/authorization/i);
  await expect(ask(line, "renew", { node: "web" })).rejects.toThrow("was removed");
});

test("a leader whose log is lost does not pass for a control machine that works", async () => {
  await using server = await NatsServer.start();
  await using stack = new AsyncDisposableStack();
  const connection = stack.adopt(await server.connect(), (one) => one.close());
  await using scheduler = await startScheduler({ connection, logger, settings: server.settings, id: "s1" });
  const certificate = new X509Certificate(readFileSync(join.authority.certFile));
  // Only a leader that works answers "not-found", which makes `cluster restore` refuse.
  const refusal = (): Promise<unknown> =>
    Promise.try(() => new HostService(scheduler, join).status({ node: "nobody", certificate }, 0)).catch(
      (error: unknown) => error,
    );
  const patience = { timeout: 60_000 };
  await expect.poll(refusal, patience).toMatchObject({ code: "not-found" });
  await server.kill();
  await expect.poll(refusal, patience).toMatchObject({ code: "unavailable" });
  expect(scheduler.leads).toBe(true);
  await server.launch();
  await expect.poll(refusal, patience).toMatchObject({ code: "not-found" });
});
