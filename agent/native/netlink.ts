/**
 * Changes network interfaces through rtnetlink. This takes some microseconds, where starting `ip` would add
 * milliseconds to a container's blackout.
 */

import { closeSync, openSync } from "node:fs";
import { constants } from "node:os";

import koffi from "koffi";

import { GodwitError } from "../../shared/error.ts";
import { macBytes } from "../model/addresses.ts";
import {
  acknowledgement,
  attribute,
  message,
  nested,
  NLM_F_ACK,
  NLM_F_CREATE,
  text,
} from "./netlink-message.ts";
import { openNetlink, openNetlinkIn, sendNetlink, sendNetlinkOnThread } from "./netlink-socket.ts";

const if_nametoindex = koffi.load("libc.so.6").func("uint32_t if_nametoindex(const char *name)");

const NETLINK_ROUTE = 0;
const NLM_F_EXCL = 0x200;
const RTM_NEWLINK = 16;
const RTM_DELLINK = 17;
const RTM_SETLINK = 19;
const IFINFOMSG_BYTES = 16;
const IFLA_ADDRESS = 1;
const IFLA_IFNAME = 3;
const IFLA_MTU = 4;
const IFLA_MASTER = 10;
const IFLA_LINKINFO = 18;
const IFLA_GROUP = 27;
const IFLA_NET_NS_FD = 28;
const [IFLA_INFO_KIND, IFLA_INFO_DATA, VETH_INFO_PEER] = [1, 2, 1];

export const IFF_UP = 0x1;
export const IFF_NOARP = 0x80;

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

const named = (name: string): Buffer =>
  Buffer.concat([Buffer.alloc(IFINFOMSG_BYTES), text(IFLA_IFNAME, name)]);

/** Returns the errno of a request that takes the kernel milliseconds, in this thread's network namespace. */
async function askOnThread(request: Buffer): Promise<number> {
  using opened = new DisposableStack();
  const descriptor = opened.adopt(openNetlink(NETLINK_ROUTE), closeSync);
  await sendNetlinkOnThread(descriptor, request);
  return acknowledgement(descriptor);
}

/** Makes a veth pair whose other end is eth0 in the namespace at that path. Both ends are down. */
export async function addVeth(name: string, group: number, namespacePath: string): Promise<void> {
  using opened = new DisposableStack();
  const namespace = numberAttribute(IFLA_NET_NS_FD, opened.adopt(openSync(namespacePath, "r"), closeSync));
  const peer = attribute(VETH_INFO_PEER, Buffer.concat([named("eth0"), namespace]));
  const kind = nested(IFLA_LINKINFO, text(IFLA_INFO_KIND, "veth"), nested(IFLA_INFO_DATA, peer));
  const flags = NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL;
  const errno = await askOnThread(
    message(RTM_NEWLINK, flags, named(name), numberAttribute(IFLA_GROUP, group), kind),
  );
  if (errno !== 0)
    throw new GodwitError("internal", `the kernel refused to make the veth link ${name}: errno ${errno}`);
}

/** Deletes an interface, if it exists. */
export async function deleteLink(name: string): Promise<void> {
  const errno = await askOnThread(message(RTM_DELLINK, NLM_F_ACK, named(name)));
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
