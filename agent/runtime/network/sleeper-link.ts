/**
 * Keeps a sleeping container on the container network, and holds the packets that should wake it.
 *
 * A sleeper has a new network namespace without sockets, plugged in like any other. Its kernel answers ARP and NDP,
 * also while no agent runs, and drops everything else without an answer (closings.ts). The rules at its link apply, so
 * nobody can wake it who may not reach it. The container is restored in this namespace, which shortens the wake.
 */

import type { Logger } from "pino";

import { attemptAllSync } from "../../../shared/attempt-all.ts";
import { ConcurrencyLimit } from "../../../shared/async/concurrency-limit.ts";
import { macBytes } from "../../model/addresses.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { type SleepingConnection, verdictOn } from "../../model/wake-rule.ts";
import { interfaceIndexOf } from "../../native/netlink.ts";
import {
  FRAMES_AT_A_TIME,
  type Heard,
  HOLD_BYTES,
  LONGEST_HOLD_MS,
  PacketSocket,
  VNET_HEADER_BYTES,
} from "../../native/packet-socket.ts";
import { withinNetwork } from "../../native/within-namespace.ts";
import type { Attachment } from "./attachment.ts";
import { holdClosings } from "./closings.ts";
import { groupOf, hostIndexOf, LinkGroup } from "./container-links.ts";
import { withoutCopies } from "./datagram-copies.ts";
import { TUNNEL } from "./names.ts";
import type { Hold } from "./packet-hold.ts";
import { NetworkPlug } from "./plug.ts";
import { readConnections } from "./sleeper-connections.ts";
import { ALL_WANTED } from "./overtaken-syns.ts";

/** A sleeper holds less than a moving container, because a host may have hundreds of them. */
const HELD_BYTES = HOLD_BYTES / 4;
/** The agent rests for this long after FRAMES_AT_A_TIME frames of one sleeper. */
const REST_MS = 20;
/** Each namespace takes several programs to make, and after a boot all sleepers need one at once. */
const making = new ConcurrencyLimit(4);

interface Held {
  readonly packet: Buffer;
  readonly atMs: number;
}

/** Catches a sleeper's packets at the tunnel, where the bridge sends them while the sleeper has no link. */
class TunnelCatch implements Hold, Disposable {
  readonly #socket = PacketSocket.open(hostIndexOf(TUNNEL), HELD_BYTES);
  readonly #taken: Buffer[] = [];

  constructor(mac: string, what: Heard) {
    this.#socket.hear(macBytes(mac), what);
  }

  /** Returns the packets so far, and keeps them. */
  packets(): readonly Buffer[] {
    for (const { packet } of this.#socket.take()) this.#taken.push(packet);
    return this.#taken;
  }

  end(): void {
    this.#socket.hearNothing();
  }

  deliver(interfaceIndex: number, received: readonly Buffer[] = []): number {
    return withoutCopies(this.packets(), received).filter((packet) =>
      this.#socket.putOn(interfaceIndex, packet),
    ).length;
  }

  [Symbol.dispose](): void {
    this.#socket[Symbol.dispose]();
  }
}

/** A sleeper's link to the network. It needs one file descriptor while the container sleeps. */
export class SleeperLink implements Hold {
  readonly #attachment: Attachment;
  readonly #connectionsPath: string;
  readonly #logger: Logger;
  /** This socket is inside the namespace, so that its answers leave as the container's own would. */
  #socket: PacketSocket | undefined;
  #mac: Buffer = Buffer.alloc(0);
  #rest: NodeJS.Timeout | undefined;
  #connections: Map<string, SleepingConnection> | undefined;
  /** This has the packets that came while the sleeper had no link. */
  #gap: (Hold & Disposable) | undefined;
  #held: Held[] = [];
  #heldBytes = 0;
  #isCalled = false;
  #onCall = (): void => undefined;

  constructor(attachment: Attachment, connectionsPath: string, logger: Logger) {
    this.#attachment = attachment;
    this.#connectionsPath = connectionsPath;
    this.#logger = logger;
  }

  get isListening(): boolean {
    return this.#socket !== undefined && this.isPluggedIn;
  }

