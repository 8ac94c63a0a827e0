/** Chooses the host to empty next, and the targets of its containers. Pure. */

import type { Container, PlannedMove } from "../../../proto/gen/godwit/v1/log.ts";
import { PlacementStrategy } from "../../../proto/gen/godwit/v1/spec.ts";
import type { PowerSettings } from "../../model/power-settings.ts";
import { formatPercent } from "../../model/quantity.ts";
import { canVouch, votersOf } from "../../state/rules/voters.ts";
import { type Cluster, nameOf } from "../../state/cluster.ts";
import { countByPlace, placeOf, spreadRulesOf } from "../../state/fit/spread-demand.ts";
import { type Departure, hypotheticalDrain, viewDrain } from "../drain.ts";
import { strategyOf } from "../placement/score.ts";
import { LEAST_VOTERS, possibleVoters } from "./needs.ts";
import type { Peak } from "./peaks.ts";
import {
  capacityOf,
  type Host,
  isOpen,
  lackOf,
  largerFirst,
  looseItems,
  minus,
  neededBy,
  shareOf,
  sum,
  usedBy,
  type Zone,
} from "./room.ts";
import type { Scene } from "./scene.ts";
import { whyStaysOn } from "./stays-on.ts";
import { takesReplicaRoom } from "../../state/replica-room.ts";
import { useOf } from "../../state/capacity.ts";

export interface Packing {
  /** Undefined means that every host of the zone stays on. */
  readonly choice?: { readonly node: string; readonly moves: PlannedMove[]; readonly reason: string };
  /** These say why hosts stay on. */
  readonly remarks: readonly string[];
}

/** A round plans a drain for this many of the best candidates, and for as many others in rotation. */
const HOSTS_TRIED = 8;
/**
 * A host that is back in service stays on for this many times `lowForMs`. If it was off, so do all hosts of its
 * zone; otherwise another one would be switched off in its place.
 */
const REST_TIMES = 4;

export const growthOf = ({ packTo, wakeAt }: PowerSettings): number => wakeAt / packTo;

/** Returns why these hosts would have been too few at the peak of the recent past. */
function peakLack(
  rest: readonly Host[],
  peak: Peak,
  { packTo, spareHosts }: PowerSettings,
): string | undefined {
  const load = shareOf(peak.used, capacityOf(rest));
  if (rest.length <= spareHosts) return "the others would be too few";
  if (load > packTo) return `the others would have had a load of ${formatPercent(load)} lately`;
  const surviving = rest.toSorted((a, b) => largerFirst(a.capacity, b.capacity)).slice(spareHosts);
  return shareOf(peak.needed, capacityOf(surviving)) > 1
    ? "the others would have lacked room lately"
    : undefined;
}

/** Assigns each container to the least loaded target. Those of services are left to the drain, which spreads them. */
function preferredMoves({ items }: Host, targets: readonly Host[]): PlannedMove[] {
  const places = targets.map(({ capacity, items: there, name }) => ({
    ...{ name, capacity },
    needed: neededBy(there, 1),
  }));
  return items
    .filter(({ container }) => container.service === "")
    .map((item) => ({ containerId: item.container.id, need: neededBy([item], 1) }))
    .sort((a, b) => largerFirst(a.need, b.need))
    .flatMap(({ containerId, need }) => {
      const shareAt = ({ capacity, needed }: (typeof places)[number]): number =>
        shareOf(sum([needed, need]), capacity);
      const [first] = places;
      if (first === undefined) return [];
      const best = places.reduce((a, b) => (shareAt(b) < shareAt(a) ? b : a), first);
      best.needed = sum([best.needed, need]);
      return { containerId, to: best.name };
    });
}

/**
 * Names a service that these moves would spread less well. No spread rule may come out more uneven, and a service stays
 * on enough hosts to survive the loss of the spare ones.
 */
function crowdedService(
  cluster: Cluster,
  from: string,
  departures: readonly Departure[],
  spareHosts: number,
): string | undefined {
  const { nodes } = cluster.state;
  const counted = new Map<string, Map<string, number>>();
  /** Counts one move. Returns whether it makes the spread worse, and the number of occupied places before and after. */
  const move = (container: Container, to: string, label: string) => {
    const [here = "", there = ""] = [from, to].map((name) => placeOf(name, nodes[name], label));
    const key = `${container.service} ${label}`;
    const counts = counted.get(key) ?? countByPlace(cluster, container, label);
    const add = (place: string, more: number): void =>
      void counts.set(place, (counts.get(place) ?? 0) + more);
    // The first count leaves the container itself out.
    if (!counted.has(key)) add(here, 1);
    counted.set(key, counts);
    const isWorse = here !== there && (counts.get(there) ?? 0) >= (counts.get(here) ?? 0);
    const placesBefore = [...counts.values()].filter(Boolean).length;
    add(here, -1);
    add(there, 1);
    return { isWorse, placesBefore, places: [...counts.values()].filter(Boolean).length };
  };
  return departures.find(({ container, to }) => {
    if (container.service === "") return false;
    const labels = new Set(spreadRulesOf(cluster, container).map(({ label }) => label));
    if ([...labels].some((label) => move(container, to, label).isWorse)) return true;
    if (labels.has("") || strategyOf(cluster, container) === PlacementStrategy.PACK) return false;
    const { places, placesBefore } = move(container, to, "");
    return places < Math.min(placesBefore, Math.max(2, spareHosts + 1));
  })?.container.service;
}

