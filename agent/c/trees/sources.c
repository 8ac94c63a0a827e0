/*
 * Remembers which live inode each path of a mirror was copied from, and where each inode was last copied to. The log does
 * not tell what has happened to the names of a folder. An entry for which both still hold has not been renamed or replaced.
 *
 * The table is mapped, so a run touches only the rows that it needs. The agent trusts it only while it stays mounted.
 */
#include "trees.h"

#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

/* An inode with several names has this in place of a path's key. */
#define ANY_PATH 1

static struct table table;

uint64_t key_of(const char *path)
{
	uint64_t key = 0xcbf29ce484222325;
	for (; *path != '\0'; path++)
		key = (key ^ key >> 29 ^ (unsigned char)*path) * 0x9e3779b97f4a7c15;
	return key | 1ull << 63;
}

static uint64_t value_of(uint64_t key)
{
	const struct row *row = find_row(&table, key);
	return row == NULL ? 0 : row->values[0];
}

bool is_source(const char *path, uint64_t inode)
{
	uint64_t key = key_of(path), place = value_of(inode);
	return (place == key || place == ANY_PATH) && value_of(key) == inode;
}

void forget_source(const char *path)
{
	uint64_t key = key_of(path), inode = value_of(key);
	if (value_of(inode) == key)
		remove_row(&table, inode);
	remove_row(&table, key);
}

void note_source(const char *path, const struct stat *status)
{
	uint64_t key = key_of(path);
	forget_source(path);
	put_row(&table, (struct row){ key, { status->st_ino } });
	put_row(&table, (struct row){ status->st_ino, { IS_LINKED(status) ? ANY_PATH : key } });
}

/* The file has the rows, and one more with their count. */
bool load_sources(const char *path)
{
	int file = open(path, O_RDWR);
	if (file < 0)
		return false;
	off_t bytes = lseek(file, 0, SEEK_END);
	struct row *rows = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
	close(file);
	if (rows == MAP_FAILED)
		return false;
	size_t room = bytes / sizeof *rows - 1;
	table = (struct table){ rows, room, rows[room].inode, .is_mapped = true };
	return true;
}

void clear_sources(void)
{
	clear_table(&table);
}

void save_sources(const char *path)
{
	if (table.is_mapped) {
		if (table.rows[table.room].inode != table.count)
			table.rows[table.room].inode = table.count;
		return;
	}
	FILE *file = fopen(path, "w");
	bool is_written = file != NULL;
	/* Small writes make small folios, so that a changed row does not have megabytes written back. */
	for (size_t at = 0; is_written && at <= table.room; at++)
		is_written = write_row(file, at < table.room ? &table.rows[at] : &(struct row){ .inode = table.count });
	if (!is_written || fclose(file) != 0)
		err(1, "cannot write a table of sources");
}
