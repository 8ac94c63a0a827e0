/** Changes nftables by netlink (linux/netfilter/nf_tables.h), where nft cannot or would take too long to start. */

import { close } from "node:fs";
import { constants } from "node:os";

import { GodwitError } from "../../shared/error.ts";
import { NETLINK_NETFILTER } from "../../shared/linux/kernel-constants.ts";
import {
  acknowledgement,
  attribute,
  message,
  nested,
  NLM_F_ACK,
  NLM_F_CREATE,
  text,
} from "./netlink-message.ts";
import { openNetlinkIn, sendNetlink } from "./netlink-socket.ts";

const BATCH_BEGIN = 0x10;
const BATCH_END = 0x11;
export const NFTABLES = 10;
const NEW_TABLE = NFTABLES << 8;
const DELETE_TABLE = (NFTABLES << 8) | 2;
const NEW_ELEMENT = (NFTABLES << 8) | 12;
const DELETE_ELEMENTS = (NFTABLES << 8) | 14;
/** This struct nfgenmsg names the family inet. */
const INET = Buffer.from([1, 0, 0, 0]);

/** @param table name of a table in the family inet */
export function addToSet(namespacePath: string, table: string, set: string, key: Uint8Array): void {
  const elements = nested(3, nested(1, nested(1, attribute(1, key))));
  const parts = [INET, text(1, table), text(2, set), elements];
  commit(namespacePath, [message(NEW_ELEMENT, NLM_F_ACK | NLM_F_CREATE, ...parts)]);
}

/** Empties a set of a table in the family inet. Returns false if there is no such set. */
export function flushSet(namespacePath: string, table: string, set: string): boolean {
  const parts = [INET, text(1, table), text(2, set)];
  return commit(namespacePath, [message(DELETE_ELEMENTS, NLM_F_ACK, ...parts)], constants.errno.ENOENT);
}

/** Deletes a table of the family inet, if it exists. It is added first, because a failed transaction blocks for 10 ms. */
export function deleteTable(namespacePath: string, table: string): void {
  const change = (type: number): Buffer => message(type, NLM_F_ACK, INET, text(1, table));
  commit(namespacePath, [change(NEW_TABLE), change(DELETE_TABLE)]);
}

/**
 * Makes the changes in one transaction. Each must have NLM_F_ACK.
 * @param harmless an errno for which this returns false instead of throwing
 */
export function commit(namespacePath: string, changes: readonly Buffer[], harmless = 0): boolean {
  const batch = Buffer.from([0, 0, 0, NFTABLES]);
  const descriptor = openNetlinkIn(namespacePath, NETLINK_NETFILTER);
  try {
    sendNetlink(
      descriptor,
      Buffer.concat([message(BATCH_BEGIN, 0, batch), ...changes, message(BATCH_END, 0, batch)]),
    );
    for (const _ of changes) {
      const errno = acknowledgement(descriptor);
      if (errno === 0) continue;
      if (errno === harmless) return false;
      throw new GodwitError("internal", `the kernel refused a change of nftables: errno ${errno}`);
    }
    return true;
  } finally {
    // Closing blocks until the kernel has cleaned up after all earlier changes, so do it on another thread.
    close(descriptor);
  }
}
