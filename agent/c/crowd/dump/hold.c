/*
 * Stops all tasks of a frozen container by tracing them, so that it can be thawed and single tasks can run jobs. It is frozen
 * again before CRIU gets the tasks that are not in the crowd.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../workers.h"
#include "crowd.h"

static int has_missed, has_thawed;

static void set_frozen(const char *freezer, int is_frozen)
{
	const int folder = open(freezer, O_PATH | O_CLOEXEC), second = openat(folder, "cgroup.freeze", O_WRONLY | O_CLOEXEC);
	const int file = second >= 0 ? second : openat(folder, "freezer.state", O_WRONLY | O_CLOEXEC);
	const char *state = second >= 0 ? (is_frozen ? "1" : "0") : (is_frozen ? "FROZEN" : "THAWED");
	if (write(file, state, strlen(state)) < 0)
		fail("cannot write to %s: %s", freezer, strerror(errno));
	close(file);
	close(folder);
}

static void seize(size_t at)
{
	struct task *task = &crowd.tasks[at];
	task->is_held = ptrace(PTRACE_SEIZE, task->tracee.tid, NULL, PTRACE_O_TRACESYSGOOD | PTRACE_O_SUSPEND_SECCOMP) == 0;
	if (!task->is_held || ptrace(PTRACE_INTERRUPT, task->tracee.tid, NULL, 0) != 0)
		has_missed = 1;
}

static void await_stop(size_t at)
{
	struct task *task = &crowd.tasks[at];
	int status;
	if (!task->is_held)
		return;
	if (waitpid(task->tracee.tid, &status, __WALL) < 0 || !WIFSTOPPED(status)) {
		task->is_held = 0;
		has_missed = 1;
		return;
	}
	/* Keep the signal of a signal-delivery stop, to pass it on at detach. A task in a group stop is not usable. */
	task->stop_signal = status >> 16 == 0 ? WSTOPSIG(status) : 0;
	task->is_usable = status >> 8 == (PTRACE_EVENT_STOP << 8 | SIGTRAP) && read_state(&task->tracee) &&
	                  task->tracee.registers.cs == CODE_64_BITS && task->words.shadow_stack == 0;
}

/* Returns 0 unless every task is traced. An untraced task would run in the thawed container. */
int hold_all(const char *freezer)
{
	for_each(crowd.task_count, seize);
	int held = 0;
	for (size_t at = 0; at < crowd.task_count; at += 1)
		held += crowd.tasks[at].is_held;
	if (held == 0)
		return 0;
	/* A frozen task cannot enter a ptrace stop, and only a stopped task can be detached. */
	set_frozen(freezer, 0);
	has_thawed = 1;
	for_each(crowd.task_count, await_stop);
	return !has_missed;
}

static void release(size_t at)
{
	struct task *task = &crowd.tasks[at];
	if (task->is_held && !task->is_hidden && ptrace(PTRACE_DETACH, task->tracee.tid, NULL, task->stop_signal) != 0)
		fail("cannot let go of task %d: %s", task->tracee.tid, strerror(errno));
}

void release_the_rest(const char *freezer)
{
	if (has_thawed)
		set_frozen(freezer, 1);
	for_each(crowd.task_count, release);
}
