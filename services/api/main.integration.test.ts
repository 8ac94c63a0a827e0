/** Tests the API as a process: wrong configurations, a NATS that is missing or goes away, and its end. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { get } from "node:https";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text as textOf } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { credentials } from "@grpc/grpc-js";
import { connect } from "@nats-io/transport-node";
import { afterEach, beforeEach, expect, test } from "vitest";
import { NatsServer } from "../../test/support/nats-server.ts";
import { GodwitClient, type ClusterStatus } from "../../proto/gen/godwit/v1/api.ts";
import { Report } from "../../proto/gen/godwit/v1/agent.ts";
import { reportSubject } from "../../proto/contract/subjects.ts";
import { sampleNode } from "../../scheduler/testing/sample.ts";
import type { TlsFiles } from "../../shared/net/certificate-expiry.ts";
import { certificateFor } from "../../test/support/certificates.ts";
import { freePort } from "../../test/support/free-port.ts";
import { runCommand } from "../cli/testing/run-command.ts";
import { ask } from "./testing/api-cluster.ts";

const MAIN = fileURLToPath(new URL("main.ts", import.meta.url));
let stack: AsyncDisposableStack;
let folder: string;

beforeEach(async () => {
  stack = new AsyncDisposableStack();
  folder = await mkdtemp(join(tmpdir(), "godwit-api-"));
  stack.defer(() => rm(folder, { recursive: true }));
});
afterEach(async () => {
  await stack.disposeAsync();
});

interface ApiProcess {
  /** Resolves with the first line of the log that contains `text`. */
  readonly said: (text: string) => Promise<string>;
  readonly terminate: () => void;
  readonly ended: Promise<{ code: number | null; stderr: string }>;
}

