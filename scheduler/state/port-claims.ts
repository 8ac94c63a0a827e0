/** The index of the ports that containers and services publish, whether they run or not. */

import { lastHostPortOf } from "../../proto/contract/network.ts";
import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import type { WithheldPort } from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec, PublishedPort } from "../../proto/gen/godwit/v1/spec.ts";

/** A service, together with its replicas, or a container without a service. */
export interface Publisher {
  readonly kind: "container" | "service";
  /** The container's id or the service's name. */
  readonly id: string;
}

/** Returns the publisher as `WithheldPort` names it. */
export const publisherKey = ({ id, kind }: Publisher): string => `${kind} ${id}`;

export interface PortClaim {
  readonly publisher: Publisher;
  readonly project: string;
  /** Only the host's side is set. */
  readonly port: PublishedPort;
}

export interface PortIndex {
  /** By `claimKey`, each with the number of containers and templates that make it. */
  readonly claims: Map<string, PortClaim & { count: number }>;
  /** The keys of the claims that were last examined, and the result. Undefined means that it is out of date. */
  examined: { readonly keys: ReadonlySet<string>; readonly withheld: readonly WithheldPort[] } | undefined;
}

export const hostSide = (
  { hostAddress, protocol }: PublishedPort,
  first: number,
  last: number,
): PublishedPort => ({
  hostPort: first,
  containerPort: 0,
  protocol: protocol === "udp" ? "udp" : "tcp",
  lastHostPort: last > first ? last : undefined,
  hostAddress,
});

export const claimsOf = (publisher: Publisher, spec: ContainerSpec | undefined): PortClaim[] =>
  (spec?.ports ?? []).map((port) => ({
    publisher,
    project: spec?.project || DEFAULT_PROJECT,
    port: hostSide(port, port.hostPort, lastHostPortOf(port)),
  }));

export const claimKey = ({ port, project, publisher }: PortClaim): string =>
  [
    publisher.kind,
    publisher.id,
    project,
    port.protocol,
    port.hostAddress,
    port.hostPort,
    port.lastHostPort,
  ].join();

/** Call this when a container has begun or ceased to run, which decides who gets a contested port. */
export function reexamine(index: PortIndex): void {
  if (index.examined?.withheld.length !== 0) index.examined = undefined;
}

/** Adds the ports of a container or template to the index, or removes them from it. */
export function countClaims(index: PortIndex, publisher: Publisher, spec: ContainerSpec, sign: 1 | -1): void {
  for (const claim of claimsOf(publisher, spec)) {
    const key = claimKey(claim);
    const count = (index.claims.get(key)?.count ?? 0) + sign;
    if (count === 0) index.claims.delete(key);
    else index.claims.set(key, { ...claim, count });
    // Invalidate the cached result, unless no port is contested and this claim was already examined.
    if (index.examined?.withheld.length !== 0 || !index.examined.keys.has(key)) index.examined = undefined;
  }
}
