/**
 * The rules at the host's end of each container's link: what the container may send, and who may reach it. They
 * hold for neighbours on the same host, and for packets that were held during a move. Pure.
 *
 * No container can send with another's MAC address, so senders are recognised by that.
 */

import { rangeOf, withoutPrefix } from "../../../../shared/net/ipv4.ts";
import {
  CONTAINER_CIDR,
  ENTRY_GATEWAY,
  macOfAddress,
  NODE_CIDR,
  SERVICE_CIDR,
} from "../../../../proto/contract/network.ts";
import type { ListedContainer, PrivateLink } from "../../../../proto/gen/godwit/v1/network.ts";
import type { Allowance } from "../../../../proto/gen/godwit/v1/spec.ts";
import { hexOf6 } from "../../../model/addresses.ts";
import { linkLocalOf } from "../attachment.ts";
import { type Directory, groupsOf, wholeProject } from "../../../../proto/contract/directory-reader.ts";
import { BRIDGE, HAIRPIN_IN } from "../names.ts";
import {
  isPrivateReceiver,
  isPrivateSender,
  isUnicast,
  prefixOf,
  RECEIVER_PREFIX,
  SENDER_PREFIX,
} from "./frames.ts";
import { portsOf, servingOf } from "./ports.ts";
import { ARP_SHARE } from "./share-tables.ts";
import { type Chain, chosenBy, type NamedSet, oneOf, setOf, type Table } from "./table.ts";
import type { HostView } from "./view.ts";

export const LINK_TABLE = "godwit-links";

const IS_NODE = `& ff:ff:ff:ff:e0:00 == ${macOfAddress(NODE_CIDR)}`;
const { first, last } = rangeOf(CONTAINER_CIDR);
/** The container's namespace names a connection's gateway in the secmark of its packets: see ../gateways.ts. */
const TO_OWN_GATEWAY = `meta secmark & ${~(last - first) >>> 0} == ${first} @ll,16,32 set meta secmark`;
/**
 * UDP has no SYN to tell a request from a reply, so this set remembers a container's requests to other projects. If it
 * overflows, only that container loses replies.
 */
const QUESTIONS: NamedSet = {
  declaration: "type ipv4_addr . inet_service . inet_service; flags dynamic, timeout; timeout 2m; size 4096",
  elements: new Set(),
};

function privateSending({ address, address6, mac }: PrivateLink): string[] {
  const own = `ether saddr ${mac}`;
  const ip = withoutPrefix(address);
  const rules = [
    `${own} ${RECEIVER_PREFIX} != ${prefixOf(mac)} ${isUnicast} drop`,
    `${own} ip saddr ${ip} accept`,
    `${own} arp saddr ether ${mac} arp saddr ip ${ip} accept`,
  ];
  if (address6 === "") return rules;
  const both = [address6, linkLocalOf(address6)];
  return [
    ...rules,
    `${own} icmpv6 type { nd-router-advert, nd-redirect } drop`,
    `${own} icmpv6 type nd-neighbor-advert ${both.map((one) => `@th,64,128 != ${hexOf6(one)}`).join(" ")} drop`,
    `${own} ip6 saddr ${oneOf(both.map(withoutPrefix))} accept`,
  ];
}

function sending(container: ListedContainer, isOpen: boolean): string[] {
  const { address, addresses, id } = container;
  const mac = macOfAddress(address);
  const address6 = addresses?.lan?.address6;
  const sources = oneOf([address, addresses?.lan?.address, addresses?.service].flatMap((one) => one || []));
  const ownTcp = `ip saddr ${address} ip protocol tcp ether saddr ${mac}`;
  const question = `update @questions_${id} { ip daddr . udp dport . udp sport }`;
  return [
    // These two rules are a fast path for most packets. The rules below would give the same verdict.
    `ip daddr ${CONTAINER_CIDR} ${ownTcp} accept`,
    `${ownTcp} ether daddr ${IS_NODE} goto outwards`,
    ...(container.isolated === true ? [ARP_SHARE] : []),
    ...(addresses?.links ?? []).flatMap(privateSending),
    `ether saddr != ${mac} drop`,
    `arp saddr ether ${mac} arp saddr ip ${address} accept`,
    ...(address6 === undefined
      ? []
      : [`ether daddr ${IS_NODE}`, "icmpv6 type nd-neighbor-solicit"].map(
          (to) => `ip6 saddr ${address6} ${to} accept`,
        )),
    "meta protocol != ip drop",
    `ip saddr != ${sources} drop`,
    ...(isOpen
      ? []
      : [
          ...groupsOf(container).map((group) => `ether daddr @${group} accept`),
          ...[CONTAINER_CIDR, SERVICE_CIDR, "@lan"].map((to) => `ip daddr ${to} ${question}`),
        ]),
    "goto outwards",
  ];
}

const projectOf = ({ from }: Allowance): string | undefined => /^project:(.*)$/.exec(from)?.[1];

function allowing({ byName, replicas }: Directory, rule: Allowance): string[] {
  const [kind, name = ""] = rule.from.split(":");
  if (kind === "any") return [`meta protocol ip${portsOf(rule)} accept`];
  if (kind === "project") return [`ether saddr @${wholeProject(name)}${portsOf(rule)} accept`];
  const meant = kind === "service" ? [...(replicas.get(name) ?? [])] : [byName.get(name) ?? []].flat();
  const macs = meant.map(({ address }) => macOfAddress(address)).sort();
  return macs.length === 0 ? [] : [`ether saddr ${oneOf(macs)}${portsOf(rule)} accept`];
}

