/* Operations that change pages through madvise, or change what the kernel has noted about them. */
#include "churn.h"

/* Older C libraries lack these names. */
enum { POPULATE_READ = 22, POPULATE_WRITE = 23, COLLAPSE = 25, GUARD_INSTALL = 102, GUARD_REMOVE = 103 };

static bool advise(struct range range, int advice)
{
	return madvise(address(range.first), range.pages * PAGE, advice) == 0;
}

/* A kernel knows an advice if it accepts it for an empty range. */
static bool knows(int advice)
{
	return advise((struct range){ 0, 0 }, advice);
}

static void discard(struct range range, bool then_read)
{
	audit(range);
	MUST(advise(range, MADV_DONTNEED));
	EACH(at, range)
		note_discard(at);
	if (then_read)
		EACH(at, range)
			check_page(at);
}

enum outcome op_dontneed(void)
{
	struct range range;
	if (!pick(is_mapped, any_length(), &range))
		return IDLE;
	discard(range, one_in(2));
	return DONE;
}

static enum outcome advise_some(page_test *test, int advice, int set, int clear)
{
	struct range range;
	if (!pick(test, any_length(), &range))
		return IDLE;
	if (set == FREED)
		audit(range);
	MUST(advise(range, advice));
	note_flags(range, set, clear);
	return DONE;
}

static bool is_wiped(const struct page *page)
{
	return is_mapped(page) && page->flags & WIPE_ON_FORK;
}
static bool is_withheld(const struct page *page)
{
	return is_mapped(page) && page->flags & DONT_FORK;
}
static bool is_guard(const struct page *page)
{
	return is_mapped(page) && page->flags & GUARD;
}
static bool is_shared(const struct page *page)
{
	return is_mapped(page) && page->flags & SHARED;
}
static bool is_private_file(const struct page *page)
{
	return is_mapped(page) && page->object != 0 && !is_shared(page);
}
static bool is_removable(const struct page *page)
{
	return is_shared(page) && is_writable(page);
}

enum outcome op_free(void)
{
	return advise_some(is_anonymous, MADV_FREE, FREED, 0);
}
enum outcome op_pageout(void)
{
	return advise_some(is_mapped, MADV_PAGEOUT, 0, 0);
}

enum outcome op_wipeonfork(void)
{
	if (one_in(2))
		return advise_some(is_anonymous, MADV_WIPEONFORK, WIPE_ON_FORK, 0);
	return advise_some(is_wiped, MADV_KEEPONFORK, 0, WIPE_ON_FORK);
}

enum outcome op_dontfork(void)
{
	if (one_in(2))
		return advise_some(is_piece, MADV_DONTFORK, DONT_FORK, 0);
	return advise_some(is_withheld, MADV_DOFORK, 0, DONT_FORK);
}

enum outcome op_populate(void)
{
	if (!knows(POPULATE_READ))
		return LACKING;
	if (one_in(2))
		return advise_some(is_readable, POPULATE_READ, 0, 0);
	struct range range;
	if (!pick(is_writable, any_length(), &range))
		return IDLE;
	MUST(advise(range, POPULATE_WRITE));
	/* Pages of a private file mapping are now copies. A freed page may have become zeros, so it stays in doubt. */
	EACH(at, range)
		if (!(pages[at].flags & FREED))
			note_write(at, expected(at));
	return DONE;
}

enum outcome op_remove(void)
{
	struct range range;
	if (!pick(is_removable, 1 + below(8), &range))
		return IDLE;
	audit(range);
	if (!advise(range, MADV_REMOVE))
		return MUST(errno == EOPNOTSUPP), LACKING;
	EACH(at, range)
		note_write(at, ZEROS);
	return DONE;
}

/* Picks the place of a huge page outside the hot pages, where it is not split at once. */
static bool pick_huge(page_test *test, struct range *range)
{
	*range = (struct range){ HOT_PAGES + below((ARENA_PAGES - HOT_PAGES) / HUGE_PAGES) * HUGE_PAGES, HUGE_PAGES };
	return all(test, *range);
}

enum outcome op_huge(void)
{
	struct range range;
	if (!knows(MADV_HUGEPAGE))
		return LACKING;
	if (!pick_huge(is_replaceable, &range))
		return IDLE;
	map_anonymous(range);
	MUST(advise(range, MADV_HUGEPAGE));
	write_pages(one_in(3) ? (struct range){ range.first + below(HUGE_PAGES), 1 } : range);
	return DONE;
}

/* A read after MADV_DONTNEED maps the huge zero page. */
enum outcome op_huge_zero(void)
{
	struct range range;
	if (!knows(MADV_HUGEPAGE))
		return LACKING;
	if (!pick_huge(is_anonymous, &range))
		return IDLE;
	MUST(advise(range, MADV_HUGEPAGE));
	discard(range, true);
	return DONE;
}

enum outcome op_collapse(void)
{
	struct range range;
	if (!knows(COLLAPSE))
		return LACKING;
	if (!pick_huge(is_replaceable, &range))
		return IDLE;
	if (!all(is_buffer, range))
		map_anonymous(range), write_pages((struct range){ range.first, 1 + below(HUGE_PAGES) });
	/* The kernel declines for many passing reasons. */
	return advise(range, COLLAPSE) ? DONE : IDLE;
}

static enum outcome guard(page_test *test)
{
	struct range range;
	if (!knows(GUARD_INSTALL))
		return LACKING;
	if (!pick(test, 1 + below(3), &range))
		return IDLE;
	audit(range);
	/* Linux 6.13 and 6.14 guard only anonymous memory. */
	if (!advise(range, GUARD_INSTALL))
		return MUST(errno == EINVAL && test != is_anonymous), LACKING;
	EACH(at, range)
		note_discard(at);
	note_flags(range, GUARD, 0);
	return DONE;
}

enum outcome op_guard(void)
{
	return guard(is_anonymous);
}
enum outcome op_guard_file(void)
{
	return guard(is_private_file);
}
enum outcome op_guard_shared(void)
{
	return guard(is_shared);
}
enum outcome op_guard_remove(void)
{
	return knows(GUARD_REMOVE) ? advise_some(is_guard, GUARD_REMOVE, 0, GUARD) : LACKING;
}

/* Writing 4 clears the soft-dirty bits, and 1 the referenced bits. */
enum outcome op_clear_refs(void)
{
	int file = open("/proc/self/clear_refs", O_WRONLY);
	if (file < 0)
		return MUST(errno == ENOENT), LACKING;
	MUST(write(file, one_in(4) ? "1" : "4", 1) == 1);
	close(file);
	return DONE;
}
