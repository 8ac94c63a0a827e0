/**
 * Leaves out the sizes of open files whose content the host makes up on each read. CRIU refuses to restore a file that has
 * another size than in the dump. Pure.
 */

import { edited } from "./edited-message.ts";
import {
  fieldsOf,
  FILES_MAGIC,
  FileType,
  imageEntries,
  imageOf,
  isOfType,
  readMessages,
} from "./image-entries.ts";

/** Field numbers of CRIU's messages (fdinfo.proto, regfile.proto). */
const REGULAR_FILE = 3;
const RegularFile = { name: 6, size: 8 } as const;

/** Returns the list of open files without the sizes of those with these paths; the same list if it has none of them. */
export function withoutSizesOf(files: Uint8Array, paths: readonly string[]): Uint8Array {
  const text = Buffer.from(files.buffer, files.byteOffset, files.byteLength);
  if (!paths.some((path) => text.includes(path))) return files;
  const corrected = (entry: Uint8Array): Uint8Array => {
    const regular = isOfType(entry, FileType.regular) ? fieldsOf(entry).bytes.get(REGULAR_FILE) : undefined;
    const name = regular && fieldsOf(regular).bytes.get(RegularFile.name);
    const isMeant = name !== undefined && paths.includes(Buffer.from(name).toString("latin1"));
    return isMeant ? edited(entry, [REGULAR_FILE, RegularFile.size], []) : entry;
  };
  return readMessages(() => imageOf(FILES_MAGIC, imageEntries(files, FILES_MAGIC).map(corrected)));
}
