/** Raises the kernel's limit of neighbours (ARP entries) for hosts with many containers. */

import { readFileSync, writeFileSync } from "node:fs";

/** The limit applies to all network namespaces together. */
const FILE = "/proc/sys/net/ipv4/neigh/default/gc_thresh3";
/** The new limit. Each neighbour takes some 400 bytes. */
const NEIGHBOURS = 131_072;

/**
 * Raises the limit unless an operator has set a higher one. By default, the kernel holds 1,024 neighbour entries for
 * all containers of the host together. Once they are used up, no container can reach a new address, and a single
 * container that talks to that many addresses can cause that.
 */
export function raiseNeighbourLimit(file = FILE): void {
  try {
    if (Number(readFileSync(file, "utf8")) < NEIGHBOURS) writeFileSync(file, String(NEIGHBOURS));
  } catch {
    // Only the host's first network namespace has the file. If it is read-only, the limit is up to the
    // operator.
  }
}
