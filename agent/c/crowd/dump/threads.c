/* Chooses the threads that their process's first can start again: those that would inherit from it all that they do not bring. */
#define _GNU_SOURCE
#include <sched.h>

#include "crowd.h"

void choose_threads(void)
{
	EACH_PROCESS(process) {
		const struct task *first = process->tasks;
		if (!process->gives_threads || (first->inherited.policy & SCHED_RESET_ON_FORK) != 0)
			continue;
		EACH_TASK(task, process) {
			if (task == first)
				continue;
			task->is_hidden = task->is_probed && !is_named(task) && memcmp(&task->inherited, &first->inherited, sizeof(first->inherited)) == 0;
			if (!task->is_hidden)
				leave_to_criu("a thread has children, signals, rights or a priority of its own, or something refers to it");
		}
	}
}

void add_thread(struct bytes *steps, enum step_kind kind, const struct task *task)
{
	add_step_with(steps, (struct step){ .kind = kind }, task->state.data, task->state.used);
}
