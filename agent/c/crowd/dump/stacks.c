/*
 * Each thread's stack is a mapping, and so is the guard below it. CRIU is slow per mapping, so it is shown a row of
 * stacks as one, with the memory that lies between them. The process takes the row apart again before it starts its threads.
 */
#define _GNU_SOURCE
#include <sys/mman.h>

#include "crowd.h"
#include "mapping-flags.h"

#define LONGEST_GUARD (16 * PAGE)

static int is_guard(const struct mapping *mapping)
{
	return (mapping->flags & PROTECTION) == 0 && mapping->end - mapping->start <= LONGEST_GUARD;
}

static int is_writable(const struct mapping *mapping)
{
	return (mapping->flags & PROTECTION) == (READ | WRITE);
}

/*
 * CRIU gives the whole row the flags of its first mapping. Since Linux 6.7 only the stacks have NO_HUGE_PAGES, which a
 * process can set later, but not clear.
 */
static int continues(const struct mapping *first, const struct mapping *next)
{
	const uint64_t may_differ = PROTECTION | INCIDENTAL | (first->flags & (HUGE_PAGES | NO_HUGE_PAGES) ? 0 : NO_HUGE_PAGES);
	return next[-1].end == next->start && next->name == 0 && (is_writable(next) || is_guard(next)) &&
	       ((first->flags ^ next->flags) & ~may_differ) == 0;
}

/* Returns the last mapping of the row that begins with `first`. A row has a guard, but none at its ends. */
static const struct mapping *last_of_row(const struct mapping *first, const struct mapping *end)
{
	const struct mapping *last = first;
	int has_guard = 0;
	if (!is_writable(first) || first->name != 0 || (first->flags & ~(uint64_t)MAPPABLE) != 0)
		return first;
	for (const struct mapping *next = first + 1; next < end && continues(first, next); next += 1) {
		has_guard |= is_guard(next);
		if (has_guard && is_writable(next))
			last = next;
	}
	return last;
}

static void take_apart(struct bytes *steps, const struct mapping *first, const struct mapping *last)
{
	for (const struct mapping *one = first; one <= last; one += 1) {
		const struct mapping *from = one;
		if ((one->flags & ~first->flags & NO_HUGE_PAGES) == 0)
			continue;
		while (one < last && (one[1].flags & NO_HUGE_PAGES) != 0)
			one += 1;
		ADD_STEP(steps, STEP_ADVISE, .number = MADV_NOHUGEPAGE, .start = from->start, .length = one->end - from->start);
	}
	for (const struct mapping *one = first; one <= last; one += 1)
		if (is_guard(one))
			ADD_STEP(steps, STEP_PROTECT, .number = PROT_NONE, .start = one->start, .length = one->end - one->start);
}

void merge_stacks(struct process *process)
{
	EACH_MAPPING(first, process) {
		const struct mapping *last = last_of_row(first, process->mappings + process->mapping_count);
		if (last == first)
			continue;
		ADD_STEP(&process->merged, STEP_MAP, .start = first->start, .length = last->end - first->start);
		take_apart(&process->row_steps, first, last);
		first = last;
	}
}
