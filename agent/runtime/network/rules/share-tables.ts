/** The rules that keep isolated containers within their shares of tracked connections and of neighbours. Pure. */

import { RESOLVER_ADDRESS } from "../../../../proto/contract/network.ts";
import { PORTS } from "../../../../proto/contract/ports.ts";
import { SHARES } from "../../../model/shares.ts";
import { type Chain, type NamedSet, setOf, type Table } from "./table.ts";

export const SHARE_TABLE = "godwit-shares";

/**
 * For each new connection, `ct count` looks up all others in its list. So a share is split into short lists, of which a
 * connection gets a random one. The first lists are full when some three quarters of the share are used.
 */
const LIST_LENGTH = 128;
/** A container may open its whole share at once, and again within this many seconds. */
const REFILL_SECONDS = 4;
const COUNTED = [
  ["outbound", "ip saddr"],
  ["inbound", "ip daddr"],
  ["queries", "ip saddr"],
] as const;
const RATES = setOf("ipv4_addr; flags dynamic, timeout; timeout 10s; size 16384", []);
/** Counting is expensive, so a container that keeps hitting its limit enters this set and is refused without a count. */
const FLOODING = setOf("ipv4_addr; flags dynamic, timeout; timeout 200ms; size 16384", []);
const LISTS = setOf("ipv4_addr . mark; flags dynamic; size 262144", []);

const TIMEOUTS = new Map([
  // `ct count` leaves closed connections out, although the kernel would keep them for two minutes.
  ["closed", "protocol tcp; l3proto ip; policy = { time_wait: 2, close: 2 }"],
  // The resolver answers within this time, even if all its servers are silent.
  ["answered", "protocol udp; l3proto ip; policy = { unreplied: 8, replied: 8 }"],
]);

const counting = (kind: (typeof COUNTED)[number][0], address: string): string[] => [
  `${address} @${kind}_floods drop`,
  `update @${kind}_rates { ${address} limit rate over ${SHARES[kind] / REFILL_SECONDS}/second burst ${SHARES[kind]} packets } drop`,
  `add @${kind} { ${address} . numgen random mod ${SHARES[kind] / LIST_LENGTH} ct count over ${LIST_LENGTH} } goto ${kind}_full`,
  'ct timeout set "closed"',
];

const refusing = (kind: string, address: string): string[] => [
  `update @${kind}_refusals { ${address} limit rate over 50/second burst 1000 packets } add @${kind}_floods { ${address} }`,
  "drop",
];

/** The kernel enters a connection into its table only when its first packet has passed all hooks. */
const IS_FIRST = "ct state new ct status & confirmed == 0";
const FROM_ISOLATED = `${IS_FIRST} ip saddr @isolated`;

const CHAINS = new Map<string, Chain>([
  [
    "arriving",
    {
      // Drop floods early, which also saves the cost of NAT and routing.
      hook: "filter hook prerouting priority mangle",
      rules: [`${IS_FIRST} ip saddr @outbound_floods ip daddr != ${RESOLVER_ADDRESS} drop`],
    },
  ],
  [
    "leaving",
    {
      // After DNAT and before SNAT, a packet has the containers' real addresses.
      hook: "filter hook postrouting priority 10",
      rules: [`${FROM_ISOLATED} jump outbound`, `${IS_FIRST} ip daddr @isolated jump inbound`],
    },
  ],
  ["entering", { hook: "filter hook input priority 10", rules: [`${FROM_ISOLATED} goto to_host`] }],
  [
    "to_host",
    {
      rules: [
        `udp dport ${PORTS.resolver} ct timeout set "answered" goto queries`,
        // A connection costs the agent time even if no query follows.
        `tcp dport ${PORTS.resolver} update @resolver_rates { ip saddr limit rate over 200/second burst 200 packets } drop`,
        "goto outbound",
      ],
    },
  ],
  ...COUNTED.map(([kind, address]) => [kind, { rules: counting(kind, address) }] as const),
  ...COUNTED.map(([kind, address]) => [`${kind}_full`, { rules: refusing(kind, address) }] as const),
]);

/**
 * Returns the table for a host or the entry gateway. It is empty while no container is isolated.
 * @param isolated has the addresses of all isolated containers, because each can connect through any host
 * @param stays keeps the rules even without isolated containers, because recreating them would delay the next start
 */
export function connectionShares(isolated: readonly string[], stays = false): Table {
  const name = `ip ${SHARE_TABLE}`;
  if (isolated.length === 0 && !stays) return { name, sets: new Map(), chains: new Map() };
  const sets = new Map([
    ["isolated", setOf("ipv4_addr", isolated)],
    ["resolver_rates", RATES],
    ...COUNTED.flatMap(([kind]): [string, NamedSet][] => [
      [kind, LISTS],
      [`${kind}_rates`, RATES],
      [`${kind}_refusals`, RATES],
      [`${kind}_floods`, FLOODING],
    ]),
  ]);
  return { name, sets, chains: CHAINS, timeouts: TIMEOUTS, keepsCounts: true };
}

/** Returns the table for a container's own namespace. Only there can a packet be dropped before it makes a neighbour. */
export function neighbourShare(gateway: string, hasIpv6: boolean): Table {
  const versions = [{ ip: "ip", type: "ipv4" }, ...(hasIpv6 ? [{ ip: "ip6", type: "ipv6" }] : [])];
  const flags = `flags dynamic, timeout; timeout 1m; size ${SHARES.neighbours}`;
  const rules = [
    'oif "lo" accept',
    `rt ip nexthop ${gateway} accept`,
    ...versions.flatMap(({ ip, type }) => [
      // The update fails if the set is full.
      `meta nfproto ${type} update @${type}_neighbours { rt ${ip} nexthop } accept`,
      `meta nfproto ${type} drop`,
    ]),
  ];
  return {
    name: `inet ${SHARE_TABLE}`,
    sets: new Map(versions.map(({ type }) => [`${type}_neighbours`, setOf(`${type}_addr; ${flags}`, [])])),
    chains: new Map([["leaving", { hook: "filter hook postrouting priority 10", rules }]]),
  };
}

/** Every container of the cluster hears an ARP request. After a move, a container asks for all its neighbours at once. */
export const ARP_SHARE = `arp operation request ether daddr ff:ff:ff:ff:ff:ff limit rate over 100/second burst ${SHARES.neighbours} packets drop`;
