/*
 * A child that CRIU restores inherits its parent's private mappings. CRIU compares each page of the child with the
 * inherited one, and writes only those that differ. But the inherited page may be the mapped file's, and just happen
 * to be equal. The child would lose its copy, and see later changes of the file.
 *
 * Here two pages compare as equal only if the inherited one is the process's own.
 *
 * CRIU reads each of these pages into a buffer on its stack. If memcmp() is not called for one, CRIU has compared it in a way
 * that is not seen here, and the restore is given up.
 */
#define _GNU_SOURCE
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "corrections.h"

#define WINDOW_PAGES 512
#define FILE_PAGE (1ULL << 61)
#define PRESENT_OR_SWAPPED (3ULL << 62)

/* Entries of the pagemap. No descriptor stays open, because CRIU needs every number for the restored process. */
static struct window {
	uintptr_t first;
	uint64_t entries[WINDOW_PAGES];
} *window;

/* MADV_WIPEONFORK empties the window in each child, which saves a getpid() per page. */
void prepare_inherited_pages(void)
{
	if (!is_on(INHERITED_PAGES))
		return;
	window = mmap(NULL, sizeof(*window), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (window == MAP_FAILED || madvise(window, sizeof(*window), MADV_WIPEONFORK) != 0)
		give_up("this host has too little free memory");
}

/* CRIU compares each page only once, so cached entries do not go stale. Returns 0 if in doubt. */
static int is_own(uintptr_t page)
{
	if (window->first == 0 || page - window->first >= WINDOW_PAGES) {
		window->first = page;
		memset(window->entries, 0, sizeof(window->entries));
		int pagemap = syscall(SYS_openat, AT_FDCWD, "/proc/self/pagemap", O_RDONLY | O_CLOEXEC);
		if (pagemap >= 0) {
			syscall(SYS_pread64, pagemap, window->entries, sizeof(window->entries), page * sizeof(uint64_t));
			syscall(SYS_close, pagemap);
		}
	}
	uint64_t entry = window->entries[page - window->first];
	return (entry & PRESENT_OR_SWAPPED) != 0 && (entry & FILE_PAGE) == 0;
}

static int is_filling;
static const void *uncompared;

static void demand_comparison(void)
{
	if (uncompared != NULL)
		give_up("this CRIU compares inherited pages in a way that Godwit cannot correct");
}

void begin_comparisons(void)
{
	is_filling = window != NULL;
}

void expect_comparison(const void *buffer, size_t bytes)
{
	if (!is_filling || bytes != PAGE || (uintptr_t)buffer - (uintptr_t)__builtin_frame_address(0) > 16 * PAGE)
		return;
	demand_comparison();
	uncompared = buffer;
}

int compare_inherited(const void *inherited, const void *dumped, int order)
{
	if (window == NULL || (uintptr_t)inherited % PAGE != 0)
		return order;
	if (dumped == uncompared)
		uncompared = NULL;
	return order != 0 ? order : !is_own((uintptr_t)inherited / PAGE);
}

void end_comparisons(void)
{
	demand_comparison();
	is_filling = 0;
}
