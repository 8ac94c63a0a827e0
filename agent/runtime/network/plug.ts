/** Connects a container to the container network and disconnects it. */

import { attemptAllSync } from "../../../shared/attempt-all.ts";
import type { Addresses } from "../../../proto/gen/godwit/v1/network.ts";
import { TcpState } from "../../../shared/linux/kernel-constants.ts";
import { isUnfinished } from "../../model/tcp-socket.ts";
import { interfaceIndexOf, RouteSocket } from "../../native/netlink.ts";
import { type LocalSocket, SocketQueues } from "../../native/socket-queues.ts";
import { withinNetwork } from "../../native/within-namespace.ts";
import { standInForArp } from "./arp-stand-in.ts";
import type { Attachment } from "./attachment.ts";
import { MUTED } from "./closings.ts";
import { hostIndexOf, LinkGroup } from "./container-links.ts";
import { dropTcp, NEWCOMERS_WAIT, prepareNewcomersRule, STANDSTILL } from "./newcomers.ts";
import { BRIDGE, TUNNEL } from "./names.ts";
import { type Hold, PacketHold } from "./packet-hold.ts";
import { Stragglers } from "./stragglers.ts";
import { unlessOvertaken } from "./overtaken-syns.ts";

const LOOPBACK_INDEX = 1;

interface Link {
  readonly index: number;
  readonly mac: string;
}

/** A container's addresses on the container network, and its private networks. */
interface Plugged {
  readonly address: string;
  readonly mac: string;
  readonly addresses?: Addresses | undefined;
}

/** Opens a hold for packets to a container that is on its way to this host. */
export const holdAtTunnel = ({ address, addresses, mac }: Plugged, hostInterface?: string): PacketHold =>
  PacketHold.open({
    ...{ address, mac, links: addresses?.links ?? [] },
    tunnelIndex: interfaceIndexOf(TUNNEL),
    hostInterface,
  });

/**
 * One container's connection to the container network. Everything that takes time is done when the plug is
 * opened, because a migration plugs and unplugs during the blackout.
 */
export class NetworkPlug implements Disposable {
  readonly #host: RouteSocket;
  readonly #inside: RouteSocket;
  readonly #queues: SocketQueues;
  #hostIndex = 0;
  #links: readonly Link[] = [];
  readonly #attachment: Attachment;
  readonly #plugged: Plugged;
  #stragglers: Stragglers | undefined;
  #returned: Disposable | undefined;

