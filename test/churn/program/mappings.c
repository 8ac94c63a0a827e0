/* Operations that make, move, resize, protect and remove mappings. */
#include "churn.h"

void map_anonymous(struct range range)
{
	audit(range);
	int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED;
	MUST(mmap(address(range.first), range.pages * PAGE, READ_WRITE, flags, -1, 0) != MAP_FAILED);
	note_mapping(range, MAPPED, 0, 0);
}

static bool is_hole(const struct page *page)
{
	return !(page->flags & MAPPED);
}

enum outcome op_mmap(void)
{
	struct range range;
	if (!pick(one_in(2) ? is_hole : is_replaceable, 4 * any_length() % 1000 + 1, &range))
		return IDLE;
	map_anonymous(range);
	if (!one_in(4))
		write_pages(range);
	return DONE;
}

enum outcome op_munmap(void)
{
	struct range range;
	if (!pick(is_piece, any_length(), &range))
		return IDLE;
	unmap(range);
	return DONE;
}

static enum outcome protect(page_test *test, int protection)
{
	struct range range;
	if (!pick(test, any_length(), &range))
		return IDLE;
	MUST(mprotect(address(range.first), range.pages * PAGE, protection) == 0);
	EACH(at, range)
		pages[at].protection = protection;
	note_flags(range, 0, 0);
	return DONE;
}

static bool is_protected(const struct page *page)
{
	return is_mapped(page) && page->protection != READ_WRITE;
}

enum outcome op_mprotect(void)
{
	return one_in(4) ? protect(is_mapped, PROT_READ) : protect(is_protected, READ_WRITE);
}
enum outcome op_protect_none(void)
{
	return protect(is_mapped, PROT_NONE);
}
enum outcome op_protect_exec(void)
{
	return protect(is_anonymous, PROT_EXEC | (one_in(2) ? READ_WRITE : PROT_READ));
}

/*
 * Shortens a range until it lies within one of the kernel's mappings, as mremap demands. The model cannot know which
 * neighbours have merged, but an attempt to grow the range in place fails with EFAULT if it spans several.
 */
static struct range within_one_mapping(struct range range)
{
	for (;; range.pages = (range.pages * 3) / 4) {
		char *start = address(range.first);
		long length = range.pages * PAGE;
		if (mremap(start, length, length + PAGE, 0) != MAP_FAILED)
			MUST(munmap(start + length, PAGE) == 0);
		else if (errno == EFAULT && range.pages > 1)
			continue;
		else
			MUST(errno == ENOMEM);
		return range;
	}
}

static bool pick_piece(page_test *test, struct range *range)
{
	if (!pick(test, one_in(12) ? 500 + below(400) : (uint32_t)any_length(), range))
		return false;
	*range = within_one_mapping(*range);
	return true;
}

/* Returns by how many pages a mapping that ends with this page may grow. */
static int growth_after(const struct page *last)
{
	int blocks = last->object <= FILES ? BLOCKS : world->object[last->object].blocks;
	int room = last->object == 0 ? 32 : blocks - last->block - 1;
	return below(room + 1);
}

static void note_growth(struct range added)
{
	struct page last = pages[added.first - 1];
	note_mapping(added, last.flags & (MAPPED | SHARED | WIPE_ON_FORK | DONT_FORK), last.object, last.block + 1);
	EACH(at, added)
		pages[at].protection = last.protection;
}

/* Picks a place that does not overlap `from`. */
static bool pick_place(struct range from, int count, struct range *to)
{
	*to = (struct range){ below((count > 64 || one_in(6) ? ARENA_PAGES : HOT_PAGES) - count), count };
	return all(is_replaceable, *to) && (to->first + count <= from.first || to->first >= from.first + from.pages);
}

static void move(struct range from, struct range to, int flags)
{
	audit(to);
	MUST(mremap(address(from.first), from.pages * PAGE, to.pages * PAGE, MREMAP_MAYMOVE | MREMAP_FIXED | flags, address(to.first)) !=
	     MAP_FAILED);
	memcpy(&pages[to.first], &pages[from.first], from.pages * sizeof *pages);
	note_flags(to, 0, 0);
	note_growth((struct range){ to.first + from.pages, to.pages - from.pages });
	if (flags & MREMAP_DONTUNMAP) {
		EACH(at, from)
			note_discard(at);
		note_flags(from, 0, GUARD);
	} else
		note_mapping(from, 0, 0, 0);
}

enum outcome op_remap_move(void)
{
	struct range from, to;
	if (!pick_piece(is_piece, &from))
		return IDLE;
	int growth = one_in(3) ? growth_after(&pages[from.first + from.pages - 1]) : 0;
	if (!pick_place(from, from.pages + growth, &to))
		return IDLE;
	move(from, to, 0);
	return DONE;
}

enum outcome op_remap_dontunmap(void)
{
	struct range from, to;
	if (!pick_piece(is_anonymous, &from) || !pick_place(from, from.pages, &to))
		return IDLE;
	move(from, to, MREMAP_DONTUNMAP);
	return DONE;
}

enum outcome op_remap_grow(void)
{
	struct range range;
	if (!pick_piece(is_piece, &range))
		return IDLE;
	struct range added = { range.first + range.pages, growth_after(&pages[range.first + range.pages - 1]) };
	if (added.pages == 0 || !all(is_replaceable, added))
		return IDLE;
	unmap(added);
	MUST(mremap(address(range.first), range.pages * PAGE, (range.pages + added.pages) * PAGE, 0) != MAP_FAILED);
	note_growth(added);
	if (one_in(2))
		write_pages(added);
	return DONE;
}

enum outcome op_remap_shrink(void)
{
	struct range range;
	if (!pick_piece(is_piece, &range) || range.pages < 2)
		return IDLE;
	int lost = 1 + below(range.pages > 16 ? 16 : range.pages - 1);
	struct range tail = { range.first + range.pages - lost, lost };
	audit(tail);
	MUST(mremap(address(range.first), range.pages * PAGE, (range.pages - lost) * PAGE, 0) != MAP_FAILED);
	note_mapping(tail, 0, 0, 0);
	return DONE;
}

/* Takes a piece out of a mapping and puts it back, at once or at the next call. It then merges with its neighbours. */
enum outcome op_remap_back(void)
{
	static struct range home, away;
	if (away.pages == 0) {
		struct range place;
		if (!pick_piece(is_anonymous, &home) || !pick_place(home, home.pages, &place))
			return IDLE;
		move(home, away = place, 0);
		if (one_in(2))
			write_pages(away);
		if (one_in(2))
			return DONE;
	}
	bool is_intact = all(is_replaceable, home) && all(is_anonymous, away) && within_one_mapping(away).pages == away.pages;
	if (is_intact) {
		move(away, home, 0);
		if (one_in(2))
			write_pages(home);
		if (one_in(2))
			map_anonymous(away), write_pages(away);
	}
	away.pages = 0;
	return is_intact ? DONE : IDLE;
}
