/**
 * Keeps each connection of a container with the gateway through which it came.
 *
 * Only one host can translate a connection: the one whose address the other end knows. So the container's own
 * namespace notes in the connection's mark who sent its last packet, and the host at the other end of its link sends
 * the connection's packets there (rules/link-table.ts), wherever the container is by then.
 *
 * New connections have no mark, and leave by the present host. A service's address works the same way: the host
 * picks a replica for the first packet, and from its answer on both speak directly.
 */

import { withoutPrefix } from "../../../shared/net/ipv4.ts";
import { CONTAINER_CIDR, RESOLVER_ADDRESS } from "../../../proto/contract/network.ts";
import type { Addresses } from "../../../proto/gen/godwit/v1/network.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { appendMacRules } from "../../native/mac-marks.ts";
import type { Attachment } from "./attachment.ts";
import { isPrivateSender, prefixOf, SENDER_PREFIX } from "./rules/frames.ts";
import { creationOf, type Table } from "./rules/table.ts";

const TABLE = "godwit-gateways";
const CHAINS = { remember: "remember", recall: "recall" } as const;

interface Tracked {
  readonly address: string;
  readonly addresses?: Addresses | undefined;
  /** The container may have rules of its own, which need all its connections tracked. */
  readonly managesNetwork: boolean;
}

/** Leaves out of tracking what needs no gateway, which saves time for each packet and for each move. */
function untracked({ addresses, managesNetwork }: Tracked, side: "in" | "out"): string[] {
  const [link, peer, own] = side === "in" ? ["iifname", "saddr", "daddr"] : ["oifname", "daddr", "saddr"];
  if (managesNetwork) return [];
  // A replica translates connections to its service's address, and those come from the container network.
  const local = addresses?.service
    ? [`ip ${peer} 127.0.0.0/8`]
    : [`${link} != "eth0"`, `ip ${peer} ${CONTAINER_CIDR}`];
  const lan = addresses?.lan === undefined ? [] : [`ip ${own} ${addresses.lan.address}`];
  return [...local, ...lan, `ip ${peer} ${RESOLVER_ADDRESS}`].map((match) => `${match} notrack accept`);
}

function trackingTable(tracked: Tracked): Table {
  const { lan, service = "" } = tracked.addresses ?? {};
  const toOwn = [`ip daddr ${service} dnat to ${withoutPrefix(tracked.address)}`];
  const remembered = [
    `iifname "eth0" ip saddr != { ${CONTAINER_CIDR}, ${RESOLVER_ADDRESS} }`,
    // Every host passes on what comes from an address of the LAN, so those packets need no particular one.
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
      ...(service === ""
        ? []
        : ([
            ["service_in", { hook: "nat hook prerouting priority dstnat", rules: toOwn }],
            // The bridge never sends a packet back to where it came from, so a replica answers itself.
            ["service_out", { hook: "nat hook output priority -100", rules: toOwn }],
          ] as const)),
    ]),
  };
}

/** All interfaces of a container get each broadcast that reaches one. This keeps only the right copy. */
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

/** Call this once for a new namespace. */
export async function trackGateways({ namespacePath }: Attachment, tracked: Tracked): Promise<void> {
  const { addresses } = tracked;
  const tables = [trackingTable(tracked), ...(addresses?.links.length ? [linksTable(addresses)] : [])];
  await mustRun("nsenter", [`--net=${namespacePath}`, "nft", "-f", "-"], {
    input: tables.map(creationOf).join(""),
  });
  appendMacRules(namespacePath, TABLE, CHAINS);
}
