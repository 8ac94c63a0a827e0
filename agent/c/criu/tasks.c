#define _GNU_SOURCE
#include "tasks.h"

#include "common.h"

struct bytes seized;

static FILE *open_status(pid_t tid)
{
	char path[32];
	snprintf(path, sizeof(path), "/proc/%d/status", tid);
	return fopen(path, "re");
}

uint64_t ignored_signals(pid_t pid)
{
	char line[256];
	uint64_t ignored = 0;
	FILE *status = open_status(pid);
	if (status == NULL)
		return 0;
	while (fgets(line, sizeof(line), status) != NULL)
		if (strncmp(line, "SigIgn:", 7) == 0)
			ignored = strtoull(line + 7, NULL, 16);
	fclose(status);
	return ignored;
}

struct ids ids_of(pid_t tid)
{
	char line[256];
	struct ids ids = { 0, 0 };
	FILE *status = open_status(tid);
	if (status == NULL)
		return ids;
	while (ids.inner == 0 && fgets(line, sizeof(line), status) != NULL)
		if (strncmp(line, "Tgid:", 5) == 0)
			ids.pid = atoi(line + 5);
		else if (strncmp(line, "NSpid:", 6) == 0)
			ids.inner = atoi(strrchr(line, '\t'));
	fclose(status);
	return ids;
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
		const struct ids ids = ids_of(*tid);
		struct seized task = { { .pid = ids.pid, .tid = *tid }, ids.inner, NULL };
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
			return one->pid;
	while (looked_at < COUNT(run.traced, pid_t)) {
		const pid_t tid = ((const pid_t *)run.traced.data)[looked_at++], its = ids_of(tid).inner;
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
