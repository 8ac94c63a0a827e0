/**
 * Resets a connection of which one end is gone, at the end that is left.
 *
 * A reset counts only with the exact sequence number, which only the peer knows. So the peer gets a probe that it must
 * answer with its state (RFC 5961), and that answer is refused. The probe repeats the handshake's segment, because
 * conntrack lets that pass on a known connection, and takes any other with a wrong sequence number for invalid.
 */

import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";

import { TCP_ACK, TCP_SYN } from "../../../shared/linux/kernel-constants.ts";
import { tcpPacket } from "../../model/packets.ts";
import { deleteTable } from "../../native/nftables.ts";
import { RawSockets } from "../../native/raw-socket.ts";
import type { Endpoint } from "../../native/tcp-connections.ts";
import { withinNetwork } from "../../native/within-namespace.ts";
import { runNft } from "./packet-filter.ts";

export const RESET_TABLE = "godwit-resets";
/** The rules end by themselves, in case the agent dies. */
const REFUSED_FOR = "3s";

export interface DeadConnection {
  readonly gone: Endpoint;
  readonly peer: Endpoint;
  /** The address and port under which the end that is gone knew its peer, if this namespace translates them. */
  readonly peerKnownAs?: Endpoint;
  /** The end that is gone had opened the connection. */
  readonly isOutgoing: boolean;
}

/** Tuples of conntrack have numbers. */
export function endpointOf(ipv4: number, port: number): Endpoint {
  const address = Buffer.alloc(4);
  address.writeUInt32BE(ipv4);
  return { address, port };
}

const textOf = ({ address, port }: Endpoint): string =>
  `${address.byteLength === 4 ? address.join(".") : address.toString("hex").replace(/....(?!$)/g, "$&:")} . ${port}`;

/** Identifies a connection. It is also its element in a set of nftables. */
export const keyOf = ({ gone, peer }: Pick<DeadConnection, "gone" | "peer">): string =>
  `${textOf(peer)} . ${textOf(gone)}`;

/**
 * Makes the peers speak. A kernel that has the address of `gone` then resets the connections that it does not know, and
 * the others are not disturbed. Linux answers at most one probe of a connection in half a second.
 */
export function probePeers(namespacePath: string, connections: readonly DeadConnection[]): void {
  using sockets = new RawSockets(0);
  const failures: unknown[] = [];
  withinNetwork(namespacePath, () => {
    for (const connection of connections)
      try {
        sockets.send(probeFor(connection));
      } catch (error) {
        failures.push(error);
      }
  });
  // A single probe without a route, or without room in a queue, is like one that is lost on its way.
  if (failures.length > 0 && failures.length === connections.length) throw failures[0];
}

const probeFor = ({ gone, isOutgoing, peer, peerKnownAs: to = peer }: DeadConnection): Buffer =>
  tcpPacket(
    { from: gone.address, fromPort: gone.port, to: to.address, toPort: to.port },
    {
      sequence: randomInt(2 ** 32),
      acknowledged: 0,
      flags: isOutgoing ? TCP_SYN : TCP_SYN | TCP_ACK,
      window: 0,
    },
  );

const FAMILIES = [
  { ip: "ip", type: "ipv4_addr", bytes: 4 },
  { ip: "ip6", type: "ipv6_addr", bytes: 16 },
] as const;

/** Like `probePeers`, but this namespace refuses the answers itself. They must pass through it. Idempotent. */
export async function resetPeers(
  namespacePath: string,
  connections: readonly DeadConnection[],
): Promise<void> {
  if (connections.length === 0) return;
  const table = `inet ${RESET_TABLE}`;
  const commands = [`add table ${table}`, `flush table ${table}`, `add chain ${table} refuse`];
  for (const { bytes, ip, type } of FAMILIES) {
    const keys = connections.filter(({ gone }) => gone.address.byteLength === bytes).map(keyOf);
    commands.push(
      `add set ${table} dead_${ip} { type ${type} . inet_service . ${type} . inet_service; timeout ${REFUSED_FOR}; }`,
      `add rule ${table} refuse ${ip} saddr . tcp sport . ${ip} daddr . tcp dport @dead_${ip} reject with tcp reset`,
      ...(keys.length === 0 ? [] : [`add element ${table} dead_${ip} { ${keys.join(", ")} }`]),
    );
  }
  // After DNAT and before SNAT, a packet has the real addresses of both ends.
  for (const hook of ["input", "forward", "output"])
    commands.push(
      `add chain ${table} ${hook} { type filter hook ${hook} priority filter - 10; }`,
      `add rule ${table} ${hook} tcp flags & (syn | rst) == 0 jump refuse`,
    );
  await runNft(`${commands.join("\n")}\n`, namespacePath);
  probePeers(namespacePath, connections);
}

/** Removes what `resetPeers` has left. */
export function endResets(namespacePath: string): void {
  if (existsSync(namespacePath)) deleteTable(namespacePath, RESET_TABLE);
}
