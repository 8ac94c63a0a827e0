/*
 * Reads from the log of a mounted XFS which inodes have changed (fs/xfs/libxfs/xfs_log_format.h).
 *
 * A file that shares its blocks with a copy gets other blocks for whatever is written to it, and that logs its inode. So
 * after a sync the log names every file that differs from its copy, also one that was written through a mapping, by AIO
 * or through an overlayfs. It costs the writer nothing, and nobody has to listen meanwhile.
 *
 * The log is a ring of sectors. A position counts the sectors that were ever written to it, and 0 means none.
 */
#include "trees.h"

#include <endian.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#define SECTOR_BYTES 512
#define BLOCK_SECTORS (BLOCK_BYTES / SECTOR_BYTES)
#define MOST_SECTORS ((32 << 20) / SECTOR_BYTES)
#define RECORD_MAGIC 0xfeedbabe
/* A longer record has more than one sector as its head. Only mount options that the agent does not use make those. */
#define LONGEST_RECORD_BYTES (32 << 10)
#define INODE_MAGIC 0x494e
#define MOST_SPLIT 16

/* These are offsets in the superblock, and in the heads of a record and of an operation, which are all big-endian. */
enum { SUPER_LOG_START = 48, SUPER_GROUP_BLOCKS = 84, SUPER_LOG_BLOCKS = 96, SUPER_GROUP_BITS = 124 };
enum { RECORD_LENGTH = 12, RECORD_CYCLE = 16, RECORD_SECTOR = 20, RECORD_OPERATIONS = 40, RECORD_WORDS = 44, RECORD_SIZE = 320 };
enum { OPERATION_LENGTH = 4, OPERATION_FLAGS = 9, OPERATION_BYTES = 12 };
enum { GOES_ON = 4, WENT_ON = 8 };

/* This is struct xfs_log_dinode, in the host's byte order. */
struct logged_inode {
	uint16_t magic;
	char before_links[14];
	uint32_t links;
	char before_generation[72];
	uint32_t generation;
	char before_number[56];
	uint64_t number;
	char uuid[UUID_BYTES];
};

/* A region of a transaction may be split over records. A free slot has the position 0. */
static struct region {
	uint64_t position, bytes;
	uint32_t transaction;
	struct logged_inode start;
} regions[MOST_SPLIT];

static int device = -1;
static char device_link[NAME_MAX];
static uint64_t start_bytes, ring_sectors;

static uint32_t word_at(const unsigned char *bytes)
{
	uint32_t word;
	memcpy(&word, bytes, sizeof word);
	return be32toh(word);
}

static uint64_t position_of(const char *end)
{
	char path[PATH_MAX];
	snprintf(path, sizeof path, "/sys/fs/xfs/%s/log/log_%s_lsn", basename(device_link), end);
	FILE *file = fopen(path, "r");
	if (file == NULL)
		return 0;
	unsigned cycle, sector;
	bool is_read = fscanf(file, "%u:%u", &cycle, &sector) == 2;
	fclose(file);
	return is_read ? cycle * ring_sectors + sector : 0;
}

uint64_t log_head(int folder)
{
	static _Alignas(BLOCK_BYTES) unsigned char super[BLOCK_BYTES];
	char path[PATH_MAX];
	struct stat status, opened;
	if (fstat(folder, &status) != 0)
		return 0;
	snprintf(path, sizeof path, "/sys/dev/block/%u:%u", major(status.st_dev), minor(status.st_dev));
	if (readlink(path, device_link, sizeof device_link - 1) < 0)
		return 0;
	snprintf(path, sizeof path, "/dev/%s", basename(device_link));
	device = open(path, O_RDONLY | O_DIRECT);
	if (device < 0 || fstat(device, &opened) != 0 || opened.st_rdev != status.st_dev || read(device, super, sizeof super) != sizeof super)
		return 0;
	uint64_t start = (uint64_t)word_at(super + SUPER_LOG_START) << 32 | word_at(super + SUPER_LOG_START + 4);
	uint64_t group = start >> super[SUPER_GROUP_BITS];
	start_bytes = (group * word_at(super + SUPER_GROUP_BLOCKS) + start - (group << super[SUPER_GROUP_BITS])) * BLOCK_BYTES;
	ring_sectors = (uint64_t)word_at(super + SUPER_LOG_BLOCKS) * BLOCK_SECTORS;
	return position_of("head");
}

