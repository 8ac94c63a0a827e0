/**
 * Records which containers run on all hosts, and which state of memory each copy has. The log is checked
 * against this.
 */

import type { Hold } from "../../agent/model/volume-tolerance.ts";
import { CpuNeeds } from "./cpu-needs.ts";
import type { Copy, Machine, ReceivedImage, SleepFiles } from "./machine.ts";
import { hasOwnData } from "./own-data.ts";
import { disturbSleepers } from "./sleep/rules.ts";
import type { World } from "./world.ts";

/** The log's view of the containers at this moment. */
export interface Ruling {
  /** Returns true if the node was ever given the container with this epoch. */
  wasGiven(containerId: string, node: string, epoch: number): boolean;
  /** Returns true if a user requested the container's end, or the log contains a reason for it. */
  isExcused(containerId: string, restartGeneration: number): boolean;
  /** Returns true if the same is true of the container's files. */
  isForgotten(containerId: string): boolean;
  /** Returns true if the container is being removed, or is gone. */
  isRemoved(containerId: string): boolean;
  /** Returns true if the node must keep the checkpoint. */
  isKept(checkpointId: string, node: string): boolean;
  /** Checks a container whose program begins, or that runs on. */
  sees(what: "begins" | "runs", machine: Machine, containerId: string): void;
}

/** A checkpoint from which the allocation with this epoch must resume. */
export interface Wanted {
  readonly epoch: number;
  readonly checkpointId: string;
}

/**
 * Checks every copy of every container on all hosts. Whatever starts, freezes, thaws or ends a copy reports
 * it here at once.
 */
export class Kernel {
  readonly machines = new Map<string, Machine>();
  readonly #world: World;
  ruling: Ruling = {
    wasGiven: () => true,
    isExcused: () => true,
    isForgotten: () => true,
    isRemoved: () => false,
    isKept: () => false,
    sees: () => undefined,
  };
  /**
   * The newest life of each container that has run. A life begins when the container starts from its image or
   * from a checkpoint, and continues on other hosts when it moves.
   */
  readonly #lives = new Map<string, number>();
  /** The host on which each life ran last. */
  readonly #ranOn = new Map<number, Machine>();
  /** Counts how often each container has begun or continued to run; see SleepFiles. */
  readonly #moments = new Map<string, number>();
  /** Containers whose present life may end, because its end is known or was requested, with the reason. */
  readonly #excused = new Map<string, string>();
  /** The newest set of files of each container. */
  readonly #files = new Map<string, number>();
  readonly #filesExcused = new Set<string>();
  /** The sets of files that some host has among its kept files. */
  readonly #keptFiles = new Set<number | undefined>();
  /** For each container, those that were switched with it in its last move. */
  readonly groups = new Map<string, readonly string[]>();
  #nextLife = 1;
  /** For each checkpoint, the one on which it builds. */
  readonly #bases = new Map<string, string>();
  readonly #wanted = new Map<string, Wanted>();
  readonly needs: CpuNeeds;
  /** Called when a fence freezes running containers. */
  onStandstill: (machine: Machine) => void = () => undefined;
  /** Called when a container begins or continues to run. */
  onRun: (machine: Machine, containerId: string) => void = () => undefined;
  /** Called when a container runs while another of its group is restored and has not run yet. */
  onRunAhead: (machine: Machine) => void = () => undefined;
  /** Called when a container begins to run from its sealed memory. */
  onWake: (machine: Machine) => void = () => undefined;

  constructor(world: World) {
    this.#world = world;
    this.needs = new CpuNeeds(world);
  }

  excuse(containerId: string, why: string): void {
    this.#excused.set(containerId, why);
  }

  /** Records that the log calls the container's state lost, so it may restart from its image elsewhere. */
  forgive(containerId: string): void {
    this.excuse(containerId, "its node was lost");
    this.#filesExcused.add(containerId);
  }

