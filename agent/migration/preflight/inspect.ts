/** Inspects a running container from outside for anything that prevents a move. */

import { GodwitError } from "../../../shared/error.ts";
import { mostCpusForRing } from "../../../proto/contract/platform.ts";
import { CAPABILITIES, Feature } from "../../../proto/contract/sandbox.ts";
import type { Blocker, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { LXCFS_FILES, MAX_MOUNTS } from "../../model/guest.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { BOOT_ID, CGROUP_MOUNT, MASKED_PATHS, READONLY_PATHS } from "../../runtime/container/bundle.ts";
import { isBoundFile } from "../../runtime/container/memory-mounts.ts";
import { GHOST_LIMIT_BYTES } from "../../criu/criu.ts";
import { AIO_RING, aioStateOf } from "../../memory/io/aio.ts";
import { readMappings } from "../../memory/mappings.ts";
import { MAX_RESERVED_BYTES } from "../../memory/pagemap-read.ts";
import { BLOCK_BYTES, socketProtocol } from "../../native/files.ts";
import { type Mount, parseMountinfo } from "../../../shared/linux/mountinfo.ts";
import { type AddressRange, canScanPagemap } from "../../native/pagemap-scan.ts";
import { hardLimit, processStat } from "../../../shared/linux/process.ts";
import { type CachedStatus, statOf } from "../../native/cached-status.ts";
import { fieldsOfStat, linesOf, namesIn, readLink, readText } from "../../../shared/linux/proc.ts";
import { queuesInside } from "../../native/read-inside.ts";
import { findOtherNames } from "../../volumes/other-names.ts";
import { isForbiddenPolicy } from "../admission/tasks.ts";
import { connectionBlocker } from "./shared-state.ts";
import { type HeldSocket, SocketLook } from "./sockets.ts";
import { isOnStorage, lockOnStorage } from "../../volumes/shared-storage.ts";
import { parseWatches, type Watch, type WatchedPaths } from "../../criu/watches.ts";
import {
  anonymousBlocker,
  blocker,
  deviceBlocker,
  aioPollBlocker,
  cutSegmentBlocker,
  mappingBlocker,
  mountBlocker,
  ownMountBlocker,
  protocolBlocker,
  queueBlocker,
  tlsBlocker,
  reservationBlocker,
} from "./unsupported.ts";
import { hiddenState, semaphoresOf } from "./hidden-state.ts";
import { halfReadFolder } from "./folders.ts";

export interface Subject {
  readonly initPid: number;
  readonly pids: readonly number[];
  readonly watchedPaths: WatchedPaths;
  readonly volumes?: readonly VolumeMount[];
}

/** The result of one inspection. */
export interface Findings {
  readonly blockers: readonly Blocker[];
  /** Features that the container's next host must have; see NodeInfo. */
  readonly needs: readonly string[];
  /** See ObservedAllocation.mostCpus. */
  readonly mostCpus?: number;
  /** States that prevent a move only if they last, such as a connection that no process had accepted yet. */
  readonly backlog: ReadonlySet<string>;
  /** Whether something was left out, because inspecting all of the container would cost too much. */
  readonly partial: boolean;
}

/** Limits that keep an inspection cheap. One blocker of each kind is enough to say why a move is impossible. */
const MAX_BLOCKERS = 8;
const MAX_PROCESSES = 1_000;
const MAX_DESCRIPTORS = 20_000;
/** One descriptor or one list of mappings can be long, so the time is limited too. */
const LONGEST_MS = 5_000;
/** Number of processes whose mappings are read. Reading them holds the process's memory lock for a moment. */
const MAX_MAPS = 64;

const NAMESPACES = ["user", "mnt", "pid", "net", "ipc", "uts", "time"] as const;
/** Every host mounts something of its own at these places. */
const MASKED = new Set([...MASKED_PATHS, ...READONLY_PATHS, ...LXCFS_FILES, BOOT_ID, CGROUP_MOUNT]);

/**
 * Inspects a container's processes. What they open afterwards is not seen.
 *
 * @param before result of the last inspection: some things prevent a move only if they last
 */
export async function inspect(
  { initPid, pids, volumes = [], watchedPaths }: Subject,
  before?: Pick<Findings, "backlog">,
): Promise<Findings> {
  const turn = fairTurns();
  const members = await own(initPid, pids, turn);
  const look = new Look(
    initPid,
    pids,
    volumes.map(({ path }) => path),
  );
  const inspected: number[] = [];
  for (const pid of members.slice(0, MAX_PROCESSES)) {
    for (const _ of look.process(pid)) {
      if (look.isFull) break;
      await turn();
    }
    if (look.isFull) break;
    inspected.push(pid);
    for (const found of [hiddenState(pid), halfReadFolder(pid, volumes)])
      if (found !== undefined) look.ifLasting.set(found.key, found.blocker);
  }
  // The freeze repeats the checks of volumes and storage, for all processes.
  const partial = inspected.length < members.length;
  look.add(nestedMountBlocker(initPid, volumes));
  look.mounts();
  look.add(tlsBlocker(readText(`/proc/${initPid}/net/tls_stat`)));
  const lock = await lockOnStorage(inspected, volumes);
  if (lock !== undefined) look.add(blocker("storage-lock", lock, "only one host can have that lock"));
  const { obstacle } = await findOtherNames(initPid, inspected, volumes);
  if (obstacle !== undefined)
    look.add(blocker("storage-deleted", obstacle, "it can be moved once that is closed"));
  look.sockets.finish(initPid);
  const connection =
    !partial && volumes.some(({ shared }) => shared) ? await connectionBlocker(initPid, pids) : undefined;
  if (connection !== undefined) look.ifLasting.set(connection.kind, connection);
  for (const [key, one] of look.ifLasting) if (before?.backlog.has(key) === true) look.add(one);
  if (look.watches.size > 0) {
    const { missing } = await watchedPaths.find(initPid, [...look.watches.values()]);
    if (missing.length > 0) look.add(unfound(missing.length));
  }
  // A socket that listens on all addresses is one of IPv6 wherever that is available.
  const usesIpv6 = /^(TCP|UDP)6: inuse [1-9]/m.test(readText(`/proc/${initPid}/net/sockstat6`));
  return {
    blockers: look.found,
    needs: [...look.needs, ...(usesIpv6 ? ["ipv6"] : [])],
    ...(look.ringBytes === Infinity ? {} : { mostCpus: mostCpusForRing(look.ringBytes) }),
    backlog: new Set(look.ifLasting.keys()),
    partial,
  };
}

/**
 * Returns the container's processes without those of exec sessions, which are closed before a move. The
 * leader of such a session has a parent outside the container.
 */
async function own(
  initPid: number,
  pids: readonly number[],
  turn: () => Promise<void>,
): Promise<readonly number[]> {
  const inside = new Set(pids);
  const members: number[] = [];
  for (const pid of pids) {
    await turn();
    // No more processes than this are inspected.
    if (members.length > MAX_PROCESSES) break;
    const session = processStat(pid)?.session;
    if (session === undefined) continue; // it has ended
    if (session === initPid || !inside.has(session) || inside.has(processStat(session)?.parentPid ?? 0))
      members.push(pid);
  }
  return members;
}

class Look {
  readonly found: Blocker[] = [];
  readonly watches = new Map<string, Watch>();
  readonly needs = new Set<string>();
  /**
   * Obstacles that count only if the next inspection finds them under the same key, because programs pass through these
   * states briefly all the time.
   */
  readonly ifLasting = new Map<string, Blocker>();
  readonly sockets = new SocketLook(this.ifLasting);
  /** Size of the smallest AIO ring. */
  ringBytes = Infinity;
  readonly #initPid: number;
  readonly #namespaces: readonly string[];
  readonly #devices: ReadonlySet<number>;
  readonly #inside: ReadonlySet<number>;
  #semaphores: { readonly pid: number; readonly descriptors: ReadonlySet<number> } | undefined;
  /** Pipes from which a process can read. */
  readonly #pipes = new Set<string>();
  readonly #hasUserNamespace: boolean;
  /** One process for each mount namespace; undefined if the container may not mount. */
  readonly #mountNamespaces: Map<string, number> | undefined;
  readonly #provided: readonly string[];
  readonly #mayRaisePriority: boolean;
  /** Device of the file system that holds its POSIX message queues. */
  #queueDevice: number | undefined;
  readonly #deadlineMs = performance.now() + LONGEST_MS;
  #descriptors = 0;
  #maps = 0;

  /** @param provided paths of the container's volumes, which its next host mounts, too */
  constructor(initPid: number, pids: readonly number[], provided: readonly string[]) {
    this.#provided = provided;
    this.#initPid = initPid;
    this.#inside = new Set(pids);
    this.#namespaces = NAMESPACES.map((name) => readLink(`/proc/${initPid}/ns/${name}`));
    this.#hasUserNamespace = !this.#namespaces.includes(readLink("/proc/self/ns/user"));
    this.#mountNamespaces =
      this.#hasUserNamespace && hasCapability(initPid, "SYS_ADMIN") ? new Map() : undefined;
    const places = ["/", "/dev", "/dev/pts"];
    this.#devices = new Set(places.map((place) => statOf(`/proc/${initPid}/root${place}`)?.dev ?? -1));
    this.#mayRaisePriority = hasCapability(initPid, "SYS_NICE");
    this.#messageQueues();
  }

  #messageQueues(): void {
    try {
      using folder = queuesInside(`/proc/${this.#initPid}/root`, "/dev/mqueue");
      if (folder === undefined) return;
      this.#queueDevice = statOf(folder.path)?.dev;
      for (const name of namesIn(folder.path)) return this.add(queueBlocker(`/${name}`));
    } catch {
      // The container has ended.
    }
  }

  get isFull(): boolean {
    return (
      this.found.length >= MAX_BLOCKERS ||
      this.#descriptors >= MAX_DESCRIPTORS ||
      performance.now() > this.#deadlineMs
    );
  }

  /** Adds a blocker unless there is one of its kind already. */
  add(one: Blocker | undefined): void {
    if (one !== undefined && !this.found.some(({ kind }) => kind === one.kind)) this.found.push(one);
  }

  mounts(): void {
    const provided = this.#provided;
    if (this.#mountNamespaces !== undefined)
      return this.add(ownMountsBlocker([this.#initPid, ...this.#mountNamespaces.values()], provided));
    for (const mount of parseMountinfo(readText(`/proc/${this.#initPid}/mountinfo`))) {
      if (!provided.includes(mount.mountPoint) && !isBoundFile(mount)) this.add(mountBlocker(mount, MASKED));
      // A system container may write to its cgroups, and sees the same kind on every host.
      if (mount.mountPoint === CGROUP_MOUNT && (!this.#hasUserNamespace || mount.options.includes("ro")))
        this.needs.add(mount.fileSystem === "cgroup2" ? Feature.cgroupV2 : Feature.cgroupV1);
    }
  }

  /** Inspects one process. Other work can get its turn at each step. */
  *process(pid: number): Generator<void> {
    const status = readText(`/proc/${pid}/status`);
    if (status === "") return;
    const name = /^Name:\t(.*)$/m.exec(status)?.[1] ?? "?";
    const inner = /^NSpid:.*?(\d+)$/m.exec(status)?.[1] ?? String(pid);
    const who = `process ${inner} (${name})`;
    this.#state(who, status);
    if (this.#mayRaisePriority) yield* this.#priorities(pid, who);
    if (readLink(`/proc/${pid}/exe`).startsWith(MEMORY_FILE))
      this.add(
        blocker("memfd-program", `${who} runs a program that exists only in memory`, "start it from a file"),
      );
    NAMESPACES.forEach((namespace, index) => {
      const its = readLink(`/proc/${pid}/ns/${namespace}`);
      if (its === "" || its === this.#namespaces[index]) return;
      if (namespace === "mnt" && this.#mountNamespaces !== undefined) {
        this.#mountNamespaces.set(its, pid);
        return;
      }
      const what = `${who} has a ${namespace} namespace of its own within the container`;
      this.add(blocker("namespace", what, "CRIU cannot restore nested namespaces"));
    });
    if (this.#maps < MAX_MAPS) {
      this.#maps += 1;
      const { paths, longestBytes, allBytes, ringBytes, hasCutSegment } = yield* mappingsOf(pid);
      // Check twice: a process that changes its mappings while they are listed can cause a false positive.
      if (hasCutSegment && (yield* mappingsOf(pid)).hasCutSegment) this.add(cutSegmentBlocker(who));
      if (ringBytes < Infinity) this.add(aioBlocker(who, pid));
      this.ringBytes = Math.min(this.ringBytes, ringBytes);
      for (const path of paths) this.add(mappingBlocker(who, path));
      const limitBytes = canScanPagemap() ? Infinity : MAX_RESERVED_BYTES;
      this.add(reservationBlocker(who, { longestBytes, allBytes }, limitBytes));
    }
    yield* this.#files(pid, who);
  }

  *#files(pid: number, who: string): Generator<void> {
    const sockets: HeldSocket[] = [];
    let usesEpoll = false;
    for (const descriptor of namesIn(`/proc/${pid}/fd`)) {
      this.#descriptors += 1;
      if (this.isFull) return;
      const path = `/proc/${pid}/fd/${descriptor}`;
      const link = readLink(path);
      const protocol = link.startsWith("socket:") ? socketProtocol(path) : undefined;
      usesEpoll ||= link === "anon_inode:[eventpoll]";
      if (protocol === undefined) this.#descriptor(pid, who, descriptor, link);
      else {
        const socket = { who, pid, descriptor: Number(descriptor), link, protocol };
        this.add(protocolBlocker(who, protocol));
        if (this.sockets.register(socket)) sockets.push(socket);
      }
      yield;
    }
    for (const socket of usesEpoll ? [] : sockets) {
      this.add(this.sockets.look(socket));
      yield;
    }
  }

  *#priorities(pid: number, who: string): Generator<void> {
    const limit = hardLimit("realtime priority");
    for (const thread of namesIn(`/proc/${pid}/task`)) {
      const stat = readText(`/proc/${pid}/task/${thread}/stat`);
      const policy = Number(fieldsOfStat(stat)[POLICY_FIELD] ?? 0);
      if (isForbiddenPolicy(policy, limit))
        this.add(
          blocker(
            "realtime",
            `${who} has realtime priority`,
            "hosts accept that only if their own limits allow it",
          ),
        );
      yield;
    }
  }

  #state(who: string, status: string): void {
    if (/^State:\s*Z/m.test(status) && !/^Threads:\s*[01]$/m.test(status)) {
      const what = `the main thread of ${who} has ended before its other threads`;
      this.ifLasting.set(who, blocker("main-thread", what, "CRIU cannot checkpoint such a process"));
    }
    if (/^State:\s*T/m.test(status))
      this.add(blocker("stopped", `${who} is stopped (SIGSTOP)`, "resume it with SIGCONT first", true));
    const tracer = Number(/^TracerPid:\s*(\d+)$/m.exec(status)?.[1] ?? 0);
    if (tracer === 0) return;
    const by = this.#inside.has(tracer)
      ? "another process of the container"
      : `process ${tracer} of the host`;
    this.add(blocker("traced", `${who} is being debugged by ${by}`, "end the debugger first", true));
  }

  #isSemaphore(info: string, pid: number, descriptor: number): boolean {
    const shown = /^eventfd-semaphore:\s*(\d)$/m.exec(info)?.[1];
    if (shown !== undefined) return shown === "1";
    if (this.#semaphores?.pid !== pid) this.#semaphores = { pid, descriptors: semaphoresOf(pid) };
    return this.#semaphores.descriptors.has(descriptor);
  }

  /** Checks descriptors of kinds that CRIU supports, but not with all of their settings. */
  #closer(who: string, target: string, pid: number, descriptor: number): void {
    const kind = /^anon_inode:\[?(inotify|fanotify|eventfd|pidfd)\]?$/.exec(target)?.[1];
    if (kind === undefined) return;
    const info = readText(`/proc/${pid}/fdinfo/${descriptor}`);
    if (kind === "inotify") {
      const watches = parseWatches(info);
      for (const watch of watches) this.watches.set(watch.file, watch);
      if (watches.some(({ once }) => once)) {
        const what = `${who} watches files with inotify, each for one event only (IN_ONESHOT)`;
        this.add(blocker("inotify-oneshot", what, "CRIU would restore that as a lasting watch"));
      }
    } else if (kind === "eventfd" && this.#isSemaphore(info, pid, descriptor)) {
      const what = `${who} holds an eventfd semaphore (EFD_SEMAPHORE)`;
      this.add(blocker("eventfd-semaphore", what, "CRIU would restore it as a plain counter"));
    } else if (kind === "pidfd" && (flagsOf(info) & O_EXCL) !== 0) {
      const what = `${who} holds a pidfd of a single thread (PIDFD_THREAD)`;
      this.add(blocker("pidfd-thread", what, "it can be moved once that is closed"));
    } else if (kind === "fanotify" && /^fanotify (ino|mnt_id|sdev):/m.test(info)) {
      const what = `${who} watches files with fanotify`;
      this.add(
        blocker("fanotify", what, "CRIU cannot restore that on an overlay; restart it without fanotify"),
      );
    }
  }

  #isQueue(path: string): boolean {
    return this.#queueDevice === (statOf(path)?.dev ?? -1);
  }

  #descriptor(pid: number, who: string, descriptor: string, target: string): void {
    const path = `/proc/${pid}/fd/${descriptor}`;
    if (target.startsWith("anon_inode:")) {
      this.add(anonymousBlocker(who, target));
      this.#closer(who, target, pid, Number(descriptor));
    } else if (target.startsWith("/dev/")) {
      const file = statOf(path);
      if (!isDevice(file)) return;
      const device = { path: target, ...file.rdev, isBlock: file.kind === "block-device" };
      this.add(deviceBlocker(who, { ...device, own: this.#devices.has(file.dev) }));
    } else if (target.startsWith("pipe:")) {
      const flags = flagsOf(readText(`/proc/${pid}/fdinfo/${descriptor}`));
      if ((flags & O_WRONLY) === 0) this.#pipes.add(target);
      if (this.#pipes.size > MAX_PIPES) this.add(tooManyPipes);
      if ((flags & O_DIRECT) === 0) return;
      const what = `${who} writes to a pipe in packet mode (O_DIRECT)`;
      this.add(blocker("packet-pipe", what, "it can be moved once that is closed"));
    } else if (target.startsWith("/secretmem")) this.add(mappingBlocker(who, target));
    else if (target.startsWith("/dmabuf")) this.add(anonymousBlocker(who, "anon_inode:[dmabuf]"));
    // A queue that was opened with mq_open has a name at the top of a file system of its own.
    else if (/^\/[^/]+$/.test(target) && this.#isQueue(path))
      this.add(queueBlocker(target.replace(DELETED, "")));
    // CRIU dumps a memfd like memory, so it does not count as a deleted file.
    else if (target.endsWith(DELETED) && !target.startsWith(MEMORY_FILE)) {
      const file = statOf(path);
      if (file?.nlink !== 0 || file.blocks * BLOCK_BYTES <= GHOST_LIMIT_BYTES) return;
      const what = `${who} has a deleted file of more than 1 GiB open (${target.slice(0, -DELETED.length)})`;
      this.add(blocker("deleted-file", what, "have it close that, or restart it"));
    }
  }
}

/** Refuses mounts inside shared storage: the next host may differ there, and CRIU would follow untrusted paths. */
function nestedMountBlocker(initPid: number, volumes: readonly VolumeMount[]): Blocker | undefined {
  if (volumes.length === 0) return undefined;
  const nested = parseMountinfo(readText(`/proc/${initPid}/mountinfo`)).find(
    ({ mountPoint }) => isOnStorage(mountPoint, volumes) && volumes.every(({ path }) => path !== mountPoint),
  );
  return (
    nested &&
    blocker(
      "mount",
      `${nested.mountPoint} is another file system within its shared storage`,
      "move it cold, or give it a --volume for each file system, side by side",
    )
  );
}

function hasCapability(pid: number, name: "SYS_ADMIN" | "SYS_NICE"): boolean {
  const bounding = /^CapBnd:\t(\w+)$/m.exec(readText(`/proc/${pid}/status`))?.[1] ?? "0";
  return (BigInt(`0x${bounding}`) >> BigInt(CAPABILITIES.indexOf(name))) % 2n === 1n;
}

/** @param pids one process for each mount namespace, the container's init first */
function ownMountsBlocker(pids: readonly number[], volumePaths: readonly string[]): Blocker | undefined {
  const mounts: Mount[] = [];
  const provided = new Map<string, Mount>();
  for (const pid of pids)
    for (const lines of linesOf(`/proc/${pid}/mountinfo`))
      for (const mount of parseMountinfo(lines.join("\n"))) {
        if (mounts.push(mount) > MAX_MOUNTS)
          return blocker("mount", `the container has more than ${MAX_MOUNTS} mounts`, "unmount some");
        if (
          pid === pids[0] &&
          (["/", ...volumePaths].includes(mount.mountPoint) || MASKED.has(mount.mountPoint))
        )
          provided.set(mount.device, mount);
      }
  return mounts.flatMap((mount) => ownMountBlocker(mount, provided) ?? [])[0];
}

const DELETED = " (deleted)";
/** Prefix of the name of a file that memfd_create(2) has made. */
const MEMORY_FILE = "/memfd:";
/** Position of the scheduling policy in /proc/PID/stat, counted from the field after the name. */
const POLICY_FIELD = 38;
const O_WRONLY = 0o1;
const O_EXCL = 0o200;
const O_DIRECT = 0o40000;

/** Returns the flags of an open file from its fdinfo. */
const flagsOf = (fdinfo: string): number => parseInt(/^flags:\s*(\d+)$/m.exec(fdinfo)?.[1] ?? "0", 8);

/** Number of pipes whose content CRIU can keep, be they full or empty. */
const MAX_PIPES = 1_024;
const tooManyPipes = blocker(
  "pipes",
  `the container has more than ${MAX_PIPES} pipes open`,
  "CRIU cannot dump more; have the program close some",
);

const unfound = (count: number): Blocker =>
  blocker(
    "inotify",
    `${count} of the files that are watched with inotify cannot be found by any path`,
    "have the program poll instead, or restart it without watching",
  );

interface MappingsSeen {
  /** Size of the smallest AIO ring. */
  readonly ringBytes: number;
  /** A part of a System V segment has been unmapped. */
  readonly hasCutSegment: boolean;
  /** Mapped devices and other special mappings, each once. */
  readonly paths: ReadonlySet<string>;
  /** Sizes of private mappings; see reservationBlocker. */
  readonly longestBytes: number;
  readonly allBytes: number;
}

const mappedFile = (pid: number, start: number, end: number): string =>
  `/proc/${pid}/map_files/${start.toString(16)}-${end.toString(16)}`;

/** Returns whether a file in /dev is a device. Ordinary files there move with the container. */
const isDevice = (file: CachedStatus | undefined): file is CachedStatus =>
  file?.kind === "character-device" || file?.kind === "block-device";

function* mappingsOf(pid: number): Generator<void, MappingsSeen> {
  const paths = new Set<string>();
  let longestBytes = 0;
  let allBytes = 0;
  let ringBytes = Infinity;
  const attached: AddressRange[] = [];
  for (const part of readMappings(pid)) {
    for (const { start, end, own: isOwn, usable, name } of part) {
      if (name.startsWith("/secretmem") || name.startsWith("socket:") || name === "[uprobes]")
        paths.add(name);
      else if (name.startsWith("/dev/") && !paths.has(name) && isDevice(statOf(mappedFile(pid, start, end))))
        paths.add(name);
      if (name === AIO_RING) ringBytes = Math.min(ringBytes, end - start);
      if (name.startsWith("/SYSV")) attached.push({ start, end });
      if (!isOwn) continue;
      allBytes += end - start;
      if (usable) longestBytes = Math.max(longestBytes, end - start);
    }
    yield;
  }
  return { paths, longestBytes, allBytes, ringBytes, hasCutSegment: isAnyCut(pid, attached) };
}

/** mprotect may have split an attached segment into several mappings, which follow each other without a gap. */
function isAnyCut(pid: number, attached: readonly AddressRange[]): boolean {
  let [reached, segmentEnd] = [0, 0];
  for (const { start, end } of attached) {
    const segment = statOf(mappedFile(pid, start, end));
    if (segment === undefined) return false; // the mappings have changed in the meantime
    if (reached >= segmentEnd) segmentEnd = start + segment.size;
    else if (start !== reached) return true;
    reached = end;
  }
  return reached < segmentEnd;
}

function aioBlocker(who: string, pid: number): Blocker | undefined {
  try {
    return aioStateOf(pid).polls ? aioPollBlocker(who) : undefined;
  } catch (error) {
    return blocker("aio", GodwitError.from(error).message, "");
  }
}
