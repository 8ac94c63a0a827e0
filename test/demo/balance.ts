/** Shows how a hot host cools down with no setting but `--policy auto`, and what the clients of its servers notice. */

import { setTimeout as delay } from "node:timers/promises";

import { connect } from "../../services/client/mod.ts";
import { Clients, failuresOf, p99Of, type Sample } from "../bench/balance/clients.ts";
import { api, godwit, hostArgv, image, json, say } from "./command.ts";

export const CAPACITY = ["--cpus", "0.3", "--memory", "512m"];
const SERVERS = ["a", "b", "c", "d"];
/** Together, the servers get a fifth more requests than their host can answer. */
const REQUESTS_PER_SECOND = 22;
const LINE_MS = 5_000;
const PATIENCE_MS = 180_000;
/** The demo ends when the hosts have been cool for this many lines, without a move. */
const CALM_LINES = 2;

/** Resolves with whether nothing was lost. */
export async function showBalancing(): Promise<boolean> {
  say(`Each host has ${CAPACITY.join(" ")}. Starting four redis servers, all on n1 …`);
  await godwit("image", "import", "redis", image);
  await using clients = new Clients(hostArgv("n3"));
  for (const name of SERVERS) {
    await godwit(
      ...["run", "--node", "n1", name, "redis", "--"],
      ...["redis-server", "--bind", "0.0.0.0", "--protected-mode", "no", "--save", ""],
    );
    await clients.connect(name, (await json<{ address: string }>("inspect", name)).address);
  }
  say("Clients give them more work than n1 can do. Now: godwit balance set --policy auto\n");
  for (const name of SERVERS) await clients.send(name, "compute", REQUESTS_PER_SECOND);
  await godwit("balance", "set", "--policy", "auto");

  using cluster = await connect({ address: api });
  const samples: Sample[] = [];
  const told = new Set<string>();
  const beganMs = performance.now();
  let calm = 0;
  say(" time    n1    n2    n3   99 % of answers within");
  while (calm < CALM_LINES && performance.now() - beganMs < PATIENCE_MS) {
    await delay(LINE_MS);
    const [taken, { idleBecause, moves, nodes }] = await Promise.all([
      clients.take(),
      cluster.balanceStatus(),
    ]);
    samples.push(...taken);
    const loads = nodes
      .toSorted((a, b) => a.node.localeCompare(b.node))
      .map(({ load }) => `${(100 * load).toFixed(0)}%`.padStart(6));
    const done = moves.filter(({ id, state }) => state === "finished" && !told.has(id));
    for (const { id } of done) told.add(id);
    const news = done.map(
      ({ container, figures, to }) =>
        `moved ${container} to ${to} with a pause of ${figures?.blackoutMs.toFixed(0)} ms`,
    );
    const seconds = ((performance.now() - beganMs) / 1_000).toFixed(0).padStart(3);
    say(
      `${seconds} s${loads.join("")}${p99Of(taken).toFixed(0).padStart(7)} ms   ${news.join("; ") || (idleBecause[0] ?? "")}`,
    );
    const isCool = told.size > 0 && done.length === 0 && nodes.every(({ load }) => load < 1);
    calm = isCool && moves.every(({ endedAtMs }) => endedAtMs > 0) ? calm + 1 : 0;
  }
  const [failed, reconnections] = [failuresOf(samples), await clients.reconnections()];
  say(
    `\n${told.size} moves; ${samples.length} requests, of which ${failed} failed; ${reconnections} connections were lost.`,
  );
  if (calm < CALM_LINES) throw new Error("n1 has not cooled down; is this machine busy with other work?");
  return failed === 0 && reconnections === 0;
}
