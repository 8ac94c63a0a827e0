#define _GNU_SOURCE
#include "hints.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/* PF_MCE_PROCESS, the five PFA_SPEC_ bits, MMF_HAS_MDWE to MMF_VM_MERGE_ANY, VM_LOCKED and VM_LOCKONFAULT. */
enum { HAS_CHECK_POLICY = 0x80, SPECULATION = 0xf8, OWN_MEMORY_RULES = 7 << 28, LOCKED = 1 << 13, LOCKED_ON_FAULT = 1 << 19 };

static const char *const paths[] = { HINT_WORDS(WORD_PATH) };
static struct listing listing = { .program = -1 };
static uint64_t no_counter;

static int by_tid(const void *one, const void *other)
{
	return (pid_t)((const struct hints *)one)->tid - (pid_t)((const struct hints *)other)->tid;
}

struct hint_list list_hints(pid_t pid)
{
	struct hint_list found = { NULL, 0 };
	if (listing.program >= 0 && (found.all = list(&listing, pid, &found.count)) != NULL)
		qsort(found.all, found.count, sizeof(*found.all), by_tid);
	return found;
}

const struct hints *hints_of(const struct hint_list *list, pid_t tid)
{
	return list->all == NULL ? NULL : bsearch(&(struct hints){ .tid = tid }, list->all, list->count, sizeof(*list->all), by_tid);
}

/* Sets PR_SET_TSC in a child, because the setting makes reading the clock fatal, and some allocators read it. */
static uint64_t cpu_flags_with(int counter)
{
	const pid_t child = fork();
	if (child == 0)
		_exit(prctl(PR_SET_PDEATHSIG, SIGKILL) || prctl(PR_SET_TSC, counter) || raise(SIGSTOP));
	int status;
	if (child < 0 || waitpid(child, &status, WUNTRACED) != child || !WIFSTOPPED(status))
		return 0;
	const struct hint_list found = list_hints(child);
	const uint64_t flags = found.all == NULL || found.count == 0 ? 0 : found.all->cpu_flags;
	free(found.all);
	kill(child, SIGKILL);
	waitpid(child, NULL, 0);
	return flags;
}

int load_hints(void)
{
	if (!load_listing(&listing, LIST_THREADS, paths, sizeof(paths) / sizeof(*paths)))
		return 0;
	/* Find the bit of TIF_NOTSC by trial, since it varies between kernels. Retry, since other flags change at any time. */
	no_counter = ~0ULL;
	for (int tries = 0; tries < 100 && __builtin_popcountll(no_counter) > 1; tries += 1)
		no_counter &= cpu_flags_with(PR_TSC_SIGSEGV) & ~cpu_flags_with(PR_TSC_ENABLE);
	return 1;
}

int forbids_counter(const struct hints *hints)
{
	return hints != NULL && (hints->cpu_flags & no_counter) != 0;
}

int future_locking(const struct hints *hints)
{
	if (hints == NULL || (hints->new_flags & LOCKED) == 0)
		return 0;
	return MCL_FUTURE | (hints->new_flags & LOCKED_ON_FAULT ? MCL_ONFAULT : 0);
}

int is_unusual_thread(const struct hints *hints)
{
	return hints == NULL || (hints->flags & HAS_CHECK_POLICY) != 0 || (hints->atomic_flags & SPECULATION) != 0 || forbids_counter(hints) ||
	       hints->personality != hints->first_personality;
}

int is_unusual_process(const struct hints *hints)
{
	return hints == NULL || (hints->memory_flags & OWN_MEMORY_RULES) != 0 || hints->keys > 1 || future_locking(hints) != 0;
}
