/**
 * The state machine: applies one command to the cluster, or rejects it without any change. Pure and deterministic.
 */

import { GodwitError } from "../../shared/error.ts";
import type { Command, LeaderElected, LogEntry } from "../../proto/gen/godwit/v1/log.ts";
import { closeOpenCalls } from "./rules/audit.ts";
import type { Cluster } from "./cluster.ts";
import { isRepeated, noteRequest } from "./requests.ts";
import { reject, type ApplyContext, type Outcome } from "./rejection.ts";
import { type Apply, COMMANDS } from "./rules/all.ts";

const leaderElected = (
  cluster: Cluster,
  { schedulerId, epoch }: LeaderElected,
  context: ApplyContext,
): Outcome => {
  const { state } = cluster;
  if (epoch !== context.epoch || epoch <= state.epoch)
    return reject("refused", `epoch ${epoch} is over: ${state.leaderId} leads with epoch ${state.epoch}`);
  state.epoch = epoch;
  state.leaderId = schedulerId;
  closeOpenCalls(cluster, context.atMs);
  return undefined;
};

/** These frequent commands cannot change the set of nodes on which a global service runs. */
const KEEPS_NODES = /^(allocation|backup|call|checkpoint|container|job|migration|service|sleep)/;

/**
 * Applies one command.
 * @throws GodwitError `corrupt` for a command that this version does not know: skipping it would let replicas
 * differ
 */
export const apply = (cluster: Cluster, given: Command, context: ApplyContext): Outcome => {
  const { command } = given;
  if (command === undefined)
    throw new GodwitError(
      "corrupt",
      "the log holds a command that this version does not know: run the version that wrote it",
    );
  if (command.$case === "leaderElected") return leaderElected(cluster, command.value, context);
  if (context.epoch !== cluster.state.epoch)
    return reject(
      "refused",
      `the leader of epoch ${context.epoch} was replaced: the current epoch is ${cluster.state.epoch}`,
    );
  if (isRepeated(cluster, given)) return undefined;
  const outcome = (COMMANDS[command.$case] as Apply<unknown>)(cluster, command.value, context);
  if (outcome === undefined) noteRequest(cluster, given);
  if (cluster.settledGlobals.size > 0 && !KEEPS_NODES.test(command.$case)) {
    for (const name of cluster.settledGlobals) cluster.unsettled.add(name);
    cluster.settledGlobals.clear();
  }
  return outcome;
};

/**
 * Applies a whole entry. The rejection of one command does not affect the others.
 * @param seen called with each command before it is applied
 */
export const applyEntry = (
  cluster: Cluster,
  entry: LogEntry,
  sequence: number,
  seen?: (command: Command) => void,
): Outcome[] => {
  const context: ApplyContext = { atMs: entry.atMs, epoch: entry.epoch };
  const outcomes = entry.commands.map((command) => {
    seen?.(command);
    return apply(cluster, command, context);
  });
  cluster.state.lastSequence = sequence;
  return outcomes;
};
