/* These kinds hold a task's signals, registers, limits and relatives, and the measures with which it has confined itself. */
#include "holder.h"

#include <linux/filter.h>
#include <linux/membarrier.h>
#include <linux/seccomp.h>
#include <sys/resource.h>
#include <sys/signalfd.h>

KIND(pending_signals)
{
	const sigset_t signals = block_signal(SIGRTMIN + 1);
	const int queue = signalfd(-1, &signals, SFD_NONBLOCK), of_thread = (int)below(40), all = of_thread + (int)below(40);
	struct signalfd_siginfo about;
	for (int at = 0; at < all; at += 1)
		MUST((at < of_thread ? pthread_sigqueue(pthread_self(), SIGRTMIN + 1, (union sigval){ at })
		                     : sigqueue(getpid(), SIGRTMIN + 1, (union sigval){ at })) == 0);
	hold();
	for (int at = 0; at < all; at += 1)
		MUST(read(queue, &about, sizeof(about)) > 0 && about.ssi_int == at && (pid_t)about.ssi_pid == getpid());
	MUST(read(queue, &about, sizeof(about)) < 0 && "no signal comes twice");
}

static void hold_in_handler(int signal)
{
	stack_t stack;
	sigset_t blocked;
	hold();
	MUST(sigaltstack(NULL, &stack) == 0 && stack.ss_flags == SS_ONSTACK);
	MUST(pthread_sigmask(SIG_BLOCK, NULL, &blocked) == 0 && sigismember(&blocked, signal));
}

KIND(handlers)
{
	struct sigaction action = { .sa_handler = hold_in_handler, .sa_flags = SA_ONSTACK | SA_RESTART };
	sigaddset(&action.sa_mask, SIGWINCH);
	MUST(sigaltstack(&(stack_t){ malloc(32 * PAGE), 0, 32 * PAGE }, NULL) == 0);
	MUST(sigaction(SIGUSR2, &action, NULL) == 0 && raise(SIGUSR2) == 0 && sigaction(SIGUSR2, NULL, &action) == 0);
	MUST(action.sa_handler == hold_in_handler && action.sa_flags & SA_RESTART && sigismember(&action.sa_mask, SIGWINCH));
}

/* No C code runs between loading and storing the registers. The controls select another way to round. */
KIND(registers)
{
	enum { SET_GS = 0x1001, GET_GS = 0x1004 };
	const struct timespec rest = span_of(300 * MS);
	const long base = random();
	long found;
	needs(__builtin_cpu_supports("avx") && syscall(SYS_arch_prctl, SET_GS, base) == 0);
	while (goes_on()) {
		const long put[7] = { random(), random(), random(), random(), random(), 0x7f80, 0xf7f };
		long got[7] = { 0 }, call = SYS_nanosleep;
		__asm__ volatile("vmovdqu (%1), %%ymm13; fildq 32(%1); ldmxcsr 40(%1); fldcw 48(%1); syscall\n"
		                 "vmovdqu %%ymm13, (%2); fistpq 32(%2); stmxcsr 40(%2); fnstcw 48(%2)"
		                 : "+&a"(call)
		                 : "r"(put), "r"(got), "D"(&rest), "S"(0L)
		                 : "rcx", "r11", "xmm13", "memory");
		MUST(memcmp(put, got, sizeof(put)) == 0);
	}
	MUST(syscall(SYS_arch_prctl, GET_GS, &found) == 0 && found == base);
}

struct settings {
	long nice, policy, io_priority, slack, is_dumpable, keeps_capabilities, has_no_huge_pages;
	int is_reaper, death_signal;
	char name[16], folder[64];
	struct rlimit limits[RLIM_NLIMITS];
	cpu_set_t cpus;
};

static struct settings own_settings(void)
{
	struct settings own = { getpriority(PRIO_PROCESS, 0),
		                    sched_getscheduler(0),
		                    syscall(SYS_ioprio_get, 1, 0),
		                    prctl(PR_GET_TIMERSLACK),
		                    prctl(PR_GET_DUMPABLE),
		                    prctl(PR_GET_KEEPCAPS),
		                    .has_no_huge_pages = prctl(PR_GET_THP_DISABLE, 0, 0, 0, 0) };
	MUST(prctl(PR_GET_CHILD_SUBREAPER, &own.is_reaper) == 0 && prctl(PR_GET_PDEATHSIG, &own.death_signal) == 0);
	MUST(prctl(PR_GET_NAME, own.name) == 0 && getcwd(own.folder, sizeof(own.folder)) != NULL);
	MUST(sched_getaffinity(0, sizeof(own.cpus), &own.cpus) == 0);
	for (int at = 0; at < RLIM_NLIMITS; at += 1)
		MUST(getrlimit(at, &own.limits[at]) == 0);
	return own;
}

#define MAYBE(call) MUST(below(3) != 0 || (call) == 0)
#define SAME(field) MUST(memcmp(&before.field, &after.field, sizeof(before.field)) == 0 && #field)

