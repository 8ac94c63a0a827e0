/**
 * A load generator that checks every answer. It opens the given number of TCP connections once, and sends one
 * request after the other on each. Commands are lines on standard input, and each is answered with one line of JSON:
 *
 *   mark    reports what happened since the last mark: see Window
 *   check   reads back everything that was stored, and counts the values that have changed
 *   sample  reports a sample of the requests since it was last asked
 *   end     stops
 *
 * Run as: load/main.ts http|mariadb|memcached ADDRESS PORT CONNECTIONS [PAUSE_MS]
 */

import { setTimeout as delay } from "node:timers/promises";
import { createInterface } from "node:readline";

import { RequestSample } from "../../bench/requests.ts";
import { untilListening } from "../../demo/listening.ts";
import type { Window as ClientWindow } from "../../demo/redis-client.ts";
import { Connection } from "./connection.ts";
import { HttpConversation } from "./http.ts";
import { MariadbConversation } from "./mariadb.ts";
import { MemcachedConversation } from "./memcached.ts";

/** The pause between two requests of one connection leaves the machine time for the moves. */
const [protocol = "", host = "", port = "", count = "", pauseMs = "2"] = process.argv.slice(2);
const sample = new RequestSample();
const fresh = { requests: 0, longestMs: 0, wrong: 0, lost: 0, error: "" };
let window = { ...fresh };
/** The clients here have no counter, unlike redis-client.ts. Their requests are counted instead. */
type Window = Omit<ClientWindow, "counter">;

const sentAt = new Map<number, number>();
let ended = false;

async function converse(index: number, conversation: { exchange(): Promise<string> }): Promise<void> {
  while (!ended) {
    const startedAt = performance.now();
    sentAt.set(index, startedAt);
    try {
      const wrong = await conversation.exchange();
      if (wrong !== "") window.wrong += 1;
      window.error ||= wrong;
    } catch (error) {
      window.lost += 1;
      window.error ||= `connection ${index}: ${error instanceof Error ? error.message : String(error)}`;
      return;
    } finally {
      sentAt.delete(index);
    }
    window.requests += 1;
    window.longestMs = Math.max(window.longestMs, performance.now() - startedAt);
    sample.add(performance.now() - startedAt);
    await delay(Number(pauseMs));
  }
}

await untilListening(host, Number(port));
const conversations = await Promise.all(
  Array.from({ length: Number(count) }, async (_, index) => {
    const connection = await Connection.open(host, Number(port));
    if (protocol === "mariadb") return await MariadbConversation.open(connection, index);
    return protocol === "http"
      ? new HttpConversation(connection)
      : new MemcachedConversation(connection, `load${index}`);
  }),
);
let loops = conversations.map((conversation, index) => converse(index, conversation));

function mark(): Window {
  // Include the waiting time of requests that have no answer yet.
  const longestMs = Math.max(window.longestMs, ...[...sentAt.values()].map((at) => performance.now() - at));
  const work = Math.min(...conversations.map((conversation) => conversation.work));
  const answer = { ...window, longestMs, connections: conversations.length, work };
  window = { ...fresh };
  return answer;
}

async function check(): Promise<{ wrong: number }> {
  ended = true;
  await Promise.all(loops);
  let wrong = 0;
  for (const conversation of conversations)
    if ("wrongKeys" in conversation) wrong += await conversation.wrongKeys();
  ended = false;
  loops = conversations.map((conversation, index) => converse(index, conversation));
  return { wrong };
}

for await (const line of createInterface({ input: process.stdin })) {
  if (line === "end") break;
  let answer: unknown;
  try {
    answer = line === "mark" ? mark() : line === "sample" ? sample.take() : await check();
  } catch (error) {
    answer = { error: error instanceof Error ? error.message : String(error) };
  }
  process.stdout.write(`${JSON.stringify(answer)}\n`);
}
process.exit(0);
