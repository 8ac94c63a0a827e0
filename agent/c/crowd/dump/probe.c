/* Runs a job in each candidate's main thread, to read the state that a process can only query for itself. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/filter.h>
#include <sys/ptrace.h>

#include "../registers.h"
#include "../workers.h"
#include "crowd.h"

/* The lent memory has the code, a stack, and the job. */
#define STACK_BYTES (16 * PAGE)
#define PATHS_BYTES (256 * PAGE)

static uint64_t job_of(const struct task *task)
{
	return task->process->code + CODE_BYTES + STACK_BYTES;
}

static size_t probe_bytes(const struct process *process)
{
	return sizeof(struct process_probe) + process->file_count * sizeof(int32_t);
}

/* Running a job would make the kernel forget that the thread is in an rseq(2) critical section. */
int can_leave_its_place(const struct task *task)
{
	return task->is_usable && open_sequence(&task->tracee) == 0;
}

int needs_no_correction(const struct task *task)
{
	const struct hints *hints = hints_of(&task->process->hints, task->tracee.tid);
	return !is_unusual_thread(hints) && !(is_first(task) && is_unusual_process(hints)) && used_robust_list(task->tracee.tid) == 0;
}

/* This is FNV-1a. */
static uint64_t digest(uint64_t so_far, const void *data, size_t bytes)
{
	for (size_t at = 0; at < bytes; at += 1)
		so_far = (so_far ^ ((const unsigned char *)data)[at]) * 0x100000001b3;
	return so_far;
}

/* Returns the task's id inside the container, or 0. */
static pid_t inner_id_in(const char *status)
{
	const char *line = status == NULL ? NULL : strstr(status, "\nNSpid:\t");
	return line == NULL ? 0 : atoi(memrchr(line, '\t', strcspn(line + 1, "\n") + 1));
}

static uint64_t rights_in(const struct task *task, const char *status)
{
	const pid_t pid = task->tracee.pid, tid = task->tracee.tid;
	struct sock_filter filter[BPF_MAXINSNS];
	uint64_t rights = 0xcbf29ce484222325;
	const char *line = status, *filters = line == NULL ? NULL : strstr(line, "\nSeccomp_filters:\t");
	if (filters == NULL)
		return 0;
	for (long left = atol(strchr(filters, '\t')); left > 0; left -= 1) {
		const long steps = ptrace(PTRACE_SECCOMP_GET_FILTER, tid, left - 1, filter);
		if (steps <= 0)
			return 0;
		rights = digest(digest(rights, &steps, sizeof(steps)), filter, (size_t)steps * sizeof(*filter));
	}
	while ((line = strchr(line, '\n')) != NULL && *++line != 0)
		if (!strncmp(line, "Uid:", 4) || !strncmp(line, "Gid:", 4) || !strncmp(line, "Groups:", 7) || !strncmp(line, "Cap", 3))
			rights = digest(rights, line, strcspn(line, "\n"));
	const char *label = read_proc(pid, "task/%d/attr/current", tid);
	return label == NULL ? rights : digest(rights, label, strlen(label));
}

static const char *status_of(const struct task *task)
{
	return read_proc(task->tracee.pid, "task/%d/status", task->tracee.tid);
}

uint64_t rights_of(const struct task *task)
{
	return rights_in(task, status_of(task));
}

/* An empty kernel list points to itself. The list of children includes zombies. */
int has_children(const struct task *task)
{
	return task->words.child != task->words.next_child;
}

static void lend(size_t at)
{
	struct task *task = &crowd.tasks[at];
	struct process *process = task->process;
	if (!is_first(task))
		return;
	if (process->may_be_sibling || process->gives_threads)
		process->hints = list_hints(process->pid);
	if (process->may_be_sibling)
		process->may_be_sibling = !has_children(task) && needs_no_correction(task) && list_mappings(process) && can_fork(process);
	if ((!process->gives_threads && !process->gives_connections && !process->may_be_sibling) || !can_leave_its_place(task))
		return;
	if (process->gives_threads && crowd.merges_stacks && list_mappings(process))
		merge_stacks(process);
	const char *status = status_of(task);
	task->settings.id = inner_id_in(status);
	task->rights = rights_in(task, status);
	process->lent_bytes = (CODE_BYTES + STACK_BYTES + probe_bytes(process) + PATHS_BYTES) & ~(PAGE - 1);
	process->code = task->rights == 0 ? 0 : lend_memory(&task->tracee, 0, process->lent_bytes);
	if (process->code == 0)
		leave_to_criu("a process cannot be given memory for code");
}

