/** Tests certificates from deploy/certificates.sh at the API, by IPv4, by IPv6 and by name. */

import { execFile } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { pino } from "pino";
import { afterAll, beforeAll, expect, test } from "vitest";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { Binding } from "../../../proto/gen/godwit/v1/access.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { runCommand, type CommandResult } from "../../cli/testing/run-command.ts";
import { LayerStore } from "../image/layer-store.ts";
import { startApi, type Api } from "../server.ts";
import { ApiCluster } from "../testing/api-cluster.ts";

const SCRIPT = fileURLToPath(new URL("../../../deploy/certificates.sh", import.meta.url));
let cluster: ApiCluster;
let api: Api;
let folder: string;
let natsUrl: string;
const make = (...args: string[]): Promise<unknown> => promisify(execFile)(SCRIPT, args);

beforeAll(async () => {
  let url = "";
  cluster = await ApiCluster.start(
    async () => {
      const server = await NatsServer.start();
      ({ url } = server);
      return server;
    },
    (at, name) => SimulatedAgent.start(at, name),
  );
  natsUrl = url;
  folder = join(cluster.folder, "tls");
  await make(folder, "api", "127.0.0.1", "::1", "localhost");
  // These have no role, like all certificates of the first versions.
  for (const name of ["alice", "n1", "nats", "nats-2", "rack7", "n8"]) await make(folder, name, "127.0.0.1");
  await make("--operator", join(folder), "nats-admin");
  await make("--host", folder, "n99", "10.0.0.99");
  await cluster.scheduler.access.set(Binding.create({ subject: "cert:*", grants: [{ role: "viewer" }] }));
  const certificateFingerprint = new X509Certificate(readFileSync(join(folder, "rack7.crt"))).fingerprint256;
  cluster.stack.use(await SimulatedAgent.start(url, "n7", { info: { certificateFingerprint } }));
  await cluster.until("n7 to join", () => cluster.scheduler.state().nodes["n7"] !== undefined);
  api = cluster.stack.use(
    await startApi({
      scheduler: cluster.scheduler,
      connection: cluster.connection,
      layers: await LayerStore.open(cluster.connection, 1),
      logger: pino({ level: "silent" }),
      listen: ["127.0.0.1", "::1"].map((host) => ({ kind: "tcp", host, port: 0 })),
      tls: {
        caFile: join(folder, "ca.crt"),
        certFile: join(folder, "api.crt"),
        keyFile: join(folder, "api.key"),
      },
      dataDir: join(cluster.folder, "tls-api"),
      maxImageBytes: 2 ** 30,
      version: "1.2.3",
    }),
  );
}, 60_000);
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const nodesAs = (name: string, address = api.addresses[0] ?? ""): Promise<CommandResult> =>
  runCommand(["--api", address, "node", "ls"], {
    timeoutMs: 20_000,
    env: {
      GODWIT_TLS_CA: join(folder, "ca.crt"),
      GODWIT_TLS_CERT: join(folder, `${name}.crt`),
      GODWIT_TLS_KEY: join(folder, `${name}.key`),
    },
  });

test.each(["alice", "nats-admin"])("the certificate of %s is accepted as an operator's", async (name) => {
  expect(await nodesAs(name)).toMatchObject({ code: 0, stderr: "" });
});

test.each([
  ["n1", "the host n1"], // recognised by its node's name
  ["rack7", "the host rack7"], // recognised by the certificate that its agent shows to NATS
  ["nats", "the nats-server nats"],
  ["nats-2", "the nats-server nats-2"],
  ["n99", "the machine n99"], // recognised by its role, because it has not joined
])("the certificate of %s is refused, because it belongs to a machine", async (name, owner) => {
  const { code, stderr, stdout } = await nodesAs(name);
  expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
  expect(stderr).toContain(`this is the certificate of ${owner}, not of an operator`);
  expect(stderr).toContain("certificates.sh --operator");
});

test("the certificate of a removed host is still refused", async () => {
  const { scheduler } = cluster;
  await using _ = await SimulatedAgent.start(natsUrl, "n8");
  await cluster.until("n8 to join", () => scheduler.state().nodes["n8"] !== undefined);
  expect(await nodesAs("n8")).toMatchObject({ code: 1 });
  await scheduler.nodes.markStolen("n8");
  await cluster.until("n8 to be forgotten", () => scheduler.state().nodes["n8"] === undefined);
  const { code, stderr } = await nodesAs("n8");
  expect({ code, stderr }).toEqual({
    code: 1,
    stderr: expect.stringContaining("certificate of the host n8"),
  });
});

test("TLS works with IPv6 addresses and host names, but only with those in the certificate", async () => {
  const [v4 = "", v6 = ""] = api.addresses;
  expect(v6).toMatch(/^\[::1\]:/);
  expect(await nodesAs("alice", v6)).toMatchObject({ code: 0, stderr: "" });
  expect(await nodesAs("alice", v4.replace("127.0.0.1", "localhost"))).toMatchObject({ code: 0, stderr: "" });
  // All of 127.0.0.0/8 is this machine, but the certificate names only one address of it.
  const other = await nodesAs("alice", v4.replace("127.0.0.1", "127.0.0.2"));
  expect(other.code).toBe(1);
});
