/* Operations that start threads and processes. These run random operations too, and end after a random time. */
#include "churn.h"

#include <pthread.h>
#include <sys/wait.h>

enum { THREADS = 2, STACK_BYTES = 256 * 1024 };

static int threads;
static long steps_left;

static bool is_old(void)
{
	return self != 0 && steps_left <= 0;
}

static void *run_thread(void *steps)
{
	lock();
	for (long left = (long)steps; left > 0 && !is_old(); left--)
		step();
	threads--;
	world->workers--;
	unlock();
	return NULL;
}

enum outcome op_thread(void)
{
	if (threads == THREADS || is_old())
		return IDLE;
	pthread_attr_t attributes;
	pthread_t thread;
	pthread_attr_init(&attributes);
	pthread_attr_setstacksize(&attributes, STACK_BYTES);
	pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
	MUST((errno = pthread_create(&thread, &attributes, run_thread, (void *)(1L + below(60)))) == 0);
	pthread_attr_destroy(&attributes);
	threads++;
	world->workers++;
	return DONE;
}

static _Noreturn void become_child(int slot, uint64_t seed)
{
	self = slot;
	threads = 0;
	seed_random(seed);
	steps_left = below(one_in(3) ? 600 : 40);
	forget_transfers();
	drop_busy_pages();
	lock();
	for (int at = 0; at < ARENA_PAGES; at++) {
		struct range page = { at, 1 };
		if (pages[at].flags & DONT_FORK)
			note_mapping(page, 0, 0, 0);
		else if (pages[at].flags & WIPE_ON_FORK)
			note_discard(at), note_flags(page, 0, GUARD);
	}
	/* Most children keep only the hot pages, so that a move has little to copy. */
	int kept = one_in(6) ? ARENA_PAGES : HOT_PAGES;
	for (int at = kept; at < ARENA_PAGES; at++)
		if (pages[at].flags & WHOLE)
			give_up_segment(pages[at].object);
	unmap((struct range){ kept, ARENA_PAGES + options.ballast_pages - kept });
	work();
}

enum outcome op_fork(void)
{
	int slot = 1 + below(PROCESSES - 1);
	if (gettid() != getpid() || world->process[slot].lives || !prepare_transfers_for_fork())
		return IDLE;
	world->process[slot] = world->process[self];
	world->workers++;
	for (int number = FILES + 1; number < OBJECTS; number++)
		if (world->object[number].users & 1u << self)
			world->object[number].users |= 1u << slot;
	uint64_t seed = below(UINT32_MAX);
	pid_t child = fork();
	MUST(child >= 0);
	if (child == 0)
		become_child(slot, seed);
	return DONE;
}

/* The first process also inherits orphans, because it is the container's init. */
void reap_children(void)
{
	int status;
	for (pid_t child; (child = waitpid(-1, &status, WNOHANG)) > 0;)
		if (status != 0)
			wrong("process %d has ended with the status %#x", child, status);
}

void exit_if_old(void)
{
	steps_left--;
	if (!is_old() || threads > 0)
		return;
	check_process();
	for (int number = FILES + 1; number < OBJECTS; number++)
		world->object[number].users &= ~(1u << self);
	world->process[self].lives = false;
	world->workers--;
	unlock();
	_exit(0);
}
