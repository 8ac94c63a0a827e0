/*
 * Finds the pages of segments that have changed, on the source. It reads these lines, and ends each answer with a `struct found`:
 *
 *   scan FD BYTES THREADS IS_SETTLED   Answers with the pages that have changed since the last scan. It hashes all pages, or
 *                                      the doubted ones of a watched segment; those stay in doubt unless IS_SETTLED. BYTES 0
 *                                      forgets the segment.
 *   save FD                            Answers with the hashes of the segment's pages.
 *   load FD BYTES                      Takes such hashes, which follow the line, as those of the pages that the target has.
 *   process PID USERFAULTFD            Begins to watch a process (marks.c).
 *   mapping FD BYTES START PAGES PAGE  That process has PAGES of the segment, from PAGE on, at the address START.
 *   collect THREADS RESETS             Doubts the pages that were written. The answer has 0 pages if the watch has ended.
 *   unwatch
 */
#include "segments.h"

#include <dlfcn.h>
#include <err.h>
#include <errno.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* Threads take this many pages at a time. */
#define CHUNK_PAGES 2048
/* Asking the kernel about fewer pages one by one is faster than asking about their whole chunk. */
#define FEW_PAGES 64
#define MAX_SEGMENTS 256

/* A length of 0 ends an answer. `pages` counts the batch's pages or, at the end of a scan, all existing pages of the segment. */
struct found {
	uint32_t length, pages;
};

static struct segment {
	int name, descriptor;
	uint64_t pages;
	char *memory;
	/* For each chunk, the hashes of the pages that the target has. 0 and a missing table stand for holes. */
	uint64_t **hashes;
	/* For a watched segment: a byte for each page, which is 0 if the page is unchanged since it was hashed. */
	unsigned char *doubted;
} segments[MAX_SEGMENTS];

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

static uint64_t chunks_of(uint64_t pages)
{
	return (pages + CHUNK_PAGES - 1) / CHUNK_PAGES;
}
static uint64_t hash_of(const char *page)
{
	return xxh3(page, PAGE) ?: 1;
}
static void on_bus_error(int number)
{
	siglongjmp(shrunk, number);
}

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
	/* Copy first: reading the page may raise SIGBUS, and the batch must be unchanged then. */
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
	const unsigned char *doubted = segment->doubted == NULL ? NULL : segment->doubted + first;
	uint64_t wanted = doubted == NULL ? count : 0;
	for (uint64_t at = 0; doubted != NULL && at < count; at += 1)
		wanted += doubted[at];
	if (wanted < FEW_PAGES || mincore(segment->memory + start, count * PAGE, resident) != 0)
		memset(resident, 0, count);
	for (uint64_t at = 0, offset = start; at < count; at += 1, offset += PAGE) {
		if (doubted != NULL && !doubted[at]) {
			existing += hashes[at] != 0;
			continue;
		}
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

static void unwatch(void)
{
	end_watch();
	for (struct segment *one = segments; one < segments + MAX_SEGMENTS; one += 1) {
		free(one->doubted);
		one->doubted = NULL;
	}
}

/* A slot is free if it has no pages. */
static struct segment *segment_named(int name)
{
	struct segment *free_place = NULL;
	for (struct segment *one = segments; one < segments + MAX_SEGMENTS; one += 1)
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

static struct segment *sized(int name, uint64_t bytes)
{
	struct segment *segment = segment_named(name);
	if (bytes / PAGE != segment->pages) {
		if (segment->doubted != NULL)
			unwatch();
		resize(segment, bytes / PAGE);
	}
	return segment;
}

static uint32_t scan_segment(struct segment *segment, int threads, int is_settled)
{
	struct scan scan = { .segment = segment };
	uint64_t chunks = chunks_of(segment->pages);
	on_threads((uint64_t)threads < chunks ? threads : (int)chunks, scan_chunks, &scan);
	if (segment->doubted != NULL && is_settled)
		memset(segment->doubted, 0, segment->pages);
	if (segment->pages == 0)
		close(segment->descriptor);
	return scan.pages;
}

static void save_hashes(const struct segment *segment)
{
	static const uint64_t holes[CHUNK_PAGES];
	for (uint64_t chunk = 0; chunk < chunks_of(segment->pages); chunk += 1) {
		put(&(struct found){ .length = sizeof(holes) }, sizeof(struct found));
		put(segment->hashes[chunk] ?: holes, sizeof(holes));
	}
}

static void load_hashes(struct segment *segment)
{
	for (uint64_t chunk = 0; chunk < chunks_of(segment->pages); chunk += 1)
		if (fread(segment->hashes[chunk] = checked(malloc(CHUNK_PAGES * 8)), 8, CHUNK_PAGES, stdin) != CHUNK_PAGES)
			errx(1, "the hashes are cut short");
}

static void add_mapping(struct segment *segment, uint64_t start, uint64_t pages, uint64_t first)
{
	if (segment->doubted == NULL)
		segment->doubted = memset(checked(malloc(segment->pages)), 1, segment->pages);
	/* A mapping may reach beyond the end of its segment. */
	if (first < segment->pages)
		watch_mapping(start, pages < segment->pages - first ? pages : segment->pages - first, segment->doubted + first);
}

/* Runs one command line. Returns the `pages` field of its answer. */
static uint32_t obey(const char *line)
{
	uint64_t bytes, start, pages, first;
	int name, one, other;
	if (sscanf(line, "scan %d %lu %d %d", &name, &bytes, &one, &other) == 4)
		return scan_segment(sized(name, bytes), one, other);
	if (sscanf(line, "collect %d %d", &one, &other) == 2) {
		if (collect_marks(one, other))
			return 1;
		unwatch();
	} else if (sscanf(line, "save %d", &name) == 1)
		save_hashes(segment_named(name));
	else if (sscanf(line, "load %d %lu", &name, &bytes) == 2)
		load_hashes(sized(name, bytes));
	else if (sscanf(line, "process %d %d", &one, &other) == 2)
		watch_process(one, parents(other));
	else if (sscanf(line, "mapping %d %lu %lu %lu %lu", &name, &bytes, &start, &pages, &first) == 5)
		add_mapping(sized(name, bytes), start, pages, first);
	else if (strcmp(line, "unwatch\n") == 0)
		unwatch();
	else
		errx(2, "unknown order: %s", line);
	return 0;
}

void scan_all(void)
{
	/* Debian always has this library, because apt needs it. The first function chooses the CPU's widest instructions. */
	void *library = dlopen("libxxhash.so.0", RTLD_NOW);
	if (library == NULL || (xxh3 = dlsym(library, "XXH3_64bits_dispatch") ?: dlsym(library, "XXH3_64bits")) == NULL)
		errx(1, "%s", dlerror());
	signal(SIGBUS, on_bus_error);
	setvbuf(stdout, NULL, _IONBF, 0);
	for (char line[256]; fgets(line, sizeof(line), stdin) != NULL;)
		put(&(struct found){ .pages = obey(line) }, sizeof(struct found));
}
