#define _GNU_SOURCE
#include "tasks.h"

#include "common.h"

struct bytes seized;

struct task_status status_of_task(pid_t tid)
{
	char line[256];
	struct task_status it = { 0 };
	snprintf(line, sizeof(line), "/proc/%d/status", tid);
	FILE *file = fopen(line, "re");
	if (file == NULL)
		return it;
	while (fgets(line, sizeof(line), file) != NULL)
		if (strncmp(line, "Tgid:", 5) == 0)
			it.pid = atoi(line + 5);
		else if (strncmp(line, "NSpid:\t", 7) == 0)
			it.inner = atoi(strrchr(line, '\t'));
		else if (strncmp(line, "SigIgn:", 7) == 0) {
			it.ignored_signals = strtoull(line + 7, NULL, 16);
			break;
		}
	fclose(file);
	return it;
}

static int by_process(const void *one, const void *other)
{
	return ((const struct seized *)one)->tracee.pid - ((const struct seized *)other)->tracee.pid;
}

void list_seized(void)
{
	if (run.traced.used == 0)
		give_up("this CRIU stops tasks in a way that Godwit does not know");
	EACH(const pid_t, tid, run.traced) {
		const struct task_status status = status_of_task(*tid);
		struct seized task = { { .pid = status.pid, .tid = *tid }, status.inner, status.ignored_signals, NULL };
		/* A task may have ended while CRIU seized the others. */
		if (read_state(&task.tracee) && task.tracee.registers.cs == CODE_64_BITS)
			append(&seized, &task, sizeof(task));
	}
	if (seized.used > 0)
		qsort(seized.data, COUNT(seized, struct seized), sizeof(struct seized), by_process);
	struct hint_list list = { 0 };
	EACH(struct seized, task, seized) {
		if (task == (void *)seized.data || task[-1].tracee.pid != task->tracee.pid)
			list = list_hints(task->tracee.pid);
		task->hints = hints_of(&list, task->tracee.tid);
	}
}

struct ids {
	pid_t tid, inner;
};
/* Pairs of an id inside the container and the host's. Those of CRIU's tasks are read only as far as they are needed. */
static struct bytes known;

void add_restored(pid_t tid, pid_t inner)
{
	append(&known, &(struct ids){ tid, inner }, sizeof(struct ids));
}

pid_t restored_id(int64_t inner)
{
	static size_t looked_at;
	EACH(const struct ids, one, known)
		if (one->inner == inner)
			return one->tid;
	while (looked_at < COUNT(run.traced, pid_t)) {
		const pid_t tid = ((const pid_t *)run.traced.data)[looked_at++], its = status_of_task(tid).inner;
		add_restored(tid, its);
		if (its == inner)
			return tid;
	}
	give_up("the dump has no task %ld", inner);
}

struct tracee restored(int64_t inner)
{
	const pid_t tid = restored_id(inner);
	struct tracee task = { .pid = tid, .tid = tid };
	if (!take_over(&task))
		give_up("task %ld cannot be traced: %m", inner);
	return task;
}
