/** Makes and removes the network namespaces of containers. */

import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";

import { withDeadline } from "../../../shared/async/deadline.ts";
import { attemptAll } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import { tryDetachMount } from "../../../shared/linux/process.ts";
import { withoutPrefix } from "../../../shared/net/ipv4.ts";
import {
  DOCKER_RESOLVER_ADDRESS,
  macOfAddress,
  RESOLVER_ADDRESS,
  SERVICE_CIDR,
} from "../../../proto/contract/network.ts";
import type { Addresses, PrivateLink } from "../../../proto/gen/godwit/v1/network.ts";
import {
  addVeth,
  deleteLink,
  IFF_NOARP,
  IFF_UP,
  interfaceIndexOf,
  RouteSocket,
} from "../../native/netlink.ts";
import { runTool } from "../../native/run-tool.ts";
import { withinNetwork } from "../../native/within-namespace.ts";
import { LinkGroup } from "./container-links.ts";
import { HAS_IPV6, NO_LINK_LOCAL, routerOf } from "./ipv6.ts";

/** A container's network namespace. eth0 in it is one end of a veth pair, and the host has the other. */
export interface Attachment {
  readonly namespace: string;
  readonly namespacePath: string;
  readonly hostInterface: string;
}

export interface AttachmentAddress {
  /** IPv4 address with prefix length. */
  readonly address: string;
  readonly mac: string;
  readonly mtu: number;
  /** This node's address on the container network. Undefined means that there is no route to other networks. */
  readonly gateway?: string | undefined;
  readonly addresses?: Addresses | undefined;
}

export function attachmentOf(containerId: string): Attachment {
  const namespace = `gwc-${containerId}`;
  return {
    namespace,
    namespacePath: `/run/netns/${namespace}`,
    // Interface names have at most 15 characters.
    hostInterface: `gv${containerId.slice(0, 12)}`,
  };
}

const SETTINGS = [
  // The kernel itself announces the address when the link is plugged in (plug.ts).
  "net.ipv4.conf.eth0.arp_notify=1",
  ...(HAS_IPV6 ? ["net.ipv6.conf.eth0.disable_ipv6=1"] : []),
  // As in other container engines, all users may listen on every port, and ping without a raw socket. All
  // ports of the namespace belong to the one container.
  "net.ipv4.ip_unprivileged_port_start=0",
  "net.ipv4.ping_group_range=0 2147483647",
];

/** By default, conntrack forgets a half-closed connection after a silent minute, and the answer then finds no way. */
export const HALF_CLOSED = ["net/netfilter/nf_conntrack_tcp_timeout_close_wait", 3_600] as const;

const GATEWAY_SETTINGS = [
  HALF_CLOSED.join("="),
  // Ignore ICMP redirects: a host forwards some packets to a neighbour of their sender, whose routes must not change.
  "net.ipv4.conf.all.accept_redirects=0",
  "net.ipv4.conf.eth0.accept_redirects=0",
  // All interfaces receive the same broadcasts, so each must use only its own address in ARP.
  "net.ipv4.conf.all.arp_ignore=1",
  "net.ipv4.conf.all.arp_announce=2",
  "net.ipv4.conf.default.arp_notify=1",
  // After a move, conntrack picks up connections mid-stream, and the sockets validate the packets anyway.
  "net.netfilter.nf_conntrack_tcp_be_liberal=1",
  "net.netfilter.nf_conntrack_checksum=0",
];

const LAN6_SETTINGS = ["addr_gen_mode=1", "accept_ra=0", "accept_redirects=0", "disable_ipv6=0"].map(
  (setting) => `net.ipv6.conf.eth0.${setting}`,
);

function gatewayCommands({ address, addresses, gateway }: AttachmentAddress): string[] {
  if (gateway === undefined) return [];
  const way = `via ${gateway} dev eth0`;
  // A permanent entry: a restored socket may send before the link is plugged in, and ARP retries only after 1 s.
  const neighbour = `neigh add ${gateway} lladdr ${macOfAddress(gateway)} dev eth0 nud permanent`;
  const { address: lan, address6 } = addresses?.lan ?? {};
  if (lan === undefined) return [neighbour, `route add default ${way}`];
  return [
    neighbour,
    `addr add ${lan}/32 dev eth0`,
    `route add default ${way} src ${lan}`,
    ...[RESOLVER_ADDRESS, SERVICE_CIDR].map((to) => `route add ${to} ${way} src ${withoutPrefix(address)}`),
    ...(address6 === undefined
      ? []
      : [
          `addr add ${address6}/128 dev eth0 nodad`,
          `neigh replace ${routerOf(gateway)} lladdr ${macOfAddress(gateway)} dev eth0 nud permanent`,
          `route add default via ${routerOf(gateway)} dev eth0`,
        ]),
  ];
}

