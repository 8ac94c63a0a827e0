/* The model of a process's arena: what each page must hold, how it is checked, and plain reads and writes. */
#include "churn.h"

/* The kernel puts nothing here by itself, so holes in the arena stay free. */
#define ARENA ((char *)0x200000000000)

struct page *pages;

char *address(int at)
{
	return ARENA + at * PAGE;
}
static struct block *block_of(const struct page *page)
{
	return &world->object[page->object].block[page->block];
}

static bool is_past_end(const struct page *page)
{
	return page->object != 0 && page->block >= world->object[page->object].blocks;
}

bool is_idle(const struct page *page)
{
	return !(page->flags & BUSY);
}
bool is_mapped(const struct page *page)
{
	return is_idle(page) && page->flags & MAPPED;
}
bool is_replaceable(const struct page *page)
{
	return is_idle(page) && !(page->flags & WHOLE);
}
bool is_piece(const struct page *page)
{
	return is_mapped(page) && is_replaceable(page);
}
bool is_anonymous(const struct page *page)
{
	return is_mapped(page) && page->object == 0;
}
static bool has_content(const struct page *page)
{
	return is_mapped(page) && !(page->flags & GUARD) && !is_past_end(page);
}
bool is_readable(const struct page *page)
{
	return has_content(page) && page->protection & PROT_READ;
}
bool is_writable(const struct page *page)
{
	return has_content(page) && page->protection & PROT_WRITE;
}
/* Neither another process nor the kernel changes such a page, so it can be used for I/O. */
bool is_buffer(const struct page *page)
{
	return is_writable(page) && page->object == 0 && !(page->flags & FREED);
}

int any_length(void)
{
	return 1 + below(one_in(60) ? 900 : one_in(6) ? 64 : 8);
}

/* Picks up to `most` adjacent pages that pass the test. Returns false if it finds none. */
bool pick(page_test *test, int most, struct range *range)
{
	int zone = most > 64 || one_in(6) ? ARENA_PAGES : HOT_PAGES, start = below(zone);
	for (int tried = 0; tried < zone; tried++) {
		int first = (start + tried) % zone, count = 0;
		while (count < most && first + count < ARENA_PAGES && test(&pages[first + count]))
			count++;
		*range = (struct range){ first, count };
		if (count > 0)
			return true;
	}
	return false;
}

bool all(page_test *test, struct range range)
{
	if (range.first + range.pages > ARENA_PAGES)
		return false;
	EACH(at, range)
		if (!test(&pages[at]))
			return false;
	return true;
}

struct stamp expected(int at)
{
	const struct page *page = &pages[at];
	bool is_own = page->object == 0 || (page->flags & COPIED && page->cuts == block_of(page)->cuts);
	return is_own ? page->stamp : block_of(page)->stamp;
}

/* Returns the line of /proc/self/maps that covers the page. */
static const char *mapping_of(int at)
{
	static char line[200];
	FILE *maps = fopen("/proc/self/maps", "r");
	for (char *start, *end; maps != NULL && fscanf(maps, " %199[^\n]", line) == 1;)
		if (sscanf(line, "%p-%p", (void **)&start, (void **)&end) == 2 && start <= address(at) && address(at) < end)
			return line;
	return "no mapping";
}

static _Noreturn void wrong_page(int at, const char *how)
{
	const struct page *page = &pages[at];
	wrong("page %p %s; flags %#x, protection %d, object %d, block %d, last changed by %s; in %s", address(at), how, page->flags,
	      page->protection, page->object, page->block, kinds[page->last_kind].name, mapping_of(at));
}

/* The kernel reads the page as a path, and reports a fault as an error instead of a signal. */
static bool faults(int at)
{
	return access(address(at), F_OK) != 0 && errno == EFAULT;
}

static void check_content(int at)
{
	if (!holds(address(at), expected(at), pages[at].flags & FREED))
		wrong_page(at, difference(address(at), expected(at)));
}

