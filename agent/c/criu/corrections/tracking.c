/*
 * Lets CRIU leave the private memory of processes to the agent, which tracks and sends it itself.
 *
 * CRIU leaves out a page if it has a parent dump and the page is not soft-dirty. Here it finds that its kernel
 * has soft-dirty bits, and that none is set in an address space for which the agent has told it of a parent.
 *
 * Where the agent answers that it has sent a segment of shared memory, CRIU finds no data in that segment but a
 * last page that is incomplete.
 *
 * CRIU caches these faked kernel features in a separate file, because any other CRIU that relied on them would
 * lose memory.
 */
#define _GNU_SOURCE
#include "../proc-folder.h"
#include "corrections.h"

#define CACHE "/run/criu.kdat"
#define SEPARATE_CACHE "/run/criu-godwit.kdat"
#define SOFT_DIRTY (1ULL << 55)

const char *own_cache(const char *path, char *room)
{
	if (!is_on(TRACKING) || strncmp(path, CACHE, strlen(CACHE)) != 0)
		return path;
	snprintf(room, CACHE_PATH_BYTES, SEPARATE_CACHE "%s", path + strlen(CACHE));
	return room;
}

/* CRIU's check (kerndat_get_dirty_track) is the only code that reads a single entry of a pagemap with read(2). */
void feign_soft_dirty_bits(int descriptor, void *buffer, size_t bytes)
{
	if (bytes == sizeof(uint64_t) && is_on(TRACKING) && is_file_of_proc(descriptor, "/pagemap"))
		*(uint64_t *)buffer |= SOFT_DIRTY;
}

/* Whether the agent has said that there is a parent for the address space that is being dumped. */
static int has_parent;
/* Whether the agent has said instead that it has sent the shared segment. CRIU itself does not know that answer. */
static int is_sent;
#define SENT 2

void note_parent(char *answer)
{
	if (!is_on(TRACKING))
		return;
	is_sent = *answer == SENT;
	if (is_sent)
		*answer = 0;
	has_parent = *answer != 0;
}

/*
 * CRIU finishes a process's memory by clearing its soft-dirty bits. Skip that: the agent may still be reading them, and
 * it lengthens the freeze.
 */
int ends_tracked_process(int descriptor, const void *data, size_t bytes)
{
	return bytes == 2 && is_on(TRACKING) && memcmp(data, "4", 2) == 0 && is_file_of_proc(descriptor, "/clear_refs");
}

/* CRIU looks for a segment's first page right after the agent's answer. */
off64_t after_sent_data(int descriptor, off64_t offset)
{
	if (!is_sent)
		return offset;
	is_sent = 0;
	return NEXT(lseek64)(descriptor, 0, SEEK_END) & ~(PAGE - 1);
}

int hide_written_pages(struct scan *scan)
{
	if (!has_parent || scan->category_mask == PAGE_IS_GUARD)
		return 0;
	/* A guard page looks like a swapped-out page. CRIU would skip it, and with it the whole mapping. */
	scan->category_inverted |= scan->return_mask & PAGE_IS_GUARD;
	scan->category_mask |= scan->return_mask & PAGE_IS_GUARD;
	scan->return_mask &= ~PAGE_IS_SOFT_DIRTY;
	return 1;
}

/* Without PAGEMAP_SCAN, CRIU reads the entries of a pagemap with pread(2). */
void clear_soft_dirty_bits(int descriptor, void *buffer, size_t bytes)
{
	if (!has_parent || !is_file_of_proc(descriptor, "/pagemap"))
		return;
	if (is_on(SCAN) && bytes > sizeof(uint64_t))
		does_not_apply(SCAN, "this kernel cannot search a pagemap");
	for (size_t at = 0; at < bytes / sizeof(uint64_t); at += 1)
		((uint64_t *)buffer)[at] &= ~SOFT_DIRTY;
}
