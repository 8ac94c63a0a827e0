/** Dumps and restores containers with CRIU, and translates CRIU's errors for operators. */

import { closeSync, openSync } from "node:fs";
import { readFile } from "node:fs/promises";

import { GodwitError } from "../../shared/error.ts";
import { CgroupMode, NetworkLock, Options, RequestType } from "../../proto/gen/criu/rpc.ts";
import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { type CriuNotification, CriuSession } from "./criu-session.ts";
import { DumpRefused } from "./dump-refused.ts";
import { PARENT_FOLDER } from "./dump-files/parent-image.ts";
import { RestoreWatch } from "./restore-watch.ts";

/** Largest deleted but still open file that CRIU copies into the dump. */
export const GHOST_LIMIT_BYTES = 1024 * 1024 * 1024;
/** Name under which CRIU knows the network namespace that the container is given. */
export const EXTERNAL_NETNS = "extRootNetNS";
/**
 * CRIU's log level for errors, which resumption.ts needs. Higher levels would cost a thousand writes of log
 * lines while the container is frozen.
 */
const LOG_LEVEL = 1;

export interface DumpInputs {
  readonly initPid: number;
  /** The container's root as the agent sees it. */
  readonly rootfs: string;
  /** Folder for the dump's files; only root can read it. */
  readonly imagesDir: string;
  /** The container's cgroup. It must be frozen when `onBegun` resolves, and CRIU leaves it frozen whatever happens. */
  readonly freezerPath: string;
  readonly netnsInode: number;
  /** Mount points inside the container that the target provides itself. */
  readonly externalMounts: readonly string[];
  /** Called when CRIU has set itself up and has not touched the container yet. CRIU waits for it. */
  readonly onBegun: () => Promise<void>;
  /** Called when CRIU has stopped the container's network code and is about to read its sockets. */
  readonly onNetworkLock: () => Promise<void>;
  /** Called right after that, at CRIU's last question before it works by itself. */
  readonly onLastQuestion?: () => void;
  /**
   * Called when the dump is complete. CRIU waits, and what it added to the file system for the dump (names
   * for open files that have lost theirs) is still there. If the promise rejects, the dump fails.
   */
  readonly onDumped: () => Promise<void>;
  /** A session that was started before the container was frozen. */
  readonly session: CriuSession;
  /**
   * Index, among the session's inherited descriptors, of the socket that receives memory pages. They do not
   * go to files.
   */
  readonly pageSocketIndex: number;
  /** The server of that socket tells CRIU that some address spaces have a parent dump; see makeParentImage. */
  readonly tracked: boolean;
}

export interface RestoreInputs {
  readonly rootfs: string;
  readonly imagesDir: string;
  /** External mounts: the mount point in the container, and what is bound there. */
  readonly externalMounts: readonly { readonly path: string; readonly source: string }[];
  /** Pipes: a key such as "pipe:[123]", and the index among the session's inherited descriptors. */
  readonly inheritedPipes: readonly { readonly key: string; readonly index: number }[];
  /** Index of the target's network namespace among the session's inherited descriptors. */
  readonly netnsIndex: number;
  readonly session: CriuSession;
  /** Returns a number that grows while CRIU or its tasks work, or undefined while they may stand still. */
  readonly work: () => number | undefined;
  /** A pager serves this dump: pages marked as lazy are left to it. */
  readonly lazy: boolean;
  /**
   * Closes TCP connections instead of restoring them, because their peers have moved on since the dump was
   * made.
   */
  readonly closesConnections: boolean;
  /** Called when the container's first process exists; CRIU then continues with the rest. */
  readonly onInit: (initPid: number) => void;
  /** Called when that process has its mounts, and before any process opens a file. CRIU waits. */
  readonly onMounted: () => Promise<void>;
  /**
   * Called when everything is restored and nothing runs yet. CRIU waits; if the promise rejects, it destroys
   * what it restored.
   */
  readonly onRestored: () => Promise<void>;
  /** Called when CRIU is about to give the tasks their credentials, for which it needs no further answer. */
  readonly onFinishing: () => void;
  /**
   * Called when the tasks have their own credentials, and only have to be released. If the promise rejects, they are
   * killed. This needs the library of agent/c/crowd.
   */
  readonly onReady: () => Promise<void>;
  /** Called last. The tasks run even if the promise rejects. */
  readonly onResuming: () => Promise<void>;
}

export async function criuVersion(criuPath: string): Promise<string> {
  const { stdout } = await mustRun(criuPath, ["--version"]);
  return /Version: (\S+)/.exec(stdout)?.[1] ?? "unknown";
}

const MAX_FAULT = 200;

