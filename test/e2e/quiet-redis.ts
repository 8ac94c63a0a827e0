/**
 * A client of redis that keeps one connection, never reconnects, and sends nothing by itself. Each line on standard input
 * is a command for redis, and is answered with one line of JSON. Run as: quiet-redis.ts ADDRESS
 */

import { createInterface } from "node:readline";

import { Redis } from "ioredis";

import { messageOf } from "../../shared/error.ts";
import { untilListening } from "../demo/listening.ts";

const host = process.argv[2] ?? "";
await untilListening(host, 6379);
const redis = new Redis({ host, retryStrategy: () => null, maxRetriesPerRequest: 0 });
redis.on("error", () => undefined); // the next command reports it
for await (const line of createInterface({ input: process.stdin })) {
  if (line === "end") break;
  const [command = "", ...words] = line.split(" ");
  const sentAt = performance.now();
  const answer = await redis.call(command, ...words).then(
    (reply) => ({ reply: String(reply), ms: performance.now() - sentAt }),
    (error: unknown) => ({ error: messageOf(error) }),
  );
  process.stdout.write(`${JSON.stringify(answer)}\n`);
}
process.exit(0);
