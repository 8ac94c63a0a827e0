/*
 * Makes and opens the chunks of a stream between agents, for agent/stream/compression.ts and sealing.ts.
 * proto/godwit/v1/stream.proto has the format. Each call works on one chunk, in place where it can, on any thread.
 */
#define _GNU_SOURCE
#include <endian.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>
#include <time.h>

#include "seal.h"

/* From zstd.h and openssl/evp.h, which set-up does not install. The cipher comes from Node's exported OpenSSL. */
void *ZSTD_createCCtx(void);
void *ZSTD_createDCtx(void);
size_t ZSTD_compressCCtx(void *context, void *room, size_t room_bytes, const void *bytes, size_t length, int level);
size_t ZSTD_decompressDCtx(void *context, void *room, size_t room_bytes, const void *bytes, size_t length);
size_t ZSTD_compressBound(size_t length);
unsigned ZSTD_isError(size_t result);
void *EVP_CIPHER_CTX_new(void);
void EVP_CIPHER_CTX_free(void *context);
const void *EVP_aes_256_gcm(void);
int EVP_CipherInit_ex(void *context, const void *cipher, void *engine, const uint8_t *key, const uint8_t *nonce, int encrypts);
int EVP_CipherUpdate(void *context, uint8_t *out, int *out_length, const uint8_t *in, int length);
int EVP_CipherFinal_ex(void *context, uint8_t *out, int *out_length);
int EVP_CIPHER_CTX_ctrl(void *context, int type, int length, void *data);
#define EVP_CTRL_GCM_GET_TAG 0x10
#define EVP_CTRL_GCM_SET_TAG 0x11

#define NONCE_BYTES 12
#define KIND_CHUNK 1
enum encoding { STORED = 1, ZSTD = 2, ZERO = 3 };
enum tag { TAG_ENCODING = 24, TAG_PAYLOAD = 42, TAG_ZERO_BLOCKS = 66 };

#define MAX_RAW_BYTES (1024 * 1024)
/* Blocks of zeros are smaller than a page because pages are not aligned in a chunk: record headers lie between them. */
#define BLOCK_BYTES 1024
#define MAX_MAP_BYTES (MAX_RAW_BYTES / BLOCK_BYTES / 8)
/* If fewer than one in this many blocks are zeros, compacting the others costs more than it saves. */
#define FEWEST_ZEROS 32
/* A saving of less than one byte in this many is not worth the receiver's time. */
#define MIN_SAVING 16
/* A sample must save more: the zeros that do not fill a block would make it look better than the whole chunk. */
#define MIN_SAMPLE_SAVING 6
#define SAMPLE_BYTES (16 * 1024)
#define SAMPLE_LEVEL (-5)

/* Compression settings (in) and results (out). All fields are doubles, so JavaScript sees a single array. */
struct job {
	/* Levels of zstd to try; 0 stands for none. The smallest result is sent. */
	double levels[2];
	/* Nothing is compressed unless a sample shrinks. */
	double samples_first;
	/* The bytes that are left without the blocks of zeros. */
	double rest_bytes;
	/* The result of each level and its time; 0 bytes if it was not tried. */
	double sizes[2], ms[2];
	/* Position of the sealed message in the buffer. */
	double start;
};

/* A pool of zstd contexts, which are slow to create. There is one for each concurrent call. */
struct workspace {
	struct workspace *next;
	void *compressor, *decompressor;
	uint8_t *rooms[2];
};
static struct workspace *idle;
static pthread_mutex_t idle_lock = PTHREAD_MUTEX_INITIALIZER;

static struct workspace *take_workspace(void)
{
	pthread_mutex_lock(&idle_lock);
	struct workspace *space = idle;
	if (space)
		idle = space->next;
	pthread_mutex_unlock(&idle_lock);
	return space ? space : calloc(1, sizeof(*space));
}

static void return_workspace(struct workspace *space)
{
	pthread_mutex_lock(&idle_lock);
	space->next = idle;
	idle = space;
	pthread_mutex_unlock(&idle_lock);
}

static double thread_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
	return now.tv_sec * 1e3 + now.tv_nsec / 1e6;
}

static size_t blocks_of(size_t length)
{
	return (length + BLOCK_BYTES - 1) / BLOCK_BYTES;
}

