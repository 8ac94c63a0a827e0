/** Freezes, limits, measures and kills containers through the cgroups of this host. */

import { existsSync, mkdirSync, readFileSync, readdirSync, rmdirSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { attemptAll, attemptAllSync } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import { unlessMissing } from "../../../shared/files/missing.ts";
import type { Rates } from "../../../proto/contract/rates.ts";
import type { Resources } from "../../../proto/gen/godwit/v1/spec.ts";
import { orUndefined } from "../../../shared/or-undefined.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import {
  type CgroupSetting,
  type DiskSharing,
  ioSettings,
  ioWeightSetting,
  weightSetting,
} from "./cgroup-rates.ts";
import { parseCgroupMounts, type CgroupMode, v2ContainersParents } from "./cgroup-layout.ts";

/** The usual mount point of the v2 hierarchy, where runc looks for it. */
const V2_MOUNT = "/sys/fs/cgroup";
const V2_CONTROLLERS = ["cpu", "cpuset", "io", "memory", "pids"];
const V1_LIMITS = ["cpu", "cpuacct", "cpuset", "memory", "pids"];

/**
 * The cgroup hierarchies of this host as this process sees them: v1 (one per controller), v2, or both
 * (hybrid, where v1 has the controllers). On v1, a container's cgroup is below the agent's own in each
 * hierarchy. On v2, it is beside the agent's (see v2ContainersParents).
 */
export class CgroupTree {
  readonly mode: CgroupMode;
  /** Folder below which the containers' cgroups are, by controller ("" for v2). */
  readonly #base: ReadonlyMap<string, string>;

  constructor(mode: CgroupMode, base: ReadonlyMap<string, string>) {
    this.mode = mode;
    this.#base = base;
  }

  /** Finds the hierarchies of this host. On v2, this also enables the controllers for the containers' cgroups. */
  static detect(): CgroupTree {
    const { mode, own } = parseCgroupMounts(
      readFileSync("/proc/self/mountinfo", "utf8"),
      readFileSync("/proc/self/cgroup", "utf8"),
    );
    if (mode !== "v2") return new CgroupTree(mode, own);
    const { unit, parent } = v2ContainersParents(own.get("") ?? V2_MOUNT);
    const base = existsSync(unit) ? unit : parent;
    if (base === undefined) {
      throw new GodwitError(
        "unavailable",
        `there is no cgroup for containers (${unit}); start godwit-containers.service (deploy/systemd) first`,
      );
    }
    delegateControllers(base);
    mkdirSync(`${base}/godwit`, { recursive: true });
    delegateControllers(`${base}/godwit`);
    return new CgroupTree(mode, new Map([["", base]]));
  }

  /** Mount point of the v2 hierarchy. Undefined when the host has none. */
  get v2Root(): string | undefined {
    if (this.mode === "v2") return V2_MOUNT;
    return this.mode === "hybrid" ? `${V2_MOUNT}/unified` : undefined;
  }

  /**
   * The `cgroup.procs` file of the agent's own freezer cgroup. A frozen process that is moved there runs
   * again, and so can be killed. Undefined on v2, where a frozen process can be killed as it is.
   */
  get ownFreezerProcs(): string | undefined {
    return this.mode === "v2" ? undefined : `${this.#base.get("freezer")}/cgroup.procs`;
  }

  /** Returns whether containers' cgroups support a setting, given its file names in v1 and v2. */
  has(controller: string, v1File: string, v2File: string): boolean {
    const isV2 = this.mode === "v2";
    const base = this.#base.get(isV2 ? "" : controller);
    return base !== undefined && existsSync(isV2 ? `${base}/godwit/${v2File}` : `${base}/${v1File}`);
  }

