import * as fc from "fast-check";
import { expect, test } from "vitest";

import { CHUNK_BYTES } from "./frames.ts";
import { SimulatedLink, SimulatedStream } from "./testing/simulated-link.ts";
import { LEAST_CHUNKS, MOST_CHUNKS } from "./window-size.ts";

const MIB = 2 ** 20;
const LEAST_BYTES = LEAST_CHUNKS * CHUNK_BYTES;

const linkOf = (megabits: number, roundTripMs: number): SimulatedLink =>
  new SimulatedLink(megabits * 125, roundTripMs);
const heldBy = (link: SimulatedLink): number => link.bytesPerMs * link.roundTripMs;
/** The time in which a full window comes round. */
const turnMs = (link: SimulatedLink): number => link.roundTripMs + LEAST_BYTES / link.bytesPerMs;
/** A queue holds no more than on a link without delay, and a quarter of what the link holds. */
const queueLimit = (link: SimulatedLink): number => LEAST_BYTES + heldBy(link) / 4;

/** Returns the share of the link's rate that the streams deliver in this many turns. */
function filled(link: SimulatedLink, streams: readonly SimulatedStream[], turns = 10): number {
  const consumed = (): number => streams.reduce((sum, { consumedBytes }) => sum + consumedBytes, 0);
  const [before, ms] = [consumed(), turns * turnMs(link)];
  link.run(ms);
  return (consumed() - before) / (ms * link.bytesPerMs);
}

/** Links from 10 Mbit/s to 10 Gbit/s, with up to 400 ms, that hold at most this much. */
const links = (mostBytes: number) =>
  fc
    .tuple(fc.integer({ min: 100, max: 400 }), fc.integer({ min: 1, max: 4000 }))
    .map(([exponent, tenths]) => [Math.round(10 ** (exponent / 100)), tenths / 10] as const)
    .filter((terms) => heldBy(linkOf(...terms)) <= mostBytes);

test.each([
  [1_000, 40, 2],
  [10_000, 40, 9],
  [1_000, 400, 9],
])("%i Mbit/s at %i ms are filled after %i turns", (megabits, roundTripMs, turns) => {
  const link = linkOf(megabits, roundTripMs);
  const stream = new SimulatedStream(link);
  link.run(turns * turnMs(link));
  expect(filled(link, [stream])).toBeGreaterThan(0.99);
  expect(stream.sender.roundTripMs).toBeCloseTo(roundTripMs);
});

test("a stream fills any link, also with compressed chunks or a post-copy's window, and the queue stays short", () => {
  const terms = [links(100 * MIB), fc.constantFrom(1, 2, 4), fc.constantFrom(8, LEAST_CHUNKS)] as const;
  fc.assert(
    fc.property(...terms, ([megabits, roundTripMs], ratio, leastChunks) => {
      const link = linkOf(megabits / ratio, roundTripMs);
      const stream = new SimulatedStream(link, { leastChunks });
      stream.chunkBytes = CHUNK_BYTES / ratio;
      link.run(15 * turnMs(link));
      expect(filled(link, [stream])).toBeGreaterThan(0.98);
      expect(link.mostQueuedBytes).toBeLessThanOrEqual(queueLimit(link));
    }),
  );
});

test("a link without delay, or a slow one, keeps the least window", () => {
  for (const link of [linkOf(10_000, 0.2), linkOf(1_000, 1), linkOf(10, 40), linkOf(100, 40)]) {
    const stream = new SimulatedStream(link);
    link.run(50 * turnMs(link));
    expect([stream.heldChunks, stream.receiver.capacity]).toEqual([LEAST_CHUNKS, LEAST_CHUNKS]);
  }
});

test("a window that has grown on pages of zeros does not flood a slow link with the pages after them", () => {
  const link = linkOf(100, 100);
  const stream = new SimulatedStream(link);
  stream.chunkBytes = 100;
  link.run(20 * link.roundTripMs);
  expect(stream.heldChunks).toBe(MOST_CHUNKS);
  stream.chunkBytes = CHUNK_BYTES;
  expect(filled(link, [stream])).toBeGreaterThan(0.95);
  expect(link.mostQueuedBytes).toBeLessThanOrEqual(LEAST_BYTES);
});

