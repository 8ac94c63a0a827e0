/*
 * CRIU reads a process's pending signals first and its timers later. A timer that fires once, and does so in between, is in
 * neither list. So the source notes each timer whose signal is pending after the dump. If the restored process has neither that
 * signal nor the running timer, the timer fires there.
 *
 * For a timer that signals the main thread, CRIU saves that thread's id before it has learned it. So CRIU is shown thread 0,
 * which it leaves out, and the agent fills the id in.
 */
#define _GNU_SOURCE
#include <signal.h>
#include <sys/time.h>

#include "../proc-folder.h"
#include "corrections.h"

#define NO_TIMER (-1)
/* These are the signals of ITIMER_REAL, ITIMER_VIRTUAL and ITIMER_PROF. */
static const int alarms[] = { SIGALRM, SIGVTALRM, SIGPROF };

/* Names the timer that has sent a signal: a POSIX timer by its id and signal 0, and one of setitimer(2) by both. */
static struct due_entry sender_of(const siginfo_t *signal)
{
	for (int which = 0; which < 3; which += 1)
		if (signal->si_code == SI_KERNEL && signal->si_signo == alarms[which])
			return (struct due_entry){ .signal = signal->si_signo, .timer = which };
	return (struct due_entry){ .timer = signal->si_code == SI_TIMER ? signal->si_timerid : NO_TIMER };
}

static void add_senders(struct bytes *senders, pid_t tid, uint32_t queue)
{
	siginfo_t signals[32];
	struct __ptrace_peeksiginfo_args part = { 0, queue, sizeof(signals) / sizeof(*signals) };
	for (long count; (count = ptrace(PTRACE_PEEKSIGINFO, tid, &part, signals)) > 0; part.off += (uint64_t)count)
		for (long at = 0; at < count; at += 1) {
			const struct due_entry sender = sender_of(&signals[at]);
			if (sender.timer != NO_TIMER)
				append(senders, &sender, sizeof(sender));
		}
}

/* The list is valid until the next call. */
static const struct bytes *fired_timers(pid_t tid, int of_process_too)
{
	static struct bytes senders;
	senders.used = 0;
	add_senders(&senders, tid, 0);
	if (of_process_too)
		add_senders(&senders, tid, PTRACE_PEEKSIGINFO_SHARED);
	return &senders;
}

void note_due_timers(void)
{
	if (!is_on(DUE_TIMERS))
		return;
	EACH(const struct seized, task, seized) {
		const struct bytes *fired = fired_timers(task->tracee.tid, task->tracee.tid == task->tracee.pid);
		EACH(const struct due_entry, one, *fired)
			report("note due %d %ld %ld", task->inner, one->signal, one->timer);
	}
}

static int has_fired(pid_t tid, const struct due_entry *due)
{
	const struct bytes *fired = fired_timers(tid, 1);
	EACH(const struct due_entry, one, *fired)
		if (one->signal == due->signal && one->timer == due->timer)
			return 1;
	return 0;
}

void fire_due_timers(void)
{
	EACH_ENTRY(due, due) {
		struct tracee task = restored(due->task);
		const uint64_t place = scratch_of(&task);
		/* A struct itimerspec has the same layout. The timer is read first, because it may fire at any time. */
		struct itimerval timer = { 0 };
		if (CALL_WITH(&task, timer, due->signal == 0 ? SYS_timer_gettime : SYS_getitimer, due->timer, place) != 0 ||
		    timerisset(&timer.it_value) || has_fired(task.tid, due))
			continue;
		timer.it_value.tv_usec = 1;
		if ((due->signal == 0 ? CALL_WITH(&task, timer, SYS_timer_settime, due->timer, 0, place)
		                      : CALL_WITH(&task, timer, SYS_setitimer, due->timer, place)) != 0)
			give_up("a timer of process %ld cannot be set", due->task);
	}
}

int without_main_thread(int folder, int timers)
{
	char line[128], of_main[32];
	if (timers < 0 || !is_on(THREAD_TIMERS) || pread(timers, line, 1, 0) <= 0)
		return timers;
	const pid_t pid = process_of(folder);
	const int copy = memfd_create("timers", MFD_CLOEXEC);
	FILE *lines = fdopen(timers, "r");
	int is_changed = 0;
	snprintf(of_main, sizeof(of_main), "/tid.%d\n", pid);
	while (lines != NULL && fgets(line, sizeof(line), lines) != NULL) {
		char *found = strstr(line, of_main);
		if (found != NULL) {
			strcpy(found, "/tid.0\n");
			is_changed = 1;
		}
		if (dprintf(copy, "%s", line) < 0)
			break;
	}
	if (lines == NULL || !feof(lines) || fclose(lines) != 0 || lseek(copy, 0, SEEK_SET) != 0)
		give_up("the timers of a process cannot be read: %m");
	if (is_changed)
		report("note own_timers %d", status_of_task(pid).inner);
	return copy;
}