static int begin(struct task *task, const void *job, size_t bytes)
{
	if (!write_memory(task->tracee.pid, job_of(task), job, bytes))
		return 0;
	if (!begin_job(&task->tracee, task->process->code, job_of(task), job_of(task)))
		fail("task %d has ended", task->tracee.tid);
	return 1;
}

static int end(struct task *task, void *job, size_t bytes)
{
	const int is_right = end_job(&task->tracee, task->process->code);
	if (!put_state_back(&task->tracee))
		fail("task %d has ended", task->tracee.tid);
	return is_right && read_memory(task->tracee.pid, job_of(task), job, bytes);
}

int describe_task(struct task *task)
{
	task->call = settle_call(&task->tracee, hints_of(&task->process->hints, task->tracee.tid));
	append(&task->state, &(struct thread){ task->settings, task->tracee.rseq, task->tracee.blocked, task->tracee.registers },
	       sizeof(struct thread));
	return task->is_described = pack_registers(task->tracee.tid, &task->state);
}

static void begin_probe(size_t at)
{
	struct task *task = &crowd.tasks[at];
	struct process *process = task->process;
	lend(at);
	if (!is_first(task) || process->code == 0)
		return;
	struct process_probe *probe = calloc(1, probe_bytes(process));
	probe->job = job_for(&task->tracee, PROBE);
	EACH_FILE(file, process)
		probe->descriptors[probe->count++] = file->descriptor;
	process->probe = begin(task, probe, probe_bytes(process)) ? probe : NULL;
}

static void end_probe(size_t at)
{
	struct task *task = &crowd.tasks[at];
	struct process *process = task->process;
	if (!is_first(task) || process->probe == NULL || !end(task, process->probe, probe_bytes(process)))
		return;
	/* The answer is untrusted. Root names files and tasks by this id, so it is checked. The task applies the rest itself. */
	if (process->probe->thread.id != task->settings.id)
		return (void)leave_to_criu("a process has given a wrong answer");
	task->settings = process->probe->thread;
	describe_task(task);
	EACH_FILE(file, process)
		file->closes_at_exec = process->probe->descriptors[file - process->files] & FD_CLOEXEC;
}

/* RLIMIT_NPROC counts all of the user's tasks on the target, which may be many more than the container's. */
static int may_start_tasks(const struct process *process)
{
	return process->probe->settings.limits[RLIMIT_NPROC].rlim_cur >= 2 * crowd.task_count ||
	       leave_to_criu("a process has limited its number of tasks");
}

void probe_candidates(void)
{
	for_each(crowd.task_count, begin_probe);
	for_each(crowd.task_count, end_probe);
	EACH_PROCESS(process)
		if (!process->tasks->is_described || !has_room_for_descriptors(process) || !may_start_tasks(process))
			process->gives_threads = process->gives_connections = process->may_be_sibling = process->merged.used = process->row_steps.used =
			    0;
}

static void try_paths(size_t at)
{
	struct task *task = &crowd.tasks[at];
	struct bytes job = { 0 };
	if (!is_first(task) || task->process->family_paths.used == 0)
		return;
	append(&job, &(struct path_trial){ .job = job_for(&task->tracee, TRY_PATHS) }, sizeof(struct path_trial));
	EACH(struct path *, path, task->process->family_paths)
		if (*path != NULL && (*path)->text != NULL)
			add_step_with(&job, (struct step){ .kind = STEP_OPEN, .mode = (*path)->mode }, (*path)->text, strlen((*path)->text) + 1);
	struct path_trial *trial = (void *)job.data;
	trial->bytes = job.used - sizeof(*trial);
	/* The task could change the lengths of the steps, so only their values are taken from its copy. */
	char *answer = malloc(job.used);
	if (answer != NULL && job.used < PATHS_BYTES && begin(task, trial, job.used) && end(task, answer, job.used)) {
		const struct step *step = trial->steps;
		EACH(struct path *, path, task->process->family_paths)
			if (*path != NULL && (*path)->text != NULL) {
				(*path)->may_open = ((const struct step *)(answer + ((const char *)step - job.data)))->value != 0;
				step = after(step);
			}
	}
	free(answer);
	free(job.data);
}

/* A sibling reopens its files itself on the target. Its model has the same privileges, so it checks the access. */
void try_family_paths(void)
{
	for_each(crowd.task_count, try_paths);
}

static void take_back(size_t at)
{
	struct task *task = &crowd.tasks[at];
	if (is_first(task) && task->process->code != 0 && !take_memory_back(&task->tracee, task->process->code, task->process->lent_bytes))
		fail("cannot take its code out of process %d", task->tracee.pid);
}

void end_probes(void)
{
	for_each(crowd.task_count, take_back);
}
