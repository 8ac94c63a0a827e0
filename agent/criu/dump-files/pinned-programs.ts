/**
 * Corrects the dump of programs that one process runs while another holds them open with O_PATH, as systemd does with
 * its executor. CRIU writes one entry for both, and the kernel then refuses that descriptor as an executable. Pure.
 */

import { O_PATH } from "../../../shared/linux/kernel-constants.ts";
import { edited } from "./edited-message.ts";
import {
  FILES_MAGIC,
  imageEntries,
  imageOf,
  readMessages,
  REGULAR_FILE,
  FileType,
  isOfType,
  numberAt,
} from "./image-entries.ts";

/** Field numbers of CRIU's regfile.proto. */
const RegularFile = { flags: 2, mode: 10 } as const;
/** A regular file that everybody may read and execute, so that opening it gives no process a new right. */
const isPublicProgram = (mode: number): boolean => (mode & 0o170_555) === 0o100_555;

function opened(entry: Uint8Array): Uint8Array {
  if (!isOfType(entry, FileType.regular)) return entry;
  const flags = numberAt(entry, [REGULAR_FILE, RegularFile.flags]) ?? 0;
  const isPinned =
    (flags & O_PATH) !== 0 && isPublicProgram(numberAt(entry, [REGULAR_FILE, RegularFile.mode]) ?? 0);
  return isPinned ? edited(entry, [REGULAR_FILE, RegularFile.flags], flags & ~O_PATH) : entry;
}

/** Returns the list of open files with such programs opened for reading instead. */
export const openPinnedPrograms = (files: Uint8Array): Buffer =>
  readMessages(() => imageOf(FILES_MAGIC, imageEntries(files, FILES_MAGIC).map(opened)));