function receiving(directory: Directory, container: ListedContainer): string[] {
  const networks = [
    ...(container.addresses?.links ?? []).map(({ mac }) => `${SENDER_PREFIX} == ${prefixOf(mac)} accept`),
    `${isPrivateSender} drop`,
    `${isPrivateReceiver} drop`,
  ];
  if (directory.isOpen(container)) return networks;
  return [
    ...networks,
    // No connection starts without a SYN, so other TCP packets need no check.
    "tcp flags & (syn | ack) != syn accept",
    ...groupsOf(container).map((group) => `ether saddr @${group} accept`),
    `ether saddr ${IS_NODE} accept`,
    `ether saddr ${macOfAddress(ENTRY_GATEWAY)} accept`,
    "meta protocol arp accept",
    // Later fragments have no ports, and are useless without the first one.
    "ip frag-off & 0x1fff != 0 accept",
    ...(container.networking?.allow ?? [])
      .filter(({ toHosts }) => !toHosts)
      .flatMap((rule) => allowing(directory, rule)),
    `ip saddr . udp sport . udp dport @questions_${container.id} accept`,
    "goto from_stranger",
  ];
}

/** A replica is chosen only for the first packet of a connection. Later packets are already addressed to it. */
function serviceChain(replicas: readonly ListedContainer[]): Chain {
  const macs = replicas.filter(({ networking }) => networking).map(({ address }) => macOfAddress(address));
  const serving = servingOf(replicas).map(({ address }) => macOfAddress(address));
  if (macs.length === 0) return { rules: [] };
  return {
    rules: [
      `ether daddr ${oneOf(macs.sort())} accept`,
      `meta l4proto tcp ether daddr set ${chosenBy("ip saddr . tcp sport", serving)} accept`,
      // All fragments of a datagram must reach the same replica, and only the first has ports.
      `meta protocol ip ether daddr set ${chosenBy("ip saddr", serving)} accept`,
    ],
  };
}

/** Returns the members of those groups that the rules for these containers name. */
function groupSets({ groups }: Directory, closed: readonly ListedContainer[]): [string, NamedSet][] {
  const named = closed.flatMap((container) => [
    ...groupsOf(container),
    ...(container.networking?.allow ?? []).flatMap((rule) => projectOf(rule) ?? []).map(wholeProject),
  ]);
  return Array.from(new Set(named), (name) => [name, setOf("ether_addr", groups.get(name) ?? [])]);
}

const hookOf = (side: string, device: string): string =>
  `filter hook ${side} device "${device}" priority filter`;

function linkChains({ directory, links }: HostView): [string, Chain][] {
  const { hasPrivateNetworks } = directory;
  return [...links].flatMap(([id, device]): [string, Chain][] => {
    const container = directory.containers.get(id);
    const both = (sent: string[], received: string[]): [string, Chain][] => [
      [`from_${id}`, { hook: hookOf("ingress", device), rules: sent }],
      [`to_${id}`, { hook: hookOf("egress", device), rules: received }],
    ];
    if (container?.networking !== undefined)
      return both(sending(container, directory.isOpen(container)), receiving(directory, container));
    // The container was removed while this host was away.
    if (container === undefined && directory.listings.size > 0) return both(["drop"], ["drop"]);
    // A container without `networking` is only kept out of private networks.
    const apart = [`${isPrivateSender} drop`, `${isPrivateReceiver} drop`];
    return hasPrivateNetworks ? both(apart, apart) : [];
  });
}

export function linkTable(view: HostView): Table {
  const { directory, links, nodeAddress } = view;
  const all = [...directory.notable.values()];
  const closed = [...links.keys()]
    .flatMap((id) => directory.containers.get(id) ?? [])
    .filter((one) => !directory.isOpen(one));
  const services = [...directory.services.values().filter(({ address }) => address !== "")];
  const outwards = [
    TO_OWN_GATEWAY,
    "ip daddr vmap @services",
    // A UDP flow never notices that its gateway is lost, so redirect it to this host.
    `meta l4proto != tcp ether daddr @lost ether daddr set ${macOfAddress(nodeAddress)}`,
  ];
  return {
    name: `netdev ${LINK_TABLE}`,
    sets: new Map([
      ...groupSets(directory, closed),
      ...closed.map(({ id }) => [`questions_${id}`, QUESTIONS] as const),
      [
        "lan",
        setOf(
          "ipv4_addr",
          all.flatMap(({ addresses }) => addresses?.lan?.address ?? []),
        ),
      ],
      ["lost", setOf("ether_addr", directory.lostNodes.values().map(macOfAddress))],
      [
        "services",
        setOf(
          "ipv4_addr : verdict",
          services.map(({ address, name }) => `${address} : goto service_${name}`),
        ),
      ],
    ]),
    chains: new Map<string, Chain>([
      ["outwards", { rules: outwards }],
      // Each list in braces is a separate kernel set, and nft reads all sets on every run. So this chain is shared.
      [
        "from_stranger",
        { rules: ["icmp type { echo-reply, destination-unreachable, time-exceeded } accept", "drop"] },
      ],
      // The host is in no private network, but its bridge hears their broadcasts.
      ["to_host", { hook: hookOf("ingress", BRIDGE), rules: [`${isPrivateSender} drop`] }],
      // The receiver's MAC address ends with its IPv4 address.
      [
        "hairpin",
        {
          hook: hookOf("ingress", HAIRPIN_IN),
          rules: [`meta protocol ip @ll,16,32 set @nh,128,32 fwd to "${BRIDGE}"`],
        },
      ],
      ...services.map(
        ({ name }) => [`service_${name}`, serviceChain([...(directory.replicas.get(name) ?? [])])] as const,
      ),
      ...linkChains(view),
    ]),
  };
}
