/*
 * Lets each task go on with what it was doing when it was stopped, on the target and on a source that keeps it.
 *
 * CRIU decides at the dump what becomes of an interrupted system call. It repeats most, so a signal that arrives during the
 * freeze no longer ends a pause() or a read(). A wait with a timeout gets EINTR instead, because only the kernel knows when it
 * ends. Here the task gets the registers of an interrupted call back, and the kernel decides as it does after any stop.
 */
#define _GNU_SOURCE
#include <linux/rseq.h>

#include "corrections.h"

/* The kernel forgets that a thread is inside a restartable sequence (rseq) as soon as the thread runs anything else. */
void abort_sequence(struct seized *task)
{
	struct tracee *tracee = &task->tracee;
	struct rseq_cs sequence = { 0 };
	const uint64_t address = is_on(SEQUENCES) ? open_sequence(tracee) : 0;
	if (address == 0 || !read_memory(tracee->tid, address, &sequence, sizeof(sequence)) ||
	    tracee->registers.rip - sequence.start_ip >= sequence.post_commit_offset)
		return;
	tracee->registers.rip = sequence.abort_ip;
	put_state_back(tracee);
}

/* --- on the source --- */

/* The main threads that are in a timed wait. */
struct waiter {
	const struct seized *task;
	struct extended_registers *extended;
};
static struct bytes waiters, interrupted;

void note_call(struct seized *task)
{
	const struct interrupted_call call = is_on(CALLS) ? settle_call(&task->tracee, task->hints) : (struct interrupted_call){ 0 };
	if (call.code == 0)
		return;
	append(&interrupted, &task, sizeof(task));
	if (call.number != SYS_restart_syscall)
		report(CALL_NOTE, task->inner, call.number, call.code, call.deadline_ns);
	else
		does_not_apply(CALLS, "the end of a timed wait cannot be read, so it ends early with EINTR");
	if (call.code == RESTART_BLOCK && task->tracee.tid == task->tracee.pid)
		append(&waiters, &(struct waiter){ task, save_extended(task->tracee.tid) }, sizeof(struct waiter));
}

/* CRIU's code leaves a main thread by rt_sigreturn, which makes the kernel forget the wait. This does the rest of that call. */
void skip_signal_return(pid_t tid)
{
	EACH(struct waiter, waiter, waiters) {
		if (waiter->task->tracee.tid != tid || waiter->extended == NULL ||
		    NEXT(ptrace)(PTRACE_PEEKUSER, tid, offsetof(struct user_regs_struct, orig_rax), NULL) != SYS_rt_sigreturn)
			continue;
		struct tracee returned = waiter->task->tracee;
		returned.registers.orig_rax = ~0ULL;
		returned.registers.rax = -EINTR;
		if (restore_extended(tid, waiter->extended))
			put_state_back(&returned);
		waiter->extended = NULL;
	}
}

void put_calls_back(void)
{
	EACH(const struct seized *, task, interrupted)
		ptrace(PTRACE_SETREGS, (*task)->tracee.tid, NULL, &(*task)->tracee.registers);
	interrupted.used = 0;
}

/* --- on the target --- */

void interrupt_calls(void)
{
	EACH_ENTRY(call, call) {
		struct user_regs_struct registers;
		const pid_t tid = restored_id(call->task);
		const int is_timed = call->code == RESTART_BLOCK;
		if (ptrace(PTRACE_GETREGS, tid, NULL, &registers) != 0 || (int64_t)registers.rax != (is_timed ? -EINTR : call->number))
			give_up("thread %ld is not in the system call in which it was stopped", call->task);
		registers.rip += is_timed ? 0 : SYSCALL_BYTES;
		registers.orig_rax = call->number;
		registers.rax = -(uint64_t)call->code;
		ptrace(PTRACE_SETREGS, tid, NULL, &registers);
	}
}

/* A connection may have come about while its thread was stopped in connect(2). On a restored socket, the repeated call gets EISCONN. */
static void finish_connect(pid_t tid)
{
	struct user_regs_struct registers;
	if (ptrace(PTRACE_GETREGS, tid, NULL, &registers) != 0 || registers.orig_rax != SYS_connect || restart_code(&registers) == 0)
		return;
	const int process = syscall(SYS_pidfd_open, status_of_task(tid).pid, 0), end = syscall(SYS_pidfd_getfd, process, registers.rdi, 0);
	if (end < 0)
		does_not_apply(CALLS, "the socket of a connect() cannot be reached, so that call may fail with EISCONN");
	else if (getpeername(end, &(struct sockaddr){ 0 }, &(socklen_t){ sizeof(struct sockaddr) }) == 0)
		ptrace(PTRACE_POKEUSER, tid, offsetof(struct user_regs_struct, rax), 0L);
	close(end);
	close(process);
}

void resume_waits(const struct bytes *crowd)
{
	EACH(const pid_t, tid, *crowd)
		finish_connect(*tid);
	EACH_ENTRY(call, call) {
		if (call->number == SYS_connect)
			finish_connect(restored_id(call->task));
		if (call->code != RESTART_BLOCK)
			continue;
		struct tracee task = restored(call->task);
		if (!wait_until(&task, call->deadline_ns))
			does_not_apply(CALLS, "a timed wait cannot be begun again, so it ends early with EINTR");
	}
}
