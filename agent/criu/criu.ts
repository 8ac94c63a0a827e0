/** Dumps and restores containers with CRIU. */

import { closeSync, openSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import { CgroupMode, NetworkLock, Options, RequestType, type Response } from "../../proto/gen/criu/rpc.ts";
import { mustRun } from "../../shared/programs/command.ts";
import { CriuSession } from "./criu-session.ts";
import { DumpRefused } from "./dump-refused.ts";
import { externalMount } from "./external-mount.ts";
import { PARENT_FOLDER } from "./dump-files/parent-image.ts";
import { RestoreWatch } from "./restore-watch.ts";
import { type Reason, reasonOfFailure } from "./reasons.ts";
import { demandProof, reported } from "./report.ts";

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
  readonly freezerPath?: string;
  readonly netnsInode: number;
  /** Mount points inside the container that the target provides itself. */
  readonly externalMounts: readonly string[];
  /** Called when CRIU has set itself up and has not touched the container yet. CRIU waits for it. */
  readonly onBegun: () => Promise<void>;
  /** Called when CRIU has stopped the container's network code and is about to read its sockets. */
  readonly onNetworkLock: () => Promise<void>;
  /** Called right after `onNetworkLock`, at "query-ext-files", the last notification before CRIU dumps. */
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
   * go to files then, and its server says which address spaces have a parent dump; see makeParentImage.
   */
  readonly pageSocketIndex?: number;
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
  /** Returns a counter that grows while CRIU or its tasks work, or undefined while a stall is allowed. */
  readonly work: () => number | undefined;
  /** A pager serves this dump: pages marked as lazy are left to it. */
  readonly lazy: boolean;
  /**
   * Closes TCP connections instead of restoring them, because their peers have moved on since the dump was
   * made.
   */
  readonly closesConnections: boolean;
  /** Called when the container's first process exists, and before it gets its mounts. CRIU waits. */
  readonly onInit: (initPid: number) => Promise<void>;
  /**
   * Called when everything is restored and nothing runs yet. CRIU waits; if the promise rejects, it destroys
   * what it restored.
   */
  readonly onRestored: () => Promise<void>;
  /** Called when CRIU is about to give the tasks their credentials, for which it needs no further answer. */
  readonly onFinishing: () => void;
  /**
   * Called when the tasks have their own credentials, and only have to be released. If the promise rejects, they are
   * killed.
   */
  readonly onReady: () => Promise<void>;
  /** Called last. The tasks run even if the promise rejects. */
  readonly onResuming: () => Promise<void>;
}

export async function criuVersion(criuPath: string): Promise<string> {
  const { stdout } = await mustRun(criuPath, ["--version"]);
  return /Version: (\S+)/.exec(stdout)?.[1] ?? "unknown";
}

/**
 * Dumps a frozen container. It stays frozen and alive afterwards, because CRIU does not know which host owns
 * it.
 * @throws GodwitError with CRIU's own reason.
 */
export async function dump(inputs: DumpInputs): Promise<void> {
  using opened = new DisposableStack();
  const images = opened.adopt(openSync(inputs.imagesDir, "r"), closeSync);
  const options = Options.fromPartial({
    imagesDirFd: images,
    pid: inputs.initPid,
    root: inputs.rootfs,
    leaveRunning: true,
    freezeCgroup: inputs.freezerPath,
    tcpEstablished: true,
    // Godwit carries the connections that wait to be accepted; see agent/migration/connections.
    tcpSkipInFlight: true,
    extUnixSk: true,
    fileLocks: true,
    linkRemap: true,
    orphanPtsMaster: true,
    ghostLimit: GHOST_LIMIT_BYTES,
    cgroups: { $case: "manageCgroupsMode", value: CgroupMode.IGNORE },
    networkLock: NetworkLock.SKIP,
    notifyScripts: true,
    ...(inputs.pageSocketIndex !== undefined && {
      ps: { fd: CriuSession.inheritedAs(inputs.pageSocketIndex) },
      trackMem: true,
      parentImg: PARENT_FOLDER,
    }),
    external: [
      `net[${inputs.netnsInode}]:${EXTERNAL_NETNS}`,
      ...inputs.externalMounts.map((path) => externalMount(path, path)),
    ],
    logLevel: LOG_LEVEL,
    logFile: "dump.log",
  });
  const running = inputs.session.run(RequestType.DUMP, options, async (script) => {
    if (script === "pre-dump") await inputs.onBegun();
    if (script === "network-lock") {
      demandProof(inputs.imagesDir, "seized");
      for (const reason of reported(inputs.imagesDir, "refused")) throw new DumpRefused(reason);
      await inputs.onNetworkLock();
    }
    if (script === "query-ext-files") inputs.onLastQuestion?.();
    if (script === "post-dump") {
      demandProof(inputs.imagesDir, "dumped");
      await inputs.onDumped();
    }
  });
  const failure = await failureOf(running, inputs.imagesDir, "dump");
  if (failure !== undefined)
    throw new DumpRefused(`CRIU cannot checkpoint it: ${failure.words}`, failure.cause);
}

/** Restores a container and resolves when it runs. RestoreInputs lists the points at which CRIU waits. */
export async function restore(inputs: RestoreInputs): Promise<void> {
  using opened = new DisposableStack();
  const images = opened.adopt(openSync(inputs.imagesDir, "r"), closeSync);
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
    external: inputs.externalMounts.map(({ path, source }) => externalMount(path, source)),
    logLevel: LOG_LEVEL,
    logFile: "restore.log",
  });
  const { session } = inputs;
  const log = `${inputs.imagesDir}/restore.log`;
  using watch = new RestoreWatch(log, inputs.work, () => void session[Symbol.asyncDispose]());
  const running = session.run(RequestType.RESTORE, options, async (script, pid) => {
    watch.isCriusTurn = false;
    if (script === "setup-namespaces") await inputs.onInit(pid);
    if (script === "post-restore") {
      demandProof(inputs.imagesDir, "restored");
      await inputs.onRestored();
    }
    if (script === "network-unlock") inputs.onFinishing();
    if (script === "may-resume") await inputs.onReady();
    if (script === "pre-resume") await inputs.onResuming();
    watch.isCriusTurn = true;
  });
  const failure = await failureOf(running, inputs.imagesDir, "restore", watch);
  if (failure !== undefined) throw new RestoreFailed(failure);
}

export class RestoreFailed extends GodwitError {
  constructor({ cause, words }: Reason) {
    super("internal", `CRIU cannot restore it: ${words}`, { cause });
  }
}

async function failureOf(
  running: Promise<Response>,
  imagesDir: string,
  run: "dump" | "restore",
  watch?: RestoreWatch,
): Promise<Reason | undefined> {
  const response = await running.catch((error: unknown) => {
    // CRIU cannot answer when the watch or the library has ended it.
    if (watch?.verdict === undefined && reported(imagesDir, "failed").length === 0) throw error;
  });
  return response?.success ? undefined : reasonOfFailure(imagesDir, run, watch?.verdict);
}
