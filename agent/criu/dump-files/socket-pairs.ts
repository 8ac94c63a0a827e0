/**
 * Orders the ends of connected unix sockets in a dump's list of files so that CRIU can restore them. Pure.
 *
 * CRIU has each file opened by the lowest pid that holds it, and both ends of a pair by the process that opens
 * the end listed last. If that process also holds the other end, but is not its lowest holder, CRIU stops with
 * "BUG at criu/sk-unix.c". That cannot happen when the end with the lowest holder is listed last.
 */

import {
  FILES_MAGIC,
  FileType,
  imageEntries,
  imageOf,
  isOfType,
  numberAt,
  readMessages,
} from "./image-entries.ts";

/** Field numbers of CRIU's messages (fdinfo.proto, sk-unix.proto). */
const UNIX_SOCKET = 16;
const UnixSocket = { id: 1, inode: 2, peer: 8 } as const;

/**
 * @param holdersOf Returns the pids that have the file with this id open.
 * @returns `files` itself if its order can stay
 */
export function orderSocketPairs(
  files: Uint8Array,
  holdersOf: (id: number) => readonly number[],
): Uint8Array {
  const entries = [...imageEntries(files, FILES_MAGIC)];
  const earlier = new Map<number, { at: number; entry: Uint8Array; id: number; peer: number }>();
  let isChanged = false;
  for (const [at, entry] of entries.entries()) {
    if (!isOfType(entry, FileType.unixSocket)) continue;
    const read = (field: number): number => readMessages(() => numberAt(entry, [UNIX_SOCKET, field])) ?? 0;
    const [id, inode, peer] = [read(UnixSocket.id), read(UnixSocket.inode), read(UnixSocket.peer)];
    const first = earlier.get(peer);
    earlier.set(inode, { at, entry, id, peer });
    if (first?.peer !== inode) continue;
    const opener = holdersOf(id).reduce((a, b) => Math.min(a, b), Infinity);
    const others = holdersOf(first.id);
    if (!others.includes(opener) || !others.some((pid) => pid < opener)) continue;
    [entries[first.at], entries[at]] = [entry, first.entry];
    isChanged = true;
  }
  return isChanged ? imageOf(FILES_MAGIC, entries) : files;
}
