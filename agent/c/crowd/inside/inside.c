/*
 * This code runs inside a container's tasks, with their own privileges. It has no C library, and leaves the extended registers
 * and the task's own memory alone. All signals are blocked but DONE_SIGNAL, and seccomp is suspended.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stddef.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "jobs.h"

_Static_assert(offsetof(struct job, blocked) == 216 && ENTRY_OFFSET == 128, "the instructions below have these numbers");

/* The code after the first syscall runs only if no tracer stops the task. It restores the signal mask and registers. */
__asm__(".section .text.start, \"ax\"\n"
        "done: syscall\n"
        "mov $14, %eax; mov $2, %edi; lea 216(%r9), %rsi; xor %edx, %edx; mov $8, %r10d; syscall\n"
        "mov %r9, %rsp\n"
        ".irp name, r15, r14, r13, r12, rbp, rbx, r11, r10, r9, r8, rax, rcx, rdx, rsi, rdi\n"
        "pop %\\name\n"
        ".endr\n"
        "lea 8(%rsp), %rsp; iretq\n"
        ".org 128\n"
        "call enter\n"
        ".text");

static inline long call_kernel(long number, long a, long b, long c, long d, long e, long f)
{
	register long r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
	__asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9) : "rcx", "r11", "memory");
	return number;
}

#define SIX(number, a, b, c, d, e, f, ...) call_kernel(number, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f))
/* The name is pasted before it can be expanded, because some system call names are also macros. */
#define SYS(name, ...) SIX(SYS_##name, ##__VA_ARGS__, 0, 0, 0, 0, 0, 0, 0)
#define TRY(call)                           \
	({                                  \
		const long result_ = (call); \
		if (result_ < 0)            \
			return result_;     \
		result_;                    \
	})

/* The tracer finds the result in r8, and in r9 the job, or the step of a new task. */
__attribute__((noreturn)) static void finish(long result, const void *what)
{
	const long process = SYS(getpid), thread = SYS(gettid);
	register long r8 __asm__("r8") = result, r9 __asm__("r9") = (long)what;
	__asm__ volatile("jmp done" : : "a"(SYS_tgkill), "D"(process), "S"(thread), "d"(DONE_SIGNAL), "r"(r8), "r"(r9) : "memory");
	__builtin_unreachable();
}

/* --- on the source --- */

static long probe_thread(struct thread_settings *own)
{
	own->id = (int32_t)SYS(gettid);
	TRY(SYS(prctl, PR_GET_PDEATHSIG, &own->death_signal));
	TRY(SYS(prctl, PR_GET_TID_ADDRESS, &own->cleared_id));
	TRY(SYS(prctl, PR_GET_NAME, own->name));
	TRY(SYS(get_robust_list, 0, &own->robust_list, &own->robust_bytes));
	return SYS(sigaltstack, NULL, &own->signal_stack);
}

/* Pending signals are not restored in a sibling. So a timer that has fired since the survey is set to fire again at once. */
static long probe_timer(int which, struct itimerval *timer)
{
	const int signal = which == ITIMER_REAL ? SIGALRM : which == ITIMER_VIRTUAL ? SIGVTALRM : SIGPROF;
	uint64_t pending = 0;
	TRY(SYS(getitimer, which, timer));
	TRY(SYS(rt_sigpending, &pending, sizeof(pending)));
	if ((pending >> (signal - 1) & 1) != 0 || (!timerisset(&timer->it_value) && timerisset(&timer->it_interval) && which == ITIMER_REAL))
		timer->it_value = (struct timeval){ 0, 1 };
	return 0;
}

#define GET_REGISTER_PERMISSION 0x1022

