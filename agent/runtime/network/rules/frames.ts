/** Matches of nftables that tell the network of a frame by its MAC addresses (proto/contract/network.ts). Pure. */

export const SENDER_PREFIX = "ether saddr & ff:ff:ff:00:00:00";
export const RECEIVER_PREFIX = "ether daddr & ff:ff:ff:00:00:00";
export const prefixOf = (mac: string): string => `${mac.slice(0, 8)}:00:00:00`;

export const isPrivateSender = "ether saddr & ff:00:00:00:00:00 == 06:00:00:00:00:00";
export const isPrivateReceiver = "ether daddr & ff:00:00:00:00:00 == 06:00:00:00:00:00";
export const isUnicast = "ether daddr & 01:00:00:00:00:00 == 00:00:00:00:00:00";
