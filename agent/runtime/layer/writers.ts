/** Finds the files that processes have open or mapped for writing. These can change without an event or new timestamps. */

import { constants, lstatSync, readlinkSync } from "node:fs";

import { type CachedStatus, statOf } from "../../native/cached-status.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { deviceNumber } from "../../native/files.ts";
import { parseMountinfo } from "../../../shared/linux/mountinfo.ts";
import { listFolder, readText } from "../../../shared/linux/proc.ts";
import { sharedMappingsOf } from "../../native/shared-mappings.ts";

/** A write sets the timestamps when it begins. A write that a slow disk delays for longer than this is missed. */
const LONGEST_WRITE_MS = 60_000;

/** A regular file that has a name. CRIU dumps the others. */
export interface WritableFile extends Pick<CachedStatus, "dev" | "ino" | "size" | "ctimeMs"> {
  /** The name by which it was opened, in the process's mount namespace: relative, and a byte string. */
  readonly path: string;
  /** Whether the file is in an overlayfs. Its inode number may then be that of the image's file. */
  readonly isInOverlay: boolean;
  /**
   * Whether its timestamps are unreliable, even on a disk. Either it is mapped, and a write to an already dirty page
   * does not update them; or a write may be in progress, whose data can arrive after the file was read.
   */
  readonly isUnsteady: boolean;
}

export interface Writers {
  /** Wall-clock time before the search. A file that has changed since may be missing. */
  readonly lookedAtMs: number;
  readonly files: readonly WritableFile[];
  /** False if file descriptors are in flight on a unix socket (SCM_RIGHTS), where their files cannot be seen. */
  readonly isComplete: boolean;
}

/** The crowd of a frozen container already lists these files, so we need not examine most of them again. */
export interface KnownWriters {
  /** Apart from `openFiles` and `mappedFiles`, these processes have only files that another process has too. */
  readonly siblings: readonly { readonly pid: number }[];
  readonly openFiles: readonly string[];
  readonly mappedFiles: readonly string[];
  /** The file descriptors that are not connections, by pid. */
  readonly otherDescriptors: Readonly<Record<number, readonly string[]>>;
}

export async function findWriters(given: Iterable<number>, known?: KnownWriters): Promise<Writers> {
  const pids = [...new Set(given).difference(new Set(known?.siblings.map(({ pid }) => pid)))];
  const lookedAtMs = Date.now();
  const files = new Map<string, WritableFile>();
  const turn = fairTurns();
  const overlays = new Set(
    parseMountinfo(firstText(pids, "mountinfo")).flatMap(({ device, fileSystem }) => {
      const [major = 0, minor = 0] = device.split(":").map(Number);
      return fileSystem === "overlay" ? Number(deviceNumber(major, minor)) : [];
    }),
  );
  const note = (link: string, status: CachedStatus | undefined, isMapped: boolean): void => {
    if (status?.kind !== "file" || status.nlink === 0) return;
    const { ctimeMs, dev, ino, size } = status;
    // A read-only mapping can be made writable later, if its file was opened for writing.
    if (files.has(`${dev} ${ino}`) || !isOpenForWriting(link)) return;
    const path = unlessGone(() => readlinkSync(link, "latin1").slice(1));
    const isUnsteady = isMapped || lookedAtMs - ctimeMs < LONGEST_WRITE_MS;
    if (path !== undefined)
      files.set(`${dev} ${ino}`, {
        ctimeMs,
        dev,
        ino,
        size,
        path,
        isUnsteady,
        isInOverlay: overlays.has(dev),
      });
  };

  for (const pid of pids) {
    await turn();
    for (const link of sharedMappingsOf(pid)) {
      await turn();
      note(link, statOf(link), true);
    }
  }
  for (const link of known?.mappedFiles ?? []) note(link, statOf(link), true);
  for (const link of known?.openFiles ?? []) note(link, statOf(link), false);
  const unixSockets = new Set(
    firstText(pids, "net/unix")
      .matchAll(/^\S+: (?:\S+ +){5}(\d+)/gm)
      .map(([, inode = ""]) => BigInt(inode)),
  );
  let isComplete = true;
  for (const pid of pids)
    for (const descriptor of known?.otherDescriptors[pid] ?? listFolder(`/proc/${pid}/fd`)) {
      await turn();
      const link = `/proc/${pid}/fd/${descriptor}`;
      const status = statOf(link);
      note(link, status, false);
      // Several processes may have the same socket, and one look at it is enough.
      if (status?.kind === "socket" && unixSockets.delete(status.ino))
        isComplete &&= !/^scm_fds: [1-9]/m.test(readText(`/proc/${pid}/fdinfo/${descriptor}`));
    }
  return { lookedAtMs, files: [...files.values()], isComplete };
}

/** Reads a file in /proc/PID that is the same for all of a container's processes, some of which may have ended. */
const firstText = (pids: readonly number[], name: string): string =>
  pids
    .values()
    .map((pid) => readText(`/proc/${pid}/${name}`))
    .find((text) => text !== "") ?? "";

/** The mode of a link in /proc shows how its file was opened. */
const isOpenForWriting = (link: string): boolean =>
  unlessGone(() => (lstatSync(link).mode & constants.S_IWUSR) !== 0) ?? false;

function unlessGone<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch (error) {
    return ifGone(error);
  }
}

/** Ignores errors that mean that the process or file descriptor is gone, and rethrows all others. */
function ifGone(error: unknown): undefined {
  const { code } = error as NodeJS.ErrnoException;
  if (code !== "ENOENT" && code !== "ESRCH" && code !== "EACCES") throw error;
  return undefined;
}
