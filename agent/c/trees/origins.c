/*
 * Tells that two files are equal without opening them.
 *
 * Every change of a file sets its ctime, which no program can choose. So an inode number and a ctime name one state of one
 * file: its origin. A mirror notes the origin of each copy in a table, beside the copy's own ctime. If the copy is changed
 * later, the row no longer fits it. A table that is lost costs only time.
 */
#include "trees.h"

#include <err.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

/* Two changes within one tick of the kernel's clock may get the same ctime. A tick takes at most half of this. */
#define TICKS_MS 20
/* A write through a mapping sets the ctime before it changes the page, and the writer may lose its CPU in between. */
#define LIVE_SETTLES_MS 1000

enum { COPY_CHANGED_NS, ORIGIN_INODE, ORIGIN_CHANGED_NS };

uint64_t changed_ns(const struct stat *file)
{
	return file->st_ctim.tv_sec * 1000000000ull + file->st_ctim.tv_nsec;
}

/* Ages are relative to the first call, which `open_tree` makes before any file is examined. */
int64_t age_ms(const struct stat *file)
{
	static struct timespec start;
	if (start.tv_sec == 0)
		clock_gettime(CLOCK_REALTIME, &start);
	return (start.tv_sec - file->st_ctim.tv_sec) * 1000 + (start.tv_nsec - file->st_ctim.tv_nsec) / 1000000;
}

void wait_for_tick(void)
{
	usleep(TICKS_MS * 1000);
}

/* Trees are renamed, so a table is named after the inode of the top folder. */
const char *note_of(const char *notes, const struct tree *tree, const char *kind)
{
	static char path[PATH_MAX];
	struct stat top;
	if (fstat(tree->folder, &top) != 0)
		err(1, "cannot look at a tree");
	snprintf(path, sizeof path, "%s/%ju.%s", notes, (uintmax_t)top.st_ino, kind);
	return path;
}

struct tree open_tree(const char *path, bool is_live)
{
	age_ms(&(struct stat){ 0 });
	return (struct tree){ .folder = open_folder(path), .is_live = is_live };
}

void load_origins(const char *notes, struct tree *tree)
{
	FILE *file = tree->is_live || tree->folder < 0 ? NULL : fopen(note_of(notes, tree, "origins"), "r");
	if (file == NULL)
		return;
	struct stat status;
	/* Size the table first: the rows come in hash order, so they would collide in a table that is still growing. */
	if (fstat(fileno(file), &status) == 0) {
		tree->origins.room = 2 * (status.st_size / sizeof(struct row)) + 1;
		tree->origins.rows = checked(calloc(tree->origins.room, sizeof(struct row)));
	}
	for (struct row row; fread(&row, sizeof row, 1, file) == 1;)
		put_row(&tree->origins, row);
	fclose(file);
}

void outlast_origins(const char *notes, const struct tree *tree)
{
	struct stat table;
	if (stat(note_of(notes, tree, "origins"), &table) == 0 && age_ms(&table) < TICKS_MS)
		wait_for_tick();
}

struct origin origin_of(const struct tree *tree, const struct stat *file)
{
	const struct row *row = find_row(&tree->origins, file->st_ino);
	if (row != NULL && row->values[COPY_CHANGED_NS] == changed_ns(file))
		return (struct origin){ row->values[ORIGIN_INODE], row->values[ORIGIN_CHANGED_NS] };
	if (age_ms(file) < (tree->is_live ? LIVE_SETTLES_MS : TICKS_MS))
		return (struct origin){ 0 };
	return (struct origin){ file->st_ino, changed_ns(file) };
}

void note_origin(struct table *origins, const struct stat *copy, struct origin origin)
{
	put_row(origins, (struct row){ copy->st_ino, { changed_ns(copy), origin.inode, origin.changed_ns } });
}

void forget_origins(const char *notes, const struct tree *tree)
{
	if (unlink(note_of(notes, tree, "origins")) != 0 && errno != ENOENT)
		err(1, "cannot delete a table of origins");
}

void save_origins(const char *notes, const struct tree *tree, const struct table *origins)
{
	FILE *file = fopen(note_of(notes, tree, "origins"), "w");
	bool is_written = file != NULL;
	for (size_t at = 0; is_written && at < origins->room; at++)
		is_written = origins->rows[at].inode == 0 || write_row(file, &origins->rows[at]);
	if (!is_written || fclose(file) != 0)
		err(1, "cannot write a table of origins");
}
