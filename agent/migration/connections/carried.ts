/**
 * Restores what CRIU leaves out of a container's connections: ownerless and half-open ones, errors and unread datagrams. The
 * container's network namespace must have the closing rules, and no packet may reach it from outside until `release`.
 */

import type { Logger } from "pino";

import { type OwnerlessConnection, OwnerlessStage } from "../../../proto/gen/godwit/v1/connection.ts";
import type { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { innerId } from "../../../shared/linux/proc.ts";
import { TcpState } from "../../../shared/linux/kernel-constants.ts";
import type { RepairedConnection } from "../../native/repaired-connection.ts";
import { SocketQueues } from "../../native/socket-queues.ts";
import { withinNetwork } from "../../native/within-namespace.ts";
import { runNft } from "../../runtime/network/packet-filter.ts";
import { isArriving, type Listeners, plainHandshakeRules, restoreArriving } from "./arriving.ts";
import { restoreClosed, restoreTimeWait } from "./closed.ts";
import { readCarried, removeCarried } from "./carried-file.ts";
import { restoreConnecting } from "./connecting.ts";
import { repeatFailure } from "./errors.ts";
import { listenersOf } from "./owned-sockets.ts";
import { checkedEnds, PeerDouble } from "./peer-double.ts";

export type OwnedSockets = Pick<CheckpointDescription, "connectingSockets" | "failedSockets">;

const isOver = ({ stage }: OwnerlessConnection): boolean => stage === OwnerlessStage.TIME_WAIT;
const isClosed = (connection: OwnerlessConnection): boolean => !isArriving(connection) && !isOver(connection);

export class CarriedConnections implements Disposable {
  readonly #imagesDir: string;
  readonly #namespacePath: string;
  readonly #logger: Logger;
  readonly #closed: RepairedConnection[] = [];

  #rules = Promise.resolve();

  constructor(imagesDir: string, namespacePath: string, logger: Logger) {
    this.#imagesDir = imagesDir;
    this.#namespacePath = namespacePath;
    this.#logger = logger;
  }

  /**
   * Call this when the container's own sockets exist.
   * @param hasSource true if the container can still resume on its source, so that a failure here loses nothing
   */
  restore(
    { connectingSockets, failedSockets }: OwnedSockets,
    pids: readonly number[],
    hasSource: boolean,
    listeners: Listeners = () => listenersOf(this.#imagesDir, pids),
  ): void {
    const { connections: all, datagrams } = readCarried(this.#imagesDir);
    if ([all, datagrams, connectingSockets, failedSockets].every(({ length }) => length === 0)) return;
    const byInnerId = new Map(
      connectingSockets.length === 0 ? [] : pids.map((pid) => [innerId(pid, pid), pid]),
    );
    const attempt = (work: () => unknown): void => (hasSource ? void work() : this.#attempt(work));
    const rules = plainHandshakeRules(all);
    if (rules !== undefined)
      this.#rules = runNft(rules, this.#namespacePath).catch((err: unknown) =>
        this.#logger.warn({ err }, "the peers of some handshakes may get no last ACK"),
      );
    using queues = SocketQueues.openIn(this.#namespacePath);
    withinNetwork(this.#namespacePath, () => {
      using peers = new PeerDouble();
      for (const { data, ends } of datagrams) attempt(() => peers.sendDatagram(checkedEnds(ends), data));
      for (const socket of failedSockets) attempt(() => repeatFailure(socket, peers));
      attempt(() => restoreArriving(all.filter(isArriving), peers, queues, listeners));
      for (const one of all.filter(isClosed)) attempt(() => this.#closed.push(restoreClosed(one, peers)));
      for (const one of all.filter(isOver)) attempt(() => restoreTimeWait(one, peers));
      // These come last, or one that calls a listener in the container would jump its queue.
      for (const socket of connectingSockets) attempt(() => restoreConnecting(socket, byInnerId));
    });
  }

  /** Await this before the container gets on the network. It never rejects. */
  get ready(): Promise<void> {
    return this.#rules;
  }

  /** Lets the closed connections go on. Call this when the container is on the network, and will never be restored again. */
  release(): void {
    for (const connection of this.#closed.splice(0)) {
      using _ = connection;
      // Its peer may have reset it by now.
      if (connection.state !== TcpState.closed) this.#attempt(() => connection.letFinish());
    }
    removeCarried(this.#imagesDir);
  }

  /** Makes up for a `release` that has not happened, as when the agent died with the closed connections in its hands. */
  recover(): void {
    const closed = readCarried(this.#imagesDir).connections.filter(isClosed);
    if (closed.length === 0) return;
    withinNetwork(this.#namespacePath, () => {
      using peers = new PeerDouble();
      for (const one of closed) this.#attempt(() => this.#closed.push(restoreClosed(one, peers)));
    });
    this.release();
  }

  #attempt(work: () => unknown): void {
    try {
      work();
    } catch (error) {
      this.#logger.error({ err: error }, "could not restore a connection, so its peer will get a reset");
    }
  }

  /** Before `release`, the peers notice nothing of this. */
  [Symbol.dispose](): void {
    for (const connection of this.#closed.splice(0)) connection[Symbol.dispose]();
  }
}
