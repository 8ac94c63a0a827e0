/**
 * Pins each connection of a container to the gateway through which it came.
 *
 * Only one host can do a connection's NAT: the one whose address the peer knows. So the container's own namespace
 * stores in the conntrack mark which gateway sent the last packet, and the host at the other end of its link sends the
 * connection's packets there (rules/link-table.ts), wherever the container is by then.
 *
 * New connections have no mark, and leave through the present host. A service's address works the same way: the host
 * picks a replica for the first packet, and from its reply on, client and replica talk directly.
 */

import { withoutPrefix } from "../../../shared/net/ipv4.ts";
import {
  CONTAINER_CIDR,
  DOCKER_RESOLVER_ADDRESS,
  RESOLVER_ADDRESS,
} from "../../../proto/contract/network.ts";
import type { Addresses } from "../../../proto/gen/godwit/v1/network.ts";
import { appendMacRules } from "../../native/mac-marks.ts";
import type { Attachment } from "./attachment.ts";
import { runNft } from "./packet-filter.ts";
import { isPrivateSender, prefixOf, SENDER_PREFIX } from "./rules/frames.ts";
import { neighbourShare } from "./rules/share-tables.ts";
import { creationOf, type Table } from "./rules/table.ts";

const TABLE = "godwit-gateways";
const CHAINS = { remember: "remember", recall: "recall" } as const;

const TO_DOCKER = `ip daddr ${DOCKER_RESOLVER_ADDRESS} th dport 53`;
/** Queries to Docker's resolver address get source ports above the ephemeral range, so only their answers need tracking. */
const DOCKER_PORTS = "61000-65535";

interface Tracked {
  readonly address: string;
  readonly addresses?: Addresses | undefined;
  /** The container may have rules of its own, which need all its connections tracked. */
  readonly managesNetwork: boolean;
  readonly isIsolated: boolean;
  readonly gateway: string;
}

/** Exempts traffic that needs no gateway from conntrack, which saves time for each packet and for each move. */
function untracked({ addresses, managesNetwork }: Tracked, side: "in" | "out"): string[] {
  const [link, peer, own] = side === "in" ? ["iifname", "saddr", "daddr"] : ["oifname", "daddr", "saddr"];
  if (managesNetwork) return [];
  // A replica does the NAT for connections to its service's address, and those come from the container network.
  const local = addresses?.service
    ? [`ip ${peer} 127.0.0.0/8`]
    : [`ip ${peer} ${CONTAINER_CIDR}`, `${link} != "eth0"`];
  const lan = addresses?.lan === undefined ? [] : [`ip ${own} ${addresses.lan.address}`];
  const translated = side === "in" ? `ip saddr ${RESOLVER_ADDRESS} th dport ${DOCKER_PORTS}` : TO_DOCKER;
  const others = [...local, ...lan, `ip ${peer} ${RESOLVER_ADDRESS}`];
  return [`${translated} accept`, ...others.map((match) => `${match} notrack accept`)];
}

function trackingTable(tracked: Tracked): Table {
  const { lan, service = "" } = tracked.addresses ?? {};
  const toOwn = [`ip daddr ${service} dnat to ${withoutPrefix(tracked.address)}`];
  const remembered = [
    `ip saddr != ${CONTAINER_CIDR} ip saddr != ${RESOLVER_ADDRESS} iifname "eth0"`,
    // Every host forwards packets from a container's LAN address, so those connections need no particular gateway.
    ...(lan === undefined ? [] : [`ip daddr != ${lan.address}`]),
    `ct state new,established jump ${CHAINS.remember}`,
  ];
  return {
    name: `ip ${TABLE}`,
    sets: new Map(),
    chains: new Map([
      ["early_in", { hook: "filter hook prerouting priority raw", rules: untracked(tracked, "in") }],
      ["early_out", { hook: "filter hook output priority raw", rules: untracked(tracked, "out") }],
      ["incoming", { hook: "filter hook prerouting priority mangle", rules: [remembered.join(" ")] }],
      // This comes after SELinux, which would take the secmark for one of its labels.
      [CHAINS.recall, { hook: "filter hook postrouting priority 250", rules: [] }],
      [CHAINS.remember, { rules: [] }],
      [
        "resolver_to",
        { hook: "nat hook output priority -100", rules: [`${TO_DOCKER} dnat to ${RESOLVER_ADDRESS}`] },
      ],
      [
        "resolver_from",
        {
          hook: "nat hook postrouting priority srcnat",
          rules: [
            `ip daddr ${RESOLVER_ADDRESS} meta l4proto { tcp, udp } ct status dnat snat to :${DOCKER_PORTS}`,
          ],
        },
      ],
      ...(service === ""
        ? []
        : ([
            ["service_in", { hook: "nat hook prerouting priority dstnat", rules: toOwn }],
            // The bridge never sends a packet back to its port, so a replica that calls its own service is served locally.
            ["service_out", { hook: "nat hook output priority -100", rules: toOwn }],
          ] as const)),
    ]),
  };
}

/** Every interface of a container receives each broadcast that reaches one. These rules drop the wrong copies. */
function linksTable({ links }: Addresses): Table {
  const rules = [
    `iifname "eth0" ${isPrivateSender} drop`,
    ...links.map(({ mac }, at) => `iifname "eth${at + 1}" ${SENDER_PREFIX} != ${prefixOf(mac)} drop`),
  ];
  return {
    name: "inet godwit-links",
    sets: new Map(),
    chains: new Map([["arriving", { hook: "filter hook prerouting priority -450", rules }]]),
  };
}

/** Call this once for a new namespace. It sets `otherRules` too, because each run of nft takes milliseconds. */
export async function trackGateways(
  { namespacePath }: Attachment,
  tracked: Tracked,
  otherRules: string,
): Promise<void> {
  const { addresses } = tracked;
  const tables = [trackingTable(tracked), ...(addresses?.links.length ? [linksTable(addresses)] : [])];
  const hasIpv6 = [addresses?.lan, ...(addresses?.links ?? [])].some((one) => one?.address6);
  if (tracked.isIsolated) tables.push(neighbourShare(tracked.gateway, hasIpv6));
  await runNft(tables.map(creationOf).join("") + otherRules, namespacePath);
  appendMacRules(namespacePath, TABLE, CHAINS);
}
