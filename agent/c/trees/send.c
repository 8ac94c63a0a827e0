/*
 * Writes the differences between two snapshots as a stream. Blocks that the receiver has already, in the parent or earlier
 * in the stream, are shared there and not sent. So renamed files travel quickly, and copies take no more room than here.
 */
#include "trees.h"

#include <err.h>
#include <fcntl.h>
#include <linux/falloc.h>
#include <search.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/vfs.h>
#include <unistd.h>

/* A command of the stream's first version must stay below 64 KiB. */
#define WRITE_BYTES (48 << 10)
/* The parent's blocks are listed only after this much was sent. Listing the whole tree needs a further amount per inode. */
#define WORTH_A_SEARCH_BYTES (16 << 20)
#define SEARCH_BYTES_PER_INODE 1024
#define READ_AHEAD_BYTES (16 << 20)

struct identity {
	unsigned char uuid[UUID_BYTES];
	uint64_t transaction;
};

/* Disk blocks that the receiver has already, and the file that holds them. */
struct known {
	struct extent extent;
	const char *path;
	const struct identity *snapshot;
};

static struct identity own, parents;
static struct tree parent = { .folder = -1 };
static const struct scope *scope;
static uint64_t inode_count;
/* A tsearch(3) tree of extents that do not overlap. */
static void *known_blocks;

static int by_address(const void *one, const void *other)
{
	const struct extent *a = one, *b = other;
	return a->address + a->bytes <= b->address ? -1 : b->address + b->bytes <= a->address;
}

static void remember(struct extent extent, const char *path, const struct identity *snapshot)
{
	static char *last_path;
	extent.bytes = WHOLE_BLOCKS(extent.bytes);
	if (extent.bytes == 0 || tfind(&extent, &known_blocks, by_address) != NULL)
		return;
	if (last_path == NULL || strcmp(path, last_path) != 0)
		last_path = checked(strdup(path));
	struct known *known = checked(malloc(sizeof *known));
	*known = (struct known){ extent, last_path, snapshot };
	checked(tsearch(known, &known_blocks, by_address));
}

static void remember_file(int folder, const char *name, const char *path, const struct stat *status)
{
	if (!S_ISREG(status->st_mode) || status->st_size < BLOCK_BYTES)
		return;
	int file = openat(folder, name, O_RDONLY | O_NOFOLLOW);
	if (file < 0)
		err(1, "cannot open /%s", path);
	struct extents extents = extents_of(file, status->st_size);
	for (size_t at = 0; at < extents.count; at++)
		remember(extents.list[at], path, &parents);
	free(extents.list);
	close(file);
}

static void send_bytes(const char *path, int source, struct extent part)
{
	static char data[WRITE_BYTES];
	for (uint64_t offset = part.offset, end = offset + part.bytes; offset < end;) {
		ssize_t bytes = pread(source, data, MIN(sizeof data, end - offset), offset);
		if (bytes <= 0)
			err(1, "cannot read /%s", path);
		write_command(WRITE, ARGUMENTS(TEXT(PATH, path), NUMBER(FILE_OFFSET, offset), { DATA, bytes, data }));
		offset += bytes;
	}
	remember(part, path, &own);
}

static struct extent slice(struct extent extent, uint64_t from, uint64_t to)
{
	return (struct extent){ extent.offset + from, to - from, extent.address + from };
}

static void send_data(const char *path, int source, struct extent part)
{
	if (part.bytes == 0)
		return;
	struct extent whole = slice(part, 0, WHOLE_BLOCKS(part.bytes));
	struct known **found = whole.bytes == 0 ? NULL : tfind(&whole, &known_blocks, by_address);
	if (found == NULL)
		return send_bytes(path, source, part);
	const struct known *known = *found;
	uint64_t start = MAX(whole.address, known->extent.address);
	uint64_t end = MIN(whole.address + whole.bytes, known->extent.address + known->extent.bytes);
	send_data(path, source, slice(part, 0, start - part.address));
	write_command(CLONE,
	              ARGUMENTS(NUMBER(FILE_OFFSET, part.offset + start - part.address), NUMBER(CLONE_LEN, end - start), TEXT(PATH, path),
	                        { CLONE_UUID, UUID_BYTES, known->snapshot->uuid }, NUMBER(CLONE_CTRANSID, known->snapshot->transaction),
	                        TEXT(CLONE_PATH, known->path), NUMBER(CLONE_OFFSET, known->extent.offset + start - known->extent.address)));
	send_data(path, source, slice(part, end - part.address, part.bytes));
}

