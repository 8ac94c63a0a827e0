/**
 * This table says what becomes of the state that each system call and each option of prctl leaves behind.
 * system-calls.test.ts checks it against the kernel's headers, the sandbox, the two random programs and the list of changes. Pure.
 */

export interface Row {
  readonly state: string;
  readonly calls: string;
  /** The kinds of the holder, or the operations of the other random program, that show it to be kept. */
  readonly kept?: string;
  /** Each key names a kind "refused-…" of the holder, and its refusal must have these words. */
  readonly refused?: Readonly<Record<string, string>>;
  /** Words from the entries of agent/migration/verify/state/exceptions.ts that announce a change. */
  readonly changed?: readonly string[];
}

// prettier-ignore
export const ROWS: readonly Row[] = [
  { state: "mappings and their content", calls: "mmap munmap mremap mprotect brk remap_file_pages", kept: "mmap munmap remap-move mprotect brk reservations shared-code inherited-pages", changed: ["small pages"] },
  { state: "advice and locks on memory", calls: "madvise process_madvise mlock mlock2 munlock mlockall munlockall", kept: "advice guard attributes", changed: ["locked on first use"] },
  { state: "protection keys and seals of memory", calls: "pkey_alloc pkey_free pkey_mprotect mseal", kept: "protections" },
  { state: "NUMA policies", calls: "mbind set_mempolicy set_mempolicy_home_node migrate_pages", changed: ["NUMA policies"] },
  { state: "secret memory", calls: "memfd_secret", refused: { secret: "secret memory" } },
  { state: "names of mappings", calls: "PR_SET_VMA", changed: ["PR_SET_VMA"] },
  { state: "files in memory, and their seals", calls: "memfd_create", kept: "memfd seals" },
  { state: "content of files", calls: "write writev pwrite64 pwritev pwritev2 sendfile copy_file_range truncate ftruncate fallocate", kept: "file-write truncate hole" },
  { state: "names and attributes of files", kept: "rename open-files nameless-files", changed: ["inode numbers", "O_TMPFILE"],
    calls: "mkdir mkdirat rmdir mknod mknodat link linkat symlink symlinkat unlink unlinkat rename renameat renameat2 chmod fchmod fchmodat fchmodat2 chown fchown lchown fchownat utime utimes futimesat utimensat setxattr lsetxattr fsetxattr setxattrat removexattr lremovexattr fremovexattr removexattrat file_setattr" },
  { state: "descriptors, their flags and offsets", calls: "open openat openat2 creat close close_range dup dup2 dup3 pidfd_getfd read readv preadv2 lseek fadvise64", kept: "open-files", changed: ["posix_fadvise"] },
  { state: "locks, leases and receivers of signals", calls: "fcntl flock", kept: "locks contended-locks leases signalling-files", changed: ["dnotify", "si_fd"] },
  { state: "positions in folders", calls: "getdents getdents64", kept: "folders", refused: { folder: "a part of the folder" }, changed: ["telldir"] },
  { state: "terminals", calls: "ioctl vhangup", kept: "terminals terminal-queues dev-tty", changed: ["/dev/tty"] },
  { state: "pipes", calls: "pipe pipe2 splice tee vmsplice", kept: "pipes vmsplice", refused: { packets: "packet mode" } },
  { state: "asynchronous I/O", calls: "io_setup io_destroy io_submit io_cancel", kept: "aio-read aio-write aio-reap" },
  { state: "counters and epoll", calls: "eventfd eventfd2 epoll_create epoll_create1 epoll_ctl", kept: "events", refused: { counter: "EFD_SEMAPHORE" }, changed: ["edge-triggered"] },
  { state: "watches of files", calls: "inotify_init inotify_init1 inotify_add_watch inotify_rm_watch fanotify_init fanotify_mark", kept: "watches", refused: { fanotify: "fanotify" }, changed: ["unread inotify events"] },
  { state: "sockets, their options and owners", calls: "socket socketpair bind listen connect accept accept4 shutdown setsockopt", kept: "connections datagrams named-sockets peer-users", changed: ["SO_REUSEPORT", "SO_PEERCRED", "TCP_MD5SIG"] },
  { state: "queues of sockets", calls: "sendto sendmsg sendmmsg recvfrom recvmsg recvmmsg", kept: "connections sent-descriptors empty-messages", refused: { sender: "unread datagrams" }, changed: ["Ping, raw and packet sockets"] },
  { state: "System V objects", calls: "shmget shmat shmdt shmctl semget semctl semop semtimedop msgget msgsnd msgrcv msgctl", kept: "system-v semaphores removed-segments", changed: ["when and by whom"] },
  { state: "POSIX message queues", calls: "mq_open mq_unlink mq_timedsend mq_timedreceive mq_notify mq_getsetattr", refused: { queue: "message queue" } },
  { state: "processes, threads and sessions", calls: "clone fork vfork execve execveat exit exit_group wait4 waitid set_tid_address setsid setpgid pidfd_open", kept: "relatives no-cgroups exit-codes process-descriptors", changed: ["CPU times", "exit signal"] },
  { state: "tracing", calls: "ptrace PR_SET_PTRACER", refused: { tracing: "being debugged" }, changed: ["PR_SET_PTRACER"] },
  { state: "signals", calls: "rt_sigaction rt_sigprocmask rt_sigreturn sigaltstack kill tkill tgkill rt_sigqueueinfo rt_tgsigqueueinfo pidfd_send_signal signalfd signalfd4", kept: "handlers pending-signals" },
  { state: "timers", calls: "alarm setitimer timer_create timer_settime timer_delete timerfd_create timerfd_settime", kept: "due-timers thread-timers long-timers timer-descriptors", changed: ["time of day"] },
  { state: "waits", calls: "nanosleep clock_nanosleep poll ppoll select pselect6 pause rt_sigsuspend restart_syscall futex futex_wait futex_waitv futex_requeue", kept: "calls timed-waits alarms-end-waits inheriting-mutexes" },
  { state: "waits that the kernel never resumes", calls: "epoll_wait epoll_pwait epoll_pwait2 rt_sigtimedwait io_getevents io_pgetevents", changed: ["EINTR"] },
  { state: "robust mutexes, restartable sequences and barriers", calls: "set_robust_list rseq membarrier", kept: "robust-lists sequences barriers" },
  { state: "registers and segments", calls: "arch_prctl set_thread_area modify_ldt", kept: "registers attributes", refused: { segments: "modify_ldt" }, changed: ["ARCH_SET_CPUID"] },
  { state: "users, capabilities and the root folder", calls: "setuid setgid setreuid setregid setresuid setresgid setfsuid setfsgid setgroups capset chroot PR_CAPBSET_DROP PR_CAP_AMBIENT PR_SET_SECUREBITS", kept: "credentials" },
  { state: "limits, scheduling and other settings", kept: "settings personalities", changed: ["bound to CPUs"],
    calls: "setrlimit prlimit64 setpriority ioprio_set sched_setparam sched_setscheduler sched_setattr sched_setaffinity chdir fchdir umask personality PR_SET_PDEATHSIG PR_SET_DUMPABLE PR_SET_KEEPCAPS PR_SET_NAME PR_SET_TIMERSLACK PR_SET_CHILD_SUBREAPER PR_SET_THP_DISABLE PR_SET_MM" },
  { state: "seccomp", calls: "seccomp PR_SET_SECCOMP PR_SET_NO_NEW_PRIVS", kept: "filters", refused: { listener: "seccomp" } },
  { state: "other hardening", calls: "PR_SET_MDWE PR_SET_TSC PR_SET_SPECULATION_CTRL PR_SET_MEMORY_MERGE PR_MCE_KILL", kept: "attributes", changed: ["speculation"] },
  { state: "Landlock", calls: "landlock_create_ruleset landlock_add_rule landlock_restrict_self", refused: { landlock: "Landlock" } },
  { state: "labels of security modules", calls: "lsm_set_self_attr", changed: ["AppArmor"] },
  { state: "core scheduling", calls: "PR_SCHED_CORE", refused: { core: "PR_SCHED_CORE" } },
  { state: "interception of its own calls", calls: "PR_SET_SYSCALL_USER_DISPATCH", refused: { dispatch: "PR_SET_SYSCALL_USER_DISPATCH" } },
  { state: "shadow stacks", calls: "map_shadow_stack", refused: { shadow: "shadow stack" } },
  { state: "hints to the kernel", calls: "PR_SET_IO_FLUSHER PR_FUTEX_HASH", changed: ["PR_SET_IO_FLUSHER", "PR_FUTEX_HASH"] },
];

