/** Finds the sockets of a dump that may have an error to report, and prepares those that have for their restore. */

import { readFileSync, writeFileSync } from "node:fs";
import { constants } from "node:os";

import type { FailedSocket } from "../../../proto/gen/godwit/v1/connection.ts";
import { IPPROTO_TCP, IPPROTO_UDP, SOCK_RAW, TcpState } from "../../../shared/linux/kernel-constants.ts";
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

/** Field numbers of CRIU's messages (fdinfo.proto, sk-inet.proto, sk-unix.proto). */
const [INET_SOCKET, UNIX_SOCKET] = [4, 16];
const Inet = { id: 1, inode: 2, type: 4, protocol: 5, state: 6, peerPort: 8, shutdown: 19 } as const;
const Unix = { inode: 2, type: 3 } as const;
/** agent/c/criu/corrections/unix-sockets.c finds this bit in the type of a unix socket. */
const IS_RESET = 1 << 18;

export interface Suspect {
  readonly inode: number;
  readonly isUdp: boolean;
}

/** Returns the TCP connections that have ended, and the connected UDP sockets, by their ids in the dump's list of files. */
export function suspectsIn(imagesDir: string): Map<number, Suspect> {
  const found = new Map<number, Suspect>();
  for (const entry of imageEntries(readFileSync(`${imagesDir}/files.img`), FILES_MAGIC)) {
    if (!isOfType(entry, FileType.inetSocket)) continue;
    const read = (field: keyof typeof Inet): number => numberAt(entry, [INET_SOCKET, Inet[field]]) ?? 0;
    const isUdp = read("protocol") === IPPROTO_UDP;
    const hasEnded = read("protocol") === IPPROTO_TCP && read("state") === TcpState.closed;
    if ((isUdp || hasEnded) && read("peerPort") !== 0 && read("type") !== SOCK_RAW)
      found.set(read("id"), { inode: read("inode"), isUdp });
  }
  return found;
}

/** The state in which a reset or a refusal gives this error. */
function stateBefore({ errno, hasPeerFin, receiveSequence }: FailedSocket): number {
  if (receiveSequence === undefined) return TcpState.synSent;
  if (!hasPeerFin) return TcpState.established;
  return errno === constants.errno.EPIPE ? TcpState.closeWait : TcpState.lastAck;
}

/**
 * Puts the failed TCP sockets back into their states before the failure, and marks the unix sockets that were reset. Idempotent.
 * @param saved text that agent/c/sockets/sockets.c has written on the source
 */
export function prepareFailedSockets(
  imagesDir: string,
  failed: readonly FailedSocket[],
  saved: string,
): void {
  const states = new Map(failed.filter(({ isUdp }) => !isUdp).map((one) => [one.inode, stateBefore(one)]));
  const reset = new Set(saved.matchAll(/^R (\d+)$/gm).map(([, inode]) => Number(inode)));
  if (states.size + reset.size === 0) return;
  const prepared = (entry: Uint8Array): Uint8Array => {
    const read = (...path: number[]): number => numberAt(entry, path) ?? 0;
    const state = states.get(read(INET_SOCKET, Inet.inode));
    // A shutdown would abort a connection that is being opened. The failure repeats it.
    if (state !== undefined)
      return edited(edited(entry, [INET_SOCKET, Inet.state], state), [INET_SOCKET, Inet.shutdown], []);
    if (!reset.has(read(UNIX_SOCKET, Unix.inode))) return entry;
    return edited(entry, [UNIX_SOCKET, Unix.type], read(UNIX_SOCKET, Unix.type) | IS_RESET);
  };
  const path = `${imagesDir}/files.img`;
  const entries = imageEntries(readFileSync(path), FILES_MAGIC);
  writeFileSync(
    path,
    readMessages(() => imageOf(FILES_MAGIC, entries.map(prepared))),
  );
}