test("the window shrinks when the link slows down", () => {
  const link = linkOf(10_000, 40);
  const stream = new SimulatedStream(link);
  link.run(1_000);
  link.bytesPerMs /= 100;
  link.run(20_000);
  link.mostQueuedBytes = 0;
  expect(filled(link, [stream])).toBeGreaterThan(0.98);
  expect(link.mostQueuedBytes).toBeLessThanOrEqual(queueLimit(link));
});

test("the window outlasts a pause, so that a blackout's bytes leave at once", () => {
  const link = linkOf(10_000, 40);
  const stream = new SimulatedStream(link);
  link.run(1_000);
  stream.isPaused = true;
  link.run(1_000);
  stream.isPaused = false;
  stream.probe();
  link.run(link.roundTripMs + 1);
  expect((stream.sender.cursor - stream.sender.acknowledged) * CHUNK_BYTES).toBeGreaterThan(heldBy(link));
});

test("a slow consumer keeps the window small on a long, fast link", () => {
  const link = linkOf(10_000, 40);
  const stream = new SimulatedStream(link, { consumeMs: 20 });
  link.run(10_000);
  expect(stream.consumedBytes / CHUNK_BYTES).toBeGreaterThan(490);
  expect([stream.heldChunks, stream.receiver.capacity]).toEqual([LEAST_CHUNKS, LEAST_CHUNKS]);
});

test("neither a line's limit nor that of an old receiver is exceeded", () => {
  for (const [terms, bytes] of [
    [{ mostBytes: 40 * MIB }, 40 * MIB],
    [{ isReceiverOld: true }, LEAST_BYTES],
  ] as const) {
    const link = linkOf(10_000, 100);
    const stream = new SimulatedStream(link, terms);
    link.run(2_000);
    expect(filled(link, [stream], 50) * heldBy(link)).toBeLessThan(bytes * 1.02);
    expect(filled(link, [stream], 50) * heldBy(link)).toBeGreaterThan(bytes * 0.7);
  }
});

test("a stream that changes its way starts from the least window, also with what it holds", () => {
  const link = linkOf(10_000, 40);
  const { sender } = new SimulatedStream(link);
  link.run(1_000);
  sender.changedWay();
  const { acknowledged } = sender;
  for (let next = acknowledged, resend = true; next < acknowledged + 60; resend = false) {
    sender.credit({ acknowledged: next, limit: next + MOST_CHUNKS, resend, complete: false }, link.nowMs);
    while (sender.take(link.nowMs) !== undefined);
    expect(sender.cursor - next).toBeLessThanOrEqual(LEAST_CHUNKS);
    next = sender.cursor;
  }
});

test("streams that begin one after the other fill the link together, within the memory of one", () => {
  fc.assert(
    fc.property(links(60 * MIB), fc.integer({ min: 2, max: 8 }), (terms, count) => {
      const link = linkOf(...terms);
      const streams = Array.from({ length: count }, () => {
        link.run(10 * turnMs(link));
        return new SimulatedStream(link);
      });
      link.run(20 * turnMs(link));
      expect(filled(link, streams)).toBeGreaterThan(0.98);
      const extra = (chunks: (one: SimulatedStream) => number): number =>
        streams.reduce((sum, one) => sum + chunks(one) - LEAST_CHUNKS, 0);
      expect(extra((one) => one.heldChunks)).toBeLessThanOrEqual(MOST_CHUNKS);
      expect(extra((one) => one.receiver.capacity)).toBeLessThanOrEqual(MOST_CHUNKS);
      // Each takes the others' queue for distance, but no more than half a second of it.
      expect(link.mostQueuedBytes).toBeLessThanOrEqual(count * LEAST_BYTES + 1.25 * 500 * link.bytesPerMs);
    }),
    { numRuns: 50 },
  );
});
