/* Parses the dump files whose protobuf messages have only integer fields. */
#pragma once
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define MAX_FIELDS 8
/* Two magic numbers come before the first message. */
#define MAGIC_BYTES 8

struct dump_file {
	uint8_t *data;
	size_t bytes, at;
};

/* Returns 0 if it cannot be read. Otherwise the caller frees `data`. */
static inline int read_dump_file(struct dump_file *file, int folder, const char *name)
{
	struct stat found;
	const int descriptor = (int)syscall(SYS_openat, folder, name, O_RDONLY | O_CLOEXEC);
	*file = (struct dump_file){ .at = MAGIC_BYTES };
	if (descriptor < 0)
		return 0;
	if (syscall(SYS_fstat, descriptor, &found) == 0 && (file->data = malloc((size_t)found.st_size + 1)) != NULL)
		file->bytes = (size_t)found.st_size;
	const int is_read = file->data != NULL && syscall(SYS_read, descriptor, file->data, file->bytes) == (long)file->bytes;
	syscall(SYS_close, descriptor);
	if (!is_read)
		free(file->data);
	return is_read;
}

static inline uint64_t next_number(struct dump_file *file, size_t end)
{
	uint64_t number = 0;
	for (unsigned int shift = 0; file->at < end; shift += 7) {
		const uint8_t byte = file->data[file->at++];
		number |= shift < 64 ? (uint64_t)(byte & 0x7f) << shift : 0;
		if (byte < 0x80)
			break;
	}
	return number;
}

/* Stores the next message's fields by field number; an absent one is 0. Returns 0 after the last message. */
static inline int next_message(struct dump_file *file, uint64_t fields[MAX_FIELDS])
{
	uint32_t length;
	if (file->at + sizeof(length) > file->bytes)
		return 0;
	memcpy(&length, file->data + file->at, sizeof(length));
	const size_t end = (file->at += sizeof(length)) + length;
	memset(fields, 0, MAX_FIELDS * sizeof(*fields));
	while (end <= file->bytes && file->at < end) {
		const uint64_t field = next_number(file, end) >> 3, number = next_number(file, end);
		if (field < MAX_FIELDS)
			fields[field] = number;
	}
	return end <= file->bytes;
}
