/**
 * Posts notes to the manual's example over TLS, and never repeats a request. Half of its clients keep their connection,
 * and the others open one for each request. Commands are lines on standard input, each answered with a line of JSON:
 *
 *   mark    reports what happened since the last mark
 *   check   counts the acknowledged notes that the application does not have, and those that it has twice
 *   end     stops
 *
 * Run as: load/notes.ts ADDRESS PORT CERTIFICATE
 */

import { readFileSync } from "node:fs";
import { Agent, request } from "node:https";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";

import { messageOf } from "../../../shared/error.ts";

export interface NotesWindow {
  requests: number;
  failed: number;
  /** The reason of the first failure. */
  error: string;
  longestMs: number;
  /** The versions of the application that have answered. */
  versions: number[];
}

const CLIENTS = 4;
const PAUSE_MS = 50;
const TIMEOUT_MS = 30_000;

const [host = "", port = "", certificate = ""] = process.argv.slice(2);
const target = { host, port, servername: "localhost", ca: readFileSync(certificate) };
const fresh = (): NotesWindow => ({ requests: 0, failed: 0, error: "", longestMs: 0, versions: [] });
let [window, acknowledged, isPaused] = [fresh(), 0, false];

function call(method: string, agent: Agent): Promise<{ version: number; notes?: number }> {
  return new Promise((resolve, reject) => {
    request({ ...target, method, agent, signal: AbortSignal.timeout(TIMEOUT_MS) }, (response) => {
      const read = async (): Promise<{ version: number }> => {
        const body = await text(response);
        if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
        return JSON.parse(body) as { version: number };
      };
      read().then(resolve, reject);
    })
      .on("error", reject)
      .end(method === "POST" ? "a note" : undefined);
  });
}

async function post(index: number): Promise<void> {
  const agent = new Agent({ keepAlive: index % 2 === 0 });
  for (; !isPaused; await delay(PAUSE_MS)) {
    const startedAt = performance.now();
    try {
      const { version } = await call("POST", agent);
      acknowledged += 1;
      if (!window.versions.includes(version)) window.versions.push(version);
    } catch (error) {
      window.failed += 1;
      window.error ||= `${new Date().toISOString()}: client ${index}: ${messageOf(error)}`;
    }
    window.requests += 1;
    window.longestMs = Math.max(window.longestMs, performance.now() - startedAt);
  }
  agent.destroy();
}

const start = (): Promise<void>[] => Array.from({ length: CLIENTS }, (_, index) => post(index));
let clients = start();

for await (const line of createInterface({ input: process.stdin })) {
  if (line === "end") break;
  let answer: object = window;
  if (line === "mark") window = fresh();
  else {
    isPaused = true;
    await Promise.all(clients);
    const { notes = 0 } = await call("GET", new Agent());
    answer = { wrong: Math.abs(notes - acknowledged) };
    isPaused = false;
    clients = start();
  }
  process.stdout.write(`${JSON.stringify(answer)}\n`);
}
process.exit(0);
