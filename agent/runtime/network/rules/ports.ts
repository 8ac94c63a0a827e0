/** Decides where published ports lead, and writes the rules for that. Pure. */

import { isIpv4, withoutPrefix } from "../../../../shared/net/ipv4.ts";
import { MAX_PORT } from "../../../../proto/contract/limits.ts";
import { lastHostPortOf } from "../../../../proto/contract/network.ts";
import { type DesiredAllocation, Role } from "../../../../proto/gen/godwit/v1/agent.ts";
import { DesiredState } from "../../../../proto/gen/godwit/v1/log.ts";
import type { ListedContainer } from "../../../../proto/gen/godwit/v1/network.ts";
import type { Allowance, PublishedPort } from "../../../../proto/gen/godwit/v1/spec.ts";
import type { Directory } from "../../../../proto/contract/directory-reader.ts";
import { oneOf, spread } from "./table.ts";

interface Target {
  /** On the container network, without prefix length. */
  readonly address: string;
  readonly containerPort: number;
}

/** A host port or a range of them, and the containers over which its connections are spread. */
export interface Forward {
  readonly port: PublishedPort;
  readonly targets: readonly Target[];
}

export const protocolOf = ({ protocol }: PublishedPort | Allowance): string =>
  protocol === "udp" ? "udp" : "tcp";

/** Returns the match for the ports of a rule; it is empty if the rule applies to all traffic. */
export const portsOf = (rule: Allowance): string =>
  rule.port === 0
    ? ""
    : ` ${protocolOf(rule)} dport ${rule.port}${rule.lastPort > rule.port ? `-${rule.lastPort}` : ""}`;

/** Whether the container is on this host, or is about to be. Its address can be reached wherever it is. */
const isHere = ({ desired, migration, role }: DesiredAllocation): boolean => {
  if (desired !== DesiredState.RUNNING) return false;
  if (role === Role.SOURCE) return migration?.switched !== true;
  return role === Role.OWNER || role === Role.TARGET;
};

const isPort = (port: number): boolean => Number.isInteger(port) && port > 0 && port <= MAX_PORT;
const byAddress = (a: { address: string }, b: { address: string }): number =>
  a.address < b.address ? -1 : 1;

/**
 * Returns the ports of this host's own containers, which come before all others. A replica that is not healthy is
 * left out, so that its port leads to the rest of its service. So are ports that belong to another project.
 */
export const ownForwards = (allocations: readonly DesiredAllocation[], directory: Directory): Forward[] =>
  allocations
    .filter(isHere)
    .toSorted(byAddress)
    .flatMap(({ address: given, containerId, spec }) => {
      const listed = directory.containers.get(containerId);
      const address = withoutPrefix(given);
      const isReplaced = listed?.networking !== undefined && listed.service !== "" && !listed.serves;
      if (isReplaced || !isIpv4(address)) return [];
      return (listed?.hasWithheldPorts === true ? listed.ports : (spec?.ports ?? []))
        .filter(({ containerPort, hostPort }) => isPort(hostPort) && isPort(containerPort))
        .map((port) => ({ port, targets: [{ address, containerPort: port.containerPort }] }));
    });

/** Returns the healthy replicas in a fixed order, or all of them if none is healthy. */
export function servingOf(replicas: Iterable<ListedContainer>): ListedContainer[] {
  const all = [...replicas].filter(({ networking }) => networking !== undefined).sort(byAddress);
  return all.some(({ serves }) => serves) ? all.filter(({ serves }) => serves) : all;
}

const keyOf = (port: PublishedPort): string =>
  `${port.hostAddress} ${port.hostPort} ${lastHostPortOf(port)} ${protocolOf(port)}`;

/** Returns the ports of all containers. If several publish the same port, the oldest wins, together with its service. */
export function clusterForwards({ notable }: Directory): Forward[] {
  const publishers = new Map<string, { port: PublishedPort; all: ListedContainer[] }>();
  const oldestFirst = [
    ...notable.values().filter(({ networking, ports }) => networking && ports.length > 0),
  ].sort((a, b) => a.createdAtMs - b.createdAtMs || byAddress(a, b));
  for (const container of oldestFirst)
    for (const port of container.ports) {
      const known = publishers.get(keyOf(port));
      if (known === undefined) publishers.set(keyOf(port), { port, all: [container] });
      else if (container.service !== "" && container.service === known.all[0]?.service)
        known.all.push(container);
    }
  return Array.from(publishers, ([key, { all, port }]) => ({
    port,
    targets: servingOf(all).map(({ address, ports }) => ({
      address,
      containerPort: ports.find((one) => keyOf(one) === key)?.containerPort ?? 0,
    })),
  }));
}

function translationOf(port: PublishedPort, { address, containerPort }: Target): string {
  const count = lastHostPortOf(port) - port.hostPort + 1;
  if (count === 1) return `dnat to ${address}:${containerPort}`;
  if (containerPort === port.hostPort) return `dnat to ${address}`;
  const pairs = Array.from({ length: count }, (_, at) => `${port.hostPort + at} : ${containerPort + at}`);
  return `dnat to ${address} : ${protocolOf(port)} dport map ${oneOf(pairs)}`;
}

export const forwardRules = (forwards: readonly Forward[]): string[] =>
  forwards.flatMap(({ port, targets }) => {
    const { hostAddress, hostPort } = port;
    const last = lastHostPortOf(port);
    const match = [
      ...(hostAddress === undefined ? [] : [`ip daddr ${hostAddress}`]),
      `${protocolOf(port)} dport ${hostPort}${last > hostPort ? `-${last}` : ""}`,
    ];
    const actions = targets.map((target) => translationOf(port, target));
    return spread(match.join(" "), `ip saddr . ${protocolOf(port)} sport`, actions);
  });
