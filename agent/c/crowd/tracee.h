/* Has a stopped task make a system call, or do a job (inside/jobs.h). Only the thread that traces it can call these. */
#pragma once
#include <sys/types.h>

#include "bytes.h"
#include "inside/jobs.h"

#pragma GCC visibility push(hidden)

struct tracee {
	pid_t pid, tid;
	struct user_regs_struct registers;
	uint64_t blocked;
	struct rseq_place rseq;
	/* Signals that arrived during a job. They are sent again when the task gets its registers back. */
	uint64_t held_for_thread, held_for_process;
};

/* All of these return 0 if they fail. */
int read_state(struct tracee *tracee);
/* Reads the state of a task that CRIU has restored and traces, and suspends its seccomp filters. */
int take_over(struct tracee *tracee);
int put_state_back(struct tracee *tracee);

int write_memory(pid_t pid, uint64_t address, const void *data, size_t bytes);
int read_memory(pid_t pid, uint64_t address, void *data, size_t bytes);

/* Maps memory with the code at its start, and returns its address. The kernel chooses one unless `wanted` is given. */
uint64_t lend_memory(struct tracee *tracee, uint64_t wanted, size_t bytes);
int take_memory_back(struct tracee *tracee, uint64_t code, size_t bytes);
/* Only sets up the munmap. The caller resumes with PTRACE_SYSCALL twice; the second stop is the call's exit. */
int prepare_taking_back(const struct tracee *tracee, uint64_t code, size_t bytes);

/* Makes a system call with the syscall instruction at `code`, and returns its result (negative on failure). */
long call_inside(struct tracee *tracee, uint64_t code, long number, const uint64_t words[4]);

/* Fills in the head of a job. */
struct job job_for(const struct tracee *tracee, enum work work);
int begin_job(const struct tracee *tracee, uint64_t code, uint64_t job, uint64_t stack_top);
/* Waits for the job, and returns whether it has succeeded. The task keeps the job's registers. */
int end_job(struct tracee *tracee, uint64_t code);
/* Tells whether a task that has stopped with this status has finished its job, and reads its registers. */
int is_done(pid_t tid, int status, uint64_t code, struct user_regs_struct *registers);
/* Saves the signal that stopped a task, to send it again later. Returns 0 if the job itself caused it. */
int hold_signal(struct tracee *tracee, int status);

#pragma GCC visibility pop
