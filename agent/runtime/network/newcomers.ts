/** Temporarily keeps new TCP connections from reaching a running container, and all segments from a frozen one. */

import { runTool } from "../../native/run-tool.ts";
import type { Attachment } from "./attachment.ts";
import { addToSet } from "../../native/nftables.ts";

const TABLE = "godwit-newcomers";
const DROPPED = "dropped";
const TCP = 6;

/** Netdev group of the container's interface while new connections are dropped. Any other group lets them in. */
export const NEWCOMERS_WAIT = 0x6777;

/** Netdev group of the container's loopback interface while `dropLoopbackTcp` has an effect. */
export const STANDSTILL = 0x6778;

/**
 * Installs the rule that drops the first packets of new TCP connections while the container's interface is in
 * the group NEWCOMERS_WAIT. Changing the group takes effect at once. Existing connections are not disturbed.
 * Also undoes `dropLoopbackTcp`. Idempotent.
 */
export async function prepareNewcomersRule({
  namespacePath,
}: Pick<Attachment, "namespacePath">): Promise<void> {
  await runTool("nft", ["-f", "-"], {
    network: namespacePath,
    input: [
      `table inet ${TABLE}`,
      `delete table inet ${TABLE}`,
      `table inet ${TABLE} {`,
      `  set ${DROPPED} { type inet_proto; }`,
      "  chain in {",
      "    type filter hook input priority -300;",
      `    iifgroup ${NEWCOMERS_WAIT} tcp flags & (syn | ack) == syn drop`,
      `    iifgroup ${STANDSTILL} meta l4proto @${DROPPED} drop`,
      "  }",
      "}\n",
    ].join("\n"),
  });
}

/**
 * Drops all TCP on a loopback interface while it is in the group STANDSTILL. Changing the group cannot be the trigger: that
 * sends a netlink message to programs that watch interfaces, and CRIU refuses a frozen program with an unread one.
 */
export const dropLoopbackTcp = (namespacePath: string): void =>
  addToSet(namespacePath, TABLE, DROPPED, Uint8Array.of(TCP));
