/*
 * Copies segments of shared memory for the agent, which is its parent and has them open. FD is the agent's descriptor.
 *
 *   godwit-segments scan   On the source. For each line "FD BYTES THREADS", it writes the pages that have changed since the
 *                          last such line, as batches that each follow a `struct found`. BYTES 0 forgets the segment.
 *   godwit-segments fill   On the target. It reads batches that each follow a `struct order`, and writes them.
 *
 * A batch is a sequence of runs, each a `struct run` and then its content, if it has some.
 *
 * No mark of the kernel tells which pages of a segment were written: a process may map it, write and end between two looks.
 * So a scan hashes every page. It is a process of its own because reading a segment that shrinks raises SIGBUS. The filler is
 * one because new pages count for the cgroup of their writer, which must be the container's.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define PAGE 4096UL
/* Threads take this many pages at a time. */
#define CHUNK_PAGES 2048
#define BATCH_BYTES (512 * 1024)
#define MOST_SEGMENTS 256
#define MOST_THREADS 8

/* The head of agent/migration/pages/page-run.ts. */
struct run {
	uint64_t offset;
	uint32_t pages, kind;
};
enum { HOLE, CONTENT };

/* A length of 0 ends a scan. `pages` then counts all pages of the segment that exist, and otherwise those in the batch. */
struct found {
	uint32_t length, pages;
};

/* A length of 0 means that the segment gets this size. */
struct order {
	uint32_t descriptor, length;
	uint64_t size;
};

static int parents(int descriptor)
{
	static int parent = -1;
	if (parent < 0)
		parent = syscall(SYS_pidfd_open, getppid(), 0);
	int own = syscall(SYS_pidfd_getfd, parent, descriptor, 0);
	if (own < 0)
		err(1, "cannot get the segment from the agent");
	return own;
}

static void *checked(void *memory)
{
	if (memory == NULL || memory == MAP_FAILED)
		err(1, "no memory");
	return memory;
}

/* --- scanning --- */

static struct segment {
	int name, descriptor;
	uint64_t pages;
	char *memory;
	/* For each chunk, the hashes of the pages that the target has. 0 and a missing table stand for holes. */
	uint64_t **hashes;
} segments[MOST_SEGMENTS];

struct scan {
	struct segment *segment;
	uint64_t next_chunk, pages;
};

struct batch {
	struct found head;
	char bytes[BATCH_BYTES];
	struct run *last;
};

static uint64_t (*xxh3)(const void *, size_t);
static __thread sigjmp_buf shrunk;

static uint64_t chunks_of(uint64_t pages) { return (pages + CHUNK_PAGES - 1) / CHUNK_PAGES; }
static uint64_t hash_of(const char *page) { return xxh3(page, PAGE) ?: 1; }
static void on_bus_error(int number) { siglongjmp(shrunk, number); }

static void put(const void *bytes, size_t length)
{
	static pthread_mutex_t output = PTHREAD_MUTEX_INITIALIZER;
	pthread_mutex_lock(&output);
	if (fwrite(bytes, length, 1, stdout) != 1)
		exit(1);
	pthread_mutex_unlock(&output);
}

static void flush(struct batch *batch)
{
	if (batch->head.length > 0)
		put(batch, sizeof(batch->head) + batch->head.length);
	batch->head = (struct found){ 0 };
	batch->last = NULL;
}

/* Adds a page, or a hole if there is no content. Returns the hash of the copy, because the page may be changing. */
static uint64_t add(struct batch *batch, uint64_t offset, const char *content)
{
	uint32_t kind = content == NULL ? HOLE : CONTENT;
	if (batch->head.length + sizeof(struct run) + PAGE > BATCH_BYTES)
		flush(batch);
	struct run *last = batch->last;
	int goes_on = last != NULL && last->kind == kind && last->offset + last->pages * PAGE == offset;
	char *end = batch->bytes + batch->head.length, *copy = end + (goes_on ? 0 : sizeof(struct run));
	/* The batch is changed only after this, which may raise SIGBUS. */
	if (content != NULL)
		memcpy(copy, content, PAGE);
	__atomic_signal_fence(__ATOMIC_SEQ_CST);
	if (!goes_on)
		*(batch->last = (struct run *)end) = (struct run){ .offset = offset, .kind = kind };
	batch->last->pages += 1;
	batch->head.length = copy - batch->bytes + (content == NULL ? 0 : PAGE);
	batch->head.pages += kind == CONTENT;
	return content == NULL ? 0 : hash_of(copy);
}

