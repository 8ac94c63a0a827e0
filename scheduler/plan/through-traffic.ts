/** Finds what goes through a node even when it has no containers, and says how long a drain waits for it. */

import type { Drain } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import { nextEntryNode } from "./entry.ts";
import type { NodeSeen } from "./node-seen.ts";
import type { ObservedNodes } from "./observed-cluster.ts";

const WAIT_CONNECTIONS_MS = 30_000;
const WAIT_ENTRY_MS = 60_000;

const isHandingOver = (cluster: Cluster, seen: ObservedNodes, node: string): boolean => {
  const entry = cluster.state.connectivity?.entry;
  if (entry?.node === node) return nextEntryNode(cluster) !== undefined;
  return entry?.previousNode === node && seen.nodes.get(entry.node)?.report.entryId !== entry.id;
};

/** Connections that began on the empty node are not waited for: the clients of a busy server would never stop coming. */
const hasEarlierConnections = (seen: NodeSeen | undefined, emptyAtMs: number): boolean =>
  seen?.report.translated !== undefined && (seen.translatedSinceMs ?? 0) <= emptyAtMs;

/** `emptyAtMs` is when the last container has left the node, or when the drain began. */
export const waitsForTraffic = (
  cluster: Cluster,
  seen: ObservedNodes,
  node: string,
  { waitConnectionsMs = WAIT_CONNECTIONS_MS }: Drain,
  { emptyAtMs, nowMs }: { readonly emptyAtMs: number; readonly nowMs: number },
): boolean =>
  (nowMs - emptyAtMs < WAIT_ENTRY_MS && isHandingOver(cluster, seen, node)) ||
  (nowMs - emptyAtMs < waitConnectionsMs && hasEarlierConnections(seen.nodes.get(node), emptyAtMs));

/** Says what would be cut off if the node were switched off now. */
export const trafficNotices = (cluster: Cluster, seen: ObservedNodes, node: string): string[] => {
  const notices: string[] = [];
  const { count = 0, examples = [] } = seen.nodes.get(node)?.report.translated ?? {};
  if (count > 0) {
    const which = `${examples.join(", ")}${count > examples.length ? ", …" : ""}`;
    const subject = count === 1 ? "1 connection goes" : `${count} connections go`;
    notices.push(`${subject} through ${node}, and would end if it were switched off: ${which}`);
  }
  const entry = cluster.state.connectivity?.entry;
  if (entry?.node === node || isHandingOver(cluster, seen, node))
    notices.push(
      `${node} holds the entry address ${entry?.lan?.address ?? ""}, until another node has taken it over`,
    );
  return notices;
};
