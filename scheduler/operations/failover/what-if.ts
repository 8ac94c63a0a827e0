/** Simulates the sudden loss of hosts on a copy of the state, with the leader's own planners. Pure. */

import { quorum, withholders } from "../../../proto/contract/vouching.ts";
import { Fate, type WhatIfResponse } from "../../../proto/gen/godwit/v1/failover.ts";
import {
  type AllocationPlaced,
  AllocationState,
  type Command,
  type Container,
  DesiredState,
  NodeState,
  State,
} from "../../../proto/gen/godwit/v1/log.ts";
import { FailoverPolicy, HealthState, RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { fenceMarginMs } from "../../model/lease.ts";
import { command } from "../../state/command.ts";
import { PlannedDisruptions } from "../../plan/disruption.ts";
import { fenced } from "../../plan/failover.ts";
import type { ObservedCluster, ObservedNodes } from "../../plan/observed-cluster.ts";
import { WaitingRoom } from "../../plan/placement/waiting-room.ts";
import { planNodes } from "../../plan/reconcile.ts";
import { planReplicas, unreplicatedData } from "../../plan/replicas.ts";
import { byName, type Cluster, nameOf } from "../../state/cluster.ts";
import { decodeFirstFormat } from "../../state/decode.ts";
import { needsItsFiles, needsItsMemory, unfencedStorage, whyItWaits } from "../../state/failover.ts";
import { volumesNeededBy } from "../../state/sharing.ts";
import { apply } from "../../state/apply.ts";
import { takeOverCheck } from "../../state/rules/volumes.ts";
import { votersOf } from "../../state/rules/voters.ts";
import { allCopiedAtMs } from "../../plan/volume-health.ts";

/** JetStream and the schedulers elect their leaders in about this time; `npm run bench -- failover` measures it. */
const ELECTIONS_MS = 11_000;
const START_MS = 1_500;
/** A guess at the time in which other containers leave a node to make room. */
const ROOM_MS = 5_000;
/** Room is made for one container of a kind in each round. */
const MOST_ROUNDS = 100;

export interface Loss {
  readonly nodes: readonly string[];
  readonly leaseMs: number;
  readonly nowMs: number;
  /** The number of schedulers, how many of them are silent already, and how many run on these nodes. */
  readonly schedulers: { readonly all: number; readonly silent: number; readonly dying: number };
}

/** Returns why the leader would fail over none of this node's containers. */
function obstacleOn(cluster: Cluster, node: string, { nodes, schedulers }: Loss): Partial<Fate> | undefined {
  const { state } = cluster;
  if (schedulers.all - schedulers.silent - schedulers.dying < quorum(schedulers.all))
    return { reason: "too few control machines would be left to decide anything" };
  if (state.failoverOff) return { reason: "failover is off", remedy: "godwit failover on" };
  if (!state.nodes[node]?.fenceMs)
    return { reason: `the fence of ${node} is not armed`, remedy: "godwit doctor" };
  const voters = votersOf(cluster).nodes;
  const left = voters.filter((one) => !nodes.includes(one) && state.nodes[one]?.state === NodeState.READY);
  if (voters.length === 0 || left.length >= withholders(voters.length)) return undefined;
  return { reason: `too few voters would be left, until "godwit node rm --is-off ${node}"` };
}

/** Returns the entries that follow once the hosts have done what this command orders. */
function sequelOf({ state }: Cluster, { command: given }: Command): Command[] {
  if (given?.$case === "migrationStarted")
    return [
      command("migrationSwitched", given.value),
      command("migrationFinished", { id: given.value.id, figures: undefined }),
    ];
  if (given?.$case !== "containerPreempted") return [];
  const ended = {
    state: AllocationState.EXITED,
    exitCode: 0,
    restarts: 0,
    message: "",
    health: HealthState.UNSPECIFIED,
  };
  const victim = state.containers[given.value.containerId];
  return [
    command("allocationObserved", { ...given.value, ...ended }),
    command(
      victim && needsItsFiles({ state }, victim) ? "containerRested" : "allocationReleased",
      given.value,
    ),
  ];
}

interface Played {
  readonly placements: Map<string, AllocationPlaced>;
  /** The nodes on which room had to be made. */
  readonly cleared: Set<string>;
  readonly notices: string[];
}

function play(copy: Cluster, { nodes }: ObservedNodes, loss: Loss): Played {
  const { leaseMs, nowMs } = loss;
  const take = (one: Command): boolean =>
    apply(copy, one, { atMs: nowMs, epoch: copy.state.epoch }) === undefined;
  const seen: ObservedCluster = {
    ...{ nodes, fresh: new Set(), migrations: new Map(), leaderSinceMs: nowMs },
    leaseUntilMs: () => nowMs + leaseMs,
    isHeard: () => true,
    fencedFromMs: () => nowMs,
    withheldFromMs: () => nowMs,
    votersKnownTo: () => 0,
  };
  let ids = 0;
  const newId = (): string => (ids += 1).toString(16).padStart(16, "0");
  const waiting = new WaitingRoom();
  // Plan once before the loss, because containers that are already waiting are placed first.
  planNodes(copy, seen, new PlannedDisruptions(copy), { newId, nowMs, waiting });
  for (const node of loss.nodes)
    take(command("nodeStateChanged", { node, state: NodeState.LOST, reason: "", silentMs: 0 }));
  for (const node of loss.nodes) if (obstacleOn(copy, node, loss) === undefined) take(fenced(node));
  const played: Played = { placements: new Map(), cleared: new Set(), notices: [] };
  for (let round = 0, isOver = false; !isOver && round < MOST_ROUNDS; round += 1) {
    // No time passes here, so the pauses between two searches for room are skipped.
    for (const kind of waiting.kinds) kind.preemptAtMs = 0;
    const taken = [
      ...planReplicas(copy, seen, nowMs),
      ...planNodes(copy, seen, new PlannedDisruptions(copy), { newId, nowMs, waiting }),
    ].filter(take);
    isOver = taken.length === 0;
    for (const one of taken) {
      const { $case, value } = one.command ?? { $case: undefined, value: undefined };
      if ($case === "allocationPlaced") played.placements.set(value.containerId, value);
      if ($case !== "migrationStarted" && $case !== "containerPreempted") continue;
      const [node, does] = "to" in value ? [value.from, `moves to ${value.to}`] : [value.node, "is stopped"];
      played.cleared.add(node);
      played.notices.push(
        `${copy.state.containers[value.containerId]?.spec?.name} ${does} to make room on ${node}`,
      );
      for (const next of sequelOf(copy, one)) take(next);
    }
  }
  return played;
}

function whyWaits(copy: Cluster, container: Container, loss: Loss): Partial<Fate> {
  const { placementFailure, service, spec } = container;
  const update = (flags: string): string =>
    service === "" ? `godwit update ${nameOf(container)} ${flags}` : "";
  const reason = whyItWaits(container);
  if (reason !== undefined) {
    if (spec?.restart === RestartPolicy.NEVER) return { reason, remedy: update("--restart-policy always") };
    return {
      reason,
      remedy:
        spec?.failover === FailoverPolicy.NEVER || needsItsMemory(container) ? update("--failover auto") : "",
    };
  }
  const storage = unfencedStorage(copy.state.nodes, container);
  if (storage !== undefined)
    return { reason: `it writes to the storage ${storage}, which is not in fencedStorage` };
  const volumes = volumesNeededBy(copy, container);
  const unreplicated = volumes[0] && unreplicatedData(copy, volumes[0]);
  if (unreplicated !== undefined) return { reason: unreplicated };
  const single = volumes.filter(({ copies }) => copies < 2).map(({ name }) => name);
  if (single.length > 0)
    return {
      reason: `there is no replica of ${single.join(", ")}`,
      remedy: single.map((name) => `godwit volume copies ${name} 2`).join("; "),
    };
  const there = volumes[0]?.replicaNode;
  if (there === "") return { reason: "no node can take its replica" };
  if (there !== undefined && loss.nodes.includes(there))
    return { reason: `its replica is on ${there}, which dies too` };
  if (there !== undefined)
    return {
      reason: takeOverCheck(copy, container, there)?.message ?? "its replica is incomplete or too old",
    };
  if (placementFailure !== "") return { reason: placementFailure };
  if (spec?.checkpointEverySeconds) return { reason: "it has no checkpoint that is on schedule" };
  return { reason: "only its host has its files", remedy: update("--checkpoint-every 1m") };
}

export function whatIf(cluster: Cluster, seen: ObservedNodes, loss: Loss): WhatIfResponse {
  const { leaseMs, nodes, nowMs, schedulers } = loss;
  const copy = decodeFirstFormat(State.encode(cluster.state).finish());
  const { cleared, notices, placements } = play(copy, seen, loss);
  const startedMs = leaseMs + fenceMarginMs(leaseMs) + START_MS + (schedulers.dying > 0 ? ELECTIONS_MS : 0);

  function fateOf(before: Container, from: string): Partial<Fate> {
    const after = copy.state.containers[before.id] ?? before;
    const to = after.allocation?.node ?? from;
    if (before.migrationId !== "") return { way: "moving" };
    if (after.desired !== DesiredState.RUNNING) return { way: "stopped", to: to === from ? "" : to };
    const obstacle = obstacleOn(copy, from, loss);
    if (obstacle !== undefined) return { way: "waits", ...obstacle };
    if (before.job !== undefined && before.spec?.failover !== FailoverPolicy.NEVER)
      return { way: "fails", reason: "the job runs it again if it has a retry left" };
    if (to === from) return { way: "waits", ...whyWaits(copy, after, loss) };
    const checkpoint = cluster.state.checkpoints[placements.get(before.id)?.checkpointId ?? ""];
    const atMs = checkpoint?.startedAtMs ?? allCopiedAtMs(cluster, seen, before);
    const afterMs = startedMs + (cleared.has(to) ? ROOM_MS : 0);
    if (atMs === 0) return { way: "image", to, afterMs };
    return { way: checkpoint ? "checkpoint" : "replica", to, afterMs, lostMs: Math.max(0, nowMs - atMs) };
  }

  const fates = nodes.flatMap((from) =>
    [...(cluster.index.onNode.get(from) ?? [])]
      .flatMap((id) => cluster.state.containers[id] ?? [])
      .filter(({ removing, retiring }) => !removing && !retiring)
      .sort(byName)
      .map((one) => Fate.create({ container: nameOf(one), from, ...fateOf(one, from) })),
  );
  return { nodes: [...nodes], fates, notices };
}
