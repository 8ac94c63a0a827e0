/** Removes the container network from a host that has left its cluster. */

import { runCommand } from "../../../shared/programs/command.ts";
import { BRIDGE, HAIRPIN_OUT, TUNNEL, WIREGUARD } from "./names.ts";
import { HAIRPIN_TABLE } from "./overlay.ts";
import { HOST_TABLE } from "./rules/host-table.ts";
import { LINK_TABLE } from "./rules/link-table.ts";
import { PORTS } from "../../../proto/contract/ports.ts";

/** A command fails if its object does not exist; such failures are ignored. */
export async function removeNetwork(): Promise<void> {
  for (const table of [`netdev ${LINK_TABLE}`, `ip ${HOST_TABLE}`, `ip6 ${HOST_TABLE}`])
    await runCommand("nft", [`delete table ${table}`]);
  await runCommand("ip", ["-force", "-batch", "-"], {
    input: [
      ...[HAIRPIN_TABLE, PORTS.vxlan].flatMap((table) => [
        `rule del priority ${table} table ${table}`,
        `route flush table ${table}`,
      ]),
      ...[TUNNEL, WIREGUARD, HAIRPIN_OUT, BRIDGE].map((link) => `link del ${link}`),
    ].join("\n"),
  });
}
