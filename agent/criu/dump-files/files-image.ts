/** Edits CRIU's dump file of open files, which has one message (FileEntry of fdinfo.proto) for each. Pure. */

import {
  cursorAt,
  fieldsOf,
  FILES_MAGIC,
  FileType,
  imageEntries,
  isOfType,
  readMessages,
} from "./image-entries.ts";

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
    const timer = isOfType(entry, FileType.timer) ? fieldsOf(entry).bytes.get(TIMERFD) : undefined;
    if (timer !== undefined && keepGoing(timer)) corrected += 1;
  }
  return corrected;
}

/** `timer` is a view of the dump file, which is changed in place. */
function keepGoing(timer: Uint8Array): boolean {
  const { numbers } = fieldsOf(timer);
  const isZero = (...fields: number[]): boolean => fields.every((field) => (numbers.get(field) ?? 0) === 0);
  const left = cursorAt(timer, [8]);
  if (left === undefined || timer[left.at] !== 0 || !isZero(7, 8) || isZero(9, 10)) return false;
  timer[left.at] = 1;
  return true;
}
