/** Cuts hosts of a cluster off from each other in both directions, and reconnects them. */

import { execFile } from "node:child_process";
import { promisify } from "node:util";

import { CONTROL_ADDRESS } from "../../services/dev/plan.ts";
import type { TestCluster } from "../e2e/cluster.ts";

const TABLE = "fault";
const run = promisify(execFile);

/** Blocks all traffic between the host and these addresses until the partition is disposed of. */
export async function cutOff(
  cluster: TestCluster,
  node: string,
  addresses: readonly string[],
): Promise<AsyncDisposable> {
  const set = `{ ${addresses.join(", ")} }`;
  return await filterPackets(cluster, node, `ip saddr ${set} drop`, `ip daddr ${set} drop`);
}

/** Applies one rule to the packets that reach the host and one to those that it sends, until it is disposed of. */
export async function filterPackets(
  cluster: TestCluster,
  node: string,
  incoming: string,
  outgoing: string,
): Promise<AsyncDisposable> {
  const { netns } = cluster.dev.node(node);
  const nft = async (...commands: string[]): Promise<void> => {
    await run("ip", ["netns", "exec", netns, "nft", commands.join("; ")], { timeout: 10_000 });
  };
  await nft(
    `add table ip ${TABLE}`,
    `add chain ip ${TABLE} in { type filter hook input priority -300; }`,
    `add chain ip ${TABLE} out { type filter hook output priority -300; }`,
    `add rule ip ${TABLE} in ${incoming}`,
    `add rule ip ${TABLE} out ${outgoing}`,
  );
  return { [Symbol.asyncDispose]: () => nft(`delete table ip ${TABLE}`) };
}

/**
 * Cuts the host off from nats-server, and with it from the scheduler and the other end of a migration stream.
 */
export const cutOffScheduler = (cluster: TestCluster, node: string): Promise<AsyncDisposable> =>
  cutOff(cluster, node, [CONTROL_ADDRESS]);

/** Cuts the host off from another host: traffic between containers, and any direct traffic between agents. */
export const cutOffPeer = (cluster: TestCluster, node: string, peer: string): Promise<AsyncDisposable> =>
  cutOff(cluster, node, [cluster.dev.node(peer).underlayAddress]);
