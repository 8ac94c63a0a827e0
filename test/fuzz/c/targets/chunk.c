/* The agent's library packs any memory into a chunk, and unpacks any chunk. */
#include "fuzz.h"

#include "bulk/chunk.c"

void seed(void)
{
	PUT((char[2 *BLOCK_BYTES + 9]){ 2, [2 * BLOCK_BYTES] = 1 });
}

void fuzz(const char *input, size_t bytes)
{
	uint8_t map[MAX_MAP_BYTES] = { 0 }, *packed = memcpy(malloc(bytes), input, bytes), *raw = malloc(bytes);
	const size_t rest = leave_out_zeros(packed, bytes, map),
	             size = compress(take_workspace(), packed, rest, &(struct job){ { bytes % 2 } });
	assert(godwit_unpack_chunk(packed, size, size < rest, rest < bytes ? map : NULL, raw, bytes) && memcmp(raw, input, bytes) == 0);
	DRAW(map);
	godwit_unpack_chunk(packed, size, size < rest, map, raw, bytes);
	godwit_unpack_chunk((const uint8_t *)input, bytes, bytes % 2, map, raw, bytes);
}
