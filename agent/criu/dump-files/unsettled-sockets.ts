/** Finds the sockets of a dump whose state CRIU may have left out, and prepares them for agent/migration/connections. */

import { readFileSync, writeFileSync } from "node:fs";
import { constants } from "node:os";

import type { FailedSocket } from "../../../proto/gen/godwit/v1/connection.ts";
import type { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { IPPROTO_TCP, IPPROTO_UDP, SOCK_RAW, TcpState } from "../../../shared/linux/kernel-constants.ts";
import { edited, type FieldValue } from "./edited-message.ts";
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

export interface DumpedSocket {
  readonly inode: number;
  readonly isUdp: boolean;
  readonly state: number;
  readonly hasPeer: boolean;
}

/** Returns the TCP and UDP sockets that `isWanted` accepts, by their ids in the dump's list of files. */
export function socketsIn(
  imagesDir: string,
  isWanted: (socket: DumpedSocket) => boolean,
): Map<number, DumpedSocket> {
  const found = new Map<number, DumpedSocket>();
  for (const entry of imageEntries(readFileSync(`${imagesDir}/files.img`), FILES_MAGIC)) {
    if (!isOfType(entry, FileType.inetSocket)) continue;
    const read = (field: keyof typeof Inet): number => numberAt(entry, [INET_SOCKET, Inet[field]]) ?? 0;
    const protocol = read("protocol");
    if ((protocol !== IPPROTO_TCP && protocol !== IPPROTO_UDP) || read("type") === SOCK_RAW) continue;
    const socket = {
      inode: read("inode"),
      isUdp: protocol === IPPROTO_UDP,
      state: read("state"),
      hasPeer: read("peerPort") !== 0,
    };
    if (isWanted(socket)) found.set(read("id"), socket);
  }
  return found;
}

/** The state in which a reset or a refusal gives this error. */
function stateBefore({ errno, hasPeerFin, receiveSequence }: FailedSocket): number {
  if (receiveSequence === undefined) return TcpState.synSent;
  if (!hasPeerFin) return TcpState.established;
  return errno === constants.errno.EPIPE ? TcpState.closeWait : TcpState.lastAck;
}

type Changes = readonly (readonly [field: number, value: FieldValue])[];

/**
 * Puts the failed TCP sockets back into their states before the failure, leaves the connecting ones only bound, and marks the
 * unix sockets that were reset. Idempotent.
 * @param saved text that agent/c/sockets/sockets.c has written on the source
 */
export function prepareSockets(
  imagesDir: string,
  { connectingSockets, failedSockets }: Pick<CheckpointDescription, "connectingSockets" | "failedSockets">,
  saved: string,
): void {
  const changes = new Map<number, Changes>([
    // A shutdown would abort a connection that is being opened. The failure repeats it.
    ...failedSockets
      .filter(({ isUdp }) => !isUdp)
      .map((one): [number, Changes] => [
        one.inode,
        [
          [Inet.state, stateBefore(one)],
          [Inet.shutdown, []],
        ],
      ]),
    ...connectingSockets.map(({ inode }): [number, Changes] => [
      inode,
      [
        [Inet.state, TcpState.closed],
        [Inet.peerPort, 0],
      ],
    ]),
  ]);
  const reset = new Set(saved.matchAll(/^R (\d+)$/gm).map(([, inode]) => Number(inode)));
  if (changes.size + reset.size === 0) return;
  const prepared = (entry: Uint8Array): Uint8Array => {
    const read = (...path: number[]): number => numberAt(entry, path) ?? 0;
    const own = changes.get(read(INET_SOCKET, Inet.inode));
    if (own !== undefined)
      return own.reduce((before, [field, value]) => edited(before, [INET_SOCKET, field], value), entry);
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
