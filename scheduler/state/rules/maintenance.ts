/** Commands of drains, evacuations, and returns of evacuated containers. */

import type {
  DrainEnded,
  DrainStarted,
  ReturnEnded,
  ReturnStarted,
} from "../../../proto/gen/godwit/v1/log.ts";
import { abortMigrationOf } from "./migrations.ts";
import type { Cluster } from "../cluster.ts";
import { settleEvacuees } from "../evacuation.ts";
import { describeLeaving } from "../leaving.ts";
import { noSuchNode, reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { PowerPhase } from "../../../proto/gen/godwit/v1/power.ts";
import { downText, isDown, isSavingPower } from "../power.ts";

/** Returns the reason for which a move is aborted when its target begins to be drained. */
export const drainAbortReason = (node: string): string => `node ${node} is being drained`;

/** Returns why a drain of the node cannot begin now; undefined means that it can. */
export const drainCheck = ({ state }: Cluster, name: string): Outcome => {
  const node = state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  if (node.leaving !== undefined) return reject("refused", describeLeaving(name, node.leaving));
  // A drain that only saves power does not block a new one, which replaces it.
  if (node.drain?.outcome === "" && !isSavingPower(node))
    return reject("refused", `node ${name} is being drained already`);
  if (node.return?.outcome === "")
    return reject(
      "refused",
      `node ${name} is getting its containers back: run "godwit node return --cancel ${name}" first`,
    );
  return undefined;
};

export const drainStarted = (cluster: Cluster, started: DrainStarted, { atMs }: ApplyContext): Outcome => {
  const node = cluster.state.nodes[started.node];
  if (node === undefined) return noSuchNode(started.node);
  if (started.drainId === "") return reject("invalid", "the drain has no id");
  const refused = drainCheck(cluster, started.node);
  if (refused !== undefined) return refused;
  stopEmptying(cluster, started.node, atMs);
  node.schedulable = false;
  cluster.altered.add(started.node);
  node.drain = {
    id: started.drainId,
    deadlineMs: started.deadlineMs,
    parallel: Math.max(1, started.parallel),
    force: started.force,
    startedAtMs: atMs,
    outcome: "",
    endedAtMs: 0,
    ...(started.plan === undefined ? {} : { plan: started.plan }),
    ...(started.perLink === undefined ? {} : { perLink: started.perLink }),
    ...(started.all ? { all: { moves: [] } } : {}),
    ...(started.evacuate === undefined ? {} : { evacuate: started.evacuate }),
    ...(started.waitConnectionsMs === undefined ? {} : { waitConnectionsMs: started.waitConnectionsMs }),
  };
  cluster.index.draining.add(started.node);
  // Some services need a replacement before their container may leave the node.
  for (const id of cluster.index.onNode.get(started.node) ?? []) {
    const service = cluster.state.containers[id]?.service ?? "";
    if (service !== "") cluster.unsettled.add(service);
  }
  // Moves to this node are aborted, because the container would have to move again. Switched moves continue.
  // Sort for determinism: a group's first move sets the reason for all, and the index's order differs after a log snapshot.
  for (const id of [...(cluster.index.arriving.get(started.node) ?? [])].sort())
    abortMigrationOf(cluster, id, drainAbortReason(started.node), atMs);
  return undefined;
};

/** Ends a drain with the given outcome. Moves that are under way continue. */
export const endDrain = (cluster: Cluster, name: string, outcome: string, atMs: number): void => {
  const drain = cluster.state.nodes[name]?.drain;
  if (drain === undefined) return;
  drain.outcome = outcome;
  drain.endedAtMs = atMs;
  delete drain.plan;
  cluster.index.draining.delete(name);
};

/** Stops emptying a node to save power. The node stays cordoned. */
export const stopEmptying = (cluster: Cluster, name: string, atMs: number): void => {
  const { drain, power } = cluster.state.nodes[name] ?? {};
  if (power?.phase !== PowerPhase.EMPTYING) return;
  Object.assign(power, { phase: PowerPhase.UNSPECIFIED, changedAtMs: atMs, reason: "", wanted: false });
  cluster.news.gained.add(name);
  if (drain?.outcome === "") endDrain(cluster, name, "cancelled", atMs);
};

export const drainEnded = (cluster: Cluster, ended: DrainEnded, { atMs }: ApplyContext): Outcome => {
  const drain = cluster.state.nodes[ended.node]?.drain;
  if (drain?.id !== ended.drainId || drain.outcome !== "")
    return reject("refused", `node ${ended.node} is not being drained`);
  if (ended.outcome === "") return reject("invalid", "a drain cannot end without an outcome");
  endDrain(cluster, ended.node, ended.outcome, atMs);
  return undefined;
};

/** Returns why a return to the node cannot begin now; undefined means that it can. */
export const returnCheck = ({ state }: Cluster, name: string): Outcome => {
  const node = state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  if (node.leaving !== undefined) return reject("refused", describeLeaving(name, node.leaving));
  if (isDown(node)) return reject("refused", downText(name));
  if (node.drain?.outcome === "")
    return reject(
      "refused",
      `node ${name} is being drained: wait for the end, or run "godwit node drain --cancel ${name}"`,
    );
  if (node.return?.outcome === "")
    return reject("refused", `node ${name} is getting its containers back already`);
  return undefined;
};

export const returnStarted = (cluster: Cluster, started: ReturnStarted, { atMs }: ApplyContext): Outcome => {
  const node = cluster.state.nodes[started.node];
  if (node === undefined) return noSuchNode(started.node);
  if (started.returnId === "") return reject("invalid", "the return has no id");
  const refused = returnCheck(cluster, started.node);
  if (refused !== undefined) return refused;
  stopEmptying(cluster, started.node, atMs);
  node.schedulable = true;
  cluster.altered.add(started.node);
  node.return = {
    id: started.returnId,
    parallel: Math.max(1, started.parallel),
    perLink: started.perLink,
    startedAtMs: atMs,
    outcome: "",
    endedAtMs: 0,
    leftAlone: [],
  };
  cluster.index.returning.add(started.node);
  return undefined;
};

export const returnEnded = (cluster: Cluster, ended: ReturnEnded, { atMs }: ApplyContext): Outcome => {
  const node = cluster.state.nodes[ended.node];
  const running = node?.return;
  if (node === undefined || running?.id !== ended.returnId || running.outcome !== "")
    return reject("refused", `node ${ended.node} is not getting containers back`);
  if (ended.outcome === "") return reject("invalid", "a return cannot end without an outcome");
  // A cancelled return may be started again, so the record of evacuated containers is kept then.
  const leftAlone = ended.outcome === "cancelled" ? [] : settleEvacuees(cluster, node, ended.node);
  Object.assign(running, { outcome: ended.outcome, endedAtMs: atMs, leftAlone });
  cluster.index.returning.delete(ended.node);
  return undefined;
};
