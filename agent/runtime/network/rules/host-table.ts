/** The rules for a host's routing and NAT, and for containers' access to the host. Pure. */

import {
  CONTAINER_CIDR,
  ENTRY_GATEWAY,
  isLoopbackPort,
  LOOPBACK,
  macOfAddress,
  NODE_CIDR,
  RESOLVER_ADDRESS,
  SERVICE_CIDR,
  usesWireGuard,
} from "../../../../proto/contract/network.ts";
import { BRIDGE, HAIRPIN_OUT, HOST_TABLE } from "../names.ts";
import { QUESTIONS_PER_SECOND } from "../resolver/rations.ts";
import { forwardGuard } from "./forward-guard.ts";
import { type Forward, forwardRules, portsOf, servingOf } from "./ports.ts";
import { type Chain, chosenBy, oneOf, setOf, type Table } from "./table.ts";
import { trialParts, tunnelFilter, untrackedTunnel } from "./tunnel-rules.ts";
import type { HostView } from "./view.ts";
import { PORTS } from "../../../../proto/contract/ports.ts";

const FROM = `iifname "${BRIDGE}"`;
const TO = `oifname "${BRIDGE}"`;
const LOCAL = "fib daddr type local";
const TCP_OR_UDP = "meta l4proto { tcp, udp }";
const HAS_LISTENER = "socket wildcard <= 1";
/** The usual ports of sshd and Godwit. They are never forwarded to another node's container, even if nothing listens. */
const HOSTS_OWN = [
  ...[22, PORTS.nats, PORTS.direct, PORTS.natsRoutes, PORTS.api, PORTS.join, PORTS.machine, PORTS.webUi].map(
    (port) => `tcp . ${port}`,
  ),
  `udp . ${PORTS.lease}, tcp . ${PORTS.resolver}, udp . ${PORTS.resolver}`,
].join(", ");
const FIRST_EPHEMERAL_PORT = 32_768;

/** Every packet passes these rules. Address matches come first, because nftables evaluates them inline. */
const early = ({ nodeAddress }: HostView): string[] => [
  // For ports at 127.0.0.1, the bridge has route_localnet. It must not open the host's loopback to containers.
  `ip daddr 127.0.0.0/8 ${FROM} drop`,
  `ip saddr 127.0.0.0/8 ${FROM} drop`,
  // With br_netfilter, which Docker loads, these hooks also see frames that are only bridged.
  `${FROM} ether daddr != ${macOfAddress(nodeAddress)} notrack accept`,
  // A packet that the host routed from one container to another would appear to come from the host itself.
  `ip daddr ${CONTAINER_CIDR} ${FROM} fib daddr type != local drop`,
  // The two directions of a LAN address's traffic may pass different hosts, and need no NAT.
  "ip daddr @lan notrack accept",
  `ip saddr @lan ip daddr != ${RESOLVER_ADDRESS} fib daddr type != local notrack`,
];

const arriving = ({ directory, nodeAddress }: HostView): string[] => [
  ...(usesWireGuard(directory.connectivity) ? [`udp dport ${PORTS.wireGuard} accept`] : []),
  `${FROM} ip daddr ${RESOLVER_ADDRESS} ${TCP_OR_UDP} th dport 53 dnat to ${nodeAddress}:${PORTS.resolver}`,
  `${LOCAL} jump own_ports`,
  `${LOCAL} ${TCP_OR_UDP} ${HAS_LISTENER} accept`,
  `${LOCAL} meta l4proto . th dport != { ${HOSTS_OWN} } jump all_ports`,
];

const LOCALLY_SENT = [
  "ip daddr vmap @services",
  // Only ports that are published on the loopback address can be reached at that address.
  `ip daddr != 127.0.0.0/8 ${LOCAL} jump own_ports`,
  "meta l4proto . th dport @listening accept",
  `ip daddr != 127.0.0.0/8 ${LOCAL} meta l4proto . th dport != { ${HOSTS_OWN} } jump all_ports`,
  `ip daddr ${LOOPBACK} meta l4proto . th dport != { ${HOSTS_OWN} } jump loopback_ports`,
];

