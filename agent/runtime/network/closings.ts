/** Keeps the connections of a container open while it sleeps or is being restored. */

import { existsSync } from "node:fs";

import { deleteTable } from "../../native/nftables.ts";
import type { Attachment } from "./attachment.ts";
import { runNft } from "./packet-filter.ts";

const TABLE = "godwit-arrival";
export const Mark = {
  /** CRIU (SOCCR_MARK) and the agent bring a restored connection into its state with packets that seem to come from its peer. */
  injected: 0xc114,
  /** The peer must never hear of a socket with this mark. */
  muted: 0xc115,
} as const;

/** The interfaces of a container that sleeps or is being restored are in this netdev group until it runs. */
export const MUTED = 0x6779;

/** These chains make a muted interface drop everything but ARP, neighbour discovery and queries for multicast groups. */
const MUTING = [
  "  chain muted_in {",
  "    type filter hook prerouting priority -500;",
  "    icmpv6 type 130-136 accept",
  `    iifgroup ${MUTED} drop`,
  "  }",
  // A restore may fail and be retried from the same dump, so peers must not see TCP segments from it until it succeeds. TCP
  // notices a drop here and sends the segment at the next ACK. One that was lost on the link would have to time out.
  "  chain muted_out {",
  "    type filter hook postrouting priority -500;",
  // The kernel gives a handshake up if it cannot repeat its answer.
  `    oifgroup ${MUTED} tcp flags & (syn | ack) != (syn | ack) drop`,
  "  }",
];

/**
 * These rules drop every packet from a restored container that would end a connection. They stay until it runs.
 *
 * The container's address is announced shortly before it runs. If the restore failed then, the kernel would reset the
 * container's connections. They would be lost although the container can still be restored, or is resumed on its source
 * host. TCP retransmits what was dropped.
 */
export const CLOSING_RULES = [
  `table inet ${TABLE} {`,
  "  chain out {",
  "    type filter hook output priority raw;",
  // Conntrack would take such a packet for another connection if the real one is translated, and change its port.
  `    meta mark ${Mark.injected} notrack accept`,
  `    meta mark ${Mark.muted} drop`,
  "    tcp flags & (fin | rst) != 0 drop",
  "    icmp type destination-unreachable drop",
  "    icmpv6 type destination-unreachable drop",
  "  }",
  ...MUTING,
  "}\n",
].join("\n");

export const holdClosings = ({ namespacePath }: Attachment): Promise<void> =>
  runNft(CLOSING_RULES, namespacePath);

/** Removes the CLOSING_RULES. Idempotent. It starts no program, because clients are waiting for their answers. */
export function releaseClosings({ namespacePath }: Attachment): void {
  if (existsSync(namespacePath)) deleteTable(namespacePath, TABLE);
}
