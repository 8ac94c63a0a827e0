/**
 * All that Godwit changes in the way CRIU works. docs/reference/criu.md is made from these tables, and a test compares them
 * with the library that is built from agent/c/criu. Pure.
 */

export interface Change {
  /** The runs of CRIU in which the library enables this change. If absent, the agent decides. */
  readonly during?: "dump" | "restore" | "both";
  /** The functions that the library intercepts for this change. Through `write` it also sees CRIU's notifications. */
  readonly intercepts: string;
  /** The fault that this change corrects, or the cost that it avoids. */
  readonly answers: string;
  /** How each run proves that the change took effect. Present if safety depends on the change. */
  readonly proof?: string;
}

const BY_MOMENTS =
  "the library reports the moments at which it does this, and ends a restore in which it fails";

/** The self-test provokes each of these faults. If one needs special state, agent/c/holder has a kind of the same name. */
// prettier-ignore
export const CORRECTIONS = {
  "gate": { during: "restore", intercepts: "ptrace write", answers: "a restored container runs even if CRIU or the agent has died before the switch", proof: "the library reports that it is closed, and kills the tasks if CRIU has not bound them, or lets go early" },
  "tracking": { during: "dump", intercepts: "ioctl lseek64 open64 pread64 read recv rename unlink write", answers: "CRIU sends the memory again that the agent has sent" },
  "filled-segments": { during: "restore", intercepts: "memfd_create openat64 shmget", answers: "CRIU makes shared memory anew that the agent has filled", proof: "the kernel refuses the names and flags that such segments have in the dump" },
  "user-namespace": { during: "both", intercepts: "openat64 readlinkat syscall", answers: "CRIU makes a user namespace with the dump's ids, from which it cannot enter the prepared network; it cannot dump a restored first process that has changed its user; a restore fails if one process needs the /proc folder of another while that is not root", proof: "the agent compares the namespace of the first process" },
  "cgroup-namespace": { during: "restore", intercepts: "syscall", answers: "the container sees the host's cgroups", proof: "the library reports that it has forked the first process" },
  "no-cgroups": { during: "dump", intercepts: "openat64", answers: "CRIU dumps cgroups that it is told to leave alone, and then cannot restore threads" },
  "pressure": { during: "restore", intercepts: "openat64", answers: "a program that waits for memory pressure spins" },
  "limits": { during: "dump", intercepts: "syscall", answers: "without CAP_SYS_RESOURCE, CRIU cannot read the limits of another user's process" },
  "shared-code": { during: "dump", intercepts: "ptrace", answers: "CRIU cannot put its instruction into a process whose first code is shared" },
  "guarded-code": { during: "dump", intercepts: "openat64", answers: "CRIU kills a process by touching a guard page in its code" },
  "reservations": { during: "restore", intercepts: "mmap64 protobuf_c_message_unpack", answers: "a mapping that is larger than the machine's memory cannot be restored; nor, by 4.3, an inaccessible one with MAP_NORESERVE and content" },
  "small-pages": { during: "restore", intercepts: "openat64", answers: "each restored page brings 2 MiB of zeros with it", proof: BY_MOMENTS },
  "inherited-pages": { during: "restore", intercepts: "memcmp openat64 pread64 socket", answers: "a child loses its own copy of a file's page if the two are equal", proof: "each page that CRIU reads for a comparison must pass through memcmp" },
  "protections": { during: "dump", intercepts: "openat64 write", answers: "protection keys and seals of memory are lost", proof: BY_MOMENTS },
  "dev-tty": { during: "dump", intercepts: "fstat64 readlink", answers: "CRIU refuses a descriptor of /dev/tty" },
  "terminals": { during: "restore", intercepts: "openat64 setsid", answers: "only the leader of a session gets its controlling terminal back" },
  "terminal-queues": { during: "both", intercepts: "openat64 read write", answers: "a terminal's unread data is processed twice, or lost" },
  "other-names": { during: "dump", intercepts: "readlink", answers: "a file on shared storage whose name was removed gets a link that does not last" },
  "nameless-files": { during: "restore", intercepts: "openat64", answers: "a file of O_TMPFILE can no longer be given a name" },
  "signalling-files": { during: "restore", intercepts: "openat64", answers: "a named pipe with O_ASYNC sends no more signals" },
  "locks": { during: "restore", intercepts: "write", answers: "POSIX locks on mapped files are lost", proof: BY_MOMENTS },
  "peer-users": { during: "restore", intercepts: "connect listen socket socketpair", answers: "the peer of each unix socket becomes root", proof: "the kernel refuses the types that such sockets have in the dump" },
  "empty-messages": { during: "dump", intercepts: "recvmsg", answers: "all that follows an empty message in a unix socket is lost; 4.3 also drops messages with the credentials of a sender that has ended" },
  "personalities": { during: "restore", intercepts: "socket", answers: "a process's personality is lost" },
  "exit-codes": { during: "restore", intercepts: "exit", answers: "an exit code that nobody has collected loses its highest bit" },
  "early-ends": { during: "restore", intercepts: "ptrace", answers: "CRIU kills the container if a process ends before all threads are released" },
  "calls": { during: "dump", intercepts: "ptrace write", answers: "timed waits end early, a signal during the freeze ends no wait, and a connect that is answered in the freeze fails" },
  "sequences": { during: "dump", intercepts: "write", answers: "a restartable sequence goes on after its thread was asked for its attributes", proof: BY_MOMENTS },
  "due-timers": { during: "dump", intercepts: "write", answers: "a timer that fires during the dump is lost" },
  "thread-timers": { during: "dump", intercepts: "openat64", answers: "a timer that signals the main thread is saved with a random thread id" },
  "attributes": { during: "dump", intercepts: "write", answers: "several settings of prctl, mlockall, an ignored SIGTRAP and the permission for AMX are lost", proof: BY_MOMENTS },
  "robust-lists": { during: "dump", intercepts: "write", answers: "a restore that is called off marks held mutexes in files as abandoned", proof: BY_MOMENTS },
  "removed-segments": { during: "restore", intercepts: "write", answers: "a System V segment that was removed never ends" },
  "semaphores": { during: "restore", intercepts: "write", answers: "what SEM_UNDO would undo is lost", proof: BY_MOMENTS },
} as const satisfies Record<string, Change>;

