/* A hash table with open addressing. No file has the inode number 0, so that marks a free row. */
#include "trees.h"

#include <stdlib.h>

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

void put_row(struct table *table, struct row row)
{
	if (row.inode == 0)
		return;
	if (2 * table->count >= table->room) {
		struct table larger = { .room = table->room == 0 ? 1024 : 4 * table->room };
		larger.rows = checked(calloc(larger.room, sizeof row));
		for (size_t at = 0; at < table->room; at++)
			put_row(&larger, table->rows[at]);
		free(table->rows);
		*table = larger;
	}
	struct row *place = place_of(table, row.inode);
	table->count += place->inode == 0;
	*place = row;
}
