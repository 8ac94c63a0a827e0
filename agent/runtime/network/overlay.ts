/** Sets up this host's part of the container network. */

import { readFile, writeFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";

import { GodwitError } from "../../../proto/contract/error.ts";
import { macOfAddress } from "../../../proto/contract/network.ts";
import { VXLAN_PORT } from "../../../proto/contract/vxlan.ts";
import type { NetworkSettings, Peer } from "../../../proto/gen/godwit/v1/agent.ts";
import { mustRun, runCommand } from "../../native/command.ts";
import { NO_LINK_LOCAL } from "./ipv6.ts";
import { BRIDGE, HAIRPIN_IN, HAIRPIN_OUT, TUNNEL } from "./names.ts";
import { raiseNeighbourLimit } from "./neighbour-limit.ts";

/** Size of the outer Ethernet, IPv4, UDP and VXLAN headers. */
const VXLAN_OVERHEAD_BYTES = 50;
/** Number of a routing table, and the priority of its rule. */
export const HAIRPIN_TABLE = 4788;
/** The kernel turns IPv6 off on an interface with less. */
const LEAST_IPV6_MTU = 1_280;
const FLOOD = "00:00:00:00:00:00";

/**
 * This host's part of the container network: a bridge for its containers and a VXLAN tunnel to every other
 * host. Unknown and broadcast frames go to each peer, so no multicast is needed. Hosts learn where an address
 * is from the frames that it sends, so the gratuitous ARP after a move directs every host to the new place.
 */
export class OverlayNetwork {
  readonly #underlayAddress: string;
  #peers = new Set<string>();
  #settings: string | undefined;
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

  /** Sets up the host's network as described and changes only what differs. */
  async configure(settings: NetworkSettings, peers: readonly Peer[]): Promise<void> {
    const key = JSON.stringify(settings);
    if (this.#settings !== key) {
      this.#underlayMtu = await this.#readUnderlayMtu();
      this.#mtu = settings.mtu > 0 ? settings.mtu : this.#underlayMtu - VXLAN_OVERHEAD_BYTES;
      await this.#build(settings);
      this.#peers = await existingPeers();
      this.#settings = key;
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
   * Makes the host itself answer packets that it forwards and that would not fit into the tunnel. The tunnel's own
   * answer keeps the tracked connection of the packet that it is made from, so for a translated connection it is
   * translated the wrong way and never reaches the sender. Frames between containers do not go by the bridge's MTU.
   */
  async fitInto(tunnelMtu: number): Promise<void> {
    const mtu = Math.min(this.#mtu, Math.max(tunnelMtu - VXLAN_OVERHEAD_BYTES, LEAST_IPV6_MTU));
    this.#forwardedMtu = mtu;
    if (
      this.#settings !== undefined &&
      Number(await readFile(`/sys/class/net/${BRIDGE}/mtu`, "utf8")) !== mtu
    )
      await mustRun("ip", ["link", "set", BRIDGE, "mtu", String(mtu)]);
  }

  async #build(settings: NetworkSettings): Promise<void> {
    raiseNeighbourLimit();
    // Both may exist already: when an agent restarts, its containers are still plugged in.
    await runCommand("ip", ["link", "add", BRIDGE, "type", "bridge"]);
    await runCommand("ip", [
      ...["link", "add", TUNNEL, "type", "vxlan", "id", String(settings.vni)],
      ...["local", this.#underlayAddress, "dstport", String(VXLAN_PORT)],
    ]);
    await mustRun("ip", ["-batch", "-"], {
      input: [
        // Without a fixed address, a bridge takes the lowest one among its ports. It would change with every
        // container that comes or goes, and neighbours would send to a container's port.
        `link set ${BRIDGE} address ${macOfAddress(settings.nodeAddress)} mtu ${Math.min(this.#mtu, this.#forwardedMtu)} ${NO_LINK_LOCAL} up`,
        `link set ${TUNNEL} mtu ${this.#mtu} ${NO_LINK_LOCAL} master ${BRIDGE} up`,
        `addr replace ${settings.nodeAddress} dev ${BRIDGE}`,
      ].join("\n"),
    });
    await this.#buildHairpin(settings);
  }

  /**
   * A container that connects to a published port of its host is translated and sent back to the bridge. With
   * br_netfilter, which Docker loads, the kernel would pass such a packet on as it came: with its sender's MAC address,
   * and never out of the port through which it came in. It routes properly if the way leads through another
   * interface, so these packets take a link whose far end puts them on the bridge (rules/link-table.ts).
   */
  async #buildHairpin({ cidr, nodeAddress }: NetworkSettings): Promise<void> {
    // These two fail when they exist already.
    await runCommand("ip", ["-force", "-batch", "-"], {
      input: [
        `link add ${HAIRPIN_OUT} type veth peer name ${HAIRPIN_IN}`,
        `rule add priority ${HAIRPIN_TABLE} iif ${BRIDGE} to ${cidr} table ${HAIRPIN_TABLE}`,
      ].join("\n"),
    });
    await mustRun("ip", ["-batch", "-"], {
      input: [
        ...[HAIRPIN_OUT, HAIRPIN_IN].map(
          (end) =>
            `link set ${end} address ${macOfAddress(nodeAddress)} mtu ${this.#mtu} ${NO_LINK_LOCAL} arp off up`,
        ),
        `route replace ${cidr} dev ${HAIRPIN_OUT} table ${HAIRPIN_TABLE}`,
      ].join("\n"),
    });
    // Because of that route, a strict check of the way back would fail, and a host that answers ARP for others would
    // answer for all containers.
    for (const [name, value] of [
      ["rp_filter", "2"],
      ["medium_id", "-1"],
    ] as const)
      await writeFile(`/proc/sys/net/ipv4/conf/${BRIDGE}/${name}`, value);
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

async function existingPeers(): Promise<Set<string>> {
  const { stdout } = await mustRun("bridge", ["fdb", "show", "dev", TUNNEL]);
  const peers = new Set<string>();
  for (const line of stdout.split("\n")) {
    const destination = new RegExp(`^${FLOOD} dst (\\S+)`).exec(line)?.[1];
    if (destination !== undefined) peers.add(destination);
  }
  return peers;
}
