/* Chooses the processes that are worth probing, and estimates the time that the crowd would save. */
#define _GNU_SOURCE
#include "crowd.h"

/* Probing a process costs about as much time as CRIU needs for this many threads or connections. */
#define MIN_THREADS 8
#define MIN_CONNECTIONS 16
/* What each thread, sibling or connection adds to a move if CRIU dumps and restores it, in milliseconds. */
#define THREAD_MS 0.4
#define SIBLING_MS 7.0
#define CONNECTION_MS 0.1

static size_t own_sockets(const struct process *process)
{
	size_t count = 0;
	EACH_FILE(file, process)
		count += file->kind == SOCKET && file->is_own;
	return count;
}

/* Processes can share memory, a descriptor table or an fs_struct without being threads of one process. */
static int shares_with_another(const struct process *process)
{
	const struct task_words *own = &process->tasks->words;
	EACH_PROCESS(other) {
		const struct task_words *theirs = &other->tasks->words;
		if (other != process &&
		    (theirs->memory == own->memory || theirs->descriptors == own->descriptors || theirs->folders == own->folders))
			return 1;
	}
	return 0;
}

static int is_simple(const struct process *process)
{
	const struct task_words *own = &process->tasks->words;
	EACH_FILE(file, process)
		if (file->is_own && file->kind == OTHER_FILE)
			return 0;
	return process->task_count == 1 && own->exit_signal == SIGCHLD && own->pending == 0 && own->shared_pending == 0 && own->rings == 0 &&
	       own->segments == 0 && !process->has_timers && !process->has_locks;
}

int is_alike(const struct process *one, const struct process *other)
{
	const struct task_words *a = &one->tasks->words, *b = &other->tasks->words;
	return memcmp(&a->process, &b->process, sizeof(a->process)) == 0 && memcmp(&a->thread, &b->thread, sizeof(a->thread)) == 0;
}

static int has_one_alike(const struct process *process)
{
	EACH_PROCESS(other)
		if (other != process && other->may_be_sibling && is_alike(process, other))
			return 1;
	return 0;
}

void choose_candidates(void)
{
	EACH_PROCESS(process) {
		if (!process->tasks->is_usable || shares_with_another(process))
			continue;
		process->gives_threads = crowd.takes_threads && process->task_count > (crowd.takes_all ? 1 : MIN_THREADS);
		process->gives_connections = crowd.takes_connections && own_sockets(process) >= (crowd.takes_all ? 1 : MIN_CONNECTIONS);
		process->may_be_sibling = crowd.takes_siblings && is_simple(process);
	}
	EACH_PROCESS(process)
		process->may_be_sibling = process->may_be_sibling && has_one_alike(process);
}

static int is_first_of_its_kind(const struct process *process)
{
	for (const struct process *other = crowd.processes; other < process; other += 1)
		if (other->may_be_sibling && is_alike(process, other))
			return 0;
	return 1;
}

double expected_gain_ms(void)
{
	double gain = 0;
	EACH_PROCESS(process) {
		gain += process->gives_threads ? (double)(process->task_count - 1) * THREAD_MS : 0;
		gain += process->gives_connections ? (double)own_sockets(process) * CONNECTION_MS : 0;
		gain += process->may_be_sibling && !is_first_of_its_kind(process) ? SIBLING_MS : 0;
	}
	return gain;
}
