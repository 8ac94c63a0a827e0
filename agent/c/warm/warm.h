#pragma once
#define _GNU_SOURCE
#include <stdbool.h>
#include <stdint.h>
#include <sys/stat.h>

#define PAGE 4096

/* A list is a sequence of these, each followed by its path. It travels between hosts, and may be cut off anywhere. */
struct run {
	uint64_t first_page;
	uint32_t pages;
	/* The tree is counted from 0. Without a path, the run belongs to the same file as the one before. */
	uint16_t tree, path_bytes;
};

int open_below(int folder, const char *path, int flags, bool only_if_cached);
int open_file(int folder, const char *path, bool only_if_cached, uint64_t *pages);
uint64_t find_cached(int file, uint64_t first_page, uint64_t pages, unsigned char *is_cached);
void note_leases(void);

void list_trees(char **trees, int count);
void read_list(char **trees, int count, uint64_t room_pages);

static inline uint64_t least(uint64_t a, uint64_t b)
{
	return a < b ? a : b;
}
