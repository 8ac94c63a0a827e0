/*
 * A file that was opened with O_TMPFILE can be given a name later, and a deleted one cannot. CRIU restores both by making a
 * file and deleting it. Here the first process that opens such a file copies it into a new O_TMPFILE, which all processes get.
 */
#define _GNU_SOURCE
#include <libgen.h>
#include <sys/sendfile.h>

#include "corrections.h"

static struct {
	int is_locked;
	/* The number of each file in CRIU's store of descriptors, plus one; 0 if it has not been made yet. */
	int stored[];
} *shared;

void prepare_nameless_files(void)
{
	if (ENTRY(nameless) != NULL && is_on(NAMELESS_FILES))
		shared = shared_zeros(sizeof(*shared) + COUNT(plan.nameless, struct nameless_entry) * sizeof(int));
}

static int open_again(int descriptor, int flags)
{
	char path[32];
	snprintf(path, sizeof(path), "/proc/self/fd/%d", descriptor);
	return open(path, flags & ~O_NOFOLLOW);
}

static int copy_file(int from, int to)
{
	struct stat file;
	for (off_t at = 0; (at = lseek(from, at, SEEK_DATA)) >= 0;)
		if (lseek(to, at, SEEK_SET) < 0 || sendfile(to, from, &at, (size_t)(lseek(from, at, SEEK_HOLE) - at)) <= 0)
			return 0;
	return errno == ENXIO && fstat(from, &file) == 0 && ftruncate(to, file.st_size) == 0 && fchown(to, file.st_uid, file.st_gid) == 0 &&
	       fchmod(to, file.st_mode & ALLPERMS) == 0 && futimens(to, (struct timespec[]){ file.st_atim, file.st_mtim }) == 0;
}

/* Returns its number in CRIU's store. */
static int make_nameless(int folder, const char *path, int like)
{
	const int made = openat(folder, dirname(strdupa(path)), O_TMPFILE | O_RDWR, 0600);
	const int from = made < 0 ? -1 : open_again(like, O_RDONLY);
	const int number = from >= 0 && copy_file(from, made) ? criu.fdstore_add(made) : -1;
	if (number < 0)
		give_up("this host cannot make a file without a name (O_TMPFILE) where a process has one open: %m");
	close(from);
	close(made);
	return number;
}

int as_nameless(int folder, const char *path, int flags, int opened)
{
	if (shared == NULL || opened < 0)
		return opened;
	EACH_ENTRY(nameless, one) {
		if (strcmp(one->text, path) != 0)
			continue;
		lock(&shared->is_locked);
		if (shared->stored[one->file] == 0)
			shared->stored[one->file] = make_nameless(folder, path, opened) + 1;
		unlock(&shared->is_locked);
		const int file = criu.fdstore_get(shared->stored[one->file] - 1);
		close(opened);
		opened = open_again(file, flags);
		close(file);
		break;
	}
	return opened;
}
