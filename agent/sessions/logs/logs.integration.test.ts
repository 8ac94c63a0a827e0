import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { connect, createInbox, type NatsConnection, type Subscription } from "@nats-io/transport-node";
import { pino } from "pino";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from "vitest";

import { logsSubject } from "../../../proto/contract/subjects.ts";
import { LogChunk, LogsOpen, LogsOpened } from "../../../proto/gen/godwit/v1/agent.ts";
import { SHARES } from "../../model/shares.ts";
import { LogWriter } from "../../shim/log-store.ts";
import { type LogsService, serveLogs } from "./logs-service.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";

const ISOLATED = "fedcba9876543210";
const NODE = "n1";
const ID = "0123456789abcdef";
let logged = "";
const logger = pino({ level: "info" }, { write: (text: string) => (logged += text) });
let nats: NatsServer;
let agentSide: NatsConnection;
let apiSide: NatsConnection;
let service: LogsService;
let folder: string;
let log: LogWriter;

beforeAll(async () => {
  nats = await NatsServer.start();
}, 60_000);

afterAll(async () => {
  await nats[Symbol.asyncDispose]();
});

beforeEach(async () => {
  logged = "";
  folder = await mkdtemp(join(tmpdir(), "godwit-logs-"));
  log = LogWriter.open(folder);
  agentSide = await connect({ servers: nats.url });
  apiSide = await connect({ servers: nats.url });
  service = await start();
});

afterEach(async () => {
  await service[Symbol.asyncDispose]();
  await agentSide.close();
  await apiSide.close();
  log[Symbol.dispose]();
  await rm(folder, { recursive: true });
});

function start(presenceIntervalMs = 10_000): Promise<LogsService> {
  const signal = new AbortController().signal;
  const directoryOf = (id: string): string | undefined => (id === ID || id === ISOLATED ? folder : undefined);
  const isIsolated = (id: string): boolean => id === ISOLATED;
  return serveLogs({
    connection: agentSide,
    node: NODE,
    directoryOf,
    isIsolated,
    logger,
    signal,
    presenceIntervalMs,
  });
}

const line = (text: string): string => `o 2026-01-31T12:00:00.000Z ${text}\n`;
const write = (...texts: string[]): void => log.append(Buffer.from(texts.map(line).join("")), new Date());

/** The API's side of a session that reads a log, reduced to what tests need. */
class Reader implements Disposable {
  readonly ended: Promise<string>;
  text = "";
  firstOffset: number | undefined;
  largestChunkBytes = 0;
  stopSubject = "";
  readonly #subscription: Subscription;
  #next: number | undefined;

  private constructor(subject: string) {
    const { promise, resolve } = Promise.withResolvers<string>();
    this.ended = promise;
    this.#subscription = apiSide.subscribe(subject, {
      callback: (_, message) => {
        const { offset, data, end, reason } = LogChunk.decode(message.data);
        if (message.data.length === 0) return;
        this.firstOffset ??= offset;
        if (this.#next !== undefined && offset !== this.#next) resolve(`a hole at ${this.#next}`);
        this.#next = offset + data.length;
        this.largestChunkBytes = Math.max(this.largestChunkBytes, data.length);
        this.text += data.toString();
        if (end) resolve(reason);
      },
    });
  }

  static async open(open: Partial<LogsOpen>): Promise<Reader> {
    const outputSubject = createInbox();
    const reader = new Reader(outputSubject);
    const request = LogsOpen.encode(
      LogsOpen.fromPartial({ containerId: ID, tail: -1, outputSubject, ...open }),
    ).finish();
    const reply = await apiSide.request(logsSubject(NODE), request, { timeout: 30_000 });
    const { error, stopSubject } = LogsOpened.decode(reply.data);
    if (error !== "") {
      reader[Symbol.dispose]();
      throw new Error(error);
    }
    reader.stopSubject = stopSubject;
    return reader;
  }

  [Symbol.dispose](): void {
    this.#subscription.unsubscribe();
  }
}

