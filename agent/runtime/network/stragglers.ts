/** Collects the packets that arrive for a container at its source host while it is frozen or moves away. */

import { macBytes } from "../../model/addresses.ts";
import { HOLD_BYTES, LONGEST_HOLD_MS, PacketSocket } from "../../native/packet-socket.ts";
import { withoutCopies } from "./datagram-copies.ts";
import type { Hold } from "./packet-hold.ts";
import { isReturned, linger, undisguised } from "./returned-packets.ts";
import { ALL_WANTED } from "./overtaken-syns.ts";

export interface StragglerPaths {
  /** Interface number of the host's end of the container's link. */
  readonly containerIndex: number;
  /** Interface number of the tunnel to the other hosts. */
  readonly tunnelIndex: number;
  readonly mac: string;
  /** Whether to keep what this host and its containers send too. A target of 0.4 would deliver some of that twice. */
  readonly keepsOutgoing: boolean;
  /** Begins to answer ARP for the container. */
  readonly standIn?: () => Disposable;
}

/**
 * Collects the packets that still arrive for a container at its source, from the moment it is frozen until all hosts
 * have learnt its new location.
 *
 * The packets travel in the stream to the target's hold (packet-hold.ts). If they were sent over the network again, the
 * target's bridge would learn that their senders are at the source. What TCP has acknowledged is in the dump anyway. A
 * container that is resumed on its source host gets what came through the tunnel; what reached its link is already in
 * its sockets.
 */
export class Stragglers implements Disposable {
  readonly #paths: StragglerPaths;
  readonly #mac: Buffer;
  /** Captures datagrams on the container's link. Its sockets have those, so their copies from the tunnel are left out. */
  readonly #atContainer: PacketSocket;
  /**
   * Captures the first packets of new connections, which the container's own kernel drops meanwhile
   * (newcomers.ts).
   */
  readonly #newcomers: PacketSocket;
  /** Captures packets in the tunnel. When the container has no link any more, packets for it get no further. */
  readonly #atTunnel: PacketSocket;
  /** Packets taken so far that the container's sockets have never seen. */
  readonly #late: Buffer[] = [];
  /** The tunnel has carried these packets in either direction, and the target may return copies of them. */
  readonly #seen: Buffer[] = [];
  #isTunnelLingering = false;
  /** When capturing new connections or the tunnel's packets began, by performance.now(). */
  #sinceMs: number | undefined;
  #standIn: Disposable | undefined;

  private constructor(
    paths: StragglerPaths,
    [atContainer, newcomers, atTunnel]: readonly [PacketSocket, PacketSocket, PacketSocket],
  ) {
    this.#paths = paths;
    this.#mac = macBytes(paths.mac);
    this.#atContainer = atContainer;
    this.#newcomers = newcomers;
    this.#atTunnel = atTunnel;
  }

  /** Opens the sockets in the current network namespace. They capture nothing yet. */
  static open(paths: StragglerPaths): Stragglers {
    using opened = new DisposableStack();
    const atContainer = opened.use(PacketSocket.open(paths.containerIndex, HOLD_BYTES));
    const newcomers = opened.use(PacketSocket.open(paths.containerIndex, HOLD_BYTES));
    const atTunnel = opened.use(PacketSocket.open(paths.tunnelIndex, HOLD_BYTES));
    opened.move();
    return new Stragglers(paths, [atContainer, newcomers, atTunnel]);
  }

  /** Keeps the first packets of new connections from now on, because the container's kernel drops them. */
  keepNewConnections(): void {
    this.#sinceMs ??= performance.now();
    this.#newcomers.hear(this.#mac, "connections");
  }

  /**
   * Keeps what comes through the tunnel from now on, because it may not reach the container. The container is
   * about to lose its link, or the hosts are told that it is elsewhere, and this host's bridge never sends a
   * packet back to where it came from. Idempotent.
   */
  hearTunnel(): void {
    this.#sinceMs ??= performance.now();
    this.#standIn ??= this.#paths.standIn?.();
    this.#atContainer.hear(this.#mac, "datagrams");
    this.#atTunnel.hear(this.#mac, this.#paths.keepsOutgoing ? "all" : "incoming");
  }

  /**
   * Returns the packets for the target. Each is a struct virtio_net_hdr and an Ethernet frame. Packets that
   * were captured at the same place are in their order.
   */
  take(): { readonly inSockets: Buffer[]; readonly late: Buffer[] } {
    const inSockets = this.#atContainer.take().map(({ packet }) => packet);
    return { inSockets, late: this.#takeLate(inSockets) };
  }

  #takeLate(inSockets: readonly Buffer[]): Buffer[] {
    const heard = this.#atTunnel.take().map(({ packet }) => packet);
    const direct = heard.filter((packet) => !isReturned(packet));
    this.#seen.push(...direct);
    const late = [
      ...this.#newcomers.take().map(({ packet }) => packet),
      ...withoutCopies(direct, inSockets),
      ...withoutCopies(undisguised(heard), this.#seen),
    ];
    this.#late.push(...late);
    return late;
  }

  /**
   * Delivers the kept packets to a container that has its link again and is resumed on this host. Returns
   * their number.
   */
  deliver(isWanted = ALL_WANTED): number {
    this.#atTunnel.hear(this.#mac, "returned");
    this.#newcomers.hearNothing();
    this.take();
    const late = this.#late.splice(0);
    if (performance.now() - (this.#sinceMs ?? 0) > LONGEST_HOLD_MS) return 0;
    return late.filter(
      (packet) => isWanted(packet) && this.#atTunnel.putOn(this.#paths.containerIndex, packet),
    ).length;
  }

  /** Call this after `deliver`. For a while, the container gets what the target of its aborted move returns. */
  deliverReturned(): Disposable {
    const [socket, seen, { containerIndex }] = [this.#atTunnel, this.#seen, this.#paths];
    this.#isTunnelLingering = true;
    return linger(socket, (heard) => {
      for (const packet of withoutCopies(undisguised(heard.map((one) => one.packet)), seen))
        socket.putOn(containerIndex, packet);
    });
  }

  /** Returns these packets as a hold for a container that falls asleep. */
  asHold(): Hold & Disposable {
    return {
      end: () => this.#atTunnel.hearNothing(),
      deliver: (index, received = []) =>
        withoutCopies(this.take().late, received).filter((packet) => this.#atTunnel.putOn(index, packet))
          .length,
      [Symbol.dispose]: () => this[Symbol.dispose](),
    };
  }

  [Symbol.dispose](): void {
    this.#standIn?.[Symbol.dispose]();
    this.#atContainer[Symbol.dispose]();
    this.#newcomers[Symbol.dispose]();
    if (!this.#isTunnelLingering) this.#atTunnel[Symbol.dispose]();
  }
}
