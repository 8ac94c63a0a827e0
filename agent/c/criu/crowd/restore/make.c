/*
 * Has each process create its crowd during CRIU's last ptrace stop, when it has its own credentials and seccomp
 * filters. New tasks inherit both, and are traced from their first instruction. They run concurrently until they get
 * their registers.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../library.h"
#include "../../../crowd/registers.h"
#include "../../../crowd/lending.h"
#include "../../tasks.h"

#define STACK_BYTES (4 * PAGE)
/* Programs rarely have anything at these addresses. */
#define FIRST_PLACE (1ULL << 40)
#define PLACES 64

struct bytes made;

/* A process that is creating its crowd. */
struct maker {
	struct tracee tracee;
	const struct step *first, *end;
	uint64_t code, job;
	size_t lent_bytes;
	/* Siblings that are giving the lent memory back, as struct leaver. */
	struct bytes leavers;
	/* Tasks that may have stopped, as pid_t. The first `asked` entries of `resumed` have been polled already. */
	struct bytes neighbours, resumed;
	size_t asked;
};

struct leaver {
	pid_t pid;
	int stops;
	const struct step *step;
};

#define EACH_STEP(one, maker) for (const struct step *one = (maker)->first; one < (maker)->end; one = after(one))

static int overlaps(const struct maker *maker, uint64_t place, uint64_t start, uint64_t length)
{
	return start - place < maker->lent_bytes || place - start < length;
}

/* No step may write to the code, which runs without seccomp. */
static int is_left_alone(const struct maker *maker, uint64_t place)
{
	EACH_STEP(step, maker) {
		const struct thread *thread = step->kind == STEP_THREAD || step->kind == STEP_BECOME ? (const void *)(step + 1) : NULL;
		if (overlaps(maker, place, step->start, step->length) ||
		    (thread != NULL && overlaps(maker, place, thread->rseq.address, thread->rseq.bytes)))
			return 0;
	}
	return 1;
}

static void lend(struct maker *maker, size_t threads)
{
	const size_t step_bytes = (size_t)((const char *)maker->end - (const char *)maker->first);
	maker->lent_bytes =
	    (CODE_BYTES + STACK_BYTES + sizeof(struct making) + step_bytes + threads * THREAD_STACK_BYTES + 2 * PAGE) & ~(PAGE - 1);
	for (uint64_t place = FIRST_PLACE; maker->code == 0 && place <= PLACES * FIRST_PLACE; place += FIRST_PLACE)
		if (is_left_alone(maker, place))
			maker->code = lend_memory(&maker->tracee, place, maker->lent_bytes);
	maker->job = maker->code + CODE_BYTES + STACK_BYTES;
	const struct making job = { job_for(&maker->tracee, OPEN_CHANNEL), maker->tracee.rseq, .bytes = step_bytes };
	if (maker->code == 0 || !write_memory(maker->tracee.pid, maker->job, &job, sizeof(job)) ||
	    !write_memory(maker->tracee.pid, maker->job + sizeof(job), maker->first, step_bytes))
		give_up("process %d cannot be given memory for code", maker->first->number);
}

static void begin_making(struct maker *maker)
{
	const pid_t pid = maker->tracee.pid;
	const uint64_t work = MAKE_CROWD;
	int32_t ends[2];
	if (!begin_job(&maker->tracee, maker->code, maker->job, maker->job) || !end_job(&maker->tracee, maker->code) ||
	    !read_memory(pid, maker->job + offsetof(struct making, channel), ends, sizeof(ends)))
		give_up("process %d cannot open a socket", maker->first->number);
	const int process = (int)syscall(SYS_pidfd_open, pid, 0);
	pass_channel_to_porter((int)syscall(SYS_pidfd_getfd, process, ends[1], 0));
	close(process);
	if (!write_memory(pid, maker->job + offsetof(struct job, work), &work, sizeof(work)) ||
	    !begin_job(&maker->tracee, maker->code, maker->job, maker->job))
		give_up("process %d has ended", maker->first->number);
}

static void give_registers(pid_t tid, const struct step *step)
{
	const struct thread *thread = (const void *)(step + 1);
	struct tracee tracee = { .tid = tid, .registers = thread->registers, .blocked = thread->blocked };
	/* A timed wait ends as in CRIU's own tasks, unless ../../criu/corrections/interrupted.c has a note about it. */
	if (restart_code(&tracee.registers) == RESTART_BLOCK)
		tracee.registers.rax = (uint64_t)-EINTR;
	if (!put_state_back(&tracee) || !unpack_registers(tid, (const char *)(thread + 1), step->bytes - sizeof(*step) - sizeof(*thread)))
		give_up("task %d cannot be given its registers", thread->settings.id);
	add_restored(tid, thread->settings.id);
	append(&made, &tid, sizeof(tid));
}

