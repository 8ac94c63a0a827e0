/** Serves the tests in which machines fall silent. */

import { type TestCluster, until } from "../e2e/cluster.ts";

export async function awaitReplica(cluster: Pick<TestCluster, "json">, volume: string): Promise<void> {
  await until(`a recent replica of ${volume}`, async () => {
    const { replica } = await cluster.json<{ replica: { copiedAt: string } | null }>(
      "volume",
      "inspect",
      volume,
    );
    return Date.now() - Date.parse(replica?.copiedAt ?? "") < 5_000;
  });
}

/** Resolves when `status` no longer warns of an outage. */
export async function awaitWhole(cluster: TestCluster): Promise<void> {
  await until("the cluster to be whole", async () => {
    const { warnings } = await cluster.json<{ warnings: string[] }>("status");
    const open = warnings.filter(
      (one) => !one.includes("failed over") && /lost|silent|replica|behind|frozen|leader|nats/i.test(one),
    );
    if (open.length > 0) throw new Error(open.join("; "));
    return true;
  });
}

/** Returns the events that tell of frozen containers and lost hosts. */
export async function outagesOf(cluster: TestCluster): Promise<string[]> {
  const events = await cluster.json<{ kind: string; message: string; subject: string }[]>("events");
  return events
    .filter(({ kind }) => ["node.lost", "node.stood-still"].includes(kind))
    .map(({ kind, message, subject }) => `${kind} ${subject}: ${message}`);
}