/** These make a move faster and change nothing else. An operator can turn each of them off. */
// prettier-ignore
export const SHORTCUT_TABLE = {
  "smaps": { during: "dump", intercepts: "fstatat64 ioctl openat64", answers: "the kernel counts every page to show the flags of mappings; BPF lists them instead" },
  "epoll": { during: "dump", intercepts: "syscall", answers: "the kernel searches all files that an instance watches for each of them" },
  "waits": { during: "both", intercepts: "ptrace wait4", answers: "the kernel searches all threads for the one that has stopped" },
  "answers": { during: "dump", intercepts: "recv send write", answers: "CRIU waits for the agent at each process, and names its pages one run at a time" },
  "scan": { during: "dump", intercepts: "ioctl", answers: "CRIU lists all pages, although the agent has done so" },
  "conntrack": { during: "dump", intercepts: "recvmsg sendmsg", answers: "the kernel searches all tracked connections of the host" },
  "in-place": { during: "restore", intercepts: "openat64 protobuf_c_message_unpack", answers: "mappings without pages of their own are made elsewhere first, and then moved" },
  "archive": { intercepts: "close openat64", answers: "each thread and TCP connection has a file of its own in the dump" },
  "no-breakpoints": { intercepts: "", answers: "setting a hardware breakpoint takes longer than following a thread's system calls" },
  "threads": { intercepts: "openat64 ptrace readdir64 write", answers: "CRIU takes 0.4 ms for each thread; they join the crowd" },
  "stacks": { intercepts: "openat64", answers: "each stack and guard page of the crowd is a mapping; CRIU sees a row of them as one" },
  "siblings": { intercepts: "openat64 ptrace write", answers: "CRIU takes 7 ms for each process; those that differ little join the crowd" },
  "connections": { intercepts: "openat64 readdir64 write", answers: "CRIU takes 0.1 ms for each TCP connection; they join the crowd" },
  "inherited": { intercepts: "", answers: "a page that a process shares with the one before it is sent again" },
  "one-core": { intercepts: "", answers: "CRIU and a process wake each other slowly on two CPUs; from six processes on and without a crowd, they share one" },
  "late-segments": { intercepts: "", answers: "a wake waits for all anonymous shared memory; the pager fills it in instead" },
} as const satisfies Record<string, Change>;

export type Correction = keyof typeof CORRECTIONS;
export type Shortcut = keyof typeof SHORTCUT_TABLE;
export type ChangeName = Correction | Shortcut;

export const CHANGES: Readonly<Record<ChangeName, Change>> = { ...CORRECTIONS, ...SHORTCUT_TABLE };
export const SHORTCUTS = Object.keys(SHORTCUT_TABLE) as Shortcut[];
/** The kinds of crowd, which Godwit moves instead of CRIU (agent/c/crowd). */
export const CROWD_KINDS = ["threads", "stacks", "siblings", "connections"] as const;

export const changesIn = (run: "dump" | "restore", without: readonly ChangeName[] = []): ChangeName[] =>
  (Object.keys(CHANGES) as ChangeName[]).filter(
    (name) => [run, "both"].includes(CHANGES[name].during ?? "") && !without.includes(name),
  );
