/*
 * The agent has looked at a process's pages itself, and needs to hear only which mappings are dumped. Listing thousands of runs
 * to it would take longer than everything else in a dump. So CRIU finds the first page of each mapping that was ever written
 * to, and nothing in the others.
 */
#define _GNU_SOURCE
#include "../proc-folder.h"
#include "mappings.h"
#include "shortcuts.h"

/* CRIU's search for guard pages walks through all page tables, also those of gigabytes of shared memory. */
static int lacks_guards(int pagemap)
{
	char name[32];
	snprintf(name, sizeof(name), "/%d/pagemap", process_without_guards());
	return is_file_of_proc(pagemap, name);
}

/* Returns how many pages the scan finds. */
static int find_one_page(int pagemap, struct scan *scan)
{
	const enum use use = use_of_mapping(scan->start, scan->end);
	/* The kernel would allocate a buffer as large as CRIU's result vector. */
	scan->max_pages = scan->vec_len = 1;
	if (use == UNKNOWN)
		return NEXT(ioctl)(pagemap, SCAN_PAGEMAP, scan);
	*(struct region *)(uintptr_t)scan->vec = (struct region){ scan->start, scan->start + 4096, PAGE_IS_PRESENT };
	return use == WRITTEN;
}

int scan_briefly(int pagemap, struct scan *scan, int is_sent_by_agent)
{
	const int is_empty = scan->category_mask == PAGE_IS_GUARD && lacks_guards(pagemap);
	if (!is_empty && !(is_sent_by_agent && is_on(SCAN)))
		return NEXT(ioctl)(pagemap, SCAN_PAGEMAP, scan);
	const int count = is_empty ? 0 : find_one_page(pagemap, scan);
	if (count >= 0)
		scan->walk_end = scan->end;
	return count;
}
