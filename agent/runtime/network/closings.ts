/** Keeps the connections of a container open while it sleeps or is being restored. */

import { existsSync } from "node:fs";

import { deleteTable } from "../../native/nftables.ts";
import type { Attachment } from "./attachment.ts";
import { runNft } from "./packet-filter.ts";

const TABLE = "godwit-arrival";
/** Mark of the packets with which CRIU brings a half-closed connection into its state (SOCCR_MARK). */
const CRIU_MARK = "0xc114";

/** A sleeper's interfaces are in this netdev group until it runs again. */
export const MUTED = 0x6779;

/** These chains make a muted interface drop everything but ARP, neighbour discovery and queries for multicast groups. */
const MUTING = [
  "  chain muted_in {",
  "    type filter hook prerouting priority -500;",
  "    icmpv6 type 130-136 accept",
  `    iifgroup ${MUTED} drop`,
  "  }",
  // A wake may fail and be retried from the same dump, so peers must not see TCP segments from it until it succeeds.
  "  chain muted_out {",
  "    type filter hook postrouting priority -500;",
  `    oifgroup ${MUTED} meta l4proto tcp drop`,
  "  }",
];

/**
 * Returns rules that drop every packet from a restored container that would end a connection. They stay until it runs.
 *
 * The container's address is announced shortly before it runs. If the restore failed then, the kernel would reset the
 * container's connections. They would be lost although the container can still be restored, or is resumed on its source
 * host. TCP retransmits what was dropped.
 */
export const closingRules = (asleep?: "asleep"): string =>
  [
    `table inet ${TABLE} {`,
    "  chain out {",
    "    type filter hook output priority 0;",
    `    meta mark ${CRIU_MARK} accept`,
    "    tcp flags & (fin | rst) != 0 drop",
    "    icmp type destination-unreachable drop",
    "    icmpv6 type destination-unreachable drop",
    "  }",
    ...(asleep === undefined ? [] : MUTING),
    "}\n",
  ].join("\n");

export const holdClosingsAsleep = ({ namespacePath }: Attachment): Promise<void> =>
  runNft(closingRules("asleep"), namespacePath);

/** Removes the `closingRules`. Idempotent. It starts no program, because clients are waiting for their answers. */
export function releaseClosings({ namespacePath }: Attachment): void {
  if (existsSync(namespacePath)) deleteTable(namespacePath, TABLE);
}
