/*
 * Reads and writes btrfs's send stream: a head, and then commands, each with its length, number, checksum and arguments.
 * An argument is a key, a length and a value. From version 2 on, the data of a write has no length and comes last.
 */
#include "trees.h"

#include <err.h>
#include <stdio.h>
#include <string.h>

#define MAGIC "btrfs-stream"
#define MAX_ARGUMENTS 16
/* The kernel's longest commands have 144 KiB. */
#define LONGEST_COMMAND_BYTES (256 << 10)

struct __attribute__((packed)) head {
	char magic[sizeof MAGIC];
	uint32_t version;
};

static struct __attribute__((packed)) {
	uint32_t bytes;
	uint16_t command;
	uint32_t checksum;
	unsigned char body[LONGEST_COMMAND_BYTES];
} packet;

#define PACKET_HEAD_BYTES (sizeof packet - sizeof packet.body)

static uint32_t version;
static char buffer[256 << 10];

/* This is CRC-32C, which begins with 0 here and is not inverted. */
__attribute__((target("sse4.2"))) static uint32_t add_words(const unsigned char *next, size_t count)
{
	uint64_t sum = 0;
	for (uint64_t word; count-- > 0; next += sizeof word) {
		memcpy(&word, next, sizeof word);
		sum = __builtin_ia32_crc32di(sum, word);
	}
	return sum;
}

static uint32_t checksum(void)
{
	static uint32_t after[256];
	if (after[1] == 0)
		for (uint32_t byte = 0; byte < 256; byte++)
			for (uint32_t bit = 0, sum = byte; bit < 8; bit++)
				after[byte] = sum = sum >> 1 ^ (sum & 1 ? 0x82f63b78 : 0);
	packet.checksum = 0;
	const unsigned char *next = (const unsigned char *)&packet, *end = packet.body + packet.bytes;
	size_t words = __builtin_cpu_supports("sse4.2") ? (end - next) / 8 : 0;
	uint32_t sum = words > 0 ? add_words(next, words) : 0;
	for (next += 8 * words; next < end;)
		sum = sum >> 8 ^ after[(sum ^ *next++) & 0xff];
	return sum;
}

static void put(const void *data, size_t bytes)
{
	if (fwrite(data, 1, bytes, stdout) != bytes)
		err(1, "cannot write the stream");
}

void write_head(void)
{
	setvbuf(stdout, buffer, _IOFBF, sizeof buffer);
	put(&(struct head){ MAGIC, 1 }, sizeof(struct head));
}

void write_command(enum command command, const struct argument *arguments)
{
	packet.command = command;
	packet.bytes = 0;
	for (; arguments->key != 0; arguments++) {
		if (arguments->bytes > UINT16_MAX)
			errx(1, "an extended attribute has more than %d bytes", UINT16_MAX);
		uint16_t head[] = { arguments->key, arguments->bytes };
		memcpy(packet.body + packet.bytes, head, sizeof head);
		memcpy(packet.body + packet.bytes + sizeof head, arguments->data, arguments->bytes);
		packet.bytes += sizeof head + arguments->bytes;
	}
	packet.checksum = checksum();
	put(&packet, PACKET_HEAD_BYTES + packet.bytes);
}

static void get(void *data, size_t bytes)
{
	if (fread(data, 1, bytes, stdin) != bytes)
		errx(1, "the stream ends too early");
}

static _Noreturn void damaged(void)
{
	errx(1, "the stream is damaged");
}

void read_head(void)
{
	struct head head;
	setvbuf(stdin, buffer, _IOFBF, sizeof buffer);
	get(&head, sizeof head);
	version = head.version;
	if (memcmp(head.magic, MAGIC, sizeof MAGIC) != 0 || version < 1 || version > 2)
		errx(1, "the stream is of an unknown kind");
}

enum command read_command(const struct argument **arguments)
{
	static struct argument list[MAX_ARGUMENTS + 1];
	get(&packet, PACKET_HEAD_BYTES);
	if (packet.bytes > sizeof packet.body)
		damaged();
	get(packet.body, packet.bytes);
	uint32_t claimed = packet.checksum;
	if (checksum() != claimed)
		damaged();
	int count = 0;
	for (size_t at = 0; at < packet.bytes; count++) {
		uint16_t key, length;
		if (count == MAX_ARGUMENTS || packet.bytes - at < sizeof key)
			damaged();
		memcpy(&key, packet.body + at, sizeof key);
		at += sizeof key;
		size_t bytes = packet.bytes - at;
		if (version == 1 || key != DATA) {
			if (bytes < sizeof length)
				damaged();
			memcpy(&length, packet.body + at, sizeof length);
			at += sizeof length;
			bytes = length;
		}
		if (key == 0 || bytes > packet.bytes - at)
			damaged();
		list[count] = (struct argument){ key, bytes, packet.body + at };
		at += bytes;
	}
	list[count] = (struct argument){ 0 };
	*arguments = list;
	return packet.command;
}

const struct argument *argument(const struct argument *arguments, enum key key, size_t bytes)
{
	for (; arguments->key != 0; arguments++)
		if (arguments->key == (int)key && (bytes == 0 || arguments->bytes == bytes))
			return arguments;
	damaged();
}

uint64_t number_argument(const struct argument *arguments, enum key key)
{
	uint64_t number;
	memcpy(&number, argument(arguments, key, sizeof number)->data, sizeof number);
	return number;
}

char *path_argument(const struct argument *arguments, enum key key, char path[PATH_MAX])
{
	const struct argument *given = argument(arguments, key, 0);
	if (given->bytes >= PATH_MAX)
		damaged();
	memcpy(path, given->data, given->bytes);
	path[given->bytes] = '\0';
	return path;
}
