/** Writes tars in the format of POSIX.1-2001: what a header block cannot hold goes into a PAX header before it. */

import { GodwitError } from "../error.ts";
import { quotedName, toByteString } from "../text/byte-string.ts";
import {
  BLOCK_BYTES,
  checksumOf,
  FIELDS,
  type MemberType,
  paddingOf,
  putNumber,
  putText,
  TYPE_FLAGS,
} from "./block.ts";
import type { TarHeader } from "./header.ts";
import { encodePax, formatTime, type PaxRecords } from "./pax.ts";

/** Describes a new member. Strings are byte strings. */
export interface TarMember {
  readonly name: string;
  readonly type: MemberType;
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly mtimeNs: bigint;
  /** Size of the body that follows. */
  readonly bodyBytes: number;
  readonly linkName?: string;
  readonly major?: number;
  readonly minor?: number;
  readonly pax: PaxRecords;
}

/** A file with these fields belongs to root, and has the same header whenever it is written. */
export const PLAIN_FILE = { type: "file", mode: 0o644, uid: 0, gid: 0, mtimeNs: 0n, pax: {} } as const;
export const TAR_END = Buffer.alloc(2 * BLOCK_BYTES);

const SECOND_NS = 1_000_000_000n;

export function encodeTarHeader(member: TarMember): Buffer {
  const { bodyBytes, linkName = "", major, minor, mtimeNs, name, type } = member;
  const [block, pax] = [Buffer.allocUnsafe(BLOCK_BYTES).fill(0), { ...member.pax }];
  putNumber(block, FIELDS.mode, member.mode & 0o7777);
  for (const id of ["uid", "gid"] as const)
    if (!putNumber(block, FIELDS[id], member[id])) pax[id] = String(member[id]);
  if (!putNumber(block, FIELDS.mtime, Number(mtimeNs / SECOND_NS)) || mtimeNs % SECOND_NS !== 0n)
    pax["mtime"] = formatTime(mtimeNs);
  if (major !== undefined) putNumber(block, FIELDS.major, major);
  if (minor !== undefined) putNumber(block, FIELDS.minor, minor);
  return encodeOnBlock({
    block,
    bodyBytes,
    linkName,
    name: type === "directory" ? `${name}/` : name,
    pax,
    type,
  });
}

/**
 * Encodes a header that takes its owner, mode and time from an existing block. The digests of imported images depend on
 * each of these bytes.
 * @param last records that go behind all others
 */
export function encodeOnBlock(
  header: Pick<TarHeader, "block" | "bodyBytes" | "linkName" | "name" | "pax" | "type">,
  last: PaxRecords = {},
): Buffer {
  const { bodyBytes, linkName, name, type } = header;
  const pax = { ...header.pax };
  const block = Buffer.from(header.block).fill(0, FIELDS.prefix[0]);
  if (!putText(block, FIELDS.name, name)) pax["path"] = name;
  if (!putText(block, FIELDS.linkName, linkName)) pax["linkpath"] = linkName;
  if (!putNumber(block, FIELDS.size, bodyBytes)) {
    putNumber(block, FIELDS.size, 0);
    pax["size"] = String(bodyBytes);
  }
  if (type !== "unknown") putText(block, FIELDS.flag, TYPE_FLAGS[type]);
  const records = encodePax(Object.assign(pax, last));
  return records.length === 0 ? finished(block) : Buffer.concat([paxHeaderOf(records), finished(block)]);
}

function paxHeaderOf(records: Buffer): Buffer {
  const blocks = Buffer.allocUnsafe(BLOCK_BYTES + records.length + paddingOf(records.length)).fill(0);
  putText(blocks, FIELDS.name, "PaxHeader");
  putNumber(blocks, FIELDS.mode, PLAIN_FILE.mode);
  putNumber(blocks, FIELDS.size, records.length);
  putText(blocks, FIELDS.flag, "x");
  blocks.set(records, BLOCK_BYTES);
  return finished(blocks);
}

function finished(block: Buffer): Buffer {
  putText(block, FIELDS.magic, "ustar\x0000");
  putText(block, FIELDS.checksum, `${checksumOf(block).toString(8).padStart(6, "0")}\0 `);
  return block;
}

/** Yields a member with its header and padding. It throws if the body has another size than the header says. */
export async function* writeMember(
  member: TarMember,
  body: AsyncIterable<Buffer> | Iterable<Buffer>,
): AsyncGenerator<Buffer> {
  yield encodeTarHeader(member);
  let bytes = 0;
  for await (const piece of body) {
    bytes += piece.length;
    yield piece;
  }
  if (bytes !== member.bodyBytes)
    throw new GodwitError("unavailable", `${quotedName(member.name)} changed while it was packed`);
  if (paddingOf(bytes) > 0) yield Buffer.alloc(paddingOf(bytes));
}

/** Yields a whole tar of one file. */
export async function* tarOfFile(
  name: string,
  content: Buffer,
  fields: Partial<TarMember>,
): AsyncGenerator<Buffer> {
  const member = { ...PLAIN_FILE, ...fields, name: toByteString(name), bodyBytes: content.length };
  yield* writeMember(member, content.length === 0 ? [] : [content]);
  yield TAR_END;
}
