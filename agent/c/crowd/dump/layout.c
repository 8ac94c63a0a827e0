/*
 * Plans how a fork of the model gets a sibling's memory. It keeps the mappings that both have, and the pages that both
 * still share copy-on-write (same page frame). Only the other pages are read, sent and filled in.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "crowd.h"
#include "mapping-flags.h"

/* These are the parts of an entry of a pagemap. */
#define PRESENT (1ULL << 63)
#define SWAPPED (1ULL << 62)
#define FILE_PAGE (1ULL << 61)
#define GUARD (1ULL << 58)
#define PROTECTED (1ULL << 57)
#define EXCLUSIVE (1ULL << 56)
#define DIRTY (1ULL << 55)
#define FRAME ((1ULL << 55) - 1)

/* Limits the scan: the pagemap has an entry even for each page that is only reserved. */
#define MAX_SCANNED_PAGES (1UL << 17)
/* A process with more private pages than this resumes sooner if the pager fills them in. */
#define MAX_OWN_PAGES 4096

static size_t pages_of(const struct mapping *mapping)
{
	return (mapping->end - mapping->start) / PAGE;
}

static int has_pages(const struct mapping *mapping)
{
	return mapping->own_pages != 0 && (mapping->flags & (MAY_SHARE | KERNELS_OWN | DROPPABLE)) == 0;
}

int can_fork(const struct process *process)
{
	size_t scanned = 0;
	EACH_MAPPING(mapping, process) {
		const uint64_t flags = mapping->flags;
		if ((flags & (FAULTS_REPORTED | MAY_HAVE_GUARDS | LOCKED | NOT_FORKED | SEALED)) != 0 ||
		    (flags & (HUGETLB | MAY_SHARE)) == HUGETLB || (flags & (WIPED_IN_FORK | DROPPABLE)) == WIPED_IN_FORK)
			return leave_to_criu("a process has memory that a fork does not inherit as it is");
		scanned += has_pages(mapping) ? pages_of(mapping) : 0;
	}
	return scanned <= MAX_SCANNED_PAGES || leave_to_criu("a process has too much memory of its own");
}

/* Also returns 0 if there is a guard page, because a fork would have the model's guard pages instead. */
static int read_entries(int pagemap, const struct mapping *mapping, uint64_t *entries)
{
	const size_t bytes = pages_of(mapping) * sizeof(*entries);
	if (pread(pagemap, entries, bytes, (off_t)(mapping->start / PAGE * sizeof(*entries))) != (ssize_t)bytes)
		return 0;
	for (size_t at = 0; at < pages_of(mapping); at += 1)
		if (entries[at] & GUARD)
			return 0;
	return 1;
}

static int open_pagemap(const struct process *process)
{
	char path[32];
	snprintf(path, sizeof(path), "/proc/%d/pagemap", process->pid);
	return open(path, O_RDONLY | O_CLOEXEC);
}

/* The kernel maps one page of zeros wherever a process reads memory that it has never written. */
static uint64_t zero_page;

