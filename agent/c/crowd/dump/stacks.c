/*
 * Each thread's stack is a mapping, and so is the guard below it. CRIU is slow per mapping, so it is shown a row of
 * stacks as one. The process protects the guards again before it starts its threads.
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

static int is_stack(const struct mapping *mapping)
{
	return (mapping->flags & PROTECTION) == (READ | WRITE);
}

/* Tells whether two mappings of plain memory adjoin, and differ in nothing but their protection. */
static int adjoins(const struct mapping *one, const struct mapping *next)
{
	return one->end == next->start && one->name == 0 && next->name == 0 && (one->flags & ~(uint64_t)MAPPABLE) == 0 &&
	       ((one->flags ^ next->flags) & ~(uint64_t)(PROTECTION | INCIDENTAL)) == 0;
}

/* A row begins and ends with a stack, and has a guard between each two. */
void merge_stacks(struct process *process)
{
	const struct mapping *end = process->mappings + process->mapping_count;
	EACH_MAPPING(last, process) {
		const struct mapping *first = last;
		for (; last + 2 < end && is_stack(last) && is_guard(last + 1) && is_stack(last + 2) && adjoins(last, last + 1) && adjoins(last + 1, last + 2); last += 2)
			ADD_STEP(&process->guards, STEP_PROTECT, .number = PROT_NONE, .start = last[1].start, .length = last[1].end - last[1].start);
		if (last != first)
			ADD_STEP(&process->merged, STEP_MAP, .start = first->start, .length = last->end - first->start);
	}
}
