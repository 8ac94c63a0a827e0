/**
 * Marks the unix sockets of a dump whose peers saw another user or group than root's (SO_PEERCRED).
 * agent/c/criu/corrections/unix-sockets.c reads the marks, and makes each such socket as that user. Pure.
 */

import { GodwitError } from "../../../shared/error.ts";
import { edited } from "./edited-message.ts";
import {
  FILES_MAGIC,
  FileType,
  imageEntries,
  imageOf,
  isOfType,
  numberAt,
  readMessages,
} from "./image-entries.ts";
import type { Entry } from "../plan.ts";

/** A mark is a number in the upper bits of a socket's type. */
const MARK_SHIFT = 20;
const MAX_MARKS = 2048;
/** Field numbers of CRIU's messages (fdinfo.proto, sk-unix.proto). */
const UNIX_SOCKET = 16;
const UnixSocket = { inode: 2, type: 3, state: 4, peer: 8 } as const;
const LISTENING = 10;
const SOCK_DGRAM = 2;
const ROOT = "0 0";

/** Each user is written as "UID GID". */
interface Users {
  /** The peer's user, as SO_PEERCRED reports it. For a listener, this is its own user. */
  readonly seen: string;
  /** The user of a process that holds the socket. */
  readonly holder: string;
}

/**
 * @param saved text that agent/c/sockets/sockets.c has written on the source
 * @returns the list of files with its marks, and the entries of the plan that explain them
 */
export function markPeerUsers(files: Uint8Array, saved: string): { files: Uint8Array; marks: Entry[] } {
  const known = new Map<number, Users>();
  for (const [, inode, seen = ROOT, holder = ROOT] of saved.matchAll(/^P (\d+) (\d+ \d+) (\d+ \d+)$/gm))
    known.set(Number(inode), { seen, holder });
  if (known.values().every(({ holder, seen }) => seen === ROOT && holder === ROOT))
    return { files, marks: [] };
  return readMessages(() => withMarks(files, known));
}

function withMarks(files: Uint8Array, known: ReadonlyMap<number, Users>): { files: Buffer; marks: Entry[] } {
  const entries = Array.from(imageEntries(files, FILES_MAGIC), (entry) => {
    const isSocket = isOfType(entry, FileType.unixSocket);
    const read = (field: number): number => (isSocket ? (numberAt(entry, [UNIX_SOCKET, field]) ?? 0) : 0);
    const type = read(UnixSocket.type) % 2 ** MARK_SHIFT;
    return {
      entry,
      inode: read(UnixSocket.inode),
      type,
      state: read(UnixSocket.state),
      peer: read(UnixSocket.peer),
    };
  });
  const listeners = new Set(entries.filter(({ state }) => state === LISTENING).map(({ inode }) => inode));
  const marks = new Map<string, number>();
  const marked = entries.map(({ entry, inode, peer, type }) => {
    // The peer of a connection that was not accepted yet is its listener, which does not tell who connected.
    const [own, other] = [known.get(inode), listeners.has(peer) ? undefined : known.get(peer)];
    const seen = own?.seen ?? other?.holder ?? ROOT;
    const shown = listeners.has(inode) ? seen : (other?.seen ?? own?.holder ?? ROOT);
    if (type === SOCK_DGRAM || (seen === ROOT && shown === ROOT)) return entry;
    const users = `${shown} ${seen}`;
    const mark = marks.get(users) ?? marks.size + 1;
    marks.set(users, mark);
    return edited(entry, [UNIX_SOCKET, UnixSocket.type], type + mark * 2 ** MARK_SHIFT);
  });
  if (marks.size >= MAX_MARKS)
    throw new GodwitError("refused", `its unix sockets connect more than ${MAX_MARKS - 1} pairs of users`);
  return {
    files: imageOf(FILES_MAGIC, marked),
    marks: Array.from(marks, ([users, mark]) => {
      const [shownUid = 0, shownGid = 0, seenUid = 0, seenGid = 0] = users.split(" ").map(Number);
      return { kind: "users", mark, shownUid, shownGid, seenUid, seenGid };
    }),
  };
}
