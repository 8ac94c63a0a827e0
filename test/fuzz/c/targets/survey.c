/* godwit-crowd reads a process's status, fdinfo and timers. */
#include "fuzz.h"

#include "crowd/dump/probe.c"
#include "crowd/dump/survey.c"

void seed(void)
{
	puts("Name:\ta\nUid:\t0\nNSpid:\t70\t7\nCapEff:\t0\nSeccomp_filters:\t0\nsigmask:\t4\n"
	     "tfd: 5 events: 19 data: 5 pos:0 ino:2a sdev:8\nnotify: signal/tid.70\nClockID: -6");
}

void fuzz(const char *input, size_t bytes)
{
	struct task task = { 0 };
	struct process process = { .tasks = &task, .task_count = 1 };
	struct file file = { .process = &process };
	read_watches(&file);
	assert(COUNT(file.watches, struct watch) <= bytes / 5);
	field_of(&file, "\nsigmask:", 16);
	look_at_timers(&process);
	inner_id_in(input_text());
	rights_in(&task, input_text());
}