test("a client gets the whole log, its last lines, or none", async () => {
  write("one", "two", "three");
  using all = await Reader.open({});
  expect(await all.ended).toBe("done");
  expect(all.text).toBe(line("one") + line("two") + line("three"));
  using tail = await Reader.open({ tail: 2 });
  await tail.ended;
  expect(tail.text).toBe(line("two") + line("three"));
  expect(tail.firstOffset).toBe(line("one").length);
  using none = await Reader.open({ tail: 0 });
  await none.ended;
  expect(none.text).toBe("");
  expect(none.firstOffset).toBe(log.offset);
});

test("a client can continue from an offset", async () => {
  write("one", "two");
  using rest = await Reader.open({ fromOffset: line("one").length });
  await rest.ended;
  expect(rest.text).toBe(line("two"));
});

test("a client follows the log until the container has moved, and gets everything that was written", async () => {
  write("one");
  using reader = await Reader.open({ follow: true, tail: 0 });
  await expect.poll(() => reader.firstOffset).toBe(log.offset);
  write("two");
  await expect.poll(() => reader.text).toBe(line("two"));
  write("three");
  await service.end(ID, "moved");
  expect(await reader.ended).toBe("moved");
  expect(reader.text).toBe(line("two") + line("three"));
});

test("a client is not disconnected when another container is removed", async () => {
  using reader = await Reader.open({ follow: true });
  await service.end("ffffffffffffffff", "removed");
  write("one");
  await expect.poll(() => reader.text).toBe(line("one"));
  await service.end(ID, "removed");
  expect(await reader.ended).toBe("removed");
});

test("a client can end its session", async () => {
  using reader = await Reader.open({ follow: true });
  apiSide.publish(reader.stopSubject);
  expect(await reader.ended).toBe("done");
});

test("a client that died ends the session", async () => {
  await service[Symbol.asyncDispose]();
  service = await start(50);
  const reader = await Reader.open({ follow: true });
  reader[Symbol.dispose]();
  await expect
    .poll(() => logged, { timeout: 60_000 })
    .toContain("ending a session whose client disconnected");
});

test("a client gets a large log in chunks of limited size without a gap", async () => {
  const text = "x".repeat(1000);
  for (let i = 0; i < 120; i += 1) write(...Array.from({ length: 100 }, () => text));
  using reader = await Reader.open({});
  expect(await reader.ended).toBe("done");
  expect(reader.firstOffset).toBe(0);
  expect(reader.text.length).toBe(12_000 * line(text).length);
  expect(reader.largestChunkBytes).toBeLessThanOrEqual(256 * 1024);
}, 20_000);

test("an interrupted connection ends the session with a reason", async () => {
  write("one");
  using reader = await Reader.open({ follow: true });
  await expect.poll(() => reader.text).toBe(line("one"));
  await agentSide.reconnect();
  expect(await reader.ended).toMatch(/interrupted/);
});

test("the readers of an isolated container leave sessions for other containers", async () => {
  write("one");
  using readers = new DisposableStack();
  const open = async (containerId: string) => readers.use(await Reader.open({ containerId, follow: true }));
  const all = await Promise.all(Array.from({ length: SHARES.logReaders }, () => open(ISOLATED)));
  await expect(open(ISOLATED)).rejects.toThrow(/the most that an isolated container may have/);
  all.push(await open(ID));
  await expect.poll(() => all.every(({ text }) => text === line("one"))).toBe(true);
});

test("invalid requests are refused with the reason", async () => {
  await expect(Reader.open({ containerId: "ffffffffffffffff" })).rejects.toThrow(/not on this node/);
  await expect(Reader.open({ outputSubject: "godwit.report" })).rejects.toThrow(/may not send its output/);
  const garbage = await apiSide.request(logsSubject(NODE), Buffer.from([0x0a, 0xff]), { timeout: 30_000 });
  expect(LogsOpened.decode(garbage.data).error).toMatch(/not a valid LogsOpen/);
});

test("stopping the service ends the sessions", async () => {
  using reader = await Reader.open({ follow: true });
  await service[Symbol.asyncDispose]();
  expect(await reader.ended).toMatch(/stopping/);
});
