/*
 * Makes a tree equal to another one of the same file system, with shared blocks. Only what differs is touched, so a second
 * run is short: the agent mirrors a running container's files once, freezes it, and mirrors them again.
 */
#include "trees.h"

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/fs.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

/* Direct I/O sets the ctime when it begins. A file that has not changed for this long has none under way. */
#define LONGEST_IO_MS (600 * 1000)

static struct table origins;
static uint64_t version;
static bool is_live, has_version = true;
/* Whether the current file, or any file, changed its size while it was copied. */
static bool is_resized, has_resized;

static void add_to_version(const struct stat *status)
{
	version += scrambled(scrambled(status->st_ino) ^ changed_ns(status));
}

static void share(const char *path, int source, const struct stat *status, uint64_t offset, uint64_t bytes)
{
	/* A length of 0 clones to the end of the file, which need not be block-aligned. */
	bool is_last = offset + bytes >= (uint64_t)status->st_size;
	struct file_clone_range range = { source, offset, is_last ? 0 : bytes, offset };
	if (ioctl(opened_for_writing(path), FICLONERANGE, &range) == 0)
		return;
	if (errno != EINVAL || !is_live)
		err(1, "cannot share the blocks of /%s", path);
	is_resized = true;
}

static void share_parts(const char *path, int source, const struct stat *status, const struct extents *parts)
{
	for (size_t at = 0; at < parts->count;) {
		uint64_t offset = parts->list[at].offset, end = offset;
		for (; at < parts->count && parts->list[at].offset == end; at++)
			end += parts->list[at].bytes;
		share(path, source, status, offset, end - offset);
	}
}

/* A direct write in flight would complete without a new ctime. Cloning any block of the file waits for it. */
static bool wait_for_io(const char *path, int source, const struct stat *status)
{
	struct stat now;
	if (!is_live || age_ms(status) > LONGEST_IO_MS)
		return false;
	share(path, source, status, 0, BLOCK_BYTES);
	is_resized |= fstat(source, &now) != 0 || now.st_size != status->st_size;
	return true;
}

static void note_copy(const char *path, const struct stat *status, struct origin origin, const struct stat *untouched)
{
	struct stat copy;
	if (is_resized)
		origin = (struct origin){ 0 };
	has_resized |= is_resized;
	is_resized = false;
	add_to_version(status);
	has_version &= origin.inode != 0;
	if (origin.inode == 0 || S_ISDIR(status->st_mode))
		return;
	if (untouched == NULL && lstat(path, &copy) != 0)
		err(1, "cannot look at the copy of /%s", path);
	note_origin(&origins, untouched != NULL ? untouched : &copy, origin);
}

/* Prints "changing" if the copy is not consistent, and "unknown" if a later change might not alter the version. */
void mirror(const char *notes, const char *from, const char *to, bool from_live)
{
	is_live = from_live;
	struct tree new = open_tree(notes, from, is_live), old = open_tree(notes, to, false);
	forget_origins(notes, &old);
	if (fchdir(old.folder) != 0)
		err(1, "cannot enter %s", to);
	bool is_steady = compare(&old, &new, &(struct changes){ apply, share_parts, wait_for_io, note_copy });
	save_origins(notes, &old, &origins);
	if (!is_steady || has_resized)
		puts("changing");
	else if (!has_version)
		puts("unknown");
	else
		printf("%016" PRIx64 "\n", version);
}

static void count_entry(int folder, const char *name, const char *path, const struct stat *status)
{
	static struct table linked;
	(void)folder, (void)name, (void)path;
	if (!S_ISDIR(status->st_mode) && status->st_nlink > 1) {
		if (find_row(&linked, status->st_ino) != NULL)
			return;
		put_row(&linked, (struct row){ .inode = status->st_ino });
	}
	add_to_version(status);
}

void print_version(const char *notes, const char *path)
{
	struct tree tree = open_tree(notes, path, true);
	visit(&tree, count_entry);
	printf("%016" PRIx64 "\n", version);
}
