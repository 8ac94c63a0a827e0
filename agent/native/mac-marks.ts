/**
 * Appends two nftables rules that store a sender's MAC address in the conntrack mark, and pass the mark on to the host.
 * They are sent as raw kernel expressions (linux/netfilter/nf_tables.h), because nft cannot express the second, and its
 * versions disagree about the byte order of the first.
 */

import { AF_INET } from "../../shared/linux/kernel-constants.ts";
import { bigEndian, message, nested, NLM_F_ACK, NLM_F_CREATE, text } from "./netlink-message.ts";
import { commit, NFTABLES } from "./nftables.ts";

const NEW_RULE = (NFTABLES << 8) | 6;
const NLM_F_APPEND = 0x800;
const REGISTER = 1;
const LINK_HEADER = 0;
const META_SECMARK = 14;
const CT_MARK = 3;
const NTOH = 0;
/** Offset of the last four bytes of the sender's address in an Ethernet header. */
const SOURCE_TAIL = 8;

/** @param values the instruction's attributes, keyed by their netlink type */
const instruction = (name: string, values: Readonly<Record<number, number>>): Buffer =>
  nested(
    1,
    text(1, name),
    nested(2, ...Object.entries(values).map(([type, value]) => bigEndian(Number(type), value))),
  );

const SOURCE_TO_MARK = [
  instruction("payload", { 1: REGISTER, 2: LINK_HEADER, 3: SOURCE_TAIL, 4: 4 }),
  instruction("byteorder", { 1: REGISTER, 2: REGISTER, 3: NTOH, 4: 4, 5: 4 }),
  instruction("ct", { 2: CT_MARK, 4: REGISTER }),
];
/**
 * The secmark is the only number that a packet keeps on its way into another network namespace. The rule cannot change
 * the frame itself, because kernels forbid that in the namespace of a system container.
 */
const MARK_TO_SECMARK = [
  instruction("ct", { 1: REGISTER, 2: CT_MARK }),
  instruction("meta", { 2: META_SECMARK, 3: REGISTER }),
];

/**
 * @param table name of a table in the family ip
 * @param chains `remember` gets the rule that sets a flow's mark to the last four bytes of the sender's MAC address.
 * `recall` gets the rule that sets a packet's secmark to its flow's mark.
 */
export function appendMacRules(
  namespacePath: string,
  table: string,
  chains: { readonly remember: string; readonly recall: string },
): void {
  const rule = (chain: string, instructions: readonly Buffer[]): Buffer =>
    message(
      NEW_RULE,
      NLM_F_ACK | NLM_F_CREATE | NLM_F_APPEND,
      ...[Buffer.from([AF_INET, 0, 0, 0]), text(1, table), text(2, chain), nested(4, ...instructions)],
    );
  commit(namespacePath, [rule(chains.remember, SOURCE_TO_MARK), rule(chains.recall, MARK_TO_SECMARK)]);
}
