/* godwit-warm reads a list of cached pages. */
#include "fuzz.h"

#include "warm/read.c"

enum { FILE_PAGES = 2000, ROOM_PAGES = 5000 };

int open_file(int folder, const char *path, bool only_if_cached, uint64_t *pages)
{
	*pages = FILE_PAGES;
	return strlen(path) == 0 ? -1 : open_input();
}

uint64_t find_cached(int file, uint64_t first_page, uint64_t pages, unsigned char *is_cached)
{
	static uint64_t total;
	total += pages;
	assert(first_page < FILE_PAGES && pages <= FILE_PAGES - first_page && total <= ROOM_PAGES);
	memset(is_cached, 0, pages);
	return 0;
}

void seed(void)
{
	PUT((struct run){ 0, 300, 0, 8 });
	PUT("a/files");
	PUT((struct run){ 900, 1 });
}

void fuzz(const char *input, size_t bytes)
{
	read_list((char *[]){ "tree" }, 1, ROOM_PAGES);
}
