/* Memory outside the arena: the heap that brk resizes, and the busy pages. */
#include "churn.h"

#include <malloc.h>

/* A move copies another round only while more than 2 MiB keep changing. */
enum { HEAP_PAGES = 128, BUSY_PAGES = 700, BUSY_PER_STEP = 100, TAIL_PAGES = 16 };

static char *heap, *busy;
static int heap_pages, next_busy;
static struct stamp heap_stamps[HEAP_PAGES], busy_stamps[BUSY_PAGES];

static void check(const char *what, const char *start, const struct stamp *stamps, int first, int end)
{
	for (int at = first; at < end; at++)
		if (!holds(start + at * PAGE, stamps[at], false))
			wrong("%s page %p %s", what, start + at * PAGE, difference(start + at * PAGE, stamps[at]));
}

void open_heap(void)
{
	/* From now on, malloc leaves the break alone. */
	MUST(mallopt(M_MMAP_THRESHOLD, 0) && mallopt(M_TRIM_THRESHOLD, -1) && mallopt(M_ARENA_MAX, 1));
	heap = (char *)(((uintptr_t)sbrk(0) + PAGE - 1) & -PAGE);
	if (!is_on("busy"))
		return;
	MUST((busy = mmap(NULL, (BUSY_PAGES + TAIL_PAGES) * PAGE, READ_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)) != MAP_FAILED);
	memset(busy + BUSY_PAGES * PAGE, 1, TAIL_PAGES * PAGE);
	for (int at = 0; at < BUSY_PAGES; at++)
		fill(busy + at * PAGE, busy_stamps[at] = new_stamp());
}

void check_heap(void)
{
	check("heap", heap, heap_stamps, 0, heap_pages);
	if (busy != NULL)
		check("busy", busy, busy_stamps, 0, BUSY_PAGES);
}

enum outcome op_brk(void)
{
	int size = below(HEAP_PAGES + 1);
	check("heap", heap, heap_stamps, size, heap_pages);
	MUST(brk(heap + size * PAGE) == 0);
	for (int at = heap_pages; at < size; at++) {
		heap_stamps[at] = ZEROS;
		if (one_in(2))
			fill(heap + at * PAGE, heap_stamps[at] = new_stamp());
	}
	heap_pages = size;
	if (size == 0)
		return DONE;
	int at = below(size);
	poke(heap + at * PAGE, &heap_stamps[at]);
	return DONE;
}

/* Changes one word in each of the next busy pages, after it has checked that the last change is there. */
void keep_busy(void)
{
	for (int count = 0; busy != NULL && count < BUSY_PER_STEP; count++, next_busy = (next_busy + 1) % BUSY_PAGES) {
		char *page = busy + next_busy * PAGE;
		if (!holds_spot(page, busy_stamps[next_busy]))
			check("busy", busy, busy_stamps, next_busy, next_busy + 1);
		poke(page, &busy_stamps[next_busy]);
	}
}

void drop_busy_pages(void)
{
	if (busy != NULL)
		MUST(munmap(busy, BUSY_PAGES * PAGE) == 0);
	busy = NULL;
}

/* Takes most of the busy pages away and puts them back, so that pages which are written all the time change mappings. */
enum outcome op_remap_busy(void)
{
	if (busy == NULL)
		return IDLE;
	enum { FIRST = 50, PIECE = 600 };
	int flags = MREMAP_MAYMOVE | MREMAP_FIXED;
	char *home = busy + FIRST * PAGE, *away = mmap(NULL, PIECE * PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	MUST(away != MAP_FAILED && mremap(home, PIECE * PAGE, PIECE * PAGE, flags, away) == away);
	if (one_in(2)) {
		check("busy", away, busy_stamps + FIRST, 0, PIECE);
		for (int at = 0; at < PIECE; at++)
			poke(away + at * PAGE, &busy_stamps[FIRST + at]);
	}
	MUST(mremap(away, PIECE * PAGE, PIECE * PAGE, flags, home) == home);
	return DONE;
}

/*
 * Takes the end of the busy mapping away, or puts it back. If a move has begun to track both parts in between, they merge,
 * and the busy pages lose their tracking without having moved.
 */
enum outcome op_remap_tail(void)
{
	static char *away;
	if (busy == NULL)
		return IDLE;
	char *home = busy + BUSY_PAGES * PAGE;
	long length = TAIL_PAGES * PAGE;
	int flags = MREMAP_MAYMOVE | MREMAP_FIXED, reserved = MAP_PRIVATE | MAP_ANONYMOUS;
	if (away != NULL) {
		MUST(mremap(away, length, length, flags, home) == home);
		away = NULL;
		return DONE;
	}
	MUST((away = mmap(NULL, length, PROT_NONE, reserved, -1, 0)) != MAP_FAILED);
	MUST(mremap(home, length, length, flags, away) == away);
	MUST(mmap(home, length, PROT_NONE, reserved | MAP_FIXED_NOREPLACE, -1, 0) == home);
	return DONE;
}
