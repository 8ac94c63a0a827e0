/** Holds off new connections before a freeze, and lets those that are being opened finish. The container runs meanwhile. */

import { setTimeout as delay } from "node:timers/promises";

import { readText } from "../../../shared/linux/proc.ts";
import { hasUnreadNetlink } from "../../native/netlink-backlog.ts";
import type { NetworkPlug } from "../../runtime/network/plug.ts";
import { tcpSocketsIn } from "../../runtime/network/waiting-clients.ts";
import type { Uncarried } from "../connections/uncarried.ts";

/** The wait ends after `longestMs`, or after `withoutProgressMs` in which no connection has finished. */
interface Patience {
  readonly longestMs: number;
  readonly withoutProgressMs: number;
}

/** A connection that is carried along before it is accepted loses its TCP timestamps, so a short wait is worthwhile. */
const FOR_CARRIED: Patience = { longestMs: 200, withoutProgressMs: 40 };
/** A handshake with a SYN cookie leaves nothing to carry, and only this host can complete it. */
const FOR_COOKIES: Patience = { longestMs: 1_500, withoutProgressMs: 500 };
/** This covers two retransmissions of a handshake's packet. */
const FOR_LOST: Patience = { longestMs: 10_000, withoutProgressMs: 3_500 };

/** Returns the TCP counters of a process's network namespace. */
function countersOf(pid: number): (name: string) => number {
  const [names = [], values = []] = readText(`/proc/${pid}/net/netstat`)
    .split("\n", 2)
    .map((line) => line.split(" "));
  return (name) => Number(values[names.indexOf(name)] ?? 0);
}

/** Counts the SYN cookies that a network namespace has sent and got back. A listener sends them while its backlog is full. */
export function cookiesOf(pid: number): { readonly sent: number; readonly returned: number } {
  const count = countersOf(pid);
  return { sent: count("SyncookiesSent"), returned: count("SyncookiesRecv") };
}

interface Settling {
  readonly plug: NetworkPlug;
  readonly initPid: number;
  readonly uncarried?: Uncarried | undefined;
  /** Whether a listener has lately sent SYN cookies. */
  readonly usesCookies: boolean;
}

export async function settleConnections(
  { initPid, plug, uncarried, usesCookies }: Settling,
  signal: AbortSignal,
): Promise<void> {
  plug.holdConnections();
  // CRIU cannot dump a connection of TCP Fast Open before the end of its handshake.
  if (countersOf(initPid)("TCPFastOpenPassive") > 0) {
    const opening = (): number =>
      tcpSocketsIn(`/proc/${initPid}/ns/net`).filter((one) => one.isOpeningFast).length;
    await untilNone(opening, FOR_LOST, signal);
  }
  const left = (): number => {
    const cookies = usesCookies ? cookiesOf(initPid) : { sent: 0, returned: 0 };
    return (
      (uncarried?.count() ?? plug.waitingConnections() + plug.handshakes()) +
      Math.max(0, cookies.sent - cookies.returned) +
      // The hold sends a netlink message to programs that watch network interfaces, such as name servers.
      Number(hasUnreadNetlink(initPid))
    );
  };
  await untilNone(left, uncarried ? FOR_LOST : usesCookies ? FOR_COOKIES : FOR_CARRIED, signal);
}

async function untilNone(
  count: () => number,
  { longestMs, withoutProgressMs }: Patience,
  signal: AbortSignal,
): Promise<void> {
  const beganMs = performance.now();
  for (let [least, progressMs] = [Infinity, beganMs]; ; await delay(1, undefined, { signal })) {
    const [left, nowMs] = [count(), performance.now()];
    if (left === 0 || nowMs - beganMs > longestMs) return;
    if (left < least) [least, progressMs] = [left, nowMs];
    else if (nowMs - progressMs > withoutProgressMs) return;
  }
}
