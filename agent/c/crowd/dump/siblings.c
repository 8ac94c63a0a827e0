/* Chooses a model among similar children, and plans the steps that turn a fork of the model into each of the others. */
#define _GNU_SOURCE
#include "../workers.h"
#include "crowd.h"

static int is_candidate(const struct process *process)
{
	const struct task *task = process->tasks;
	return process->may_be_sibling && !process->probe->is_subreaper && !task->words.thread.resets_policy;
}

static int is_family(const struct process *one, const struct process *other)
{
	const struct task *a = one->tasks, *b = other->tasks;
	return is_alike(one, other) && a->rights == b->rights &&
	       memcmp(&one->probe->settings, &other->probe->settings, sizeof(one->probe->settings)) == 0;
}

static size_t shared_files(const struct process *process)
{
	size_t count = 0;
	EACH_FILE(file, process)
		count += !file->is_own;
	return count;
}

/* A fork can close a shared file, but cannot get one that its model has closed. */
static int lacks_usual_files(const struct process *process, struct process **family, size_t count)
{
	const size_t shared = shared_files(process);
	size_t richer = 0;
	for (size_t at = 0; at < count; at += 1)
		richer += shared_files(family[at]) > shared;
	return richer > count / 2;
}

/*
 * The oldest and the youngest are the likeliest to differ from the others, so the search begins in the middle. Group
 * leaders are avoided: a fork can leave its model's process group, but cannot rejoin its parent's.
 */
static struct process *model_among(struct process **family, size_t count)
{
	struct process *leader = NULL;
	for (size_t at = count / 2; at < count / 2 + count; at += 1) {
		struct process *one = family[at % count];
		const int leads = one->group == one->pid;
		if ((leads && leader != NULL) || lacks_usual_files(one, family, count))
			continue;
		if (!leads)
			return one;
		leader = one;
	}
	/* Never NULL: the process with the most shared files lacks none, so it must be a group leader. */
	return leader;
}

static void find_families(void)
{
	struct bytes family = { 0 };
	EACH_PROCESS(oldest) {
		if (!is_candidate(oldest) || oldest->model != NULL || oldest->pagemaps != NULL)
			continue;
		family.used = 0;
		for (struct process *other = oldest; other < crowd.processes + crowd.process_count; other += 1)
			if (is_candidate(other) && is_family(oldest, other))
				append(&family, &other, sizeof(other));
		struct process *model = model_among((void *)family.data, COUNT(family, model));
		const int is_read = COUNT(family, model) > 1 && read_pagemaps(model);
		EACH(struct process *, member, family)
			if (!is_read)
				(*member)->may_be_sibling = 0;
			else if (*member != model)
				(*member)->model = model;
	}
	free(family.data);
}

/* A fork has its model's session, group and terminal. It can begin a session or group of its own, but get no terminal there. */
static int add_session(struct process *sibling)
{
	const struct process *model = sibling->model;
	const uint64_t terminal = sibling->tasks->words.terminal;
	if (sibling->session == model->session && sibling->group == model->group)
		return terminal == model->tasks->words.terminal || leave_to_criu("a process has given up its terminal");
	const int has_session = sibling->session == sibling->pid;
	if (sibling->group != sibling->pid || terminal != 0 ||
	    (!has_session && (sibling->session != model->session || model->tasks->words.terminal != 0)))
		return leave_to_criu("a process is in another group than its siblings");
	ADD_STEP(&sibling->steps, STEP_LEAD, .flags = has_session);
	return 1;
}

static void describe(size_t at)
{
	struct process *sibling = &crowd.processes[at];
	struct task *task = sibling->tasks;
	if (sibling->model == NULL)
		return;
	size_t connections = 0;
	EACH_FILE(file, sibling)
		connections += (size_t)file->is_plain;
	ADD_STEP(&sibling->steps, STEP_SIBLING, .number = task->settings.id, .value = connections);
	task->is_hidden = (!is_named(task) || leave_to_criu("something refers to a process by its id")) && connections <= MAX_PASSED &&
	                  add_session(sibling) && add_descriptors(sibling) && add_memory(sibling);
	for (int timer = 0; timer < 3; timer += 1)
		if (timerisset(&sibling->probe->timers[timer].it_value))
			add_step_with(&sibling->steps, (struct step){ .kind = STEP_TIMER, .number = timer }, &sibling->probe->timers[timer],
			              sizeof(struct itimerval));
	add_thread(&sibling->steps, STEP_BECOME, task);
}

void choose_siblings(void)
{
	find_families();
	for_each(crowd.process_count, describe);
	try_family_paths();
	EACH_PROCESS(process) {
		if (process->model == NULL)
			continue;
		EACH(struct path *, path, process->paths)
			if (!(*path)->may_open)
				process->tasks->is_hidden = leave_to_criu("a process has a file that it could not open again");
		if (process->tasks->is_hidden)
			process->model->has_siblings = 1;
		else
			process->model = NULL;
	}
	EACH_PROCESS(process)
		if (process->model == NULL && !process->gives_connections)
			EACH_FILE(file, process)
				file->is_plain = 0;
}
