/* A hash table with open addressing. No file has the inode number 0, so that marks a free row. */
#include "trees.h"

#include <fcntl.h>
#include <stdlib.h>

#define ROWS_AT_ONCE ((1 << 20) / sizeof(struct row))

uint64_t scrambled(uint64_t number)
{
	for (int round = 0; round < 3; round++)
		number = (number ^ number >> 31) * 0x9e3779b97f4a7c15;
	return number ^ number >> 31;
}

static struct row *place_of(const struct table *table, uint64_t inode)
{
	size_t at = scrambled(inode) % table->room;
	while (table->rows[at].inode != 0 && table->rows[at].inode != inode)
		at = (at + 1) % table->room;
	return &table->rows[at];
}

struct row *find_row(const struct table *table, uint64_t inode)
{
	struct row *row = table->room == 0 ? NULL : place_of(table, inode);
	return row != NULL && row->inode != 0 ? row : NULL;
}

void clear_table(struct table *table)
{
	if (!table->is_mapped)
		free(table->rows);
	*table = (struct table){ 0 };
}

void remove_row(struct table *table, uint64_t inode)
{
	struct row *row = find_row(table, inode);
	if (row == NULL)
		return;
	row->inode = 0;
	table->count--;
	/* A search would stop at the gap, so the rows behind it are placed again. */
	for (size_t at = (row - table->rows + 1) % table->room; table->rows[at].inode != 0; at = (at + 1) % table->room) {
		struct row moved = table->rows[at];
		table->rows[at].inode = 0;
		*place_of(table, moved.inode) = moved;
	}
}

void put_row(struct table *table, struct row row)
{
	if (row.inode == 0)
		return;
	if (2 * table->count >= table->room) {
		struct table larger = { .room = table->room == 0 ? 1024 : 2 * table->room };
		larger.rows = checked(calloc(larger.room, sizeof row));
		for (size_t at = 0; at < table->room; at++)
			put_row(&larger, table->rows[at]);
		clear_table(table);
		*table = larger;
	}
	struct row *place = place_of(table, row.inode);
	table->count += place->inode == 0;
	*place = row;
}

/* A container's own syncs would queue behind a large table, so it goes to the disk in small pieces. */
bool write_row(FILE *file, const struct row *row)
{
	static size_t count;
	if (fwrite(row, sizeof *row, 1, file) != 1)
		return false;
	return ++count % ROWS_AT_ONCE != 0 || sync_file_range(fileno(file), 0, 0, SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER) == 0;
}
