/** Finds out whether clients wait for a container, so that it does not sleep on them. */

import { rmSync } from "node:fs";

import type { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { readIfExists } from "../../../shared/files/missing.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";
import { addressBytes } from "../../model/addresses.ts";
import type { PassedFrame } from "../../model/idleness.ts";
import { hasUndelivered, keyOf, type Known, openRequestsOf, upgradeIn } from "../../model/open-requests.ts";
import type { TcpSocket } from "../../model/tcp-socket.ts";
import { kernelTcp } from "../../native/kernel-tcp.ts";
import { SocketQueues } from "../../native/socket-queues.ts";

/** A container that is never quiet would otherwise make the list grow for ever. */
const MOST_UPGRADED = 100_000;

/** Both ways give the same list. With BPF it comes sooner, and tells who spoke last even within a tick of the kernel's clock. */
export function tcpSocketsIn(namespacePath: string): TcpSocket[] {
  const kernel = kernelTcp();
  if (!(kernel instanceof Error)) return kernel.list(namespacePath);
  using queues = SocketQueues.openIn(namespacePath);
  return [...queues.tcpSockets()];
}

/** These two lists travel with a dump, because restored sockets no longer tell. */
export type Noted = Pick<CheckpointDescription, "openRequests" | "upgradedConnections">;

export class WaitingClients {
  readonly #namespacePath: string;
  /** This file has what is known, so that the next agent knows it too. */
  readonly #path: string;
  /** The WebSockets that were seen since the file was written. */
  readonly #newlyUpgraded = new Set<number>();

  constructor(namespacePath: string, path: string) {
    this.#namespacePath = namespacePath;
    this.#path = path;
  }

  /** Looks for new WebSockets in the container's traffic. One that is missed keeps it awake, like an open request. */
  see(frames: readonly PassedFrame[]): void {
    for (const { frame, isForContainer } of frames) {
      const key = isForContainer ? undefined : upgradeIn(frame);
      if (key !== undefined && this.#newlyUpgraded.size < MOST_UPGRADED) this.#newlyUpgraded.add(key);
    }
  }

  /**
   * Whether a client waits for an answer, or has not got all of one yet.
   * @param proxy the address of the proxy, if `see` gets the container's traffic
   */
  exist(proxy?: string): boolean {
    const sockets = tcpSocketsIn(this.#namespacePath);
    const known = this.#knownOf(sockets, proxy);
    this.#write(known);
    return known.open.size > 0 || hasUndelivered(sockets);
  }

  note(sockets: readonly TcpSocket[]): Noted {
    const { open, upgraded } = this.#knownOf(sockets);
    return { openRequests: [...open.keys()], upgradedConnections: [...upgraded] };
  }

  /** Restored connections count their segments from 0. */
  inherit({ openRequests, upgradedConnections }: Noted): void {
    this.#write({
      open: new Map(openRequests.map((key) => [key, 0])),
      upgraded: new Set(upgradedConnections),
    });
  }

  #knownOf(sockets: readonly TcpSocket[], proxy?: string): Known {
    const [open, earlier] = JSON.parse(readIfExists(this.#path) || "[[], []]") as [
      [number, number][],
      number[],
    ];
    const all = this.#newlyUpgraded.union(new Set(earlier));
    const upgraded =
      all.size === 0 ? all : all.intersection(new Set(sockets.filter(({ isOwned }) => isOwned).map(keyOf)));
    const address = proxy === undefined ? undefined : addressBytes(proxy);
    return { open: openRequestsOf(sockets, { open: new Map(open), upgraded }, address), upgraded };
  }

  #write({ open, upgraded }: Known): void {
    if (open.size + upgraded.size === 0) rmSync(this.#path, { force: true });
    else replaceFileSync(this.#path, JSON.stringify([[...open], [...upgraded]]), "unsynced");
    this.#newlyUpgraded.clear();
  }
}
