/* A task changes any bytes of the jobs that it does for godwit-crowd. */
#include "fuzz.h"

#include "crowd/dump/probe.c"

struct crowd crowd;
static char lent[PATHS_BYTES];

int write_memory(pid_t pid, uint64_t address, const void *data, size_t bytes)
{
	return memcpy(lent, data, bytes) != NULL;
}

int read_memory(pid_t pid, uint64_t address, void *data, size_t bytes)
{
	draw(data, bytes);
	for (size_t at = 0; at < bytes; at += 1)
		((char *)data)[at] ^= lent[at];
	return 1;
}

/* The rest of the tracing always succeeds. */
struct job job_for(const struct tracee *tracee, enum work work)
{
	return (struct job){ .work = work };
}

int begin_job(const struct tracee *tracee, uint64_t code, uint64_t job, uint64_t stack_top)
{
	return 1;
}

int end_job(struct tracee *tracee, uint64_t code)
{
	return 1;
}

int put_state_back(struct tracee *tracee)
{
	return 1;
}

int pack_registers(pid_t tid, struct bytes *packed)
{
	return 1;
}

struct interrupted_call settle_call(struct tracee *tracee, const struct hints *hints)
{
	return (struct interrupted_call){ 0 };
}

const struct hints *hints_of(const struct hint_list *list, pid_t tid)
{
	return NULL;
}

int leave_to_criu(const char *why)
{
	return 0;
}

void fail(const char *format, ...)
{
	abort();
}

/* The zeros change nothing, and the last byte gives the fuzzer something to repeat. */
void seed(void)
{
	PUT((char[700]){ [699] = 1 });
}

void fuzz(const char *input, size_t bytes)
{
	struct file file = { 0 };
	struct path paths[] = { { .text = "/a" }, { .text = "/a/longer/one" }, { .text = "/b" } };
	struct process process = { .files = &file, .file_count = 1 };
	struct task task = { .process = &process };
	crowd.tasks = process.tasks = &task;
	for (struct path *path = paths; path < paths + 3; path += 1)
		append(&process.family_paths, &path, sizeof(path));
	try_paths(0);
	memset(lent, 0, probe_bytes(&process));
	process.probe = malloc(probe_bytes(&process));
	end_probe(0);
	assert(task.settings.id == 0 && (file.closes_at_exec & ~FD_CLOEXEC) == 0);
}
