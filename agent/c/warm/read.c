/* Reads the listed pages on the target. The list is untrusted, and older than the files: what it names may be gone. */
#include "warm.h"

#include <err.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/sendfile.h>
#include <unistd.h>

#define PIECE_PAGES 256
/* Limits the reads in flight. The container's own reads queue behind them, and the kernel cannot reclaim their pages. */
#define AHEAD_PIECES 16
#define AHEAD_PAGES (2 * PIECE_PAGES)

static struct piece {
	int file;
	off_t offset;
	uint64_t pages;
} ahead[AHEAD_PIECES];
static uint64_t begun, ended, pages_ahead;
static int nowhere;

/* Waits for the oldest piece, and reads what the kernel has left out of it. Nothing is copied. */
static void end_piece(void)
{
	struct piece *piece = &ahead[ended++ % AHEAD_PIECES];
	if (sendfile(nowhere, piece->file, &piece->offset, piece->pages * PAGE) < 0)
		err(1, "cannot read a file");
	close(piece->file);
	pages_ahead -= piece->pages;
}

static void begin_piece(int file, uint64_t first_page, uint64_t pages)
{
	while (begun - ended == AHEAD_PIECES || pages_ahead + pages > AHEAD_PAGES)
		end_piece();
	/* The kernel's own readahead would bring pages that are not listed. */
	posix_fadvise(file, 0, 0, POSIX_FADV_RANDOM);
	posix_fadvise(file, first_page * PAGE, pages * PAGE, POSIX_FADV_WILLNEED);
	ahead[begun++ % AHEAD_PIECES] = (struct piece){ dup(file), first_page * PAGE, pages };
	pages_ahead += pages;
}

void read_list(char **trees, int count, uint64_t room_pages)
{
	int folders[count + 1], file = -1;
	uint64_t file_pages = 0, added = 0;
	/* A valid list names no more pages than a host can cache. This limit ends a list that repeats its runs for ever. */
	uint64_t may_name = 4 * (uint64_t)sysconf(_SC_PHYS_PAGES);
	nowhere = open("/dev/null", O_WRONLY);
	for (int tree = 0; tree < count; tree += 1)
		if ((folders[tree] = open(trees[tree], O_PATH | O_DIRECTORY)) < 0)
			err(1, "cannot open %s", trees[tree]);
	for (struct run run; added < room_pages && may_name > 0 && fread(&run, sizeof(run), 1, stdin) == 1;) {
		if (run.tree >= count || run.path_bytes >= PATH_MAX)
			errx(1, "the list is malformed");
		if (run.path_bytes > 0) {
			char path[PATH_MAX];
			if (fread(path, run.path_bytes, 1, stdin) != 1)
				break;
			path[run.path_bytes] = '\0';
			if (file >= 0)
				close(file);
			file = open_file(folders[run.tree], path, false, &file_pages);
		}
		if (file < 0 || run.first_page >= file_pages)
			continue;
		uint64_t end = least(run.first_page + least(run.pages, may_name), file_pages);
		may_name -= end - run.first_page;
		for (uint64_t first = run.first_page, pages; first < end && added < room_pages; first += pages) {
			unsigned char is_cached[PIECE_PAGES];
			pages = least(least(PIECE_PAGES, end - first), room_pages - added);
			uint64_t missing = pages - find_cached(file, first, pages, is_cached);
			if (missing > 0)
				begin_piece(file, first, pages);
			added += missing;
		}
	}
	while (ended < begun)
		end_piece();
	printf("%lu\n", added * PAGE);
}
