/**
 * A published port belongs to one project, for as long as one of its containers or services names it. Earlier versions
 * let two projects publish the same port. Such a port is withheld from all but the first. Pure.
 */

import { lastHostPortOf } from "../../proto/contract/network.ts";
import { DesiredState, type WithheldPort } from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec, PublishedPort } from "../../proto/gen/godwit/v1/spec.ts";
import { portsOverlap, portText } from "../../proto/settings/check/placement.ts";
import { someOf } from "../model/quantity.ts";
import { type Cluster, nameOf } from "./cluster.ts";
import { claimKey, claimsOf, hostSide, type PortClaim, type Publisher } from "./port-claims.ts";
import { type Outcome, reject } from "./rejection.ts";
import { sameValue } from "../../shared/same-value.ts";

/** Whether some connection could be meant for either port. */
const collide = (a: PublishedPort, b: PublishedPort): boolean =>
  portsOverlap(a, b) && (a.hostAddress ?? b.hostAddress) === (b.hostAddress ?? a.hostAddress);

const isSame = (a: Publisher, b: Publisher): boolean => a.kind === b.kind && a.id === b.id;

/** A service that changes its project does not compete with itself. */
const areRivals = (a: PortClaim, b: PortClaim): boolean =>
  a.project !== b.project && collide(a.port, b.port) && !isSame(a.publisher, b.publisher);

const concerns = (withheld: WithheldPort, project: string, port: PublishedPort): boolean =>
  withheld.project === project &&
  withheld.port !== undefined &&
  withheld.port.hostAddress === port.hostAddress &&
  portsOverlap(withheld.port, port);

/** Returns the parts of a project's port or range that are not withheld from it. */
export function grantedParts(
  withheld: readonly WithheldPort[],
  project: string,
  port: PublishedPort,
): PublishedPort[] {
  const holes = withheld.flatMap((one) => (concerns(one, project, port) ? (one.port ?? []) : []));
  if (holes.length === 0) return [port];
  const parts: PublishedPort[] = [];
  let first = port.hostPort;
  const grant = (last: number): void => {
    const containerPort = port.containerPort + first - port.hostPort;
    if (first <= last) parts.push({ ...hostSide(port, first, last), containerPort });
  };
  for (const hole of holes.toSorted((a, b) => a.hostPort - b.hostPort)) {
    grant(hole.hostPort - 1);
    first = Math.max(first, lastHostPortOf(hole) + 1);
  }
  grant(lastHostPortOf(port));
  return parts;
}

/** Returns the time since which the claim has been made. A service's time does not change with its replicas. */
function claimedAtMs({ state }: Cluster, claim: PortClaim): number {
  const { id, kind } = claim.publisher;
  if (kind === "container") return state.containers[id]?.createdAtMs ?? 0;
  const { createdAtMs = 0, history = [] } = state.services[id] ?? {};
  const at = history.findIndex(({ template }) => template?.ports.some((port) => collide(port, claim.port)));
  return at > 0 ? (history[at]?.atMs ?? 0) : createdAtMs;
}

/**
 * Sorts the claims to a port, the best first. An earlier decision stands. A stopped container does not take the port
 * from one that is serving it.
 */
function ranked(cluster: Cluster, claims: readonly PortClaim[]): PortClaim[] {
  const { containers, withheldPorts } = cluster.state;
  const hasLost = ({ port, project }: PortClaim): number =>
    Number(withheldPorts?.list.some((one) => concerns(one, project, port)) ?? false);
  const isStopped = ({ publisher: { id, kind } }: PortClaim): number =>
    Number(kind === "container" && containers[id]?.desired === DesiredState.STOPPED);
  return claims.toSorted(
    (a, b) =>
      hasLost(a) - hasLost(b) ||
      isStopped(a) - isStopped(b) ||
      claimedAtMs(cluster, a) - claimedAtMs(cluster, b) ||
      (claimKey(a) < claimKey(b) ? -1 : 1),
  );
}

/** Splits the claims into groups whose ranges overlap, so that a claim is compared only with its neighbours. */
function overlapping(claims: readonly PortClaim[]): PortClaim[][] {
  const groups: PortClaim[][] = [];
  for (const protocol of ["tcp", "udp"]) {
    let last = 0;
    const own = claims.filter(({ port }) => port.protocol === protocol);
    for (const claim of own.sort((a, b) => a.port.hostPort - b.port.hostPort)) {
      if (claim.port.hostPort > last) groups.push([]);
      groups.at(-1)?.push(claim);
      last = Math.max(last, lastHostPortOf(claim.port));
    }
  }
  return groups;
}

/** Cuts the ranges wherever one begins or ends, and decides about each piece by itself. */
function decide(cluster: Cluster, group: readonly PortClaim[]): WithheldPort[] {
  const edges = [...new Set(group.flatMap(({ port }) => [port.hostPort, lastHostPortOf(port) + 1]))];
  return edges
    .sort((a, b) => a - b)
    .flatMap((first, at) => {
      const pieces = group
        .filter(({ port }) => port.hostPort <= first && first <= lastHostPortOf(port))
        .map((claim) => ({ ...claim, port: hostSide(claim.port, first, (edges[at + 1] ?? 0) - 1) }));
      const granted: PortClaim[] = [];
      const withheld = new Map<string, WithheldPort>();
      for (const claim of ranked(cluster, pieces)) {
        const { port, project } = claim;
        const owner = granted.find((one) => areRivals(one, claim))?.project;
        if (owner === undefined) granted.push(claim);
        else withheld.set(`${project} ${port.hostAddress}`, { project, port, owner });
      }
      return [...withheld].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
    });
}

