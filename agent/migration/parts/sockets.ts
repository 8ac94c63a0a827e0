/**
 * A container's sockets and its link to the network. CRIU dumps the sockets; this part adds the settings that it leaves out,
 * and the packets that arrive meanwhile. After a checkpoint or a sleep the container gets those on this host.
 */

import { setTimeout as delay } from "node:timers/promises";

import { attemptAll } from "../../../shared/attempt-all.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { SocketSettings } from "../../criu/settings/socket-settings.ts";
import type { Amounts } from "../../model/forecast.ts";
import { noteCutOff } from "../../runtime/network/cut-off.ts";
import { saveFlows } from "../../runtime/network/moving-flows.ts";
import type { NetworkPlug } from "../../runtime/network/plug.ts";
import type { Stragglers } from "../../runtime/network/stragglers.ts";
import { connectionsOf } from "../forecast/contents.ts";
import { type Copy, recordFrozen } from "../source/copy-job.ts";
import { settleConnections } from "../source/freeze-processes.ts";
import type { Frozen, Part, Subject } from "./part.ts";

/** The container runs for twice as long as a turn freezes it. */
const BETWEEN_TURNS_MS = 20;

export class Sockets implements Part {
  readonly plug: NetworkPlug;
  readonly stragglers: Stragglers;
  readonly settings: SocketSettings | undefined;
  readonly #copy: Copy;
  /** Once new connections are held off, only a thaw reconnects the container. */
  #isHeld = false;

  private constructor(copy: Copy, plug: NetworkPlug, stragglers: Stragglers) {
    const { host, running, runtime } = copy;
    this.#copy = copy;
    this.plug = plug;
    this.stragglers = stragglers;
    const processes = { initPid: running.init.pid, pids: () => runtime.cgroup.processes() };
    if (host.socketsProgram !== undefined)
      this.settings = new SocketSettings(host.socketsProgram, runtime.paths.images, processes);
  }

  static estimate({ runtime }: Subject): Amounts {
    return { connections: connectionsOf(runtime.cgroup.processes()) };
  }

  static async open(copy: Copy): Promise<Sockets> {
    const plug = await copy.runtime.plug(copy.record);
    return new Sockets(copy, plug, await plug.openStragglers(copy.purpose.kind !== "move"));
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
    await settleConnections(this.plug, this.#copy.running.init.pid, this.#copy.signal);
  }

  get keepsConnections(): boolean {
    return this.#copy.purpose.kind !== "checkpoint";
  }

  noteCutOff({ atRest }: Frozen): void {
    noteCutOff(this.#copy.runtime.paths.images, atRest.cutOff);
  }

  saveFlows(): void {
    const { record, runtime } = this.#copy;
    if (record.spec.networking !== undefined)
      saveFlows(runtime.paths.images, runtime.attachment.namespacePath);
  }

  /** Call this as late as possible. */
  async sendPackets(): Promise<void> {
    if (this.#copy.purpose.kind !== "move") return;
    for (const packet of this.stragglers.take()) await this.#copy.writer.write(RecordKind.PACKET, packet);
  }

  async undo(): Promise<void> {
    await attemptAll([
      () => this.#isHeld || this.plug.dropStragglers(),
      () => this.settings?.[Symbol.asyncDispose](),
    ]);
  }
}
