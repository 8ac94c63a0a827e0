/**
 * A published port belongs to one container or service, for as long as that names it. Earlier versions let several
 * name the same port, and so does a service that takes one over. Such a port is withheld from all but the first:
 * from other projects, and then from the other publishers of its project. Pure.
 */

import { lastHostPortOf, usesWireGuard } from "../../proto/contract/network.ts";
import { PORTS } from "../../proto/contract/ports.ts";
import {
  DesiredState,
  type PortsSettled,
  type SolePorts,
  type WithheldPort,
} from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec, PublishedPort } from "../../proto/gen/godwit/v1/spec.ts";
import { portsOverlap, portText } from "../../proto/settings/check/placement.ts";
import { someOf } from "../model/quantity.ts";
import { type Cluster, nameOf } from "./cluster.ts";
import { staysStopped } from "./conditions.ts";
import { claimKey, claimsOf, hostSide, type PortClaim, type Publisher, publisherKey } from "./port-claims.ts";
import { type Outcome, reject } from "./rejection.ts";
import { sameValue } from "../../shared/same-value.ts";

/** Whether some connection could be meant for either port. */
const collide = (a: PublishedPort, b: PublishedPort): boolean =>
  portsOverlap(a, b) && (a.hostAddress ?? b.hostAddress) === (b.hostAddress ?? a.hostAddress);

const isSame = (a: Publisher, b: Publisher): boolean => a.kind === b.kind && a.id === b.id;

/** A service that changes its project does not compete with itself. */
const areRivals = (a: PortClaim, b: PortClaim): boolean =>
  a.project !== b.project && collide(a.port, b.port) && !isSame(a.publisher, b.publisher);

const areNeighbours = (a: PortClaim, b: PortClaim): boolean =>
  a.project === b.project && collide(a.port, b.port) && !isSame(a.publisher, b.publisher);

const isOfProject = ({ publisher }: WithheldPort): boolean => publisher === undefined;

const concerns = (withheld: WithheldPort, { port, project, publisher }: PortClaim): boolean =>
  withheld.project === project &&
  (isOfProject(withheld) || withheld.publisher === publisherKey(publisher)) &&
  withheld.port !== undefined &&
  withheld.port.hostAddress === port.hostAddress &&
  portsOverlap(withheld.port, port);

/** Returns the parts of a port or range that are not withheld from its publisher. */
export function grantedParts(withheld: readonly WithheldPort[], claim: PortClaim): PublishedPort[] {
  const { port } = claim;
  const holes = withheld.flatMap((one) => (concerns(one, claim) ? (one.port ?? []) : []));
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

/** The log is replayed by this rule, which knows less than `isIdle`. */
const isStopped = ({ state }: Cluster, { id, kind }: Publisher): boolean =>
  kind === "container" && state.containers[id]?.desired === DesiredState.STOPPED;

/** Whether the publisher has no container that runs, or is going to. */
const isIdle = ({ index, state }: Cluster, { id, kind }: Publisher): boolean =>
  [...(kind === "container" ? [id] : (index.ofService.get(id) ?? []))]
    .flatMap((one) => state.containers[one] ?? [])
    .every((one) => one.desired !== DesiredState.RUNNING || one.removing || staysStopped(one));

/**
 * Sorts the claims to a port, the best first. An earlier decision stands. A stopped publisher does not take the port
 * from one that is serving it.
 */
function ranked(
  cluster: Cluster,
  claims: readonly PortClaim[],
  among: "projects" | "publishers",
): PortClaim[] {
  const decided = (cluster.state.withheldPorts?.list ?? []).filter(
    (one) => isOfProject(one) === (among === "projects"),
  );
  const hasLost = (claim: PortClaim): number => Number(decided.some((one) => concerns(one, claim)));
  const rests = ({ publisher }: PortClaim): number =>
    Number((among === "projects" ? isStopped : isIdle)(cluster, publisher));
  return claims.toSorted(
    (a, b) =>
      hasLost(a) - hasLost(b) ||
      rests(a) - rests(b) ||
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
      for (const claim of ranked(cluster, pieces, "projects")) {
        const { port, project } = claim;
        const owner = granted.find((one) => areRivals(one, claim))?.project;
        if (owner === undefined) granted.push(claim);
        else withheld.set(`${project} ${port.hostAddress}`, { project, port, owner });
      }
      const owners: PortClaim[] = [];
      for (const claim of ranked(cluster, granted, "publishers")) {
        const [{ port, project }, publisher] = [claim, publisherKey(claim.publisher)];
        if (!owners.some((one) => areNeighbours(one, claim))) owners.push(claim);
        else
          withheld.set(`${project} ${port.hostAddress} ${publisher}`, {
            project,
            port,
            owner: project,
            publisher,
          });
      }
      return [...withheld].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
    });
}

const isContested = ([first, ...others]: readonly PortClaim[]): boolean =>
  first !== undefined &&
  others.some(({ project, publisher }) => project !== first.project || !isSame(publisher, first.publisher));

/** Returns the ports that have to be withheld now. `state.withheldPorts` follows with the next `portsSettled`. */
export function portsToWithhold(cluster: Cluster): readonly WithheldPort[] {
  const { ports } = cluster.index;
  ports.examined ??= {
    keys: new Set(ports.claims.keys()),
    withheld: overlapping([...ports.claims.values()])
      .filter(isContested)
      .flatMap((group) => decide(cluster, group)),
  };
  return ports.examined.withheld;
}

