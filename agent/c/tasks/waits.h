/*
 * A stop interrupts the system call in which a task waits, and leaves a code in its registers by which the kernel repeats the
 * call. For a timed wait (RESTART_BLOCK) the kernel also keeps the deadline. These functions carry both to another kernel.
 */
#pragma once

#include "hints.h"
#include "tracee.h"

struct interrupted_call {
	/* The number is SYS_restart_syscall for a timed wait whose end is not known. The code is 0 if no call is interrupted. */
	long number, code;
	/* When a timed wait ends, by the container's clock. */
	int64_t deadline_ns;
};
/* This line of the report has a task's id inside the container, and its call. */
#define CALL_NOTE "note call %d %ld %ld %ld"

/* Returns the task's call. If that can simply be made again, the task's registers are changed to say so. */
struct interrupted_call settle_call(struct tracee *tracee, const struct hints *hints);
/* Tells this kernel when the timed wait in the task's registers ends. Returns 0 if it will end with EINTR instead. */
int wait_until(struct tracee *tracee, int64_t deadline_ns);