/** Plans the drain of a host, and returns its moves or why the host stays on. */
function tryHost(
  scene: Scene,
  zone: Zone,
  host: Host,
  targets: readonly Host[],
  settings: PowerSettings,
): PlannedMove[] | string {
  const { cluster, nowMs, seen } = scene;
  const drain = {
    ...hypotheticalDrain(false, 0, nowMs, true),
    plan: { moves: preferredMoves(host, targets) },
  };
  const view = viewDrain(cluster, seen, host.name, { drain, nowMs });
  const homeless = view.courses.find(({ course }) => course.kind === "wait" && course.needsHost);
  if (homeless !== undefined) return `no other host has room for ${nameOf(homeless.container)}`;
  const [stuck] = [...view.failed, ...view.staying, ...view.waiting, ...view.moving];
  if (stuck !== undefined) return `${stuck.container}: ${stuck.reason}`;
  const service = crowdedService(cluster, host.name, view.departures, settings.spareHosts);
  if (service !== undefined) return `the service ${service} would be spread less well`;
  for (const [to, moves] of Map.groupBy(view.departures, (one) => one.to))
    if (
      takesReplicaRoom(
        cluster,
        to,
        useOf(cluster, to),
        moves.map(({ container }) => container),
      )
    )
      return `${to} must keep room for a failover to its replicas`;
  const targetOf = new Map(view.departures.map(({ container, to }) => [container.id, to]));
  const arriving = Map.groupBy(host.items, ({ container }) => targetOf.get(container.id));
  const rest = zone.hosts
    .filter((other) => other !== host && isOpen(other))
    .map((other) => ({ ...other, items: [...other.items, ...(arriving.get(other.name) ?? [])] }));
  const hot = rest.find(
    ({ capacity, items, name }) => arriving.has(name) && shareOf(usedBy(items), capacity) > settings.wakeAt,
  );
  if (hot !== undefined) return `${hot.name} would be overloaded`;
  const terms = { spareHosts: settings.spareHosts, mostLoad: settings.packTo, growth: growthOf(settings) };
  const lack = lackOf(zone, rest, looseItems(zone, rest), terms);
  return lack === undefined
    ? Array.from(targetOf, ([containerId, to]) => ({ containerId, to }))
    : `without it, ${lack}`;
}

/** @param turn rises with each round */
export function pack(scene: Scene, zone: Zone, peak: Peak, settings: PowerSettings, turn: number): Packing {
  const { cluster, nowMs } = scene;
  const open = zone.hosts.filter(isOpen);
  const [control, voters] = [scene.controlHosts(), votersOf(cluster).nodes];
  const needsVoters = voters.length > 0 && possibleVoters(cluster) <= LEAST_VOTERS;
  const remarks: string[] = [];
  const stays = ({ name }: Host, why: string | undefined): boolean =>
    why !== undefined && remarks.push(`${name} stays on: ${why}`) > 0;
  const hasRested = ({ node: { power } }: Host): boolean =>
    !power?.id || nowMs - power.changedAtMs >= REST_TIMES * settings.lowForMs;
  const woken = open.find((host) => host.node.power?.wasDown === true && !hasRested(host));
  if (woken !== undefined)
    return { remarks: [`${woken.name} was switched on lately, so no host is emptied yet`] };
  // The emptiest host has the least to move. Voters come last, because others must take their place.
  const candidates = open
    .filter(
      (host) =>
        !stays(
          host,
          whyStaysOn(scene, host.name, host.node, control) ??
            (needsVoters && canVouch(host.node) ? `${LEAST_VOTERS} voters must stay on` : undefined) ??
            (hasRested(host)
              ? undefined
              : `its emptying was called off lately (${host.node.power?.reason || "by an operator"})`),
        ),
    )
    .map((host) => ({ host, isVoter: voters.includes(host.name), needed: neededBy(host.items, 1) }))
    .sort(
      (a, b) =>
        Number(a.isVoter) - Number(b.isVoter) ||
        largerFirst(b.needed, a.needed) ||
        a.host.items.length - b.host.items.length ||
        b.host.node.index - a.host.node.index,
    )
    .map(({ host }) => host);
  // Containers go to hosts that are likely to stay on, so that they move only once.
  const leaving = new Set<Host>();
  let capacity = capacityOf(open);
  for (const host of candidates) {
    capacity = minus(capacity, host.capacity);
    const isTooFew = open.length - leaving.size <= Math.max(LEAST_VOTERS, settings.spareHosts + 1);
    if (isTooFew || shareOf(peak.needed, capacity) > settings.packTo) break;
    leaving.add(host);
  }
  const first = (turn % Math.max(1, Math.ceil(candidates.length / HOSTS_TRIED))) * HOSTS_TRIED;
  for (const host of new Set([
    ...candidates.slice(0, HOSTS_TRIED),
    ...candidates.slice(first, first + HOSTS_TRIED),
  ])) {
    const rest = open.filter((other) => other !== host);
    const targets = rest.filter((other) => !leaving.has(other));
    const moves = peakLack(rest, peak, settings) ?? tryHost(scene, zone, host, targets, settings);
    if (typeof moves === "string") {
      stays(host, moves);
      continue;
    }
    const reason = `the other hosts can carry the load, at ${formatPercent(shareOf(peak.used, capacityOf(rest)))}`;
    return { choice: { node: host.name, moves, reason }, remarks };
  }
  return { remarks };
}