void check_page(int at)
{
	const struct page *page = &pages[at];
	if (!is_idle(page) || is_past_end(page))
		return;
	if (is_readable(page))
		return check_content(at);
	if (!faults(at))
		wrong_page(at, "can be read, but must fault");
	if (!has_content(page))
		return;
	MUST(mprotect(address(at), PAGE, PROT_READ) == 0);
	check_content(at);
	MUST(mprotect(address(at), PAGE, page->protection) == 0);
}

void check_arena(void)
{
	for (int at = 0; at < ARENA_PAGES + options.ballast_pages; at++)
		check_page(at);
}

/*
 * Checks pages before their content is replaced, which would hide a stale one. It leaves some out, because the kernel
 * takes other paths for a write that no read precedes.
 */
void audit(struct range range)
{
	if (one_in(4))
		return;
	EACH(at, range)
		if (is_readable(&pages[at]) && expected(at).body != 0)
			check_content(at);
}

void note_flags(struct range range, int set, int clear)
{
	EACH(at, range) {
		pages[at].flags = (pages[at].flags & ~clear) | set;
		pages[at].last_kind = current_kind;
	}
}

void note_write(int at, struct stamp stamp)
{
	struct page *page = &pages[at];
	if (page->flags & SHARED)
		block_of(page)->stamp = stamp;
	page->stamp = stamp;
	page->cuts = block_of(page)->cuts;
	note_flags((struct range){ at, 1 }, page->object != 0 && !(page->flags & SHARED) ? COPIED : 0, FREED);
}

/* Notes that a page has lost its private content. */
void note_discard(int at)
{
	pages[at].stamp = ZEROS;
	note_flags((struct range){ at, 1 }, 0, COPIED | FREED);
}

void note_mapping(struct range range, int flags, int object, int block)
{
	EACH(at, range)
		pages[at] = (struct page){
			.flags = flags, .protection = READ_WRITE, .object = object, .block = object == 0 ? 0 : block++, .last_kind = current_kind
		};
}

void unmap(struct range range)
{
	if (range.pages == 0)
		return;
	audit(range);
	MUST(munmap(address(range.first), range.pages * PAGE) == 0);
	note_mapping(range, 0, 0, 0);
}

void write_pages(struct range range)
{
	EACH(at, range) {
		if (!is_writable(&pages[at]))
			continue;
		struct stamp stamp = new_stamp();
		fill(address(at), stamp);
		note_write(at, stamp);
	}
}

void open_arena(void)
{
	struct range whole = { 0, ARENA_PAGES + options.ballast_pages };
	MUST((pages = calloc(whole.pages, sizeof *pages)) != NULL);
	map_anonymous(whole);
	write_pages((struct range){ 0, ARENA_PAGES * 3 / 4 });
	write_pages((struct range){ ARENA_PAGES, options.ballast_pages });
}

enum outcome op_read(void)
{
	struct range range;
	if (!pick(is_idle, 1 + below(16), &range))
		return IDLE;
	EACH(at, range)
		check_page(at);
	return DONE;
}

enum outcome op_write(void)
{
	struct range range;
	if (!pick(is_writable, any_length(), &range))
		return IDLE;
	audit(range);
	write_pages(range);
	return DONE;
}

static bool can_poke(const struct page *page)
{
	return is_writable(page) && !(page->flags & FREED);
}

static enum outcome poke_pages(struct range range)
{
	EACH(at, range) {
		struct stamp stamp = expected(at);
		poke(address(at), &stamp);
		note_write(at, stamp);
	}
	return DONE;
}

enum outcome op_poke(void)
{
	struct range range;
	return pick(can_poke, any_length(), &range) ? poke_pages(range) : IDLE;
}

enum outcome op_ballast(void)
{
	if (options.ballast_pages == 0)
		return IDLE;
	struct range range = { ARENA_PAGES + below(options.ballast_pages), 1 };
	return can_poke(&pages[range.first]) ? poke_pages(range) : IDLE;
}
