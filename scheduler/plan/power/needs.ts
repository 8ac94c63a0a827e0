/** Decides which of the hosts that save power are needed again, and why. Pure. */

import { type Container, DesiredState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { PowerSettings } from "../../model/power-settings.ts";
import { canVouch, votersOf } from "../../state/rules/voters.ts";
import { type Cluster, nameOf } from "../../state/cluster.ts";
import { isInReserve, isSavingPower } from "../../state/power.ts";
import { viewDrain } from "../drain.ts";
import { placeOne, PlannedUse } from "../placement/choose-node.ts";
import { optionsFor } from "../placement/unplaced.ts";
import { keepsItsFiles } from "../stranded.ts";
import { freeMemoryOf } from "../wakes.ts";
import { isComing, rankOf, reserveOf, targetOf, withOpen } from "./reserve.ts";
import { type Host, isOpen, lackOf, largerFirst, looseItems, type Zone } from "./room.ts";
import type { Scene } from "./scene.ts";

/** Maps the name of each needed node to the reason. */
export type Needs = Map<string, string>;

/** With fewer voters, the loss of one would freeze all hosts during an outage of the control plane. */
export const LEAST_VOTERS = 3;
/** At most this many hosts are chosen at a time; the rest follow in the next round. */
const HOSTS_PER_ROUND = 32;
const WAITING_LOOKED_AT = 1_000;

/** Counts the hosts in service that are voters, or could be. */
export const possibleVoters = ({ state }: Cluster): number =>
  Object.values(state.nodes).filter(
    (node) =>
      node.state === NodeState.READY && !isSavingPower(node) && node.leaving === undefined && canVouch(node),
  ).length;

function waitingContainers({ cluster, nowMs, seen }: Scene): Container[] {
  const { index, state } = cluster;
  const unplaced = [...index.unplaced]
    .flatMap((id) => state.containers[id] ?? [])
    .filter(
      (one) =>
        one.desired === DesiredState.RUNNING && one.nominatedNode === "" && !keepsItsFiles(cluster, one),
    );
  const sleepers = [...index.roomless]
    .flatMap((id) => state.containers[id] ?? [])
    .filter(({ allocation }) => state.nodes[allocation?.node ?? ""]?.state === NodeState.READY);
  const drained = [...index.draining]
    .flatMap((name) => viewDrain(cluster, seen, name, { drain: state.nodes[name]?.drain, nowMs }).courses)
    .flatMap(({ container, course }) => (course.kind === "wait" && course.needsHost ? container : []));
  return [...new Set([...sleepers, ...drained, ...unplaced])].filter(({ migrationId }) => migrationId === "");
}

/** Finds hosts for containers that fit on none in service. Fills hosts that are starting before it wakes another. */
export function needsOfContainers(scene: Scene): Needs {
  const { cluster, seen } = scene;
  const needs: Needs = new Map();
  const reserve = reserveOf(cluster);
  if (reserve.length === 0) return needs;
  const [opened, planned] = [withOpen(cluster, reserve), new PlannedUse(cluster)];
  const ranks = [...Map.groupBy(reserve, ([, node]) => rankOf(node))]
    .toSorted(([a], [b]) => a - b)
    .map(([, some]) => some.map(([name]) => name));
  const find = (within: Cluster, container: Container, among?: readonly string[]): string | undefined =>
    cluster.index.unplaced.has(container.id)
      ? placeOne(within, container, optionsFor(container, { planned, seen, ...(among && { among }) }))
      : targetOf({ cluster: within, seen, planned }, container, among);
  for (const container of waitingContainers(scene).slice(0, WAITING_LOOKED_AT)) {
    if (needs.size === HOSTS_PER_ROUND) break;
    // A sleeper that wakes needs memory that is really free, also if it has no limit.
    const wakesWith = cluster.index.roomless.has(container.id)
      ? container.allocation?.asleep?.memoryBytes
      : undefined;
    const withMemory = (names: readonly string[]): readonly string[] =>
      wakesWith === undefined
        ? names
        : names.filter((name) => freeMemoryOf(cluster, seen, name) >= wakesWith);
    let node = find(
      cluster,
      container,
      wakesWith === undefined ? undefined : withMemory(Object.keys(cluster.state.nodes)),
    );
    for (const among of [[...needs.keys()], ...ranks]) node ??= find(opened, container, withMemory(among));
    if (node === undefined) continue;
    planned.add(node, container);
    if (isInReserve(cluster.state.nodes[node]) && !needs.has(node))
      needs.set(node, `${nameOf(container)} needs room`);
  }
  return needs;
}

const inTurn = (a: Host, b: Host): number =>
  rankOf(a.node) - rankOf(b.node) || largerFirst(a.capacity, b.capacity) || (a.name < b.name ? -1 : 1);

/**
 * Finds hosts for the load, the spare room and the voters.
 * @param taken hosts that are switched on anyway
 */
export function needsOfCluster(
  { cluster }: Scene,
  zones: readonly Zone[],
  settings: PowerSettings,
  taken: Needs,
): Needs {
  const needs: Needs = new Map();
  const isTaken = ({ name, node }: Host): boolean => isComing(node) || taken.has(name) || needs.has(name);
  const freeOf = (hosts: readonly Host[]): Host[] =>
    hosts.filter((host) => isInReserve(host.node) && !isTaken(host)).sort(inTurn);
  const terms = { spareHosts: settings.spareHosts, mostLoad: settings.wakeAt, growth: 1 };
  for (const zone of zones)
    for (const { name } of freeOf(zone.hosts).slice(0, HOSTS_PER_ROUND)) {
      const open = zone.hosts.filter((host) => isOpen(host) || isTaken(host));
      const lack = lackOf(zone, open, looseItems(zone, open), terms);
      if (lack === undefined) break;
      needs.set(name, lack);
    }
  if (votersOf(cluster).nodes.length === 0) return needs;
  const able = zones.flatMap(({ hosts }) => hosts).filter(({ node }) => canVouch(node));
  const missing = LEAST_VOTERS - possibleVoters(cluster) - able.filter(isTaken).length;
  for (const { name } of freeOf(able).slice(0, Math.max(0, missing)))
    needs.set(name, "too few voters are on");
  return needs;
}
