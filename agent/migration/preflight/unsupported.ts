/**
 * Recognises what CRIU cannot dump, according to its sources (files.c, sockets.c, sk-inet.c, proc_parse.c),
 * and explains it to operators. Pure.
 */

import { shorten } from "../../../shared/text/shorten.ts";
import type { Blocker } from "../../../proto/gen/godwit/v1/spec.ts";
import { cgroupMountedAt } from "../../criu/dump-files/cgroup-mounts.ts";
import { isPortableDevice } from "../../model/portable-devices.ts";
import type { Mount } from "../../../shared/linux/mountinfo.ts";

/**
 * Longest reason, in characters. It may contain names that the container has chosen, and one report carries
 * the blockers of all containers.
 */
const LONGEST_REASON = 400;

export const blocker = (kind: string, reason: string, advice: string, passing = false): Blocker => {
  const what = shorten(reason, LONGEST_REASON);
  return { kind, reason: advice === "" ? what : `${what}: ${advice}`, passing };
};

/**
 * Names in "anon_inode:[name]" that CRIU supports. The caller checks inotify, fanotify, eventfds and pidfds
 * more closely.
 */
const ANONYMOUS_SUPPORTED = new Set([
  "eventfd",
  "eventpoll",
  "inotify",
  "fanotify",
  "signalfd",
  "timerfd",
  "pidfd",
]);
const ANONYMOUS_WORDS: Readonly<Record<string, readonly [string, string]>> = {
  io_uring: [
    "uses io_uring",
    "turn that off in the program (Node: UV_USE_IO_URING=0), which then uses epoll, and restart it",
  ],
  userfaultfd: ["holds a userfaultfd", "it can be moved once that is closed"],
  perf_event: ["measures with perf events", "stop the measurement"],
  "kvm-vm": ["runs a virtual machine (KVM)", "migrate it with the hypervisor instead"],
};

/** @param link what /proc/PID/fd/N points to */
export function anonymousBlocker(who: string, link: string): Blocker | undefined {
  const name = /^anon_inode:\[?([^\]]+)\]?$/.exec(link)?.[1] ?? link;
  if (ANONYMOUS_SUPPORTED.has(name)) return undefined;
  const [what, advice] = ANONYMOUS_WORDS[name] ?? [
    `holds a ${name} descriptor, which CRIU cannot checkpoint`,
    "it can be moved once that is closed",
  ];
  return blocker(kindOf(name), `${who} ${what}`, advice);
}

const kindOf = (name: string): string =>
  name === "io_uring" ? "io-uring" : name.slice(0, LONGEST_REASON).replace(/[^a-z0-9]+/gi, "-");

/** Names of protocols in the kernel (struct proto), without the 6 of IPv6. */
const PROTOCOLS_SUPPORTED = new Set([
  "TCP",
  "UDP",
  "UDP-Lite",
  "UDPLITE",
  "RAW",
  "PING",
  "UNIX",
  "UNIX-STREAM",
  "PACKET",
  "NETLINK",
]);

export function protocolBlocker(who: string, protocol: string): Blocker | undefined {
  const name = protocol.replace(/v6$/, "");
  if (PROTOCOLS_SUPPORTED.has(name)) return undefined;
  if (name === "MPTCP") {
    return blocker(
      "mptcp",
      `${who} holds a multipath TCP socket`,
      "have the program use plain TCP (Go: GODEBUG=multipathtcp=0) and restart it",
    );
  }
  return blocker(
    name === "AF_VSOCK" ? "vsock" : "socket",
    `${who} holds a ${name} socket, which CRIU cannot checkpoint`,
    "it can be moved once that is closed",
  );
}

/**
 * Recognises TLS in the kernel (kTLS). Its keys and counters cannot be read, and CRIU would treat such a
 * connection as a plain one.
 *
 * @param statistics content of /proc/PID/net/tls_stat; empty on a kernel without kTLS
 */
export function tlsBlocker(statistics: string): Blocker | undefined {
  const open = [...statistics.matchAll(/^TlsCurr\w+\s+(\d+)$/gm)].some(([, count]) => Number(count) > 0);
  return open
    ? blocker(
        "ktls",
        "a connection is encrypted by the kernel (kTLS)",
        "turn that off in the program (nginx: ssl_conf_command Options -KTLS) and restart it",
      )
    : undefined;
}

/** CRIU refuses any container that has a POSIX message queue, even a closed or empty one. */
export const queueBlocker = (name: string): Blocker =>
  blocker(
    "message-queue",
    `the container has the POSIX message queue ${name}`,
    "CRIU cannot checkpoint that; it can be moved once the queue is closed and removed",
  );

const TERMINALS = 4;
const TERMINAL_NAMES = 5;
const PTY_FIRST = 136;
const PTY_LAST = 143;

export interface DeviceFile {
  readonly path: string;
  readonly major: number;
  readonly minor: number;
  readonly isBlock: boolean;
  /** Whether the file lies on one of the container's own file systems. */
  readonly own: boolean;
}