  /** @param relative a path such as "godwit/<id>" */
  container(relative: string): ContainerCgroup {
    const folders = new Map<string, string>();
    for (const [controller, folder] of this.#base) folders.set(controller, `${folder}/${relative}`);
    return new ContainerCgroup(this.mode, folders);
  }

  /**
   * Returns the path of the same cgroup for runc: relative to the agent's own on v1, and to the hierarchy's
   * mount on v2.
   */
  runcPath(relative: string): string {
    const v2 = this.mode === "v2" ? this.#base.get("") : undefined;
    return v2 === undefined ? relative : `${v2.slice(V2_MOUNT.length)}/${relative}`;
  }
}

function delegateControllers(group: string): void {
  const available = readFileSync(`${group}/cgroup.controllers`, "utf8").trim().split(" ");
  const enable = V2_CONTROLLERS.filter((controller) => available.includes(controller));
  try {
    writeFileSync(`${group}/cgroup.subtree_control`, enable.map((name) => `+${name}`).join(" "));
  } catch (cause) {
    throw new GodwitError(
      "unavailable",
      `cannot enable cgroup controllers for containers in ${group}, perhaps because it contains processes: ${GodwitError.from(cause).message}`,
      { cause },
    );
  }
}

export interface FreezerFiles {
  readonly control: string;
  readonly frozen: string;
  readonly thawed: string;
  readonly confirm: string;
  /** Text that `confirm` contains when everything is frozen. */
  readonly confirmed: string;
}

const FREEZE_DEADLINE_MS = 10_000;
const KILL_DEADLINE_MS = 10_000;
const CPU_PERIOD_USEC = 100_000;

export class ContainerCgroup {
  readonly #mode: CgroupMode;
  readonly #folders: ReadonlyMap<string, string>;
  #io: { readonly rates: Rates; readonly disk: string } | undefined;
  /** While this is set, `thaw` does nothing, because this cgroup stands in for the host's closed fence. */
  isHeld = false;
  #isKeptFrozen = false;
  /** A helper process of the agent that is accounted to this cgroup. `processes` leaves it out. */
  visitorPid: number | undefined;

  constructor(mode: CgroupMode, folders: ReadonlyMap<string, string>) {
    this.#mode = mode;
    this.#folders = folders;
  }

  get #v2(): boolean {
    return this.#mode === "v2";
  }