static void send_parts(const char *path, int source, const struct stat *status, const struct extents *parts)
{
	static uint64_t total_bytes;
	uint64_t bytes = 0;
	(void)status;
	for (const struct extent *part = parts->list; part < parts->list + parts->count; part++) {
		if (part->address == NOT_PLACED)
			errx(1, "/%s is being written to", path);
		/* Start readahead, so that scattered blocks are read in parallel. */
		if (part->address != HOLE && (bytes += part->bytes) < READ_AHEAD_BYTES)
			posix_fadvise(source, part->offset, part->bytes, POSIX_FADV_WILLNEED);
	}
	/* The scope has the old names of renamed files. Only the originals of copies lie outside. */
	uint64_t before = total_bytes, worth_all = WORTH_A_SEARCH_BYTES + inode_count * SEARCH_BYTES_PER_INODE;
	total_bytes += bytes;
	if (parent.folder >= 0 && before < WORTH_A_SEARCH_BYTES && total_bytes >= WORTH_A_SEARCH_BYTES)
		visit(&parent, scope, remember_file);
	if (scope != NULL && before < worth_all && total_bytes >= worth_all)
		visit(&parent, NULL, remember_file);
	for (const struct extent *part = parts->list; part < parts->list + parts->count; part++) {
		uint32_t punch = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
		if (part->address != HOLE)
			send_data(path, source, *part);
		else
			write_command(FALLOCATE, ARGUMENTS(TEXT(PATH, path), { FALLOCATE_MODE, sizeof punch, &punch },
			                                   NUMBER(FILE_OFFSET, part->offset), NUMBER(SIZE, roundup(part->bytes, BLOCK_BYTES))));
	}
	/* The container's files have their own page cache, so nobody will read these pages again. */
	posix_fadvise(source, 0, 0, POSIX_FADV_DONTNEED);
}

static struct identity identity_in(char **words)
{
	struct identity identity = { .transaction = strtoull(words[3], NULL, 10) };
	for (int at = 0; at < UUID_BYTES; at++)
		if (strlen(words[2]) != 2 * UUID_BYTES || sscanf(words[2] + 2 * at, "%2hhx", &identity.uuid[at]) != 1)
			errx(2, "invalid UUID");
	return identity;
}

static void check_links(int folder, const char *name, const char *path, const struct stat *status)
{
	(void)folder, (void)name, (void)path;
	if (IS_LINKED(status))
		scope = NULL;
}

/* A stream cannot be restarted, so check first for hard links in the scope, which need a walk of the whole tree. */
static void compare_with_parent(const char *notes, struct tree *tree, const struct scope *given, const struct changes *changes)
{
	if ((scope = given) != NULL) {
		visit(tree, given, check_links);
		visit(&parent, given, check_links);
	}
	if (scope == NULL) {
		load_origins(notes, tree);
		load_origins(notes, &parent);
	}
	if (compare(&parent, tree, scope, changes) != STEADY)
		errx(1, "the list of differences is incomplete");
}

static void skip_command(enum command command, const struct argument *arguments)
{
	(void)command, (void)arguments;
}

static void skip_parts(const char *path, int source, const struct stat *status, const struct extents *parts)
{
	(void)path, (void)source, (void)status, (void)parts;
}

void list_differences(const char *notes, const struct scope *given, const char *path, const char *parent_path)
{
	struct tree tree = open_tree(path, false);
	parent = open_tree(parent_path, false);
	compare_with_parent(notes, &tree, given, &(struct changes){ .command = skip_command, .content = skip_parts });
}

void send_tree(const char *notes, const struct scope *given, char **words, char **parents_words)
{
	struct tree tree = open_tree(words[0], false);
	struct statfs system;
	if (fstatfs(tree.folder, &system) == 0)
		inode_count = system.f_files - system.f_ffree;
	own = identity_in(words);
	struct argument first[6] = { TEXT(PATH, words[1]), { UUID, UUID_BYTES, own.uuid }, NUMBER(CTRANSID, own.transaction) };
	if (parents_words != NULL) {
		parent = open_tree(parents_words[0], false);
		parents = identity_in(parents_words);
		first[3] = (struct argument){ CLONE_UUID, UUID_BYTES, parents.uuid };
		first[4] = (struct argument){ CLONE_CTRANSID, sizeof parents.transaction, &parents.transaction };
	}
	write_head();
	write_command(parents_words == NULL ? SUBVOL : SNAPSHOT, first);
	compare_with_parent(notes, &tree, given, &(struct changes){ .command = write_command, .content = send_parts });
	write_command(END, &(struct argument){ 0 });
}