static size_t block_length(size_t block, size_t length)
{
	size_t left = length - block * BLOCK_BYTES;

	return left < BLOCK_BYTES ? left : BLOCK_BYTES;
}

static bool is_marked(const uint8_t *map, size_t block)
{
	return map[block / 8] >> block % 8 & 1;
}

/* Marks the blocks of zeros and moves the others together, if that is worth it. Returns the number of bytes left. */
static size_t leave_out_zeros(uint8_t *raw, size_t length, uint8_t *map)
{
	static const uint8_t zeros[BLOCK_BYTES];
	size_t blocks = blocks_of(length), marked = 0, filled = 0;

	for (size_t block = 0; block < blocks; block++)
		if (!memcmp(raw + block * BLOCK_BYTES, zeros, block_length(block, length))) {
			map[block / 8] |= 1 << block % 8;
			marked++;
		}
	if (marked * FEWEST_ZEROS < blocks)
		return length;
	for (size_t block = 0; block < blocks; block++)
		if (!is_marked(map, block)) {
			memmove(raw + filled, raw + block * BLOCK_BYTES, block_length(block, length));
			filled += block_length(block, length);
		}
	return filled;
}

/* Compresses into the scratch buffer `rooms[room]`. Returns the compressed size, or -1. */
static ssize_t compress_into(struct workspace *space, int room, const uint8_t *bytes, size_t length, int level)
{
	size_t room_bytes = ZSTD_compressBound(MAX_RAW_BYTES);

	if (!space->compressor && !(space->compressor = ZSTD_createCCtx()))
		return -1;
	if (!space->rooms[room] && !(space->rooms[room] = malloc(room_bytes)))
		return -1;
	size_t size = ZSTD_compressCCtx(space->compressor, space->rooms[room], room_bytes, bytes, length, level);
	return ZSTD_isError(size) ? -1 : (ssize_t)size;
}

/* Replaces the bytes with their smallest form. Returns its size, or -1. */
static ssize_t compress(struct workspace *space, uint8_t *bytes, size_t length, struct job *job)
{
	size_t smallest = length;
	int best = 0;

	if (job->samples_first && length >= 4 * SAMPLE_BYTES) {
		ssize_t size = compress_into(space, 0, bytes + (length - SAMPLE_BYTES) / 2, SAMPLE_BYTES, SAMPLE_LEVEL);

		if (size < 0 || size > SAMPLE_BYTES - SAMPLE_BYTES / MIN_SAMPLE_SAVING)
			return size < 0 ? -1 : (ssize_t)length;
	}
	for (int at = 0; at < 2; at++) {
		if (!job->levels[at])
			continue;
		double began_ms = thread_ms();
		ssize_t size = compress_into(space, at, bytes, length, job->levels[at]);

		if (size < 0)
			return -1;
		job->ms[at] = thread_ms() - began_ms;
		job->sizes[at] = size;
		if ((size_t)size < smallest) {
			smallest = size;
			best = at;
		}
	}
	if (smallest >= length - length / MIN_SAVING)
		return length;
	memcpy(bytes, space->rooms[best], smallest);
	return smallest;
}

/* Encrypts or decrypts a message in place, and writes or checks its tag. */
static bool run_cipher(const uint8_t *key, uint8_t *message, size_t length, bool encrypts)
{
	uint8_t nonce[NONCE_BYTES] = { 0 }, *content = message + SEAL_HEAD_BYTES, *tag = message + length - TAG_BYTES;
	void *context = EVP_CIPHER_CTX_new();
	int written;

	memcpy(nonce + NONCE_BYTES - SEAL_HEAD_BYTES, message, SEAL_HEAD_BYTES);
	bool is_done = context && EVP_CipherInit_ex(context, EVP_aes_256_gcm(), NULL, key, nonce, encrypts) > 0 &&
	               EVP_CipherUpdate(context, content, &written, content, tag - content) > 0 &&
	               (encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_SET_TAG, TAG_BYTES, tag) > 0) &&
	               EVP_CipherFinal_ex(context, tag, &written) > 0 &&
	               (!encrypts || EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_GCM_GET_TAG, TAG_BYTES, tag) > 0);
	EVP_CIPHER_CTX_free(context);
	return is_done;
}