  #folder(controller: string): string {
    const folder = this.#folders.get(this.#v2 ? "" : controller);
    if (folder === undefined) {
      throw new GodwitError(
        "unavailable",
        `the cgroup controller ${controller} is not mounted on this host; mount it first`,
      );
    }
    return folder;
  }

  /** The folder whose freezer CRIU uses. */
  get freezerPath(): string {
    return this.#folder("freezer");
  }

  /** The cgroup's folder in the v2 hierarchy, which the host must have. */
  get v2Folder(): string {
    return this.#folder("");
  }

  /** The folders in which programs look for their limits, by controller. Empty on v2. */
  get v1LimitFolders(): ReadonlyMap<string, string> {
    return new Map([...this.#folders].filter(([controller]) => V1_LIMITS.includes(controller)));
  }

  /** One file per hierarchy. A process whose pid is written to each of them moves into the container's cgroup. */
  get procsFiles(): string[] {
    return [...this.#folders.values()]
      .filter((folder) => existsSync(folder))
      .map((folder) => `${folder}/cgroup.procs`);
  }

  /** A process that is written to these files uses the container's memory and its share of the disk. */
  visitorProcsFiles(initPid: number): string[] {
    // On v2, a system container's top cgroup takes no processes once its init has made others below it.
    const folders = this.#v2
      ? [
          foldersFrom(this.v2Folder).find((one) => readPids(`${one}/cgroup.procs`).includes(initPid)) ??
            this.v2Folder,
        ]
      : ["memory", "blkio"].flatMap((controller) => this.#folders.get(controller) ?? []);
    return folders.map((folder) => `${folder}/cgroup.procs`);
  }

  exists(): boolean {
    return existsSync(this.freezerPath);
  }

  /**
   * Files that freeze and thaw everything at and below this cgroup, for a process that does not know cgroup
   * versions.
   */
  get freezer(): FreezerFiles {
    const folder = this.freezerPath;
    return this.#v2
      ? {
          control: `${folder}/cgroup.freeze`,
          frozen: "1",
          thawed: "0",
          confirm: `${folder}/cgroup.events`,
          confirmed: "frozen 1",
        }
      : {
          control: `${folder}/freezer.state`,
          frozen: "FROZEN",
          thawed: "THAWED",
          confirm: `${folder}/freezer.state`,
          confirmed: "FROZEN",
        };
  }

  /** Freezes each child cgroup individually, so that it stays frozen when this one is thawed. */
  holdEach(except: readonly string[] = []): void {
    for (const entry of list(this.freezerPath)) {
      if (except.includes(entry)) continue;
      const folder = `${this.freezerPath}/${entry}`;
      const { control, frozen } = this.freezer;
      try {
        writeFileSync(`${folder}${control.slice(this.freezerPath.length)}`, frozen);
      } catch (error) {
        if (existsSync(folder)) throw error;
      }
    }
  }

  /** Names of the cgroups directly below this one. */
  children(): string[] {
    return list(this.freezerPath);
  }

  /** Whether this cgroup or one below it contains a process. */
  get isPopulated(): boolean {
    // On v2, a system container could hide from `processes` in a cgroup whose path is too long or not UTF-8.
    if (this.#v2) return /^populated 1$/m.test(read(`${this.freezerPath}/cgroup.events`));
    return this.processes().length > 0;
  }

  /** Creates the cgroup in the freezer's hierarchy only. */
  createFreezer(): void {
    mkdirSync(this.freezerPath, { recursive: true });
  }

  /** Returns the pids of all processes inside, as the agent's pid namespace numbers them. */
  processes(): number[] {
    return foldersFrom(this.freezerPath)
      .flatMap((folder) => readPids(`${folder}/cgroup.procs`))
      .filter((pid) => pid !== this.visitorPid);
  }

  isFrozen(): boolean {
    if (this.#v2) return /^frozen 1$/m.test(read(`${this.freezerPath}/cgroup.events`));
    return read(`${this.freezerPath}/freezer.state`).trim() === "FROZEN";
  }

  /** An incomplete freeze counts too: while one task delays it, all others are already stopped. */
  isFreezingOrFrozen(): boolean {
    const { control, thawed } = this.freezer;
    return ![thawed, ""].includes(read(control).trim()) || this.isFrozen();
  }

  /** Freezes the cgroup. Resolves when every task inside is frozen. Idempotent. */
  async freeze(signal: AbortSignal): Promise<void> {
    const deadlineMs = performance.now() + FREEZE_DEADLINE_MS;
    // A process cannot be frozen while it waits for throttled I/O, and the others would wait for it.
    using _ = this.liftIoRates();
    for (let round = 0; ; round += 1) {
      signal.throwIfAborted();
      // v1: a freezer that stays in the state FREEZING must be asked again, as the kernel documents.
      if (this.#v2) writeFileSync(`${this.freezerPath}/cgroup.freeze`, "1");
      else writeFileSync(`${this.freezerPath}/freezer.state`, "FROZEN");
      for (let look = 0; look < 50; look += 1) {
        if (this.isFrozen()) return;
        if (look > 20) await delay(1);
      }
      if (performance.now() > deadlineMs) {
        this.thaw();
        throw new GodwitError(
          "deadline",
          `could not freeze the container within ${FREEZE_DEADLINE_MS / 1000} s: one of its processes hangs in the kernel`,
        );
      }
      await delay(Math.min(round + 1, 20));
    }
  }

  thaw(): void {
    if (!this.isHeld && !this.#isKeptFrozen) this.#thaw();
  }

  /** Until the result is disposed, `thaw` does nothing. */
  keepFrozen(): Disposable {
    this.#isKeptFrozen = true;
    return { [Symbol.dispose]: () => void (this.#isKeptFrozen = false) };
  }

  #thaw(): void {
    if (!this.exists()) return;
    if (this.#v2) writeFileSync(`${this.freezerPath}/cgroup.freeze`, "0");
    else writeFileSync(`${this.freezerPath}/freezer.state`, "THAWED");
  }

  /** Sends SIGKILL to everything inside. Resolves when nothing is left. Frozen tasks die without running again. */
  async killAll(): Promise<void> {
    const deadlineMs = performance.now() + KILL_DEADLINE_MS;
    for (let round = 0; this.isPopulated; round += 1) {
      const pids = this.processes();
      if (this.#v2 && existsSync(`${this.freezerPath}/cgroup.kill`))
        writeFileSync(`${this.freezerPath}/cgroup.kill`, "1");
      // A process that has ended, or cannot be signalled, must not spare the others.
      else for (const pid of pids) orUndefined(() => process.kill(pid, "SIGKILL"));
      // On v1, a frozen task handles SIGKILL only when it is thawed, and then dies before its next
      // instruction.
      if (this.isFrozen() || !this.#v2) this.#thaw();
      if (performance.now() > deadlineMs) {
        throw new GodwitError(
          "internal",
          `processes ${pids.join(", ")} of the container still run ${KILL_DEADLINE_MS / 1000} s after SIGKILL`,
        );
      }
      await delay(Math.min(2 + round / 10, 100));
    }
  }

  memoryBytes(): number {
    const folder = this.#folders.get(this.#v2 ? "" : "memory");
    if (folder === undefined) return 0;
    return Number(read(`${folder}/${this.#v2 ? "memory.current" : "memory.usage_in_bytes"}`)) || 0;
  }

  /** Returns the shared memory of all processes together, including files in tmpfs. */
  sharedMemoryBytes(): number {
    return counterIn(this.#memoryStat(), "shmem") ?? 0;
  }

  #memoryStat(): string {
    const folder = this.#folders.get(this.#v2 ? "" : "memory");
    return folder === undefined ? "" : read(`${folder}/memory.stat`);
  }

  /**
   * Returns the memory that no file on a disk backs, including swap. A page that several processes share counts once.
   * Undefined means not known.
   */
  ownMemoryBytes(): number | undefined {
    const stat = this.#memoryStat();
    const resident = this.#residentBytes(stat);
    if (resident === undefined) return undefined;
    const swapped = this.#v2
      ? Number(read(`${this.freezerPath}/memory.swap.current`))
      : counterIn(stat, "total_swap");
    return resident + (swapped || 0);
  }

  /** Like `ownMemoryBytes`, but without swap. */
  residentBytes(): number | undefined {
    return this.#residentBytes(this.#memoryStat());
  }

  /** On v1, only the totals include the cgroups below this one. */
  #residentBytes(stat: string): number | undefined {
    const anonymous = counterIn(stat, this.#v2 ? "anon" : "total_rss");
    return anonymous === undefined
      ? undefined
      : anonymous + (counterIn(stat, this.#v2 ? "shmem" : "total_shmem") ?? 0);
  }

  cpuUsageUsec(): number {
    if (this.#v2) return counterIn(read(`${this.freezerPath}/cpu.stat`), "usage_usec") ?? 0;
    const folder = this.#folders.get("cpuacct");
    return folder === undefined ? 0 : Math.floor(Number(read(`${folder}/cpuacct.usage`)) / 1000) || 0;
  }

  /**
   * Returns how long the CPU limit has kept the container from running since its cgroup was made, in
   * microseconds and summed over CPUs. Undefined means that it has no limit.
   */
  throttledUsec(): number | undefined {
    const folder = this.#folders.get(this.#v2 ? "" : "cpu");
    if (folder === undefined) return undefined;
    const stat = read(`${folder}/cpu.stat`);
    if (!counterIn(stat, "nr_periods")) return undefined;
    if (this.#v2) return counterIn(stat, "throttled_usec") ?? 0;
    return Math.floor((counterIn(stat, "throttled_time") ?? 0) / 1000);
  }

  /** Returns the number of tasks inside. */
  pidsCount(): number {
    const folder = this.#folders.get(this.#v2 ? "" : "pids");
    return folder === undefined ? 0 : Number(read(`${folder}/pids.current`)) || 0;
  }

  /**
   * Returns the bytes read from and written to block devices since the cgroup was made. Undefined means that
   * this host does not account for them.
   */
  blockIoBytes(): { readonly read: number; readonly written: number } | undefined {
    const folder = this.#folders.get(this.#v2 ? "" : "blkio");
    const file = `${folder}/${this.#v2 ? "io.stat" : "blkio.throttle.io_service_bytes"}`;
    if (folder !== undefined && !existsSync(file)) return undefined;
    // Without the controller, use the processes' own counters, which include children that have exited.
    const files = folder === undefined ? this.processes().map((pid) => `/proc/${pid}/io`) : [file];
    const text = files.map(read).join("");
    const sum = (pattern: RegExp): number =>
      [...text.matchAll(pattern)].reduce((total, match) => total + Number(match[1]), 0);
    if (folder === undefined)
      return { read: sum(/^read_bytes: (\d+)$/gm), written: sum(/^write_bytes: (\d+)$/gm) };
    return this.#v2
      ? { read: sum(/\brbytes=(\d+)/g), written: sum(/\bwbytes=(\d+)/g) }
      : { read: sum(/^\d+:\d+ Read (\d+)$/gm), written: sum(/^\d+:\d+ Write (\d+)$/gm) };
  }

  /**
   * The cgroup's folder in the v2 hierarchy, where the kernel reports how long its processes wait for CPU,
   * memory and I/O (PSI). Undefined when the host has no v2 hierarchy.
   */
  get pressureFolder(): string | undefined {
    return this.#folders.get("");
  }

  /** Returns how many processes inside the kernel's OOM killer has killed since the cgroup was made. */
  outOfMemoryKills(): number {
    const folder = this.#folders.get(this.#v2 ? "" : "memory");
    if (folder === undefined) return 0;
    return counterIn(read(`${folder}/${this.#v2 ? "memory.events" : "memory.oom_control"}`), "oom_kill") ?? 0;
  }

  /**
   * Lifts the limits that would affect a restore while CRIU's own processes are inside. `applyLimits` sets
   * them again.
   */
  liftLimits(): void {
    this.applyLimits();
  }

  get canLimitCpu(): boolean {
    const folder = this.#folders.get(this.#v2 ? "" : "cpu");
    return folder !== undefined && existsSync(`${folder}/${this.#v2 ? "cpu.max" : "cpu.cfs_quota_us"}`);
  }

  /** Limits CPU time to this many thousandths of a core. 0 means no limit. */
  limitCpu(cpuMillis: number): void {
    // The kernel accepts no quota below 1 ms per period.
    const quota =
      cpuMillis === 0 ? undefined : String(Math.round((Math.max(10, cpuMillis) * CPU_PERIOD_USEC) / 1000));
    this.#write("cpu", "cpu.max", "cpu.cfs_quota_us", `${quota ?? "max"} ${CPU_PERIOD_USEC}`, quota ?? "-1");
  }

  /** Sets the limits of memory, processes and CPU time. Those that are 0 or absent are lifted. */
  applyLimits({ cpuMillis = 0, memoryBytes = 0, pids = 0 }: Partial<Resources> = {}): void {
    attemptAllSync([
      () => this.limitMemory(memoryBytes),
      () => this.limitPids(pids),
      () => this.limitCpu(cpuMillis),
    ]);
  }

  limitMemory(memoryBytes: number): void {
    this.#write(
      "memory",
      "memory.max",
      "memory.limit_in_bytes",
      `${memoryBytes || "max"}`,
      `${memoryBytes || -1}`,
    );
  }

  limitPids(pids: number): void {
    this.#write("pids", "pids.max", "pids.max", `${pids || "max"}`, `${pids || "max"}`);
  }

  /** @param disk "major:minor" */
  limitIo(rates: Rates, disk: string): void {
    this.#io = { rates, disk };
    attemptAllSync(ioSettings(rates, disk, this.#v2).map((setting) => () => this.#set(setting)));
  }

  /** Lifts the container's I/O throttling until the result is disposed. */
  liftIoRates(): Disposable {
    using lifted = new DisposableStack();
    if (this.#io === undefined) return lifted.move();
    const { disk, rates } = this.#io;
    lifted.defer(() => this.limitIo(rates, disk));
    this.limitIo({}, disk);
    return lifted.move();
  }

  weighIo(weight: number | undefined, sharing: DiskSharing): void {
    this.#set(ioWeightSetting(weight, sharing, this.#v2));
  }

  weighCpu(weight: number | undefined): void {
    this.#set(weightSetting(weight, this.#v2));
  }

  get canPin(): boolean {
    const folder = this.#folders.get(this.#v2 ? "" : "cpuset");
    return folder !== undefined && existsSync(`${folder}/cpuset.cpus`);
  }

  /** Without a list, the container may run on all CPUs. */
  pinTo(cpus: string | undefined): void {
    this.#set({ controller: "cpuset", file: "cpuset.cpus", value: cpus || this.#allCpus() });
  }

  #allCpus(): string {
    const folder = this.#folder("cpuset");
    if (!this.#v2) return read(`${folder}/../cpuset.cpus`);
    // An empty list means all CPUs, but Linux before 7.0 refuses to empty the list of a cgroup with tasks (ENOSPC).
    // All possible CPUs mean the same: the kernel narrows them to the parent's, also when CPUs are added later.
    const isEmpty = read(`${folder}/cpuset.cpus`).trim() === "";
    return isEmpty ? "\n" : readFileSync("/sys/devices/system/cpu/possible", "utf8");
  }

  /** @param swapBytes undefined lifts the limit */
  limitSwap(swapBytes: number | undefined, memoryBytes: number): void {
    const both = swapBytes === undefined ? -1 : memoryBytes + swapBytes;
    this.#write(
      "memory",
      "memory.swap.max",
      "memory.memsw.limit_in_bytes",
      `${swapBytes ?? "max"}`,
      `${both}`,
    );
  }

  #set({ controller, file, value }: CgroupSetting): void {
    this.#write(controller, file, file, value, value);
  }

  #write(controller: string, v2File: string, v1File: string, v2Value: string, v1Value: string): void {
    const folder = this.#folders.get(this.#v2 ? "" : controller);
    if (folder === undefined || !existsSync(folder)) return;
    writeFileSync(`${folder}/${this.#v2 ? v2File : v1File}`, this.#v2 ? v2Value : v1Value);
  }

  create(): void {
    for (const folder of this.#folders.values()) mkdirSync(folder, { recursive: true });
  }

  /** Removes the cgroup, which must have no processes, from every hierarchy. */
  async remove(): Promise<void> {
    this.#io = undefined;
    const removeFolder = async (folder: string): Promise<void> => {
      for (let attempt = 0; existsSync(folder); attempt += 1) {
        try {
          // A system container chooses the names of its child cgroups; find(1) copes with any name.
          if (list(folder).length > 0) await mustRun("find", [folder, "-xdev", "-type", "d", "-delete"]);
          else rmdirSync(folder);
        } catch (cause) {
          // A dying process is counted until it is reaped.
          if (attempt === 200)
            throw new GodwitError("internal", `could not remove the cgroup ${folder}`, { cause });
          await delay(10);
        }
      }
    };
    await attemptAll(this.#folders.values().map((folder) => () => removeFolder(folder)));
  }
}

/** A cgroup that is gone holds nothing. */
const read = (file: string): string => orUndefined(() => readFileSync(file, "utf8")) ?? "";

/** Finds the line "NAME VALUE" in the text of a cgroup's file. */
function counterIn(text: string, name: string): number | undefined {
  const at = `\n${text}`.indexOf(`\n${name} `);
  return at < 0 ? undefined : parseInt(text.slice(at + name.length));
}

function readPids(file: string): number[] {
  return read(file).split("\n").filter(Boolean).map(Number);
}

/** Returns a cgroup's folder and all below it. */
const foldersFrom = (folder: string): string[] => [
  folder,
  ...list(folder).flatMap((entry) => foldersFrom(`${folder}/${entry}`)),
];

function list(folder: string): string[] {
  const entries = unlessMissing(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
}
