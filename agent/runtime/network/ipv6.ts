/** Helps with IPv6 on a host, whose kernel may have been started with ipv6.disable=1. */

import { existsSync } from "node:fs";

export const HAS_IPV6 = existsSync("/proc/net/if_inet6");

/** Arguments of `ip link set` that suppress the link-local address. Without IPv6, the kernel would refuse them. */
export const NO_LINK_LOCAL = HAS_IPV6 ? "addrgenmode none" : "";

/** Returns the address at which a node is the IPv6 router of its containers. It is unique, because all share one link. */
export const routerOf = (nodeAddress: string): string => `fe80::${nodeAddress}`;
