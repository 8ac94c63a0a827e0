/* A buffer that grows. */
#pragma once
#include <stdlib.h>
#include <string.h>

#define PAGE 4096UL

struct bytes {
	char *data;
	size_t used, room;
};

/* Returns a pointer to the new bytes, which is valid until the next call. They are zeroed if `data` is NULL. */
static inline void *append(struct bytes *bytes, const void *data, size_t length)
{
	if (bytes->used + length >= bytes->room && (bytes->data = realloc(bytes->data, bytes->room = 2 * (bytes->used + length) + 256)) == NULL)
		abort();
	void *place = bytes->data + bytes->used;
	bytes->used += length;
	return data == NULL ? memset(place, 0, length) : memcpy(place, data, length);
}

#define COUNT(bytes, type) ((bytes).used / sizeof(type))
#define EACH(type, one, bytes) for (type *one = (type *)(bytes).data; (bytes).used > 0 && (char *)one < (bytes).data + (bytes).used; one += 1)
