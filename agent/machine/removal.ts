/** Removes the container network from a host that has left its cluster. */

import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { removeZone, removeZoneOffline } from "../runtime/network/firewalld/zone.ts";
import { forwardChains, isOfFirewalld } from "../runtime/network/forward-chains.ts";
import { HostForwarding } from "../runtime/network/forwarding/forwarding.ts";
import { BRIDGE, HAIRPIN_OUT, HOST_TABLE, TUNNEL, WIREGUARD } from "../runtime/network/names.ts";
import { HAIRPIN_TABLE } from "../runtime/network/overlay.ts";
import { RESET_TABLE } from "../runtime/network/resets.ts";
import { LINK_TABLE } from "../runtime/network/rules/link-table.ts";
import { SHARE_TABLE } from "../runtime/network/rules/share-tables.ts";
import { PORTS } from "../../proto/contract/ports.ts";

/** Deleting a table, rule or link fails if it does not exist; such failures are ignored. */
export async function removeNetwork(stateDir: string): Promise<void> {
  await new HostForwarding(stateDir).release();
  for (const table of [
    `netdev ${LINK_TABLE}`,
    `ip ${HOST_TABLE}`,
    `ip6 ${HOST_TABLE}`,
    `ip ${SHARE_TABLE}`,
    `inet ${RESET_TABLE}`,
  ])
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
  const { stdout } = await mustRun("nft", ["-j", "list", "chains"]);
  await (forwardChains(stdout, HOST_TABLE).some(isOfFirewalld) ? removeZone() : removeZoneOffline());
}
