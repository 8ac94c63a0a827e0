/* Lends a stopped task memory with the code of inside/, and has it do a job there. These functions return 0 if they fail. */
#pragma once

#include "../tasks/tracee.h"
#include "inside/jobs.h"
#include "steps.h"

/* Maps memory with the code at its start, and returns its address. The kernel chooses one unless `wanted` is given. */
uint64_t lend_memory(struct tracee *tracee, uint64_t wanted, size_t bytes);
int take_memory_back(struct tracee *tracee, uint64_t code, size_t bytes);
/* Only sets up the munmap. The caller resumes with PTRACE_SYSCALL twice; the second stop is the call's exit. */
int prepare_taking_back(const struct tracee *tracee, uint64_t code, size_t bytes);

/* Fills in the head of a job. */
struct job job_for(const struct tracee *tracee, enum work work);
int begin_job(const struct tracee *tracee, uint64_t code, uint64_t job, uint64_t stack_top);
/* Waits for the job, and returns whether it has succeeded. The task keeps the job's registers. */
int end_job(struct tracee *tracee, uint64_t code);
/* Tells whether a task that has stopped with this status has finished its job, and reads its registers. */
int is_done(pid_t tid, int status, uint64_t code, struct user_regs_struct *registers);
