/**
 * Opens a connection to a redis every five milliseconds, and waits on each for an answer that takes a second. Such a client
 * sends nothing that would remind a gateway of it. A line on standard input ends that, and is answered with the counts.
 *
 * Run as: waiting-clients.ts ADDRESS
 */

import { once } from "node:events";
import { connect } from "node:net";

const PATIENCE_MS = 20_000;

async function isAnswered(): Promise<boolean> {
  const socket = connect(6379, process.argv[2] ?? "");
  socket.write("BLPOP nothing 1\r\n");
  try {
    await once(socket, "data", { signal: AbortSignal.timeout(PATIENCE_MS) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}

const asked: Promise<boolean>[] = [];
const timer = setInterval(() => asked.push(isAnswered()), 5);
await once(process.stdin, "data");
clearInterval(timer);
const answered = (await Promise.all(asked)).filter(Boolean).length;
process.stdout.write(`${JSON.stringify({ answered, unanswered: asked.length - answered })}\n`);
