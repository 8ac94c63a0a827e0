/*
 * Finds the pages of segments that may have been written, by write protection in every process that maps them (Linux 6.7).
 *
 * The marks are in page tables, so they miss what is written through a new mapping or by a new process, and they vanish with
 * their mapping. The kernel reports each fork, mremap, munmap and madvise that could do this to the process's userfaultfd. The
 * first such event ends the watch, and so does the end of a process. All pages are hashed then.
 */
#include "segments.h"

#include <fcntl.h>
#include <linux/userfaultfd.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <unistd.h>

/* Copied from linux/fs.h, because on some systems that build this the header is older than the call. */
#define SCAN_PAGEMAP _IOWR('f', 16, struct page_scan)
enum { PROTECT_MATCHING = 1, MUST_BE_TRACKED = 2, WRITTEN = 2 };
struct page_scan {
	uint64_t size, flags, start, end, walk_end, vec, vec_len, max_pages;
	uint64_t category_inverted, category_mask, category_anyof_mask, return_mask;
};
struct region {
	uint64_t start, end, categories;
};
#define REGIONS 512

static struct process {
	int pagemap, userfaultfd;
} *processes;
static struct mapping {
	int pagemap;
	uint64_t start, end;
	unsigned char *doubted;
} *mappings;
static size_t process_count, mapping_count;
static int is_spoilt, events = -1;
/* The listener's thread shares `processes` with the main one. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void spoil(void)
{
	__atomic_store_n(&is_spoilt, 1, __ATOMIC_SEQ_CST);
}

/* Closing a userfaultfd removes its write protection, and wakes a process that waits for its event to be read. */
static void release(struct process *process)
{
	if (process->userfaultfd >= 0)
		close(process->userfaultfd);
	process->userfaultfd = -1;
}

static void *listen_for_events(void *nothing)
{
	for (struct epoll_event event;;) {
		if (epoll_wait(events, &event, 1, -1) != 1)
			continue;
		pthread_mutex_lock(&lock);
		spoil();
		if (event.data.u64 < process_count)
			release(&processes[event.data.u64]);
		for (size_t at = 0; at < process_count; at += 1)
			release(&processes[at]);
		pthread_mutex_unlock(&lock);
	}
	return nothing;
}

void watch_process(int pid, int userfaultfd)
{
	char path[32];
	pthread_t listener;
	struct epoll_event event = { .events = EPOLLIN | EPOLLONESHOT, .data.u64 = process_count };
	if (events < 0 && ((events = epoll_create1(0)) < 0 || pthread_create(&listener, NULL, listen_for_events, NULL) != 0))
		checked(NULL);
	snprintf(path, sizeof(path), "/proc/%d/pagemap", pid);
	pthread_mutex_lock(&lock);
	processes = checked(realloc(processes, (process_count + 1) * sizeof(*processes)));
	processes[process_count++] = (struct process){ open(path, O_RDONLY), userfaultfd };
	if (fcntl(userfaultfd, F_SETFL, O_NONBLOCK) != 0 || epoll_ctl(events, EPOLL_CTL_ADD, userfaultfd, &event) != 0)
		spoil();
	pthread_mutex_unlock(&lock);
}

/* This also protects the pages that the process has not touched yet. */
void watch_mapping(uint64_t start, uint64_t pages, unsigned char *doubted)
{
	struct uffdio_writeprotect range = { .range = { start, pages * PAGE }, .mode = UFFDIO_WRITEPROTECT_MODE_WP };
	pthread_mutex_lock(&lock);
	const struct process *process = &processes[process_count - 1];
	if (ioctl(process->userfaultfd, UFFDIO_WRITEPROTECT, &range) != 0)
		spoil();
	mappings = checked(realloc(mappings, (mapping_count + 1) * sizeof(*mappings)));
	mappings[mapping_count++] = (struct mapping){ process->pagemap, start, start + pages * PAGE, doubted };
	pthread_mutex_unlock(&lock);
}

/* Returns whether the mapping was still fully tracked. The kernel has a fast path for exactly this query. */
static int collect_mapping(const struct mapping *mapping, int resets)
{
	struct region regions[REGIONS];
	uint64_t entry;
	struct page_scan scan = { .size = sizeof(scan),
		                      .flags = MUST_BE_TRACKED | (resets ? PROTECT_MATCHING : 0),
		                      .start = mapping->start,
		                      .end = mapping->end,
		                      .vec = (uint64_t)regions,
		                      .vec_len = REGIONS,
		                      .category_mask = WRITTEN,
		                      .return_mask = WRITTEN };
	while (scan.start < scan.end) {
		int found = ioctl(mapping->pagemap, SCAN_PAGEMAP, &scan);
		if (found < 0 || scan.walk_end <= scan.start)
			return 0;
		for (const struct region *one = regions; one < regions + found; one += 1)
			memset(mapping->doubted + (one->start - mapping->start) / PAGE, 1, (one->end - one->start) / PAGE);
		scan.start = scan.walk_end;
	}
	/* A process that has ended, or has started another program, has no entries here any more. */
	return pread(mapping->pagemap, &entry, sizeof(entry), mapping->start / PAGE * sizeof(entry)) == sizeof(entry);
}

struct collection {
	size_t next;
	int resets;
};

static void *collect_mappings(void *argument)
{
	struct collection *all = argument;
	for (size_t at; (at = __atomic_fetch_add(&all->next, 1, __ATOMIC_RELAXED)) < mapping_count;)
		if (!collect_mapping(&mappings[at], all->resets))
			spoil();
	return NULL;
}

/* Returns whether the watch still holds. An event that is under way now is found by the next call. */
int collect_marks(int threads, int resets)
{
	if (!__atomic_load_n(&is_spoilt, __ATOMIC_SEQ_CST))
		on_threads(threads, collect_mappings, &(struct collection){ .resets = resets });
	return mapping_count > 0 && !__atomic_load_n(&is_spoilt, __ATOMIC_SEQ_CST);
}

void end_watch(void)
{
	pthread_mutex_lock(&lock);
	for (size_t at = 0; at < process_count; at += 1) {
		release(&processes[at]);
		close(processes[at].pagemap);
	}
	process_count = mapping_count = is_spoilt = 0;
	pthread_mutex_unlock(&lock);
}