/** Returns CRIU's own words for why it does not work with this kernel, or an empty string when it does. */
export async function checkpointFault(criuPath: string): Promise<string> {
  const { code, stdout, stderr } = await runCommand(criuPath, ["check"]);
  if (code === 0) return "";
  const lines = `${stderr}\n${stdout}`.split("\n");
  const line = lines.find((text) => /Error|fail/i.test(text)) ?? lines.find((text) => text.trim() !== "");
  return (line ?? `criu check ends with code ${code}`)
    .replace(/^\([^)]*\)\s*/, "")
    .trim()
    .slice(0, MAX_FAULT);
}

/**
 * Dumps a frozen container. It stays frozen and alive afterwards, because CRIU does not know which host owns
 * it.
 * @throws GodwitError with CRIU's own reason.
 */
export async function dump(inputs: DumpInputs): Promise<void> {
  const images = openSync(inputs.imagesDir, "r");
  try {
    const options = Options.fromPartial({
      imagesDirFd: images,
      pid: inputs.initPid,
      root: inputs.rootfs,
      leaveRunning: true,
      freezeCgroup: inputs.freezerPath,
      tcpEstablished: true,
      extUnixSk: true,
      fileLocks: true,
      linkRemap: true,
      orphanPtsMaster: true,
      ghostLimit: GHOST_LIMIT_BYTES,
      cgroups: { $case: "manageCgroupsMode", value: CgroupMode.IGNORE },
      networkLock: NetworkLock.SKIP,
      notifyScripts: true,
      ps: { fd: CriuSession.inheritedAs(inputs.pageSocketIndex) },
      ...(inputs.tracked ? { trackMem: true, parentImg: PARENT_FOLDER } : {}),
      external: [
        `net[${inputs.netnsInode}]:${EXTERNAL_NETNS}`,
        ...inputs.externalMounts.map((path) => `mnt[${path}]:${path}`),
      ],
      logLevel: LOG_LEVEL,
      logFile: "dump.log",
    });
    const response = await inputs.session.run(RequestType.DUMP, options, async (script) => {
      if (script === "pre-dump") await inputs.onBegun();
      if (script === "network-lock") await inputs.onNetworkLock();
      if (script === "query-ext-files") inputs.onLastQuestion?.();
      if (script === "post-dump") await inputs.onDumped();
    });
    if (!response.success) {
      throw new DumpRefused(
        `CRIU cannot checkpoint it: ${await reason(`${inputs.imagesDir}/dump.log`, response.crErrmsg ?? "")}`,
      );
    }
  } finally {
    closeSync(images);
  }
}

/** Restores a container and resolves when it runs. RestoreInputs lists the points at which CRIU waits. */
export async function restore(inputs: RestoreInputs): Promise<void> {
  const images = openSync(inputs.imagesDir, "r");
  try {
    const options = Options.fromPartial({
      imagesDirFd: images,
      workDirFd: images,
      ...(inputs.lazy ? { lazyPages: true } : {}),
      root: inputs.rootfs,
      ...(inputs.closesConnections ? { tcpClose: true } : { tcpEstablished: true }),
      extUnixSk: true,
      fileLocks: true,
      linkRemap: true,
      evasiveDevices: true,
      orphanPtsMaster: true,
      ghostLimit: GHOST_LIMIT_BYTES,
      cgroups: { $case: "manageCgroupsMode", value: CgroupMode.IGNORE },
      networkLock: NetworkLock.SKIP,
      notifyScripts: true,
      inheritFd: [
        { key: EXTERNAL_NETNS, fd: CriuSession.inheritedAs(inputs.netnsIndex) },
        ...inputs.inheritedPipes.map(({ key, index }) => ({ key, fd: CriuSession.inheritedAs(index) })),
      ],
      external: inputs.externalMounts.map(({ path, source }) => `mnt[${path}]:${source}`),
      logLevel: LOG_LEVEL,
      logFile: "restore.log",
    });
    await runRestore(inputs, options);
  } finally {
    closeSync(images);
  }
}

