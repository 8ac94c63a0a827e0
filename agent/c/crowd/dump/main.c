/*
 * godwit-crowd FOLDER FREEZER KINDS CRIU
 *
 * Takes the crowd (../format.h) of the container in the cgroup FREEZER aside, and writes it into its dump's FOLDER. KINDS has
 * some of the words threads, stacks, siblings and connections, "all" if even a small gain is wanted, and how writes are tracked.
 * CRIU is the pid that will dump the rest.
 *
 * Each line on standard input is answered with a line of JSON:
 *   1. The pids of the running container, its init first: whether it has a crowd that is worth the trouble.
 *   2. The pids of the frozen container: nothing, once its tasks are held. The container must then be taken off the network.
 *   3. An empty line: the crowd. The container is frozen again, and CRIU may begin.
 *   4. An empty line when CRIU has dumped: nothing, once the file is complete. The answer also proves that the crowd has not run.
 *
 * The crowd stays stopped until the input has ended, and CRIU too.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <poll.h>
#include <sched.h>
#include <stdarg.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../../report-file.h"
#include "../registers.h"
#include "../tcp.h"
#include "crowd.h"

/* About twice the fixed cost that setting a crowd aside and recreating it adds to a move. */
#define MIN_GAIN_MS 25
/* Timeout, so that a task that hangs in the kernel does not keep the others stopped. */
#define PATIENCE_S 20

struct crowd crowd;
static const char *missed = "";

void fail(const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	vfprintf(stderr, format, arguments);
	va_end(arguments);
	_exit(1);
}

int leave_to_criu(const char *why)
{
	__atomic_store_n(&missed, why, __ATOMIC_RELAXED);
	return 0;
}

/* Returns 0 at the end of the input. */
static int read_line(struct bytes *pids)
{
	static char *line;
	static size_t room;
	alarm(0);
	if (getline(&line, &room, stdin) < 0)
		return 0;
	alarm(PATIENCE_S);
	pids->used = 0;
	for (char *at = line, *end;; at = end) {
		const pid_t pid = (pid_t)strtol(at, &end, 10);
		if (end == at)
			return 1;
		append(pids, &pid, sizeof(pid));
	}
}

static void end_answer(void)
{
	printf("\"missed\":\"%s\"}\n", missed);
	fflush(stdout);
}

static void write_file(const char *name, const struct bytes *bytes)
{
	FILE *file = fopen(name, "we");
	if (file == NULL || fwrite(bytes->data, 1, bytes->used, file) != bytes->used || fclose(file) != 0)
		fail("cannot write %s: %s", name, strerror(errno));
}

static int highest_in_family(const struct process *process)
{
	int highest = 0;
	EACH_PROCESS(one)
		if ((one == process || one->model == process) && one->file_count > 0 && one->files[one->file_count - 1].descriptor > highest)
			highest = one->files[one->file_count - 1].descriptor;
	return highest;
}

/* Connections come first, because growing the descriptor table is slow once threads share it. */
static void add_process(struct bytes *steps, const struct process *process)
{
	const size_t before = steps->used;
	ADD_STEP(steps, STEP_PROCESS, .number = process->tasks->settings.id, .value = (uint64_t)highest_in_family(process));
	add_connections(steps, process);
	append(steps, process->row_steps.data, process->row_steps.used);
	EACH_TASK(task, process)
		if (task->is_hidden)
			add_thread(steps, STEP_THREAD, task);
	EACH_PROCESS(sibling)
		if (sibling->model == process)
			append(steps, sibling->steps.data, sibling->steps.used);
	if (steps->used == before + sizeof(struct step))
		steps->used = before;
}

static void write_hidden(void)
{
	struct bytes list = { 0 };
#define HIDE(...) append(&list, &(struct hidden){ __VA_ARGS__ }, sizeof(struct hidden))
	EACH_PROCESS(process) {
		EACH_TASK(task, process)
			if (task->is_hidden)
				HIDE(HIDDEN_TASK, (uint32_t)task->tracee.tid, 0, 0);
		if (process->model != NULL)
			HIDE(HIDDEN_INNER_ID, (uint32_t)process->tasks->settings.id, 0, 0);
		EACH(const struct step, range, process->merged)
			HIDE(HIDDEN_STACKS, (uint64_t)process->pid, range->start, range->start + range->length);
		EACH_FILE(file, process) {
			if (!file->is_plain)
				continue;
			HIDE(HIDDEN_DESCRIPTOR, (uint32_t)process->pid, (uint32_t)file->descriptor, file->words->inode);
			if (file->words->watchers != 0)
				HIDE(HIDDEN_WATCH, file->words->device, file->words->inode, 0);
		}
	}
	qsort(list.data, COUNT(list, struct hidden), sizeof(struct hidden), by_hidden);
	write_file(HIDDEN_FILE, &list);
	free(list.data);
}

