/* The list of a dump's crowd, for CRIU, which has to leave it out, and for the program that saves the options of sockets. */
#pragma once
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

/* The name keeps it from being sent. */
#define HIDDEN_FILE "godwit-hidden.log"

enum hidden_kind { HIDDEN_TASK, HIDDEN_DESCRIPTOR, HIDDEN_WATCH };

/* This is a task's id and 0, a pid and a descriptor, or the device and inode of a socket that an epoll instance watches. */
struct hidden {
	uint32_t kind, first, second;
	/* This is that of a descriptor's socket. */
	uint32_t inode;
};

/* They are sorted, so that those of the last kind are last. */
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

static inline int is_hidden(const struct hidden_list *list, enum hidden_kind kind, uint32_t first, uint32_t second)
{
	const struct hidden wanted = { kind, first, second, 0 };
	return list->count > 0 && bsearch(&wanted, list->all, list->count, sizeof(wanted), by_hidden) != NULL;
}
