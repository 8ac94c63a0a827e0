/** Lets a release put containers to sleep, and checks that today's version wakes them with their memory. */

import { deepStrictEqual, strictEqual } from "node:assert/strict";
import type { ClusterUser, ContainerRow } from "../e2e/cluster-user.ts";
import { REDIS_COMMAND } from "../e2e/cluster.ts";
import type { Command } from "./stored-data.ts";

/** The first wakes where it fell asleep, and the second is isolated, and is moved before that. */
export const SLEEPERS = ["sleeper", "walker"];
/** This is so much memory that the pager restores it. */
const VALUE_BYTES = 64 * 2 ** 20;

export async function putToSleep(released: Command): Promise<void> {
  for (const name of SLEEPERS) {
    const flags = ["--node", "n1", "--memory", "256m", ...(name === "walker" ? ["--isolated"] : [])];
    await released("run", ...flags, name, "redis", "--", ...REDIS_COMMAND);
    const fill = `head -c ${VALUE_BYTES} /dev/zero | tr '\\0' a | redis-cli -x set letters`;
    await released("exec", name, "--", "sh", "-c", `until redis-cli ping; do sleep 1; done; ${fill}`);
    await released("sleep", name);
  }
}

/** @param client A container with redis-cli, whose packets wake them. */
export async function checkWakes(user: ClusterUser, client: string): Promise<void> {
  const states = async (): Promise<string[]> =>
    (await user.json<ContainerRow[]>("ps"))
      .filter(({ name }) => SLEEPERS.includes(name))
      .map(({ node, restarts, state }) => `${state} on ${node} after ${restarts} restarts`)
      .sort();
  await user.must("move", "walker", "n3");
  deepStrictEqual(await states(), ["asleep on n1 after 0 restarts", "asleep on n3 after 0 restarts"]);
  // The letter has three bits set.
  for (const name of SLEEPERS)
    strictEqual(Number(await user.sh(client, `redis-cli -h ${name} bitcount letters`)), 3 * VALUE_BYTES);
  await user.must("wake", ...SLEEPERS);
  deepStrictEqual(await states(), ["running on n1 after 0 restarts", "running on n3 after 0 restarts"]);
}
