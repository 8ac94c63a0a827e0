/** The containers' network: its address range and who gets which address. */

import { macOfAddress } from "../../proto/contract/network.ts";

export const PREFIX_LENGTH = 12;
export const VXLAN_ID = 4788;
/**
 * Largest packet of a container, in bytes: 1500 minus the headers of IPv4 (20), UDP (8), VXLAN (8) and
 * Ethernet (14).
 */
export const OVERLAY_MTU = 1450;

/**
 * Host numbers of containers, from 10.80.0.2 to 10.95.223.254: more than a million. 10.95.224.0/19 is
 * reserved for the nodes.
 */
export const FIRST_HOST = 2;
export const LAST_HOST = (15 << 16) + (223 << 8) + 254;
/** Number of node addresses in each /24; none ends in .0 or .255. */
const NODES_PER_OCTET = 250;
export const MAX_NODES = 32 * NODES_PER_OCTET;

const octets = (host: number): readonly [number, number, number, number] => [
  10,
  80 + (host >>> 16),
  (host >>> 8) & 255,
  host & 255,
];

export const addressOf = (host: number): string => octets(host).join(".");

export const macOf = (host: number): string => macOfAddress(addressOf(host));

/** Inverse of `addressOf`. */
export const hostOf = (address: string): number => {
  const [, second = 0, third = 0, last = 0] = address.split(".").map(Number);
  return ((second - 80) << 16) + (third << 8) + last;
};

/** Returns a node's own address on the containers' network, with the prefix length. */
export const nodeAddress = (index: number): string =>
  `10.95.${224 + Math.floor(index / NODES_PER_OCTET)}.${(index % NODES_PER_OCTET) + 1}/${PREFIX_LENGTH}`;

/**
 * Returns the first host number from `host` on whose address ends in neither .0 nor .255, which some software
 * refuses.
 */
export const usableHost = (host: number): number => {
  const low = host & 255;
  if (low === 255) return host + 2;
  return low === 0 ? host + 1 : host;
};