/** Besides those that the sandbox denies. They need a capability that containers lack, or do not exist on x86-64. */
export const UNAVAILABLE = `adjtimex syslog sethostname setdomainname open_tree_attr getpmsg putpmsg afs_syscall tuxcall security vserver
  epoll_ctl_old epoll_wait_old PR_SET_UNALIGN PR_SET_FPEMU PR_SET_FPEXC PR_SET_TIMING PR_SET_ENDIAN PR_SET_FP_MODE PR_SET_TAGGED_ADDR_CTRL
  PR_SET_SHADOW_STACK_STATUS PR_LOCK_SHADOW_STACK_STATUS`;
export const OF_OTHER_PROCESSORS = /^PR_(MPX|SVE|SME|PAC|RISCV|PPC)_/;

/** These only ask or wake, and so do the others with "get" or "stat" in their names. */
export const STATELESS = `pread64 preadv access faccessat faccessat2 readlink readlinkat listxattr llistxattr flistxattr listxattrat listmount
  sync syncfs fsync fdatasync msync sync_file_range readahead mincore uname sysinfo time times rt_sigpending sched_yield futex_wake
  process_mrelease lsm_list_modules uprobe uretprobe prctl PR_CAPBSET_READ PR_TASK_PERF_EVENTS_DISABLE PR_TASK_PERF_EVENTS_ENABLE`;
export const ASKS = /get|stat/i;

export const wordsOf = (text = ""): string[] => text.match(/\S+/g) ?? [];
export const REFUSALS = ROWS.flatMap(({ refused = {} }) => Object.entries(refused));