/* The library in CRIU adds the same notes about the other tasks. */
static void note_timed_waits(void)
{
	FILE *file = fopen(REPORT_FILE, "ae");
	for (const struct task *task = crowd.tasks; file != NULL && task < crowd.tasks + crowd.task_count; task += 1)
		if (task->is_hidden && task->call.code == RESTART_BLOCK && task->call.number != SYS_restart_syscall)
			fprintf(file, CALL_NOTE "\n", task->settings.id, task->call.number, task->call.code, task->call.deadline_ns);
	if (file == NULL || fclose(file) != 0)
		fail("cannot write " REPORT_FILE ": %s", strerror(errno));
}

static int is_worth_it(const struct bytes *pids)
{
	char path[32];
	if (!load_listings())
		return leave_to_criu("this kernel cannot list tasks with BPF");
	snprintf(path, sizeof(path), "/proc/%d/ns/net", *(pid_t *)pids->data);
	if (setns(open(path, O_RDONLY | O_CLOEXEC), CLONE_NEWNET) != 0)
		return leave_to_criu("its network namespace cannot be entered");
	learn_usual_options();
	learn_registers();
	learn_zero_page();
	list_tasks((pid_t *)pids->data, COUNT(*pids, pid_t));
	survey();
	choose_candidates();
	return expected_gain_ms() > (crowd.takes_all ? 0 : MIN_GAIN_MS);
}

/* Returns the steps without the connections' states. */
static struct bytes take_aside(const char *freezer, struct bytes *pids)
{
	struct bytes steps = { 0 };
	const int is_held = list_tasks((pid_t *)pids->data, COUNT(*pids, pid_t)) && hold_all(freezer);
	printf("{");
	end_answer();
	if (is_held && survey()) {
		choose_candidates();
		probe_candidates();
	} else {
		leave_to_criu("some of its tasks cannot be traced or listed");
	}
	if (read_line(pids)) {
		choose_threads();
		choose_connections();
		choose_siblings();
	}
	end_probes();
	release_the_rest(freezer);
	EACH_PROCESS(process)
		if (process->model == NULL && process->tasks->is_described)
			add_process(&steps, process);
	return steps;
}

int main(int argc, char **argv)
{
	struct bytes pids = { 0 };
	if (argc != 5 || chdir(argv[1]) != 0)
		fail("usage: godwit-crowd FOLDER FREEZER KINDS CRIU\n");
	/* Tasks that are in the middle of a job need this program, also when the agent is gone. */
	signal(SIGPIPE, SIG_IGN);
	signal(SIGTERM, SIG_IGN);
	signal(SIGINT, SIG_IGN);
	setpriority(PRIO_PROCESS, 0, -20);
	/* Keep the heap that the first survey has faulted in, for reuse during the freeze. */
	mallopt(M_TRIM_THRESHOLD, 1 << 30);
	mallopt(M_MMAP_THRESHOLD, 1 << 25);
	setvbuf(stdout, NULL, _IOFBF, 1 << 16);
	struct pollfd criu = { (int)syscall(SYS_pidfd_open, atoi(argv[4]), 0), POLLIN, 0 };
	crowd.takes_threads = strstr(argv[3], "threads") != NULL;
	crowd.takes_siblings = strstr(argv[3], "siblings") != NULL;
	crowd.takes_connections = strstr(argv[3], "connections") != NULL;
	crowd.merges_stacks = strstr(argv[3], "stacks") != NULL;
	crowd.takes_all = strstr(argv[3], "all") != NULL;
	crowd.has_soft_dirty_bits = strstr(argv[3], "soft-dirty") != NULL;
	if (!read_line(&pids) || pids.used == 0)
		_exit(0);
	printf("{\"isWorthIt\":%s,", is_worth_it(&pids) ? "true" : "false");
	end_answer();
	if (!read_line(&pids))
		_exit(0);
	struct bytes steps = take_aside(argv[2], &pids);
	const int is_any = steps.used > 0;
	if (is_any)
		write_hidden();
	note_timed_waits();
	print_crowd();
	end_answer();
	add_connection_states(&steps);
	if (is_any)
		write_file(CROWD_FILE, &steps);
	while (read_line(&pids)) {
		printf("{");
		end_answer();
	}
	/* Wait for CRIU to exit: even if the agent has died, CRIU still has its code in the other tasks. */
	if (is_any)
		poll(&criu, 1, PATIENCE_S * 1000);
	_exit(0);
}