/* A new task names its step by the address that it has in the lent memory. */
static const struct step *step_of_task(const struct maker *maker, uint64_t address)
{
	const uint64_t at = address - maker->job - sizeof(struct making), bytes = (const char *)maker->end - (const char *)maker->first;
	const struct step *step = at % 8 == 0 && at <= bytes - sizeof(*step) ? (const void *)((const char *)maker->first + at) : NULL;
	if (step == NULL || (step->kind != STEP_THREAD && step->kind != STEP_BECOME) || step->bytes > bytes - at ||
	    step->bytes < sizeof(*step) + sizeof(struct thread))
		give_up("a new task of process %d is not known", maker->first->number);
	return step;
}

/* Returns whether the task is complete. */
static int has_finished(struct maker *maker, pid_t tid, const struct user_regs_struct *registers)
{
	if (registers->r8 != 0)
		give_up("task %d has failed at a step of kind %llu: %s", status_of_task(tid).inner, registers->r8 >> 16,
		        strerror(registers->r8 & 0xffff));
	if (tid == maker->tracee.tid)
		return 1;
	const struct step *step = step_of_task(maker, registers->r9);
	if (step->kind == STEP_THREAD) {
		give_registers(tid, step);
		return 1;
	}
	append(&maker->leavers, &(struct leaver){ tid, 0, step }, sizeof(struct leaver));
	if (!prepare_taking_back(&(struct tracee){ .tid = tid, .registers = *registers }, maker->code, maker->lent_bytes))
		give_up("a sibling of process %d has ended", maker->first->number);
	ptrace(PTRACE_SYSCALL, tid, NULL, 0);
	return 0;
}

static int has_left(struct maker *maker, pid_t pid)
{
	EACH(struct leaver, leaver, maker->leavers)
		if (leaver->pid == pid && ++leaver->stops == 2) {
			give_registers(pid, leaver->step);
			return 1;
		}
	ptrace(PTRACE_SYSCALL, pid, NULL, 0);
	return 0;
}

/*
 * The kernel answers waitpid(-1) by going through all traced tasks, which is quadratic for a thousand threads. So the
 * likeliest ones are asked first: the ids next to that of a new task, and then the task that has run longest.
 */
static pid_t wait_for_stop(struct maker *maker, int *status)
{
	pid_t tid = 0;
	while (tid <= 0 && maker->neighbours.used > 0) {
		maker->neighbours.used -= sizeof(pid_t);
		tid = waitpid(*(const pid_t *)(maker->neighbours.data + maker->neighbours.used), status, __WALL | WNOHANG);
	}
	while (tid <= 0 && maker->asked < COUNT(maker->resumed, pid_t))
		tid = waitpid(((const pid_t *)maker->resumed.data)[maker->asked++], status, __WALL | WNOHANG);
	return tid > 0 ? tid : TEMP_FAILURE_RETRY(waitpid(-1, status, __WALL));
}

static int handle_stop(struct maker *maker)
{
	struct user_regs_struct registers;
	int status;
	const pid_t tid = wait_for_stop(maker, &status);
	if (tid < 0 || !WIFSTOPPED(status))
		give_up("a task has ended while process %d made its crowd", maker->first->number);
	if (WSTOPSIG(status) == SYSCALL_STOP)
		return has_left(maker, tid);
	if (is_done(tid, status, maker->code, &registers))
		return has_finished(maker, tid, &registers);
	/* A new task begins with a stop. Any thread can get a signal that was meant for the process. */
	struct tracee stopped = { .tid = tid };
	if (!hold_signal(&stopped, status))
		give_up("a task has got signal %d while process %d made its crowd", WSTOPSIG(status), maker->first->number);
	maker->tracee.held_for_thread |= stopped.held_for_thread;
	maker->tracee.held_for_process |= stopped.held_for_process;
	ptrace(PTRACE_CONT, tid, NULL, 0);
	append(&maker->resumed, &tid, sizeof(tid));
	append(&maker->neighbours, (const pid_t[]){ tid - 1, tid + 1 }, 2 * sizeof(pid_t));
	return 0;
}

static void make(struct maker *maker)
{
	size_t threads = 0, siblings = 0;
	EACH_STEP(step, maker) {
		threads += step->kind == STEP_THREAD;
		siblings += step->kind == STEP_SIBLING;
	}
	lend(maker, threads);
	begin_making(maker);
	for (size_t left = 1 + threads + siblings; left > 0;)
		left -= (size_t)handle_stop(maker);
	if (!take_memory_back(&maker->tracee, maker->code, maker->lent_bytes))
		give_up("process %d has ended", maker->first->number);
	free(maker->leavers.data);
	free(maker->neighbours.data);
	free(maker->resumed.data);
}

void make_crowd(void)
{
	const struct step *step = (const void *)arrival.steps.data, *end = (const void *)(arrival.steps.data + arrival.steps.used);
	learn_registers();
	send_porter_inside(run.init);
	while (step < end) {
		struct maker maker = { .tracee = restored(step->number), .first = step };
		do
			step = after(step);
		while (step < end && step->kind != STEP_PROCESS);
		maker.end = step;
		make(&maker);
	}
	dismiss_porter();
}

/* A task may have ended with its process by now. */
void release_crowd(void)
{
	EACH(const pid_t, tid, made)
		ptrace(PTRACE_DETACH, *tid, NULL, 0);
}
