/**
 * One end of a plain TCP copy into fresh memory, which is the least that a move can cost. Commands are lines on
 * standard input, and each is answered with one line of JSON:
 *
 *   offer ADDRESS BYTES          sends that much to whoever connects, and answers with the port
 *   receive ADDRESS BYTES PORT   answers with the milliseconds until everything has arrived
 */

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { createInterface } from "node:readline";

/** Copies are kept, so that no later one gets memory that has been touched. */
const copies: Buffer[] = [];

/** The receiver connects, because Node reads straight into a given buffer only on such sockets. */
async function receive(host: string, port: number, bytes: number): Promise<number> {
  const copy = Buffer.allocUnsafeSlow(bytes + 1);
  copies.push(copy);
  let filled = 0;
  const beganAt = performance.now();
  const callback = (count: number): boolean => (filled += count) <= bytes;
  await once(connect({ host, port, onread: { buffer: () => copy.subarray(filled), callback } }), "close");
  if (filled !== bytes) throw new Error(`${filled} of ${bytes} bytes have arrived`);
  return performance.now() - beganAt;
}

async function offer(host: string, bytes: number): Promise<number> {
  const content = Buffer.alloc(bytes, randomBytes(1024 * 1024));
  const server = createServer((socket) => socket.end(content)).unref();
  await once(server.listen(0, host), "listening");
  return (server.address() as AddressInfo).port;
}

for await (const line of createInterface({ input: process.stdin })) {
  const [verb, host = "", bytes, port] = line.split(" ");
  const answer = verb === "offer" ? offer(host, Number(bytes)) : receive(host, Number(port), Number(bytes));
  process.stdout.write(`${await answer}\n`);
}
