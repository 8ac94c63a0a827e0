/** Compares the whole move of a redis with 1 GB, there and back, with a plain TCP copy of as much into fresh memory. */

import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";

import type { MoveRow, TestCluster } from "../e2e/cluster.ts";
import { LineProcess } from "./line-process.ts";
import { LoadClient } from "./load-client.ts";
import { loadArgv } from "./place.ts";
import { median } from "./statistics.ts";
import { printedAtEnd } from "./table.ts";

const MEGABYTES = 1024;
/** Each measurement begins this long after the last, when that one's memory has been filled in or freed. */
const SETTLE_MS = 3_000;

/** Returns how long a plain TCP copy takes from n1 into fresh memory on n2. */
export async function copyMs(cluster: TestCluster, bytes: number): Promise<number> {
  const script = fileURLToPath(new URL("tcp-copy.ts", import.meta.url));
  await using ends = new AsyncDisposableStack();
  const endOn = (node: string): LineProcess =>
    ends.adopt(new LineProcess("the TCP copy", cluster.scriptArgv(node, script)), (end) => end.end(""));
  const [sender, receiver] = [endOn("n1"), endOn("n2")];
  const what = `${cluster.dev.node("n1").underlayAddress} ${bytes}`;
  const port = Number(await sender.ask(`offer ${what}`));
  return Number(await receiver.ask(`receive ${what} ${port}`));
}

/** Moves a new redis from n1 to n2 and back, and copies as many bytes as it has. Returns the times of all three. */
async function measure(cluster: TestCluster, way: Way): Promise<readonly number[]> {
  await cluster.must(
    ..."run --node n1 --memory 3g whole redis -- redis-server --protected-mode no --save".split(" "),
    "",
  );
  const moves: MoveRow[] = [];
  {
    const { address } = await cluster.container("whole");
    await using client = new LoadClient(loadArgv(cluster.dev.dataDir, "n3", address));
    await client.fill(MEGABYTES);
  }
  for (const node of ["n2", "n1"]) {
    await delay(SETTLE_MS);
    moves.push(await cluster.json<MoveRow>("move", "whole", node));
  }
  await delay(SETTLE_MS);
  const copied = await copyMs(cluster, moves[0]?.memoryBytes ?? 0);
  await cluster.must("rm", "-f", "whole");
  for (const move of moves) assert.equal(move.way, way);
  return [copied, ...moves.map(({ totalMs }) => totalMs)];
}

type Way = "nats" | "direct";

/** Prints the medians of `times` measurements for each way. The cluster needs the nodes n1 to n3 and the image "redis". */
export async function printWholeMoves(cluster: TestCluster, times = 3): Promise<void> {
  // A host's first container would wait for the image.
  await cluster.must(..."run --node n2 --stop-signal KILL whole redis -- sleep 999".split(" "));
  await cluster.must("rm", "-f", "whole");
  const found = new Map<Way, (readonly number[])[]>();
  for (const way of ["direct", "nats"] as const) {
    await cluster.must("direct-moves", way === "direct" ? "on" : "off");
    const rows = [];
    for (let at = 0; at < times; at += 1) rows.push(await measure(cluster, way));
    found.set(way, rows);
  }
  const plainMs = median([...found.values()].flat().map(([ms = NaN]) => ms));
  using table = printedAtEnd();
  const add = (name: string, ms: number): void =>
    void table.push({ "redis, 1 GB": name, "whole move, s": ms / 1000, "times the TCP copy": ms / plainMs });
  add("plain TCP copy into fresh memory", plainMs);
  for (const [way, rows] of found) {
    const name = way === "nats" ? "over NATS" : "direct";
    add(`${name}, there`, median(rows.map(([, ms = NaN]) => ms)));
    add(`${name}, back`, median(rows.map(([, , ms = NaN]) => ms)));
  }
}
