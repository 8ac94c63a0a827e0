/** Notices whether a running container has traffic. */

import { macBytes } from "../../model/addresses.ts";
import type { PassedFrame } from "../../model/idleness.ts";
import { PacketSocket, VNET_HEADER_BYTES } from "../../native/packet-socket.ts";
import type { Attachment } from "./attachment.ts";
import { hostIndexOf } from "./container-links.ts";

/** The kernel drops what does not fit, so a busy container costs the agent no more than a quiet one. */
const BUFFER_BYTES = 32 * 1024;
const MOST_FRAMES = 128;

/**
 * The link's own counters would not do: they include all broadcasts of the container network, and keepalive probes.
 * Health checks by TCP and HTTP use the container's loopback interface, and never pass the link.
 */
export class TrafficWatch implements Disposable {
  readonly #link: string;
  readonly #mac: Buffer;
  #index = 0;
  #socket: PacketSocket | undefined;

  constructor({ hostInterface }: Attachment, mac: string) {
    this.#link = hostInterface;
    this.#mac = macBytes(mac);
    this.#followLink();
  }

  /** Returns the first frames of program traffic (see `hearWork`) since the last call, or since the watch began. */
  take(): PassedFrame[] {
    const heard = this.#socket?.take(MOST_FRAMES) ?? [];
    this.#followLink();
    return heard.map(({ isOutgoing, packet }) => ({
      frame: packet.subarray(VNET_HEADER_BYTES),
      isForContainer: isOutgoing,
    }));
  }

  /** The repair gives a container a new link if somebody has deleted the old one. */
  #followLink(): void {
    const index = hostIndexOf(this.#link);
    if (index === this.#index) return;
    this[Symbol.dispose]();
    if (index !== 0) this.#socket = PacketSocket.open(index, BUFFER_BYTES);
    this.#socket?.hearWork(this.#mac);
    this.#index = index;
  }

  [Symbol.dispose](): void {
    this.#socket?.[Symbol.dispose]();
    this.#socket = undefined;
    this.#index = 0;
  }
}