bool seal_in_place(const uint8_t *key, uint64_t number, uint8_t *message, size_t length)
{
	const uint64_t big_endian = htobe64(number);

	message[0] = KIND_CHUNK;
	memcpy(message + 1, &big_endian, sizeof(big_endian));
	return run_cipher(key, message, length, true);
}

static uint8_t *put_field(uint8_t *at, enum tag tag, size_t value)
{
	*at++ = tag;
	for (; value >= 0x80; value >>= 7)
		*at++ = value | 0x80;
	*at++ = value;
	return at;
}

/*
 * Turns the `length` bytes at `offset` of the buffer into a sealed chunk, which begins before them. The buffer needs room
 * for a tag behind them. `fields` are those of the Chunk that do not depend on the encoding. Returns the message's length, or -1.
 */
ssize_t godwit_seal_chunk(const uint8_t *key, uint64_t number, uint8_t *buffer, size_t offset, size_t length, const uint8_t *fields,
                          size_t fields_length, struct job *job)
{
	uint8_t map[MAX_MAP_BYTES] = { 0 }, head[MAX_MAP_BYTES + 16], *end = head, *payload = buffer + offset;

	if (length > MAX_RAW_BYTES)
		return -1;
	size_t rest = leave_out_zeros(payload, length, map);
	ssize_t size = job->rest_bytes = rest;

	if (rest && (job->levels[0] || job->levels[1])) {
		struct workspace *space = take_workspace();

		if (!space)
			return -1;
		size = compress(space, payload, rest, job);
		return_workspace(space);
		if (size < 0)
			return -1;
	}
	end = put_field(end, TAG_ENCODING, length && !rest ? ZERO : (size_t)size < rest ? ZSTD : STORED);
	if (rest && rest < length) {
		size_t map_bytes = (blocks_of(length) + 7) / 8;

		end = mempcpy(put_field(end, TAG_ZERO_BLOCKS, map_bytes), map, map_bytes);
	}
	end = put_field(end, TAG_PAYLOAD, size);

	size_t before = SEAL_HEAD_BYTES + fields_length + (end - head);

	if (before > offset)
		return -1;
	uint8_t *message = payload - before;

	memcpy(mempcpy(message + SEAL_HEAD_BYTES, fields, fields_length), head, end - head);
	job->start = offset - before;
	return seal_in_place(key, number, message, before + size + TAG_BYTES) ? (ssize_t)(before + size + TAG_BYTES) : -1;
}

/* Decrypts a message in place. Returns 0 if it is not authentic: its content must then not be used. */
int godwit_open_message(const uint8_t *key, uint8_t *message, size_t length)
{
	return length >= SEAL_HEAD_BYTES + TAG_BYTES && length <= INT32_MAX && run_cipher(key, message, length, false);
}

static bool decompress(uint8_t *into, size_t length, const uint8_t *payload, size_t size)
{
	struct workspace *space = take_workspace();

	if (!space)
		return false;
	bool is_whole = (space->decompressor || (space->decompressor = ZSTD_createDCtx())) &&
	                ZSTD_decompressDCtx(space->decompressor, into, length, payload, size) == length;
	return_workspace(space);
	return is_whole;
}

/* Restores the `length` bytes of a chunk. `map` is NULL or has a bit for each block. Returns 0 if the payload does not fit. */
int godwit_unpack_chunk(const uint8_t *payload, size_t size, int is_compressed, const uint8_t *map, uint8_t *raw, size_t length)
{
	size_t blocks = blocks_of(length), rest = length;

	for (size_t block = 0; map && block < blocks; block++)
		if (is_marked(map, block))
			rest -= block_length(block, length);
	if (is_compressed) {
		/* Decompress into the end of `raw`, so that spreading out the blocks overwrites none that has yet to move. */
		if (!decompress(raw + length - rest, rest, payload, size))
			return 0;
		payload = raw + length - rest;
	} else if (size != rest)
		return 0;
	for (size_t block = 0; block < blocks; block++) {
		uint8_t *place = raw + block * BLOCK_BYTES;
		size_t bytes = block_length(block, length);

		if (map && is_marked(map, block)) {
			memset(place, 0, bytes);
			continue;
		}
		if (place != payload)
			memmove(place, payload, bytes);
		payload += bytes;
	}
	return 1;
}
