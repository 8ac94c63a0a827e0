/* Has a stopped task make a system call, and leaves it as it was. Only the thread that traces it can call these. */
#pragma once

#include <signal.h>
#include <sys/user.h>

#include "../bytes.h"
#include "rseq-place.h"

#define CODE_64_BITS 0x33
#define SYSCALL_BYTES 2
#define SYSCALL_STOP (SIGTRAP | 0x80)
/* ERESTARTSYS and its relatives: the result of an interrupted system call until the kernel restarts it. */
enum { RESTART_FIRST = 512, RESTART_WITHOUT_HANDLER = 514, RESTART_BLOCK = 516 };

struct tracee {
	pid_t pid, tid;
	struct user_regs_struct registers;
	uint64_t blocked;
	struct rseq_place rseq;
	/* Signals that arrived while it ran other code. They are sent again when the task gets its registers back. */
	uint64_t held_for_thread, held_for_process;
};

/* All of these return 0 if they fail. */
int read_state(struct tracee *tracee);
/* Reads the state of a task that CRIU has restored and traces, and suspends its seccomp filters. */
int take_over(struct tracee *tracee);
int put_state_back(struct tracee *tracee);

int write_memory(pid_t pid, uint64_t address, const void *data, size_t bytes);
int read_memory(pid_t pid, uint64_t address, void *data, size_t bytes);

/* Gives the task other registers and another signal mask. */
int redirect(const struct tracee *tracee, struct user_regs_struct *registers, uint64_t blocked);
/* Saves the signal that stopped a task, to send it again later. Returns 0 if the other code itself has caused it. */
int hold_signal(struct tracee *tracee, int status);

static inline uint64_t bit_of(int signal)
{
	return 1ULL << (signal - 1);
}

/* Returns the code of its interrupted system call, or 0. */
long restart_code(const struct user_regs_struct *registers);
int is_syscall_at(const struct tracee *tracee, uint64_t address);
/* Returns the address of the restartable sequence that the task has begun last, 0 without one, or UINT64_MAX if in doubt. */
uint64_t open_sequence(const struct tracee *tracee);
/* Returns the address of its list of robust mutexes if it holds one or is taking one, and otherwise 0. */
uint64_t used_robust_list(pid_t tid);

struct call {
	uint64_t number, words[6];
	/* During the call these bytes are at scratch_of(), and afterwards they are what the call has left there. */
	void *data;
	size_t bytes;
	/* A call that would wait is interrupted. */
	int is_interrupted;
	/* The address of a syscall instruction, if the caller knows one. */
	uint64_t instruction;
};

/*
 * Scratch memory is the page at the top of the task's stack, which is safe to borrow while all tasks are stopped. In a dump, that
 * holds only until the agent hears that the tasks are seized, because it then begins to copy their memory.
 */
static inline uint64_t scratch_of(const struct tracee *tracee)
{
	return (tracee->registers.rsp - 1) & ~(PAGE - 1);
}

/* Returns the call's result, its negative errno, or this. */
#define NOT_MADE (-4095)
long make_call(struct tracee *tracee, struct call call);
#define CALL(tracee, number, ...) make_call(tracee, (struct call){ number, .words = { __VA_ARGS__ } })
#define CALL_WITH(tracee, object, number, ...) make_call(tracee, (struct call){ number, { __VA_ARGS__ }, &(object), .bytes = sizeof(object) })
/* Only sets the registers. The caller resumes with PTRACE_SYSCALL twice; the second stop is the call's exit. */
int prepare_call(const struct tracee *tracee, struct call call);

/* The area of XSAVE. */
struct extended_registers {
	size_t bytes;
	char area[16384];
};
/* Returns NULL if it fails. */
struct extended_registers *save_extended(pid_t tid);
/* Also frees `saved`. */
int restore_extended(pid_t tid, struct extended_registers *saved);
uint64_t components_in_use(const char *area);
