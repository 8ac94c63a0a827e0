/* Writes the pages of segments on the target. */
#include "segments.h"

#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PUNCH (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE)

/* A length of 0 means that the segment gets this size. */
struct order {
	uint32_t descriptor, length;
	uint64_t size;
};

/* Validates the batch, because it comes from another host. */
static void write_batch(int segment, const char *at, const char *end)
{
	struct stat status;
	struct run run;
	if (fstat(segment, &status) != 0)
		err(1, "cannot look at a segment");
	while (at < end) {
		if ((size_t)(end - at) < sizeof(run))
			errx(1, "a run of pages is cut short");
		memcpy(&run, at, sizeof(run));
		at += sizeof(run);
		uint64_t length = run.pages * PAGE, size = status.st_size;
		if (run.offset > size || length > size - run.offset || (run.kind != HOLE && length > (size_t)(end - at)))
			errx(1, "a run of pages lies outside of its segment, or is cut short");
		if (run.kind == HOLE ? fallocate(segment, PUNCH, run.offset, length) != 0
		                     : pwrite(segment, at, length, run.offset) != (ssize_t)length)
			err(1, "cannot write to a segment");
		at += run.kind == HOLE ? 0 : length;
	}
}

void fill_all(void)
{
	static char batch[BATCH_BYTES];
	for (struct order order; fread(&order, sizeof(order), 1, stdin) == 1;) {
		int segment = parents(order.descriptor);
		/* CRIU restores a partial last page itself, so clear any data that an earlier size has left there. */
		if (order.length == 0 && (ftruncate(segment, order.size) != 0 || fallocate(segment, PUNCH, order.size / PAGE * PAGE, PAGE) != 0))
			err(1, "cannot resize a segment");
		if (order.length > BATCH_BYTES || fread(batch, 1, order.length, stdin) != order.length)
			errx(1, "a batch of pages is too long, or cut short");
		write_batch(segment, batch, batch + order.length);
		close(segment);
	}
}
