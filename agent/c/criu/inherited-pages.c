/*
 * A child that CRIU restores inherits its parent's private mappings. CRIU compares each page of the child with the
 * inherited one, and writes only those that differ. But the inherited page may be the mapped file's, and just happen
 * to be equal. The child would lose its copy, and see later changes of the file.
 *
 * Here two pages compare as equal only if the inherited one is the process's own. This file is a part of the library
 * of corrections.c.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "intercept.h"

#define PAGE 4096
#define WINDOW_PAGES 512
#define FILE_PAGE (1ULL << 61)
#define PRESENT_OR_SWAPPED (3ULL << 62)

/* Entries of the pagemap. No descriptor stays open, because CRIU needs every number for the restored process. */
static struct window {
	uintptr_t first;
	uint64_t entries[WINDOW_PAGES];
} *window;

/* Only a restore has a plan. MADV_WIPEONFORK empties the window in each child, which saves a getpid() per page. */
__attribute__((constructor)) static void prepare(void)
{
	if (getenv("GODWIT_PLAN") == NULL)
		return;
	window = mmap(NULL, sizeof(*window), PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (window == MAP_FAILED || madvise(window, sizeof(*window), MADV_WIPEONFORK) != 0)
		abort();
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

int memcmp(const void *one, const void *other, size_t length)
{
	int order = NEXT(memcmp)(one, other, length);
	if (order != 0 || length != PAGE || (uintptr_t)one % PAGE != 0 || window == NULL)
		return order;
	return !is_own((uintptr_t)one / PAGE);
}