  /** Whether the sleeper's namespace is on the network, which it stays while the agent restarts. */
  get isPluggedIn(): boolean {
    return groupOf(this.#attachment.hostInterface) === LinkGroup.asleep;
  }

  /** Whether a packet has come that should wake the container. */
  get isCalled(): boolean {
    return this.#isCalled;
  }

  /** Takes over a hold whose packets go through the sleeper's link as soon as it has one. */
  inherit(gap: (Hold & Disposable) | undefined): void {
    this.#gap?.[Symbol.dispose]();
    this.#gap = gap;
  }

  /**
   * Puts the sleeper on the network, or takes over the namespace that an earlier agent has made. Idempotent, but calls
   * must not overlap.
   * @param onCall is called when `isCalled` becomes true
   * @param attach replaces the container's namespace by a new one
   */
  async listen(record: ContainerRecord, onCall: () => void, attach: () => Promise<void>): Promise<void> {
    this.#onCall = onCall;
    if (this.isListening) return;
    this.stopListening();
    if (!this.isPluggedIn) await this.#makeNamespace(record, attach);
    using plug = NetworkPlug.open(this.#attachment, record);
    const socket = (this.#socket = withinNetwork(this.#attachment.namespacePath, () =>
      PacketSocket.open(interfaceIndexOf("eth0"), HELD_BYTES),
    ));
    socket.hear((this.#mac = macBytes(record.mac)), "incoming");
    this.#watch(socket);
    plug.plugInAsleep();
    this.#gap?.end();
    // Both sockets have the packets that came after the link was connected.
    this.#gap?.deliver(hostIndexOf(this.#attachment.hostInterface), this.#read());
    this.inherit(undefined);
  }

  async #makeNamespace({ mac }: ContainerRecord, attach: () => Promise<void>): Promise<void> {
    using _turn = await making.take(new AbortController().signal);
    using failed = new DisposableStack();
    if (this.#gap === undefined && hostIndexOf(TUNNEL) !== 0) {
      this.inherit(new TunnelCatch(mac, "all"));
      failed.defer(() => this.inherit(undefined));
    }
    await attach();
    await holdClosings(this.#attachment);
    failed.move();
  }

  #watch(socket: PacketSocket): void {
    socket.watch(() => {
      try {
        if (this.#read(FRAMES_AT_A_TIME).length < FRAMES_AT_A_TIME) return;
        socket.unwatch();
        this.#rest = setTimeout(() => this.#watch(socket), REST_MS).unref();
      } catch (error) {
        this.#logger.error({ err: error }, "could not read the packets for a sleeping container");
        // The next call of `listen` opens another socket.
        this.#close();
      }
    });
  }

  #read(most = Infinity): Buffer[] {
    const heard = this.#socket?.take(most).map(({ packet }) => packet) ?? [];
    const wasCalled = this.#isCalled;
    for (const packet of heard) {
      const verdict = verdictOn(packet.subarray(VNET_HEADER_BYTES), (key) =>
        (this.#connections ??= readConnections(this.#connectionsPath)).get(key),
      );
      if (verdict.kind === "answer") this.#socket?.send(verdict.frame);
      if (verdict.kind === "wake") this.#hold(packet);
    }
    if (this.#isCalled && !wasCalled) queueMicrotask(this.#onCall);
    return heard;
  }

  #hold(packet: Buffer): void {
    this.#isCalled = true;
    this.#dropOld();
    if (this.#heldBytes + packet.byteLength > HELD_BYTES) return;
    this.#held.push({ packet, atMs: performance.now() });
    this.#heldBytes += packet.byteLength;
  }

  #dropOld(): void {
    const oldestMs = performance.now() - LONGEST_HOLD_MS;
    while ((this.#held[0]?.atMs ?? Infinity) < oldestMs)
      this.#heldBytes -= this.#held.shift()?.packet.byteLength ?? 0;
  }

  #packets(): Buffer[] {
    this.#read();
    this.#dropOld();
    return this.#held.map(({ packet }) => packet);
  }

  /**
   * Takes the sleeper off the network for its move, and returns the packets for the target. They stay here too, in case
   * the move fails. `listen` undoes this.
   * @param redirect makes the target tell all hosts that the sleeper is there
   */
  async handOver(record: ContainerRecord, redirect: () => Promise<void>): Promise<Buffer[]> {
    if (this.#gap !== undefined || !this.isListening) return redirect().then(() => this.#packets());
    // The bridge never sends a packet back into the tunnel, so those that are under way would be lost.
    const late = new TunnelCatch(record.mac, "incoming");
    this.inherit(late);
    try {
      await redirect();
    } finally {
      using plug = NetworkPlug.open(this.#attachment, record);
      plug.unplug();
    }
    const held = this.#packets();
    return [...held, ...withoutCopies(late.packets(), held)];
  }

  /** A datagram that comes in the next microseconds is lost. If it were held, the container might get it twice. */
  expectEnd(): void {
    this.#socket?.hear(this.#mac, "segments");
  }

  /** `NetworkPlug.plugIn` calls this when packets reach the woken container. */
  end(): void {
    this.#socket?.hearNothing();
  }

  /** `NetworkPlug.plugIn` calls this last. Returns the number of packets. */
  deliver(interfaceIndex: number, _?: readonly Buffer[], isWanted = ALL_WANTED): number {
    this.#onCall = () => undefined;
    const packets = this.#packets();
    this.forget();
    if (packets.length === 0) return 0;
    using outside = PacketSocket.open(interfaceIndex, 0);
    return packets.filter((packet) => isWanted(packet) && outside.putOn(interfaceIndex, packet)).length;
  }

  /** Closes the socket, which would keep a removed namespace alive. The held packets stay for the next `listen`. */
  stopListening(): void {
    attemptAllSync([() => this.end(), () => this.#read(), () => this.#close()]);
  }

  #close(): void {
    clearTimeout(this.#rest);
    this.#socket?.[Symbol.dispose]();
    this.#socket = this.#connections = undefined;
  }

  /** Drops all packets, because the container no longer sleeps here or the agent stops. The namespace stays. */
  forget(): void {
    this.#close();
    this.inherit(undefined);
    this.#held = [];
    this.#heldBytes = 0;
    this.#isCalled = false;
  }
}
