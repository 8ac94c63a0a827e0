/** The rules for the IPv6 addresses that containers have on the LAN. Their traffic has no NAT. Pure. */

import { macOfAddress } from "../../../../proto/contract/network.ts";
import { hexOf6, solicitedNodeOf } from "../../../model/addresses.ts";
import { BRIDGE, HOST_TABLE } from "../names.ts";
import { forwardGuard } from "./forward-guard.ts";
import { portsOf } from "./ports.ts";
import { type Chain, setOf, type Table } from "./table.ts";
import type { HostView } from "./view.ts";

const WITHOUT_BRIDGE = `fib daddr oifname != "${BRIDGE}" drop`;

/**
 * A lost host must stop answering, so its fence takes the bridge down. That ends proxy ARP, but the kernel answers
 * neighbour solicitations even without a route. So these rules look the route up. nft can only do that for a packet's
 * own addresses, so a solicitation's destination is briefly rewritten to its target address.
 */
const solicited = (address: string): string[] => [
  `meta pkttype multicast @th,64,128 ${hexOf6(address)} ip6 daddr set ${address} ${WITHOUT_BRIDGE}`,
  `meta pkttype multicast ip6 daddr ${address} ip6 daddr set ${solicitedNodeOf(address)}`,
];

const early = (nodeAddress: string): string[] => [
  // With br_netfilter, these hooks also see frames that are only bridged.
  `iifname "${BRIDGE}" ether daddr != ${macOfAddress(nodeAddress)} notrack accept`,
  "icmpv6 type nd-neighbor-solicit jump solicited",
  "ip6 daddr @lan notrack accept",
  "ip6 saddr @lan fib daddr type != local notrack",
];

const THROUGH = [
  `iifname "${BRIDGE}" oifname "${BRIDGE}" accept`,
  `oifname "${BRIDGE}" ip6 daddr @lan accept`,
  `oifname "${BRIDGE}" drop`,
  `iifname "${BRIDGE}" tcp flags & (syn | ack) == syn ip6 saddr != @outbound reject`,
];

/** The table is empty until a container has such an address, because the host may lack IPv6. Forwarding stays on after the last one. */
export function lan6Table({ directory, guards, links, nodeAddress }: HostView): Table {
  const name = `ip6 ${HOST_TABLE}`;
  const all = [...directory.notable.values()].flatMap((container) => {
    const address = container.addresses?.lan?.address6;
    return address === undefined ? [] : { address, container };
  });
  if (all.length === 0) return { name, sets: new Map(), chains: new Map(forwardGuard(guards.ip6)) };
  const here = all.filter(({ container }) => links.has(container.id));
  const addressSet = (some: typeof all) =>
    setOf(
      "ipv6_addr",
      some.map(({ address }) => address),
    );
  // Hosts do not know each other's IPv6 addresses, so each one guards itself against all containers.
  const guarding = [
    "ip6 saddr != @lan accept",
    "ct state established,related accept",
    "icmpv6 type { echo-request, nd-neighbor-solicit } accept",
    ...all.flatMap(({ address, container }) =>
      (container.networking?.allow ?? []).flatMap((rule) =>
        rule.toHosts ? `ip6 saddr ${address}${portsOf(rule)} accept` : [],
      ),
    ),
    "reject",
  ];
  return {
    name,
    sets: new Map([
      ["lan", addressSet(all)],
      ["outbound", addressSet(here.filter(({ container }) => directory.hasWayOut(container)))],
    ]),
    chains: new Map<string, Chain>([
      [
        "solicited",
        { rules: [`ip6 daddr @lan ${WITHOUT_BRIDGE}`, ...here.flatMap(({ address }) => solicited(address))] },
      ],
      ...forwardGuard(guards.ip6),
      ["early", { hook: "filter hook prerouting priority raw", rules: early(nodeAddress) }],
      ["through", { hook: "filter hook forward priority filter", rules: THROUGH }],
      [
        "entering",
        {
          hook: "filter hook input priority filter",
          rules: directory.connectivity.isolation ? guarding : [],
        },
      ],
    ]),
  };
}
