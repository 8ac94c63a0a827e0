/** Translates CRIU's errors for operators. */

import { readText } from "../../shared/linux/proc.ts";
import { reported } from "./report.ts";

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
    "a process has not yet read messages that carry their sender's credentials (SO_PASSCRED) or a time stamp; try again",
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
  [/pending SIGTRAP/, "a thread has a pending SIGTRAP; try again when it has handled that"],
  [
    /find a session leader/,
    "a process is in another session than its parent, and no ancestor is in that one",
  ],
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
  [
    /Too many levels of symbolic links/,
    "a mount or an open file is reached through symbolic links, which are not followed",
  ],
  [/wrong aio/, "a process has an AIO ring that is too small for this host's number of possible CPUs"],
  [
    /has bad (size|mode|build-ID)/,
    "a file that a process has open has another size, mode or content on this host",
  ],
  [
    /Can't (open|stat) (file|path)/,
    "a file that a process has open is missing on this host, or may not be opened",
  ],
  [/Can't bind/, "the address of one of its sockets is taken or missing on this host"],
  [/Address family not supported/, "this host's kernel lacks a kind of socket that a process has"],
  [/In-flight connection/, "a process has not accepted a new connection yet; try again"],
];

/** For any other error, the file of CRIU's source that has logged it says roughly what it is about. */
const SUBJECTS: readonly (readonly [RegExp, string])[] = [
  [/^(sk-|sockets|net|soccr)/, "one of its sockets"],
  [/^tty/, "one of its terminals"],
  [/^(mount|filesystems|namespaces)/, "one of its mounts or namespaces"],
  [/^(file|fifo|pipes|event|signalfd|timerfd|pidfd|memfd)/, "one of its open files"],
  [/^(mem|shmem|page|uffd|vdso|aio)/, "a part of its memory"],
  [/^ipc/, "one of its System V objects"],
];

/** CRIU's log is deleted with the dump, so this much of it is copied into the agent's log. */
const KEPT_CHARACTERS = 2_000;

export interface Reason {
  readonly words: string;
  /** CRIU's own words, for the agent's log. */
  readonly cause?: Error;
}

/** The first error in CRIU's log is the reason. Later ones are only its consequences. Pure. */
export function reasonIn(log: string, otherwise = "no reason given"): Reason {
  const line = log.split("\n").find((text) => text.includes("Error (") && !text.includes(HARMLESS));
  if (line === undefined) return { words: otherwise };
  const source = /Error \(\S*?([\w-]+)\.[ch]:/.exec(line)?.[1] ?? "";
  const subject = SUBJECTS.find(([pattern]) => pattern.test(source))?.[1] ?? "one of its processes";
  const words = MEANINGS.find(([pattern]) => pattern.test(line))?.[1];
  return {
    words:
      words ??
      `it fails at ${subject}, for a reason that Godwit does not know; the agent's log has the details`,
    cause: new Error(line.slice(line.indexOf("Error (")), {
      cause: new Error(`the end of CRIU's log:\n${log.slice(-KEPT_CHARACTERS)}`),
    }),
  };
}

export function reasonOfFailure(imagesDir: string, run: "dump" | "restore", otherwise?: string): Reason {
  const [ofLibrary] = reported(imagesDir, "failed");
  return ofLibrary === undefined
    ? reasonIn(readText(`${imagesDir}/${run}.log`), otherwise)
    : { words: ofLibrary };
}
