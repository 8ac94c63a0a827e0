/* Kinds that provoke faults of CRIU with processes and threads. */
#include "holder.h"

#include <sys/personality.h>
#include <sys/rseq.h>

enum { SET_MDWE = 65, GET_MDWE, SET_MEMORY_MERGE, GET_MEMORY_MERGE, GET_REGISTERS = 0x1022, REQUEST_REGISTERS, TILES = 18 };

/* One-shot timers, each rearmed when its signal arrives. They are staggered, so that one is due at any moment of a dump. */
KIND(due_timers)
{
	enum { TIMERS = 150 };
	const int64_t gap = (is_self_test ? 1 : 3) * slowness * MS, round = TIMERS * gap;
	const sigset_t signals = block_signal(SIGRTMIN);
	timer_t timers[TIMERS];
	int64_t ends[TIMERS];
	for (int at = 0; at < TIMERS; at += 1) {
		ends[at] = clock_ns(CLOCK_MONOTONIC) + at * gap;
		MUST(timer_create(CLOCK_MONOTONIC, &(struct sigevent){ .sigev_value = { at }, .sigev_signo = SIGRTMIN }, &timers[at]) == 0);
		MUST(timer_settime(timers[at], TIMER_ABSTIME, &(struct itimerspec){ .it_value = span_of(ends[at]) }, NULL) == 0);
	}
	for (int left = TIMERS; left > 0;) {
		siginfo_t about;
		const struct timespec patience = span_of(round + 2000 * MS);
		MUST(TEMP_FAILURE_RETRY(sigtimedwait(&signals, &about, &patience)) > 0 && "each timer fires");
		const int64_t now = clock_ns(CLOCK_MONOTONIC), at = about.si_value.sival_int;
		MUST(now >= ends[at] && "none fires early or twice");
		ends[at] = goes_on() ? ends[at] + ((now - ends[at]) / round + 1) * round : INT64_MAX;
		left -= ends[at] == INT64_MAX;
		MUST(timer_settime(timers[at], TIMER_ABSTIME, &(struct itimerspec){ .it_value = span_of(ends[at]) }, NULL) == 0);
	}
}

KIND(thread_timers)
{
	const sigset_t signals = block_signal(SIGUSR2);
	struct sigevent event = { .sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGUSR2, ._sigev_un._tid = gettid() };
	timer_t timer;
	MUST(timer_create(CLOCK_MONOTONIC, &event, &timer) == 0);
	hold();
	MUST(timer_settime(timer, 0, &(struct itimerspec){ .it_value = { 0, 1 } }, NULL) == 0 && sigwaitinfo(&signals, NULL) > 0);
}

static void *end_wait(void *waiter)
{
	stand_by();
	for (;; usleep(10000))
		pthread_kill((pthread_t)waiter, SIGUSR1);
	return NULL;
}

KIND(calls)
{
	const struct timespec hour = { 3600, 0 };
	struct timespec left;
	interrupt_by(SIGUSR1);
	start_thread(end_wait, (void *)pthread_self());
	const int64_t began = clock_ns(CLOCK_MONOTONIC);
	goes_on();
	MUST(nanosleep(&hour, &left) < 0 && !goes_on() && "the sleep lasts");
	MUST((hour.tv_sec - left.tv_sec - 1) * 1000 * MS <= clock_ns(CLOCK_MONOTONIC) - began);
}

/* The rseq critical section spins while `rseq_cs` is set. Reaching its end means that an abort was lost. */
KIND(sequences)
{
	static struct rseq_cs sequence;
	struct rseq *area = (void *)((char *)__builtin_thread_pointer() + __rseq_offset);
	needs(__rseq_size > 0);
	interrupt_by(SIGUSR1);
	start_thread(end_wait, (void *)pthread_self());
	MUST(prctl(PR_MCE_KILL, PR_MCE_KILL_SET, PR_MCE_KILL_LATE, 0, 0) == 0 && nice(19) >= 0);
	for (int went_on = 0; goes_on(); MUST(!went_on))
		__asm__ volatile("lea 1f(%%rip), %%rax; mov %%rax, 8(%2); movq $2f-1f, 16(%2); lea 3f(%%rip), %%rax\n"
		                 "mov %%rax, 24(%2); mov %2, 8(%1)\n"
		                 "1: cmpq $0, 8(%1); jne 1b\n" /* An emulator is very slow at "pause". */
		                 "2: inc %0; jmp 3f; .long %c3; 3:"
		                 : "+&r"(went_on)
		                 : "r"(area), "r"(&sequence), "i"(RSEQ_SIG)
		                 : "rax", "memory");
}