/** Returns the ports that are withheld after the command. */
export const withheldAfter = (cluster: Cluster, { withinProjects }: PortsSettled): WithheldPort[] =>
  portsToWithhold(cluster).filter((one) => withinProjects === true || isOfProject(one));

export const arePortsSettled = (cluster: Cluster, settled: PortsSettled): boolean =>
  sameValue(withheldAfter(cluster, settled), cluster.state.withheldPorts?.list ?? []);

export function portsSettled(cluster: Cluster, settled: PortsSettled): Outcome {
  const { index, relisted, state } = cluster;
  const list = withheldAfter(cluster, settled);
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

/** Every command that gives ports has these fields. */
export const CHECKS_PORTS = { checksPorts: true, solePorts: { yielding: [] } };

const WIREGUARD: PublishedPort = { hostPort: PORTS.wireGuard, containerPort: 0, protocol: "udp" };

/** Returns why the tunnel cannot have WireGuard's port; undefined means that it can. */
export function wireGuardPortFault({ index }: Cluster): string | undefined {
  const claim = index.ports.claims.values().find(({ port }) => portsOverlap(port, WIREGUARD));
  return claim && `the project ${claim.project} publishes UDP port ${PORTS.wireGuard}, which WireGuard needs`;
}

interface PortTerms {
  /** Undefined means that a project's publishers may share a port, as in log entries of earlier versions. */
  readonly solePorts: SolePorts | undefined;
  /** Claims that are made by the same change. */
  readonly alongside?: readonly PortClaim[];
  /** It ends the refusal. */
  readonly advice?: string;
}

/**
 * Returns why the publisher cannot have the ports of this spec; undefined means that it can. It may always keep the
 * ports that it names already.
 */
export function portsCheck(
  cluster: Cluster,
  publisher: Publisher,
  spec: ContainerSpec | undefined,
  { advice, alongside = [], solePorts }: PortTerms = CHECKS_PORTS,
): Outcome {
  const { claims } = cluster.index.ports;
  const { connectivity } = cluster.state;
  const isEncrypting = connectivity !== undefined && usesWireGuard(connectivity);
  const yields = ({ id, kind }: Publisher): boolean =>
    solePorts === undefined || (kind === "service" && solePorts.yielding.includes(id));
  for (const claim of claimsOf(publisher, spec)) {
    if (claims.has(claimKey(claim))) continue;
    if (solePorts !== undefined && isEncrypting && portsOverlap(claim.port, WIREGUARD))
      return reject(
        "refused",
        `port ${portText(WIREGUARD)} belongs to the tunnel's encryption: publish another one`,
      );
    const isOwner = (other: PortClaim): boolean => {
      const isNeighbour = areNeighbours(claim, other) && !yields(other.publisher);
      if (!isNeighbour && !areRivals(claim, other)) return false;
      const withheld = withheldAfter(cluster, { withinProjects: isNeighbour });
      return grantedParts(withheld, other).some((part) => collide(part, claim.port));
    };
    const owner =
      claims.values().find(isOwner) ??
      alongside.find((other) => areRivals(claim, other) || (solePorts && areNeighbours(claim, other)));
    if (owner === undefined) continue;
    const [first, last] = [
      Math.max(claim.port.hostPort, owner.port.hostPort),
      Math.min(lastHostPortOf(claim.port), lastHostPortOf(owner.port)),
    ];
    // The names in another project are none of the caller's business.
    const [name, remedy] =
      owner.project === claim.project
        ? [publisherName(cluster, owner.publisher), "publish another one, or take it from there first"]
        : [`the project ${owner.project}`, "publish another one"];
    return reject(
      "refused",
      `port ${portText(hostSide(claim.port, first, last))} belongs to ${name}: ${advice ?? remedy}`,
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

/** Names whoever has a withheld port. */
export function ownerName(cluster: Cluster, withheld: WithheldPort): string {
  const { owner, port } = withheld;
  if (isOfProject(withheld) || port === undefined) return `the project ${owner}`;
  const isOwner = (claim: PortClaim): boolean =>
    claim.project === owner &&
    grantedParts(portsToWithhold(cluster), claim).some((part) => collide(part, port));
  return namesOf(cluster, [...cluster.index.ports.claims.values().filter(isOwner)]);
}

/** Says which of these ports the publisher does not get. */
export const portNotices = (
  cluster: Cluster,
  publisher: Publisher,
  spec: ContainerSpec | undefined,
): string[] =>
  claimsOf(publisher, spec).flatMap((claim) => {
    const lost = portsToWithhold(cluster).find((one) => concerns(one, claim));
    return lost === undefined
      ? []
      : `port ${portText(lost.port ?? claim.port)} leads to ${ownerName(cluster, lost)}, which had it first`;
  });

/** Returns a warning for each contested port, with the projects that may see it. */
export const portWarnings = (cluster: Cluster): { projects: string[]; text: string }[] =>
  portsToWithhold(cluster).flatMap((withheld) => {
    const { owner, port, project } = withheld;
    if (port === undefined) return [];
    const losers = namesOf(cluster, [
      ...cluster.index.ports.claims.values().filter((one) => concerns(withheld, one)),
    ]);
    const effect = cluster.state.withheldPorts?.list.some((one) => sameValue(one, withheld))
      ? "leads only there"
      : "will lead only there once all schedulers are upgraded";
    const rest = isOfProject(withheld)
      ? `the project ${project} publishes it too: give ${losers} another port`
      : `${losers} publishes it too: take it from one of them`;
    const text = `port ${portText(port)} belongs to ${ownerName(cluster, withheld)} and ${effect}, but ${rest}`;
    return { projects: [...new Set([owner, project])], text };
  });