  private constructor(
    sockets: readonly [host: RouteSocket, inside: RouteSocket, queues: SocketQueues],
    attachment: Attachment,
    plugged: Plugged,
  ) {
    this.#attachment = attachment;
    [this.#host, this.#inside, this.#queues] = sockets;
    this.#plugged = plugged;
  }

  static open(attachment: Attachment, plugged: Plugged): NetworkPlug {
    using opened = new DisposableStack();
    const host = opened.use(RouteSocket.open());
    const inside = opened.use(RouteSocket.openIn(attachment.namespacePath));
    const queues = opened.use(SocketQueues.openIn(attachment.namespacePath));
    const plug = new NetworkPlug([host, inside, queues], attachment, plugged);
    plug.findLinks();
    opened.move();
    return plug;
  }

  /** Looks up the container's interface indexes, unless they are cached. They change when a deleted link is recreated. */
  findLinks(): void {
    const { hostInterface, namespacePath } = this.#attachment;
    if (this.#hostIndex !== 0 && this.#hostIndex === hostIndexOf(hostInterface)) return;
    const macs = [this.#plugged, ...(this.#plugged.addresses?.links ?? [])].map(({ mac }) => mac);
    this.#links = withinNetwork(namespacePath, () =>
      macs.map((mac, at) => ({ index: interfaceIndexOf(`eth${at}`), mac })),
    );
    this.#hostIndex = interfaceIndexOf(hostInterface);
  }

  /**
   * Connects the container to the container network and announces its address to all hosts. It first gets the
   * packets that were held for it here or at its source. Returns their number.
   */
  plugIn(hold?: Hold): number {
    let delivered = 0;
    const isWanted = unlessOvertaken(() => this.#queues.tcpSockets());
    attemptAllSync([
      () => hold?.expectEnd?.(),
      // Connect the link before delivering packets. Otherwise the container's answers would be lost.
      // If somebody has just deleted the bridge, the repair connects the link to the next one.
      () => this.#host.setLink(this.#hostIndex, { master: hostIndexOf(BRIDGE), group: LinkGroup.plugged }),
      ...[LOOPBACK_INDEX, ...this.#links.map((link) => link.index)].map(
        (index) => () => this.#inside.setLink(index, { group: 0 }),
      ),
      // This host's own bridge must learn the address too before anything arrives through it.
      () => this.announce(),
      // End the hold only now. A segment that arrives at this moment may be delivered twice, but a lost one
      // would delay its connection by 200 ms.
      () => hold?.end(),
      () => (delivered += hold?.deliver(this.#hostIndex, [], isWanted) ?? 0),
      () => (delivered += this.#stragglers?.deliver(isWanted) ?? 0),
      () => (this.#returned ??= this.#stragglers?.deliverReturned()),
      () => this.releaseStragglers()?.[Symbol.dispose](),
    ]);
    return delivered;
  }

  /** Keeps the sockets that are about to be restored silent until `plugIn`; see closings.ts. */
  mute(): void {
    for (const { index } of this.#links) this.#inside.setLink(index, { group: MUTED });
  }

  /** Connects a sleeper, which stays muted until `plugIn`, and announces its address; see sleeper-link.ts. */
  plugInAsleep(): void {
    this.mute();
    this.#host.setLink(this.#hostIndex, { master: hostIndexOf(BRIDGE), group: LinkGroup.asleep });
    this.announce();
  }

  /** Tells all hosts that the container's address is here. */
  announce(): void {
    // When the address is set again to the same value, the kernel sends a gratuitous ARP (arp_notify).
    for (const { index, mac } of this.#links) this.#inside.setLink(index, { address: mac });
  }

  /**
   * Opens the collection of stragglers (packets that arrive for a container after it was frozen). It stays
   * open until the container has its link again or is gone, or until the caller drops it because the
   * container was not frozen after all.
   * @param keepsOutgoing see StragglerPaths
   */
  async openStragglers(keepsOutgoing: boolean): Promise<Stragglers> {
    const tunnelIndex = interfaceIndexOf(TUNNEL);
    await prepareNewcomersRule(this.#attachment);
    this.dropStragglers();
    this.#stragglers = Stragglers.open({
      containerIndex: this.#hostIndex,
      tunnelIndex,
      mac: this.#plugged.mac,
      keepsOutgoing,
      standIn: () => standInForArp(this.#plugged, this.#plugged.addresses?.links ?? []),
    });
    return this.#stragglers;
  }

  /** Gives the stragglers to a new owner, so that they outlast this plug. */
  releaseStragglers(): Stragglers | undefined {
    const stragglers = this.#stragglers;
    this.#stragglers = undefined;
    return stragglers;
  }

  dropStragglers(): void {
    this.#returned?.[Symbol.dispose]();
    this.#returned = undefined;
    this.releaseStragglers()?.[Symbol.dispose]();
  }

  /** Disconnects the container: nothing that its sockets send leaves the host, and nothing reaches them. */
  unplug(): void {
    this.#host.setLink(this.#hostIndex, { master: 0, group: LinkGroup.unplugged });
  }

  /**
   * Keeps TCP from sending, also on the container's loopback, until `plugIn`. TCP timers keep running in a frozen container, and a segment
   * that arrives between the dumps of a connection's two ends would be in neither of them.
   */
  stopTcp(): void {
    dropTcp(this.#attachment.namespacePath);
  }

  /** Keeps new connections from reaching the container until `plugIn` delivers their first packets. Must precede `stopTcp`. */
  holdConnections(): void {
    this.#stragglers?.keepNewConnections();
    for (const { index } of this.#links) this.#inside.setLink(index, { group: NEWCOMERS_WAIT });
    this.#inside.setLink(LOOPBACK_INDEX, { group: STANDSTILL });
  }

  /** Returns the number of complete TCP connections to the container that it has not accepted yet. */
  waitingConnections(): number {
    return this.#queues.connections();
  }

  localSockets(): LocalSocket[] {
    return this.#queues.localSockets();
  }

  handshakes(): number {
    return [...this.#queues.tcpSockets(1 << TcpState.synReceived)].length;
  }

  /** Counts the connections that belong to no process, and whose peers still need something of them. */
  unfinishedConnections(): number {
    return [...this.#queues.tcpSockets().filter(isUnfinished)].length;
  }

  /** Returns the size of the datagrams that no process of the container has read yet, as the kernel counts it. */
  unreadDatagramBytes(): number {
    return this.#queues.datagramBytes();
  }

  [Symbol.dispose](): void {
    this.dropStragglers();
    this.#queues[Symbol.dispose]();
    this.#host[Symbol.dispose]();
    this.#inside[Symbol.dispose]();
  }
}
