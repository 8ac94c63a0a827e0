/** Tests followers of one container's log, which the agent's own log service reads to them. */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as turn } from "node:timers/promises";
import { status, type ClientReadableStream } from "@grpc/grpc-js";
import { pino } from "pino";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { type LogsService, serveLogs } from "../../../agent/sessions/logs/logs-service.ts";
import { LogWriter } from "../../../agent/shim/log-store.ts";
import { logsSubject } from "../../../proto/contract/subjects.ts";
import { LogsOpen } from "../../../proto/gen/godwit/v1/agent.ts";
import type { LogsRequest, LogsResponse } from "../../../proto/gen/godwit/v1/api.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { tarOf } from "../image/testing/archives.ts";
import { ApiCluster } from "../testing/api-cluster.ts";

const TIME = "2026-01-31T12:00:00.000Z";
const NAME = "writer";

let cluster: ApiCluster;
let folder: string;
let log: LogWriter;
let service: LogsService;
/** The logs that agents were asked to open. */
let opened: LogsOpen[];

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
  cluster.connection.subscribe(logsSubject("n1"), {
    callback: (_, message) => {
      const open = LogsOpen.decode(message.data);
      opened.push(open);
      // The agent may ask at any time whether anybody listens, and the worst time is before the first chunk.
      cluster.connection.publish(open.outputSubject, undefined, { reply: "_INBOX.probe" });
    },
  });
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

beforeEach(async () => {
  opened = [];
  folder = await mkdtemp(join(tmpdir(), "godwit-logs-"));
  log = LogWriter.open(folder);
  service = await serveLogs({
    connection: cluster.connection,
    node: "n1",
    directoryOf: () => folder,
    logger: pino({ level: "silent" }),
    signal: new AbortController().signal,
  });
  await cluster.run(NAME, "n1");
});
afterEach(async () => {
  if (Object.keys(cluster.scheduler.state().containers).length > 0) await cluster.remove(NAME);
  await service[Symbol.asyncDispose]();
  log[Symbol.dispose]();
  await rm(folder, { recursive: true });
});

const write = (from: number, to: number, text = ""): void => {
  const lines = Array.from({ length: to - from }, (_, at) => `o ${TIME} line ${from + at}${text}\n`);
  log.append(Buffer.from(lines.join("")), new Date());
};
const lines = (from: number, to: number, before = ""): string =>
  Array.from({ length: to - from }, (_, at) => `${before}line ${from + at}\n`).join("");

class Follower {
  text = "";
  code: status | undefined;
  details = "";
  readonly call: ClientReadableStream<LogsResponse>;

  constructor(request: Partial<LogsRequest> = {}) {
    this.call = cluster.client.logs({
      nameOrId: NAME,
      follow: true,
      tail: -1,
      timestamps: false,
      ...request,
    });
    this.call.on("error", (error: { code: status; details: string }) => Object.assign(this, error));
    this.call.on("end", () => (this.code ??= status.OK));
  }
  read(): this {
    this.call.on("data", ({ stdout }: LogsResponse) => (this.text += stdout.toString()));
    return this;
  }
}

/** Makes a quick follower that has all of six megabytes, and a slow one that has only their beginning. */
async function slowAndQuick(): Promise<{ slow: Follower; quick: Follower }> {
  write(0, 1);
  const slow = new Follower().read();
  const quick = new Follower().read();
  for (const follower of [slow, quick]) await expect.poll(() => follower.text).toBe("line 0\n");
  slow.call.pause();
  const text = "x".repeat(1_000);
  for (let at = 1; at < 6_001; at += 100) {
    write(at, at + 100, text);
    await expect.poll(() => quick.text.endsWith(`line ${at + 99}${text}\n`), { interval: 5 }).toBe(true);
  }
  return { slow, quick };
}

test("many followers share one reader of the log, and each gets the lines it asked for", async () => {
  write(0, 100);
  const followers = Array.from({ length: 40 }, (_, at) => {
    const tail = [-1, 0, 10][at % 3] ?? 0;
    const timestamps = at % 2 === 0;
    const first = tail < 0 ? 0 : 100 - tail;
    return {
      follower: new Follower({ tail, timestamps }).read(),
      first,
      before: timestamps ? `${TIME} ` : "",
    };
  });
  // Followers that want only new lines have to be there before any are written.
  await expect.poll(() => opened.filter(({ follow }) => !follow).length).toBeGreaterThan(20);
  for (const { first, follower } of followers)
    if (first < 100) await expect.poll(() => follower.text).toContain("line 99\n");
  for (let at = 100; at < 2_000; at += 19) {
    write(at, at + 19);
    await turn();
  }
  for (const { before, first, follower } of followers) {
    await expect.poll(() => follower.text.endsWith("line 1999\n")).toBe(true);
    expect(follower.text).toBe(lines(first, 2_000, before));
  }
  expect(opened.filter(({ follow }) => follow)).toHaveLength(1);
  for (const { follower } of followers) follower.call.cancel();
  const late = new Follower({ tail: 1 }).read();
  await expect.poll(() => late.text).toBe("line 1999\n");
  write(2_000, 2_001);
  await expect.poll(() => late.text).toBe(lines(1_999, 2_001));
  late.call.cancel();
});

test("a slow follower delays nobody, and still gets everything that is in the log", async () => {
  const { quick, slow } = await slowAndQuick();
  expect(slow.text.length).toBeLessThan(1_000_000);
  slow.call.resume();
  await expect.poll(() => slow.text.length).toBe(quick.text.length);
  expect(slow.text).toBe(quick.text);
  for (const { call } of [slow, quick]) call.cancel();
});

test("a slow follower gets an error when the log is removed before it has read all, others do not", async () => {
  const { quick, slow } = await slowAndQuick();
  const [container] = Object.keys(cluster.scheduler.state().containers);
  await service.end(container ?? "", "removed");
  await cluster.remove(NAME);
  await expect.poll(() => quick.code).toBe(status.OK);
  slow.call.resume();
  await expect.poll(() => slow.code).toBe(status.DATA_LOSS);
  expect(slow.details).toMatch(/the log of writer was removed before its last \d+ bytes were read/);
});
