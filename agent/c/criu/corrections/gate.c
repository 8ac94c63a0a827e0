/*
 * Keeps a restored container from running before the switch.
 *
 * After "post-restore", CRIU would let the container run even if CRIU or the agent had died. Here the tasks die with CRIU
 * (PTRACE_O_EXITKILL) until the agent has agreed to a further notification, "may-resume". So CRIU can finish all of its work
 * while the log still decides which node gets the container.
 */
#define _GNU_SOURCE
#include "../rpc.h"
#include "corrections.h"

static enum { EARLY, CLOSED, OPEN } state;

void *through_gate(enum __ptrace_request request, void *data)
{
	if (request == PTRACE_DETACH && state == CLOSED)
		give_up("CRIU was about to let the container run before it may");
	const int sets_options = request == PTRACE_SEIZE || request == PTRACE_SETOPTIONS;
	return sets_options && is_on(GATE) && state != OPEN ? (void *)((uintptr_t)data | PTRACE_O_EXITKILL) : data;
}

/* CRIU begins to trace the tasks right after this. */
int close_gate(void)
{
	state = CLOSED;
	return is_on(GATE);
}

void wait_at_gate(int agent)
{
	if (run.traced.used == 0)
		give_up("this CRIU stops tasks in a way that Godwit does not know");
	if (!ask_agent(agent, "may-resume"))
		give_up("the agent has called the restore off");
}

void open_gate(const struct bytes *others)
{
	state = OPEN;
	EACH(const pid_t, tid, *others)
		ptrace(PTRACE_SETOPTIONS, *tid, 0, 0);
	EACH(const pid_t, tid, run.traced)
		ptrace(PTRACE_SETOPTIONS, *tid, 0, 0);
}
