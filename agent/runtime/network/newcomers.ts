/** Temporarily keeps new TCP connections from reaching a running container, and all segments from a frozen one. */

import { mustRun } from "../../../shared/programs/command.ts";
import type { Attachment } from "./attachment.ts";

const TABLE = "godwit-newcomers";

/** Netdev group of the container's interface while new connections are dropped. Any other group lets them in. */
export const NEWCOMERS_WAIT = 0x6777;

/** Netdev group of the container's loopback interface while all TCP on it is dropped. */
export const STANDSTILL = 0x6778;

/**
 * Installs the rule that drops the first packets of new TCP connections while the container's interface is in
 * the group NEWCOMERS_WAIT. Changing the group takes effect at once. Existing connections are not disturbed.
 * A second rule does the same for STANDSTILL. Idempotent.
 */
export async function prepareNewcomersRule({ namespace }: Pick<Attachment, "namespace">): Promise<void> {
  await mustRun("ip", ["netns", "exec", namespace, "nft", "-f", "-"], {
    input: [
      `table inet ${TABLE}`,
      `delete table inet ${TABLE}`,
      `table inet ${TABLE} {`,
      "  chain in {",
      "    type filter hook input priority -300;",
      `    iifgroup ${NEWCOMERS_WAIT} tcp flags & (syn | ack) == syn drop`,
      `    iifgroup ${STANDSTILL} meta l4proto tcp drop`,
      "  }",
      "}\n",
    ].join("\n"),
  });
}
