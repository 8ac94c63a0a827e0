/** Sends complete IP packets, including their headers (raw(7)). The kernel routes them. */

import { InetSocket } from "./inet-socket.ts";

/** Offsets of the destination address in the headers of IPv4 and IPv6. */
const [TARGET_AT, TARGET6_AT] = [16, 24];

/** Use this within one network namespace. */
export class RawSockets implements Disposable {
  readonly #mark: number;
  readonly #sockets = new Map<number, InetSocket>();

  /** @param mark lets firewall rules tell these packets from others */
  constructor(mark: number) {
    this.#mark = mark;
  }

  send(packet: Buffer): void {
    const isIpv6 = packet.readUInt8(0) >> 4 === 6;
    const to = isIpv6
      ? packet.subarray(TARGET6_AT, TARGET6_AT + 16)
      : packet.subarray(TARGET_AT, TARGET_AT + 4);
    this.#sockets
      .getOrInsertComputed(to.byteLength, () => InetSocket.open(to, "raw", this.#mark))
      .sendTo(to, packet);
  }

  [Symbol.dispose](): void {
    for (const socket of this.#sockets.values()) socket[Symbol.dispose]();
  }
}
