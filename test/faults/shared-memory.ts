/** Causes faults in moves of a container that checks its shared memory all the time. */

import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { until } from "../e2e/cluster.ts";
import { SHARER } from "../e2e/workload-program.ts";
import { signal, whole } from "./faults.ts";
import { GUEST, Guest } from "./guests.ts";
import { heldAt, type Outcome } from "./held-at.ts";
import { movers } from "./host-view.ts";
import type { Laboratory } from "./laboratory.ts";
import type { Point } from "./points.ts";

export const killAgentAfter = (laboratory: Laboratory, { name, side }: Point): Promise<Outcome> => {
  const node = side === "source" ? "n1" : "n2";
  return moveSharer(laboratory, node, name, (agent) => {
    signal(agent, "SIGKILL");
    laboratory.agentDied(node);
  });
};

/** Kills the program that copies shared memory on one of the hosts, right before the freeze. */
export const killCopier = (laboratory: Laboratory, node: "n1" | "n2"): Promise<Outcome> =>
  moveSharer(laboratory, "n1", "step settle", (_, id) => {
    const copier = movers(laboratory.cluster, node, id).find(({ command }) =>
      command.includes("godwit-segments"),
    );
    if (copier === undefined) throw new Error(`nothing copies shared memory on ${node}`);
    signal(copier.pid, "SIGKILL");
  });

async function moveSharer(
  laboratory: Laboratory,
  node: string,
  point: string,
  inflict: (agent: number, containerId: string) => void,
): Promise<Outcome> {
  const { cluster } = laboratory;
  await cluster.importImages("python");
  await cluster.must(
    "run",
    "--node",
    "n1",
    "--restart",
    "never",
    "--memory",
    "256m",
    GUEST,
    "python",
    "--",
    "python3",
    "-c",
    SHARER,
  );
  try {
    const { id } = await cluster.container(GUEST);
    const guest = new Guest(laboratory, id);
    await until("the container to count", () => guest.numbers("n1").length > 3);
    const migration = await heldAt(laboratory, node, point, "after", async (held) => {
      const started = await cluster.startMove(GUEST, "n2", MigrationMode.AUTO, 0, { verify: true });
      inflict(await held(), id);
      return started.id;
    });
    await whole(laboratory);
    const { state, error } = await laboratory.ended(migration);
    return await guest.goesOn(state, error);
  } finally {
    await cluster.must("rm", "-f", GUEST);
  }
}
