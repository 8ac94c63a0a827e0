/** Sets up this host's part of the container network. */

import { readFile, writeFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";

import { GodwitError } from "../../../shared/error.ts";
import { withoutPrefix } from "../../../shared/net/ipv4.ts";
import { macOfAddress } from "../../../proto/contract/network.ts";
import type { NetworkSettings, Peer } from "../../../proto/gen/godwit/v1/agent.ts";
import { mustRun, runCommand } from "../../../shared/programs/command.ts";
import {
  addressFact,
  type Fact,
  floodFact,
  linkFacts,
  networkFact,
  routeFact,
  ruleFact,
  settingFact,
} from "./facts.ts";
import { NO_LINK_LOCAL } from "./ipv6.ts";
import { BRIDGE, FLOOD, HAIRPIN_IN, HAIRPIN_OUT, LASTING_RULE, TUNNEL } from "./names.ts";
import { enlargeTables, SIZES_FOR_ALL } from "./kernel-tables.ts";
import { floodedHosts } from "./survey.ts";
import { PORTS } from "../../../proto/contract/ports.ts";

/** Size of the outer Ethernet, IPv4, UDP and VXLAN headers. */
export const VXLAN_OVERHEAD_BYTES = 50;
/** Number of a routing table, and the priority of its rule. */
export const HAIRPIN_TABLE = 4788;
/** The kernel disables IPv6 on an interface with a smaller MTU. */
const MIN_IPV6_MTU = 1_280;
/**
 * Because of the hairpin's route, strict reverse-path filtering would fail, and a host with proxy ARP would answer for
 * all containers.
 */
const BRIDGE_SETTINGS = [
  settingFact(`net/ipv4/conf/${BRIDGE}/rp_filter`, "2"),
  settingFact(`net/ipv4/conf/${BRIDGE}/medium_id`, "-1"),
];

/**
 * This host's part of the container network: a bridge for its containers and a VXLAN tunnel to every other
 * host. Unknown and broadcast frames go to each peer, so no multicast is needed. Hosts learn where an address
 * is from the frames that it sends, so the gratuitous ARP after a move directs every host to the new place.
 */
export class OverlayNetwork {
  readonly #underlayAddress: string;
  #peers = new Set<string>();
  #settings: NetworkSettings | undefined;
  #mtu = 1450;
  #underlayMtu = 1500;
  #forwardedMtu = Infinity;

  constructor(underlayAddress: string) {
    this.#underlayAddress = underlayAddress;
  }

  /** Size of the largest packet that fits into the tunnel, in bytes. */
  get mtu(): number {
    return this.#mtu;
  }

  /** MTU of the host's interface through which the tunnel runs. */
  get underlayMtu(): number {
    return this.#underlayMtu;
  }

  /** The repair compares the kernel with these facts, which `configure` has set up. */
  get facts(): Fact[] {
    if (this.#settings === undefined) return [];
    const { cidr, nodeAddress } = this.#settings;
    const [mac, mtu] = [macOfAddress(nodeAddress), this.#mtu];
    return [
      ...linkFacts(BRIDGE, { state: "up", arp: "on", master: "none", mac, mtu: this.#bridgeMtu }),
      ...linkFacts(TUNNEL, { state: "up", master: BRIDGE, mtu }),
      ...[HAIRPIN_OUT, HAIRPIN_IN].flatMap((end) =>
        linkFacts(end, { state: "up", arp: "off", master: "none", mac, mtu }),
      ),
      addressFact(BRIDGE, nodeAddress),
      networkFact(BRIDGE, cidr),
      ruleFact(HAIRPIN_TABLE),
      routeFact(cidr, { dev: HAIRPIN_OUT }, HAIRPIN_TABLE),
      ...BRIDGE_SETTINGS,
      ...Array.from(this.#peers, floodFact),
    ];
  }

  get #bridgeMtu(): number {
    return Math.min(this.#mtu, this.#forwardedMtu);
  }

  /** Makes the next `configure` set up everything again. */
  forget(): void {
    this.#settings = undefined;
  }

  /** Sets up the host's network as described and changes only what differs. */
  async configure(settings: NetworkSettings, peers: readonly Peer[]): Promise<void> {
    if (JSON.stringify(this.#settings) !== JSON.stringify(settings)) {
      this.#underlayMtu = await this.#readUnderlayMtu();
      this.#mtu = settings.mtu > 0 ? settings.mtu : this.#underlayMtu - VXLAN_OVERHEAD_BYTES;
      await this.#build(settings);
      this.#peers = new Set(await floodedHosts());
      this.#settings = settings;
    }
    const wanted = new Set(
      peers.map((peer) => peer.underlayAddress).filter((a) => a !== this.#underlayAddress),
    );
    for (const peer of wanted) {
      if (this.#peers.has(peer)) continue;
      await mustRun("bridge", ["fdb", "append", FLOOD, "dev", TUNNEL, "dst", peer]);
    }
    for (const peer of this.#peers) {
      if (wanted.has(peer)) continue;
      await runCommand("bridge", ["fdb", "del", FLOOD, "dev", TUNNEL, "dst", peer]);
    }
    this.#peers = wanted;
  }

  /**
   * Lowers the bridge's MTU, so that the host itself sends "fragmentation needed" for forwarded packets that do not fit
   * the tunnel. The tunnel's own ICMP error inherits the packet's conntrack entry, so with NAT it is translated the
   * wrong way and never reaches the sender. Frames between containers are not subject to the bridge's MTU.
   */
  async fitInto(tunnelMtu: number): Promise<void> {
    const mtu = Math.min(this.#mtu, Math.max(tunnelMtu - VXLAN_OVERHEAD_BYTES, MIN_IPV6_MTU));
    this.#forwardedMtu = mtu;
    if (
      this.#settings !== undefined &&
      Number(await readFile(`/sys/class/net/${BRIDGE}/mtu`, "utf8")) !== mtu
    )
      await mustRun("ip", ["link", "set", BRIDGE, "mtu", String(mtu)]);
  }

  async #build(settings: NetworkSettings): Promise<void> {
    // If the setting is read-only, it is up to the operator.
    enlargeTables(SIZES_FOR_ALL);
    const mac = macOfAddress(settings.nodeAddress);
    // Both may exist already: when an agent restarts, its containers are still plugged in. udev would replace the MAC
    // address of a link that is made without one, and may do so after the next command.
    await runCommand("ip", ["link", "add", BRIDGE, "address", mac, "type", "bridge"]);
    await runCommand("ip", [
      ...["link", "add", TUNNEL, "type", "vxlan", "id", String(settings.vni)],
      ...["local", this.#underlayAddress, "dstport", String(PORTS.vxlan)],
    ]);
    await mustRun("ip", ["-batch", "-"], {
      input: [
        // Without a fixed address, a bridge takes the lowest one among its ports. It would change with every
        // container that comes or goes, and neighbours would send to a container's port.
        `link set ${BRIDGE} address ${mac} mtu ${this.#bridgeMtu} ${NO_LINK_LOCAL} nomaster arp on`,
        `link set ${TUNNEL} mtu ${this.#mtu} ${NO_LINK_LOCAL} master ${BRIDGE}`,
        // In one command, the link would come up first and give itself an IPv6 address.
        ...[BRIDGE, TUNNEL].map((link) => `link set ${link} up`),
        `addr replace ${settings.nodeAddress} dev ${BRIDGE}`,
      ].join("\n"),
    });
    // The kernel adds this route only for a new address. The command fails if the route exists.
    await runCommand("ip", [
      ...["route", "append", settings.cidr, "dev", BRIDGE],
      ...["proto", "kernel", "scope", "link", "src", withoutPrefix(settings.nodeAddress)],
    ]);
    await this.#buildHairpin(settings);
  }

  /**
   * Hairpin NAT: a container that connects to a published port of its host is sent back to the bridge. With
   * br_netfilter, which Docker loads, the kernel would bridge such a packet: with its sender's MAC address, and never
   * out of the port through which it came in. It routes properly if the route leads through another interface, so these
   * packets take a veth pair whose far end puts them on the bridge (rules/link-table.ts).
   */
  async #buildHairpin({ cidr, nodeAddress }: NetworkSettings): Promise<void> {
    const mac = macOfAddress(nodeAddress);
    const { stdout: rule } = await mustRun("ip", [
      "rule",
      "show",
      "priority",
      String(HAIRPIN_TABLE),
      "table",
      String(HAIRPIN_TABLE),
    ]);
    // The first command fails if the link exists already.
    await runCommand("ip", ["-force", "-batch", "-"], {
      input: [
        `link add ${HAIRPIN_OUT} address ${mac} type veth peer name ${HAIRPIN_IN} address ${mac}`,
        ...(rule === ""
          ? [
              `rule add priority ${HAIRPIN_TABLE} iif ${BRIDGE} to ${cidr} table ${HAIRPIN_TABLE} ${LASTING_RULE}`,
            ]
          : []),
      ].join("\n"),
    });
    await mustRun("ip", ["-batch", "-"], {
      input: [
        ...[HAIRPIN_OUT, HAIRPIN_IN].map(
          (end) => `link set ${end} address ${mac} mtu ${this.#mtu} ${NO_LINK_LOCAL} nomaster arp off`,
        ),
        ...[HAIRPIN_OUT, HAIRPIN_IN].map((end) => `link set ${end} up`),
        `route replace ${cidr} dev ${HAIRPIN_OUT} table ${HAIRPIN_TABLE}`,
      ].join("\n"),
    });
    for (const [path, value] of BRIDGE_SETTINGS) await writeFile(path, value);
  }

  async #readUnderlayMtu(): Promise<number> {
    for (const [name, addresses] of Object.entries(networkInterfaces())) {
      if (addresses?.some((entry) => entry.address === this.#underlayAddress) !== true) continue;
      return Number(await readFile(`/sys/class/net/${name}/mtu`, "utf8"));
    }
    throw new GodwitError(
      "invalid",
      `no interface of this host has the underlay address ${this.#underlayAddress}; correct underlayAddress in the agent's configuration`,
    );
  }
}
