/**
 * Finds out whether the tunnel would work through WireGuard, while it still runs in the clear. A handshake does not show
 * that: a firewall may drop what comes out of WireGuard, and a path may drop large packets. So each host sends a packet
 * of full size to the tunnel port of all others, and reports whose packets it gets.
 */

import { PORTS } from "../../../proto/contract/ports.ts";
import type { Peer } from "../../../proto/gen/godwit/v1/agent.ts";
import { SOL_SOCKET } from "../../../shared/linux/kernel-constants.ts";
import { orUndefined } from "../../../shared/or-undefined.ts";
import { addressBytes } from "../../model/addresses.ts";
import { InetSocket } from "../../native/inet-socket.ts";
import { runTool } from "../../native/run-tool.ts";
import { hostIndexOf } from "./container-links.ts";
import { HOST_TABLE, WIREGUARD } from "./names.ts";
import { HEARD } from "./rules/tunnel-rules.ts";

const SO_BINDTOIFINDEX = 62;
const IP_AND_UDP_BYTES = 28;
const VNI_AT = 4;

/** @param bytes the size of each IP packet */
export function sendProbes(from: string, others: readonly Peer[], vni: number, bytes: number): void {
  // Firewalls treat this like any packet of the tunnel. The tunnel discards it, because its flags are zero.
  const probe = Buffer.alloc(bytes - IP_AND_UDP_BYTES);
  probe.writeUIntBE(vni, VNI_AT, 3);
  const link = hostIndexOf(WIREGUARD);
  if (link === 0) return;
  for (const { underlayAddress } of others) {
    // Packets that wait for a handshake would fill the buffer of a shared socket.
    using socket = InetSocket.open(addressBytes(from), "udp");
    socket.set([SOL_SOCKET, SO_BINDTOIFINDEX], link);
    socket.bind(addressBytes(from), 0);
    // This fails while the peer has no key, or if a firewall forbids it. The peer then reports that it hears nothing.
    orUndefined(() => socket.sendTo(addressBytes(underlayAddress), probe, PORTS.vxlan));
  }
}

/** Returns the names of the nodes whose packets have not arrived lately. */
export async function unheardAmong(others: readonly Peer[]): Promise<string[]> {
  const listing = await runTool("nft", ["list", "set", "ip", HOST_TABLE, HEARD]);
  const heard = new Set(listing.match(/\d+\.\d+\.\d+\.\d+/g));
  return others.flatMap(({ node, underlayAddress }) => (heard.has(underlayAddress) ? [] : node)).sort();
}
