/**
 * A container's sockets and its link to the network. CRIU dumps the sockets; this part adds the settings, errors and connections
 * that it leaves out, and the packets that arrive meanwhile. After a checkpoint or a sleep the container gets those on this host.
 */

import { setTimeout as delay } from "node:timers/promises";

import { attemptAll } from "../../../shared/attempt-all.ts";
import type { OwnerlessConnection } from "../../../proto/gen/godwit/v1/connection.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { DumpRefused } from "../../criu/dump-refused.ts";
import { SocketSettings } from "../../criu/settings/socket-settings.ts";
import type { Amounts } from "../../model/forecast.ts";
import { portsOf, type TcpSocket } from "../../model/tcp-socket.ts";
import { type KernelTcp, kernelTcp } from "../../native/kernel-tcp.ts";
import { saveFlows } from "../../runtime/network/moving-flows.ts";
import type { NetworkPlug } from "../../runtime/network/plug.ts";
import type { Stragglers } from "../../runtime/network/stragglers.ts";
import { type Noted, tcpSocketsIn } from "../../runtime/network/waiting-clients.ts";
import { addCarried } from "../connections/carried-file.ts";
import type { OwnedSockets } from "../connections/carried.ts";
import { readOwnedSockets } from "../connections/owned-sockets.ts";
import { connectionsOf } from "../forecast/contents.ts";
import { type Copy, recordFrozen } from "../copy/copy-job.ts";
import { cookiesOf, settleConnections } from "./settle-connections.ts";
import type { Frozen, Part, Subject } from "./part.ts";
import { type Uncarried, uncarriedOf } from "../connections/uncarried.ts";
import { isArriving } from "../connections/arriving.ts";

/** The container runs for twice as long as a turn freezes it. */
const BETWEEN_TURNS_MS = 20;

export class Sockets implements Part {
  readonly plug: NetworkPlug;
  readonly stragglers: Stragglers;
  readonly settings: SocketSettings | undefined;
  readonly #copy: Copy;
  /** Reads the connections that belong to no process, or says why they cannot be carried along. */
  readonly #kernel: KernelTcp | string;
  readonly #cookiesBefore: number;
  /** The `portsOf` of the TCP connections in the dump. */
  #dumped: ReadonlySet<number> = new Set();
  /** Once new connections are held off, only a thaw reconnects the container. */
  #isHeld = false;

  private constructor(copy: Copy, plug: NetworkPlug, stragglers: Stragglers) {
    const { host, running, runtime, sender } = copy;
    this.#copy = copy;
    this.plug = plug;
    this.stragglers = stragglers;
    const kernel = sender.peer.takesConnections ? kernelTcp() : new Error("the target runs an older release");
    this.#kernel = kernel instanceof Error ? kernel.message : kernel;
    this.#cookiesBefore = cookiesOf(running.init.pid).sent;
    const processes = { initPid: running.init.pid, pids: () => runtime.cgroup.processes() };
    if (host.socketsProgram !== undefined)
      this.settings = new SocketSettings(host.socketsProgram, runtime.paths.images, processes);
  }

  static estimate({ runtime }: Subject): Amounts {
    return { connections: connectionsOf(runtime.cgroup.processes()) };
  }

  static async open(copy: Copy): Promise<Sockets> {
    const plug = await copy.runtime.plug(copy.record);
    return new Sockets(
      copy,
      plug,
      await plug.openStragglers(copy.purpose.kind !== "move" || copy.sender.peer.takesConnections === true),
    );
  }

