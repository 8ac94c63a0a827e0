/*
 * Hashes many blocks in one call, for agent/native/block-hash.ts. A digest is the XXH3 hash of 128 bits, with its last word
 * set to 1 if it would be all zeros, so that zeros can stand for "no digest". Hosts compare digests, also between versions.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#define PAGE_BYTES 4096
/* A piece of this size is still in the processor's cache when it is hashed. */
#define PIECE_BYTES (128 * 1024)

struct digest {
	uint64_t low, high;
};

/* From xxhash.h, which set-up does not install. The _dispatch variant uses the CPU's widest vector instructions. */
struct digest XXH3_128bits(const void *input, size_t length);
struct digest XXH3_128bits_dispatch(const void *input, size_t length) __attribute__((weak));

static size_t least(size_t a, size_t b)
{
	return a < b ? a : b;
}

/* The last block may be shorter than the others. */
void godwit_hash_blocks(const uint8_t *bytes, size_t length, size_t block_bytes, struct digest *digests)
{
	struct digest (*hash)(const void *, size_t) = XXH3_128bits_dispatch ? XXH3_128bits_dispatch : XXH3_128bits;

	for (size_t at = 0; at < length; at += block_bytes) {
		struct digest digest = hash(bytes + at, least(block_bytes, length - at));

		if (!digest.low && !digest.high)
			digest.high = 1ULL << 32;
		*digests++ = digest;
	}
}

/* Returns fewer bytes than requested only at the end of the file, or -errno. */
static ssize_t read_fully(int descriptor, uint8_t *into, size_t length, off_t position)
{
	size_t done = 0;

	while (done < length) {
		ssize_t got = pread(descriptor, into + done, length - done, position + done);

		if (got == 0)
			break;
		if (got > 0)
			done += got;
		else if (errno != EINTR)
			return -errno;
	}
	return done;
}

/* Reads a range of a file and hashes its blocks. Keeps the content in `into`, if given. Returns the bytes read, or -errno. */
ssize_t godwit_hash_file(int descriptor, off_t position, size_t length, size_t block_bytes, struct digest *digests, uint8_t *into)
{
	size_t piece_bytes = block_bytes >= PIECE_BYTES ? block_bytes : PIECE_BYTES - PIECE_BYTES % block_bytes;
	uint8_t *scratch = into ? NULL : malloc(piece_bytes);
	size_t done = 0;
	ssize_t got = 0;

	if (!into && !scratch)
		return -ENOMEM;
	while (done < length) {
		uint8_t *piece = into ? into + done : scratch;
		size_t wanted = least(piece_bytes, length - done);

		got = read_fully(descriptor, piece, wanted, position + done);
		if (got < 0)
			break;
		godwit_hash_blocks(piece, got, block_bytes, digests + done / block_bytes);
		done += got;
		if ((size_t)got < wanted)
			break;
	}
	free(scratch);
	return got < 0 ? got : (ssize_t)done;
}

/*
 * Reads runs of pages from a /proc/PID/mem into one buffer, one after the other, and hashes each page. A run is an address and a
 * number of pages. A page that cannot be read gets a digest of zeros: it was unmapped meanwhile, and later ones may still exist.
 */
void godwit_read_pages(int memory, const double (*runs)[2], size_t count, uint8_t *into, struct digest *digests)
{
	for (size_t run = 0; run < count; run++)
		for (size_t address = runs[run][0], left = runs[run][1]; left > 0;) {
			ssize_t got = pread(memory, into, least(left * PAGE_BYTES, PIECE_BYTES), address);
			size_t pages = got > 0 ? got / PAGE_BYTES : 0;

			if (got < 0 && errno == EINTR)
				continue;
			godwit_hash_blocks(into, pages * PAGE_BYTES, PAGE_BYTES, digests);
			if (!pages) {
				*digests = (struct digest){ 0, 0 };
				pages = 1;
			}
			address += pages * PAGE_BYTES;
			into += pages * PAGE_BYTES;
			digests += pages;
			left -= pages;
		}
}