static uint64_t next_data(const struct segment *segment, uint64_t offset)
{
	off_t found = lseek(segment->descriptor, offset, SEEK_DATA);
	if (found < 0 && errno != ENXIO)
		err(1, "cannot find the pages of a segment");
	return found < 0 ? UINT64_MAX : (uint64_t)found;
}

/* Returns how many of the chunk's pages exist. Holes are not read, because that would fill them. */
static uint64_t scan_chunk(struct segment *segment, uint64_t chunk, struct batch *batch)
{
	uint64_t first = chunk * CHUNK_PAGES, start = first * PAGE, existing = 0;
	uint64_t count = segment->pages - first < CHUNK_PAGES ? segment->pages - first : CHUNK_PAGES;
	uint64_t data = next_data(segment, start);
	unsigned char resident[CHUNK_PAGES];
	if (data >= start + count * PAGE && segment->hashes[chunk] == NULL)
		return 0;
	uint64_t *hashes = segment->hashes[chunk] ?: (segment->hashes[chunk] = checked(calloc(CHUNK_PAGES, 8)));
	if (mincore(segment->memory + start, count * PAGE, resident) != 0)
		memset(resident, 0, count);
	for (uint64_t at = 0, offset = start; at < count; at += 1, offset += PAGE) {
		/* A page that is not resident may be in the swap. */
		if (!(resident[at] & 1) && data < offset)
			data = next_data(segment, offset);
		const char *content = resident[at] & 1 || data == offset ? segment->memory + offset : NULL;
		existing += content != NULL;
		if (hashes[at] == 0 ? content != NULL : content == NULL || hash_of(content) != hashes[at])
			hashes[at] = add(batch, offset, content);
	}
	return existing;
}

static void *scan_chunks(void *argument)
{
	struct scan *scan = argument;
	struct batch *batch = checked(calloc(1, sizeof(*batch)));
	/* If the segment has shrunk, the rest of the chunk is left out. A frozen container cannot shrink it. */
	sigsetjmp(shrunk, 1);
	for (uint64_t chunk; (chunk = __atomic_fetch_add(&scan->next_chunk, 1, __ATOMIC_RELAXED)) < chunks_of(scan->segment->pages);)
		__atomic_fetch_add(&scan->pages, scan_chunk(scan->segment, chunk, batch), __ATOMIC_RELAXED);
	flush(batch);
	free(batch);
	return NULL;
}

/* The mapping stays from one scan to the next: filling its page tables takes longer than hashing. */
static void resize(struct segment *segment, uint64_t pages)
{
	uint64_t before = chunks_of(segment->pages), after = chunks_of(pages);
	if (segment->pages == 0)
		segment->memory = checked(mmap(NULL, pages * PAGE, PROT_READ, MAP_SHARED, segment->descriptor, 0));
	else if (pages == 0)
		munmap(segment->memory, segment->pages * PAGE);
	else
		segment->memory = checked(mremap(segment->memory, segment->pages * PAGE, pages * PAGE, MREMAP_MAYMOVE));
	for (uint64_t chunk = after; chunk < before; chunk += 1)
		free(segment->hashes[chunk]);
	segment->hashes = checked(realloc(segment->hashes, (after + 1) * sizeof(*segment->hashes)));
	for (uint64_t chunk = before; chunk < after; chunk += 1)
		segment->hashes[chunk] = NULL;
	for (uint64_t page = pages; page % CHUNK_PAGES != 0 && segment->hashes[after - 1] != NULL; page += 1)
		segment->hashes[after - 1][page % CHUNK_PAGES] = 0;
	segment->pages = pages;
}

