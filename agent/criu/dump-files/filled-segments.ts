/** Renames the segments that the agent has filled, so that agent/c/criu/corrections/filled-segments.c finds them. Pure. */

import { GodwitError } from "../../../shared/error.ts";
import { edited } from "./edited-message.ts";
import { fieldsOf, imageEntries, imageOf, MEMFD_MAGIC, readMessages } from "./image-entries.ts";

/** Field numbers of CRIU's memfd_inode_entry. */
const Field = { name: 1, size: 4, inode: 5 } as const;
const NAME_LENGTH = 250;
/** Field numbers of ipc_shm_entry, and of the ipc_desc_entry in it. */
const SystemV = { identity: 1, size: 2, hugePages: 4, key: 1, id: 7 } as const;
const SYSTEM_V_MAGIC = 0x4628_3044;
const FILLED = 0o4000 | (31 << 26);

/** @param filled the filled segments, by their inodes on the source */
export function withFilledMemfds(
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
  return withEntries(image, MEMFD_MAGIC, rename, unnamed);
}

/** @param filled the filled segments, by their ids */
export function withFilledSystemV(
  image: Uint8Array,
  filled: ReadonlyMap<number, { readonly key: number; readonly sizeBytes: number }>,
): Buffer {
  const unnamed = new Set(filled.keys());
  const mark = (entry: Uint8Array): Uint8Array => {
    const { bytes, numbers } = fieldsOf(entry);
    const identity = fieldsOf(bytes.get(SystemV.identity) ?? new Uint8Array(0)).numbers;
    const id = identity.get(SystemV.id) ?? -1;
    const segment = filled.get(id);
    if (segment === undefined || segment.sizeBytes !== numbers.get(SystemV.size)) return entry;
    if (segment.key >>> 0 !== identity.get(SystemV.key)) return entry;
    unnamed.delete(id);
    return edited(edited(entry, [SystemV.identity, SystemV.key], id), [SystemV.hugePages], FILLED);
  };
  return withEntries(image, SYSTEM_V_MAGIC, mark, unnamed);
}

function withEntries(
  image: Uint8Array,
  magic: number,
  edit: (entry: Uint8Array) => Uint8Array,
  unnamed: ReadonlySet<number>,
): Buffer {
  const changed = readMessages(() => imageOf(magic, imageEntries(image, magic).map(edit)));
  // CRIU would make an empty segment instead.
  if (unnamed.size > 0)
    throw new GodwitError("corrupt", "the dump does not fit the shared memory that was sent");
  return changed;
}
