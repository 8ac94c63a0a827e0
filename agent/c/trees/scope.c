/*
 * Lists of paths: those that a job needs to look at, and those that it has changed or found to differ. The agent passes
 * both in one file, the sheet. It has a zero after each path, and always the empty path of the top folder. An empty sheet
 * stands for all paths.
 */
#include "trees.h"

#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static FILE *sheet;
static struct paths edits;
static bool has_all_edits = true;

void add_path(struct paths *paths, const char *path)
{
	if (paths->count % 1024 == 0)
		paths->list = checked(reallocarray(paths->list, paths->count + 1024, sizeof *paths->list));
	paths->list[paths->count++] = checked(strdup(path));
}

/* A slash sorts first, so that the entries of a folder follow it directly. */
static int by_names(const void *one, const void *other)
{
	const unsigned char *a = *(unsigned char *const *)one, *b = *(unsigned char *const *)other;
	while (*a != '\0' && *a == *b)
		a++, b++;
	return (*a == '/' ? 1 : 2 * *a) - (*b == '/' ? 1 : 2 * *b);
}

const struct scope *scope_of(struct paths paths)
{
	static struct scope top;
	if (paths.count == 0)
		return NULL;
	qsort(paths.list, paths.count, sizeof *paths.list, by_names);
	for (size_t at = 0; at < paths.count; at++) {
		struct scope *folder = &top;
		for (char *rest = paths.list[at]; rest != NULL && *rest != '\0'; folder = folder->last) {
			const char *name = strsep(&rest, "/");
			/* The paths may be from another host's stream. */
			if (*name == '\0' || strcmp(name, ".") == 0 || strcmp(name, "..") == 0)
				return NULL;
			if (folder->last != NULL && strcmp(folder->last->name, name) == 0)
				continue;
			struct scope *entry = checked(calloc(1, sizeof *entry));
			entry->name = name;
			*(folder->last == NULL ? &folder->first : &folder->last->next) = entry;
			folder->last = entry;
		}
	}
	return &top;
}

const struct scope *open_sheet(const char *path)
{
	static struct paths given;
	if ((sheet = fopen(path, "r+")) == NULL)
		err(1, "cannot open the list of paths");
	char *line = NULL;
	for (size_t room = 0; getdelim(&line, &room, '\0', sheet) > 0;)
		add_path(&given, line);
	free(line);
	if (!feof(sheet) || ftruncate(fileno(sheet), 0) != 0)
		err(1, "cannot read the list of paths");
	rewind(sheet);
	add_path(&edits, "");
	return scope_of(given);
}

bool note_edit(const char *path)
{
	has_all_edits &= edits.count < MOST_PATHS;
	if (!has_all_edits || strcmp(path, edits.list[edits.count - 1]) == 0)
		return false;
	add_path(&edits, path);
	return true;
}

void note_unknown_edits(void)
{
	has_all_edits = false;
}

void close_sheet(void)
{
	if (sheet == NULL)
		return;
	for (size_t at = 0; has_all_edits && at < edits.count; at++)
		fwrite(edits.list[at], 1, strlen(edits.list[at]) + 1, sheet);
	if (ferror(sheet) || fclose(sheet) != 0)
		err(1, "cannot write the list of paths");
}