/* A place is free if it has no pages. */
static struct segment *segment_named(int name)
{
	struct segment *free_place = NULL;
	for (struct segment *one = segments; one < segments + MOST_SEGMENTS; one += 1)
		if (one->pages == 0)
			free_place = one;
		else if (one->name == name)
			return one;
	if (free_place == NULL)
		errx(1, "too many segments");
	free_place->name = name;
	free_place->descriptor = parents(name);
	return free_place;
}

static void scan_all(void)
{
	/* Debian always has this library, because apt needs it. The first function chooses the CPU's widest instructions. */
	void *library = dlopen("libxxhash.so.0", RTLD_NOW);
	if (library == NULL || (xxh3 = dlsym(library, "XXH3_64bits_dispatch") ?: dlsym(library, "XXH3_64bits")) == NULL)
		errx(1, "%s", dlerror());
	signal(SIGBUS, on_bus_error);
	setvbuf(stdout, NULL, _IONBF, 0);
	unsigned long bytes;
	for (int name, wanted; scanf("%d %lu %d", &name, &bytes, &wanted) == 3;) {
		struct scan scan = { .segment = segment_named(name) };
		pthread_t threads[MOST_THREADS];
		int count = 0;
		if (bytes / PAGE != scan.segment->pages)
			resize(scan.segment, bytes / PAGE);
		while (count + 1 < wanted && count + 1 < MOST_THREADS && (uint64_t)count + 1 < chunks_of(bytes / PAGE) &&
		       pthread_create(&threads[count], NULL, scan_chunks, &scan) == 0)
			count += 1;
		scan_chunks(&scan);
		while (count > 0)
			pthread_join(threads[--count], NULL);
		if (scan.segment->pages == 0)
			close(scan.segment->descriptor);
		put(&(struct found){ .pages = scan.pages }, sizeof(struct found));
	}
}

/* --- filling --- */

/* The batch comes from another host. */
static void write_batch(int segment, const char *at, const char *end)
{
	struct stat status;
	struct run run;
	if (fstat(segment, &status) != 0)
		err(1, "cannot look at a segment");
	while (at < end) {
		if ((size_t)(end - at) < sizeof(run))
			errx(1, "a run of pages is cut short");
		memcpy(&run, at, sizeof(run));
		at += sizeof(run);
		uint64_t length = run.pages * PAGE, size = status.st_size;
		if (run.offset > size || length > size - run.offset || (run.kind != HOLE && length > (size_t)(end - at)))
			errx(1, "a run of pages lies outside of its segment, or is cut short");
		if (run.kind == HOLE ? fallocate(segment, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, run.offset, length) != 0
				     : pwrite(segment, at, length, run.offset) != (ssize_t)length)
			err(1, "cannot write to a segment");
		at += run.kind == HOLE ? 0 : length;
	}
}

static void fill_all(void)
{
	static char batch[BATCH_BYTES];
	for (struct order order; fread(&order, sizeof(order), 1, stdin) == 1;) {
		int segment = parents(order.descriptor);
		if (order.length == 0 && ftruncate(segment, order.size) != 0)
			err(1, "cannot resize a segment");
		if (order.length > BATCH_BYTES || fread(batch, 1, order.length, stdin) != order.length)
			errx(1, "a batch of pages is too long, or cut short");
		write_batch(segment, batch, batch + order.length);
		close(segment);
	}
}

int main(int count, char **arguments)
{
	if (count == 2 && strcmp(arguments[1], "scan") == 0)
		scan_all();
	else if (count == 2 && strcmp(arguments[1], "fill") == 0)
		fill_all();
	else
		errx(2, "usage: godwit-segments scan|fill");
	return 0;
}
