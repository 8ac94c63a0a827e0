/* godwit-trees reads the log of a volume, which has a container's names, links and attributes. */
#include "fuzz.h"

#define main its_main
#include "trees/log.c"
#include "trees/main.c"
#include "trees/table.c"

void seed(void)
{
	PUT((uint32_t[SECTOR_BYTES / 4]){ htobe32(RECORD_MAGIC), [RECORD_LENGTH / 4] = htobe32(SECTOR_BYTES), [RECORD_CYCLE / 4] = htobe32(1),
	                                  [RECORD_OPERATIONS / 4] = htobe32(3) });
	PUT((uint32_t[OPERATION_BYTES / 4]){ htobe32(1), htobe32(sizeof(struct logged_inode)) });
	PUT((struct logged_inode){ INODE_MAGIC, .links = 1, .number = 7 });
	PUT((char[]){ [OPERATION_FLAGS] = GOES_ON, [OPERATION_BYTES + OPERATION_FLAGS] = WENT_ON });
}

void fuzz(const char *input, size_t bytes)
{
	device = 0;
	ring_sectors = 64;
	ftruncate(device, ring_sectors * SECTOR_BYTES);
	const uint64_t end = ring_sectors + howmany(bytes, SECTOR_BYTES), reached = read_log(ring_sectors, end, &(struct table){ 0 });
	assert(reached <= end);
	exit(reached == 0);
}
