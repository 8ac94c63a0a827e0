/*
 * Compares files by where their blocks are. XFS never overwrites a block that two files share, so two files that have the
 * same block have the same bytes there.
 */
#include "trees.h"

#include <err.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/param.h>

#define EXTENTS_AT_A_TIME 1024

static void append(struct extents *extents, struct extent extent)
{
	if (extents->count == extents->room) {
		extents->room = MAX(16, 2 * extents->room);
		extents->list = checked(reallocarray(extents->list, extents->room, sizeof extent));
	}
	extents->list[extents->count++] = extent;
}

static void add_extents(struct extents *extents, int file, uint64_t size, bool is_for_data)
{
	static struct fiemap *map;
	if (map == NULL)
		map = checked(calloc(1, sizeof *map + EXTENTS_AT_A_TIME * sizeof(struct fiemap_extent)));
	for (uint64_t from = 0; from < size;) {
		*map = (struct fiemap){
			.fm_start = from,
			.fm_length = size - from,
			.fm_flags = from == 0 && is_for_data ? FIEMAP_FLAG_SYNC : 0,
			.fm_extent_count = EXTENTS_AT_A_TIME,
		};
		if (ioctl(file, FS_IOC_FIEMAP, map) != 0)
			err(1, "cannot list the blocks of a file");
		for (uint32_t at = 0; at < map->fm_mapped_extents; at++) {
			const struct fiemap_extent *found = &map->fm_extents[at];
			uint64_t start = MAX(from, found->fe_logical);
			from = MIN(size, found->fe_logical + found->fe_length);
			/* Unwritten (preallocated) extents read as zeros, and are sent as holes, as btrfs does. */
			if ((is_for_data && found->fe_flags & FIEMAP_EXTENT_UNWRITTEN) || start >= from)
				continue;
			bool is_placed = !(found->fe_flags & FIEMAP_EXTENT_UNKNOWN);
			uint64_t address = is_placed ? found->fe_physical + start - found->fe_logical : NOT_PLACED;
			append(extents, (struct extent){ start, from - start, address });
		}
		if (map->fm_mapped_extents < EXTENTS_AT_A_TIME)
			break;
	}
}

struct extents extents_of(int file, uint64_t size)
{
	struct extents extents = { 0 };
	add_extents(&extents, file, size, true);
	return extents;
}

void add_allocated(struct extents *extents, int file)
{
	add_extents(extents, file, WHOLE_BLOCKS(INT64_MAX), false);
}

/* Returns the data or the hole that begins at `offset`. `next` is where the search begins, and moves on with it. */
static struct extent extent_at(const struct extents *extents, size_t *next, uint64_t offset)
{
	while (*next < extents->count && extents->list[*next].offset + extents->list[*next].bytes <= offset)
		++*next;
	if (*next == extents->count)
		return (struct extent){ offset, UINT64_MAX - offset, HOLE };
	struct extent found = extents->list[*next];
	if (found.offset > offset)
		return (struct extent){ offset, found.offset - offset, HOLE };
	uint64_t skipped = offset - found.offset;
	return (struct extent){ offset, found.bytes - skipped, found.address == NOT_PLACED ? NOT_PLACED : found.address + skipped };
}

struct extents differences(const struct extents *old, const struct extents *new)
{
	struct extents parts = { 0 };
	size_t next_old = 0, next_new = 0;
	for (uint64_t offset = 0; offset < UINT64_MAX;) {
		struct extent before = extent_at(old, &next_old, offset), after = extent_at(new, &next_new, offset);
		after.bytes = MIN(before.bytes, after.bytes);
		if (before.address != after.address || after.address == NOT_PLACED)
			append(&parts, after);
		offset += after.bytes;
	}
	return parts;
}
