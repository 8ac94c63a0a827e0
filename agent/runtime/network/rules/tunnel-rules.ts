/** The rules for the tunnel's own packets, which are part of the host's table. Pure. */

import { usesWireGuard } from "../../../../proto/contract/network.ts";
import { PORTS } from "../../../../proto/contract/ports.ts";
import { HOST_TABLE, WIREGUARD } from "../names.ts";
import { type Chain, type NamedSet, setOf, type Table } from "./table.ts";
import type { HostView } from "./view.ts";

/** The set of hosts whose packets for the tunnel have lately come out of WireGuard. */
export const HEARD = "heard";

const isTunnel = (vni: number): string => `udp dport ${PORTS.vxlan} @th,96,24 ${vni}`;

/** VXLAN uses another source port for each inner connection, so conntrack would count every connection twice. */
export const untrackedTunnel = ({ vni }: HostView): string => `${isTunnel(vni)} notrack accept`;

/** These rules hold even when WireGuard does not work, so that a fault never lets a packet out in the clear. */
export const tunnelFilter = ({ directory, vni }: HostView, way: "in" | "out"): string[] => [
  // The tunnel would go on sending to a removed host, at which it has learned an address.
  `${isTunnel(vni)} ip ${way === "in" ? "saddr" : "daddr"} != @peers drop`,
  ...(directory.connectivity.encryption
    ? [`${isTunnel(vni)} ${way === "in" ? "iifname" : "oifname"} != "${WIREGUARD}" drop`]
    : []),
];

/** Notes who is heard during the trial of encryption. The chain comes after those of other firewalls, which may drop. */
export function trialParts({ directory: { connectivity }, vni }: HostView): {
  sets: [string, NamedSet][];
  chains: [string, Chain][];
} {
  if (connectivity.encryption || !usesWireGuard(connectivity)) return { sets: [], chains: [] };
  const rules = [`${isTunnel(vni)} iifname "${WIREGUARD}" update @${HEARD} { ip saddr }`];
  return {
    sets: [[HEARD, setOf("ipv4_addr; flags dynamic, timeout; timeout 20s; size 8192", [])]],
    chains: [["trial", { hook: "filter hook input priority 250", rules }]],
  };
}

/** Closes a new tunnel until the host's table is replaced by the whole one. */
export const closedTunnel = (vni: number): Table => ({
  name: `ip ${HOST_TABLE}`,
  sets: new Map(),
  chains: new Map([
    ["closed", { hook: "filter hook input priority filter", rules: [`${isTunnel(vni)} drop`] }],
  ]),
});
