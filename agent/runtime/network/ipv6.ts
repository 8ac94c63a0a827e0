/** Helps with IPv6 on a host, whose kernel may have been started with ipv6.disable=1. */

import { existsSync } from "node:fs";

export const HAS_IPV6 = existsSync("/proc/net/if_inet6");

/** These words of `ip link set` keep an interface from giving itself an address. Without IPv6, they would be refused. */
export const NO_LINK_LOCAL = HAS_IPV6 ? "addrgenmode none" : "";

/** Returns the address at which a node is the IPv6 router of its containers. It is unique, because all share one link. */
export const routerOf = (nodeAddress: string): string => `fe80::${nodeAddress}`;
