/**
 * Clients of several redis servers, one connection each. Commands are lines on standard input, which clients.ts explains,
 * and each is answered with one line of JSON.
 *
 * A client has one request under way at a time. Requests that fall due meanwhile are counted as if they had got the same
 * answer, so that a slow server is not flattered by getting fewer of them.
 */

import { randomBytes } from "node:crypto";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";

import { Redis } from "ioredis";

import { messageOf } from "../../../shared/error.ts";
import { untilListening } from "../../demo/listening.ts";
import type { Sample, Work } from "./clients.ts";

const PORT = 6379;
const COMPUTE_MS = 4;
const BATCH_MS = 50;
const CHUNK_BYTES = 2 ** 18;
/** A request without an answer for this long has failed. */
const TIMEOUT_MS = 5_000;
const SPIN = "for i = 1, tonumber(ARGV[1]) do end";

let samples: Sample[] = [];
let reconnections = 0;
let roundsPerMs: number | undefined;
const clients = new Map<string, Client>();

/** Finds how many rounds of the loop take a millisecond. The fastest of several tries was not interrupted. */
async function calibrate(redis: Redis): Promise<number> {
  const rounds = 500_000;
  const timed = `local from = redis.call('TIME') ${SPIN} local to = redis.call('TIME') return (to[1] - from[1]) * 1e6 + to[2] - from[2]`;
  const tookUsec: number[] = [];
  for (let attempt = 0; attempt < 20; attempt += 1) tookUsec.push(Number(await redis.eval(timed, 0, rounds)));
  return (1_000 * rounds) / Math.min(...tookUsec);
}

class Client {
  #redis: Redis | undefined;
  #sending = new AbortController();
  #chunks = 0;

  async connect(host: string): Promise<void> {
    await untilListening(host, PORT);
    const redis = new Redis({
      host,
      port: PORT,
      lazyConnect: true,
      enableOfflineQueue: false,
      maxRetriesPerRequest: 0,
      commandTimeout: TIMEOUT_MS,
      retryStrategy: () => 200,
    });
    // A failed request is counted where it is sent.
    redis.on("error", () => undefined);
    await redis.connect();
    redis.once("close", () => (reconnections += 1));
    this.#redis?.disconnect();
    this.#redis = redis;
    roundsPerMs ??= await calibrate(redis);
  }

  async ask(work: Work): Promise<unknown> {
    const redis = this.#redis;
    if (redis === undefined) throw new Error("this client is not connected");
    if (work === "grow") return await redis.set(`chunk:${(this.#chunks += 1)}`, randomBytes(CHUNK_BYTES));
    const rounds = Math.round((roundsPerMs ?? 0) * (work === "batch" ? BATCH_MS : COMPUTE_MS));
    return await redis.eval(
      work === "commit" ? `${SPIN} return redis.call('INCR', 'commits')` : SPIN,
      0,
      rounds,
    );
  }

  /** @param phase the part of the interval by which this client's requests follow those of the first client */
  async send(work: Work, perSecond: number, phase: number): Promise<void> {
    this.#sending.abort();
    const { signal } = (this.#sending = new AbortController());
    if (perSecond === 0) return;
    const everyMs = 1_000 / perSecond;
    let dueMs = (Math.ceil(performance.now() / everyMs) + phase) * everyMs;
    while (!signal.aborted) {
      const earlyMs = dueMs - performance.now();
      if (earlyMs > 0) await delay(Math.ceil(earlyMs));
      const sentMs = performance.now();
      const hasFailed = await this.ask(work).then(
        () => false,
        () => true,
      );
      const nowMs = performance.now();
      // The first request counts from when it was sent, because a late timer is not the server's fault.
      for (let fromMs = sentMs; fromMs <= nowMs; fromMs = dueMs += everyMs)
        if (work === "commit" || work === "compute")
          samples.push({ atMs: Date.now(), tookMs: nowMs - fromMs, hasFailed });
    }
  }
}

async function follow([verb, name = "", what = "", perSecond]: string[]): Promise<object> {
  if (verb === "reconnections") return { count: reconnections };
  if (verb === "take") {
    const taken = samples;
    samples = [];
    return { samples: taken };
  }
  const client = clients.get(name) ?? new Client();
  clients.set(name, client);
  if (verb === "connect") await client.connect(what);
  else if (verb === "send")
    void client.send(what as Work, Number(perSecond), [...clients.keys()].indexOf(name) / clients.size);
  else for (let bytes = 0; bytes < Number(what) * 2 ** 20; bytes += CHUNK_BYTES) await client.ask("grow");
  return {};
}

for await (const line of createInterface({ input: process.stdin })) {
  if (line === "end") break;
  const answer = await follow(line.split(" ")).catch((error: unknown) => ({ error: messageOf(error) }));
  process.stdout.write(`${JSON.stringify(answer)}\n`);
}
process.exit(0);
