/* Adds up the room that some trees would take if the file system had no others. It works on btrfs, too. */
#include "trees.h"

#include <fcntl.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/vfs.h>
#include <unistd.h>

/* An entry takes about this much beside its data. */
#define XFS_ENTRY_BYTES 512
#define BTRFS_ENTRY_BYTES 768
/* btrfs keeps a file up to this size in its metadata. */
#define INLINE_BYTES 2048
/* In a single tree, a file up to this size is taken to share no blocks, which saves opening it. */
#define SMALL_BYTES (64 << 10)

static bool is_btrfs, is_single, shares_metadata;
static struct table linked;
static struct extents placed;
static uint64_t total_bytes;

static bool add_extents(int folder, const char *name)
{
	struct stat status;
	int file = openat(folder, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);
	if (file < 0)
		return false;
	if (fstat(file, &status) == 0 && S_ISREG(status.st_mode))
		add_allocated(&placed, file);
	close(file);
	return true;
}

static void add_entry(int folder, const char *name, const char *path, const struct stat *status)
{
	(void)path;
	if (IS_LINKED(status)) {
		if (find_row(&linked, status->st_ino) != NULL)
			return;
		put_row(&linked, (struct row){ .inode = status->st_ino });
	}
	bool is_inline = is_btrfs && status->st_size <= INLINE_BYTES;
	if (!shares_metadata)
		total_bytes += (is_btrfs ? BTRFS_ENTRY_BYTES : XFS_ENTRY_BYTES) + (is_inline ? status->st_size : 0);
	if (is_inline)
		return;
	if (!S_ISREG(status->st_mode) || (is_single && status->st_size <= SMALL_BYTES) || !add_extents(folder, name))
		total_bytes += 512 * status->st_blocks;
}

static int by_address(const void *one, const void *other)
{
	const struct extent *a = one, *b = other;
	return (a->address > b->address) - (a->address < b->address);
}

/* Joins the extents that overlap, so that many snapshots of the same files need little memory. */
static void join_extents(void)
{
	size_t count = 0;
	if (placed.count > 0)
		qsort(placed.list, placed.count, sizeof *placed.list, by_address);
	for (size_t at = 0; at < placed.count; at++) {
		struct extent next = placed.list[at], *last = count == 0 ? NULL : &placed.list[count - 1];
		if (next.address == NOT_PLACED)
			total_bytes += next.bytes;
		else if (last != NULL && next.address <= last->address + last->bytes)
			last->bytes = MAX(last->bytes, next.address + next.bytes - last->address);
		else
			placed.list[count++] = next;
	}
	placed.count = count;
}

void print_usage(char **paths, int count)
{
	is_single = count == 1;
	for (int at = 0; at < count; at++) {
		struct tree tree = { .folder = open_folder(paths[at]), .is_live = true };
		struct statfs system;
		is_btrfs = fstatfs(tree.folder, &system) == 0 && system.f_type == BTRFS_SUPER_MAGIC;
		shares_metadata = is_btrfs && at > 0;
		visit(&tree, NULL, add_entry);
		join_extents();
		close(tree.folder);
		clear_table(&linked);
	}
	for (size_t at = 0; at < placed.count; at++)
		total_bytes += placed.list[at].bytes;
	printf("%" PRIu64 "\n", total_bytes);
}
