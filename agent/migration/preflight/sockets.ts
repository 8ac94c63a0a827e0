/** Finds states of UDP, netlink and unix sockets that CRIU refuses or would restore wrongly. */

import { closeSync } from "node:fs";

import type { Blocker } from "../../../proto/gen/godwit/v1/spec.ts";
import { orUndefined } from "../../../shared/or-undefined.ts";
import { takeDescriptor } from "../../native/descriptors.ts";
import { openFilesOf } from "../../native/open-files.ts";
import { IPPROTO_UDP, SOL_SOCKET } from "../../../shared/linux/kernel-constants.ts";
import { hasUnread, localAddressOf, optionOf, readsEmptyMessage } from "../../native/socket-state.ts";
import { type LocalSocket, SocketQueues } from "../../native/socket-queues.ts";
import { blocker } from "./unsupported.ts";

const UDP_CORK = 1;
const SOL_NETLINK = 270;
const NETLINK_LIST_MEMBERSHIPS = 9;
/** SO_PASSCRED, SO_PASSSEC and SO_PASSPIDFD each attach something about the sender to every message. */
const ABOUT_SENDERS = [16, 34, 76];
/** SO_TIMESTAMP and SO_TIMESTAMPNS, in their old and new forms. */
const TIME_STAMPS = [29, 35, 63, 64];
const SO_MEMINFO = 55;

export const LOST_SENDERS =
  "unread datagrams wait in a unix socket, and CRIU would lose the addresses of their senders";

/**
 * Returns the named datagram sockets whose messages have not been read yet and would arrive from another sender.
 * CRIU sends a socket's whole queue through the first socket that is connected to it, or else anonymously. Pure.
 */
export function lostSenders(sockets: readonly LocalSocket[]): LocalSocket[] {
  const senders = sockets.filter((one) => one.isDatagram && one.isNamed && one.sentBytes > 0);
  if (senders.length === 0) return [];
  const byPeer = Map.groupBy(sockets, ({ peer }) => peer);
  return senders.filter(({ peer }) => peer === 0 || byPeer.get(peer)?.length !== 1);
}

/**
 * Tells whether unread messages carry credentials or a time stamp, as those for systemd's journal do. CRIU refuses them.
 * The processes must be frozen, for the reason that `SocketLook.look` gives.
 */
export function hasUnreadAncillary(sockets: readonly LocalSocket[], pids: () => readonly number[]): boolean {
  const unread = new Set(sockets.filter((one) => one.unreadBytes > 0).map((one) => one.inode));
  if (unread.size === 0) return false;
  using taken = new DisposableStack();
  for (const pid of pids())
    for (const [descriptor, inode] of openFilesOf(pid, "socket")) {
      const socket = unread.delete(inode) ? orUndefined(() => takeDescriptor(pid, descriptor)) : undefined;
      if (socket === undefined) continue;
      taken.adopt(socket, closeSync);
      if (hasUnreadWith(socket, [...ABOUT_SENDERS, ...TIME_STAMPS])) return true;
    }
  return false;
}

const hasUnreadWith = (socket: number, options: readonly number[]): boolean =>
  hasUnread(socket) && options.some((name) => isSet(optionOf(socket, SOL_SOCKET, name)));

export interface HeldSocket {
  readonly who: string;
  readonly pid: number;
  readonly descriptor: number;
  /** This is the target of /proc/PID/fd/N, such as "socket:[123]". */
  readonly link: string;
  readonly protocol: string;
}

/** Inspects the sockets of one container. */
export class SocketLook {
  readonly #ifLasting: Map<string, Blocker>;
  readonly #seen = new Set<string>();
  /** Holders of unix sockets, by inode. */
  readonly #local = new Map<number, string>();

  /** @param ifLasting receives the obstacles that count only if they last */
  constructor(ifLasting: Map<string, Blocker>) {
    this.#ifLasting = ifLasting;
  }