static long probe_process(struct process_probe *probe)
{
	struct process_settings *own = &probe->settings;
	for (int signal = 1; signal <= 64; signal += 1)
		TRY(SYS(rt_sigaction, signal, NULL, own->signal_actions[signal - 1], 8));
	for (int limit = 0; limit < RLIM_NLIMITS; limit += 1)
		TRY(SYS(getrlimit, limit, &own->limits[limit]));
	for (int timer = 0; timer < 3; timer += 1)
		TRY(probe_timer(timer, &probe->timers[timer]));
	SYS(arch_prctl, GET_REGISTER_PERMISSION, &own->allowed_registers);
	for (int at = 0; at < probe->count; at += 1)
		probe->descriptors[at] = (int32_t)TRY(SYS(fcntl, probe->descriptors[at], F_GETFD));
	own->is_dumpable = TRY(SYS(prctl, PR_GET_DUMPABLE));
	own->has_no_huge_pages = TRY(SYS(prctl, PR_GET_THP_DISABLE));
	TRY(SYS(prctl, PR_GET_CHILD_SUBREAPER, &probe->is_subreaper));
	probe->heap_end = (uint64_t)SYS(brk);
	return probe_thread(&probe->thread);
}

/* Uses faccessat2, because opening and closing a file would release the process's POSIX locks on it. */
static long try_paths(struct path_trial *trial)
{
	for (struct step *step = trial->steps; (char *)step < (char *)trial->steps + trial->bytes; step = (void *)after(step)) {
		const int access = (step->mode == O_WRONLY ? 0 : R_OK) | (step->mode == O_RDONLY ? 0 : W_OK);
		step->value = SYS(faccessat2, AT_FDCWD, step + 1, access, AT_EACCESS) == 0;
	}
	return 0;
}

/* --- on the target --- */

struct maker {
	const struct making *job;
	char *stack;
	struct rlimit open_files;
	/* This is the process's own answer to PR_GET_THP_DISABLE: bit 0 is the setting, and the others are its flags. */
	long has_no_huge_pages;
	/* No step uses a descriptor number of `spare` or above. */
	int spare, channel;
	int last_id;
	/* These descriptors have come from the porter: connections, and then files of pages. */
	int received[2 * MAX_PASSED], count, connections, placed;
};

static long move_aside(const struct maker *maker, int descriptor)
{
	const long moved = SYS(fcntl, descriptor, F_DUPFD, maker->spare);
	SYS(close, descriptor);
	return moved;
}

static void close_received(struct maker *maker)
{
	while (maker->count > 0)
		SYS(close, maker->received[--maker->count]);
	maker->connections = maker->placed = 0;
}

static long ask_porter(struct maker *maker, struct request request)
{
	struct {
		struct cmsghdr head;
		int descriptors[2 * MAX_PASSED];
	} passed;
	int error = EPIPE;
	struct iovec answer = { &error, sizeof(error) };
	struct msghdr message = { NULL, 0, &answer, 1, &passed, sizeof(passed), 0 };
	close_received(maker);
	TRY(SYS(write, maker->channel, &request, sizeof(request)));
	TRY(SYS(recvmsg, maker->channel, &message));
	if (error != 0 || (message.msg_flags & MSG_CTRUNC) != 0)
		return error != 0 ? -error : -EMFILE;
	const int count = message.msg_controllen == 0 ? 0 : (int)((passed.head.cmsg_len - sizeof(passed.head)) / sizeof(int));
	for (; maker->count < count; maker->count += 1)
		maker->received[maker->count] = (int)TRY(move_aside(maker, passed.descriptors[maker->count]));
	maker->connections = request.connections;
	return count < request.connections ? -EPROTO : 0;
}

static long place_connection(struct maker *maker, const struct step *step)
{
	if (maker->placed == maker->connections)
		TRY(ask_porter(maker, (struct request){ 0, step->value - 1 < MAX_PASSED ? (int)step->value : MAX_PASSED, 0 }));
	return SYS(dup3, maker->received[maker->placed++], step->number, step->flags & O_CLOEXEC);
}

static long place(long descriptor, const struct step *step)
{
	if (TRY(descriptor) == step->number)
		return SYS(fcntl, descriptor, F_SETFD, step->flags & O_CLOEXEC ? FD_CLOEXEC : 0);
	TRY(SYS(dup3, descriptor, step->number, step->flags & O_CLOEXEC));
	return SYS(close, descriptor);
}

