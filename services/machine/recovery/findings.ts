/** Merges the hosts' inventories into one view of the cluster. Pure. */

import { isFullName } from "../../../proto/contract/full-names.ts";
import { type ContainerRecord, decodeRecord } from "../../../agent/model/record.ts";
import { Directory } from "../../../proto/contract/directory-reader.ts";
import { GodwitError } from "../../../shared/error.ts";
import { isId } from "../../../proto/contract/ids.ts";
import { contains, numberOf, rangeOf } from "../../../shared/net/ipv4.ts";
import { CONTAINER_CIDR } from "../../../proto/contract/network.ts";
import { DirectoryPage } from "../../../proto/gen/godwit/v1/network.ts";
import type { Member } from "../control/plane.ts";
import type { Inventory } from "../../../agent/machine/inventory.ts";

export type Host = Member & Inventory;

export interface Copy {
  readonly node: string;
  readonly record: ContainerRecord;
}

export interface Findings {
  readonly hosts: readonly Host[];
  /** Names of the nodes that are gone for good. */
  readonly gone: readonly string[];
  /** The valid copy of each container that a host has, by id. */
  readonly copies: ReadonlyMap<string, Copy>;
  /** All containers and services, as the last leader has listed them. Undefined means that no host has a list. */
  readonly directory: Directory | undefined;
  readonly nowMs: number;
}

/**
 * Orders the copies of one container. The target of a move has the higher epoch, but its copy counts only once it has
 * run. Before that, the source still has the container.
 */
const rankOf = ({ epoch, status }: ContainerRecord): number => {
  if (status.kind !== "restoring" || status.stage === "ran") return epoch;
  return status.stage === "received" ? 0 : -1;
};

export function findingsOf(hosts: readonly Host[], gone: readonly string[], nowMs: number): Findings {
  const copies = new Map<string, Copy>();
  for (const { name, records } of hosts)
    for (const record of records.map(decodeRecord)) {
      if (
        !isId(record.containerId) ||
        !isFullName(record.spec.name) ||
        !contains(rangeOf(CONTAINER_CIDR), numberOf(record.address))
      )
        throw new GodwitError(
          "corrupt",
          `${name} has a damaged record of a container: mend it, or name the node with --gone`,
        );
      const other = copies.get(record.containerId)?.record;
      if (rankOf(record) > (other === undefined ? -1 : rankOf(other)))
        copies.set(record.containerId, { node: name, record });
    }
  const [newest] = hosts
    .flatMap(({ directory, leaderEpoch }) => (directory === undefined ? [] : { ...directory, leaderEpoch }))
    .sort((a, b) => b.leaderEpoch - a.leaderEpoch || b.atMs - a.atMs);
  const directory =
    newest && new Directory().take(DirectoryPage.decode(Buffer.from(newest.page, "base64")).listings);
  return { hosts, gone, copies, directory, nowMs };
}
