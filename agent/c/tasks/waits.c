#define _GNU_SOURCE
#include "waits.h"

#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <sys/syscall.h>

#include "clocks.h"

/* A system call argument below this is a clock id, and a larger one is an address. */
#define CLOCKS 16

/* These calls fail with EINTR at any stop. Only those without a timeout can be restarted: the remaining time is unknown. */
static int is_endless_wait(const struct user_regs_struct *registers)
{
	switch (registers->orig_rax) {
	case SYS_epoll_wait:
	case SYS_epoll_pwait:
		return (int)registers->r10 < 0;
	case SYS_epoll_pwait2:
	case SYS_semtimedop:
		return registers->r10 == 0;
	case SYS_rt_sigtimedwait:
		return registers->rdx == 0;
	default:
		return registers->orig_rax == SYS_semop;
	}
}

static int futex_command(const struct user_regs_struct *registers)
{
	return (int)registers->rsi & FUTEX_CMD_MASK;
}

/* A wait that was interrupted before goes on as restart_syscall(2). Its arguments and the kernel's record tell what it was. */
static long first_number(const struct user_regs_struct *registers, const struct hints *hints)
{
	if (registers->orig_rax != SYS_restart_syscall || hints == NULL)
		return (long)registers->orig_rax;
	/* For a sleep, this word holds the clock id, and bit 32 says whether the caller wants the remaining time. */
	const uint64_t clock = hints->wait_object & ~(1ULL << 32);
	if (clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME)
		return registers->rdi < CLOCKS ? SYS_clock_nanosleep : SYS_nanosleep;
	if (hints->wait_object != registers->rdi || (registers->rdi != 0 && registers->rdi < CLOCKS))
		return SYS_restart_syscall;
	const int is_futex = futex_command(registers) == FUTEX_WAIT || futex_command(registers) == FUTEX_WAIT_BITSET;
	return is_futex && hints->futex_value == (uint32_t)registers->rdx ? SYS_futex : SYS_poll;
}

/* Returns -1 for an unknown call, and for a sleep by CPU time. A relative CLOCK_REALTIME sleep uses the monotonic clock. */
static clockid_t clock_of(const struct user_regs_struct *registers)
{
	const uint64_t number = registers->orig_rax;
	const clockid_t clock = number == SYS_clock_nanosleep ? (clockid_t)registers->rdi : CLOCK_MONOTONIC;
	if (number != SYS_nanosleep && number != SYS_clock_nanosleep && number != SYS_poll &&
	    (number != SYS_futex || futex_command(registers) != FUTEX_WAIT))
		return -1;
	return clock == CLOCK_REALTIME ? CLOCK_MONOTONIC : clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME ? clock : -1;
}

/* All tasks of a container have the same clocks, and the offsets of these never change. */
static int64_t offset_of(pid_t tid, clockid_t clock, int64_t (*read)(pid_t, clockid_t))
{
	static __thread int64_t offsets[CLOCKS];
	static __thread char is_read[CLOCKS];
	if (!is_read[clock])
		offsets[clock] = read(tid, clock);
	is_read[clock] = 1;
	return offsets[clock];
}

static struct interrupted_call timed_wait(const struct tracee *tracee, const struct hints *hints)
{
	const long number = (long)tracee->registers.orig_rax;
	const clockid_t clock = clock_of(&tracee->registers);
	if (hints == NULL || clock < 0)
		return (struct interrupted_call){ SYS_restart_syscall, RESTART_BLOCK, 0 };
	const int64_t end = number == SYS_poll ? ns_of((struct timespec){ hints->poll_end_s, hints->poll_end_ns })
	                                       : (int64_t)(number == SYS_futex ? hints->futex_end : hints->sleep_end);
	return (struct interrupted_call){ number, RESTART_BLOCK, later_by(end, offset_of(tracee->tid, clock, clock_offset_ns)) };
}

struct interrupted_call settle_call(struct tracee *tracee, const struct hints *hints)
{
	struct user_regs_struct *registers = &tracee->registers;
	const struct user_regs_struct before = *registers;
	if (registers->rax == SYS_restart_syscall && is_syscall_at(tracee, registers->rip)) {
		/* The task stopped after the kernel had set up restart_syscall(2), but before it made that call. */
		registers->rip += SYSCALL_BYTES;
		registers->orig_rax = SYS_restart_syscall;
		registers->rax = -RESTART_BLOCK;
	}
	if (restart_code(registers) == RESTART_BLOCK) {
		registers->orig_rax = first_number(registers, hints);
		/* Both can simply be repeated: this poll has no timeout, and this futex wait has an absolute one. */
		if ((registers->orig_rax == SYS_poll && (int)registers->rdx < 0) ||
		    (registers->orig_rax == SYS_futex && futex_command(registers) == FUTEX_WAIT_BITSET))
			registers->rax = -RESTART_WITHOUT_HANDLER;
	} else if ((long)registers->rax == -EINTR && is_endless_wait(registers)) {
		registers->rax = -RESTART_WITHOUT_HANDLER;
	}
	if (memcmp(&before, registers, sizeof(before)) != 0)
		put_state_back(tracee);
	const long code = restart_code(registers);
	return code == RESTART_BLOCK ? timed_wait(tracee, hints) : (struct interrupted_call){ (long)registers->orig_rax, code, 0 };
}

/* The task repeats its call with the remaining time, and is interrupted at once. If the call completes, it keeps that result. */
int wait_until(struct tracee *tracee, int64_t deadline_ns)
{
	struct user_regs_struct *own = &tracee->registers;
	const clockid_t clock = clock_of(own);
	if (clock < 0)
		return 0;
	const int64_t now = now_ns(clock) + offset_of(tracee->tid, clock, ahead_ns), left_ns = deadline_ns > now ? deadline_ns - now : 0;
	struct timespec left = timespec_of(left_ns);
	struct call call = { own->orig_rax, { own->rdi, own->rsi, own->rdx, own->r10 }, .is_interrupted = 1 };
	if (call.number == SYS_poll) {
		call.words[2] = left_ns / 1000000 >= INT_MAX ? INT_MAX : (left_ns + 999999) / 1000000;
	} else {
		call.words[call.number == SYS_nanosleep ? 0 : call.number == SYS_futex ? 3 : 2] = scratch_of(tracee);
		call.data = &left;
		call.bytes = sizeof(left);
	}
	const long result = make_call(tracee, call);
	if (result == NOT_MADE || result == -EFAULT)
		return 0;
	own->rax = result;
	return result == -RESTART_BLOCK || put_state_back(tracee);
}
