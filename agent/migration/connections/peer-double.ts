/** Plays the peers of a restored container's connections. Its packets never leave the container's network namespace. */

import type { ConnectionEnds } from "../../../proto/gen/godwit/v1/connection.ts";
import { GodwitError } from "../../../shared/error.ts";
import {
  type SegmentFields,
  tcpPacket,
  udpPacket,
  unreachablePacket,
  type Way,
} from "../../model/packets.ts";
import { InetSocket } from "../../native/inet-socket.ts";
import { RawSockets } from "../../native/raw-socket.ts";
import { Mark } from "../../runtime/network/closings.ts";

const EFFECT_WITHIN_MS = 1_000;

/** @throws GodwitError `corrupt` unless the ends, which come from another host, are well-formed */
export function checkedEnds(ends: ConnectionEnds | undefined): ConnectionEnds {
  const bytes = ends?.ownAddress.byteLength;
  const isPort = (port: number): boolean => port > 0 && port <= 0xffff;
  if (ends === undefined || (bytes !== 4 && bytes !== 16) || ends.peerAddress.byteLength !== bytes)
    throw damaged();
  if (!isPort(ends.ownPort) || !isPort(ends.peerPort)) throw damaged();
  return ends;
}

const damaged = (): GodwitError => new GodwitError("corrupt", "a connection in the dump is damaged");

/** Use this within the container's network namespace. */
export class PeerDouble implements Disposable {
  readonly #raw = new RawSockets(Mark.injected);
  readonly #ownAddresses = new Set<string>();

  send(ends: ConnectionEnds, fields: SegmentFields): void {
    this.#raw.send(tcpPacket(this.#wayIn(ends), fields));
  }

  sendDatagram(ends: ConnectionEnds, data: Buffer): void {
    this.#raw.send(udpPacket(this.#wayIn(ends), data));
  }

  #wayIn(ends: ConnectionEnds): Way {
    const { ownAddress: to, ownPort: toPort, peerAddress: from, peerPort: fromPort } = this.#local(ends);
    return { from, fromPort, to, toPort };
  }

  /** Answers the container's SYN or datagram with an ICMP error. */
  refuse(ends: ConnectionEnds, protocol: number, sequence: number, what: "port" | "network" | "host"): void {
    const { ownAddress: from, ownPort: fromPort, peerAddress: to, peerPort: toPort } = this.#local(ends);
    this.#raw.send(unreachablePacket({ from, fromPort, to, toPort, protocol, sequence }, what));
  }

  /** Only an address of the container can be bound. A packet to any other would leave the namespace. */
  #local(ends: ConnectionEnds): ConnectionEnds {
    const key = ends.ownAddress.toString("hex");
    if (this.#ownAddresses.has(key)) return ends;
    using socket = InetSocket.open(ends.ownAddress, "tcp");
    socket.bind(ends.ownAddress, 0);
    this.#ownAddresses.add(key);
    return ends;
  }

  [Symbol.dispose](): void {
    this.#raw[Symbol.dispose]();
  }
}

/**
 * Waits for the effect of a packet. The kernel usually handles it before the sending call returns, but a busy one may leave
 * that to a thread. This blocks, because the calling thread is inside the namespace.
 */
export function awaitEffect(what: string, isSo: () => boolean): void {
  for (const untilMs = performance.now() + EFFECT_WITHIN_MS; !isSo();) {
    if (performance.now() > untilMs) throw new GodwitError("internal", `could not restore ${what}`);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  }
}
