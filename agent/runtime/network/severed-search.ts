/** Finds the connections of severed containers in the network namespaces of this host. */

import type { ListedContainer, SeveredContainer } from "../../../proto/gen/godwit/v1/network.ts";
import { numberOf } from "../../../shared/net/ipv4.ts";
import { addressBytes, addressBytes6 } from "../../model/addresses.ts";
import {
  type Flow,
  FlowState,
  flowsOf,
  hasOtherDestination,
  hasOtherSource,
  isLive,
} from "../../native/conntrack.ts";
import {
  Connections,
  type Endpoint,
  type TcpConnection,
  tcpConnectionsOf,
} from "../../native/tcp-connections.ts";
import { type DeadConnection, endpointOf, keyOf } from "./resets.ts";

const WAITING = Connections.open | Connections.closing | Connections.closed;

export interface Found extends DeadConnection {
  readonly containerId: string;
  /** The address and port under which the peer knows the container, if the connection is translated. */
  readonly goneKnownAs?: Endpoint;
}

/** It has an item for each flow or socket that was looked at, so that the caller can pause between them. */
export type Search = Generator<Found | undefined>;

/** Finds the ids of severed containers by their addresses. */
export class Addresses {
  /** By the addresses on the container network. */
  readonly byNumber = new Map<number, string>();
  /** By the name of a private network, if any, and the address in hexadecimal. */
  readonly #all = new Map<string, string>();
  readonly #services = new Set<string>();

  constructor(containers: readonly SeveredContainer[]) {
    for (const { address, addresses, id } of containers) {
      this.byNumber.set(numberOf(address), id);
      const add = (network: string, ipv4?: string, ipv6?: string): void => {
        if (ipv4) this.#all.set(`${network}/${addressBytes(ipv4).toString("hex")}`, id);
        if (ipv6) this.#all.set(`${network}/${addressBytes6(ipv6).toString("hex")}`, id);
      };
      add("", address);
      add("", addresses?.lan?.address, addresses?.lan?.address6);
      for (const link of addresses?.links ?? []) add(link.network, link.address, link.address6);
      if (addresses?.service) this.#services.add(addressBytes(addresses.service).toString("hex"));
    }
  }

  /** Private networks may have the same range, so only those of the client count. */
  idOf(address: Buffer, client?: ListedContainer): string | undefined {
    const networks = ["", ...(client?.addresses?.links ?? []).map(({ network }) => network)];
    return networks.map((network) => this.#all.get(`${network}/${address.toString("hex")}`)).find(Boolean);
  }

  isOfService(address: Buffer): boolean {
    return this.#services.has(address.toString("hex"));
  }
}

/**
 * Finds the connections whose gateway the namespace is. A client in a handshake repeats its segments, and needs no probe.
 * @param withReset includes flows that have seen a reset, which may have been lost on its way
 */
export function* translatedIn(path: string, { byNumber }: Addresses, withReset: boolean): Search {
  const isWanted = (state: number): boolean =>
    isLive(state) ? state >= FlowState.established : withReset && state === FlowState.reset;
  for (const flow of flowsOf(path, isWanted)) {
    const isOutgoing = byNumber.has(flow.original.from);
    const [sent, received] = isOutgoing ? [flow.original, flow.reply] : [flow.reply, flow.original];
    const containerId = byNumber.get(sent.from);
    const isTranslated = hasOtherDestination(flow) || hasOtherSource(flow);
    yield containerId === undefined || !isTranslated
      ? undefined
      : {
          ...{ containerId, isOutgoing },
          gone: endpointOf(sent.from, sent.fromPort),
          peer: endpointOf(received.from, received.fromPort),
          goneKnownAs: endpointOf(received.to, received.toPort),
          peerKnownAs: endpointOf(sent.to, sent.toPort),
        };
  }
}

/** @param client the container whose namespace it is; undefined for the host's */
export function* socketsIn(path: string, addresses: Addresses, client?: ListedContainer): Search {
  let replicas: Map<string, number> | undefined;
  const idOf = ({ own, peer }: TcpConnection): string | undefined => {
    // The host's own connections to a service are translated.
    if (client === undefined || !addresses.isOfService(peer.address))
      return addresses.idOf(peer.address, client);
    replicas ??= new Map(flowsOf(path, isLive).map(replicaOf));
    return addresses.byNumber.get(replicas.get(keyOf({ gone: peer, peer: own })) ?? 0);
  };
  for (const one of tcpConnectionsOf(path, WAITING)) {
    const containerId = idOf(one);
    // The probe meets no NAT on its way to a socket, so the direction does not matter.
    yield containerId === undefined || containerId === client?.id
      ? undefined
      : { containerId, gone: one.peer, peer: one.own, isOutgoing: false };
  }
}

/** The mark of a connection to a service is the address of its replica; see gateways.ts. */
const replicaOf = ({ mark, original: { from, fromPort, to, toPort } }: Flow): [string, number] => [
  keyOf({ gone: endpointOf(to, toPort), peer: endpointOf(from, fromPort) }),
  mark,
];
