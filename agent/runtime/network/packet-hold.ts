/** Holds packets for a container at the target host until the container runs there. */

import { GodwitError } from "../../../shared/error.ts";
import { announcementOf, macBytes } from "../../model/addresses.ts";
import { interfaceIndexOf } from "../../native/netlink.ts";
import {
  FRAME_BYTES,
  HOLD_BYTES,
  isFrameFor,
  LONGEST_HOLD_MS,
  PacketSocket,
  VNET_HEADER_BYTES,
} from "../../native/packet-socket.ts";
import { withoutCopies } from "./datagram-copies.ts";
import { disguised, linger } from "./returned-packets.ts";
import { ALL_WANTED, type IsWanted } from "./overtaken-syns.ts";

/** Limit of the packets accepted from the source, which is more than its sockets can have kept. */
const MAX_FIRST_BYTES = 4 * HOLD_BYTES;

/** The last hold of each container that has stayed at its source, by MAC address, while it returns packets there. */
const returning = new Map<string, Disposable>();

/** Keeps packets for a container that cannot take them yet. */
export interface Hold {
  /** Call this just before packets can reach the container by another way. */
  expectEnd?(): void;
  /** Stops holding packets. Call it when they reach the container by another way, so that it does not get them twice. */
  end(): void;
  /**
   * Delivers the held packets to an interface and returns their number.
   * @param received packets that have reached the interface by another way before `end`
   */
  deliver(interfaceIndex: number, received?: readonly Buffer[], isWanted?: IsWanted): number;
}

export interface HeldAddress {
  /** Interface number of the tunnel to the other hosts. */
  readonly tunnelIndex: number;
  /** The host's end of the container's link, which must exist by the time of `begin`. A sleeper gets its link later. */
  readonly hostInterface?: string | undefined;
  /** IPv4 address, with or without prefix length. */
  readonly address: string;
  readonly mac: string;
  /** The container's addresses in each of its private networks. */
  readonly links?: readonly { readonly address: string; readonly mac: string }[];
}

/**
 * Holds on the target host what is sent to a container during its blackout, and delivers it as soon as the
 * container's sockets exist there.
 *
 * If these packets were sent to the source, they would be lost. TCP sends a lost packet again after 200 ms at
 * the earliest, and the first packet of a new connection after a second. A connection would wait longer than
 * the blackout lasts.
 *
 * For this, the other hosts are told before the switch to send the container's packets here. Nothing else
 * happens before the switch. If the container stays at its source, the source announces its address again,
 * and gets the held packets back (returned-packets.ts).
 */
export class PacketHold implements Hold, Disposable {
  readonly #socket: PacketSocket;
  readonly #held: HeldAddress;
  /** Captures the datagrams that reach the container directly before the hold has ended. UDP would not notice a second copy. */
  #atContainer: PacketSocket | undefined;
  readonly #mac: Buffer;
  readonly #announcements: readonly Buffer[];
  /** Packets that reached the source before any arrived here. */
  readonly #first: Buffer[] = [];
  readonly #received: Buffer[] = [];
  #firstBytes = 0;
  #sinceMs: number | undefined;
  #hasEnded = false;

  private constructor(socket: PacketSocket, held: HeldAddress) {
    this.#socket = socket;
    this.#held = held;
    this.#mac = macBytes(held.mac);
    this.#announcements = [held, ...(held.links ?? [])].map(({ address, mac }) =>
      announcementOf(address, mac),
    );
  }

  /** Opens the socket in the current network namespace. It holds nothing yet. */
  static open(held: HeldAddress): PacketHold {
    return new PacketHold(PacketSocket.open(held.tunnelIndex, HOLD_BYTES), held);
  }

  /**
   * Begins to hold packets. Call this when the container is frozen at its source, and again when a packet
   * from the source may have made other hosts send to the old place. Packets from this host's own containers
   * are captured on their way into the tunnel. Those from other hosts arrive here as soon as these hosts have
   * learnt the new place.
   */
  begin(): void {
    this.#sinceMs ??= performance.now();
    this.#socket.hear(this.#mac);
    returning.get(this.#held.mac)?.[Symbol.dispose]();
    // On a host whose lease has ended, the tunnel is down and nobody can be told. The hosts then learn the
    // new place when the container runs.
    for (const announcement of this.#announcements) this.#socket.send(announcement);
    const { hostInterface } = this.#held;
    if (this.#atContainer !== undefined || hostInterface === undefined) return;
    this.#atContainer = PacketSocket.open(interfaceIndexOf(hostInterface), HOLD_BYTES);
    this.#atContainer.hear(this.#mac, "datagrams");
  }

  /**
   * Adds a packet that reached the source after the container was frozen there (stragglers.ts).
   * @param isReceived the container has this datagram already, so a copy that is held here must be dropped
   * @throws GodwitError `corrupt` when the packet is not for the container, or there are too many
   */
  take(packet: Buffer, isReceived = false): void {
    const isOurs = isFrameFor(this.#mac, packet.subarray(VNET_HEADER_BYTES));
    this.#firstBytes += packet.byteLength;
    if (!isOurs || packet.byteLength > FRAME_BYTES || this.#firstBytes > MAX_FIRST_BYTES)
      throw new GodwitError("corrupt", "the stream contains packets that are not for the container");
    (isReceived ? this.#received : this.#first).push(packet);
  }

  end(): void {
    this.#hasEnded = true;
    this.#socket.hearNothing();
  }

  deliver(interfaceIndex: number, received: readonly Buffer[] = [], isWanted = ALL_WANTED): number {
    this.#hasEnded = true;
    const packetsOf = (socket?: PacketSocket): Buffer[] => socket?.take().map(({ packet }) => packet) ?? [];
    const heard = packetsOf(this.#socket);
    // A packet that was flooded, or sent by a container of this host, may have reached the source as well.
    const first = withoutCopies(this.#first.splice(0), heard);
    if (performance.now() - (this.#sinceMs ?? 0) > LONGEST_HOLD_MS) return 0;
    return withoutCopies(
      [...first, ...heard],
      [...received, ...this.#received.splice(0), ...packetsOf(this.#atContainer)],
    ).filter((packet) => isWanted(packet) && this.#socket.putOn(interfaceIndex, packet)).length;
  }

  [Symbol.dispose](): void {
    this.#atContainer?.[Symbol.dispose]();
    if (this.#hasEnded || performance.now() - (this.#sinceMs ?? -Infinity) > LONGEST_HOLD_MS)
      this.#socket[Symbol.dispose]();
    else this.#returnPackets();
  }

  #returnPackets(): void {
    const { mac, tunnelIndex } = this.#held;
    const socket = this.#socket;
    socket.hear(this.#mac, "incoming");
    const lingering = linger(socket, (heard) => {
      // This host's own packets were on their way to the source anyway.
      const incoming = heard.filter(({ isOutgoing }) => !isOutgoing).map(({ packet }) => packet);
      for (const packet of disguised(incoming)) socket.putOn(tunnelIndex, packet);
    });
    returning.set(mac, lingering);
    lingering.defer(() => returning.delete(mac));
  }
}
