/*
 * Lists the cached pages of trees on the source. It passes over files and folders whose names the kernel no longer has in
 * its cache: nobody has used them for long, and looking them up would read all inodes from the disk.
 */
#include "warm.h"

#include <dirent.h>
#include <err.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define WINDOW_PAGES 65536

static char path[PATH_MAX];
static uint16_t tree;

static void list_file(int file, uint64_t pages, size_t path_bytes)
{
	static unsigned char is_cached[WINDOW_PAGES];
	for (uint64_t first = 0; first < pages; first += WINDOW_PAGES) {
		/* A sparse file may be terabytes long. */
		off_t data = first == 0 ? 0 : lseek(file, first * PAGE, SEEK_DATA);
		if (data < 0 || (first = data / PAGE) >= pages)
			return;
		uint64_t count = least(WINDOW_PAGES, pages - first), cached = find_cached(file, first, count, is_cached);
		for (uint64_t from = 0, to; cached > 0 && from < count; from = to + 1) {
			for (to = from; to < count && is_cached[to];)
				to += 1;
			if (to == from)
				continue;
			fwrite(&(struct run){ first + from, to - from, tree, path_bytes }, sizeof(struct run), 1, stdout);
			fwrite(path, 1, path_bytes, stdout);
			path_bytes = 0;
		}
		/* Flush after a large entry, because the agent may stop reading before the list ends. */
		if (cached >= 256)
			fflush(stdout);
	}
}

/* `path` has the folder's own path in its first `at` bytes. This closes the descriptor. */
static void list_folder(int folder, size_t at)
{
	DIR *entries = folder < 0 ? NULL : fdopendir(folder);
	if (entries == NULL)
		return;
	for (const struct dirent *entry; (entry = readdir(entries)) != NULL;) {
		const char *name = entry->d_name;
		size_t end = at + strlen(name);
		uint64_t pages;
		if (end >= PATH_MAX || strcmp(name, ".") == 0 || strcmp(name, "..") == 0)
			continue;
		memcpy(path + at, name, end - at);
		path[end] = '/';
		if (entry->d_type == DT_DIR)
			list_folder(open_below(folder, name, O_DIRECTORY | O_NOATIME, true), end + 1);
		int file = entry->d_type == DT_REG ? open_file(folder, name, true, &pages) : -1;
		if (file >= 0) {
			list_file(file, pages, end);
			close(file);
		}
	}
	closedir(entries);
}

void list_trees(char **trees, int count)
{
	for (tree = 0; tree < count; tree += 1) {
		int folder = open(trees[tree], O_DIRECTORY | O_NOATIME);
		if (folder < 0)
			err(1, "cannot open %s", trees[tree]);
		list_folder(folder, 0);
	}
}
