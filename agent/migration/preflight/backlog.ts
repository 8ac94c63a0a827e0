/** Reads the socket tables of a container's network namespace. */

import { linesOf, readText } from "../../../shared/linux/proc.ts";
import { SocketQueues } from "../../native/socket-queues.ts";

/** States of a complete connection: ESTABLISHED, and CLOSE_WAIT, in which the other end will send nothing more. */
const COMPLETE = new Set(["01", "08"]);
/**
 * Largest number of waiting connections that are remembered until the next inspection. One that is still
 * waiting then is enough to report a problem.
 */
const MAX_WAITING = 10_000;

/** Facts from the socket tables of a network namespace. */
export interface SocketTables {
  /** TCP connections that no process has accepted yet, each named by both of its ends. */
  readonly waiting: ReadonlySet<string>;
  /** Whether there is an IPv6 socket. A socket that listens on all addresses is one wherever IPv6 is available. */
  readonly usesIpv6: boolean;
}

/**
 * Reads the tables for the network namespace of a process.
 *
 * @param turn is awaited now and then, because there may be hundreds of thousands of sockets
 */
export async function readSockets(pid: number, turn: () => Promise<void>): Promise<SocketTables> {
  const waiting = new Set<string>();
  const usesIpv6 = /^(TCP|UDP)6: inuse [1-9]/m.test(readText(`/proc/${pid}/net/sockstat6`));
  for (const table of hasWaiting(pid) ? ["tcp", "tcp6"] : []) {
    for (const lines of linesOf(`/proc/${pid}/net/${table}`)) {
      for (const line of lines) {
        const connection = waitingIn(line);
        if (connection !== undefined && waiting.size < MAX_WAITING) waiting.add(connection);
      }
      await turn();
    }
  }
  return { waiting, usesIpv6 };
}

/** Checks only the listeners' accept queues: to list a container's connections, the kernel walks the whole host's table. */
function hasWaiting(pid: number): boolean {
  try {
    using queues = SocketQueues.openIn(`/proc/${pid}/ns/net`);
    return queues.connections() > 0;
  } catch {
    return true; // the tables will tell, unless the process has ended
  }
}

/** Returns both ends of a connection if the line describes a complete one that belongs to no process. Pure. */
export function waitingIn(line: string): string | undefined {
  // "sl local remote st tx_queue:rx_queue tr:when retrnsmt uid timeout inode …"
  const [, local, remote, state = "", , , , , , inode] = line.trimStart().split(/ +/, 10);
  return COMPLETE.has(state) && inode === "0" ? `${local} ${remote}` : undefined;
}