static long open_path(const struct step *step)
{
	return SYS(open, step + 1, (step->mode & ~(O_CREAT | O_TRUNC)) | O_NOCTTY);
}

static long map(const struct step *step)
{
	const long file = step->flags & MAP_ANONYMOUS ? -1 : TRY(open_path(step));
	const long address = SYS(mmap, step->start, step->length, step->number, step->flags | MAP_FIXED, file, step->value);
	SYS(close, file);
	return address;
}

static long read_pages(const struct maker *maker, const struct step *step)
{
	if (step->number >= maker->count - maker->connections)
		return -EBADF;
	const int file = maker->received[maker->connections + step->number];
	const long bytes = TRY(SYS(pread64, file, step->start, step->length, step->value));
	return (uint64_t)bytes == step->length ? 0 : -EIO;
}

static long become(const struct thread *thread)
{
	const struct thread_settings *own = &thread->settings;
	if (SYS(gettid) != own->id)
		return -EEXIST;
	SYS(set_tid_address, own->cleared_id);
	TRY(SYS(set_robust_list, own->robust_list, own->robust_bytes));
	TRY(SYS(sigaltstack, &own->signal_stack));
	TRY(SYS(prctl, PR_SET_NAME, own->name));
	if (own->death_signal != 0)
		TRY(SYS(prctl, PR_SET_PDEATHSIG, own->death_signal));
	return thread->rseq.address == 0 ? 0 : SYS(rseq, thread->rseq.address, thread->rseq.bytes, 0, thread->rseq.signature);
}

__attribute__((used, noreturn)) static void begin_thread(const struct step *step)
{
	const long result = become((const void *)(step + 1));
	finish(result < 0 ? FAILURE(step->kind, -result) : 0, step);
}

/* The process may not choose a thread id. It gets the next free one, which the porter sets through ns_last_pid. */
static long start_thread(struct maker *maker, const struct step *step)
{
	const int id = ((const struct thread *)(step + 1))->settings.id;
	if (id != maker->last_id + 1)
		TRY(ask_porter(maker, (struct request){ id, 0, 0 }));
	maker->last_id = id;
	long result = SYS_clone;
	const long flags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM | CLONE_PTRACE;
	__asm__ volatile("syscall; test %%rax, %%rax; jnz 1f; mov %%rbx, %%rdi; call begin_thread; 1:"
	                 : "+a"(result)
	                 : "D"(flags), "S"(maker->stack += THREAD_STACK_BYTES), "b"(step)
	                 : "rcx", "r11", "memory");
	return result;
}

/* Returns 0 in the sibling, with rseq unregistered so that the kernel does not write to memory that will change. */
static long fork_sibling(struct maker *maker, const struct step *step)
{
	const struct rseq_place *rseq = &maker->job->rseq;
	TRY(ask_porter(maker, (struct request){ step->number, (int)step->value, 1 }));
	maker->last_id = step->number;
	const long pid = SYS(clone, CLONE_PARENT | CLONE_PTRACE | SIGCHLD);
	return pid != 0 || rseq->address == 0 ? pid : SYS(rseq, rseq->address, rseq->bytes, 1, rseq->signature);
}

static long tidy(struct maker *maker)
{
	close_received(maker);
	SYS(close, maker->channel);
	TRY(SYS(prctl, PR_SET_THP_DISABLE, maker->has_no_huge_pages & 1, maker->has_no_huge_pages & ~1));
	return SYS(setrlimit, RLIMIT_NOFILE, &maker->open_files);
}

