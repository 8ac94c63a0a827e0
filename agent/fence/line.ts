/**
 * Asks the voters over UDP to vouch for this host, and answers other hosts' requests. A packet is ignored unless it
 * comes from a host that is listed in the orders, and from that host's address.
 */

import { createSocket, type RemoteInfo, type Socket } from "node:dgram";

import type { Logger } from "pino";

import { GodwitError } from "../../shared/error.ts";
import type { StreamIdentity } from "../stream/identity.ts";
import type { ListVersion, Question } from "./lease.ts";
import { markOf, newNumber, PairSeal, senderOf, type LeaseMessage } from "./packet.ts";

const BIND_AGAIN_MS = 2_000;
/** Number of recent questions to which answers are still accepted. */
const MAX_QUESTIONS = 32;

/** Another host, as this one's orders name it. */
export interface LeasePeer {
  readonly node: string;
  readonly address: string;
  readonly port: number;
  readonly key: Uint8Array;
}

export interface LeaseLineOptions {
  readonly identity: StreamIdentity;
  /** The address under which the other hosts know this one. */
  readonly address: string;
  readonly port: number;
  readonly vouchesFor: (node: string, clearedBy: ListVersion) => boolean;
  readonly vouched: (round: number, voter: string, isLong: boolean) => void;
  readonly logger: Pick<Logger, "info" | "warn">;
}

interface Known extends LeasePeer {
  /** Created with the first packet to or from this host; "none" means that its key is unusable. */
  seal?: PairSeal | "none";
}

export class LeaseLine implements Disposable {
  readonly #options: LeaseLineOptions;
  #socket: Socket | undefined;
  #again: NodeJS.Timeout | undefined;
  #closed = false;
  #fault = "";
  readonly #byNode = new Map<string, Known>();
  readonly #byMark = new Map<string, Known>();
  /** Maps each question's random number to its round, oldest first. */
  readonly #rounds = new Map<string, number>();
  #ready = Promise.withResolvers<void>();

  constructor(options: LeaseLineOptions) {
    this.#options = options;
    this.#bind();
  }

  /** Resolves when the UDP socket is bound, or the first attempt to bind it has failed. */
  get settled(): Promise<void> {
    return this.#ready.promise;
  }
  /** Whether the UDP socket is bound, so that other hosts can ask this one to vouch. */
  get isOpen(): boolean {
    return this.#socket !== undefined;
  }

  /** Replaces the list of all other hosts. */
  setPeers(peers: readonly LeasePeer[]): void {
    const before = new Map(this.#byNode);
    this.#byNode.clear();
    this.#byMark.clear();
    for (const peer of peers) {
      const known = before.get(peer.node);
      const isSame = known !== undefined && Buffer.compare(known.key, peer.key) === 0;
      const next: Known = isSame && known.seal !== undefined ? { ...peer, seal: known.seal } : { ...peer };
      this.#byNode.set(peer.node, next);
      this.#byMark.set(markOf(peer.key), next);
    }
  }

  ask({ clearedBy, round, voters }: Question): void {
    const number = newNumber();
    this.#rounds.set(number, round);
    for (const old of this.#rounds.keys()) {
      if (this.#rounds.size <= MAX_QUESTIONS) break;
      this.#rounds.delete(old);
    }
    for (const voter of voters) {
      const peer = this.#byNode.get(voter);
      if (peer !== undefined) this.#send(peer, { kind: "question", number, clearedBy });
    }
  }

  #send(peer: Known, message: LeaseMessage): void {
    const packet = this.#sealOf(peer)?.seal(message);
    // A lost packet is not sent again, because the next question follows soon.
    if (packet !== undefined && peer.port > 0)
      this.#socket?.send(packet, peer.port, peer.address, () => undefined);
  }

  #sealOf(peer: Known): PairSeal | undefined {
    if (peer.seal === undefined)
      try {
        peer.seal = new PairSeal(this.#options.identity, peer.key);
      } catch (error) {
        peer.seal = "none";
        this.#options.logger.warn(
          { node: peer.node, err: GodwitError.from(error) },
          "the cluster has no usable key for another host: the two cannot vouch for each other",
        );
      }
    return peer.seal === "none" ? undefined : peer.seal;
  }

  #hear(packet: Uint8Array, from: RemoteInfo): void {
    const mark = senderOf(packet);
    const peer = mark === undefined ? undefined : this.#byMark.get(mark);
    if (peer === undefined || peer.address !== from.address) return;
    const message = this.#sealOf(peer)?.open(packet);
    if (message === undefined) return;
    const { number } = message;
    if (message.kind === "question") {
      const vouches = this.#options.vouchesFor(peer.node, message.clearedBy);
      this.#send(peer, { kind: "answer", number, vouches, isLong: true });
      return;
    }
    const round = this.#rounds.get(number);
    if (round !== undefined && message.vouches)
      this.#options.vouched(round, peer.node, message.isLong === true);
  }

  #bind(): void {
    const { address, logger, port } = this.#options;
    const socket = createSocket({ type: "udp4" });
    socket.on("message", (packet, from) => this.#hear(packet, from));
    socket.on("error", (error) => {
      this.#socket = undefined;
      socket.removeAllListeners().close();
      // The bind is retried indefinitely, but the same error is logged only once.
      if (error.message !== this.#fault)
        logger.warn(
          { err: error, address, port },
          "could not open the UDP port on which other hosts ask this one to vouch for them",
        );
      this.#fault = error.message;
      this.#ready.resolve();
      if (!this.#closed) this.#again = setTimeout(() => this.#bind(), BIND_AGAIN_MS);
    });
    socket.bind(port, address, () => {
      if (this.#closed) {
        socket.close();
        return;
      }
      this.#socket = socket;
      this.#ready.resolve();
      if (this.#fault !== "")
        logger.info({ address, port }, "other hosts can ask this one to vouch for them");
      this.#fault = "";
    });
  }

  [Symbol.dispose](): void {
    this.#closed = true;
    clearTimeout(this.#again);
    this.#socket?.close();
    this.#socket = undefined;
  }
}
