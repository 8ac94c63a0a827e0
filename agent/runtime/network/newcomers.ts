/** Temporarily keeps new TCP connections from reaching a running container, and all segments from a frozen one. */

import type { Attachment } from "./attachment.ts";
import { addToSet, flushSet } from "../../native/nftables.ts";
import { runNft } from "./packet-filter.ts";

const TABLE = "godwit-newcomers";
const DROPPED = "dropped";
const TCP = 6;

/** Netdev group of the container's interface while new connections are dropped. Any other group lets them in. */
export const NEWCOMERS_WAIT = 0x6777;

/** Netdev group of the container's loopback interface while `dropTcp` has an effect. */
export const STANDSTILL = 0x6778;

/**
 * These rules drop the first packets of new TCP connections while the container's interface is in the group
 * NEWCOMERS_WAIT. Changing the group takes effect at once. Existing connections are not disturbed.
 */
export const NEWCOMERS_RULES = [
  `table inet ${TABLE}`,
  `delete table inet ${TABLE}`,
  `table inet ${TABLE} {`,
  `  set ${DROPPED} { type inet_proto; }`,
  "  chain in {",
  "    type filter hook input priority -300;",
  `    iifgroup ${NEWCOMERS_WAIT} tcp flags & (syn | ack) == syn drop`,
  `    iifgroup ${STANDSTILL} meta l4proto @${DROPPED} drop`,
  "  }",
  // Pacing goes on in a frozen container. TCP notices a drop here, and counts the segment as unsent instead of lost.
  "  chain out {",
  "    type filter hook output priority -300;",
  `    oifgroup != ${NEWCOMERS_WAIT} accept`,
  "    tcp flags & syn == syn accept",
  `    meta l4proto @${DROPPED} drop`,
  "  }",
  "}\n",
].join("\n");

/**
 * Undoes `dropTcp`. Installs the rules if they are missing: an earlier version may have made the namespace, or
 * the container may have replaced its firewall. Idempotent.
 */
export async function prepareNewcomersRule({
  namespacePath,
}: Pick<Attachment, "namespacePath">): Promise<void> {
  if (!flushSet(namespacePath, TABLE, DROPPED)) await runNft(NEWCOMERS_RULES, namespacePath);
}

/**
 * Drops all TCP on a loopback interface in the group STANDSTILL, and what leaves by one in NEWCOMERS_WAIT. Changing the group cannot be the trigger: that
 * sends a netlink message to programs that watch interfaces, and CRIU refuses a frozen program with an unread one.
 */
export const dropTcp = (namespacePath: string): void =>
  addToSet(namespacePath, TABLE, DROPPED, Uint8Array.of(TCP));
