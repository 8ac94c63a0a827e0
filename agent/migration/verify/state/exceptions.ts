/**
 * This list says what a move changes. A verification compares every field of the kernel's state that no entry here names, and
 * docs/reference/what-changes.md is made from this list. Pure.
 */

import { O_PATH } from "../../../../shared/linux/kernel-constants.ts";
import { isRootOfNamespace } from "../../../model/user-ids.ts";

export interface Exception {
  readonly topic: "Processes" | "Time" | "Memory" | "Files" | "Sockets";
  /** The text in docs/reference/what-changes.md. */
  readonly words: string;
  /** The fields that may differ, as portrait.ts names them. Absent if the change cannot be seen from outside. */
  readonly fields?: RegExp;
  /** Tells whether a difference is allowed. If absent, the fields are not even read. */
  readonly allows?: (before: string, after: string) => boolean;
}

const bits = (hex: string): bigint => BigInt(`0x${hex || "0"}`);
const withoutNumbers = (watches: string): string =>
  watches
    .split(", ")
    .map((one) => one.replace(/^\d+/, ""))
    .sort()
    .join();
const grows = (before: string, after: string): boolean => Number(after) >= Number(before);

// prettier-ignore
export const EXCEPTIONS: readonly Exception[] = [
  { topic: "Processes", words: "Sessions of `godwit exec` get two seconds to finish, then close with a message that names the new host." },
  { topic: "Processes", words: "Ids outside the container are new. Inside it, ids of ended processes may be reused sooner, and a child that another thread has started belongs to the main thread.",
    fields: /^(status\.(Pid|Tgid|Ngid|TracerPid)|stat\.(ppid|pgrp|session))$/ },
  { topic: "Processes", words: "CPU times and the kernel's counters start at 0 again, and a process's start time is that of the move.",
    fields: /^(status\.(\w*ctxt_switches|SigQ|FDSize|State)|stat\.(state|flags|c?m(in|aj)flt|c?[us]time|starttime|rss|vsize|wchan|processor|blkio|c?guest|signal|kstk\w+|exit_code))$/ },
  { topic: "Processes", words: "A thread bound to CPUs that the new host lacks may run on all that it has. NUMA policies are lost.",
    fields: /^status\.(Cpus|Mems)_allowed/ },
  { topic: "Processes", words: "A thread that has turned speculation off keeps that where the new host lets threads choose. Otherwise the host's own setting applies, and the agent logs it.",
    fields: /^status\.Speculation/, allows: (...both) => !both.every((value) => /^(thread|conditional) /.test(value)) },
  { topic: "Processes", words: "A host's AppArmor profiles attach to programs by their paths, also inside containers. A process keeps its profile if the new host has loaded one of that name. Otherwise it goes on without, as if it had been started there, and the agent logs the name." },
  { topic: "Processes", words: "A process is never safer from the OOM killer than the new host allows.", fields: /^oom_score_adj$/, allows: grows },
  { topic: "Processes", words: "In a system or isolated container, a thread is at least as nice as its main thread.", fields: /^(nice|priority) in a system container$/, allows: grows },
  { topic: "Processes", words: "In a system or isolated container, the files in `/proc` of a process that is not dumpable belong to `nobody` instead of root.",
    fields: /^owner in \/proc$/, allows: (before, after) => isRootOfNamespace(Number(before)) && after === "0" },
  { topic: "Processes", words: "System V objects forget when and by whom they were last used, and name root as their creator; in a system or isolated container, segments of 64 KiB and more name `nobody`.",
    fields: /^ipc\.(\w*(time|pid)|c[ug]id|rss|swap|nattch)$/ },
  { topic: "Processes", words: "Lost: PR_SET_PTRACER, PR_SET_IO_FLUSHER, PR_FUTEX_HASH, ARCH_SET_CPUID, a child's exit signal other than SIGCHLD, and keys in kernel keyrings.", fields: /^stat\.exit_signal$/ },

  { topic: "Time", words: "The monotonic clocks leave out most of the blackout, and all of a sleep. Timers of `setitimer` and `timer_create` run for the time that they had left, even if they were set to a time of day, and repeating ones may merge the ticks of a blackout.",
    fields: /^fdinfo\.it_value$/ },
  { topic: "Time", words: "A timer that falls due in the blackout has fired when the program goes on.",
    fields: /^status\.(Sig|Shd)Pnd$/, allows: (before, after) => (bits(before) & ~bits(after)) === 0n },
  { topic: "Time", words: "A timerfd goes on counting in the blackout.", fields: /^fdinfo\.ticks$/, allows: grows },
  { topic: "Time", words: "Some waits can end with EINTR, as they do after SIGSTOP and SIGCONT: `epoll_wait`, `semop`, `sigtimedwait`, `io_getevents`, calls on a socket with a timeout, and sleeps by CPU time. All others go on for the time that they had left." },

  { topic: "Memory", words: "Memory arrives in small pages, and files are read from the disk again. Where transparent huge pages are on, the kernel joins pages again over time.",
    fields: /^(status\.(Vm|Rss|Hugetlb)\w+|mapping\.(ac|nr|sd|uw|um|gu))$/ },
  { topic: "Memory", words: "Until the [pager](../moving-memory.md#the-pager) has finished, `/proc/PID/mem` and ptrace give EIO for pages that the process has not touched." },
  { topic: "Memory", words: "Memory that was locked on first use is locked at once. Names of anonymous mappings (PR_SET_VMA) are lost.", fields: /^mapping\.lf$/ },

  { topic: "Files", words: "Files get other [inode numbers](../what-moves.md#inode-numbers), mounts other ids, and bound unix sockets a new time stamp.",
    fields: /^fdinfo\.(ino|mnt_id|eventfd-id|Pid)$/ },
  { topic: "Files", words: "A write that a full btrfs has refused changes the modification time only in memory, so the file may get its earlier time back." },
  { topic: "Files", words: "A folder stays at its start or its end, but positions from `telldir` lose their meaning.", fields: /^folder\.pos$/ },
  { topic: "Files", words: "An open file on shared storage whose name was removed is open under another of its names. If it has none, the container gets a copy. A deleted file loses its extended attributes, and one of O_TMPFILE can be given a name even if it had O_EXCL.",
    fields: /^removed name$/ },
  { topic: "Files", words: "A descriptor of `/dev/tty` names the terminal's own device.", fields: /^name$/, allows: (before) => before === "/dev/tty" },
  { topic: "Files", words: "A file with O_ASYNC may signal once without news, and `si_fd` may name another descriptor. A lease that is being broken signals again, and one that signalled nobody now signals its process.",
    fields: /^receiver of signals$/, allows: (before) => before === "none" },
  { topic: "Files", words: "In a system or isolated container, a pipe from the host, such as its standard input, belongs to root instead of `nobody`.",
    fields: /^owner and mode$/, allows: (before, after) => before === "0:0 10600" && isRootOfNamespace(Number(/^(\d+):\1 10600$/.exec(after)?.[1])) },
  { topic: "Files", words: "A program that everybody may read, and that a process holds with O_PATH, can be read through that descriptor.",
    fields: /^flags of a public program$/, allows: (before, after) => (parseInt(before, 8) & ~O_PATH) === parseInt(after, 8) },
  { topic: "Files", words: "An edge-triggered epoll watch reports a file that is ready once more. A watch of a descriptor that was closed passes to a duplicate of it, or is lost.",
    fields: /^epoll watches$/, allows: (before, after) => withoutNumbers(before) === withoutNumbers(after) },
  { topic: "Files", words: "Lost: dnotify, unread inotify events, advice of `posix_fadvise`, and what is unread in a terminal beyond 16 KiB or before its slave was first opened." },

  { topic: "Sockets", words: "TCP measures its path again, sizes its buffers anew, and renews its Fast Open cookies. A connection that was not accepted yet goes on without TCP timestamps, and one that has timed out reports that it was reset or its host is unreachable.",
    fields: /^(tcp\.(socket\.[78]|tcp\.(2|10|11|12|19|20|21|24|26|29|33)|ip\.(9|33)|ipv6\.(6|17|18))|\w+\.(socket\.(55|56|57|71)|ip\.14|ipv6\.(24|32|61)|packet\.(6|21)))$/ },
  { topic: "Sockets", words: "A TCP connection may have SO_REUSEPORT set, and a socket that is connected by IPv6 may have IPV6_V6ONLY.", fields: /^(tcp\.socket\.15|(tcp|udp)\.ipv6\.26)$/, allows: (_, after) => after.startsWith("01") },
  { topic: "Sockets", words: "A raw socket stays connected, but `getpeername` no longer says so.", fields: /^raw\.peer$/ },
  { topic: "Sockets", words: "What is on its way between two sockets of the container may arrive.", fields: /^tcp\.unread$/, allows: grows },
  { topic: "Sockets", words: "Ping, raw and packet sockets lose what is unread. UDP sockets lose only multicast, and what waits behind an error. Unix sockets lose only empty messages. With SO_OOBINLINE, the mark of unread urgent data is lost.",
    fields: /^(udp|raw|packet)\.unread$/ },
  { topic: "Sockets", words: "A unix datagram socket whose peer was closed is no longer connected." },
  { topic: "Sockets", words: "Established unix connections lose their addresses: `getsockname` and `getpeername` return none, or a random one. SO_PEERCRED keeps user and group, but may name another process. A client that was not accepted yet counts as the present user of its process. A pair of datagram sockets reports root.",
    fields: /^(unix\.(connected address|peer)|\w+\.socket\.(17|28|31|77))$/ },
  { topic: "Sockets", words: "Lost: messages in a socket's error queue (MSG_ERRQUEUE), SO_PEERGROUPS, SO_ATTACH_REUSEPORT_CBPF, SO_INCOMING_CPU, TCP_MD5SIG, a saved SYN and a connection's window clamp.",
    fields: /^\w+\.(socket\.(49|59)|tcp\.(28|35))$/ },
];

const known = new Map<string, Exception | undefined>();

export function exceptionFor(field: string): Exception | undefined {
  if (!known.has(field))
    known.set(
      field,
      EXCEPTIONS.find(({ fields }) => fields?.test(field)),
    );
  return known.get(field);
}

/** Fields that are not compared must not be read: reading changes some of them, such as a socket's error. */
export function isCompared(field: string): boolean {
  const exception = exceptionFor(field);
  return exception === undefined || exception.allows !== undefined;
}
