/** Enlarges the tables that the kernel keeps for all namespaces together. An unused entry takes no memory. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { totalmem } from "node:os";

import { messageOf } from "../../../shared/error.ts";

type Sizes = Readonly<Record<string, number>>;

const NEIGHBOURS = "net/ipv4/neigh/default/gc_thresh3";
/** Each event that io_setup(2) reserves takes at least this much of its container's memory. */
const AIO_EVENT_BYTES = 64;

/**
 * By default, the kernel holds 1,024 neighbours (ARP entries) of some 400 bytes each. Once they are used up, no container
 * can reach a new address.
 */
export const SIZES_FOR_ALL: Sizes = { [NEIGHBOURS]: 131_072 };

/** With these sizes, an isolated container meets its own limit (agent/model/shares.ts) before a table is full. */
export const SIZES_FOR_ISOLATED: Sizes = {
  ...SIZES_FOR_ALL,
  "net/ipv6/neigh/default/gc_thresh3": 131_072,
  "net/netfilter/nf_conntrack_max": 262_144,
  "kernel/pty/max": 262_144,
  // The kernel cannot limit AIO by user or cgroup. No container has enough memory to fill a table of this size.
  "fs/aio-max-nr": Math.ceil(totalmem() / AIO_EVENT_BYTES),
};

/** Keeps any larger size that an operator has set. Returns why sizes could not be changed. */
export function enlargeTables(sizes: Sizes, folder = "/proc/sys"): string[] {
  // Only the initial network namespace has this file. A host in another one shares its kernel, and leaves it alone.
  if (!existsSync(`${folder}/${NEIGHBOURS}`)) return [];
  return Object.entries(sizes).flatMap(([name, size]) => {
    const file = `${folder}/${name}`;
    try {
      if (existsSync(file) && Number(readFileSync(file, "utf8")) < size) writeFileSync(file, String(size));
      return [];
    } catch (error) {
      return `${name}=${size}: ${messageOf(error)}`;
    }
  });
}
