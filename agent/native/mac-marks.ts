/**
 * Appends the two nftables rules that copy the last four bytes of a MAC address to a mark and back. They are given
 * to the kernel as its own instructions (linux/netfilter/nf_tables.h): nft 1.0.6 cannot express the second, and
 * versions of nft disagree about the byte order of the first.
 */

import { close } from "node:fs";

import { GodwitError } from "../../proto/contract/error.ts";
import { NETLINK_NETFILTER } from "./kernel-constants.ts";
import {
  acknowledgement,
  attribute,
  bigEndian,
  message,
  nested,
  NLM_F_ACK,
  NLM_F_CREATE,
} from "./netlink-message.ts";
import { openNetlinkIn, sendNetlink } from "./netlink-socket.ts";

const Family = { ip: 2, netdev: 5 } as const;
const BATCH_BEGIN = 0x10;
const BATCH_END = 0x11;
const NFTABLES = 10;
const NEW_RULE = (NFTABLES << 8) | 6;
const NLM_F_APPEND = 0x800;
const REGISTER = 1;
const LINK_HEADER = 0;
const META_MARK = 3;
const CT_MARK = 3;
const [NTOH, HTON] = [0, 1];
/** Offsets of the last four bytes of the two addresses in an Ethernet header. */
const [DESTINATION_TAIL, SOURCE_TAIL] = [2, 8];

const text = (type: number, value: string): Buffer => attribute(type, Buffer.from(`${value}\0`));

/** @param values by the numbers of the instruction's attributes */
const instruction = (name: string, values: Readonly<Record<number, number>>): Buffer =>
  nested(
    1,
    text(1, name),
    nested(2, ...Object.entries(values).map(([type, value]) => bigEndian(Number(type), value))),
  );

const byteOrder = (direction: number): Buffer =>
  instruction("byteorder", { 1: REGISTER, 2: REGISTER, 3: direction, 4: 4, 5: 4 });

const SOURCE_TO_CT_MARK = [
  instruction("payload", { 1: REGISTER, 2: LINK_HEADER, 3: SOURCE_TAIL, 4: 4 }),
  byteOrder(NTOH),
  instruction("ct", { 2: CT_MARK, 4: REGISTER }),
];
const META_MARK_TO_DESTINATION = [
  instruction("meta", { 1: REGISTER, 2: META_MARK }),
  byteOrder(HTON),
  instruction("payload", { 2: LINK_HEADER, 3: DESTINATION_TAIL, 4: 4, 5: REGISTER }),
];

/**
 * @param table name of a table in the family ip, and of one in the family netdev
 * @param chains `remember`, of the first, gets the rule that sets a flow's mark from the sender's MAC address.
 * `steer`, of the second, gets the rule that sets the receiver's MAC address from a packet's mark.
 */
export function appendMacRules(
  namespacePath: string,
  table: string,
  chains: { readonly remember: string; readonly steer: string },
): void {
  const rule = (family: number, chain: string, instructions: readonly Buffer[]): Buffer =>
    message(
      NEW_RULE,
      NLM_F_ACK | NLM_F_CREATE | NLM_F_APPEND,
      ...[Buffer.from([family, 0, 0, 0]), text(1, table), text(2, chain), nested(4, ...instructions)],
    );
  const rules = [
    rule(Family.ip, chains.remember, SOURCE_TO_CT_MARK),
    rule(Family.netdev, chains.steer, META_MARK_TO_DESTINATION),
  ];
  const batch = Buffer.from([0, 0, 0, NFTABLES]);
  const descriptor = openNetlinkIn(namespacePath, NETLINK_NETFILTER);
  try {
    sendNetlink(
      descriptor,
      Buffer.concat([message(BATCH_BEGIN, 0, batch), ...rules, message(BATCH_END, 0, batch)]),
    );
    for (const _ of rules) {
      const errno = acknowledgement(descriptor);
      if (errno !== 0)
        throw new GodwitError("internal", `the kernel refused a rule of nftables: errno ${errno}`);
    }
  } finally {
    // Closing waits until the kernel has cleaned up after all earlier changes, so another thread does it.
    close(descriptor);
  }
}