async function runRestore(inputs: RestoreInputs, options: Options): Promise<void> {
  const { session } = inputs;
  const log = `${inputs.imagesDir}/restore.log`;
  using watch = new RestoreWatch(log, inputs.work, () => void session[Symbol.asyncDispose]());
  const notified: CriuNotification = async (script, pid) => {
    watch.isCriusTurn = false;
    if (script === "setup-namespaces") inputs.onInit(pid);
    if (script === "post-setup-namespaces") await inputs.onMounted();
    if (script === "post-restore") await inputs.onRestored();
    if (script === "network-unlock") inputs.onFinishing();
    if (script === "may-resume") await inputs.onReady();
    if (script === "pre-resume") await inputs.onResuming();
    watch.isCriusTurn = true;
  };
  const response = await session.run(RequestType.RESTORE, options, notified).catch(async (error: unknown) => {
    // CRIU cannot answer when the watch or the library of the crowd has ended it.
    if (watch.verdict === undefined && !(await readFile(log, "utf8").catch(() => "")).includes(CROWD_FAILED))
      throw error;
    return { success: false, crErrmsg: watch.verdict };
  });
  if (!response.success)
    throw new GodwitError(
      "internal",
      `CRIU cannot restore it: ${await reason(log, response.crErrmsg ?? "")}`,
    );
}

const CROWD_FAILED = "Error (crowd)";
/** A harmless error in CRIU's log: without CAP_SYS_RESOURCE it cannot raise its own limit of open files. */
const HARMLESS = "Can't setup RLIMIT_NOFILE for self";

/**
 * CRIU's error messages, which can only be understood with its source code, and what they mean for an
 * operator.
 */
const MEANINGS: readonly (readonly [RegExp, string])[] = [
  [
    /Can't create inotify/,
    "this host has too few inotify instances left; raise fs.inotify.max_user_instances",
  ],
  [/fsnotify/, "a process has just begun to watch a file (inotify), or does so with fanotify; try again"],
  [/packetized mode/, "a process has a pipe in packet mode (O_DIRECT); it can be moved once that is closed"],
  [
    /overmounted mounts/,
    "a process has a file open that a later mount hides; it can be moved once that is closed",
  ],
  [
    /ghost file .* size/,
    "a process has a deleted file of more than 1 GiB open; have it close that, or restart it",
  ],
  [
    /Control messages in queue/,
    "a process has not yet read messages that carry their sender's credentials (SO_PASSCRED); try again",
  ],
  [
    /sys_recvmsg failed: truncated/,
    "a process has not yet read a message that is larger than its unix socket's send buffer; try again",
  ],
  [/No CTL for TTY dump/, "a process has not yet received a terminal that was sent to it; try again"],
  [/mqueue isn't empty/, "the container has POSIX message queues; it can be moved once they are removed"],
  [
    /with unreachable peer/,
    "a unix socket has a nameless peer that is connected elsewhere; it can be moved once that is closed",
  ],
  [/Zombies with threads/, "the main thread of a process has ended before its other threads"],
  [/in-flight socket/, "a process has not accepted a connection to its unix socket yet; try again"],
  [/Individually stopped threads/, "a single thread of a process is stopped; resume it with SIGCONT first"],
  [/PIDFD_THREAD/, "a process has a pidfd of a single thread; it can be moved once that is closed"],
  [/Can't dump nested \S+ namespace/, "a process has a namespace of its own within the container"],
  [/Can't lookup mount/, "a process has a file open from outside the container's file systems"],
  [/corked dgram/, "a process has a corked UDP socket (UDP_CORK); try again when it has sent the datagram"],
  // For this error CRIU logs two lines. This is the first one, which has only numbers; the next pattern is
  // for the second.
  [
    /sk-netlink\.c:\d+\): (?:netlink: )?\d+ [0-9a-f]+$/,
    "a process has joined a netlink group above the 32nd; it can be moved once that socket is closed",
  ],
  [
    /netlink socket \S+ is bound to groups but not/,
    "a process has joined netlink groups with an unbound socket; it can be moved once that is closed",
  ],
  [/The socket has data to read/, "a process has not read its netlink messages yet; try again"],
  [
    /No space left on device|Cannot allocate memory/,
    "this host has too little free memory for the dump; try again when it has more",
  ],
  [/can't write lsm profile/, "this host's AppArmor or SELinux refuses a process the label that it had"],
  [/wrong aio/, "a process has an AIO ring that is too small for this host's number of possible CPUs"],
  [/In-flight connection/, "a process has not accepted a new connection yet; try again"],
];

/**
 * Returns the reason for a failure, which is the first error line in CRIU's log. Later errors are only
 * consequences of it.
 */
async function reason(logFile: string, message: string): Promise<string> {
  const log = await readFile(logFile, "utf8").catch(() => "");
  const line = log.split("\n").find((text) => text.includes("Error (") && !text.includes(HARMLESS)) ?? "";
  const meaning = MEANINGS.find(([pattern]) => pattern.test(line))?.[1];
  return (
    meaning ??
    (line
      .replace(/^\([^)]*\)\s*/, "")
      .replace(/^\s*\d+:\s*/, "")
      .trim() ||
      message ||
      "no reason given")
  );
}