struct attributes {
	long no_new_code, merges, store_bypass, branches, machine_checks, counter, registers, locks_new_memory, ignores_traps;
};

static struct attributes own_attributes(void)
{
	void *page = map_page(MAP_PRIVATE, -1);
	struct attributes own = { prctl(GET_MDWE, 0, 0, 0, 0),
		                      prctl(GET_MEMORY_MERGE, 0, 0, 0, 0),
		                      prctl(PR_GET_SPECULATION_CTRL, PR_SPEC_STORE_BYPASS, 0, 0, 0),
		                      prctl(PR_GET_SPECULATION_CTRL, PR_SPEC_INDIRECT_BRANCH, 0, 0, 0),
		                      prctl(PR_MCE_KILL_GET, 0, 0, 0, 0),
		                      .locks_new_memory = madvise(page, PAGE, MADV_DONTNEED) };
	struct sigaction trap;
	own.ignores_traps = sigaction(SIGTRAP, NULL, &trap) == 0 && trap.sa_handler == SIG_IGN;
	prctl(PR_GET_TSC, &own.counter);
	syscall(SYS_arch_prctl, GET_REGISTERS, &own.registers);
	return own;
}

/* A setting that this kernel or processor lacks fails here, and is the same afterwards. */
KIND(attributes)
{
#define MAYBE(call) ((void)((is_self_test || below(3) == 0) && (call)))
	MAYBE(prctl(SET_MDWE, 1, 0, 0, 0));
	MAYBE(prctl(SET_MEMORY_MERGE, 1, 0, 0, 0));
	MAYBE(prctl(PR_SET_SPECULATION_CTRL, PR_SPEC_STORE_BYPASS, PR_SPEC_FORCE_DISABLE, 0, 0));
	MAYBE(prctl(PR_SET_SPECULATION_CTRL, PR_SPEC_INDIRECT_BRANCH, PR_SPEC_DISABLE, 0, 0));
	MAYBE(prctl(PR_MCE_KILL, PR_MCE_KILL_SET, PR_MCE_KILL_EARLY, 0, 0));
	MAYBE(prctl(PR_SET_TSC, PR_TSC_SIGSEGV));
	MAYBE(syscall(SYS_arch_prctl, REQUEST_REGISTERS, TILES));
	MAYBE(mlockall(MCL_FUTURE));
	signal(SIGTRAP, SIG_IGN);
	const struct attributes before = own_attributes();
	hold();
	const struct attributes after = own_attributes();
	MUST(memcmp(&before, &after, sizeof(before)) == 0);
}

KIND(personalities)
{
	MUST(personality(UNAME26) >= 0);
	hold();
	MUST(personality(0xffffffff) == UNAME26);
}

KIND(exit_codes)
{
	const int code = 128 + (int)below(128);
	siginfo_t about;
	if (fork() == 0)
		_exit(code);
	MUST(waitid(P_ALL, 0, &about, WEXITED | WNOWAIT) == 0);
	hold();
	MUST(waitid(P_ALL, 0, &about, WEXITED) == 0 && about.si_status == code);
}

/* The self-test kills the process of this name when CRIU is about to release it. */
KIND(early_ends)
{
	needs(is_self_test);
	if (in_child())
		for (prctl(PR_SET_NAME, "ends early"), stand_by();;)
			pause();
	hold();
	MUST(wait(NULL) > 0);
}

static void *wait_for_end(void *unused)
{
	stand_by();
	return unused;
}

KIND(no_cgroups)
{
	const pthread_t thread = start_thread(wait_for_end, NULL);
	hold();
	MUST(pthread_join(thread, NULL) == 0);
}