export function deviceBlocker(who: string, file: DeviceFile): Blocker | undefined {
  const { major, minor, path } = file;
  if (!file.isBlock) {
    const pty = major >= PTY_FIRST && major <= PTY_LAST;
    if (isPortableDevice(major, minor) && (!pty || file.own)) return undefined;
    if (pty || major === TERMINALS || major === TERMINAL_NAMES) {
      return blocker(
        "terminal",
        `${who} is attached to a terminal of the host (${path})`,
        "close that terminal, or start the program without it",
      );
    }
  }
  return blocker(
    "device",
    `${who} has the host's device ${path} (${major}:${minor}) open`,
    "other hosts do not have it; the container can be moved once that is closed",
  );
}

/** File systems that Godwit's containers have of their own. */
const OWN_FILE_SYSTEMS = new Set(["sysfs", "tmpfs", "devpts", "mqueue"]);

export function mountBlocker(mount: Mount, masked: ReadonlySet<string>): Blocker | undefined {
  if (mount.mountPoint === "/" || masked.has(mount.mountPoint)) return undefined;
  if (mount.fileSystem === "proc" || mount.fileSystem === "cgroup") return undefined;
  if (OWN_FILE_SYSTEMS.has(mount.fileSystem) && mount.root === "/") return undefined;
  return blocker(
    "mount",
    `${mount.mountPoint} is mounted from the host (${mount.fileSystem})`,
    "other hosts do not have its files; unmount it first",
  );
}

/**
 * Checks a mount of a container that may mount.
 *
 * @param provided mounts that every host provides, by their devices
 */
export function ownMountBlocker(mount: Mount, provided: ReadonlyMap<string, Mount>): Blocker | undefined {
  const { device, fileSystem, mountPoint, root } = mount;
  if (root.endsWith("//deleted"))
    return blocker("mount", `a deleted file is mounted at ${mountPoint}`, "unmount it, or restart its unit");
  if (fileSystem === "cgroup2" && root !== `${provided.get(device)?.root}${cgroupMountedAt(mountPoint)}`)
    return blocker("mount", `another cgroup is mounted at ${mountPoint}`, "unmount it first");
  if (provided.has(device) || fileSystem === "proc" || OWN_FILE_SYSTEMS.has(fileSystem)) return undefined;
  return blocker("mount", `the container has mounted ${fileSystem} at ${mountPoint}`, "unmount it first");
}

export const cutSegmentBlocker = (who: string): Blocker =>
  blocker(
    "system-v",
    `${who} has unmapped a part of a System V segment, which CRIU cannot restore`,
    "it can be moved once that is detached",
  );

export const aioPollBlocker = (who: string): Blocker =>
  blocker(
    "aio",
    `${who} polls a descriptor by native asynchronous I/O (IOCB_CMD_POLL), which CRIU would lose`,
    "have it use epoll",
  );

/** @param path last column of a line in /proc/PID/maps */
export function mappingBlocker(who: string, path: string): Blocker | undefined {
  if (path === "[uprobes]")
    return blocker("uprobes", `${who} is being traced with uprobes`, "end the tracing first");
  if (path.startsWith("socket:"))
    return blocker(
      "socket-ring",
      `${who} has mapped the buffer of a socket, as packet captures do`,
      "it can be moved once that socket is closed",
    );
  if (path.startsWith("/secretmem"))
    return blocker("secret-memory", `${who} holds secret memory (memfd_secret), which CRIU cannot read`, "");
  if (path.startsWith("/dev/") && !/^\/dev\/(zero|null|shm\/|mqueue\/|hugepages\/)/.test(path))
    return blocker(
      "device",
      `${who} has the host's device ${path} mapped`,
      "other hosts do not have it; the container can be moved once that is unmapped",
    );
  return undefined;
}

/**
 * From this size on, CRIU 4.2 counts the pages of a mapping wrongly if any has been written
 * (restore_priv_vma_content).
 */
const LONGEST_RESTORED_BYTES = 8 * 1024 ** 4;
const TIB = 1024 ** 4;

/**
 * Recognises address space that is too large. Reserving it costs nothing, unless CRIU or the kernel has to go
 * through it page by page.
 *
 * @param longestBytes size of the longest private mapping that can be read or written
 * @param allBytes size of all private mappings
 * @param limitBytes largest size of all private mappings; Infinity if the kernel finds pages by itself (PAGEMAP_SCAN)
 */
export function reservationBlocker(
  who: string,
  { longestBytes, allBytes }: { readonly longestBytes: number; readonly allBytes: number },
  limitBytes: number,
): Blocker | undefined {
  if (longestBytes >= LONGEST_RESTORED_BYTES)
    return blocker(
      "address-space",
      `${who} has a single mapping of ${(longestBytes / TIB).toFixed(1)} TiB`,
      "CRIU restores only mappings below 8 TiB; if the program uses an address sanitizer, run a build without it",
    );
  if (allBytes > limitBytes)
    return blocker(
      "address-space",
      `${who} has reserved ${(allBytes / TIB).toFixed(1)} TiB of addresses`,
      "CRIU would check every page of that while the container is frozen; hosts with Linux 6.7 or later avoid this",
    );
  return undefined;
}
