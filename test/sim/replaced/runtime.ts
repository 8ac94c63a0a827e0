/** Replaces agent/runtime/runtime.ts: a container on a simulated host. */

import { GodwitError } from "../../../shared/error.ts";
import type { AgentContext } from "../../../agent/supervisor/agent-context.ts";
import type { ContainerRecord, InitProcess } from "../../../agent/model/record.ts";
import { context, machineOf } from "../context.ts";
import type { Copy, Machine } from "../machine.ts";
import { SimSleeperLink } from "../sleep/link.ts";
import { mountVolumes } from "../storage/containers.ts";
import { sleep } from "./timers.ts";

const FENCED_LOOK_MS = 50;
/** Longest time that a command may take (shared/programs/command.ts). */
const COMMAND_MS = 30_000;

/** Freezes, thaws and ends the container in the simulated kernel. */
class SimCgroup {
  readonly #machine: Machine;
  readonly #id: string;

  constructor(machine: Machine, id: string) {
    this.#machine = machine;
    this.#id = id;
  }
  get #copy(): Copy | undefined {
    return this.#machine.copies.get(this.#id);
  }
  readonly freezerPath = "/simulated";
  async freeze(): Promise<void> {
    await Promise.resolve();
    const copy = this.#copy;
    if (copy?.state === "running") context().kernel.freeze(this.#machine, copy);
  }
  thaw(): void {
    const copy = this.#copy;
    if (copy === undefined) return;
    copy.isHeldBack = false;
    context().kernel.goesOn(this.#machine, copy);
    if (copy.state !== "frozen") return;
    context().kernel.run(this.#machine, copy, this.#machine.record(this.#id)?.epoch ?? 0);
  }
  isFrozen(): boolean {
    return this.#copy?.state === "frozen";
  }
  isFreezingOrFrozen(): boolean {
    return this.isFrozen();
  }
  processes(): number[] {
    const copy = this.#copy;
    return copy === undefined ? [] : [copy.init.pid];
  }
  async killAll(): Promise<void> {
    await Promise.resolve();
    context().kernel.kill(this.#machine, this.#id);
  }
  outOfMemoryKills(): number {
    return 0;
  }
  memoryBytes(): number {
    return 4_096;
  }
  ownMemoryBytes(): number {
    return 4_096;
  }
  residentBytes(): number {
    return 4_096;
  }
  cpuUsageUsec(): number {
    const copy = this.#copy;
    return copy === undefined ? 0 : context().kernel.cpuUsedUsec(copy);
  }
  pidsCount(): number {
    return 1;
  }
  blockIoBytes(): undefined {
    return undefined;
  }
  limitCpu(): void {}
  liftLimits(): void {}
  applyLimits(): void {}
}

export class ContainerRuntime {
  readonly id: string;
  readonly cgroup: SimCgroup;
  readonly sleeper: SimSleeperLink;
  readonly watchedPaths = {};
  readonly attachment = {};
  readonly disk = { exists: false, usedBytes: (): undefined => undefined };
  readonly storage = { silent: undefined, probe: (): void => undefined };
  readonly paths: Readonly<Record<string, string>>;
  readonly #host: AgentContext;
  readonly #machine: Machine;

  constructor(host: AgentContext, id: string) {
    this.id = id;
    this.#host = host;
    this.#machine = machineOf(host);
    this.cgroup = new SimCgroup(this.#machine, id);
    this.sleeper = new SimSleeperLink(this.#machine, id);
    // The simulated agent only uses the path of the images folder, from which it learns the host and the
    // container.
    this.paths = { images: `${this.#machine.name}/${id}`, rootfs: "", log: "", bundle: "", lazyPages: "" };
  }

  warmCache(): void {}
  applyLimits(): void {}
  applyOwnLimits(): void {}
  removeProbes(): void {}

  async makeFolders(): Promise<void> {
    await Promise.resolve();
    this.#machine.writes();
  }

  async create(record: ContainerRecord, signal: AbortSignal): Promise<InitProcess> {
    const { conditions, kernel, random } = context();
    await sleep(random.between(1, 60), signal);
    if (random.chance(conditions.troubles.startFailure))
      throw new GodwitError("unavailable", "it could not be started");
    await this.tearDown();
    this.sleeper.forget();
    kernel.dropSleep(this.#machine, this.id);
    if (record.spec.volumes.length > 0) await mountVolumes(this.#host, record);
    await this.#untilOpen(signal);
    signal.throwIfAborted();
    this.#machine.writes();
    return kernel.create(this.#machine, this.id).init;
  }

  /** Waits until the fence is open: nothing can start in a frozen cgroup. */
  async #untilOpen(signal: AbortSignal): Promise<void> {
    for (let waitedMs = 0; this.#isHeld; waitedMs += FENCED_LOOK_MS) {
      if (waitedMs >= COMMAND_MS) throw new GodwitError("deadline", "runc did not end in time");
      await sleep(FENCED_LOOK_MS, signal);
    }
  }
  get #isHeld(): boolean {
    return this.#machine.isFenced || this.#machine.copies.get(this.id)?.isHeldBack === true;
  }

  async begin(record: ContainerRecord, _init: InitProcess, signal: AbortSignal): Promise<void> {
    const { kernel, random } = context();
    await sleep(random.between(0, 5));
    await this.#untilOpen(signal);
    const copy = this.#machine.copies.get(this.id);
    if (copy?.state !== "held") throw new GodwitError("unavailable", "it is not there any more");
    kernel.begin(this.#machine, copy, record.epoch);
    await sleep(random.between(1, 20));
  }

  isRunning(init: InitProcess): boolean {
    return this.#machine.copies.get(this.id)?.init.pid === init.pid;
  }

  async halt(record: ContainerRecord, init: InitProcess, signal: AbortSignal): Promise<void> {
    const { kernel, random } = context();
    this.cgroup.thaw();
    // The stop signal cannot be taken back if the host then stays up.
    if (this.#machine.leaving?.stops(this.id) === true) kernel.excuse(this.id, "its host was going down");
    if (this.isRunning(init)) await sleep(random.between(1, 300), signal).catch(() => undefined);
    // Jobs take their stop signal politely.
    kernel.kill(this.#machine, this.id, /-run\d/.test(record.spec.name) ? 0 : undefined);
  }

  killAndDeliver(): Promise<void> {
    context().kernel.kill(this.#machine, this.id);
    return Promise.resolve();
  }

  async tearDown(): Promise<void> {
    const { kernel, random } = context();
    kernel.kill(this.#machine, this.id);
    kernel.dropImage(this.#machine, this.id);
    this.sleeper.stopListening();
    this.#machine.volumes.mounts.delete(this.id);
    await sleep(random.between(0, 10));
  }

  async askToEnd(): Promise<void> {
    await sleep(100);
  }

  async kill(): Promise<void> {
    await this.cgroup.killAll();
  }

  fallAsleep(): void {}

  readonly waitingClients = { exist: (): boolean => false, see: (): void => undefined };

  /** Only sleepers get packets here. */
  watchTraffic(): Disposable & { take(): never[] } {
    return { take: () => [], [Symbol.dispose]: () => undefined };
  }

  async listenAsleep(_record: ContainerRecord, onCall: () => void): Promise<void> {
    if (!this.sleeper.isListening) await sleep(context().random.between(1, 40));
    this.sleeper.listen(onCall);
  }

  get hasSleepFiles(): boolean {
    return this.#machine.sleeps.has(this.id);
  }

  async dropSleep(): Promise<void> {
    if (!this.hasSleepFiles) return;
    await sleep(context().random.between(0, 10));
    context().kernel.dropSleep(this.#machine, this.id);
  }

  async remove(): Promise<void> {
    await this.tearDown();
    context().kernel.removeFiles(this.#machine, this.id);
  }

  async discardHalfRestored(): Promise<void> {
    const copy = this.#machine.copies.get(this.id);
    if (copy?.state === "held") this.#machine.copies.delete(this.id);
    await Promise.resolve();
  }

  async reattachOutput(): Promise<void> {
    await Promise.resolve();
  }
  async plug(): Promise<{ plugIn(): void; announce(): void; unplug(): void }> {
    await Promise.resolve();
    return { plugIn: () => undefined, announce: () => undefined, unplug: () => undefined };
  }
}