const leaving = ({ nodeAddress }: HostView): string[] => [
  // Without source NAT, a container would reply to its neighbour directly, bypassing the DNAT.
  `oifname "${HAIRPIN_OUT}" snat to ${nodeAddress}`,
  `${TO} ip saddr 127.0.0.0/8 snat to ${nodeAddress}`,
  `${FROM} oifname != "${BRIDGE}" masquerade`,
  `${TO} ct status dnat ip saddr ${CONTAINER_CIDR} masquerade`,
  `${TO} ct status dnat ip daddr @without_gateway masquerade`,
];

const THROUGH = [
  // Many outside peers never hear "fragmentation needed", so tell them in the handshake what fits into the tunnel.
  `tcp flags & syn == syn ${FROM} oifname != "${BRIDGE}" tcp option maxseg size set rt mtu`,
  "ct state established,related accept",
  `${FROM} ${TO} ct state untracked accept`,
  ...[CONTAINER_CIDR, SERVICE_CIDR].map((own) => `ip saddr ${own} iifname != "${BRIDGE}" ${TO} drop`),
  `${TO} ip daddr @lan accept`,
  `ct status dnat oifname { "${BRIDGE}", "${HAIRPIN_OUT}" } accept`,
  `${FROM} oifname != "${BRIDGE}" goto outwards`,
  `${FROM} reject`,
  `${TO} drop`,
];

const OUTWARDS = [
  // The packet would arrive with this host's address, and its inner packet may have any.
  `udp dport ${PORTS.vxlan} drop`,
  // Cloud metadata services, which hand out the host's credentials, are in this range.
  "ip daddr 169.254.0.0/16 reject",
  "ct state invalid drop",
  // A connection that another program, such as Docker, has DNATed was addressed to this host, so the hosts' rules apply.
  "ct status dnat goto to_hosts",
  `ip daddr @hosts udp dport < ${FIRST_EPHEMERAL_PORT} goto to_hosts`,
  // Without conntrack, only a TCP SYN is known not to be a reply.
  "ct state untracked meta l4proto != tcp accept",
  "ct state untracked tcp flags & (syn | ack) != syn accept",
  "ip saddr != @outbound reject",
  "ip daddr @hosts goto to_hosts",
];

const ENTERING = [
  `iifname != "${BRIDGE}" accept`,
  `udp dport ${PORTS.vxlan} drop`,
  `udp dport ${PORTS.resolver} update @askers { ip saddr limit rate over ${QUESTIONS_PER_SECOND}/second burst 200 packets } drop`,
  `${TCP_OR_UDP} th dport ${PORTS.resolver} ${HAS_LISTENER} accept`,
  // The match above fails for the last packet of a handshake, whose socket is not complete yet.
  `tcp dport ${PORTS.resolver} ct state established accept`,
  // While the agent restarts, drop DNS queries so that clients retry. A reject would fail the lookup at once.
  `${TCP_OR_UDP} th dport ${PORTS.resolver} drop`,
  "ct state established,related accept",
  "goto to_hosts",
];

function toHosts({ directory }: HostView): string[] {
  // Containers may never reach the port for direct moves, whatever their rules allow.
  const direct = `tcp dport ${PORTS.direct} reject`;
  if (!directory.connectivity.isolation) return [direct];
  const allowed = directory.notable
    .values()
    .flatMap(({ address, addresses, networking }) =>
      (networking?.allow ?? [])
        .filter((rule) => rule.toHosts)
        .map(
          (rule) =>
            `ip saddr ${oneOf([address, addresses?.lan?.address ?? []].flat())}${portsOf(rule)} accept`,
        ),
    );
  return [
    direct,
    `ip saddr ${oneOf([NODE_CIDR, ENTRY_GATEWAY])} accept`,
    "ip saddr @without_gateway accept",
    "icmp type echo-request accept",
    ...[...allowed].sort(),
    "reject",
  ];
}

