/**
 * Changes network interfaces through rtnetlink. This takes some microseconds, where starting `ip` would add
 * milliseconds to a container's blackout.
 */

import { closeSync } from "node:fs";
import { constants } from "node:os";

import koffi from "koffi";

import { GodwitError } from "../../shared/error.ts";
import { macBytes } from "../model/addresses.ts";
import { acknowledgement, attribute, message, NLM_F_ACK } from "./netlink-message.ts";
import { openNetlink, openNetlinkIn, sendNetlink, sendNetlinkOnThread } from "./netlink-socket.ts";

const if_nametoindex = koffi.load("libc.so.6").func("uint32_t if_nametoindex(const char *name)");

const NETLINK_ROUTE = 0;
const RTM_DELLINK = 17;
const RTM_SETLINK = 19;
const IFINFOMSG_BYTES = 16;
const IFLA_ADDRESS = 1;
const IFLA_IFNAME = 3;
const IFLA_MTU = 4;
const IFLA_MASTER = 10;
const IFLA_GROUP = 27;

export interface LinkChange {
  /** Number of the bridge that the interface joins; 0 removes it from its bridge. */
  readonly master?: number;
  /** Hardware address, such as "02:57:0a:58:00:02". */
  readonly address?: string;
  /** Number by which rules of the packet filter can distinguish interfaces. */
  readonly group?: number;
  readonly mtu?: number;
  /** Flags to turn on (netdevice(7)). The others stay as they are. */
  readonly flags?: number;
}

/** Returns the number of an interface in this thread's network namespace. */
export function interfaceIndexOf(name: string): number {
  const index = Number(if_nametoindex(name));
  if (index === 0) throw new GodwitError("internal", `the network link ${name} does not exist`);
  return index;
}

/** Deletes an interface of this thread's network namespace, if it exists. */
export async function deleteLink(name: string): Promise<void> {
  using opened = new DisposableStack();
  const descriptor = opened.adopt(openNetlink(NETLINK_ROUTE), closeSync);
  const parts = [Buffer.alloc(IFINFOMSG_BYTES), attribute(IFLA_IFNAME, Buffer.from(`${name}\0`))];
  await sendNetlinkOnThread(descriptor, message(RTM_DELLINK, NLM_F_ACK, ...parts));
  const errno = acknowledgement(descriptor);
  if (errno !== 0 && errno !== constants.errno.ENODEV)
    throw new GodwitError("internal", `the kernel refused to delete the link ${name}: errno ${errno}`);
}

/** An rtnetlink socket. It stays in the network namespace in which it was created. */
export class RouteSocket implements Disposable {
  readonly #descriptor: number;

  private constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  static open(): RouteSocket {
    return new RouteSocket(openNetlink(NETLINK_ROUTE));
  }

  /** @param path Path of a network namespace, such as /run/netns/NAME. */
  static openIn(path: string): RouteSocket {
    return new RouteSocket(openNetlinkIn(path, NETLINK_ROUTE));
  }

  /**
   * Changes the interface with this number.
   * @throws GodwitError when the kernel refuses.
   */
  setLink(index: number, change: LinkChange): void {
    const attributes: Buffer[] = [];
    if (change.master !== undefined) attributes.push(numberAttribute(IFLA_MASTER, change.master));
    if (change.group !== undefined) attributes.push(numberAttribute(IFLA_GROUP, change.group));
    if (change.mtu !== undefined) attributes.push(numberAttribute(IFLA_MTU, change.mtu));
    if (change.address !== undefined) {
      attributes.push(attribute(IFLA_ADDRESS, macBytes(change.address)));
    }
    const body = Buffer.concat([Buffer.alloc(IFINFOMSG_BYTES), ...attributes]);
    body.writeInt32LE(index, 4);
    // ifi_flags, then ifi_change: the mask of the flags to change.
    for (const at of [8, 12]) body.writeUInt32LE(change.flags ?? 0, at);
    sendNetlink(this.#descriptor, message(RTM_SETLINK, NLM_F_ACK, body));
    const errno = acknowledgement(this.#descriptor);
    if (errno !== 0)
      throw new GodwitError("internal", `the kernel refused to change a network link: errno ${errno}`);
  }

  [Symbol.dispose](): void {
    closeSync(this.#descriptor);
  }
}

function numberAttribute(type: number, number: number): Buffer {
  const value = Buffer.alloc(4);
  value.writeUInt32LE(number);
  return attribute(type, value);
}
