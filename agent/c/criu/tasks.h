/* The container's tasks, for the corrections that work on them while CRIU holds them stopped. */
#pragma once

#include "../tasks/waits.h"

struct task_status {
	/* The task's process as the host numbers it, and its own id inside the container. */
	pid_t pid, inner;
	uint64_t ignored_signals;
};
struct task_status status_of_task(pid_t tid);

struct seized {
	struct tracee tracee;
	pid_t inner;
	uint64_t ignored_signals;
	/* NULL on a kernel without BPF. */
	const struct hints *hints;
};
/* The 64-bit tasks that CRIU dumps, as they were before it touched them. */
extern struct bytes seized;
void list_seized(void);

/* Adds a restored task that CRIU does not know. */
void add_restored(pid_t tid, pid_t inner);
/* These two find a restored task by its id inside the container, or give the restore up. The second makes it ready for calls. */
pid_t restored_id(int64_t inner);
struct tracee restored(int64_t inner);