/** The host's own connections to a service use DNAT, because it has no container namespace that would steer them. */
function serviceChains({ directory }: HostView): (readonly [name: string, Chain, address: string])[] {
  return [...directory.services.values().filter(({ address }) => address !== "")].map(({ address, name }) => {
    const serving = servingOf(directory.replicas.get(name) ?? []).map((one) => one.address);
    const rules =
      serving.length === 0 ? [] : [`${TCP_OR_UDP} dnat to ${chosenBy("ip saddr . th sport", serving)}`];
    return [`service_${name}`, { rules }, address];
  });
}

function addressSets({ departed, directory, hosts, links, peers }: HostView) {
  const all = [...directory.notable.values()];
  const lan = [...all.map(({ addresses }) => addresses?.lan), directory.connectivity.entry?.lan];
  const here = [...links.keys(), ...departed].flatMap((id) => directory.containers.get(id) ?? []);
  const outbound = here.filter((one) => directory.hasWayOut(one));
  const withoutGateway = all.filter(({ networking }) => networking === undefined);
  return {
    hosts,
    peers,
    lan: lan.flatMap((one) => one?.address ?? []),
    outbound: outbound.flatMap(({ address, addresses }) => [address, addresses?.lan?.address ?? []].flat()),
    without_gateway: withoutGateway.map(({ address }) => address),
  };
}

export const isLoopback = ({ port }: Forward): boolean => isLoopbackPort(port);

export function hostTable(view: HostView, own: readonly Forward[], all: readonly Forward[]): Table {
  const services = serviceChains(view);
  const trial = trialParts(view);
  return {
    name: `ip ${HOST_TABLE}`,
    sets: new Map([
      ...Object.entries(addressSets(view)).map(([name, one]) => [name, setOf("ipv4_addr", one)] as const),
      ...trial.sets,
      ["askers", setOf("ipv4_addr; flags dynamic, timeout; timeout 10s; size 8192", [])],
      ["listening", setOf("inet_proto . inet_service", view.listening)],
      [
        "services",
        setOf(
          "ipv4_addr : verdict",
          services.map(([name, , address]) => `${address} : goto ${name}`),
        ),
      ],
    ]),
    chains: new Map<string, Chain>([
      [
        "early",
        { hook: "filter hook prerouting priority raw", rules: [...early(view), untrackedTunnel(view)] },
      ],
      ["early_out", { hook: "filter hook output priority raw", rules: [untrackedTunnel(view)] }],
      ["arriving", { hook: "nat hook prerouting priority dstnat", rules: arriving(view) }],
      ["local", { hook: "nat hook output priority -100", rules: LOCALLY_SENT }],
      ["leaving", { hook: "nat hook postrouting priority srcnat", rules: leaving(view) }],
      ["through", { hook: "filter hook forward priority filter", rules: THROUGH }],
      [
        "entering",
        { hook: "filter hook input priority filter", rules: [...tunnelFilter(view, "in"), ...ENTERING] },
      ],
      ["sending", { hook: "filter hook output priority filter", rules: tunnelFilter(view, "out") }],
      ...trial.chains,
      ...forwardGuard(view.guards.ip),
      ["outwards", { rules: OUTWARDS }],
      ["to_hosts", { rules: toHosts(view) }],
      ["own_ports", { rules: forwardRules(own.filter((one) => !isLoopback(one))) }],
      ["all_ports", { rules: forwardRules(all.filter((one) => !isLoopback(one))) }],
      // No packet from outside gets here, even if its sender has addressed it to 127.0.0.1.
      ["loopback_ports", { rules: forwardRules([...own, ...all].filter(isLoopback)) }],
      ...services.map(([name, chain]) => [name, chain] as const),
    ]),
  };
}