KIND(settings)
{
	cpu_set_t one = { 0 };
	CPU_SET(sched_getcpu(), &one);
	MAYBE(sched_setaffinity(0, sizeof(one), &one));
	MAYBE(setpriority(PRIO_PROCESS, 0, (int)below(6)));
	MAYBE(sched_setscheduler(0, (below(2) ? SCHED_BATCH : SCHED_OTHER) | (below(2) ? SCHED_RESET_ON_FORK : 0), &(struct sched_param){ 0 }));
	MAYBE(syscall(SYS_ioprio_set, 1, 0, 2 << 13 | below(8)));
	MAYBE(setrlimit(RLIMIT_NOFILE, &(struct rlimit){ 100 + below(100), 300 }));
	MAYBE(setrlimit(RLIMIT_FSIZE, &(struct rlimit){ below(100), 1 << 20 }));
	MAYBE(prctl(PR_SET_TIMERSLACK, 1 + below(MS)));
	MAYBE(prctl(PR_SET_DUMPABLE, 0));
	MAYBE(prctl(PR_SET_KEEPCAPS, 1));
	MAYBE(prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0));
	MAYBE(prctl(PR_SET_CHILD_SUBREAPER, 1));
	MAYBE(prctl(PR_SET_PDEATHSIG, SIGURG));
	MAYBE(prctl(PR_SET_NAME, "a (name) \\ ä"));
	MAYBE(chdir("/dev/shm"));
	const struct settings before = own_settings();
	hold();
	const struct settings after = own_settings();
	SAME(nice), SAME(policy), SAME(io_priority), SAME(slack), SAME(is_dumpable), SAME(keeps_capabilities), SAME(has_no_huge_pages);
	SAME(is_reaper), SAME(death_signal), SAME(name), SAME(folder), SAME(limits), SAME(cpus);
}

KIND(filters)
{
	const int error = 1 + (int)below(100);
	struct sock_filter code[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, 0),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_sysinfo, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | error),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	MUST(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0);
	MUST(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, below(2) ? SECCOMP_FILTER_FLAG_TSYNC : 0, &(struct sock_fprog){ 4, code }) == 0);
	hold();
	MUST(syscall(SYS_sysinfo, map_page(MAP_PRIVATE, -1)) < 0 && errno == error && prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) == 1);
}

/* These calls are made directly, so they change only one thread. */
KIND(credentials)
{
	enum { MKNOD = 27, NO_ROOT_LOCKED = 3 };
	uid_t ids[3];
	gid_t group = 700 + below(100), found;
	needs(getuid() == 0);
	MUST(prctl(PR_CAPBSET_DROP, MKNOD) == 0 && prctl(PR_SET_SECUREBITS, NO_ROOT_LOCKED) == 0 && chroot("/dev") == 0);
	MUST(syscall(SYS_setgroups, 1, &group) == 0 && syscall(SYS_setresgid, 4, 5, 6) == 0 && syscall(SYS_setresuid, 1, 2, 3) == 0);
	MUST(syscall(SYS_setfsuid, 3) == 2);
	hold();
	MUST(getresuid(ids, ids + 1, ids + 2) == 0 && ids[0] == 1 && ids[1] == 2 && ids[2] == 3 && syscall(SYS_setfsuid, -1) == 3);
	MUST(getgroups(1, &found) == 1 && found == group && getegid() == 5 && access("/null", F_OK) == 0);
	MUST(prctl(PR_CAPBSET_READ, MKNOD) == 0 && prctl(PR_GET_SECUREBITS) == NO_ROOT_LOCKED);
}

KIND(relatives)
{
	const pid_t parent = getpid();
	MUST((below(2) ? setsid() : setpgid(0, 0)) >= 0);
	if (!in_child())
		return hold();
	MAYBE(setpgid(0, 0));
	const pid_t session = getsid(0), group = getpgrp();
	stand_by();
	MUST(getppid() == parent && getsid(0) == session && getpgrp() == group);
}

KIND(process_descriptors)
{
	siginfo_t about;
	needs(syscall(SYS_pidfd_open, getpid(), 0) >= 0);
	const pid_t child = fork();
	while (child == 0)
		pause();
	const int handle = (int)syscall(SYS_pidfd_open, child, 0);
	hold();
	MUST(syscall(SYS_pidfd_send_signal, handle, SIGKILL, NULL, 0) == 0);
	MUST(waitid(P_PIDFD, handle, &about, WEXITED) == 0 && about.si_pid == child);
}

KIND(barriers)
{
	needs(syscall(SYS_membarrier, MEMBARRIER_CMD_REGISTER_PRIVATE_EXPEDITED, 0, 0) == 0);
	hold();
	MUST(syscall(SYS_membarrier, MEMBARRIER_CMD_PRIVATE_EXPEDITED, 0, 0) == 0);
}

KIND(advice)
{
	char *locked = map_page(MAP_PRIVATE, -1), *wiped = strcpy(map_page(MAP_PRIVATE, -1), "secret"), *own = map_page(MAP_PRIVATE, -1);
	MUST(mlock(locked, PAGE) == 0 && madvise(wiped, PAGE, MADV_WIPEONFORK) == 0);
	MUST(madvise(own, PAGE, MADV_DONTFORK) == 0 && madvise(own, PAGE, MADV_DONTDUMP) == 0);
	hold();
	MUST(madvise(locked, PAGE, MADV_DONTNEED) < 0 && *wiped == 's');
	if (fork() == 0)
		MUST(*wiped == 0 && madvise(own, PAGE, MADV_NORMAL) < 0);
}
