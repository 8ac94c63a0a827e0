/*
 * Chooses the threads that the main thread can recreate: those that would inherit from it all that is not saved. They
 * run no job. Their settings are read from kernel structs, if that method agrees with the main thread's probe.
 */
#define _GNU_SOURCE
#include <linux/futex.h>

#include "../workers.h"
#include "crowd.h"

#define AUTO_DISARM (1U << 31)

static struct thread_settings settings_of(const struct task *task)
{
	const struct setting_words *words = &task->process->settings[task - task->process->tasks];
	const uint64_t ids[] = { words->tid, words->first_id, words->second_id, words->third_id };
	struct thread_settings settings;
	memset(&settings, 0, sizeof(settings));
	settings.id = words->tid == task->words.tid && words->level < 4 ? (int32_t)ids[words->level] : 0;
	settings.death_signal = (int32_t)words->death_signal;
	settings.cleared_id = words->cleared_id;
	settings.robust_list = words->robust_list;
	settings.robust_bytes = sizeof(struct robust_list_head);
	settings.signal_stack.ss_sp = (void *)words->stack;
	settings.signal_stack.ss_size = words->stack_bytes;
	settings.signal_stack.ss_flags = (int)(words->stack_flags & AUTO_DISARM) | (words->stack_bytes == 0 ? SS_DISABLE : 0);
	const uint64_t name[] = { words->name, words->name_end };
	memcpy(settings.name, name, strnlen((const char *)name, sizeof(settings.name) - 1));
	return settings;
}

static int can_read_settings(struct process *process)
{
	if (!list_settings(process))
		return 0;
	const struct thread_settings read = settings_of(process->tasks);
	return memcmp(&read, &process->tasks->settings, sizeof(read)) == 0;
}

static int is_like_the_first(const struct task *task)
{
	const struct task *first = task->process->tasks;
	const struct task_words *own = &task->words, *theirs = &first->words;
	return own->descriptors == theirs->descriptors && own->folders == theirs->folders &&
	       memcmp(&own->thread, &theirs->thread, sizeof(own->thread)) == 0 &&
	       ((own->credentials == theirs->credentials && own->filter == theirs->filter) || rights_of(task) == first->rights);
}

static void choose(size_t at)
{
	struct task *task = &crowd.tasks[at];
	if (!task->process->gives_threads || is_first(task))
		return;
	task->settings = settings_of(task);
	task->is_hidden = task->settings.id != 0 && task->words.pending == 0 && !has_children(task) && !is_named(task) &&
	                  is_like_the_first(task) && can_leave_its_place(task) && needs_no_correction(task) && describe_task(task);
	if (!task->is_hidden)
		leave_to_criu("a thread has children, signals, locks, rights or a priority of its own, or something refers to it");
}

void choose_threads(void)
{
	EACH_PROCESS(process)
		if (process->gives_threads && (process->tasks->words.thread.resets_policy || !can_read_settings(process)))
			process->gives_threads = leave_to_criu("the settings of a process's threads cannot be read or inherited");
	for_each(crowd.task_count, choose);
}

void add_thread(struct bytes *steps, enum step_kind kind, const struct task *task)
{
	add_step_with(steps, (struct step){ .kind = kind }, task->state.data, task->state.used);
}