/** Returns the ports that have to be withheld now. `state.withheldPorts` follows with the next `portsSettled`. */
export function portsToWithhold(cluster: Cluster): readonly WithheldPort[] {
  const { ports } = cluster.index;
  ports.examined ??= {
    keys: new Set(ports.claims.keys()),
    withheld: overlapping([...ports.claims.values()])
      .filter((group) => group.some(({ project }) => project !== group[0]?.project))
      .flatMap((group) => decide(cluster, group)),
  };
  return ports.examined.withheld;
}

export const arePortsSettled = (cluster: Cluster): boolean =>
  sameValue(portsToWithhold(cluster), cluster.state.withheldPorts?.list ?? []);

export function portsSettled(cluster: Cluster): Outcome {
  const { index, relisted, state } = cluster;
  const list = [...portsToWithhold(cluster)];
  const projects = new Set([...list, ...(state.withheldPorts?.list ?? [])].map(({ project }) => project));
  state.withheldPorts = list.length === 0 ? undefined : { list };
  index.ports.examined = undefined;
  for (const { project, publisher } of index.ports.claims.values()) {
    if (!projects.has(project)) continue;
    const ids = publisher.kind === "service" ? (index.ofService.get(publisher.id) ?? []) : [publisher.id];
    for (const id of ids) relisted.containers.add(id);
  }
  return undefined;
}

/**
 * Returns why the publisher cannot have the ports of this spec; undefined means that it can. It may always keep the
 * ports that it names already.
 * @param alongside claims that are made by the same command
 * @param advice ends the refusal
 */
export function portsCheck(
  cluster: Cluster,
  publisher: Publisher,
  spec: ContainerSpec | undefined,
  alongside: readonly PortClaim[] = [],
  advice = "publish another one",
): Outcome {
  const { claims } = cluster.index.ports;
  for (const claim of claimsOf(publisher, spec)) {
    if (claims.has(claimKey(claim))) continue;
    const isOwner = (other: PortClaim): boolean =>
      areRivals(claim, other) &&
      grantedParts(portsToWithhold(cluster), other.project, other.port).some((part) =>
        collide(part, claim.port),
      );
    const owner = claims.values().find(isOwner) ?? alongside.find((other) => areRivals(claim, other));
    if (owner === undefined) continue;
    const [first, last] = [
      Math.max(claim.port.hostPort, owner.port.hostPort),
      Math.min(lastHostPortOf(claim.port), lastHostPortOf(owner.port)),
    ];
    return reject(
      "refused",
      `port ${portText(hostSide(claim.port, first, last))} belongs to the project ${owner.project}: ${advice}`,
    );
  }
  return undefined;
}

function publisherName({ state }: Cluster, { id, kind }: Publisher): string {
  const container = kind === "container" ? state.containers[id] : undefined;
  return container === undefined ? `the service ${id}` : nameOf(container);
}

const namesOf = (cluster: Cluster, claims: readonly PortClaim[]): string =>
  someOf([...new Set(claims.map(({ publisher }) => publisherName(cluster, publisher)))].sort());

/** Says which of these ports the publisher shares with others of its project, or does not get. */
export function portNotices(
  cluster: Cluster,
  publisher: Publisher,
  spec: ContainerSpec | undefined,
  alongside: readonly PortClaim[] = [],
): string[] {
  return claimsOf(publisher, spec).flatMap(({ port, project }) => {
    const lost = portsToWithhold(cluster).find((one) => concerns(one, project, port));
    if (lost !== undefined)
      return `port ${portText(lost.port ?? port)} leads to the project ${lost.owner}, which had it first`;
    const others = [...cluster.index.ports.claims.values(), ...alongside].filter(
      (other) =>
        other.project === project && collide(other.port, port) && !isSame(other.publisher, publisher),
    );
    return others.length === 0
      ? []
      : `port ${portText(port)} is shared with ${namesOf(cluster, others)}: it leads to a node's own container, and on other nodes to the oldest one`;
  });
}

/** Returns a warning for each contested port, with the projects that may see it. */
export const portWarnings = (cluster: Cluster): { projects: string[]; text: string }[] =>
  portsToWithhold(cluster).flatMap((withheld) => {
    const { owner, port, project } = withheld;
    if (port === undefined) return [];
    const losers = [...cluster.index.ports.claims.values()].filter((one) =>
      concerns(withheld, one.project, one.port),
    );
    const effect =
      cluster.state.withheldPorts === undefined
        ? "will lead only there once all schedulers are upgraded"
        : "leads only there";
    const text = `port ${portText(port)} belongs to the project ${owner} and ${effect}, but the project ${project} publishes it too: give ${namesOf(cluster, losers)} another port`;
    return { projects: [owner, project], text };
  });
