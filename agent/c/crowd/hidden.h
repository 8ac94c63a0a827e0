/* The list of a dump's crowd, for CRIU, which has to leave it out, and for the program that saves the options of sockets. */
#pragma once
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

/* Files named *.log are not sent to the target. */
#define HIDDEN_FILE "godwit-hidden.log"

enum hidden_kind {
	HIDDEN_TASK, /* its id */
	HIDDEN_INNER_ID, /* a sibling's id inside the container */
	HIDDEN_DESCRIPTOR, /* a pid and a descriptor, with its socket's inode */
	HIDDEN_STACKS, /* a pid and the start of a row of stacks, with its end */
	HIDDEN_WATCH, /* the device and the inode of a socket that an epoll instance watches */
};

struct hidden {
	uint64_t kind, first, second, with;
};

/* Sorted by by_hidden(), so any HIDDEN_WATCH entries are last. */
struct hidden_list {
	struct hidden *all;
	size_t count;
};

static inline int by_hidden(const void *one, const void *other)
{
	const struct hidden *a = one, *b = other;
	if (a->kind != b->kind)
		return a->kind < b->kind ? -1 : 1;
	if (a->first != b->first)
		return a->first < b->first ? -1 : 1;
	return (a->second > b->second) - (a->second < b->second);
}

/* Without the file, the list is empty. */
static inline struct hidden_list read_hidden(const char *path)
{
	struct hidden_list list = { NULL, 0 };
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return list;
	fseek(file, 0, SEEK_END);
	list.count = (size_t)ftell(file) / sizeof(struct hidden);
	rewind(file);
	list.all = calloc(list.count + 1, sizeof(struct hidden));
	if (list.all == NULL || fread(list.all, sizeof(struct hidden), list.count, file) != list.count)
		abort();
	fclose(file);
	return list;
}

/* Returns NULL for what is not in the list. */
static inline const struct hidden *find_hidden(const struct hidden_list *list, enum hidden_kind kind, uint64_t first, uint64_t second)
{
	const struct hidden wanted = { kind, first, second, 0 };
	return list->count == 0 ? NULL : bsearch(&wanted, list->all, list->count, sizeof(wanted), by_hidden);
}
