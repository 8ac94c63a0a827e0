/**
 * The bench's redis client, similar to that of the demo. One connection increments a counter, with one request
 * after the other, and checks every answer. A second one can overwrite stored keys at a given rate. Commands are
 * lines on standard input, and each is answered with one line of JSON:
 *
 *   fill MEGABYTES   stores this much in keys, and begins to count
 *   idle COUNT       opens this many more connections, and asks once on each that it has opened so far
 *   rate MB/S        overwrites keys at this rate from now on; 0 stops
 *   mark             waits until requests are answered again, and reports the time since the last mark (LoadWindow)
 *   requests         reports a sample of the requests since it was last asked
 *   end              stops
 *
 * Run as: redis-load.ts ADDRESS
 */

import { randomBytes, randomInt } from "node:crypto";
import { once } from "node:events";
import { createConnection, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";

import { Redis } from "ioredis";

import type { LoadWindow } from "./load-client.ts";
import { RequestSample } from "./requests.ts";

const VALUE_BYTES = 64 * 1024;
const MEGABYTE = 1024 * 1024;
const COUNTER = "bench:counter";
/** Number of answers after which the container counts as back, and the time to wait for them. */
const SETTLED_ANSWERS = 20;
const SETTLE_TIMEOUT_MS = 30_000;
const FIRST_PROBE_MS = 7_200_000;
const WRITE_TICK_MS = 10;
/** After a blackout, missed writes are made up for, but only as many as belong to this time. */
const WRITE_BACKLOG_MS = 50;

function connect(host: string): Redis {
  // Never retry or reconnect: a broken connection is a result.
  return new Redis({
    host,
    port: 6379,
    retryStrategy: () => null,
    maxRetriesPerRequest: 0,
    autoResendUnfulfilledCommands: false,
    enableOfflineQueue: true,
    connectTimeout: 10_000,
    // Node gives an idle connection up after ten unanswered probes, a second apart, and a stall may be longer.
    keepAlive: FIRST_PROBE_MS,
  });
}

class BenchLoad {
  readonly #counter: Redis;
  readonly #writer: Redis;
  /**
   * Source of the values, which are parts of it, so that making them costs no time during the measurement.
   */
  readonly #noise = randomBytes(16 * MEGABYTE);
  readonly sample = new RequestSample();
  #keys = 0;
  #expected = 0;
  #window = { requests: 0, longestMs: 0, wrong: 0, lost: 0, writtenBytes: 0, error: "" };
  #broken = false;
  #ended = false;
  #rateBytesPerMs = 0;
  #oldest: number | undefined;
  #counting: Promise<void> = Promise.resolve();
  #writing: Promise<void> = Promise.resolve();

  constructor(host: string) {
    this.#counter = connect(host);
    this.#writer = connect(host);
    for (const connection of [this.#counter, this.#writer])
      connection.on("error", (error: Error) => (this.#window.error ||= error.message));
  }

  #value(): Buffer {
    const start = randomInt(this.#noise.length - VALUE_BYTES);
    return this.#noise.subarray(start, start + VALUE_BYTES);
  }

  async fill(megabytes: number): Promise<void> {
    this.#keys = Math.max(1, Math.ceil((megabytes * MEGABYTE) / VALUE_BYTES));
    for (let first = 0; first < this.#keys; first += 64) {
      const batch = this.#counter.pipeline();
      // Use random values, because repeated content would be compressed, or not be sent at all.
      for (let key = first; key < Math.min(first + 64, this.#keys); key += 1)
        batch.set(`bench:${key}`, randomBytes(VALUE_BYTES));
      const answers = await batch.exec();
      if (answers === null || answers.some(([error]) => error !== null))
        throw new Error("redis did not take the keys");
    }
    await this.#counter.set(COUNTER, 0);
    this.#counting = this.#count();
    this.#writing = this.#write();
  }

  rate(megabytesPerSecond: number): void {
    this.#rateBytesPerMs = (megabytesPerSecond * MEGABYTE) / 1000;
  }

  #fail(error: unknown): void {
    this.#broken = true;
    this.#window.lost += 1;
    this.#window.error ||= error instanceof Error ? error.message : String(error);
  }

  async #count(): Promise<void> {
    while (!this.#ended && !this.#broken) {
      const sentAt = performance.now();
      this.#oldest = sentAt;
      try {
        const answer = await this.#counter.incr(COUNTER);
        this.#expected += 1;
        if (answer !== this.#expected) {
          this.#window.wrong += 1;
          this.#expected = answer;
        }
      } catch (error) {
        this.#fail(error);
        return;
      } finally {
        this.#oldest = undefined;
      }
      this.#window.requests += 1;
      this.sample.add(performance.now() - sentAt);
      this.#window.longestMs = Math.max(this.#window.longestMs, performance.now() - sentAt);
    }
  }

  async #write(): Promise<void> {
    let lastMs = performance.now();
    let dueBytes = 0;
    while (!this.#ended && !this.#broken) {
      await delay(WRITE_TICK_MS);
      const nowMs = performance.now();
      dueBytes += Math.min(nowMs - lastMs, WRITE_BACKLOG_MS) * this.#rateBytesPerMs;
      lastMs = nowMs;
      const batch: Promise<unknown>[] = [];
      for (; dueBytes >= VALUE_BYTES; dueBytes -= VALUE_BYTES)
        batch.push(this.#writer.set(`bench:${randomInt(this.#keys)}`, this.#value()));
      try {
        await Promise.all(batch);
      } catch (error) {
        this.#fail(error);
        return;
      }
      this.#window.writtenBytes += batch.length * VALUE_BYTES;
    }
  }

  /** Waits until answers arrive again. A stall that has not ended by then counts with its length so far. */
  async mark(): Promise<LoadWindow> {
    const endMs = performance.now() + SETTLE_TIMEOUT_MS;
    const goal = this.#window.requests + SETTLED_ANSWERS;
    while (this.#window.requests < goal && !this.#broken && performance.now() < endMs) await delay(5);
    if (this.#oldest !== undefined)
      this.#window.longestMs = Math.max(this.#window.longestMs, performance.now() - this.#oldest);
    const settled = this.#window.requests >= goal;
    const window = { ...this.#window, intact: settled && !this.#broken && this.#window.wrong === 0 };
    if (!settled) window.error ||= `no answer within ${SETTLE_TIMEOUT_MS} ms`;
    this.#window = { requests: 0, longestMs: 0, wrong: 0, lost: 0, writtenBytes: 0, error: "" };
    return window;
  }

  async end(): Promise<void> {
    this.#ended = true;
    // This fails all pending requests, which ends the loops.
    this.#counter.disconnect();
    this.#writer.disconnect();
    await Promise.all([this.#counting, this.#writing]);
  }
}

const host = process.argv[2] ?? "127.0.0.1";
const idle: Socket[] = [];

async function ask(socket: Socket): Promise<void> {
  if (socket.destroyed) throw new Error("an idle connection was lost");
  socket.write("*1\r\n$4\r\nPING\r\n");
  await once(socket, "data", { signal: AbortSignal.timeout(SETTLE_TIMEOUT_MS) });
}

async function askIdle(more: number): Promise<void> {
  for (const socket of idle) await ask(socket);
  for (let opened = 0; opened < more; opened += 1) {
    const socket = createConnection(6379, host).on("error", () => undefined); // `ask` reports it
    idle.push(socket);
    await ask(socket);
  }
}

/** A crowded container takes a while before it listens. */
async function untilListening(): Promise<void> {
  for (const endMs = performance.now() + 2 * SETTLE_TIMEOUT_MS; performance.now() < endMs; await delay(100)) {
    const socket = createConnection(6379, host);
    const isOpen = await once(socket, "connect").then(Boolean, () => false);
    socket.destroy();
    if (isOpen) return;
  }
}

await untilListening();
const load = new BenchLoad(host);
for await (const line of createInterface({ input: process.stdin })) {
  const [verb, argument] = line.split(" ");
  let answer: object = {};
  try {
    if (verb === "fill") await load.fill(Number(argument));
    else if (verb === "idle") await askIdle(Number(argument));
    else if (verb === "rate") load.rate(Number(argument));
    else if (verb === "mark") answer = await load.mark();
    else if (verb === "requests") answer = load.sample.take();
    else await load.end();
  } catch (error) {
    answer = { failure: error instanceof Error ? error.message : String(error) };
  }
  process.stdout.write(`${JSON.stringify(answer)}\n`);
  if (verb === "end") break;
}
process.exit(0);
