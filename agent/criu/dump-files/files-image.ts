/** Edits CRIU's dump file of open files, which has one message (FileEntry of fdinfo.proto) for each. Pure. */

import { BinaryReader } from "@bufbuild/protobuf/wire";

import { FILES_MAGIC, FileType, imageEntries, isOfType, readMessages } from "./image-entries.ts";

/**
 * Field of FileEntry that holds a timerfd. In it, fields 7 and 8 are the time left in seconds and
 * nanoseconds, 9 and 10 the interval.
 */
const TIMERFD = 12;

/**
 * Keeps periodic timers going that have expired and were not read yet. The kernel reports that they have no
 * time left. CRIU takes this for a timer that is turned off, and the restored timer would never tick again.
 * So this changes one byte of such a timer in place, which makes it expire at once after the restore. Returns
 * the number of changed timers.
 */
export const keepTimersGoing = (image: Uint8Array): number => readMessages(() => correctTimers(image));

function correctTimers(image: Uint8Array): number {
  let corrected = 0;
  for (const entry of imageEntries(image, FILES_MAGIC)) {
    if (!isOfType(entry, FileType.timer)) continue;
    const reader = new BinaryReader(entry);
    while (reader.pos < reader.len) {
      const [field, wireType] = reader.tag();
      if (field !== TIMERFD || wireType !== 2) {
        reader.skip(wireType);
        continue;
      }
      const timer = reader.bytes();
      if (keepGoing(timer)) corrected += 1;
    }
  }
  return corrected;
}

/** `timer` is a view of the dump file, which is changed in place. */
function keepGoing(timer: Uint8Array): boolean {
  const reader = new BinaryReader(timer);
  const value = new Map<number, number>();
  let leftAt = -1;
  while (reader.pos < reader.len) {
    const [field, wireType] = reader.tag();
    if (wireType !== 0 || field < 7) {
      reader.skip(wireType);
      continue;
    }
    if (field === 8) leftAt = reader.pos;
    value.set(field, Number(reader.uint64()));
  }
  const isZero = (...fields: number[]): boolean => fields.every((field) => (value.get(field) ?? 0) === 0);
  if (leftAt < 0 || !isZero(7, 8) || isZero(9, 10)) return false;
  timer[leftAt] = 1;
  return true;
}
