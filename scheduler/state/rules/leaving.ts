/** Commands of nodes whose hosts go down. Leaving begins an evacuation, and its end begins the return. */

import { DEADLINE_SECONDS } from "../../../proto/contract/leaving.ts";
import type { LeavingEnded, LeavingStarted, ShutdownDrainSet } from "../../../proto/gen/godwit/v1/leaving.ts";
import type { Cluster } from "../cluster.ts";
import { isShuttingDown, leavingWord, MOVES_PER_LINK } from "../leaving.ts";
import { type ApplyContext, noSuchNode, type Outcome, reject } from "../rejection.ts";
import { drainStarted, endDrain, returnEnded, returnStarted } from "./maintenance.ts";
import { isDown, isSavingPower } from "../power.ts";

/** More moves at a time would share the host's link, and the most important container would arrive later. */
const PARALLEL = 2;

export const leavingStarted = (cluster: Cluster, started: LeavingStarted, context: ApplyContext): Outcome => {
  const { goneAtMs, id, node: name, notice, shutdown } = started;
  const node = cluster.state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  if (id === "") return reject("invalid", "the announcement has no id");
  if (notice === undefined && !isShuttingDown(started))
    return reject("invalid", "a node leaves because it shuts down, or because it has been given notice");
  const { drain, leaving } = node;
  if (leaving !== undefined) {
    leaving.goneAtMs = Math.min(leaving.goneAtMs, goneAtMs);
    if (isShuttingDown(started)) leaving.shutdown = shutdown;
    if (notice !== undefined) leaving.notice = notice;
    return undefined;
  }
  // A host that is down to save power stays cordoned, because power saving decides when it returns to service.
  const staysCordoned = isSavingPower(node) ? isDown(node) : !node.schedulable;
  if (drain?.outcome === "") endDrain(cluster, name, "cancelled", context.atMs);
  if (node.return?.outcome === "")
    returnEnded(cluster, { node: name, returnId: node.return.id, outcome: "cancelled" }, context);
  const terms = { deadlineMs: 0, parallel: PARALLEL, force: false, evacuate: true };
  drainStarted(cluster, { node: name, drainId: id, ...terms }, context);
  node.leaving = {
    ...{ id, startedAtMs: context.atMs, goneAtMs, shutdown, staysCordoned, incarnation: node.incarnation },
    ...(notice && { notice }),
  };
  cluster.index.goingDown.add(name);
  return undefined;
};

export const leavingEnded = (cluster: Cluster, ended: LeavingEnded, context: ApplyContext): Outcome => {
  const { cancelled, id, node: name } = ended;
  const node = cluster.state.nodes[name];
  if (node?.leaving?.id !== id) return reject("refused", `node ${name} is not leaving`);
  const { drain, leaving } = node;
  if (cancelled && isShuttingDown(leaving))
    return reject("refused", `node ${name} is ${leavingWord(leaving)}, which cannot be cancelled`);
  if (drain?.outcome === "") endDrain(cluster, name, "cancelled", context.atMs);
  delete node.leaving;
  cluster.index.goingDown.delete(name);
  if (leaving.staysCordoned) return undefined;
  cluster.news.freed.add(name);
  return returnStarted(
    cluster,
    { node: name, returnId: id, parallel: PARALLEL, perLink: MOVES_PER_LINK },
    context,
  );
};

export const shutdownDrainSet = ({ state }: Cluster, { deadlineSeconds }: ShutdownDrainSet): Outcome => {
  const { least, most } = DEADLINE_SECONDS;
  if (deadlineSeconds !== 0 && (deadlineSeconds < least || deadlineSeconds > most))
    return reject("invalid", `the deadline must be between ${least} s and ${most / 60} minutes`);
  state.shutdownDeadlineSeconds = deadlineSeconds;
  return undefined;
};
