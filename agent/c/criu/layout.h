/* The mappings of a process, as CRIU has read them from a dump. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#define AT(message, offset, type) (*(type *)((char *)(message) + (offset)))

struct layout {
	void **mappings;
	size_t count;
	unsigned int start_at, end_at, status_at;
};

#define START(layout, at) AT((layout)->mappings[at], (layout)->start_at, uint64_t)
#define END(layout, at) AT((layout)->mappings[at], (layout)->end_at, uint64_t)
#define STATUS(layout, at) AT((layout)->mappings[at], (layout)->status_at, uint32_t)

/* Takes a message that libprotobuf-c has unpacked. Returns 0 unless it has the mappings of a process. */
int find_layout(const void *kind, void *message, struct layout *found);
