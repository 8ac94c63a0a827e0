/* Writes pages of memory to a disk, for agent/pager/sealed-pages.ts. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "seal.h"

/* Writeback may lag by this much. Syncing gigabytes at once would hold up the commits of every database on the disk. */
#define BEHIND_BYTES (32 << 20)
/* The size of the largest folio. Writeback of a folio that is still being filled would write it twice. */
#define FOLIO_BYTES (2 << 20)

/* Seals `count` blocks in place, and writes them to their places in the file, from block `first` on. Returns 0 or an errno. */
int godwit_write_sealed(const uint8_t *key, int file, uint64_t first, uint8_t *blocks, size_t count, size_t block_bytes)
{
	const off_t start = first * block_bytes, length = count * block_bytes, filled = start - start % FOLIO_BYTES;

	for (size_t at = 0; at < count; at++)
		if (!seal_in_place(key, first + at, blocks + at * block_bytes, block_bytes))
			return ENOMEM;
	for (off_t done = 0; done < length;) {
		ssize_t written = pwrite(file, blocks + done, length - done, start + done);

		if (written >= 0)
			done += written;
		else if (errno != EINTR)
			return errno;
	}
	if (filled > 0 && sync_file_range(file, 0, filled, SYNC_FILE_RANGE_WRITE) != 0)
		return errno;
	return filled > BEHIND_BYTES && sync_file_range(file, 0, filled - BEHIND_BYTES, SYNC_FILE_RANGE_WAIT_BEFORE) != 0 ? errno : 0;
}