  /** Returns whether `look` has anything to find out about this socket. */
  register({ link, protocol, who }: HeldSocket): boolean {
    if (protocol.startsWith("UNIX")) this.#local.set(Number(/\d+/.exec(link)?.[0]), who);
    return /^(UDP|NETLINK|UNIX)/.test(protocol);
  }

  /**
   * Returns an obstacle that counts immediately, without a second inspection.
   *
   * This holds the socket for a moment. If the process closed it meanwhile, epoll would go on reporting it, so leave
   * out processes that use epoll. A dump refuses the same states.
   */
  look({ descriptor, link, pid, protocol, who }: HeldSocket): Blocker | undefined {
    if (this.#seen.has(link)) return undefined;
    this.#seen.add(link);
    const socket = orUndefined(() => takeDescriptor(pid, descriptor));
    if (socket === undefined) return undefined; // it was closed, or the process has ended
    using opened = new DisposableStack();
    opened.adopt(socket, closeSync);
    if (protocol === "NETLINK") return this.#netlink(who, socket, link);
    if (protocol.startsWith("UNIX")) this.#unix(who, socket, link);
    else if (isSet(optionOf(socket, IPPROTO_UDP, UDP_CORK)))
      this.#note(
        link,
        "corked",
        `${who} has a corked UDP socket (UDP_CORK)`,
        "it can be moved once that is off",
      );
    return undefined;
  }

  #netlink(who: string, socket: number, link: string): Blocker | undefined {
    if (hasUnread(socket)) {
      const bytes = optionOf(socket, SOL_SOCKET, SO_MEMINFO).readUInt32LE(0);
      this.#unread(`${link} ${bytes}`, `${who} does not read the messages of its netlink socket`);
    }
    const groups = optionOf(socket, SOL_NETLINK, NETLINK_LIST_MEMBERSHIPS);
    const isBound = isSet(localAddressOf(socket).subarray(4, 8));
    if (!isSet(isBound ? groups.subarray(4) : groups)) return undefined;
    const what = isBound ? "a netlink group above the 32nd" : "netlink groups with an unbound socket";
    return blocker("netlink", `${who} has joined ${what}`, "it can be moved once that socket is closed");
  }

  #unix(who: string, socket: number, link: string): void {
    if (readsEmptyMessage(socket))
      this.#unread(link, `${who} does not read an empty datagram in a unix socket`);
    else if (hasUnreadWith(socket, ABOUT_SENDERS))
      this.#unread(link, `${who} does not read messages that carry their sender's credentials (SO_PASSCRED)`);
  }

  /** Checks how the unix sockets that were registered relate to each other. */
  finish(initPid: number): void {
    const all = this.#local.size === 0 ? [] : listLocal(initPid);
    const sockets = all.filter(({ inode }) => this.#local.has(inode));
    for (const { inode, sentBytes } of lostSenders(sockets))
      this.#unread(`from ${inode} ${sentBytes}`, LOST_SENDERS);
    const silent = new Set(all.filter(({ sentBytes }) => sentBytes === 0).map(({ inode }) => inode));
    for (const { inode, waiting } of sockets) {
      // CRIU connects a waiting client again, unless the client has sent something or is gone.
      const client = waiting.find((one) => !silent.has(one));
      const what = `${this.#local.get(inode)} does not accept the connections that wait at its unix socket`;
      if (client !== undefined)
        this.#note(`at ${inode} ${client}`, "not-accepted", what, "find out why it does not");
    }
  }

  #unread(key: string, what: string): void {
    this.#note(key, "unread", what, "it can be moved once they are read");
  }

  #note(key: string, kind: string, what: string, advice: string): void {
    this.#ifLasting.set(key, blocker(kind, what, advice, true));
  }
}

const isSet = (value: Buffer): boolean => value.some((byte) => byte !== 0);

export function listLocal(initPid: number): LocalSocket[] {
  const opened = orUndefined(() => SocketQueues.openIn(`/proc/${initPid}/ns/net`));
  if (opened === undefined) return []; // the container has ended
  using queues = opened;
  return queues.localSockets();
}
