/** Gives the segments that the agent has filled the names by which deploy/criu/filled-segments.c finds them. Pure. */

import { GodwitError } from "../../../proto/contract/error.ts";
import { edited } from "./edited-message.ts";
import { fieldsOf, imageEntries, imageOf, MEMFD_MAGIC, readMessages } from "./image-entries.ts";

/** Field numbers of CRIU's memfd_inode_entry. */
const Field = { name: 1, size: 4, inode: 5 } as const;
const NAME_LENGTH = 250;

/** @param filled by their inodes on the source */
export function withFilledSegments(
  image: Uint8Array,
  filled: ReadonlyMap<number, { readonly descriptor: number; readonly sizeBytes: number }>,
): Buffer {
  const unnamed = new Set(filled.keys());
  const rename = (entry: Uint8Array): Uint8Array => {
    const { numbers } = fieldsOf(entry);
    const inode = numbers.get(Field.inode) ?? 0;
    const segment = filled.get(inode);
    if (segment === undefined || segment.sizeBytes !== numbers.get(Field.size)) return entry;
    unnamed.delete(inode);
    return edited(entry, [Field.name], String(segment.descriptor).padStart(NAME_LENGTH, "0"));
  };
  const renamed = readMessages(() => imageOf(MEMFD_MAGIC, imageEntries(image, MEMFD_MAGIC).map(rename)));
  // CRIU would make an empty segment instead.
  if (unnamed.size > 0)
    throw new GodwitError("corrupt", "the dump does not fit the shared memory that was sent");
  return renamed;
}
