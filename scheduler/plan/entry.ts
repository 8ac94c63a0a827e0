/** Keeps the entry address on a node that is up and is not being drained. Pure functions. */

import { featuresOfAddresses, featuresOfConnectivity } from "../../proto/contract/network.ts";
import { NodeState, type Command, type Node } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import { command } from "../state/command.ts";
import { isDown } from "../state/power.ts";

const canHold = (node: Node | undefined, { connectivity }: Cluster["state"]): boolean =>
  node?.state === NodeState.READY &&
  !isDown(node) &&
  [...featuresOfAddresses({ lan: connectivity?.entry?.lan }), ...featuresOfConnectivity(connectivity)].every(
    (need) => node.info?.features.includes(need),
  );

/** A lost node answers at the address until its fence closes. Without a fence there is nothing to wait for. */
const mayStillAnswer = (node: Node | undefined): boolean =>
  node?.state === NodeState.LOST && !node.fenced && node.fenceMs > 0;

/** Returns the node to which the entry address is to go; undefined means that it stays where it is. */
export const nextEntryNode = ({ index, state }: Cluster): string | undefined => {
  const entry = state.connectivity?.entry;
  if (entry === undefined) return undefined;
  const holder = state.nodes[entry.node];
  const works = canHold(holder, state);
  if ((works && !index.draining.has(entry.node)) || mayStillAnswer(holder)) return undefined;
  const able = Object.keys(state.nodes)
    .filter((name) => canHold(state.nodes[name], state))
    .sort();
  // A cordoned node is better than none.
  return able.find((name) => state.nodes[name]?.schedulable) ?? (works ? undefined : able[0]);
};

export const planEntry = (cluster: Cluster, newId: () => string): Command[] => {
  const node = nextEntryNode(cluster);
  return node === undefined ? [] : [command("entryMoved", { node, id: newId() })];
};

export const entryWarnings = ({ state }: Cluster): string[] => {
  const entry = state.connectivity?.entry;
  if (entry === undefined || Object.values(state.nodes).some((node) => canHold(node, state))) return [];
  const { address = "", external = "" } = entry.lan ?? {};
  const why = external === "" ? "none is ready" : `none that is ready has the interface ${external}`;
  return [`no node answers at the entry address ${address}: ${why}`];
};
