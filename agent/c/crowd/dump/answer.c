/* Describes the crowd to the agent, in JSON. agent/migration/crowd/outgoing-crowd.ts explains the fields. */
#define _GNU_SOURCE
#include <fcntl.h>

#include "crowd.h"

static const char *comma(int *count)
{
	return (*count)++ == 0 ? "" : ",";
}

static void print_runs(const char *name, struct bytes runs)
{
	int count = 0;
	printf(",\"%s\":[", name);
	EACH(const struct step, run, runs)
		printf("%s{\"address\":%lu,\"pages\":%lu}", comma(&count), run->start, run->length / PAGE);
	printf("]");
}

static void print_siblings(void)
{
	int count = 0;
	printf("\"siblings\":[");
	EACH_PROCESS(one) {
		if (one->model == NULL)
			continue;
		printf("%s{\"pid\":%d,\"innerPid\":%d,\"model\":%d", comma(&count), one->pid, one->tasks->settings.id,
		       one->model->tasks->settings.id);
		print_runs("own", one->own_pages);
		print_runs("fresh", one->fresh_pages);
		print_runs("unmarked", one->unmarked_pages);
		printf("}");
	}
	printf("],");
}

static void print_tasks(void)
{
	int count = 0;
	printf("\"tasks\":[");
	EACH_PROCESS(process)
		EACH_TASK(task, process)
			if (task->is_hidden)
				printf("%s{\"tid\":%d,\"maker\":%d,\"rseq\":[%d,%lu,%u]}", comma(&count), task->tracee.tid,
				       (process->model == NULL ? process : process->model)->pid, task->settings.id, task->tracee.rseq.address,
				       task->tracee.rseq.bytes);
	printf("],");
}

static void print_connections(void)
{
	int count = 0, connections = 0;
	printf("\"otherDescriptors\":{");
	EACH_PROCESS(process) {
		int others = 0;
		EACH_FILE(file, process)
			connections += file->is_plain;
		if (!process->gives_connections || process->model != NULL)
			continue;
		printf("%s\"%d\":[", comma(&count), process->pid);
		EACH_FILE(file, process)
			if (!file->is_plain)
				printf("%s\"%d\"", comma(&others), file->descriptor);
		printf("]");
	}
	printf("},\"connections\":%d,", connections);
}

static void print_rows(void)
{
	int count = 0;
	printf("\"rows\":[");
	EACH_PROCESS(process)
		EACH(const struct step, row, process->merged)
			printf("%s{\"pid\":%d,\"start\":%lu,\"end\":%lu}", comma(&count), process->pid, row->start, row->start + row->length);
	printf("],");
}

static void print_links(const char *name, int is_mapped)
{
	int count = 0;
	printf("\"%s\":[", name);
	EACH_PROCESS(model)
		EACH(const struct path *, path, model->family_paths)
			if (*path != NULL && (*path)->mode != O_RDONLY && (*path)->is_mapped == is_mapped)
				printf("%s\"/proc/%s\"", comma(&count), (*path)->link);
	printf("],");
}

void print_crowd(void)
{
	printf("{");
	print_siblings();
	print_tasks();
	print_rows();
	print_connections();
	print_links("openFiles", 0);
	print_links("mappedFiles", 1);
}