/** A private network's interface is a macvlan on eth0, so that a move has only one link to unplug and to plug in. */
function linkCommands({ address, address6, mac }: PrivateLink, at: number): string[] {
  const name = `eth${at + 1}`;
  return [
    `link add link eth0 name ${name} address ${mac} type macvlan mode private`,
    `link set ${name} ${NO_LINK_LOCAL} down`,
    `addr add ${address} brd + dev ${name}`,
    ...(address6 === ""
      ? []
      : [address6, linkLocalOf(address6)].map((one) => `addr add ${one} dev ${name} nodad`)),
    `link set ${name} up`,
  ];
}

export const linkLocalOf = (address6: string): string => address6.replace(/^.*::/, "fe80::");

/**
 * Makes the namespace with its address, but without a link to the container network. Sockets can be restored in it
 * (they need a route) while no packet comes in or goes out. Idempotent: what an earlier attempt left is replaced.
 *
 * @param makeNamespace Makes an empty network namespace with this name.
 */
export async function prepareAttachment(
  attachment: Attachment,
  address: AttachmentAddress,
  makeNamespace = (name: string): Promise<unknown> => runTool("ip", ["netns", "add", name]),
): Promise<void> {
  await removeAttachment(attachment);
  await makeNamespace(attachment.namespace);
  await makeLink(attachment, address, false);
}

/** Recreates a namespace's veth pair after somebody has deleted it. The new link is in the group `unfinished`. */
export async function replaceLink(attachment: Attachment, address: AttachmentAddress): Promise<void> {
  await removeLink(attachment);
  await makeLink(attachment, address, true);
}

const LINK_WITHIN_MS = 30_000;

/** The kernel waits for ever if it has leaked a reference to a link. */
async function inTime(change: Promise<void>): Promise<void> {
  const isDone = change.then(() => true);
  if (!(await withDeadline(isDone, LINK_WITHIN_MS)))
    throw new GodwitError("deadline", "the kernel did not make or delete the container's link in time");
}

async function makeLink(attachment: Attachment, address: AttachmentAddress, isAgain: boolean): Promise<void> {
  const links = address.addresses?.links ?? [];
  const { hostInterface, namespacePath: network } = attachment;
  await inTime(addVeth(hostInterface, isAgain ? LinkGroup.unfinished : 0, network));
  // The host itself must not answer on this link, so it has neither ARP nor a link-local address. When it is unplugged
  // from the bridge, what the container sends (a reset by a copy that is being removed, for example) must end here and
  // not in the host's own sockets.
  if (HAS_IPV6) writeFileSync(`/proc/sys/net/ipv6/conf/${hostInterface}/addr_gen_mode`, "1");
  using host = RouteSocket.open();
  host.setLink(interfaceIndexOf(hostInterface), { flags: IFF_UP | IFF_NOARP, mtu: address.mtu });
  const settings = [
    ...SETTINGS,
    ...(address.gateway === undefined ? [] : GATEWAY_SETTINGS),
    ...(address.addresses?.lan?.address6 === undefined ? [] : LAN6_SETTINGS),
    // When the link is recreated, set only eth0's sysctls: a running container may have changed the others.
  ].filter((setting) => !isAgain || setting.includes(".eth0."));
  withinNetwork(network, () => {
    for (const [name = "", value = ""] of settings.map((setting) => setting.split("=")))
      writeFileSync(`/proc/sys/${name.replaceAll(".", "/")}`, value);
  });
  await runTool("ip", ["-batch", "-"], {
    network,
    input: [
      "link set lo up",
      `link set eth0 address ${address.mac} mtu ${address.mtu}`,
      `addr add ${address.address} dev eth0`,
      "link set eth0 up",
      ...gatewayCommands(address),
      // With this source address, a DNS query can leave the namespace after the DNAT of gateways.ts.
      `route replace local ${DOCKER_RESOLVER_ADDRESS} dev lo src ${withoutPrefix(address.address)} table local`,
      ...links.flatMap(linkCommands),
      `route add 224.0.0.0/4 dev ${links.length === 0 ? "eth0" : "eth1"}`,
    ].join("\n"),
  });
}

const INTERFACES = "/proc/sys/net/ipv4/conf";

export const hostInterfaces = (): Set<string> => new Set(readdirSync(INTERFACES));

export const hasHostInterface = ({ hostInterface }: Attachment): boolean =>
  existsSync(`${INTERFACES}/${hostInterface}`);

async function removeLink(attachment: Attachment): Promise<void> {
  if (hasHostInterface(attachment)) await inTime(deleteLink(attachment.hostInterface));
}

export async function removeAttachment(attachment: Attachment): Promise<void> {
  await attemptAll([
    () => removeLink(attachment),
    () =>
      tryDetachMount(attachment.namespacePath).then(() => rmSync(attachment.namespacePath, { force: true })),
  ]);
}
