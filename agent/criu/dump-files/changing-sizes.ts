/**
 * Leaves out the sizes of open files whose content the host generates on each read. CRIU refuses to restore a file whose size
 * differs from that in the dump. Pure.
 */

import { edited } from "./edited-message.ts";
import {
  FILES_MAGIC,
  imageEntries,
  imageOf,
  readMessages,
  REGULAR_FILE,
  regularFileOf,
} from "./image-entries.ts";

/** Field numbers of CRIU's regfile.proto. */
const RegularFile = { name: 6, size: 8 } as const;

/** Returns the list of open files without the sizes of those with these paths; the same list if it has none of them. */
export function withoutSizesOf(files: Uint8Array, paths: readonly string[]): Uint8Array {
  const text = Buffer.from(files.buffer, files.byteOffset, files.byteLength);
  if (!paths.some((path) => text.includes(path))) return files;
  const corrected = (entry: Uint8Array): Uint8Array => {
    const name = regularFileOf(entry)?.bytes.get(RegularFile.name);
    const isMeant = name !== undefined && paths.includes(Buffer.from(name).toString("latin1"));
    return isMeant ? edited(entry, [REGULAR_FILE, RegularFile.size], []) : entry;
  };
  return readMessages(() => imageOf(FILES_MAGIC, imageEntries(files, FILES_MAGIC).map(corrected)));
}
