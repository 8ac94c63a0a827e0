import { createHash, randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";

import { afterAll, beforeAll, expect, test } from "vitest";

import { BulkThreads } from "../native/bulk-threads.ts";
import { systemClock } from "./clock.ts";
import { CHUNK_BYTES } from "./frames.ts";
import { findCollect } from "./garbage.ts";
import type { StreamEnds } from "./handshake.ts";
import { NATS_WINDOW_BYTES, type NatsLineUser } from "./nats-line.ts";
import { openReceiver, type ImageReceiver } from "./receiver.ts";
import { type ImageSender, openSender } from "./sender.ts";
import type { LentLine } from "./stream-host.ts";
import { pairOfEnds } from "./testing/ends.ts";
import { accessTo, TestHost } from "./testing/host.ts";
import { LEAST_CHUNKS } from "./window-size.ts";
import { NatsServer } from "../../test/support/nats-server.ts";

let server: NatsServer;
let source: TestHost;
let target: TestHost;
let migrations = 0;
/** With two threads, chunks may be compressed in another order than they were begun in. */
const threads = new BulkThreads(2);
const never = new AbortController().signal;
const nextEnds = (): { source: StreamEnds; target: StreamEnds } => pairOfEnds(`test-${++migrations}`);

beforeAll(async () => {
  server = await NatsServer.start();
  [source, target] = [new TestHost(server.port), new TestHost(server.port)];
});
afterAll(async () => {
  for (const host of [source, target]) host[Symbol.dispose]();
  await server[Symbol.asyncDispose]();
});

/** Yields pieces of all kinds: random, text, zeros, tiny, and larger than a chunk. */
function* pieces(count: number): Generator<Buffer> {
  for (let turn = 0; turn < count; turn++) {
    if (turn % 5 === 0) yield randomBytes(300_000);
    else if (turn % 5 === 1) yield Buffer.from(`key-${turn} `.repeat(30_000));
    else if (turn % 5 === 2) yield Buffer.alloc(1_100_000);
    else if (turn % 5 === 3) yield randomBytes(turn);
    else yield Buffer.concat([randomBytes(50_000), Buffer.alloc(900_000)]);
  }
}

/** Loses one in every `every` published messages. */
class LossyHost extends TestHost {
  /** Bytes of all messages, including the lost ones. */
  bytes = 0;
  every = Infinity;
  #messages = 0;

  override lendLine(user: NatsLineUser): LentLine {
    const line = super.lendLine(user);
    const publish = (bytes: Uint8Array): void => {
      this.bytes += bytes.byteLength;
      this.#messages += 1;
      if (this.#messages % this.every !== 0) line.publish(bytes);
    };
    return { ...line, publish };
  }
}

async function digestOf(
  receiver: ImageReceiver,
  eachPiece?: (pieces: number) => Promise<void>,
): Promise<string> {
  const hash = createHash("sha256");
  let taken = 0;
  for await (const chunk of receiver.chunks()) {
    hash.update(chunk);
    await eachPiece?.(++taken);
  }
  return hash.digest("hex");
}

async function sendAll(
  options: Parameters<typeof openSender>[0],
  count: number,
  eachPiece?: (pieces: number) => Promise<void>,
): Promise<{ digest: string; sentBytes: number; rawBytes: number }> {
  const hash = createHash("sha256");
  await using sender = await openSender(options);
  let sent = 0;
  for (const piece of pieces(count)) {
    hash.update(piece);
    await sender.write(piece);
    await eachPiece?.(++sent);
  }
  await sender.finish();
  return { digest: hash.digest("hex"), sentBytes: sender.sentBytes, rawBytes: sender.rawBytes };
}

test.each([0, 4_000_000])(
  "drain returns once everything has arrived, with a limit of %d bytes a second",
  async (bytesPerSecond) => {
    const ends = nextEnds();
    await using receiver = await openReceiver({ streams: target, ends: ends.target, signal: never });
    await using sender = await openSender({
      streams: source,
      ends: ends.source,
      signal: never,
      bytesPerSecond,
      threads,
    });
    const received = digestOf(receiver);
    for (const bytes of [0, 10, 700_000, 3]) {
      await sender.write(randomBytes(bytes));
      await sender.drain();
      expect(receiver.receivedBytes).toBeGreaterThanOrEqual(sender.rawBytes);
    }
    await sender.finish();
    await received;
  },
);

test.each([0, 1, 3])(
  "a stream arrives complete and is compressed, with %i additional threads",
  async (count) => {
    const ends = nextEnds();
    await using receiver = await openReceiver({
      streams: target,
      ends: ends.target,
      signal: never,
      threads: new BulkThreads(count),
    });
    const [sent, received] = await Promise.all([
      sendAll({ streams: source, ends: ends.source, signal: never, threads: new BulkThreads(count) }, 40),
      digestOf(receiver),
    ]);
    expect(received).toBe(sent.digest);
    expect(sent.sentBytes).toBeLessThan(sent.rawBytes / 2);
    // A probe that was in flight when everything had arrived may be counted by its sender alone.
    expect(sent.sentBytes - receiver.receivedBytes).toBeLessThan(1_000);
    expect(receiver.receivedBytes).toBeLessThanOrEqual(sent.sentBytes);
  },
);

test("a stream uses small chunks if the server accepts only small messages", async () => {
  const ends = nextEnds();
  using streams = new TestHost(server.port, { nats: accessTo(server.port, { max_payload: 100_000 }) });
  await using receiver = await openReceiver({ streams: target, ends: ends.target, signal: never });
  await using sender = await openSender({ streams, ends: ends.source, signal: never, threads });
  const received = digestOf(receiver);
  const hash = createHash("sha256");
  for (let piece = 0; piece < 50; piece += 1) {
    const bytes = randomBytes(30_000);
    hash.update(bytes);
    await sender.write(bytes);
  }
  await sender.finish();
  expect(await received).toBe(hash.digest("hex"));
});

test.each([
  // The traffic is two to four times the content; resending a whole window for each loss would make it ten times.
  [7, 5],
  // If every loss were asked for twice and answered twice, the traffic in flight would double each time.
  [4, 15],
])("a network that loses one message of %i is not flooded with repeated messages", async (every, most) => {
  const ends = nextEnds();
  await using receiver = await openReceiver({ streams: target, ends: ends.target, signal: never });
  using lossy = Object.assign(new LossyHost(server.port), { every });
  await using sender = await openSender({ streams: lossy, ends: ends.source, signal: never });
  const received = digestOf(receiver);
  const hash = createHash("sha256");
  for (let round = 0; round < 2; round += 1) {
    for (let turn = 0; turn < 10; turn += 1) {
      const piece = randomBytes(1_000_000);
      hash.update(piece);
      await sender.write(piece);
    }
    await sender.drain();
  }
  await sender.finish();
  expect(await received).toBe(hash.digest("hex"));
  expect(lossy.bytes).toBeLessThan(most * sender.rawBytes);
});

test("an empty stream arrives as an empty one", async () => {
  const ends = nextEnds();
  await using receiver = await openReceiver({ streams: target, ends: ends.target, signal: never });
  const [sent, received] = await Promise.all([
    sendAll({ streams: source, ends: ends.source, signal: never }, 0),
    digestOf(receiver),
  ]);
  expect(received).toBe(sent.digest);
});

test("the sender waits for a receiver that opens later, but no longer than its idle timeout", async () => {
  const ends = nextEnds();
  const sending = sendAll({ streams: source, ends: ends.source, signal: never }, 10);
  await delay(50);
  await using receiver = await openReceiver({ streams: target, ends: ends.target, signal: never });
  expect(await digestOf(receiver)).toBe((await sending).digest);

  await expect(
    sendAll({ streams: source, ends: nextEnds().source, signal: never, idleTimeoutMs: 200 }, 40),
  ).rejects.toMatchObject({ code: "unavailable", retryable: true });
});

test("the receiver waits no longer than its idle timeout, unless the sender merely has nothing to send", async () => {
  await using lonely = await openReceiver({
    streams: target,
    ends: nextEnds().source,
    signal: never,
    idleTimeoutMs: 200,
  });
  await expect(digestOf(lonely)).rejects.toMatchObject({ code: "unavailable" });

  const ends = nextEnds();
  await using receiver = await openReceiver({
    streams: target,
    ends: ends.target,
    signal: never,
    idleTimeoutMs: 400,
  });
  const received = digestOf(receiver);
  await using sender = await openSender({
    streams: source,
    ends: ends.source,
    signal: never,
    idleTimeoutMs: 400,
  });
  await sender.write(Buffer.from("one"));
  await expect(
    Promise.race([received, new Promise((resolve) => setTimeout(resolve, 1200, "still open"))]),
  ).resolves.toBe("still open");
  await sender.finish();
  await received;
});

test("a slow consumer slows the sender down: it never holds more than the window", async () => {
  const ends = nextEnds();
  const windowBytes = LEAST_CHUNKS * CHUNK_BYTES;
  // By a clock that stands still, the link has no delay, however busy this machine is.
  const clock = { ...systemClock, nowMs: () => 0 };
  await using receiver = await openReceiver({ streams: target, ends: ends.target, signal: never });
  await using sender = await openSender({ streams: source, ends: ends.source, signal: never, clock });
  const sending = (async () => {
    for (let turn = 0; turn < 160; turn++) await sender.write(randomBytes(256 * 1024));
    await sender.finish();
  })();
  let taken = 0;
  for await (const chunk of receiver.chunks()) {
    taken += chunk.byteLength;
    await delay(10);
    // The data in between is in the sender's window, the receiver's window, and the chunk being filled.
    expect(sender.rawBytes - taken).toBeLessThanOrEqual(2 * windowBytes + CHUNK_BYTES);
  }
  await sending;
  expect(taken).toBe(160 * 256 * 1024);
});

/** Delays what it publishes, and notes how many chunks were under way at once. */
class DistantHost extends TestHost {
  static readonly DELAY_MS = 300;
  mostChunks = 0;
  #chunks = 0;

  override lendLine(user: NatsLineUser): LentLine {
    const line = super.lendLine(user);
    const publish = (bytes: Uint8Array): void => {
      const count = Number(bytes.byteLength > CHUNK_BYTES);
      this.mostChunks = Math.max(this.mostChunks, (this.#chunks += count));
      setTimeout(() => {
        this.#chunks -= count;
        line.publish(bytes);
      }, DistantHost.DELAY_MS);
    };
    return { ...line, publish };
  }
}

test("over a distance the window grows, and stays within what nats-server may have to hold", async () => {
  const ends = nextEnds();
  using distant = new DistantHost(server.port);
  await using receiver = await openReceiver({ streams: target, ends: ends.target, signal: never });
  await using sender = await openSender({ streams: distant, ends: ends.source, signal: never });
  const received = digestOf(receiver);
  const [piece, hash] = [randomBytes(CHUNK_BYTES), createHash("sha256")];
  for (let turn = 0; turn < 400; turn++) {
    hash.update(piece);
    await sender.write(piece);
  }
  await sender.finish();
  expect(await received).toBe(hash.digest("hex"));
  expect(sender.roundTripMs).toBeGreaterThan(DistantHost.DELAY_MS - 2);
  expect(distant.mostChunks).toBeGreaterThan(LEAST_CHUNKS);
  expect(distant.mostChunks * CHUNK_BYTES).toBeLessThanOrEqual(NATS_WINDOW_BYTES);
  expect([...distant.warnings, ...target.warnings]).toEqual([]);
});

test("a flushed part arrives before the rest is written", async () => {
  const ends = nextEnds();
  await using receiver = await openReceiver({ streams: target, ends: ends.target, signal: never });
  await using sender = await openSender({ streams: source, ends: ends.source, signal: never, threads });
  await sender.write(Buffer.from("first"));
  await sender.flush();
  const chunks = receiver.chunks()[Symbol.asyncIterator]();
  expect(Buffer.from((await chunks.next()).value as Uint8Array).toString()).toBe("first");
  expect(await Promise.all([chunks.next(), sender.finish()])).toMatchObject([{ done: true }, undefined]);
});

test("a stream continues after nats-server was restarted", async () => {
  const ends = nextEnds();
  await using receiver = await openReceiver({ streams: target, ends: ends.target, signal: never });
  const [sent, received] = await Promise.all([
    sendAll({ streams: source, ends: ends.source, signal: never, threads }, 60, async (pieces) => {
      if (pieces === 20) await server.restart();
    }),
    digestOf(receiver, async (pieces) => {
      if (pieces === 100) await server.restart();
    }),
  ]);
  expect(received).toBe(sent.digest);
});

test("a stream that is aborted at one end ends at the other at once, with the reason", async () => {
  const first = nextEnds();
  await using receiver = await openReceiver({ streams: target, ends: first.target, signal: never });
  await using sender = await openSender({ streams: source, ends: first.source, signal: never });
  await sender.write(Buffer.from("x"));
  sender.abort("dump failed: no such process");
  await expect(digestOf(receiver)).rejects.toMatchObject({
    code: "cancelled",
    message: expect.stringContaining("dump failed: no such process"),
  });
  await expect(sender.write(Buffer.from("y"))).rejects.toMatchObject({ code: "cancelled" });

  const second = nextEnds();
  const sending = sendAll({ streams: source, ends: second.source, signal: never }, 100);
  {
    await using leaving = await openReceiver({ streams: target, ends: second.target, signal: never });
    for await (const _ of leaving.chunks()) break;
  }
  await expect(sending).rejects.toMatchObject({
    code: "cancelled",
    message: expect.stringContaining("target"),
  });
});

test("a stream that is aborted while threads compress it ends at once", async () => {
  const ends = nextEnds();
  await using _receiver = await openReceiver({ streams: target, ends: ends.target, signal: never });
  const sender = await openSender({ streams: source, ends: ends.source, signal: never, threads });
  const text = Buffer.from("a text that takes a while ".repeat(40_000));
  const sending = sender.write(text);
  sender.abort("enough");
  text.fill(0);
  await expect(sending.then(() => sender.flush())).rejects.toThrow("enough");
  await sender[Symbol.asyncDispose]();
});

test("a stream ends at both ends when their signal aborts", async () => {
  const stop = new AbortController();
  const ends = nextEnds();
  await using receiver = await openReceiver({ streams: target, ends: ends.target, signal: stop.signal });
  const received = digestOf(receiver);
  const sending = sendAll(
    { streams: source, ends: ends.source, signal: stop.signal },
    100,
    async (pieces) => {
      if (pieces === 3) stop.abort();
    },
  );
  await expect(sending).rejects.toMatchObject({ code: "cancelled" });
  await expect(received).rejects.toMatchObject({ code: "cancelled" });
  await expect(openSender({ streams: source, ends: ends.source, signal: stop.signal })).rejects.toThrow(
    /abort/i,
  );
});

test("a closed host is `unavailable`", async () => {
  const streams = new TestHost(server.port);
  const ends = nextEnds();
  await using receiver = await openReceiver({ streams, ends: ends.target, signal: never });
  const received = digestOf(receiver);
  streams[Symbol.dispose]();
  await expect(received).rejects.toMatchObject({ code: "unavailable" });
  await expect(openReceiver({ streams, ends: ends.target, signal: never })).rejects.toMatchObject({
    code: "unavailable",
  });
});

test.each([
  ["finished", async (sender: ImageSender) => sender.finish()],
  ["aborted by its source", async (sender: ImageSender) => sender.abort("enough")],
  [
    "aborted by its target",
    async (_: ImageSender, receiver: ImageReceiver) => receiver[Symbol.asyncDispose](),
  ],
])("a stream that was %s is garbage-collected while its connection lives on", async (_, end) => {
  const ends = nextEnds();
  using streams = new TestHost(server.port);
  const collect = findCollect();
  const held = await (async () => {
    const receiver = await openReceiver({ streams, ends: ends.target, signal: never });
    const sender = await openSender({ streams, ends: ends.source, signal: never, threads });
    const received = digestOf(receiver).catch(() => undefined);
    await sender.write(Buffer.from("a text ".repeat(100_000)));
    await end(sender, receiver);
    await received;
    return [new WeakRef(sender), new WeakRef(receiver)];
  })();
  await expect
    .poll(
      () => {
        collect({ type: "major" });
        return held.map((one) => one.deref() === undefined);
      },
      { timeout: 10_000 },
    )
    .toEqual([true, true]);
});
