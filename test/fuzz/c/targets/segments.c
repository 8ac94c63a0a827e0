/* godwit-segments writes a batch of pages into shared memory. */
#include "fuzz.h"

#include "segments/fill.c"

void seed(void)
{
	for (int page = 0; page < 64; page += 1)
		PUT((struct run){ page * PAGE, 1, page == 63 ? CONTENT : HOLE });
	PUT((char[PAGE]){ 1 });
}

void fuzz(const char *input, size_t bytes)
{
	const int segment = memfd_create("segment", 0);
	ftruncate(segment, 64 * PAGE);
	write_batch(segment, input, input + bytes);
	assert(lseek(segment, 0, SEEK_END) == 64 * PAGE);
}
