/** Shows a live move and a drain of a redis of 100 MB under load, and what a client noticed of them. */

import { printTable } from "../bench/table.ts";
import { RedisClient } from "./client-process.ts";
import { godwit, hostArgv, image, json, repo, say } from "./command.ts";
import type { Window } from "./redis-client.ts";

const megabytes = 100;

interface MoveResult {
  readonly from: string;
  readonly to: string;
  readonly mode: string;
  readonly state: string;
  readonly totalMs: number;
  readonly memoryBytes: number;
  readonly sentBytes: number;
  readonly blackoutMs: number;
  readonly error?: string;
}

function isUnharmed(window: Window): boolean {
  return window.connections === 1 && window.wrong === 0 && window.lost === 0 && window.requests > 0;
}

/** Resolves with whether nothing was lost. */
export async function showMoves(): Promise<boolean> {
  say("Importing the redis image and starting redis on n1 …");
  await godwit("image", "import", "redis", image);
  await godwit(
    ...["run", "--node", "n1", "--memory", "512m", "redis", "redis", "--"],
    ...["redis-server", "--bind", "0.0.0.0", "--protected-mode", "no", "--save", ""],
  );
  const { address } = await json<{ address: string }>("inspect", "redis");
  say(
    `redis has the address ${address}. A client on n3 stores ${megabytes} MB and then counts without pause …`,
  );
  await using client = new RedisClient([
    ...hostArgv("n3"),
    ...[process.execPath, `${repo}test/demo/redis-client.ts`, address],
  ]);
  await client.fill(megabytes);
  await client.mark();

  const rows: { what: string; move: MoveResult; window: Window }[] = [];
  say("Moving redis to n2 while the client counts …");
  const move = await json<MoveResult>("move", "redis", "n2");
  rows.push({ what: "move", move, window: await client.mark() });

  say("Draining n2 …");
  const drain = await json<{ moved: unknown[]; failed: unknown[]; remaining: unknown[] }>(
    "node",
    "drain",
    "n2",
  );
  const last = (await json<MoveResult[]>("migrations")).find((migration) => migration.from === "n2");
  const window = await client.mark();
  if (last !== undefined) rows.push({ what: "drain", move: last, window });
  const wrongKeys = await client.wrongKeys();

  printTable(
    rows.map(({ what, move: result, window: seen }) => ({
      "": `${what} ${result.from} → ${result.to}`,
      mode: result.mode,
      "client's pause, ms": Math.round(seen.longestMs),
      "total, s": result.totalMs / 1000,
      "memory, MiB": result.memoryBytes / 2 ** 20,
      "sent, MiB": result.sentBytes / 2 ** 20,
      requests: seen.requests,
      connection: seen.connections === 1 && seen.lost === 0 ? "kept" : "LOST",
      wrong: seen.wrong,
      lost: seen.lost,
    })),
  );
  say(
    `Keys that differ from what was stored: ${wrongKeys}. Drained: ${drain.moved.length} moved, ${drain.failed.length} failed, ${drain.remaining.length} remaining.`,
  );
  return (
    rows.length === 2 &&
    rows.every((row) => isUnharmed(row.window) && row.move.state === "finished") &&
    wrongKeys === 0 &&
    drain.failed.length === 0 &&
    drain.remaining.length === 0
  );
}