void learn_zero_page(void)
{
	const int pagemap = open("/proc/self/pagemap", O_RDONLY | O_CLOEXEC);
	const volatile char *page = mmap(NULL, PAGE, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (page != MAP_FAILED && *page == 0 &&
	    read_entries(pagemap, &(struct mapping){ (uint64_t)page, .end = (uint64_t)page + PAGE }, &zero_page))
		zero_page &= PRESENT | FRAME;
	close(pagemap);
}

int read_pagemaps(struct process *model)
{
	const int pagemap = open_pagemap(model);
	int is_read = 1;
	model->pagemaps = calloc(model->mapping_count, sizeof(*model->pagemaps));
	EACH_MAPPING(mapping, model)
		if (is_read && has_pages(mapping))
			is_read =
			    read_entries(pagemap, mapping, model->pagemaps[mapping - model->mappings] = calloc(pages_of(mapping), sizeof(uint64_t)));
	close(pagemap);
	return is_read;
}

/* --- comparing --- */

struct comparison {
	struct process *sibling;
	int pagemap;
	/* Everything that the model has below this address is kept or unmapped by now. */
	uint64_t settled;
	const struct mapping *unsettled;
	/* Unmap steps go straight into the sibling's list. These steps follow them, before and after STEP_CONTENT. */
	struct bytes before, afterwards, entries;
	size_t own_pages;
};

/* The part of a sibling's mapping that a fork has already, from one of the model's. */
struct kept {
	const struct mapping *from;
	uint64_t start, end;
};

static int continues(const struct mapping *theirs, const struct mapping *own)
{
	return ((theirs->flags ^ own->flags) & ~(uint64_t)INCIDENTAL) == 0 && theirs->name == own->name && theirs->mount == own->mount &&
	       (own->name == 0 || theirs->first_page - theirs->start / PAGE == own->first_page - own->start / PAGE);
}

/* A mapping is kept whole or not at all, because mremap(2) cannot move a split vma. Heap and stack never move. */
static struct kept kept_of(const struct comparison *comparison, const struct mapping *own)
{
	const struct process *sibling = comparison->sibling, *model = sibling->model;
	const int is_heap = own->name == 0 && own->end > sibling->tasks->words.process.heap && own->start < sibling->probe->heap_end;
	for (const struct mapping *theirs = comparison->unsettled; theirs < model->mappings + model->mapping_count && theirs->start < own->end;
	     theirs += 1) {
		if (theirs->end <= own->start || !continues(theirs, own))
			continue;
		if (theirs->start <= own->start && (theirs->end >= own->end || is_heap))
			return (struct kept){ theirs, own->start, theirs->end < own->end ? theirs->end : own->end };
		if ((own->flags & GROWS_DOWN) != 0 && theirs->end == own->end)
			return (struct kept){ theirs, theirs->start, own->end };
	}
	return (struct kept){ NULL, own->start, own->start };
}

static int unmap_below(struct comparison *comparison, uint64_t address)
{
	const struct process *model = comparison->sibling->model;
	for (; comparison->unsettled < model->mappings + model->mapping_count; comparison->unsettled += 1) {
		const struct mapping *theirs = comparison->unsettled;
		const uint64_t start = theirs->start > comparison->settled ? theirs->start : comparison->settled;
		const uint64_t end = theirs->end < address ? theirs->end : address;
		if (start < end && (theirs->flags & ~(uint64_t)(MAPPABLE | GROWS_DOWN)) != 0)
			return 0;
		if (start < end)
			ADD_STEP(&comparison->sibling->steps, STEP_UNMAP, .start = start, .length = end - start);
		if (theirs->end > address)
			break;
	}
	return 1;
}

static int has_content(uint64_t entry)
{
	return (entry & (PRESENT | SWAPPED)) != 0 && (entry & FILE_PAGE) == 0 &&
	       ((entry & (PRESENT | FRAME)) != zero_page || (entry & FRAME) == 0);
}

/* Tells whether write tracking shows the page as clean, by the rules of agent/memory/tracking. */
static int is_unmarked(const struct mapping *mapping, uint64_t entry)
{
	if (mapping->name != 0 || (mapping->flags & EXECUTE) != 0)
		return 0;
	if (crowd.has_soft_dirty_bits)
		return (entry & DIRTY) == 0 && (entry & (SWAPPED | EXCLUSIVE)) != 0;
	return (mapping->flags & WRITES_TRACKED) != 0 && (entry & PROTECTED) != 0;
}

static int is_same_page(uint64_t own, uint64_t theirs)
{
	return ((own ^ theirs) & (PRESENT | SWAPPED | FRAME)) == 0 && (own & FRAME) != 0 && (own & EXCLUSIVE) == 0;
}

/* Extends the last step of a list by a page, or adds one. */
static void add_page(struct bytes *steps, size_t first, enum step_kind kind, uint64_t address)
{
	struct step *last = steps->used > first ? (struct step *)(steps->data + steps->used) - 1 : NULL;
	if (last != NULL && last->start + last->length == address)
		last->length += PAGE;
	else
		ADD_STEP(steps, kind, .start = address, .length = PAGE);
}

/* Notes the sibling's own pages and drops those that only the model has. Returns whether it has any, or -1 on error. */
static int compare_pages(struct comparison *comparison, const struct mapping *own, struct kept kept)
{
	struct process *sibling = comparison->sibling;
	const uint64_t *theirs = kept.from == NULL ? NULL : sibling->model->pagemaps[kept.from - sibling->model->mappings];
	if (!has_pages(own) && theirs == NULL)
		return 0;
	/* can_fork() has not counted a heap or a stack without pages, which may be terabytes longer than the model's. */
	if (pages_of(own) > MAX_SCANNED_PAGES)
		return -1;
	const size_t first_own = sibling->own_pages.used, first_dropped = comparison->before.used;
	comparison->entries.used = 0;
	uint64_t *entries = append(&comparison->entries, NULL, pages_of(own) * sizeof(*entries));
	if (has_pages(own) && !read_entries(comparison->pagemap, own, entries))
		return -1;
	for (uint64_t address = own->start; address < own->end; address += PAGE, entries += 1) {
		const uint64_t inherited =
		    theirs != NULL && address >= kept.start && address < kept.end ? theirs[(address - kept.from->start) / PAGE] : 0;
		if (has_content(inherited) && has_content(*entries) && is_same_page(*entries, inherited))
			continue;
		/* A page that gets content needs no dropping: reading into it replaces it. */
		if (has_content(inherited) && !has_content(*entries))
			add_page(&comparison->before, first_dropped, STEP_DROP, address);
		if (has_content(*entries))
			add_page(&sibling->own_pages, first_own, STEP_CONTENT, address);
		if (has_content(*entries) && (!has_content(inherited) || (own->flags & EXECUTE) != 0))
			add_page(&sibling->fresh_pages, 0, STEP_CONTENT, address);
		if (has_content(*entries) && is_unmarked(own, *entries))
			add_page(&sibling->unmarked_pages, 0, STEP_CONTENT, address);
		comparison->own_pages += has_content(*entries) && (*entries & PRESENT) != 0;
	}
	return sibling->own_pages.used > first_own;
}

static int add_mapping(struct comparison *comparison, const struct mapping *own, uint64_t start)
{
	static const int advice[][2] = { { NOT_IN_CORE, MADV_DONTDUMP }, { HUGE_PAGES, MADV_HUGEPAGE }, { NO_HUGE_PAGES, MADV_NOHUGEPAGE } };
	const int is_shared = (own->flags & MAY_SHARE) != 0;
	struct step step = { STEP_MAP, .number = own->flags & PROTECTION, .start = start, .length = own->end - start };
	step.flags =
	    (is_shared ? MAP_SHARED : MAP_PRIVATE) | (own->name == 0 ? MAP_ANONYMOUS : 0) | (own->flags & NOT_RESERVED ? MAP_NORESERVE : 0);
	step.mode = own->flags & SHARED ? O_RDWR : O_RDONLY;
	const char *path = "";
	if (own->name != 0) {
		char link[48];
		snprintf(link, sizeof(link), "map_files/%lx-%lx", own->start, own->end);
		step.value = own->first_page * PAGE;
		path = is_ordinary(own->file_system)
		           ? path_for(comparison->sibling, (struct path){ own->name, own->mount, step.mode, .is_mapped = 1 }, link)
		           : NULL;
	}
	if (path == NULL || (own->flags & ~(uint64_t)MAPPABLE) != 0)
		return 0;
	add_step_with(&comparison->before, step, path, strlen(path) + 1);
	for (size_t at = 0; at < sizeof(advice) / sizeof(*advice); at += 1)
		if (own->flags & (uint64_t)advice[at][0])
			ADD_STEP(&comparison->before, STEP_ADVISE, .number = advice[at][1], .start = start, .length = step.length);
	return 1;
}

static int compare_mapping(struct comparison *comparison, const struct mapping *own)
{
	const struct kept kept = kept_of(comparison, own);
	if (kept.from != NULL) {
		if (!unmap_below(comparison, kept.start))
			return 0;
		comparison->settled = kept.end;
	}
	if (kept.start > own->start)
		ADD_STEP(&comparison->before, STEP_GROW, .start = own->start, .length = PAGE);
	if (kept.end < own->end && !add_mapping(comparison, own, kept.end))
		return 0;
	const int has_own = compare_pages(comparison, own, kept), protection = own->flags & PROTECTION;
	if (has_own > 0 && (protection & WRITE) == 0) {
		ADD_STEP(&comparison->before, STEP_PROTECT, .number = protection | READ | WRITE, .start = own->start,
		         .length = own->end - own->start);
		ADD_STEP(&comparison->afterwards, STEP_PROTECT, .number = protection, .start = own->start, .length = own->end - own->start);
	}
	return has_own >= 0;
}

int add_memory(struct process *sibling)
{
	struct comparison comparison = { sibling, open_pagemap(sibling), .unsettled = sibling->model->mappings };
	int is_right = 1;
	if (sibling->probe->heap_end != sibling->model->probe->heap_end)
		ADD_STEP(&sibling->steps, STEP_BREAK, .value = sibling->probe->heap_end);
	EACH_MAPPING(own, sibling)
		is_right = is_right && compare_mapping(&comparison, own);
	is_right = is_right && unmap_below(&comparison, UINT64_MAX);
	append(&sibling->steps, comparison.before.data, comparison.before.used);
	ADD_STEP(&sibling->steps, STEP_CONTENT);
	append(&sibling->steps, comparison.afterwards.data, comparison.afterwards.used);
	free(comparison.before.data);
	free(comparison.afterwards.data);
	free(comparison.entries.data);
	close(comparison.pagemap);
	if (!is_right)
		return leave_to_criu("a process has a mapping of its own that it could not make again");
	return comparison.own_pages <= MAX_OWN_PAGES || leave_to_criu("a process has too much memory of its own");
}