  /** Reads the settings of many sockets in short freezes. If this throws, the "frozen" status in the record leads to a thaw. */
  async settle(): Promise<void> {
    const { running, runtime, setStatus, signal } = this.#copy;
    let isFrozen = false;
    for await (const _ of this.settings?.turns() ?? []) {
      if (isFrozen) {
        runtime.cgroup.thaw();
        await delay(BETWEEN_TURNS_MS, undefined, { signal });
      } else recordFrozen(this.#copy, "no");
      isFrozen = true;
      await runtime.cgroup.freeze(signal);
    }
    if (!isFrozen) return;
    runtime.cgroup.thaw();
    setStatus(running);
  }

  /** New connections wait from now on, and then reach the target. */
  async hold(): Promise<void> {
    this.#isHeld = true;
    const [{ plug, uncarried }, initPid] = [this, this.#copy.running.init.pid];
    const usesCookies = this.keepsConnections && cookiesOf(initPid).sent > this.#cookiesBefore;
    await settleConnections({ plug, initPid, uncarried, usesCookies }, this.#copy.signal);
  }

  get keepsConnections(): boolean {
    return this.#copy.purpose.kind !== "checkpoint";
  }

  /** At a shutdown the connections end anyway, and only the container can be saved. */
  get uncarried(): Uncarried | undefined {
    const { purpose, sender } = this.#copy;
    if (!this.keepsConnections || (purpose.kind === "sleep" && purpose.isForShutdown)) return undefined;
    const whyNone = typeof this.#kernel === "string" ? this.#kernel : undefined;
    return uncarriedOf(this.plug, whyNone, sender.peer.takesArriving === true);
  }

  /**
   * Saves the connections that belong to no process, and notes who waits for an answer. Call this when the container is unplugged.
   * @throws DumpRefused if a connection would be lost
   */
  saveOwnerless(): Noted {
    const { attachment, paths, waitingClients } = this.#copy.runtime;
    const { ownerless, sockets } = this.#readConnections(attachment.namespacePath);
    // CRIU would drop the bytes behind it, and the connection would go on as if there had been none.
    if (sockets.some(({ hasUrgent }) => hasUrgent))
      throw new DumpRefused(
        "a TCP connection has urgent data (MSG_OOB) that its program has not read past; try again",
      );
    addCarried(paths.images, { connections: ownerless });
    const all = [...sockets.filter(({ isOwned }) => isOwned), ...ownerless.flatMap(({ ends }) => ends ?? [])];
    this.#dumped = new Set(all.map(({ ownPort, peerPort }) => portsOf(ownPort, peerPort)));
    return waitingClients.note(sockets);
  }

  #readConnections(namespacePath: string): { sockets: TcpSocket[]; ownerless: OwnerlessConnection[] } {
    const { uncarried } = this;
    if (uncarried !== undefined && uncarried.count() > 0) throw new DumpRefused(uncarried.refusal);
    if (typeof this.#kernel === "string") return { sockets: tcpSocketsIn(namespacePath), ownerless: [] };
    const sockets = this.#kernel.list(namespacePath);
    const { takesArriving } = this.#copy.sender.peer;
    return {
      sockets,
      ownerless: this.#kernel.ownerless(sockets).filter((one) => takesArriving || !isArriving(one)),
    };
  }

  /** Saves what the complete dump lacks of the processes' own sockets. */
  saveOwned({ pids }: Frozen): OwnedSockets {
    const { runtime, sender } = this.#copy;
    const hasDatagrams = sender.peer.takesConnections === true && this.plug.unreadDatagramBytes() > 0;
    const { datagrams, ...others } = readOwnedSockets(runtime.paths.images, pids, hasDatagrams);
    addCarried(runtime.paths.images, { datagrams });
    return others;
  }

  saveFlows(): void {
    const { record, runtime } = this.#copy;
    if (record.spec.networking !== undefined)
      saveFlows(
        runtime.paths.images,
        runtime.attachment.namespacePath,
        this.#dumped,
        this.#copy.host.network.nodeAddress,
      );
  }

  /** The container's last packets may have drawn other hosts' back here, so the target has to announce its address again. */
  async tellUnplugged({ inTurn }: Frozen): Promise<void> {
    const { purpose, writer } = this.#copy;
    if (purpose.kind === "move") await inTurn(() => writer.write(RecordKind.STANDSTILL, new Uint8Array(0)));
  }

  /** Call this as late as possible. */
  async sendPackets(): Promise<void> {
    if (this.#copy.purpose.kind !== "move") return;
    const { sender, writer } = this.#copy;
    const { inSockets, late } = this.stragglers.take();
    // A target of 0.4 gets no datagrams with the dump, so it has to deliver these too.
    const kind = sender.peer.takesConnections ? RecordKind.RECEIVED_PACKET : RecordKind.PACKET;
    for (const packet of inSockets) await writer.write(kind, packet);
    for (const packet of late) await writer.write(RecordKind.PACKET, packet);
  }

  async undo(): Promise<void> {
    await attemptAll([
      () => this.#isHeld || this.plug.dropStragglers(),
      () => this.settings?.[Symbol.asyncDispose](),
    ]);
  }
}