async function startProcess(config: object | string): Promise<ApiProcess> {
  const file = join(folder, "api.json");
  await writeFile(file, typeof config === "string" ? config : JSON.stringify(config));
  const child = spawn(process.execPath, [MAIN, "--config", file], { stdio: ["ignore", "pipe", "pipe"] });
  const lines: string[] = [];
  const watchers = new Set<() => void>();
  createInterface(child.stdout).on("line", (line) => {
    lines.push(line);
    for (const watcher of watchers) watcher();
  });
  let stderr = "";
  child.stderr.on("data", (chunk: Buffer) => (stderr += chunk.toString()));
  const { promise: ended, resolve } = Promise.withResolvers<{ code: number | null; stderr: string }>();
  child.on("close", (code) => resolve({ code, stderr }));
  stack.defer(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  const said = (text: string): Promise<string> => {
    const found = Promise.withResolvers<string>();
    const look = (): void => {
      const line = lines.find((candidate) => candidate.includes(text));
      if (line !== undefined) found.resolve(line);
    };
    watchers.add(look);
    look();
    void ended.then(() =>
      found.reject(new Error(`the API ended without saying ${text}: ${lines.join("\n")} ${stderr}`)),
    );
    return found.promise;
  };
  return { said, terminate: () => child.kill("SIGTERM"), ended };
}

const socket = (): string => join(folder, "run", "api.sock");
const configFor = (url: string): object => ({
  schedulerId: "s1",
  natsUrl: url,
  listen: [`unix:${socket()}`],
  dataDir: join(folder, "data"),
});

test("the API exits with code 2 and one line when its configuration is wrong", async () => {
  for (const [config, message] of [
    ["{", "not valid JSON"],
    [{ ...configFor("127.0.0.1:4222"), listen: ["0.0.0.0:1"] }, "without encryption"],
  ] as const) {
    const { code, stderr } = await (await startProcess(config)).ended;
    expect(code).toBe(2);
    expect(stderr).toMatch(/^godwit api: [^\n]+\n$/);
    expect(stderr).toContain(message);
  }
});

test("the API says that it cannot reach NATS, tries again, and ends on SIGTERM", async () => {
  // Nobody listens on a port that was just taken and closed again.
  const taken = createServer().listen(0, "127.0.0.1");
  await new Promise((resolve) => taken.once("listening", resolve));
  const address = taken.address();
  const port = typeof address === "object" && address !== null ? address.port : 0;
  await new Promise((resolve) => taken.close(resolve));
  const api = await startProcess(configFor(`127.0.0.1:${port}`));
  expect(await api.said("cannot reach NATS")).toContain("retrying every second");
  api.terminate();
  expect(await api.ended).toEqual({ code: 0, stderr: "" });
});

test("the API answers while NATS is down, connects again, and ends cleanly", async () => {
  const nats = stack.use(await NatsServer.start());
  const api = await startProcess(configFor(nats.url));
  await api.said("the API listens");
  const client = new GodwitClient(`unix:${socket()}`, credentials.createInsecure());
  stack.defer(() => client.close());
  const status = (): Promise<ClusterStatus> => ask<ClusterStatus>((done) => client.status({}, done));
  const before = await status();
  expect(before).toMatchObject({
    leader: "s1",
    warnings: expect.arrayContaining(["no node has joined yet"]),
  });
  await nats.kill();
  await api.said("the connection to NATS was lost");
  // The API still answers with what it knows.
  expect((await status()).epoch).toBe(before.epoch);
  await nats.launch();
  await api.said("connected to NATS again");
  expect((await status()).logSequence).toBeGreaterThanOrEqual(before.logSequence);
  api.terminate();
  expect(await api.ended).toEqual({ code: 0, stderr: "" });
});

async function natsWith({ caFile, certFile, keyFile }: TlsFiles): Promise<NatsServer> {
  const files = `cert_file: "${certFile}", key_file: "${keyFile}", ca_file: "${caFile}"`;
  return stack.use(
    await NatsServer.start({ extra: `tls { ${files}, verify: true, handshake_first: true }` }),
  );
}

test("certificates that will expire are warnings and metrics, and expired ones are named", async () => {
  const make = certificateFor.bind(undefined, folder);
  const [nats, natsTls, anna] = [
    await natsWith(await make("nats", 10)),
    await make("api", 20),
    await make("anna", 5),
  ];
  const expired = await make("ben", 0);
  const [address, metricsListen] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const socket = `unix:${folder}/root.sock`;
  const listen = [address, socket];
  await startProcess({ ...configFor(nats.url), natsTls, tls: natsTls, listen, metricsListen });
  const statusAs = ({ caFile, certFile, keyFile }: TlsFiles, api = address) =>
    runCommand(["--api", api, "status"], {
      timeoutMs: 30_000,
      env: { GODWIT_TLS_CA: caFile, GODWIT_TLS_CERT: certFile, GODWIT_TLS_KEY: keyFile },
    });
  const metrics = async (): Promise<string> => await (await fetch(`http://${metricsListen}/metrics`)).text();
  const PATIENT = { timeout: 30_000 };

  const host = await connect({ servers: nats.url, tls: { ...natsTls, handshakeFirst: true } });
  stack.defer(() => host.close());
  const report = Report.create({
    info: sampleNode("n1"),
    incarnation: "i",
    certificateExpiresAtMs: 86_400_000,
  });
  await expect
    .poll(() => host.request(reportSubject("n1"), Report.encode(report).finish()).then(metrics), PATIENT)
    .toContain('godwit_certificate_expiry_timestamp_seconds{holder="node n1"} 86400\n');
  await runCommand(["--api", socket, "access", "set", "cert:anna", "--role", "viewer"], {
    timeoutMs: 30_000,
  });
  const { stdout } = await statusAs(anna);
  expect(stdout).toContain("the certificate of node n1 expired on 1970-01-02");
  expect(stdout).toMatch(
    /of nats-server [\d.:]+,? .*scheduler s1 \(\S+api.crt\) need renewing, and the first expires in 9 days/,
  );
  expect(stdout).toContain(`your certificate ${anna.certFile} expires in 4 days`);

  expect(await statusAs(expired)).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/your certificate expired on/),
  });
  const [ca, cert, key] = [expired.caFile, expired.certFile, expired.keyFile].map((path) =>
    readFileSync(path),
  );
  const http1 = get(`https://${address}/`, { ca, cert, key, agent: false });
  const [response] = (await once(http1, "response")) as [IncomingMessage];
  expect([response.statusCode, await textOf(response)]).toEqual([401, expect.stringContaining("expired on")]);
  const http2 = connectHttp2(`https://${address}`, { ca, cert, key });
  stack.defer(() => http2.destroy());
  expect(await textOf(http2.request())).toMatch(/"unauthenticated".*your certificate expired on/);

  const stale = await natsWith(expired);
  const api = await startProcess({ ...configFor(stale.url), natsTls: expired });
  expect(await api.said("cannot reach NATS")).toMatch(/ben.crt expired on .* of nats-server \S+ expired on/);
  // To the command, that server looks like an API whose certificate has expired.
  expect((await statusAs(anna, stale.url)).stderr).toMatch(
    /its certificate or the authority's has expired.*"Certificates"/,
  );
});