/* Runs one step, in a sibling or in the process itself. */
static long take(struct maker *maker, const struct step *step)
{
	switch (step->kind) {
	case STEP_PLACE:
		return place_connection(maker, step);
	case STEP_WATCH:
		return SYS(epoll_ctl, step->start, EPOLL_CTL_ADD, step->number,
		           (&(struct epoll_event){ (uint32_t)step->flags, { .u64 = step->value } }));
	case STEP_THREAD:
		return start_thread(maker, step);
	case STEP_LEAD:
		return step->flags ? SYS(setsid) : SYS(setpgid);
	case STEP_BREAK:
		return (uint64_t)SYS(brk, step->value) == step->value ? 0 : -ENOMEM;
	case STEP_UNMAP:
		return SYS(munmap, step->start, step->length);
	case STEP_GROW:
		(void)*(volatile const char *)step->start;
		return 0;
	case STEP_MAP:
		return map(step);
	case STEP_DROP:
		return SYS(madvise, step->start, step->length, MADV_DONTNEED);
	case STEP_PROTECT:
		return SYS(mprotect, step->start, step->length, step->number);
	case STEP_ADVISE:
		return SYS(madvise, step->start, step->length, step->number);
	case STEP_READ:
		return read_pages(maker, step);
	case STEP_CLOSE:
		return SYS(close, step->number);
	case STEP_MARK:
		return SYS(fcntl, step->number, F_SETFD, step->flags);
	case STEP_OPEN:
		TRY(place(open_path(step), step));
		return step->value == 0 ? 0 : SYS(lseek, step->number, step->value, SEEK_SET);
	case STEP_EPOLL:
		return place(SYS(epoll_create1), step);
	case STEP_SIGNALFD:
		return place(SYS(signalfd4, -1, &step->value, 8, step->mode & O_NONBLOCK), step);
	case STEP_TIMER:
		return SYS(setitimer, step->number, step + 1);
	case STEP_BECOME:
		TRY(tidy(maker));
		begin_thread(step);
	default:
		return -EINVAL;
	}
}

static long prepare(struct maker *maker, const struct making *job)
{
	maker->job = job;
	maker->stack = (char *)(((uintptr_t)job->steps + job->bytes + 15) & ~15UL);
	maker->spare = (int)job->steps->value + 1;
	maker->last_id = -1;
	maker->count = maker->connections = maker->placed = 0;
	TRY(SYS(getrlimit, RLIMIT_NOFILE, &maker->open_files));
	TRY(SYS(setrlimit, RLIMIT_NOFILE, (&(struct rlimit){ maker->open_files.rlim_max, maker->open_files.rlim_max })));
	/* A sibling gets the pages that it had, and no huge page around each of them. */
	maker->has_no_huge_pages = TRY(SYS(prctl, PR_GET_THP_DISABLE));
	TRY(SYS(prctl, PR_SET_THP_DISABLE, 1));
	SYS(close, job->channel[1]);
	return maker->channel = (int)move_aside(maker, job->channel[0]);
}

static long make_crowd(const struct making *job)
{
	struct maker maker;
	const struct step *step = job->steps, *end = (const void *)((const char *)step + job->bytes);
	long result = prepare(&maker, job);
	while (result >= 0 && after(step) < end) {
		step = after(step);
		result = step->kind == STEP_SIBLING ? fork_sibling(&maker, step) : take(&maker, step);
		if (step->kind == STEP_SIBLING && result > 0)
			while (step->kind != STEP_BECOME)
				step = after(step);
	}
	if (result >= 0)
		result = tidy(&maker);
	return result < 0 ? FAILURE(step->kind, -result) : 0;
}

__attribute__((used, noreturn)) static void enter(struct job *job)
{
	long result = -EINVAL;
	if (job->work == PROBE)
		result = probe_process((void *)job);
	else if (job->work == TRY_PATHS)
		result = try_paths((void *)job);
	else if (job->work == OPEN_CHANNEL)
		result = SYS(socketpair, AF_UNIX, SOCK_SEQPACKET, 0, ((struct making *)job)->channel);
	else if (job->work == MAKE_CROWD)
		result = make_crowd((void *)job);
	finish(result < 0 ? FAILURE(0, -result) : result, job);
}