uint64_t log_tail(void)
{
	return position_of("tail");
}

static bool take_operation(const unsigned char *head, uint64_t position, struct table *inodes)
{
	uint32_t transaction = word_at(head), bytes = word_at(head + OPERATION_LENGTH);
	bool went_on = head[OPERATION_FLAGS] & WENT_ON;
	struct region *region = regions;
	while (region < regions + MOST_SPLIT && (went_on ? region->position == 0 || region->transaction != transaction : region->position != 0))
		region++;
	/* Skip a region that began before the first record: it describes an earlier change. */
	if (region == regions + MOST_SPLIT)
		return went_on;
	if (!went_on)
		*region = (struct region){ .position = position, .transaction = transaction };
	if (region->bytes + bytes <= sizeof region->start)
		memcpy((char *)&region->start + region->bytes, head + OPERATION_BYTES, bytes);
	region->bytes += bytes;
	if (head[OPERATION_FLAGS] & GOES_ON)
		return true;
	region->position = 0;
	/* The target of a symbolic link could look like an inode. With the generation in the key, it cannot hide a real one. */
	const struct logged_inode *inode = &region->start;
	if (region->bytes == sizeof *inode && inode->magic == INODE_MAGIC && inode->links > 0)
		put_row(inodes, (struct row){ scrambled(inode->number) ^ inode->generation, { inode->number, inode->generation } });
	return true;
}

/* Returns the record's length in sectors, or 0 if it is not whole on the disk. */
static uint64_t take_record(unsigned char *record, uint64_t position, uint64_t end, struct table *inodes)
{
	uint64_t bytes = word_at(record + RECORD_LENGTH), sectors = 1 + howmany(bytes, SECTOR_BYTES);
	if (word_at(record) != RECORD_MAGIC || word_at(record + RECORD_CYCLE) * ring_sectors + word_at(record + RECORD_SECTOR) != position ||
	    MAX(bytes, word_at(record + RECORD_SIZE)) > LONGEST_RECORD_BYTES || position + sectors > end)
		return 0;
	/* XFS overwrites the first word of each sector with the cycle number. The record's head has the original words. */
	for (uint64_t at = 1; at < sectors; at++) {
		if (word_at(record + at * SECTOR_BYTES) != (position + at) / ring_sectors)
			return 0;
		memcpy(record + at * SECTOR_BYTES, record + RECORD_WORDS + 4 * (at - 1), 4);
	}
	for (uint64_t at = 0, left = word_at(record + RECORD_OPERATIONS); left > 0; left--) {
		const unsigned char *head = record + SECTOR_BYTES + at;
		if ((at += OPERATION_BYTES) > bytes || (at += word_at(head + OPERATION_LENGTH)) > bytes || !take_operation(head, position, inodes))
			return 0;
	}
	return sectors;
}

uint64_t read_log(uint64_t from, uint64_t to, struct table *inodes)
{
	if (from == 0 || to < from || to - from > MOST_SECTORS)
		return 0;
	uint64_t first = from - from % BLOCK_SECTORS, end = roundup(to, BLOCK_SECTORS), sectors = 1;
	unsigned char *all = checked(aligned_alloc(BLOCK_BYTES, (end - first) * SECTOR_BYTES + BLOCK_BYTES));
	for (uint64_t at = first; at < end && sectors > 0; at += sectors) {
		sectors = MIN(end - at, ring_sectors - at % ring_sectors);
		ssize_t bytes = sectors * SECTOR_BYTES;
		if (pread(device, all + (at - first) * SECTOR_BYTES, bytes, start_bytes + at % ring_sectors * SECTOR_BYTES) != bytes)
			sectors = 0;
	}
	memset(regions, 0, sizeof regions);
	for (uint64_t at = from; at < to && sectors > 0; at += sectors)
		sectors = take_record(all + (at - first) * SECTOR_BYTES, at, to, inodes);
	free(all);
	for (int at = 0; at < MOST_SPLIT; at++)
		if (regions[at].position != 0)
			to = MIN(to, regions[at].position);
	return sectors > 0 ? to : 0;
}
