/** Addresses and names that schedulers and agents share for networks. Pure. */

import { type Addresses, type Connectivity, EncryptionStage } from "../gen/godwit/v1/network.ts";
import type { Networking, PublishedPort } from "../gen/godwit/v1/spec.ts";
import { numberOf } from "../../shared/net/ipv4.ts";
import { Feature } from "./sandbox.ts";

/** Every container and every node has an address here. */
export const CONTAINER_CIDR = "10.80.0.0/12";
/** The part of CONTAINER_CIDR that is reserved for nodes. */
export const NODE_CIDR = "10.95.224.0/19";
/** The container-network address of the entry address, on whichever node currently holds it. */
export const ENTRY_GATEWAY = "10.80.0.1";
export const SERVICE_CIDR = "10.79.0.0/16";
export const RESOLVER_ADDRESS = "169.254.53.53";
/** Configurations that were written for Docker name this address. It leads to the resolver too. */
export const DOCKER_RESOLVER_ADDRESS = "127.0.0.11";

/** Stands for the container network in Networking.networks. */
export const DEFAULT_NETWORK = "default";

const macText = (bytes: readonly number[]): string =>
  bytes.map((byte) => (byte & 255).toString(16).padStart(2, "0")).join(":");

/**
 * Returns the MAC address that belongs to an address of the container network. Its last four bytes are that
 * address, so it moves with a container, and a frame tells which node or container has sent it.
 */
export const macOfAddress = (address: string): string => {
  const number = numberOf(address);
  return macText([0x02, 0x57, number >>> 24, number >>> 16, number >>> 8, number]);
};

/**
 * Returns a container's MAC address in a private network: 06, the network's number, and the same last three bytes
 * as on the container network. All networks share one bridge and one tunnel, and are kept apart by this prefix.
 */
export const privateMacOf = (networkNumber: number, containerAddress: string): string => {
  const number = numberOf(containerAddress);
  return macText([0x06, networkNumber >>> 8, networkNumber, number >>> 16, number >>> 8, number]);
};

/** Whether the rest of its project can reach a container, which is not so if it has only private networks. */
export const isInDefaultNetwork = (networking: Networking | undefined): boolean =>
  networking === undefined ||
  networking.networks.length === 0 ||
  networking.networks.some(({ network }) => network === DEFAULT_NETWORK);

/** Entry of NodeInfo.features for a host's interface that a LAN may name. */
export const interfaceFeature = (name: string): string => `interface:${name}`;

export const featuresOfAddresses = (addresses: Partial<Addresses> | undefined): string[] => [
  ...(addresses?.lan?.external ? [interfaceFeature(addresses.lan.external)] : []),
  ...(addresses?.lan?.address6 === undefined ? [] : [Feature.lan6]),
  ...(addresses?.links?.some(({ address6 }) => address6 !== "") === true ? ["ipv6"] : []),
];

export const featuresOfConnectivity = (connectivity: Connectivity | undefined): string[] =>
  connectivity?.encryption === true ? [Feature.encryption] : [];

/** Whether hosts have WireGuard set up, for the tunnel or on trial. */
export const usesWireGuard = ({ encryption, stage }: Connectivity): boolean =>
  encryption === true || stage === EncryptionStage.TRYING || stage === EncryptionStage.SENDING;

export const lastHostPortOf = ({ hostPort, lastHostPort }: PublishedPort): number => lastHostPort ?? hostPort;

export const LOOPBACK = "127.0.0.1";
/** A loopback port is reachable only by programs that run on the nodes themselves. */
export const isLoopbackPort = ({ hostAddress }: PublishedPort): boolean => hostAddress === LOOPBACK;

/** Aliases may have underscores, because the names of compose files do. */
export const isAlias = (text: string): boolean =>
  text.length <= 253 && /^[a-z0-9_-]{1,63}(\.[a-z0-9_-]{1,63})*$/.test(text);
