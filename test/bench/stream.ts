/**
 * npm run bench -- stream [--megabytes 512] [--rounds 5] [--threads 0,1,3]
 *
 * Measures how fast a migration stream is when nothing else is running. One thread sends pages in 4 MiB buffers
 * through a real nats-server on the loopback to another thread, which receives and drops them. The given numbers of
 * threads compress beside the sender. Sender, receiver and nats-server share the cores here; the CPU time of the
 * sender's own thread shows how fast the stream could be with enough cores. Asserts nothing.
 */

import { randomBytes } from "node:crypto";
import { availableParallelism } from "node:os";
import { once } from "node:events";
import { parseArgs } from "node:util";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";

import type { StreamEnds } from "../../agent/stream/handshake.ts";
import { BulkThreads } from "../../agent/native/bulk-threads.ts";
import { openReceiver } from "../../agent/stream/receiver.ts";
import { openSender } from "../../agent/stream/sender.ts";
import { pairOfEnds } from "../../agent/stream/testing/ends.ts";
import { TestHost } from "../../agent/stream/testing/host.ts";
import { median } from "./statistics.ts";
import { NatsServer } from "../support/nats-server.ts";
import { printedAtEnd } from "./table.ts";

const MIB = 1024 * 1024;
const BUFFER_BYTES = 4 * MIB;
/** Number of different buffers, so that no cache can hold them. */
const BUFFERS = 16;
const never = new AbortController().signal;

interface ReceiverData {
  readonly port: number;
  readonly ends: StreamEnds;
}

const text = (seed: number): string =>
  `{"id":${seed},"name":"user-${(seed * 7919) % 100_003}","score":${Math.sqrt(seed)},"since":"2026-0${seed % 9}"}`;
function records(first: number): Buffer {
  const buffer = Buffer.alloc(BUFFER_BYTES);
  for (let at = 0, seed = first; at < BUFFER_BYTES; seed += 1) at += buffer.write(text(seed), at, "latin1");
  return buffer;
}

const CONTENTS: Readonly<Record<string, (index: number) => Buffer>> = {
  records: (index) => records(index * 100_000),
  "random bytes": () => randomBytes(BUFFER_BYTES),
};

async function receive({ port, ends }: ReceiverData): Promise<void> {
  using streams = new TestHost(port);
  await using receiver = await openReceiver({ streams, ends, signal: never });
  parentPort?.postMessage("ready");
  let bytes = 0;
  for await (const piece of receiver.chunks()) bytes += piece.byteLength;
  parentPort?.postMessage(bytes);
}

interface Stream {
  readonly port: number;
  readonly name: string;
  readonly buffers: readonly Buffer[];
  readonly megabytes: number;
  readonly threads: number;
}

/**
 * Returns the rate in MB/s, the bytes sent for each byte of content, and the rate per second of CPU time of
 * the sender's thread.
 */
async function measure({ port, name, buffers, megabytes, threads }: Stream): Promise<readonly number[]> {
  const ends = pairOfEnds(`bench-${name.replaceAll(" ", "-")}-${Math.random()}`);
  const worker = new Worker(new URL(import.meta.url), { workerData: { port, ends: ends.target } });
  using streams = new TestHost(port);
  await once(worker, "message");
  await using sender = await openSender({
    streams,
    ends: ends.source,
    signal: never,
    threads: new BulkThreads(threads),
  });
  const cpuBefore = process.threadCpuUsage();
  const beganAt = performance.now();
  for (let sent = 0, index = 0; sent < megabytes * MIB; sent += BUFFER_BYTES, index += 1)
    await sender.write(buffers[index % buffers.length] ?? Buffer.alloc(0));
  await sender.finish();
  const seconds = (performance.now() - beganAt) / 1000;
  const { user, system } = process.threadCpuUsage(cpuBefore);
  await once(worker, "exit");
  const megabytesSent = sender.rawBytes / 1e6;
  const figures = [
    megabytesSent / seconds,
    sender.sentBytes / sender.rawBytes,
    megabytesSent / ((user + system) / 1e6),
  ];
  return figures;
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      megabytes: { type: "string", default: "512" },
      rounds: { type: "string", default: "5" },
      threads: { type: "string", default: "0,1,3" },
    },
  });
  using table = printedAtEnd();
  await using server = await NatsServer.start();
  const { port } = server;
  const megabytes = Number(values.megabytes);
  for (const [name, content] of Object.entries(CONTENTS)) {
    const buffers = Array.from({ length: BUFFERS }, (_, index) => content(index));
    const kinds = values.threads.split(",").map((threads) => ({
      threads: Number(threads),
      rows: [] as (readonly number[])[],
    }));
    // Alternate between the settings, so that other load on the machine affects all of them.
    for (let round = 0; round < Number(values.rounds); round += 1)
      for (const { rows, threads } of kinds)
        rows.push(await measure({ port, name, buffers, megabytes, threads }));
    for (const { rows, threads } of kinds) {
      const of = (column: number): number => median(rows.map((row) => row[column] ?? 0));
      table.push({
        content: name,
        threads,
        "speed, MB/s": of(0),
        "sent, %": 100 * of(1),
        "sender's core, MB/s": of(2),
      });
    }
  }
  process.stdout.write(`${availableParallelism()} cores\n`);
}

await (isMainThread ? main() : receive(workerData as ReceiverData));
