/* Opens the files of a running container without disturbing it, and finds their cached pages. */
#include "warm.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <search.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Linux has cachestat(2) since 6.5. */
#define CACHESTAT 451
/* A lookup in the kernel's cache of names also fails if anything is mounted or renamed meanwhile. */
#define LOOKUPS 3

/* Opening a file would break the lease that a process has on it. This tree has the inode numbers of such files. */
static void *leased;

static int compare(const void *a, const void *b)
{
	return ((uintptr_t)a > (uintptr_t)b) - ((uintptr_t)a < (uintptr_t)b);
}

void note_leases(void)
{
	FILE *locks = fopen("/proc/locks", "r");
	unsigned long inode;
	if (locks == NULL)
		return;
	for (char line[256]; fgets(line, sizeof(line), locks) != NULL;)
		if (sscanf(line, "%*d: LEASE %*s WRITE %*d %*x:%*x:%lu", &inode) == 1)
			tsearch((void *)inode, &leased, compare);
	fclose(locks);
}

/* The container may change any name at any time, and the other host may send any path. Neither leads out of the folder. */
int open_below(int folder, const char *path, int flags, bool only_if_cached)
{
	struct open_how how = {
		.flags = flags,
		.resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS | RESOLVE_NO_XDEV | (only_if_cached ? RESOLVE_CACHED : 0),
	};
	for (int tries = 1;; tries += 1) {
		int opened = syscall(SYS_openat2, folder, path, &how, sizeof(how));
		if (opened >= 0 || errno != EAGAIN || tries == LOOKUPS)
			return opened;
	}
}

/* Returns -1 unless the path names a regular file with content. A pipe or a device is never opened. */
int open_file(int folder, const char *path, bool only_if_cached, uint64_t *pages)
{
	static int own = -1;
	struct stat status;
	int file = -1, place = open_below(folder, path, O_PATH, only_if_cached);
	if (place < 0)
		return -1;
	if (own < 0)
		own = open("/proc/self/fd", O_PATH);
	if (fstat(place, &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0 && !tfind((void *)status.st_ino, &leased, compare)) {
		char name[16];
		snprintf(name, sizeof(name), "%d", place);
		file = openat(own, name, O_RDONLY | O_NOATIME | O_NONBLOCK);
		*pages = ((uint64_t)status.st_size + PAGE - 1) / PAGE;
	}
	close(place);
	return file;
}

/* Returns how many of these pages are cached. If there are some, `is_cached` gets a 1 or a 0 for each page. */
uint64_t find_cached(int file, uint64_t first_page, uint64_t pages, unsigned char *is_cached)
{
	uint64_t range[2] = { first_page * PAGE, pages * PAGE }, counts[5] = { 0 }, cached = 0;
	/* Most files are cached wholly or not at all, which a count tells much sooner than a mapping. */
	if (syscall(CACHESTAT, file, range, counts, 0) == 0 && (counts[0] == 0 || counts[0] == pages)) {
		memset(is_cached, 1, counts[0]);
		return counts[0];
	}
	void *mapped = mmap(NULL, range[1], PROT_NONE, MAP_PRIVATE, file, range[0]);
	if (mapped == MAP_FAILED)
		return 0;
	if (mincore(mapped, range[1], is_cached) == 0)
		for (uint64_t page = 0; page < pages; page += 1)
			cached += is_cached[page] &= 1;
	munmap(mapped, range[1]);
	return cached;
}