  /**
   * Records that the log returned a container to the source of its move, because the target was lost. The
   * target may have run the container without anybody noticing. Whatever happened to it there, even a
   * restart, is lost.
   */
  givenBack(containerId: string, source: string): void {
    const copy = this.machines.get(source)?.copies.get(containerId);
    if (copy !== undefined) this.#lives.set(containerId, copy.life);
  }

  /** The target gives up the container's memory. That is right only if another of its group has run there, with their volumes. */
  overtaken(target: Machine, containerId: string): void {
    const hasRun = (id: string): boolean => this.#ranOn.get(this.#lives.get(id) ?? 0) === target;
    if (this.groups.get(containerId)?.some(hasRun) === true) this.excuse(containerId, "its group has run");
    else this.#world.violated(`${target.name} gives up ${containerId}, and none of its group has run there`);
  }

  runningOn(containerId: string): Machine[] {
    return [...this.machines.values()].filter(
      (machine) => !machine.isFenced && machine.copies.get(containerId)?.state === "running",
    );
  }
  /** Returns true if any complete copy or dump of this life exists. */
  #hasLife(life: number): boolean {
    const isWhole = (one: { readonly life: number; readonly lacking: number }): boolean =>
      one.life === life && one.lacking === 0;
    for (const machine of this.machines.values())
      if (
        machine.copies.values().some(isWhole) ||
        machine.images.values().some(isWhole) ||
        machine.sleeps.keys().some((id) => this.sleepOn(machine, id)?.life === life)
      )
        return true;
    return false;
  }

  /** Returns the host's sealed memory of the container, unless that is outdated. */
  sleepOn(machine: Machine, containerId: string): SleepFiles | undefined {
    const files = machine.sleeps.get(containerId);
    return files?.moment === this.#moments.get(containerId) ? files : undefined;
  }
  /** Writes the memory of a frozen container to its host's disk. */
  save(machine: Machine, { containerId, life }: Copy, holds: readonly Hold[]): void {
    machine.sleeps.set(containerId, {
      life,
      holds,
      moment: this.#moments.get(containerId) ?? 0,
      failures: 0,
    });
    for (const id of machine.copies.keys()) disturbSleepers(machine, id);
    this.#world.trace(`${machine.name} saves ${containerId}`);
  }
  dropSleep(machine: Machine, containerId: string): void {
    const files = this.sleepOn(machine, containerId);
    if (machine.sleeps.delete(containerId))
      this.#world.trace(`${machine.name} drops the sleep of ${containerId}`);
    if (files !== undefined) this.#gone(machine, containerId, files.life, false);
  }

  /** Returns the newest of the container's lives that has run. Each start begins a new life. */
  newestLife(containerId: string): number | undefined {
    return this.#lives.get(containerId);
  }

  /**
   * Returns the host that has the container's latest state, from which it can continue. Undefined means that
   * there is none.
   */
  whereItIs(containerId: string): Machine | undefined {
    const life = this.#lives.get(containerId);
    const machine = life === undefined ? undefined : this.#ranOn.get(life);
    const copy = machine?.copies.get(containerId);
    if (life === undefined || copy?.life !== life) return undefined;
    return copy.lacking === 0 || this.#hasLife(life) ? machine : undefined;
  }

  pagesArrived(machine: Machine, containerId: string): void {
    const copy = machine.copies.get(containerId);
    if (copy === undefined || copy.lacking === 0) return;
    copy.lacking -= 1;
    if (copy.lacking === 0) this.#world.trace(`${machine.name} has all of ${containerId}`);
  }

  /** Returns the files that are sent with a move. */
  filesOf(containerId: string): number {
    return this.#files.get(containerId) ?? 0;
  }

  /** Prepares a container up to, but not including, its first instruction. */
  create(machine: Machine, containerId: string): Copy {
    const copy: Copy = {
      containerId,
      init: machine.newInit(),
      life: 0,
      state: "held",
      byCriu: false,
      isHeldBack: false,
      usedUsec: 0,
      usedUntilMs: 0,
      lacking: 0,
    };
    machine.copies.set(containerId, copy);
    if (!machine.files.has(containerId)) this.#newFiles(machine, containerId);
    return copy;
  }
  /** Records the checkpoint from which the log says that the container must resume next. */
  beginsFrom(containerId: string, wanted: Wanted | undefined): void {
    if (wanted === undefined) this.#wanted.delete(containerId);
    else this.#wanted.set(containerId, wanted);
  }
  /**
   * Counts a restore as complete if it is stopped after CRIU was told to resume. Like any stopped container,
   * this one loses its memory and must keep its files.
   */
  stoppedWhileResuming(containerId: string, epoch: number): void {
    if (this.#wanted.get(containerId)?.epoch === epoch) this.#wanted.delete(containerId);
  }
  /** Replaces the container's files with those of a checkpoint. */
  layFiles(machine: Machine, containerId: string): void {
    machine.files.delete(containerId);
    this.#newFiles(machine, containerId);
  }
  /** @param baseId The checkpoint that this one builds on; empty if it is complete. */
  taken(id: string, baseId: string): void {
    this.#bases.set(id, baseId);
  }
  /** Returns the checkpoint and all those on which it builds. */
  chainOf(id: string): string[] {
    const base = this.#bases.get(id) ?? "";
    return base === "" ? [id] : [...this.chainOf(base), id];
  }
  dropCheckpoint(machine: Machine, id: string): void {
    machine.kept.delete(id);
    if (this.ruling.isKept(id, machine.name))
      this.#world.violated(`${machine.name} throws checkpoint ${id} away, and the log counts on it`);
    for (const other of machine.kept)
      if (this.ruling.isKept(other, machine.name) && this.chainOf(other).includes(id))
        this.#world.violated(`${machine.name} throws checkpoint ${id} away, and ${other} builds upon it`);
  }
  #newFiles(machine: Machine, containerId: string): void {
    const before = this.#files.get(containerId);
    const isElsewhere = [...this.machines.values()].some((other) => other.files.get(containerId) === before);
    if (before !== undefined && isElsewhere && !this.#areFilesOver(containerId))
      this.#world.violated(`${containerId} starts on ${machine.name} without the files that it had`);
    this.#nextLife += 1;
    machine.files.set(containerId, this.#nextLife);
    this.#filesExcused.delete(containerId);
    this.#files.set(containerId, this.#nextLife);
  }

  begin(machine: Machine, copy: Copy, epoch: number): void {
    const { containerId } = copy;
    const before = this.#lives.get(containerId);
    const others = [...this.machines.values()].filter(
      (other) =>
        other.copies.get(containerId)?.life === before ||
        other.images.get(containerId)?.life === before ||
        this.sleepOn(other, containerId)?.life === before,
    );
    if (before !== undefined && others.length > 0 && !this.#isOver(containerId, machine))
      this.#world.violated(
        `${containerId} starts from nothing on ${machine.name} (epoch ${epoch}), and ${others.map(({ name }) => name).join()} still has what it was`,
      );
    const wanted = this.#wanted.get(containerId);
    this.#wanted.delete(containerId);
    const hasFailed = machine.failedRestores.has(`${containerId} ${epoch}`);
    if (wanted?.epoch === epoch && !copy.byCriu && !hasFailed)
      this.#world.violated(
        `${containerId} starts from nothing on ${machine.name}, and is to go on from checkpoint ${wanted.checkpointId}`,
      );
    this.ruling.sees("begins", machine, containerId);
    this.#nextLife += 1;
    copy.life = this.#nextLife;
    this.#lives.set(containerId, copy.life);
    this.#excused.delete(containerId);
    this.run(machine, copy, epoch);
  }

  /** Builds a container from a dump, and holds it before it runs. */
  restore(machine: Machine, containerId: string, { lacking, life, moment }: ReceivedImage): Copy {
    const copy: Copy = {
      containerId,
      init: machine.newInit(),
      life,
      state: "held",
      byCriu: true,
      isHeldBack: false,
      usedUsec: 0,
      usedUntilMs: 0,
      lacking,
      moment,
    };
    machine.copies.set(containerId, copy);
    return copy;
  }

  run(machine: Machine, copy: Copy, epoch: number): void {
    copy.state = "running";
    copy.usedUntilMs = this.#world.nowMs;
    if (!machine.isFenced) this.#check(machine, copy, epoch);
  }

  /**
   * Returns the CPU time used so far, in µs. A running container uses what the seed has drawn, which changes
   * over time.
   */
  cpuUsedUsec(copy: Copy): number {
    const { nowMs } = this.#world;
    if (copy.state !== "running") return Math.round(copy.usedUsec);
    // One thousandth of a CPU uses 1 µs of CPU time in each millisecond.
    copy.usedUsec += (nowMs - copy.usedUntilMs) * this.needs.cpuMillisAt(copy.containerId, nowMs);
    copy.usedUntilMs = nowMs;
    return Math.round(copy.usedUsec);
  }

  /** Freezes everything on the host, because its lease has ended. */
  close(machine: Machine): void {
    this.#world.trace(`${machine.name} is fenced`);
    machine.isFenced = true;
    machine.closedSinceMs = this.#world.nowMs;
    machine.onFenced?.();
    const running = [...machine.copies.values()].filter(({ state }) => state === "running");
    if (running.length > 0) this.onStandstill(machine);
  }
  /** Opens the fence. Containers that are not frozen separately run again. */
  lift(machine: Machine): void {
    this.#world.trace(`${machine.name} is fenced no more`);
    machine.isFenced = false;
    for (const copy of machine.copies.values())
      if (copy.state === "running") this.#check(machine, copy, machine.record(copy.containerId)?.epoch ?? 0);
      else this.goesOn(machine, copy);
  }
  /** Runs a container that was about to start, unless something still holds it. */
  goesOn(machine: Machine, copy: Copy): void {
    const { onOpen } = copy;
    if (machine.isFenced || copy.isHeldBack) return;
    copy.onOpen = undefined;
    onOpen?.();
  }

  #check(machine: Machine, copy: Copy, epoch: number): void {
    const { containerId } = copy;
    this.#world.trace(`${machine.name} runs ${containerId} epoch ${epoch} life ${copy.life}`);
    this.#ranOn.set(copy.life, machine);
    this.ruling.sees("runs", machine, containerId);
    const others = this.runningOn(containerId).filter((other) => other !== machine);
    if (others.length > 0)
      this.#world.violated(
        `two running copies of ${containerId}: on ${machine.name} and on ${others.map(({ name }) => name).join()}`,
      );
    if (!this.ruling.wasGiven(containerId, machine.name, epoch))
      this.#world.violated(
        `${machine.name} runs ${containerId} with epoch ${epoch}, which the log has never given it`,
      );
    const newest = this.#lives.get(containerId);
    if (newest !== undefined && newest !== copy.life)
      this.#world.violated(`${containerId} runs on ${machine.name} as it was before life ${newest} began`);
    const moment = this.#moments.get(containerId) ?? 0;
    if (copy.moment !== undefined && copy.moment !== moment)
      this.#world.violated(`${containerId} wakes on ${machine.name}, and has run since it was saved`);
    const { disturbedBy } = machine.sleeps.get(containerId) ?? {};
    if (copy.moment !== undefined && disturbedBy !== undefined)
      this.#world.violated(`${containerId} wakes, and ${disturbedBy} has had the files that it holds`);
    disturbSleepers(machine, containerId);
    if (copy.moment !== undefined) this.onWake(machine);
    copy.moment = undefined;
    this.#moments.set(containerId, moment + 1);
    this.onRun(machine, containerId);
    if (this.groups.get(containerId)?.some((id) => machine.copies.get(id)?.state === "held") === true)
      this.onRunAhead(machine);
  }

  freeze(machine: Machine, copy: Copy): void {
    copy.state = "frozen";
    this.#world.trace(`${machine.name} freezes ${copy.containerId}`);
  }

  /** Ends the container's first process, as if it exited by itself. */
  exit(machine: Machine, containerId: string, code: number): void {
    const copy = machine.copies.get(containerId);
    if (copy?.state !== "running" || machine.isFenced) return;
    this.#world.trace(`${machine.name} ${containerId} exits with ${code}`);
    this.excuse(containerId, "it ended by itself");
    machine.copies.delete(containerId);
    machine.exits.set(containerId, { initPid: copy.init.pid, code });
    machine.onExit?.(containerId, copy.init.pid, code);
  }

  /** Ends whatever the host has of the container, whether it runs, is frozen or is held. Agents call this. */
  kill(machine: Machine, containerId: string, code = 137): void {
    const copy = machine.copies.get(containerId);
    if (copy === undefined) return;
    machine.copies.delete(containerId);
    machine.exits.set(containerId, { initPid: copy.init.pid, code });
    this.#world.trace(`${machine.name} kills ${containerId} (${copy.state}, life ${copy.life})`);
    this.#gone(machine, containerId, copy.life, true);
  }
  dropImage(machine: Machine, containerId: string): void {
    const image = machine.images.get(containerId);
    if (image === undefined) return;
    machine.images.delete(containerId);
    this.#gone(machine, containerId, image.life, false);
  }

  #gone(machine: Machine, containerId: string, life: number, hasRun: boolean): void {
    if (life === 0 || this.#lives.get(containerId) !== life) return;
    // Other remains of this life may be removed as well, such as a copy on another host.
    if (this.#isOver(containerId, machine)) this.excuse(containerId, "its end was asked for, or is known");
    if (this.#isOver(containerId, machine)) return;
    if (!this.#hasLife(life))
      this.#world.violated(
        `the last copy of ${containerId} was removed from ${machine.name}, and nobody asked for that`,
      );
    // A dump on another host is not enough: the container may never run there, and no host can be sure that
    // it will.
    else if (hasRun && this.#ranOn.get(life) === machine && this.sleepOn(machine, containerId) === undefined)
      this.#world.violated(`${containerId} was removed from ${machine.name}, and runs nowhere else yet`);
  }
  #isOver(containerId: string, machine: Machine): boolean {
    if (this.#excused.has(containerId)) return true;
    const record = machine.record(containerId);
    // In the first case, the agent died while it started the container, and nobody was told that it ran. In
    // the second case, the container was stopped in order to be moved.
    if (record?.status.kind === "starting" || record?.status.kind === "halted") return true;
    // A host that goes down stops what it cannot save.
    if (machine.leaving?.stops(containerId) === true) return true;
    return this.ruling.isExcused(containerId, record?.restartGeneration ?? 0);
  }

  keepFiles(machine: Machine, containerId: string): void {
    this.#keptFiles.add(machine.files.get(containerId));
  }

  /** Removes the container's writable layer and its record. */
  removeFiles(machine: Machine, containerId: string): void {
    const hasRunHere = this.#ranOn.get(this.#lives.get(containerId) ?? 0) === machine;
    this.dropSleep(machine, containerId);
    machine.records.delete(containerId);
    const files = machine.files.get(containerId);
    machine.files.delete(containerId);
    if (files === undefined || this.#files.get(containerId) !== files) return;
    if ([...this.machines.values()].some((other) => other.files.get(containerId) === files)) return;
    const hasData = hasOwnData(this.#world.seed) && hasRunHere && !this.#filesExcused.has(containerId);
    if (hasData && this.ruling.isRemoved(containerId) && !this.#keptFiles.has(files))
      this.#world.violated(`the data of ${containerId} was deleted from ${machine.name} with the container`);
    if (!this.#areFilesOver(containerId))
      this.#world.violated(
        `the last files of ${containerId} were removed from ${machine.name}, and nobody asked for that`,
      );
  }
  #areFilesOver(containerId: string): boolean {
    // The files of an unfinished restore are still in the checkpoint, and `begin` checks that it is used.
    if (this.#wanted.has(containerId)) return true;
    return this.#filesExcused.has(containerId) || this.ruling.isForgotten(containerId);
  }

  /** Cuts the host's power: nothing runs there any more, but its disk keeps its content. */
  powerOff(machine: Machine): void {
    machine.isUp = false;
    const gone = new Set([...machine.copies.keys(), ...machine.images.keys()]);
    machine.copies.clear();
    machine.images.clear();
    for (const containerId of gone)
      if (this.#isLatestGone(containerId, machine))
        this.excuse(containerId, `${machine.name} lost its power`);
    machine.volumes.powerOff();
    machine.exits.clear();
    machine.onExit = undefined;
    machine.onFenced = undefined;
    machine.isFenced = false;
    machine.fencedFromMs = Infinity;
  }
  /**
   * Returns true if the container's latest state exists nowhere any more. An older copy on the source of its
   * move does not count.
   */
  #isLatestGone(containerId: string, machine: Machine): boolean {
    const life = this.#lives.get(containerId);
    // Nobody can tell afterwards whether a container that was being woken has run.
    const kind = machine.record(containerId)?.status.kind;
    if (kind === "asleep" || kind === "waking") return kind === "waking";
    return life === undefined || this.#ranOn.get(life) === machine || !this.#hasLife(life);
  }
  /** Replaces the host's disk with an empty one. */
  loseDisk(machine: Machine, incarnation: string): void {
    for (const id of machine.sleeps.keys()) if (this.sleepOn(machine, id) !== undefined) this.forgive(id);
    machine.sleeps.clear();
    machine.records.clear();
    machine.leaseFile = undefined;
    machine.peers = new Set();
    machine.standstills.clear();
    const gone = [...machine.files.keys()];
    machine.files.clear();
    machine.volumes.replace(this.#world.nowMs);
    machine.kept.clear();
    machine.spool.clear();
    machine.diskSinceMs = this.#world.nowMs;
    for (const containerId of gone)
      if (this.#areFilesGone(containerId, machine)) this.#filesExcused.add(containerId);
    machine.incarnation = incarnation;
  }

  #areFilesGone(containerId: string, machine: Machine): boolean {
    const [files, life] = [this.#files.get(containerId), this.#lives.get(containerId)];
    const isElsewhere = [...this.machines.values()].some((other) => other.files.get(containerId) === files);
    return !isElsewhere || life === undefined || this.#ranOn.get(life) === machine;
  }

  /** Kills every CRIU that holds a container here, as happens when memory runs out. */
  killCriu(machine: Machine): void {
    for (const [id, copy] of machine.copies) {
      if (!copy.byCriu || copy.state !== "held") continue;
      this.#world.trace(`${machine.name} the CRIU of ${id} is killed`);
      machine.copies.delete(id);
      const image = machine.images.get(id);
      if (image !== undefined) image.resumes = false;
      copy.onCriuDeath?.();
    }
  }

  /**
   * Ends the CRIUs that belonged to the agent, with the containers that they were restoring, unless they had
   * been told to continue.
   */
  agentDied(machine: Machine): void {
    for (const [id, copy] of machine.copies)
      if (copy.byCriu && copy.state === "held" && machine.images.get(id)?.resumes !== true)
        machine.copies.delete(id);
    machine.links.clear();
    machine.saveAll = undefined;
    machine.onExit = undefined;
    machine.onFenced = undefined;
  }
}
